package host

import (
	"math"

	"raftzab/protocols"
)

// A skewedClock converts CLOCK_MONOTONIC to a node's local time. The clock runs 1+drift times as fast as
// CLOCK_MONOTONIC, and never goes backwards. Rounding cannot make it go backwards either, because each
// arithmetic step is monotonic.
type skewedClock struct {
	base  protocols.Time // local time at the last start or jump
	since int64          // CLOCK_MONOTONIC time of the last start or jump
	drift float64
	floor protocols.Time // reading just before the last jump; the clock never reads less
}

// start sets the clock to 1, because a replica treats time 0 as unset.
func (k *skewedClock) start(now int64) { *k = skewedClock{base: 1, since: now} }

func (k *skewedClock) read(now int64) protocols.Time {
	if k.drift == 0 {
		return max(k.floor, k.base+protocols.Time(now-k.since))
	}
	return max(k.floor, k.base+protocols.Time(float64(now-k.since)*(1+k.drift)))
}

// toMonotonic returns the first CLOCK_MONOTONIC time at which the clock reads at least t. Rounding can make the
// result slightly early, which is harmless for an alarm.
func (k *skewedClock) toMonotonic(t protocols.Time) int64 {
	if t <= k.floor {
		return k.since
	}
	x := float64(t-k.base) / (1 + k.drift)
	if k.drift == 0 {
		return k.since + int64(t-k.base)
	}
	return k.since + int64(min(x, 1<<60))
}

// applyFault makes the clock jump by skew and changes its drift. After a backward jump, the clock stands still until
// it has caught up with its previous reading.
func (k *skewedClock) applyFault(now int64, skew protocols.Time, drift float64) {
	shown := k.read(now)
	k.floor = math.MinInt64 // a clock that stands still must still make up for the rest of its jump
	*k = skewedClock{k.read(now) + skew, now, drift, shown}
}
