// Package estimate converts each computed or stored statistic to a [number.Estimate], which all outputs print.
package estimate

import (
	"math"
	"strings"

	"raftzab/analysis"
	"raftzab/analysis/verdict"
	"raftzab/internal/results"
	"raftzab/internal/text/number"
)

// OfValue returns the estimate of an expression.
func OfValue(v verdict.Value) number.Estimate {
	return number.Estimate{
		Value: v.X, Bounds: (*number.Range)(v.Bounds), Interval: (*number.Range)(v.Interval), Needs: v.Needs,
		N: v.N, Censored: v.Censored, LeftOut: v.LeftOut(), Warnings: strings.Fields(v.Warnings),
	}
}

// OfRange returns the estimate of a statistic that has no interval.
func OfRange(r analysis.Range) number.Estimate {
	e := number.Estimate{Value: r.Value()}
	if r.IsOpen() {
		e.Bounds = new(number.Range(r))
	}
	return e
}

// OfMedian returns the median of a summary.
func OfMedian(s *results.Summary) number.Estimate {
	e := number.Estimate{
		Value: float64(s.Median),
		N:     s.N, Censored: s.Censored, LeftOut: analysis.LeftOutOf(s), Warnings: listOf(s.Warning),
	}
	if s.N > 0 && !analysis.Finite(s.Median) && !(isMissing(s.AtLeast) && isMissing(s.AtMost)) {
		e.Bounds = rangeOf(&[2]results.Number{s.AtLeast, s.AtMost})
	}
	if s.N >= results.LeastForInterval {
		e.Interval = rangeOf(&[2]results.Number{s.Low, s.High})
	}
	return e
}

// OfEvidence returns a number of a verdict. It has a fourth digit, because a rule can compare close numbers.
func OfEvidence(n *results.Evidence) number.Estimate {
	return number.Estimate{
		Value: float64(n.Value), Bounds: rangeOf(n.Bounds), Interval: rangeOf(n.Interval),
		N: n.N, LeftOut: n.LeftOut, Warnings: listOf(n.Warning), Digits: 4,
	}
}

// OfSide returns the live or the simulated median of a comparison.
func OfSide(s results.Side) number.Estimate {
	return number.Estimate{
		Value: float64(s.Median), Bounds: rangeOf(s.Bounds),
		N: s.N, Censored: s.Censored, LeftOut: s.LeftOut, Warnings: listOf(s.Warning),
	}
}

// OfDifference returns the live median minus the simulated one.
func OfDifference(m *results.Compared) number.Estimate {
	return number.Estimate{Value: float64(m.Difference), Interval: rangeOf(m.Interval), N: min(m.Live.N, m.Simulated.N), Signed: true}
}

func rangeOf(ends *[2]results.Number) *number.Range {
	if ends == nil {
		return nil
	}
	return &number.Range{Low: float64(ends[0]), High: float64(ends[1])}
}

func isMissing(x results.Number) bool { return math.IsNaN(float64(x)) }

func listOf(warning string) []string {
	if warning == "" {
		return nil
	}
	return []string{warning}
}
