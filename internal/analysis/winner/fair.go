package winner

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"raftzab/internal/analysis"
	"raftzab/internal/analysis/estimate"
	"raftzab/internal/analysis/expression"
	"raftzab/internal/column"
	"raftzab/internal/settings"
	"raftzab/results"
)

// whyUnranked says in a few words why a difference is no merit of the leading side, which is a or b. It returns "" if it is one.
func whyUnranked(measure *expression.Tree, a, b, leading Side, gap float64) string {
	if key := unequalCondition(a, b); key != "" {
		return key + " differs"
	}
	if measure.Direction() == 0 {
		return "this metric is not ranked"
	}
	switch why := cmp.Or(undoneWork(measure, a, b, leading, gap), a.whyMisleading(measure), b.whyMisleading(measure)); {
	case why != "":
		return why
	case gap <= leading.unreadStaleness(measure):
		return hiddenStalls
	case leading.Provisional: // its lead may not last
		return "an outage had not ended"
	case gap <= max(a.healthyWrite(measure), b.healthyWrite(measure)):
		return "less than one write takes"
	}
	return ""
}

const hiddenStalls = "a closed loop hides stalls"

// unreadStaleness returns how much staleness a closed loop can miss, because a client does not read until its write times out.
func (s Side) unreadStaleness(measure *expression.Tree) float64 {
	isStaleness := expression.FactsOf(measure.RisesWith()).Family == column.Staleness
	if !isStaleness || !settings.HasClosedLoop(s.Settings) || s.Failures.Writes == 0 {
		return 0
	}
	if measure.Unit() != "ms" {
		return math.Inf(1)
	}
	return s.scaled(measure.Statistic(), s.Settings.WaitForReplies())
}

// whyMisleading says why the measure does not mean what its label says under this side's workload and faults, or returns "".
func (s Side) whyMisleading(measure *expression.Tree) string {
	c, statistic := expression.FactsOf(measure.RisesWith()), measure.Statistic().Name
	hasFault := len(s.Settings.Faults) > 0
	isLatency := c.Family == column.WriteLatency || c.Family == column.ReadLatency
	isOfRequests := isLatency || c.Family == column.Staleness && c.IsShare()
	switch {
	case 10*s.LeftOut() > s.N: // the remaining trials can be the easy or the hard ones
		return "many trials lack this value"
	case isProbed(c) && statistic == "share": // it can separate two values within one probe interval
		return "probes blur the threshold"
	case hasFault && (c.Name == "leader_changes" || c.Name == "terms"):
		return "a fault can need a new leader"
	case hasFault && c.Name == "outage_ms" && !settings.OnlyKillsLeader(s.Settings): // it can end before the harm begins
		return "it omits later stalls"
	case isOfRequests && hasFault && settings.HasClosedLoop(s.Settings),
		isLatency && strings.Contains(s.AllWarnings, "coordinated-omission"):
		// A client that waits for each reply sends few requests into a stall, so statistics over requests reward stalling.
		return hiddenStalls
	case isLatency && statistic == "mean" && s.Failed > 0: // even a few timeouts can outweigh the gap
		return "a mean omits failed requests"
	}
	return ""
}

// countsRejections reports whether the measure counts failures in a closed loop. There each failure triggers the next
// request, so the count shows how fast a system rejects requests, and not for how long.
func (s Side) countsRejections(measure *expression.Tree) bool {
	counts := func(x expression.Statistic) bool { return slices.ContainsFunc(x.Of.Columns(), countsFailures) }
	return settings.HasClosedLoop(s.Settings) && slices.ContainsFunc(measure.Statistics(), counts)
}

func countsFailures(column string) bool {
	return slices.Contains([]string{"writes_failed", "reads_failed", "refused", "unanswered"}, column)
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
