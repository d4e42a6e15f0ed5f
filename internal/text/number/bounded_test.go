package number

import (
	"math"
	"testing"
)

func TestBoundsAreRoundedOutward(t *testing.T) {
	inf := math.Inf(1)
	for _, c := range []struct {
		low, high float64
		want      string
	}{
		{9990.9, inf, "≥ 9990"},
		{1.239, math.NaN(), "≥ 1.23"},
		{-inf, -1.239, "≤ -1.23"},
		{0, 1, "0 to 1"},
		{0.29, 0.57, "0.29 to 0.57"},
		{0.99996, 1, "0.999 to 1"},
		{1.0 / 6, 1.0 / 3, "0.166 to 0.334"},
		{0, inf, "unknown"},
		{-inf, inf, "unknown"},
	} {
		if got := Bounded(c.low, c.high, 3); got != c.want {
			t.Errorf("Bounded(%v, %v) = %q, want %q", c.low, c.high, got, c.want)
		}
	}
}
