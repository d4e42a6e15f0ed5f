package verdict

import (
	"raftzab/analysis"
	"raftzab/analysis/expression"
)

// Tree returns the parsed measure, which reports its statistic, columns, unit, direction and printable form.
func (m *Measure) Tree() *expression.Tree { return expression.Parse(m.text) }

// Inference returns the value in the form that can be subtracted from another. It reports false if there is no interval.
// A value from a stored summary has lost its trials, so it pairs with no other.
func (v Value) Inference() (analysis.Inference, bool) {
	switch {
	case v.Interval == nil:
		return analysis.Inference{}, false
	case v.inference != nil:
		return v.inference(), true
	}
	return analysis.Inference{Value: analysis.Exact(v.X), Interval: *v.Interval}, true
}

// HasInterval reports whether the measure is a statistic that has an interval, given enough trials.
func (m *Measure) HasInterval() bool {
	x, isStatistic := m.kind.(Statistic)
	return isStatistic && !x.noInterval
}
