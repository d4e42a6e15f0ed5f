package lan

import (
	"testing"
	"time"
)

func TestEachLatenessIsInTheBucketThatBoundsIt(t *testing.T) {
	for late := int64(0); late < int64(time.Hour); late += 1 + late/97 {
		i := bucketIndex(late)
		if i > 0 && late < int64(bucketBound(i-1)) || late >= int64(bucketBound(i)) {
			t.Fatalf("%v is in the bucket from %v to %v", time.Duration(late), bucketBound(i-1), bucketBound(i))
		}
		if i >= 4 && bucketBound(i)-bucketBound(i-1) > bucketBound(i)/4 {
			t.Fatalf("the bucket below %v begins at %v", bucketBound(i), bucketBound(i-1))
		}
	}
	if bucketIndex(-1) != 0 || bucketIndex(1<<62) != buckets-1 {
		t.Errorf("out of bounds: %d, %d", bucketIndex(-1), bucketIndex(1<<62))
	}
}

func TestLatenessCountsSinceTheLastReset(t *testing.T) {
	var y latenessCounter
	for range 98 {
		y.add(10_000)
	}
	y.add(50_000)
	y.add(3_000_000)
	l := y.lateness()
	var sum int64
	for _, b := range l.Histogram {
		sum += b.Count
	}
	if l.Count != 100 || sum != 100 || len(l.Histogram) != 3 || l.Max != 3*time.Millisecond {
		t.Errorf("lateness = %+v, want 100 values in 3 buckets and a maximum of 3 ms", l)
	}
	if l.P50 < 10*time.Microsecond || l.P50 > 13*time.Microsecond || l.P99 < 50*time.Microsecond || l.P99 > 63*time.Microsecond {
		t.Errorf("lateness has p50 %v and p99 %v, want 10 to 13 us and 50 to 63 us", l.P50, l.P99)
	}
	y.reset()
	if l := y.lateness(); l.Count != 0 || l.Max != 0 || l.String() != "no packet was delayed" {
		t.Errorf("after a reset: %v", l)
	}
}
