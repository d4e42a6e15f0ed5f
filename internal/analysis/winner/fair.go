package winner

import (
	"encoding/json"
	"slices"
	"strings"

	"raftzab/internal/analysis"
	"raftzab/internal/analysis/estimate"
	"raftzab/internal/analysis/expression"
	"raftzab/internal/column"
	"raftzab/internal/settings"
	"raftzab/results"
)

// isScore reports whether a difference in the measure says which side did better.
func isScore(measure *expression.Tree, a, b Side) bool {
	sameTask := atSamePoint(a.Cell, b.Cell) || taskOf(a.Settings) == taskOf(b.Settings)
	return measure.Direction() != 0 && sameTask && a.isFair(measure) && b.isFair(measure)
}

// atSamePoint reports whether the scenario gives two cells the same settings. Their systems' defaults can still differ.
func atSamePoint(a, b analysis.ID) bool {
	agree := func(x, y results.Setting) bool { return x == y || x.Value == "" || y.Value == "" }
	return a.Case == b.Case && slices.EqualFunc(a.Swept, b.Swept, agree)
}

// taskOf encodes what a system has to cope with, and how it is observed. An easier task is no merit.
func taskOf(s *settings.Settings) string {
	load := s.Workload
	load.ReadMode, load.Attach, load.FindLeader, load.Stay, load.Monotonic = "", "", "", false, nil // design choices

	text, _ := json.Marshal([]any{ // manifests encode the same types
		load, s.Requests, s.Faults, s.Cluster.Behind, s.Cluster.Absent, s.Disk, s.CPU, s.Observe, s.Probe,
		s.Network, s.Links, s.Cluster.Regions,
		s.Clients.Delay, s.Clients.Region, s.Writers.Delay, s.Writers.Region, s.Readers.Delay, s.Readers.Region,
	})
	return string(text)
}

// isFair reports whether the measure means what its label says, under this side's workload and faults.
func (s Side) isFair(measure *expression.Tree) bool {
	c, statistic := expression.FactsOf(measure.RisesWith()), measure.Statistic().Name
	hasFault := len(s.Settings.Faults) > 0
	// A client that waits for each reply sends few requests into a stall, so statistics over requests reward stalling.
	omitsStalls := hasFault && settings.HasClosedLoop(s.Settings)
	switch {
	case 10*s.LeftOut() > s.N: // the remaining trials can be the easy or the hard ones
		return false
	case isProbed(c) && statistic == "share": // the threshold can separate two values within one probe interval
		return false
	case c.Name == "leader_changes", c.Name == "terms": // a new leader can be the cure
		return !hasFault
	case c.Name == "outage_ms": // unless the leader stops at once, the outage can end before the harm begins
		return !hasFault || settings.OnlyKillsLeader(s.Settings)
	case c.Family == column.WriteLatency, c.Family == column.ReadLatency:
		omitsFailures := statistic == "mean" && s.Failed > 0
		return !omitsStalls && !omitsFailures && !strings.Contains(s.AllWarnings, "coordinated-omission")
	case c.Family == column.Staleness && c.IsShare():
		return !omitsStalls
	}
	return true
}

// avoidsStaleReads reports whether s, the fresher of two sides, fails reads that the other answers. That is a trade-off.
func (s Side) avoidsStaleReads(measure *expression.Tree, a, b Side) bool {
	isStaleness := expression.FactsOf(measure.RisesWith()).Family == column.Staleness
	return isStaleness && s.FailedReads > min(a.FailedReads, b.FailedReads)+negligible
}

// countsRejections reports whether the measure counts failures in a closed loop. There each failure triggers the next
// request, so the count shows how fast a system rejects requests, and not for how long.
func (s Side) countsRejections(measure *expression.Tree) bool {
	isFailure := func(name string) bool {
		return slices.Contains([]string{"writes_failed", "reads_failed", "refused", "unanswered"}, name)
	}
	counts := func(x expression.Statistic) bool { return slices.ContainsFunc(x.Of.Columns(), isFailure) }
	return settings.HasClosedLoop(s.Settings) && slices.ContainsFunc(measure.Statistics(), counts)
}

func isProbed(c results.Column) bool {
	return c.Probes && c.Unit == "ms" || c.Name == "down_ms" || c.Name == "up"
}

// resolution returns one probe interval in the unit of the measure, or 0 if probes do not measure it. A smaller gap only
// shows how many probes get through: all of them if followers forward writes, and otherwise only the leader's.
func (s Side) resolution(measure *expression.Tree) float64 {
	x := measure.Statistic()
	step := s.scaled(x, s.Settings.Probe.Interval)
	switch {
	case !isProbed(results.ColumnOf(x.Column)):
		return 0
	case x.Column == "up" && s.Settings.Observe > 0:
		return step / settings.Milliseconds(s.Settings.Observe)
	}
	return step
}

// healthyWrite returns the part of the longest wait that one round trip and one fsync explain, and 0 for other measures.
// A gap below it compares commit latency, and appears without any outage.
func (s Side) healthyWrite(measure *expression.Tree) float64 {
	x := measure.Statistic()
	if x.Column != analysis.LongestWait {
		return 0
	}
	return s.scaled(x, settings.Duration(settings.QuorumRoundTrip(s.Settings))+settings.Duration(s.Settings.Disk.Fsync.Mean()))
}

// scaled returns by how much a statistic of milliseconds grows if each trial takes d longer.
func (s Side) scaled(x expression.Statistic, d settings.Duration) float64 {
	if x.Name == "sum" {
		x.Factor *= float64(s.N)
	}
	return x.Factor * settings.Milliseconds(d)
}

// unseenLoss returns by how much packet loss could raise a mean whose trials were all equal, and so met no loss. By the rule
// of three, n trials can miss an event of probability 3/n. We allow for such an event to double the value.
func (s Side) unseenLoss(measure *expression.Tree) float64 {
	loses := func(rate *float64) bool { return rate != nil && *rate > 0 }
	isLossy := s.Settings.Network.Loss > 0 ||
		slices.ContainsFunc(s.Settings.Links, func(l settings.Link) bool { return loses(l.Loss) }) ||
		slices.ContainsFunc(s.Settings.Faults, func(f settings.FaultSpec) bool { return loses(f.Loss) })
	if !isLossy || !estimate.AllEqual(measure.String(), s.Value) {
		return 0
	}
	return s.X * 3 / float64(s.N)
}

// FailedReadRate returns Side.FailedReads for the rows of a cell.
func FailedReadRate(rows []*results.Trial) float64 {
	var failed, all results.Number
	for _, t := range rows {
		if n := t.Reads + t.ReadsFailed; n > 0 {
			failed, all = failed+t.ReadsFailed, all+n
		}
	}
	return float64(failed / max(all, 1))
}
