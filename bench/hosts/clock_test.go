package hosts

import (
	"math/rand/v2"
	"testing"
	"time"
)

func TestTheTrueOffsetIsWithinTheBound(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 200 {
		offset, drift := r.Int64N(int64(48*time.Hour))-int64(24*time.Hour), 2000e-6*(2*r.Float64()-1) // NTP on both clocks
		there, back := r.Int64N(20e6>>r.IntN(12)), r.Int64N(20e6>>r.IntN(12))
		trueOffset := func(now int64) int64 { return offset + int64(drift*float64(now)) }
		var pings exchanges
		for now := int64(0); now < int64(10*time.Second); now += int64(pingInterval) {
			arrived := now + there + int64(r.ExpFloat64()*1e5)
			x := exchange{now, arrived + trueOffset(arrived), arrived + back + int64(r.ExpFloat64()*1e5)}
			pings.add(x)
			got, bound := pings.offset(x.received)
			if miss := got - trueOffset(x.received); max(miss, -miss) > bound || bound > (there+back)/2+2e6 {
				t.Fatalf("with delays of %d and %d ns, the estimate is off by %d, and its bound is %d", there, back, miss, bound)
			}
		}
	}
}

func TestSlewingBeyondTheBoundIsMeasured(t *testing.T) {
	const second = int64(time.Second)
	for name, c := range map[string]struct {
		now  reading
		want time.Duration
	}{
		"the kernel's discipline": {reading{second + 900_000, second, second + 900_000}, 0},
		"chrony, ahead":           {reading{second + 83e6, second, second + 83e6}, 82 * time.Millisecond},
		"chrony, behind":          {reading{second - 83e6, second, second - 83e6}, 82 * time.Millisecond},
		"a preempted reader":      {reading{second - 50e6, second, second + 50e6}, 0},
	} {
		if got := time.Duration(c.now.slewSince(reading{})); got != c.want {
			t.Errorf("%s: the slew is %v, want %v", name, got, c.want)
		}
	}
}
