package metric

import (
	"math/rand/v2"
)

// An Interval is a confidence interval.
type Interval struct{ Low, High float64 }

// Contains reports whether x lies in the interval, bounds included.
func (i Interval) Contains(x float64) bool { return i.Low <= x && x <= i.High }

// Resamples is the number of resamples for a bootstrap interval. With this number, the bounds of a 95 %
// interval vary by only a few percent of the interval's width.
const Resamples = 1000

// resampleCount returns the number of resamples for a sample of size n. Samples larger than 100,000 get fewer
// resamples, because the full number would take minutes. The intervals of large samples are so narrow that
// the bounds need not be exact.
func resampleCount(n int) int { return min(Resamples, max(100, Resamples*100_000/max(1, n))) }

// Bootstrap returns the percentile bootstrap interval (Efron 1979) of a statistic at the given level, for
// instance 0.95. The same seed gives the same interval. The function statistic must not retain its argument.
// Bootstrap needs Resamples * len(s) random draws, which take 0.15 s for 10,000 measurements.
func (s Sample) Bootstrap(level float64, seed uint64, statistic func(Sample) float64) Interval {
	r := newResampler(s, seed)
	values := make([]float64, resampleCount(len(s)))
	for i := range values {
		values[i] = statistic(r.next())
	}
	return percentileInterval(values, level)
}

// QuantileInterval returns the bootstrap interval of the p-quantile.
func (s Sample) QuantileInterval(p, level float64, seed uint64) Interval {
	return s.Bootstrap(level, seed, func(s Sample) float64 { return s.Quantile(p) })
}

// MedianInterval returns the bootstrap interval of the median.
func (s Sample) MedianInterval(level float64, seed uint64) Interval {
	return s.QuantileInterval(0.5, level, seed)
}

// percentileInterval returns the central interval that contains the given fraction of the values.
func percentileInterval(values []float64, level float64) Interval {
	s := NewSample(values)
	return Interval{s.Quantile((1 - level) / 2), s.Quantile((1 + level) / 2)}
}

// A resampler draws from a sample with replacement. It counts how often each measurement is drawn. From these
// counts it builds the resample in ascending order, without sorting.
type resampler struct {
	from   Sample
	to     Sample
	counts []int32
	rng    *rand.Rand
}

func newResampler(s Sample, seed uint64) *resampler {
	return &resampler{s, make(Sample, len(s)), make([]int32, len(s)), rand.New(rand.NewPCG(seed, uint64(len(s))))}
}

func (r *resampler) next() Sample {
	clear(r.counts)
	for range r.from {
		r.counts[r.rng.IntN(len(r.counts))]++
	}
	i := 0
	for j, x := range r.from {
		for range r.counts[j] {
			r.to[i] = x
			i++
		}
	}
	return r.to
}
