package host

import (
	"math/rand/v2"
	"testing"

	"raftzab/protocols"
)

// A node's clock follows the requested skew and drift, and never goes backwards.
func TestASkewedClockNeverGoesBack(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for range 200 {
		var k skewedClock
		at := rng.Int64N(1 << 50)
		k.start(at)
		if k.read(at) <= 0 {
			t.Fatalf("a life begins at %d, which is no time", k.read(at))
		}
		drift, own := 0.0, k.read(at)
		for range 50 {
			step := rng.Int64N(1 << 32)
			at += step
			now := k.read(at)
			if want := float64(own) + float64(step)*(1+drift); now < own || float64(now)-want > 1+want/1e12 || want-float64(now) > 1+want/1e12 {
				t.Fatalf("%d ns later at drift %g it is %d, after %d", step, drift, now, own)
			}
			own = now
			if rng.IntN(2) == 0 {
				skew := protocols.Time(rng.Int64N(1 << 40))
				drift = rng.Float64()*1.9 - 0.95
				if rng.IntN(3) == 0 {
					drift = 0
				}
				k.applyFault(at, skew, drift)
				if k.read(at) != now+skew {
					t.Fatalf("told to jump by %d, it jumps from %d to %d", skew, now, k.read(at))
				}
				own = k.read(at)
			}
			// An alarm for a local time fires at that time, up to rounding.
			goal := own + protocols.Time(rng.Int64N(1<<34))
			if got := k.read(k.toMonotonic(goal)); got > goal+1000 || got < goal-1000 {
				t.Fatalf("when it should be %d it is %d", goal, got)
			}
		}
	}
}

// A clock that is set back stands still until it has caught up with its previous reading. Deadlines up to
// that reading are due at once. Later deadlines are delayed by the size of the jump.
func TestASkewedClockThatIsSetBackStandsStill(t *testing.T) {
	var k skewedClock
	k.start(1000)
	k.applyFault(1100, -50, 0)
	shown := k.read(1100)
	for at, want := range map[int64]protocols.Time{1100: shown, 1150: shown, 1160: shown + 10} {
		if got := k.read(at); got != want {
			t.Errorf("at %d it shows %d, want %d", at, got, want)
		}
	}
	if due, later := k.toMonotonic(shown), k.toMonotonic(shown+10); due != 1100 || later != 1160 {
		t.Errorf("alarms ring at %d and %d, want 1100 and 1160", due, later)
	}
}
