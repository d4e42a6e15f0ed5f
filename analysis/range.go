package analysis

import (
	"math"

	"raftzab/internal/column/states"
	"raftzab/internal/results"
)

// A Range has the least and the greatest possible value of a number. They are equal if the number is exact, and NaN if it
// is absent. A range is certain, unlike a confidence interval.
//
// A truth value is 1 or 0. It is Open if the range from 0 to 1 is all that is known.
type Range struct{ Low, High float64 }

var (
	Absent = Exact(math.NaN())
	True   = Exact(1)
	False  = Exact(0)
	Open   = Range{0, 1}
)

// Exact returns the range of a known number.
func Exact(x float64) Range { return Range{x, x} }

// A Row is a row of a trials file, a reads file or a regions file.
type Row interface {
	State(column string) results.State
}

// RangeOf returns what is known of a numeric column in a row.
func RangeOf(row Row, column string) Range {
	s := row.State(column)
	return Range{s.Low, s.High}
}

// Measures reports whether some rows give a sample of a column. They give none if all have too few requests for it. If only
// some have too few, these are the slow trials, and they stay in the sample.
func Measures(rows results.Rows, column string) bool {
	for x := range rows.Known(column) {
		if IsMeasured(x.State) {
			return true
		}
	}
	return false
}

// IsMeasured reports whether one value suffices for Measures.
func IsMeasured(s results.State) bool { return s.Reason != states.FewRequests && !math.IsNaN(s.Low) }

// IsAbsent reports whether there is no number.
func (r Range) IsAbsent() bool { return math.IsNaN(r.Low) }

// IsOpen reports whether the number can have several values.
func (r Range) IsOpen() bool { return r.Low < r.High }

// Value returns the number if it is exact, and NaN if it is absent. For an open number it returns +Inf, which marks a
// censored value in package metric.
func (r Range) Value() float64 {
	if r.IsOpen() {
		return math.Inf(1)
	}
	return r.Low
}

// Combine returns the range of a sum, a difference or a product.
func (r Range) Combine(o Range, f func(x, y float64) float64) Range {
	all := Absent
	for _, x := range [...]float64{f(r.Low, o.Low), f(r.Low, o.High), f(r.High, o.Low), f(r.High, o.High)} {
		switch {
		case all.IsAbsent():
			all = Exact(x)
		case !math.IsNaN(x): // the other ends cover a result such as Inf - Inf
			all = Range{min(all.Low, x), max(all.High, x)}
		}
	}
	return all
}

// Over returns the range of a quotient.
func (r Range) Over(o Range) Range {
	if o.Low < 0 && o.High >= 0 && !r.IsAbsent() {
		return Range{math.Inf(-1), math.Inf(1)}
	}
	return r.Combine(o, func(x, y float64) float64 { return x / y })
}

// Compare returns the truth value of a comparison such as x < y or x == y.
func (r Range) Compare(o Range, holds func(x, y float64) bool) Range {
	if r.IsAbsent() || o.IsAbsent() {
		return Absent
	}
	result := holds(r.Low, o.High)
	canBeEqual := r.Low <= o.High && o.Low <= r.High
	if holds(r.High, o.Low) != result || (canBeEqual && holds(0, 0) != result) {
		return Open
	}
	return Truth(result)
}

// Truth returns True or False.
func Truth(b bool) Range {
	if b {
		return True
	}
	return False
}
