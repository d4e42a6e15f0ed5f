package sim

// A clock is the local clock of a host. It had the value base when the run's clock showed since. From then on
// it runs 1+drift times as fast as the run's clock.
//
// The zero value shows the time of the run. The clock belongs to the machine, so a restart does not reset it.
type clock struct {
	changed     bool
	base, since Time
	drift       float64
	floor       Time // local time before the last call of set; read never returns less
}

// read returns the local time for the run's time now. The result never decreases, because every step of the
// calculation is monotonic in now.
func (k *clock) read(now Time) Time {
	if !k.changed {
		return now
	}
	if k.drift == 0 {
		return max(k.floor, k.base+now-k.since)
	}
	return max(k.floor, k.base+Time(float64(now-k.since)*(1+k.drift)))
}

// when returns the earliest time of the run, not before now, at which the local time is at least t.
func (k *clock) when(t, now Time) Time {
	if t <= k.floor {
		return now
	}
	if k.drift == 0 {
		return max(k.since+t-k.base, now)
	}
	return k.whenDrifting(t, now)
}

func (k *clock) whenDrifting(t, now Time) Time {
	x := float64(t-k.base) / (1 + k.drift)
	if x >= 1<<60 {
		return 1 << 60 // after the end of any run
	}
	at := max(k.since+Time(x), now)
	for k.read(at) < t { // the conversion of x rounds down
		at++
	}
	return at
}

// set makes the clock jump by skew and drift from now on. A clock that is set back stands still until it has
// caught up with its current reading.
func (k *clock) set(now, skew Time, drift float64) {
	shown := k.read(now)
	*k = clock{true, shown + skew, now, drift, shown}
}
