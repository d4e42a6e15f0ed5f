package marks

import (
	"testing"

	"raftzab/internal/column/latency"
	"raftzab/plots/figure"
)

func TestOnlyExactTrialsHaveMarkers(t *testing.T) {
	s := &figure.Series{Lower: []float64{0, 0, 0.5, 1}, Sample: []float64{0.5, 1, 1, 1}}
	for i, want := range []bool{true, true, false, false} {
		if got := isMeasuredStep(s, latency.Step{Value: s.Sample[i], Share: float64(i+1) / 4}); got != want {
			t.Errorf("step %d has a marker: %v, want %v", i, got, want)
		}
	}
}
