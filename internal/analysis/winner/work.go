package winner

import (
	"fmt"

	"raftzab/internal/analysis/expression"
	"raftzab/internal/column"
	"raftzab/internal/settings"
	"raftzab/results"
)

// Failures describe the requests that a cell did not serve in time.
type Failures struct {
	Reads, Writes float64 // the fractions that were rejected or got no answer
	WriteP99MS    float64 // the mean over the trials; it shows the stalls that patient clients sit out
}

// FailuresOf returns the Failures of all rows of a cell together.
func FailuresOf(rows []*results.Trial) Failures {
	fraction := func(counts func(*results.Trial) (succeeded, failed results.Number)) float64 {
		var part, all results.Number
		for _, t := range rows {
			if succeeded, failed := counts(t); succeeded+failed > 0 {
				part, all = part+failed, all+succeeded+failed
			}
		}
		return float64(part / max(all, 1))
	}
	var p99 float64
	for _, t := range rows {
		if least := t.State("commit_p99_ms").Low; least > 0 { // few requests give only a bound
			p99 += least / float64(len(rows))
		}
	}
	return Failures{
		Reads:  fraction(func(t *results.Trial) (_, _ results.Number) { return t.Reads, t.ReadsFailed }),
		Writes: fraction(func(t *results.Trial) (_, _ results.Number) { return t.Writes, t.WritesFailed }),

		WriteP99MS: p99,
	}
}

// The leading side may fail this fraction of requests more than the other, and stall for this fraction of the time more.
const (
	failureMargin = 0.01
	stallMargin   = 0.1
)

// undoneWork says which work the leading side left undone, if that can explain its lead, and otherwise returns "".
// A system that accepts no writes, for example, serves no stale reads.
func undoneWork(measure *expression.Tree, a, b, leading Side) string {
	const format = "%.0f%% vs. %.0f%% of %s failed"
	c, x, y := expression.FactsOf(measure.RisesWith()), a.Failures, b.Failures
	isExcessive := func(own, least float64) bool { return own > least+failureMargin || own > 1-failureMargin }
	switch {
	case !presupposesWork(c, leading.Settings):
	case isExcessive(leading.Failures.Writes, min(x.Writes, y.Writes)):
		return fmt.Sprintf(format, 100*x.Writes, 100*y.Writes, "writes")
	case isExcessive(leading.Failures.Reads, min(x.Reads, y.Reads)):
		return fmt.Sprintf(format, 100*x.Reads, 100*y.Reads, "reads")
	case c.Family == column.Staleness && leading.timeWithoutWrites() > min(a.timeWithoutWrites(), b.timeWithoutWrites())+stallMargin:
		return "the fresher side stalled writes"
	}
	return ""
}

// timeWithoutWrites estimates the fraction of the observed time in which a fault made writes fail or wait.
func (s Side) timeWithoutWrites() float64 {
	if len(s.Settings.Faults) == 0 || s.Settings.Observe == 0 {
		return 0
	}
	return max(s.Failures.Writes, s.Failures.WriteP99MS/settings.Milliseconds(s.Settings.Observe))
}

// presupposesWork reports whether failing requests can improve a column. That holds for all but those that measure an
// election, an outage or the work itself.
func presupposesWork(c results.Column, s *settings.Settings) bool {
	switch c.Family {
	case column.Election, column.Outage, column.Resumption, column.Recovery, column.Stability:
		return false
	case column.Throughput: // in a closed loop, quickly rejected writes make room for more reads, and vice versa
		return settings.HasClosedLoop(s) && s.Workload.Reads > 0 && s.Workload.Reads < 1
	}
	return !countsFailures(c.Name)
}
