package tune

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

// A Diagnosis divides the unnecessary elections of the present setting by their cause. Its rates are per day.
type Diagnosis struct {
	Causes    []Cause  `json:"causes"`
	Observed  *float64 `json:"observed_per_day"` // nil if unknown
	Explained *float64 `json:"explained"`        // measured causes and real failures, divided by Observed
	Text      string   `json:"text"`

	measured     float64 // sum of all causes
	contradicted bool    // the files prove far more elections than were observed
}

// A Cause has the elections that follow from the user's inputs, and those that tune extrapolates or assumes.
type Cause struct {
	Name     string  `json:"cause"`
	Given    bool    `json:"given"` // false if no input measures the cause
	Measured float64 `json:"measured_per_day"`
	Assumed  float64 `json:"assumed_per_day"`

	remedy string
}

func (d *Diagnosis) unexplained() bool { return d.Explained != nil && *d.Explained < 0.5 }

// causesOf returns the elections of a candidate by cause.
func (c *conditions) causesOf(r *response, g guess) (all []Cause, measured float64) {
	all = []Cause{
		byPauses:  {Name: "pauses", remedy: "Look for a CPU limit, swapping, a busy host or long garbage collections."},
		byDisk:    {Name: "disk", remedy: "Give the write-ahead log a faster disk that no other program uses."},
		byNetwork: {Name: "network", remedy: "Look for full or faulty links between the servers."},
	}
	for k := range causes {
		elections := func(part func(frequency) float64) float64 {
			perDay, _ := weights(classify(g, func(x time.Duration) float64 { return part(c.longerPerDay(k, x, g)) }), r.pauses, g.clientTimeout)
			return r.electionsAfter(perDay).Value
		}
		if c.product.stopsLeader(k) {
			all[k].Measured = elections(func(f frequency) float64 { return f.measured })
			all[k].Assumed = max(0, elections(frequency.total)-all[k].Measured)
		}
	}
	all[byNetwork].Measured += r.network.Value
	all[byPauses].Given = c.Given["pauses"] && !slices.ContainsFunc(c.uncertain, func(u uncertainty) bool { return u.Flag == "--pause-every" })
	all[byDisk].Given, all[byNetwork].Given = c.Given["fsync"], c.Given["ping"] || c.Given["loss"]
	for k := range all {
		if !all[k].Given {
			all[k].Measured, all[k].Assumed = 0, all[k].Assumed+all[k].Measured
		}
		measured += all[k].Measured
	}
	return all, measured
}

// diagnose compares the elections of the present setting with the observed ones.
func (c *conditions) diagnose(present *response) (d Diagnosis) {
	d.Causes, d.measured = c.causesOf(present, c.usual())
	failures := c.Failures / daysPerYear
	if main := slices.MaxFunc(d.Causes, func(a, b Cause) int { return cmp.Compare(a.Measured, b.Measured) }); main.Measured > failures {
		d.Text = fmt.Sprintf("The main measured cause is the %s. %s A longer timeout would avoid elections, but clients would still wait in each stall.",
			main.Name, main.remedy)
	}
	if c.observed == nil {
		return d
	}
	d.Observed = new(c.observed.perDay())
	if *d.Observed > 0 {
		d.Explained = new((d.measured + failures) / *d.Observed)
	}
	proof := c.usual()
	proof.rareStalls = fewest
	_, proven := c.causesOf(present, proof)
	d.contradicted = proven > 4*countOf(c.observed.events).High/c.observed.days
	comparison := fmt.Sprintf("Your cluster has elections at a rate of %s, and the measurements predict %s.", FormatRate(*d.Observed), FormatRate(d.measured))
	switch {
	case d.contradicted:
		d.Text = "These contradict each other. Check the present timeout, the units, --pause-every and --writes."
	case d.unexplained():
		d.Text = "So the inputs explain less than half of your elections. Look for restarts, and measure on each server."
		if c.product.logs != "" {
			d.Text += " In the old leader's log, look before an election for " + c.product.logs + "."
		}
	case d.measured > 1.5*max(*d.Observed, failures):
		comparison += " The prediction is often too high, because it assumes an idle, newly elected leader."
	}
	d.Text = strings.TrimSpace(comparison + " " + d.Text)
	return d
}
