// Package difference has the one rule by which tables, heat maps and the first run's answers say that two values differ.
// It never says which is better, because the settings cannot decide whether a lower number is a merit.
//
// [Compare] gives the direction and the amount. [Doubts] and [OtherConditions] give the facts that belong beside them.
package difference

import (
	"math"
	"slices"
	"strings"

	"raftzab/analysis"
	"raftzab/analysis/estimate"
	"raftzab/analysis/expression"
	"raftzab/analysis/verdict"
	"raftzab/internal/column"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/text/number"
)

// A Side is the value of a measure in one cell.
type Side struct {
	verdict.Value
	Cell     analysis.ID
	Settings *settings.Settings

	// Affected is the fraction of trials in which the measure's column is above 0. It is optional; see Result.ByTrials.
	Affected verdict.Value
}

// A Finding is the outcome of a comparison, in the words of the terminal.
type Finding string

const (
	Higher      Finding = "higher"
	Lower       Finding = "lower"
	None        Finding = "no difference shown"
	NotCompared Finding = "not compared"
)

// A Result says how a side differs from its baseline.
type Result struct {
	Finding    Finding
	Reason     string          // for None and NotCompared, unless the interval says it
	Difference number.Estimate // the side minus the baseline

	AtLeast     bool // a value is only a bound, so Difference is the gap between the intervals
	NearlyEqual bool // the difference is real but negligible

	// Unresolved is what the intervals show, if the probes are too far apart to trust that.
	Unresolved *Result

	// ByTrials is set if the fractions of affected trials decided. A mean of 0 has so wide an interval that it differs
	// from no other mean, even if the other side has the event in every trial.
	ByTrials bool
}

// negligible is the relative difference below which two values are nearly equal. Paired trials can prove much smaller ones.
const negligible = 0.01

// Compare compares a with the baseline b. Swapping them mirrors the result.
func Compare(measure *expression.Tree, a, b Side) Result {
	if why := whyIncomparable(measure, a, b); why != "" {
		return Result{Finding: NotCompared, Reason: why}
	}
	r := differenceOf(measure, a, b)
	if r.Finding != Higher && r.Finding != Lower {
		return r
	}
	gap, lower := math.Abs(r.Difference.Value), a
	if r.Finding == Higher {
		lower = b
	}
	isUnresolved := gap <= max(a.resolution(measure), b.resolution(measure))*(1+noise)
	isShare := measure.Statistic().Name == "share" || expression.FactsOf(measure.RisesWith()).IsShare()
	switch {
	case isUnresolved && r.AtLeast:
		return onlyBound
	case isUnresolved:
		return Result{Finding: None, Reason: "within one probe interval", Unresolved: &r}
	case gap <= bucketOf(measure, a.X):
		return Result{Finding: None}
	case gap <= lower.unseenLoss(measure):
		return Result{Finding: None, Reason: "a rare packet loss can close the gap"}
	}
	r.NearlyEqual = !r.AtLeast && !isShare && gap < negligible*lower.X
	return r
}

var onlyBound = Result{Finding: NotCompared, Reason: "only a bound is known"}

func whyIncomparable(measure *expression.Tree, a, b Side) string {
	isUnknown := func(s Side) bool { return s.Bounds == nil && !analysis.Finite(results.Number(s.X)) }
	switch {
	case isUnknown(a) || isUnknown(b):
		return "a value is not known"
	case min(a.N, b.N) < results.LeastForInterval:
		return "too few trials"
	case a.Interval == nil || b.Interval == nil:
		return "this statistic has no interval"
	case a.isUnbounded() || b.isUnbounded():
		return "too few independent trials"
	case a.countsRejections(measure) || b.countsRejections(measure):
		return "a closed loop retries failed requests at once; set workload.rate"
	case a.N != b.N && growsWithTrials(measure):
		return "totals over unequal numbers of trials"
	case a.Settings.Observe != b.Settings.Observe && (a.dependsOnLength(measure) || b.dependsOnLength(measure)):
		return "the trials differ in length; set observe"
	}
	return ""
}

// dependsOnLength reports whether a longer observation would change the measure. That always holds for a count or a maximum over
// the observed period. With a fault it also holds for rates and percentiles, because healthy time dilutes them.
// But what clients suffer from a fault ends with the recovery.
func (s Side) dependsOnLength(measure *expression.Tree) bool {
	return slices.ContainsFunc(measure.Columns(), func(name string) bool {
		c := expression.FactsOf(name)
		hasOwnFile := c.Name == ""
		coversPeriod := c.Group == "observe" || c.Group == "workload" || c.Family == column.Staleness || hasOwnFile
		accumulates := c.Kind == column.Count && c.Unit == "" || c.Bursts || strings.HasSuffix(name, "_max_ms")
		endsWithRecovery := c.Bursts && !c.Steady && !settings.IsSteady(s.Settings) && !s.Provisional
		return coversPeriod && !endsWithRecovery && (accumulates || len(s.Settings.Faults) > 0)
	})
}

// growsWithTrials reports whether the measure contains a total, unless it divides totals by each other.
func growsWithTrials(measure *expression.Tree) bool {
	all := measure.Statistics()
	others := slices.DeleteFunc(slices.Clone(all), func(x expression.Statistic) bool { return x.Name == "sum" || x.Name == "n" })
	return len(others) < len(all) && (len(others) > 0 || !measure.IsRatio())
}

// countsRejections reports whether the measure counts failures in a closed loop. There each failure triggers the next
// request, so the count shows how fast a system rejects requests, and not for how long.
func (s Side) countsRejections(measure *expression.Tree) bool {
	isFailure := func(column string) bool {
		return slices.Contains([]string{"writes_failed", "reads_failed", "refused", "unanswered"}, column)
	}
	counts := func(x expression.Statistic) bool { return slices.ContainsFunc(x.Of.Columns(), isFailure) }
	return settings.HasClosedLoop(s.Settings) && slices.ContainsFunc(measure.Statistics(), counts)
}

// isUnbounded reports whether an exact value has no interval ends, as with live trials from few server starts.
func (s Side) isUnbounded() bool {
	return s.Bounds == nil && math.IsInf(s.Interval.Low, -1) && math.IsInf(s.Interval.High, 1)
}

// differenceOf does the statistics of a comparison.
func differenceOf(measure *expression.Tree, a, b Side) Result {
	if a.Bounds != nil || b.Bounds != nil {
		// An interval holds wherever the unfinished values lie, so that of a lower bound has no upper end. Such a bound
		// thus decides only above the other interval, and never against another lower bound.
		above, below := a.Interval.Low-b.Interval.High, a.Interval.High-b.Interval.Low
		switch {
		case above > 0:
			return Result{Finding: Higher, Difference: number.Estimate{Value: above}, AtLeast: true}
		case below < 0:
			return Result{Finding: Lower, Difference: number.Estimate{Value: below}, AtLeast: true}
		}
		return onlyBound
	}
	paired := a.Cell.Mode == "sim" && b.Cell.Mode == "sim" // trials with the same number share their random numbers
	r := subtract(a.Value, b.Value, paired)
	if text := measure.String(); r.Finding == None && estimate.NoneSeen(text, a.Value) != estimate.NoneSeen(text, b.Value) {
		trials := subtract(a.Affected, b.Affected, paired)
		if trials.Finding != None && trials.Difference.Value*r.Difference.Value > 0 {
			return Result{Finding: trials.Finding, Difference: number.Estimate{Value: r.Difference.Value}, ByTrials: true}
		}
	}
	return r
}

// noise is the relative error of the arithmetic.
const noise = 1e-9

func subtract(a, b verdict.Value, paired bool) Result {
	r := Result{Finding: None}
	x, okA := a.Inference()
	y, okB := b.Inference()
	if !okA || !okB {
		return r
	}
	if !paired {
		x = x.Unpaired()
	}
	d := x.Minus(y)
	r.Difference = number.Estimate{Value: d.Value.Value(), Interval: new(number.Range(d.Interval)), Signed: true}
	switch zero := noise * max(math.Abs(a.X), math.Abs(b.X)); {
	case d.Interval.Low > zero:
		r.Finding = Higher
	case d.Interval.High < -zero:
		r.Finding = Lower
	}
	return r
}
