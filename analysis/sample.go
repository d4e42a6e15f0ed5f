package analysis

import (
	"math"
	"slices"

	"raftzab/internal/metric"
	"raftzab/internal/results"
)

// A Sample has the values of some trials twice: with each unfinished value at its least, and at its greatest.
type Sample struct {
	Lower, Upper metric.Paired
	Values       []Range // in the order of the trials
	Open         int     // number of the values that differ between the two
	Censored     int     // number of the values that are open, or that fall on a failed request
	LeftOut      int     // as in results.Evidence; only package verdict sets it
	Repeats      int     // values beyond the first of each trial, such as those of further roles; likewise

	// UnseenRound is the RoundCost if all elections of the sample have needed one round. Otherwise it is 0.
	UnseenRound float64

	NotRecovered int     // number of the exact values that a longer observation would change; see Prolong
	prolonged    *Sample // nil if there are none
}

// NewSample returns the sample in which values[i] belongs to units[i]. No value may be absent.
func NewSample(values []Range, units []int) Sample {
	s := Sample{Values: values}
	ends := make([]float64, len(values))
	for i, x := range values {
		ends[i] = x.High
		if x.IsOpen() {
			s.Open++
		}
		if math.IsInf(x.Value(), 1) {
			s.Censored++
		}
	}
	s.Upper = metric.NewPaired(ends, units)
	s.Lower = s.Upper
	if s.Open > 0 {
		for i, x := range values {
			ends[i] = x.Low
		}
		s.Lower = metric.NewPaired(ends, units)
	}
	return s
}

// N returns the number of trials.
func (s Sample) N() int { return len(s.Upper.Sample) }

// Bounds returns the range of a statistic that cannot fall when a value rises, such as a mean or a quantile.
func (s Sample) Bounds(statistic func(metric.Sample) float64) Range {
	return BoundsOf(s.Lower.Sample, s.Upper.Sample, statistic)
}

// BoundsOf is like Sample.Bounds, for the two ends of a sample.
func BoundsOf(lower, upper metric.Sample, statistic func(metric.Sample) float64) Range {
	r := Range{statistic(lower), statistic(upper)}
	if math.IsNaN(r.Low) && !math.IsNaN(r.High) { // a quantile has interpolated from -Inf
		r.Low = math.Inf(-1)
	}
	return r
}

// Quantile returns the range of the p-quantile. It is exact if the unfinished trials cannot change it.
func (s Sample) Quantile(p float64) Range {
	return s.Bounds(func(x metric.Sample) float64 { return x.Quantile(p) })
}

// Median returns the range of the median.
func (s Sample) Median() Range { return s.Quantile(0.5) }

// MedianInterval returns the 95 % interval of the median, or NoInterval if the sample is too small.
func (s Sample) MedianInterval() metric.Interval {
	if s.N() < results.LeastForInterval {
		return NoInterval
	}
	return s.InferMedian().Interval
}

// MedianWarning returns the warning about the median, if the median is exact.
func (s Sample) MedianWarning() string {
	if s.Median().IsOpen() {
		return ""
	}
	return MedianWarning(s.Upper.Sample)
}

// withUnitsAfter returns the sample with other units than those of o. The two are then independent.
func (s Sample) withUnitsAfter(o Sample) Sample {
	offset := slices.Max(o.Upper.Units) + 1
	for _, p := range []*metric.Paired{&s.Lower, &s.Upper} {
		p.Units = slices.Clone(p.Units)
		for i := range p.Units {
			p.Units[i] += offset
		}
	}
	return s
}
