package difference

import (
	"math"
	"strings"

	"raftzab/analysis"
	"raftzab/analysis/expression"
	"raftzab/internal/column"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/text/number"
)

// A Doubt is a reason why a correct number can mislead. Unlike a warning, it has no remedy.
type Doubt struct {
	Reason string // the same for all cells
	Detail string // what this cell shows of it; can be empty
}

// Doubts returns the doubts about a side's value. The rows are those of its cell.
func (s Side) Doubts(measure *expression.Tree, rows results.Rows) (all []Doubt) {
	add := func(applies bool, reason, detail string) {
		if applies {
			all = append(all, Doubt{reason, detail})
		}
	}
	c, hasFault := expression.FactsOf(measure.RisesWith()), len(s.Settings.Faults) > 0
	isOfRequests := c.Family == column.WriteLatency || c.Family == column.ReadLatency || c.Family == column.Staleness

	if s.presupposesWork(c) {
		for _, undone := range s.undoneWork(rows, c) {
			add(true, "measured while requests failed or stalled", undone)
		}
	}
	if c.Family == column.Election && c.Unit == "ms" || c.Family == column.Outage || c.Family == column.Resumption || c.Name == "down_ms" {
		lost := meanOf(rows, column.NoMajority)
		add(lost > 0, "the faults left no majority running and connected", "for "+number.Format(lost)+" ms per trial")
	}
	add(isOfRequests && hasFault && settings.HasClosedLoop(s.Settings) && !strings.Contains(s.Warnings, "coordinated-omission"),
		"a closed loop hides stalls, because a client sends nothing while it waits; workload.rate avoids this", "")
	add(c.Family == column.Staleness && s.X == 0 && s.hasDistantReaders(),
		"the readers are far from their server, which hides brief staleness; see clients.delay", "")
	add(c.Family == column.Visibility && s.Settings.Cluster.Observers > 0, "replication lag covers followers, and omits observers", "")
	add(isProbed(c) && measure.Statistic().Name == "share", "probes blur the threshold by up to one probe interval", "")
	add(c.Name == analysis.LongestWait && s.X <= s.scaled(measure.Statistic(), HealthyStall(s.Settings)),
		"even without an outage, a write stall lasts one write latency plus the time between two writes", "")
	return all
}

// hasDistantReaders reports whether a default lets a follower catch up while a local read is on its way.
func (s Side) hasDistantReaders() bool {
	x := s.Settings
	return x.Workload.ReadMode == "local" && settings.ReadersAttach(x) != "leader" && x.Workload.Reads < 1 &&
		x.Clients.Delay == nil && x.Readers.Delay == nil && x.Cluster.Regions == nil
}

// presupposesWork reports whether failing requests can flatter a column. A system that accepts no writes, for example,
// serves no stale reads.
func (s Side) presupposesWork(c results.Column) bool {
	switch c.Family {
	case column.Staleness:
		return !c.Has("fault") // the failed requests of a fault have their own rows
	case column.Visibility, column.ReadLatency, column.WriteLatency, column.WriteTraffic:
		return true
	case column.Throughput: // in a closed loop, quickly rejected writes make room for more reads, and vice versa
		return settings.HasClosedLoop(s.Settings) && s.Settings.Workload.Reads > 0 && s.Settings.Workload.Reads < 1
	}
	return c.Kind == column.Amount && c.Unit == "" // hops and messages per request
}

// Smaller fractions of failed requests, and of stalled time, are not worth a footnote.
const (
	leastFailed  = 0.01
	leastStalled = 0.1
)

// undoneWork describes the requests that a cell did not serve in time.
func (s Side) undoneWork(rows results.Rows, c results.Column) (parts []string) {
	failed := func(requests string) {
		var part, all float64
		for t := range rows.All() {
			if lost, served := t.State(requests+"_failed").Low, t.State(requests).Low; lost+served > 0 {
				part, all = part+lost, all+lost+served
			}
		}
		if part > leastFailed*all {
			parts = append(parts, number.Share(part/all)+" of "+requests)
		}
	}
	if c.Family != column.WriteLatency {
		failed("reads")
	}
	if c.Family != column.ReadLatency {
		failed("writes")
	}
	if parts != nil || c.Family == column.WriteLatency || c.Family == column.ReadLatency {
		return parts
	}
	stall := meanOf(rows, "commit_p99_ms") // patient clients sit out an outage without a failure
	if s.Settings.Observe > 0 && stall > leastStalled*settings.Milliseconds(s.Settings.Observe) {
		return []string{"writes waited for " + number.Format(stall) + " ms"}
	}
	return nil
}

// meanOf returns the mean of a column's values or lower bounds. A row without a finite one counts as 0.
func meanOf(rows results.Rows, name string) (mean float64) {
	for x := range rows.Known(name) {
		if x.Low < math.Inf(1) {
			mean += x.Low / float64(rows.Len())
		}
	}
	return mean
}

// HealthyStall returns the longest stall in ms that needs no outage: the time between two writes, and a write that a follower
// forwards.
func HealthyStall(s *settings.Settings) float64 {
	const longestGap = 15 // in mean gaps; one in three million random gaps is longer
	gap := settings.Milliseconds(s.Probe.Interval)
	if rate := s.Workload.Rate * (1 - s.Workload.Reads); gap == 0 && rate > 0 {
		gap = longestGap * 1000 / rate
	}
	return gap + 3*settings.Milliseconds(settings.Duration(settings.QuorumRoundTrip(s))+settings.Duration(s.Disk.Fsync.Mean()))
}
