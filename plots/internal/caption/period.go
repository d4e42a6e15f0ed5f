package caption

import (
	"encoding/json"
	"slices"
	"strings"
	"time"

	"raftzab/internal/analysis"
	"raftzab/internal/analysis/warning"
	"raftzab/internal/column"
	"raftzab/internal/settings"
	"raftzab/plots/figure"
	"raftzab/results"
)

// addPeriod says which time the values describe, if the trials have a fault. A share or a distribution then mixes the times
// before, during and after the fault, so it depends on their lengths.
func (c *draft) addPeriod() {
	lacksWindow := func(cell results.Cell) bool {
		s := settings.Of(cell.Settings)
		return len(s.Faults) == 0 || s.Observe == 0
	}
	isCount := func(name string) bool { return results.ColumnOf(name).Family == column.Stability }
	observe := c.setup.Shared("observe")
	if observe != "" && slices.ContainsFunc(c.columns(), isCount) && !slices.ContainsFunc(c.columns(), isOfRequests) {
		c.addf("Each trial is observed for %s", observe)
		return
	}
	if slices.ContainsFunc(c.cells, lacksWindow) || c.Figure.Mark == figure.Rate {
		return
	}
	end := "the end of the trial"
	if observe != "" {
		end = observe + " after it"
	}
	lead := sharedValue(c.cells, "workload.from", leadOf)
	switch columns := c.columns(); {
	case !slices.ContainsFunc(columns, isOfRequests):
		c.addIf(observe != "" && slices.ContainsFunc(columns, isOfService), "Trials end "+observe+" after the first fault")
	case lead == "0s":
		c.addf("Requests are measured from the first fault until %s", end)
	case lead != "":
		c.addf("Requests are measured from %s before the first fault until %s", figure.Plain(lead), end)
	default:
		c.add("The measurement can include requests from before the first fault")
	}
}

// leadOf returns the mean time for which the workload is measured before the first fault.
func leadOf(text json.RawMessage) string {
	return settings.MeasuredBeforeFault(settings.Of(text)).Round(10 * time.Millisecond).String()
}

// columns returns the columns of the figure's values.
func (c *draft) columns() []string {
	return warning.ColumnsIn(append([]string{c.Figure.X, c.Figure.Y}, c.Figure.Measures...)...)
}

func isOfRequests(name string) bool {
	c := results.ColumnOf(name)
	return c.Group == "workload" || c.Family == column.Staleness || strings.HasSuffix(name, "_latency_ms")
}

func isOfService(name string) bool {
	return name == analysis.LongestWait || name == "down_ms" || name == "up"
}

// addRuns says which of the two runs of a simulated trial the values come from, unless all are from the idle one.
func (c *draft) addRuns() {
	needsProbes := func(name string) bool { return results.ColumnOf(name).Probes }
	needsNone := func(name string) bool { return !needsProbes(name) }
	ranTwice := func(p figure.Placed) bool {
		return p.Cell.Mode == "sim" && settings.RunsTwice(settings.Of(p.Cell.Settings))
	}
	mixes := func(p figure.Placed) bool { return !p.Probed && ranTwice(p) }
	columns := c.columns()
	showsBoth := slices.ContainsFunc(columns, needsProbes) && slices.ContainsFunc(columns, needsNone)
	c.addIf(showsBoth && slices.ContainsFunc(c.Placed, mixes),
		"Each simulated trial ran twice: write times come from a run with clients, and the other values from a run without")
	ranOnceOrIdle := func(p figure.Placed) bool { return !p.Probed || !ranTwice(p) }
	c.addIf(len(c.Placed) > 0 && slices.ContainsFunc(columns, needsNone) && !slices.ContainsFunc(c.Placed, ranOnceOrIdle),
		"Clients write during the elections")
}
