package difference

import (
	"slices"

	"raftzab/analysis/estimate"
	"raftzab/analysis/expression"
	"raftzab/internal/column/latency"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

func isProbed(c results.Column) bool {
	return c.Probes && c.Unit == "ms" || c.Name == "down_ms" || c.Name == "up"
}

// resolution returns one probe interval in the unit of the measure, or 0 if probes do not measure it. A smaller gap only
// shows how many probes get through: all of them if followers forward writes, and otherwise only the leader's.
func (s Side) resolution(measure *expression.Tree) float64 {
	x := measure.Statistic()
	step := s.scaled(x, settings.Milliseconds(s.Settings.Probe.Interval))
	switch {
	case !isProbed(results.ColumnOf(x.Column)):
		return 0
	case x.Column == "up" && s.Settings.Observe > 0:
		return step / settings.Milliseconds(s.Settings.Observe)
	}
	return step
}

// bucketOf returns the width of the histogram's bucket at a percentile of requests, or 0 for other measures. Two values in
// neighbouring buckets can be equal but for their rounding.
func bucketOf(measure *expression.Tree, value float64) float64 {
	if x := measure.Statistic(); !x.OfRequests() || x.Name != "median" && x.Name != "quantile" {
		return 0
	}
	return 2 * latency.Resolution * value
}

// scaled returns by how much a statistic of milliseconds grows if each trial takes some more.
func (s Side) scaled(x expression.Statistic, ms float64) float64 {
	if x.Name == "sum" {
		x.Factor *= float64(s.N)
	}
	return x.Factor * ms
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
