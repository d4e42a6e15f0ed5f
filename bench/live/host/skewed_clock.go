package host

import "raftzab/protocols"

// A skewedClock converts CLOCK_MONOTONIC to a node's local time. It read base at the time since, and has run
// 1+drift times as fast from then on. It never goes backwards, because each step of the arithmetic is
// monotonic in now.
type skewedClock struct {
	base  protocols.Time
	since int64
	drift float64
	floor protocols.Time // reading just before the last set; the clock never reads less
}

// start starts the clock at 1, because a replica treats time 0 as unset.
func (k *skewedClock) start(now int64) { *k = skewedClock{base: 1, since: now} }

func (k *skewedClock) read(now int64) protocols.Time {
	if k.drift == 0 {
		return max(k.floor, k.base+protocols.Time(now-k.since))
	}
	return max(k.floor, k.base+protocols.Time(float64(now-k.since)*(1+k.drift)))
}

// when returns the first CLOCK_MONOTONIC time at which the clock reads at least t. Rounding can make the
// result slightly early, which is harmless for an alarm.
func (k *skewedClock) when(t protocols.Time) int64 {
	if t <= k.floor {
		return k.since
	}
	x := float64(t-k.base) / (1 + k.drift)
	if k.drift == 0 {
		return k.since + int64(t-k.base)
	}
	return k.since + int64(min(x, 1<<60))
}

// set makes the clock jump by skew and changes its drift. After a backward jump, the clock stands still until
// it has caught up with its previous reading.
func (k *skewedClock) set(now int64, skew protocols.Time, drift float64) {
	shown := k.read(now)
	*k = skewedClock{shown + skew, now, drift, shown}
}
