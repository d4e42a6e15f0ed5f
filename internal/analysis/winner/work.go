package winner

import (
	"fmt"
	"math"
	"slices"

	"raftzab/internal/analysis/expression"
	"raftzab/internal/column"
	"raftzab/internal/settings"
	"raftzab/results"
)

// Failures describe the requests that a cell did not serve correctly and in time.
type Failures struct {
	Reads, Writes float64 // the fractions that were rejected or got no answer
	WriteP99MS    float64 // the mean over the trials; it shows the stalls that patient clients sit out
	Violated      bool    // a trial violated safety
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
		// Few requests give only a bound. Failed ones make it infinite, but they already count in Writes.
		if least := t.State("commit_p99_ms").Low; least < math.Inf(1) {
			p99 += least / float64(len(rows))
		}
	}
	return Failures{
		Reads:  fraction(func(t *results.Trial) (_, _ results.Number) { return t.Reads, t.ReadsFailed }),
		Writes: fraction(func(t *results.Trial) (_, _ results.Number) { return t.Writes, t.WritesFailed }),

		WriteP99MS: p99,
		Violated:   slices.ContainsFunc(rows, func(t *results.Trial) bool { return t.Outcome == results.Violated }),
	}
}

// The leading side may fail this fraction of requests more than the other, and stall for this fraction of the time more.
const (
	failureMargin = 0.01
	stallMargin   = 0.1
)

// undoneWork says which work the leading side left undone, if that can explain its lead, and otherwise returns "".
// A system that accepts no writes, for example, serves no stale reads.
func undoneWork(measure *expression.Tree, a, b, leading Side, gap float64) string {
	const format = "%.0f%% vs. %.0f%% of %s failed"
	c, x, y := expression.FactsOf(measure.RisesWith()), a.Failures, b.Failures
	isExcessive := func(own, least float64) bool { return own > least+failureMargin || own > 1-failureMargin }
	stalledLonger := leading.timeWithoutWrites() > min(a.timeWithoutWrites(), b.timeWithoutWrites())+stallMargin
	exceedsStall := measure.Unit() == "ms" && gap > leading.Failures.WriteP99MS
	switch {
	case (x.Violated || y.Violated) && leading.Cell.Mode == "sim": // the simulator stops at a violation
		return "violations cut trials short"
	case !presupposesWork(c, leading.Settings):
	case leading.Failures.Violated:
		return "the leading side violated safety"
	case isExcessive(leading.Failures.Writes, min(x.Writes, y.Writes)):
		return fmt.Sprintf(format, 100*x.Writes, 100*y.Writes, "writes")
	case isExcessive(leading.Failures.Reads, min(x.Reads, y.Reads)):
		return fmt.Sprintf(format, 100*x.Reads, 100*y.Reads, "reads")
	case c.Family == column.Staleness && stalledLonger && !exceedsStall:
		return "the fresher side stalled writes"
	}
	return ""
}

// timeWithoutWrites estimates the fraction of the observed time in which writes failed or waited.
func (s Side) timeWithoutWrites() float64 {
	if s.Settings.Observe == 0 {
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
