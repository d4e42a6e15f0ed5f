package analysis

import (
	"math"

	"raftzab/internal/metric"
	"raftzab/internal/results"
)

// NoInterval stands for the interval of a sample that is too small to have one.
var NoInterval = metric.Interval{Low: math.NaN(), High: math.NaN()}

// IDOf returns the cell of a summary.
func IDOf(s *results.Summary) ID { return ID{s.Mode, s.Case, s.System, s.Swept} }

// Summary describes a sample of one column of the cell.
func (c *Cell) Summary(column string, x Sample) results.Summary {
	median := x.MedianInterval()
	s := results.Summary{
		Mode: c.Mode, Case: c.Case, System: c.System, Swept: c.Swept, Measure: column,
		N: x.N(), Censored: x.Censored, LeftOut: results.Number(max(0, c.Trials()+c.Failed-x.N())),
		Median: results.Number(x.Median().Value()), Warning: x.MedianWarning(),
		Low: results.Number(median.Low), High: results.Number(median.High),
		P5: results.None, P95: results.None, AtLeast: results.None, AtMost: results.None,
		Violated: results.Number(c.ViolatedTrials()),
	}
	if r := x.Median(); r.IsOpen() {
		s.AtLeast, s.AtMost = results.Number(r.Low), results.Number(r.High)
	}
	if x.N() >= results.LeastForTails {
		s.P5, s.P95 = results.Number(x.Quantile(0.05).Value()), results.Number(x.Quantile(0.95).Value())
	}
	return s
}
