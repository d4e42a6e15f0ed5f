package metric

import (
	"math"
	"slices"
)

// A Paired is a sample in which each measurement belongs to a unit. Units are independent of each other, so a
// bootstrap draws whole units. A unit is one trial, or all trials that ran on one boot of the servers. Trials
// that use the same random numbers have the same unit number in all compared samples.
type Paired struct {
	Sample
	Units []int // unit of each measurement
}

// NewPaired returns the sample in which values[i] belongs to units[i]. It omits missing values (NaN). A unit
// may occur more than once.
func NewPaired(values []float64, units []int) Paired {
	type pair struct {
		value float64
		unit  int
	}
	pairs := make([]pair, 0, len(values))
	for i, x := range values {
		if !math.IsNaN(x) {
			pairs = append(pairs, pair{x, units[i]})
		}
	}
	SortBy(pairs, func(x pair) uint64 { return IntKey(x.unit) })
	SortBy(pairs, func(x pair) uint64 { return FloatKey(x.value) })
	p := Paired{make(Sample, len(pairs)), make([]int, len(pairs))}
	for i, x := range pairs {
		p.Sample[i], p.Units[i] = x.value, x.unit
	}
	return p
}

// Repeats reports whether some unit has more than one measurement. In that case the measurements are not
// independent.
func (p Paired) Repeats() bool { return len(p.distinctUnits()) < len(p.Units) }

// distinctUnits returns each unit once, in ascending order.
func (p Paired) distinctUnits() []int { return slices.Compact(slices.Sorted(slices.Values(p.Units))) }
