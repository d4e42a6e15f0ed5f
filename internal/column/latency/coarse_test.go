package latency

import (
	"math"
	"testing"
	"time"
)

func TestACoarseHistogramDoesNotGrowWithItsRequests(t *testing.T) {
	for _, n := range []time.Duration{100, 100_000} {
		var h Coarse
		for i := range n {
			h.Add(20*time.Millisecond - 10*time.Millisecond*i/n)
		}
		buckets, err := Parse(h.String())
		p90 := NewPool([]Trial{{Buckets: buckets}}).Quantile(0.9)
		if err != nil || len(buckets) > 33 || math.Abs(p90/19-1) > 0.032 {
			t.Errorf("%d requests from 10 to 20 ms: %d buckets, p90 = %v, error %v", n, len(buckets), p90, err)
		}
	}
}
