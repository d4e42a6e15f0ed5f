package sim

import "math"

// A clock is the local clock of a host. The field since is the time of the run at which the clock was last
// adjusted, and the field base is the local time after that adjustment. From then on the clock runs 1+drift
// times as fast as the run's clock.
//
// The zero value shows the time of the run. The clock belongs to the machine, so a restart does not reset it.
type clock struct {
	changed     bool
	base, since Time
	drift       float64
	floor       Time // lower limit of the local time: its value before the last adjustment
}

// localTime converts a time of the run to local time. The result never decreases, because every step of the
// calculation is monotonic in the argument.
func (k *clock) localTime(now Time) Time {
	if !k.changed {
		return now
	}
	if k.drift == 0 {
		return max(k.floor, k.base+now-k.since)
	}
	return max(k.floor, k.base+Time(float64(now-k.since)*(1+k.drift)))
}

// runTimeAt returns the earliest time of the run at which the local time is at least t. The result is not
// before now.
func (k *clock) runTimeAt(t, now Time) Time {
	if t <= k.floor {
		return now
	}
	if k.drift == 0 {
		return max(k.since+t-k.base, now)
	}
	return k.runTimeAtWithDrift(t, now)
}

func (k *clock) runTimeAtWithDrift(t, now Time) Time {
	x := float64(t-k.base) / (1 + k.drift)
	if x >= 1<<60 {
		return 1 << 60 // after the end of any run
	}
	at := max(k.since+Time(x), now)
	for k.localTime(at) < t { // the conversion of x rounds down
		at++
	}
	return at
}

// adjust makes the clock jump by the argument skew, and sets its drift. A clock that is set back stands still
// until it would show its previous value again.
func (k *clock) adjust(now, skew Time, drift float64) {
	shown := k.localTime(now)
	k.floor = math.MinInt64 // a clock that stands still must still make up for the rest of its jump
	*k = clock{true, k.localTime(now) + skew, now, drift, shown}
}
