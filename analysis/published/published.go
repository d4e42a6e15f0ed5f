// Package published has the main numbers and the verdicts of the reference results, so that a program without a clone can
// show them beside those of a new run. make golden writes published.json.
package published

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"sync"

	"raftzab/internal/text/number"
)

// Results is the content of published.json.
type Results struct {
	Claims map[string]Claim `json:"claims"` // by ID
	Points map[string]Point `json:"points"` // by Place.String
}

// A Claim is the outcome of a built-in claim.
type Claim struct {
	Verdict   string     `json:"verdict"`
	Caveats   []string   `json:"caveats"`   // a sentence for each part that does not simply hold
	Scenarios []Scenario `json:"scenarios"` // those with a main rule on the claim, and the shortest with any; the shortest first
}

// A Scenario is a built-in scenario, with the time that all its trials take.
type Scenario struct {
	Name    string  `json:"name"`
	Minutes float64 `json:"minutes"`
	Main    bool    `json:"main"` // otherwise its rules only support the verdict
}

// A Place identifies a point in the first figure of a main scenario.
type Place struct {
	Scenario, Panel string
	System          string // its title
	Mode            string
	X               float64 // 0 if the figure has no numeric axis
}

func (p Place) String() string {
	return fmt.Sprintf("%s; %s; %s; %s; %g", p.Scenario, p.Panel, p.System, p.Mode, p.X)
}

// A Point is a value with its 95 % interval.
type Point struct {
	Value float64 `json:"value"`
	Low   float64 `json:"low"`
	High  float64 `json:"high"`
}

// Estimate returns the point in the form that all outputs print.
func (p Point) Estimate() number.Estimate {
	return number.Estimate{Value: p.Value, Interval: &number.Range{Low: p.Low, High: p.High}}
}

//go:embed published.json
var text []byte

var all = sync.OnceValue(func() (r Results) {
	if err := json.Unmarshal(text, &r); err != nil {
		panic(err) // a test generates the file
	}
	return r
})

// ClaimOf returns the published outcome of a claim. It is empty if the claim is not built in.
func ClaimOf(id string) Claim { return all().Claims[id] }

// Verdict returns the published verdict on a claim, or "" if the claim is not built in.
func Verdict(claim string) string { return ClaimOf(claim).Verdict }

// At returns the published point at a place. The file has only the settings at which real servers were measured.
func At(place Place) (p Point, ok bool) {
	p, ok = all().Points[place.String()]
	return p, ok
}
