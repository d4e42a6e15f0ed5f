package caption

import (
	"encoding/json"
	"slices"
	"strings"
	"time"

	"raftzab/analysis"
	"raftzab/analysis/warning"
	"raftzab/internal/column"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/text/number"
	"raftzab/plots/describe"
	"raftzab/plots/figure"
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
	awaits := c.anyCell(func(s *settings.Settings) bool { return s.AwaitRecovery })
	c.addIf(awaits && observe == "" && (slices.ContainsFunc(c.columns(), isCount) || slices.ContainsFunc(c.columns(), isOfService)),
		"Trials last until the cluster has recovered from all faults, or has lost its majority")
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
	case !slices.ContainsFunc(columns, func(name string) bool { return name != column.StaleReads && name != column.OldestRead }):
		c.add("Reads count from the first fault until the recovery")
	case lead == "0s":
		c.addf("Requests are measured from the first fault until %s", end)
	case lead != "":
		c.addf("Requests are measured from about %s before the first fault until %s", settings.TimeInWords(lead), end)
	default:
		c.add("The measurement can include requests from before the first fault")
	}
}

func (c *draft) anyCell(has func(*settings.Settings) bool) bool {
	return slices.ContainsFunc(c.cells, func(cell results.Cell) bool { return has(settings.Of(cell.Settings)) })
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

// addProbes states the write rate of the probes if the figure shows a failover, because their writes also act as heartbeats. It
// also says which values come from the run without them.
func (c *draft) addProbes() {
	var rates []float64
	for _, cell := range c.cells {
		if interval := settings.Of(cell.Settings).Probe.Interval; interval > 0 && c.showsFailover() {
			rates = append(rates, 1000/settings.Milliseconds(interval))
		}
	}
	var texts labels
	for _, rate := range slices.Sorted(slices.Values(rates)) {
		texts.add(number.Field(rate, 3))
	}
	if rates != nil {
		to := "each voter"
		if c.anyCell(func(s *settings.Settings) bool { return s.Probe.LeaderOnly }) {
			to = "the leader, and to each voter that has no working leader"
		}
		since := "Probes"
		if !c.anyCell(func(s *settings.Settings) bool { return s.Probe.Interval > 0 && s.Probe.From == "" }) {
			since = "From the first fault on, probes"
		}
		c.addf("%s send %s writes/s to %s", since, describe.Alternatives(texts), to)
	}
}

func (c *draft) showsFailover() bool {
	return slices.ContainsFunc(c.columns(), func(name string) bool {
		family := results.ColumnOf(name).Family
		return family == column.Election || family == column.Outage || family == column.Resumption || isOfService(name)
	})
}
