package winner

import (
	"math"
	"testing"

	"raftzab/bench/metric"
	"raftzab/bench/verdict"
	"raftzab/internal/analysis/expression"
	"raftzab/internal/settings"
)

func TestABoundDecidesOnlyBeyondTheOtherInterval(t *testing.T) {
	inf := math.Inf(1)
	bound := func(low, high float64) verdict.Value {
		ends := &metric.Interval{Low: low, High: high}
		return verdict.Value{X: inf, N: 10, Bounds: ends, Interval: ends}
	}
	exact := verdict.Value{X: 100, N: 10, Interval: &metric.Interval{Low: 90, High: 110}}
	for _, c := range []struct {
		a, b verdict.Value
		want Finding
		gap  float64
	}{
		{bound(8000, inf), exact, Worse, 7890},
		{bound(105, inf), exact, NotCompared, 0},
		{bound(10, inf), exact, NotCompared, 0},
		{bound(-inf, 50), exact, Better, -40},
		{bound(-inf, 8000), exact, NotCompared, 0},
		{bound(8000, inf), bound(10, inf), NotCompared, 0},
	} {
		s := new(settings.Settings)
		r := Compare(expression.Parse("median(elect_ms)"), Side{Value: c.a, Settings: s}, Side{Value: c.b, Settings: s})
		if r.Finding != c.want || r.Difference.Value != c.gap {
			t.Errorf("%v against %v: %s by %v, want %s by %v", *c.a.Interval, *c.b.Interval, r.Finding, r.Difference.Value, c.want, c.gap)
		}
	}
}
