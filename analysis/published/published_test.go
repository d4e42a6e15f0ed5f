package published_test

import (
	"cmp"
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"raftzab/analysis/headline"
	"raftzab/analysis/published"
	"raftzab/experiments/report"
	"raftzab/internal/text/escape"
	"raftzab/internal/text/number"
)

var update = flag.Bool("update", false, "write published.json")

const reference = "../../results/reference"

// addPoints adds the points of a scenario's first figure, at the settings that have real servers.
func addPoints(t *testing.T, points map[string]published.Point, scenario string) {
	text, err := os.ReadFile(filepath.Join(reference, scenario, "figures", scenario+".csv"))
	if err != nil {
		t.Fatal(err)
	}
	rows, err := escape.FromCSV(text)
	if err != nil {
		t.Fatal(err)
	}
	field := func(row []string, name string) string { return row[slices.Index(rows[0], name)] }
	for _, row := range rows[1:] {
		hasReal := func(other []string) bool {
			return field(other, "mode") == "live" && field(other, "x") == field(row, "x")
		}
		if !slices.ContainsFunc(rows, hasReal) {
			continue
		}
		system, _, _ := strings.Cut(field(row, "series"), ", ") // the mode can follow
		place := published.Place{Scenario: scenario, Panel: field(row, "panel"), System: system, Mode: field(row, "mode")}
		place.X, _ = strconv.ParseFloat(field(row, "x"), 64) // a name gives 0
		value := func(name string) float64 { return number.Parse(field(row, name)) }
		points[place.String()] = published.Point{Value: value("value"), Low: value("low"), High: value("high")}
	}
}

func outcomeOf(c *report.Claim) published.Claim {
	_, caveats := report.Overall(c.Parts)
	outcome := published.Claim{Verdict: c.Verdict, Caveats: append([]string{}, caveats...)}
	for _, s := range c.By {
		isMain := slices.ContainsFunc(c.Parts, func(p report.Part) bool { return p.Main && p.Scenario == s.Name })
		outcome.Scenarios = append(outcome.Scenarios, published.Scenario{Name: s.Name, Minutes: s.Minutes, Main: isMain})
	}
	slices.SortStableFunc(outcome.Scenarios, func(a, b published.Scenario) int { return cmp.Compare(a.Minutes, b.Minutes) })
	cheapest := outcome.Scenarios[0]
	outcome.Scenarios = slices.DeleteFunc(outcome.Scenarios, func(s published.Scenario) bool { return !s.Main && s != cheapest })
	return outcome
}

func TestThePublishedResultsAreThoseOfTheReference(t *testing.T) {
	want := published.Results{Claims: map[string]published.Claim{}, Points: map[string]published.Point{}}
	for _, scenario := range slices.Concat(headline.Scenarios, headline.OnLoopback) {
		addPoints(t, want.Points, scenario)
	}
	r, err := report.Read(reference, "../../experiments")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range r.Claims {
		want.Claims[c.ID] = outcomeOf(c)
	}
	text, err := json.MarshalIndent(want, "", "  ")
	if err != nil {
		t.Fatal(err)
	}
	text = append(text, '\n')
	if *update {
		if err := os.WriteFile("published.json", text, 0o666); err != nil {
			t.Fatal(err)
		}
	}
	if stored, _ := os.ReadFile("published.json"); string(stored) != string(text) {
		t.Error("published.json is outdated; run make golden")
	}
}
