package sim

import (
	"math/rand/v2"
	"slices"
	"testing"

	"raftzab/bench/fault"
	"raftzab/protocols"
)

// wakes sets a node's timer to a local time, and records the run's time at which the timer fires.
func (w *scriptedCluster) wakes(id NodeID, at Time, into *[]Time) {
	w.at(id, at, func(*recorder, *protocols.Output[testMessage]) { *into = append(*into, w.c.Now()/ms) })
}

func clockFault(id NodeID, skew Time, drift float64) fault.Fault {
	return fault.Fault{Kind: fault.Clock, Nodes: []NodeID{id}, Skew: skew, Drift: drift}
}

// A drifting clock makes timers fire early or late. It keeps its offset when the drift ends. The clocks of
// other nodes are not affected.
func TestDriftConcernsANodesOwnTimeOnly(t *testing.T) {
	for _, c := range []struct {
		drift      float64
		wake, want []Time // local times and times of the run; the clocks agree at 50
	}{
		{1, []Time{60, 100, 210}, []Time{55, 75, 160}}, // at 100 the clock shows 150
		{-0.5, []Time{55, 75, 210}, []Time{60, 100, 235}},
		{0, []Time{60, 90, 210}, []Time{60, 90, 210}},
	} {
		w := newScripted(t, 2, nil)
		w.slack = 1
		w.run(50 * ms)
		w.inject(clockFault(1, 0, c.drift))
		var got, other []Time
		for _, at := range c.wake {
			w.wakes(1, at*ms, &got)
			w.wakes(2, at*ms, &other)
		}
		w.run(100 * ms)
		back, _ := clockFault(1, 0, c.drift).Undo()
		w.inject(back)
		w.run(500 * ms)
		if !slices.Equal(got, c.want) {
			t.Errorf("drift %g: woken at %v, want %v", c.drift, got, c.want)
		}
		if !slices.Equal(other, c.wake) {
			t.Errorf("drift %g: the other is woken at %v", c.drift, other)
		}
	}
}

// A jump past a timer fires the timer at once. Later messages arrive with the new local time.
func TestSkewJumpsForwardAndStays(t *testing.T) {
	w := newScripted(t, 2, nil)
	var got []Time
	w.wakes(1, 100*ms, &got)
	w.wakes(1, 300*ms, &got)
	w.sends(2, 60*ms, 1)
	w.run(50 * ms)
	w.inject(clockFault(1, 80*ms, 0))
	w.run(150 * ms)
	w.expectCalls(1, 1, "150 receive 1.0 from 2") // at 70
	w.inject(fault.Fault{Kind: fault.Clock, Nodes: []NodeID{1}, Back: true})
	w.run(500 * ms)
	if !slices.Equal(got, []Time{50, 220}) {
		t.Errorf("woken at %v", got)
	}
}

// The clock belongs to the machine, so a restart does not reset it. A clock fault during a pause is visible
// after the pause.
func TestClockOutlivesTheProcess(t *testing.T) {
	w := newScripted(t, 2, nil)
	w.run(10 * ms)
	w.inject(clockFault(1, 30*ms, 0))
	w.injectNodes(fault.Crash, 1)
	w.inject(clockFault(1, 30*ms, 0))
	w.injectNodes(fault.Restart, 1)
	w.injectNodes(fault.Pause, 1)
	w.inject(clockFault(1, 30*ms, 0))
	w.sends(2, 12*ms, 1)
	w.run(30 * ms)
	w.injectNodes(fault.Resume, 1)
	w.writes(1, 200*ms, 1) // at 110
	w.run(200 * ms)
	w.expectCalls(1, 2, "120 receive 1.0 from 2", "204 persisted 1")
}

// The reading of a clock never decreases. The method when returns the first time at which the clock reaches a
// given value.
func TestClockReadsForwardAndWhenIsItsInverse(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for range 300 {
		var k clock
		now, last := Time(0), Time(0)
		for range 50 {
			now += Time(rng.Int64N(1 << rng.IntN(40)))
			if rng.IntN(5) == 0 {
				k.set(now, Time(rng.Int64N(1000*int64(ms)))*Time(rng.IntN(2)), []float64{0, rng.Float64()*1.9 - 0.95, 1e-6}[rng.IntN(3)])
			}
			got := k.read(now)
			if got < last || k.read(now+1) < got {
				t.Fatalf("%+v: back from %d to %d, then %d", k, last, got, k.read(now+1))
			}
			last = got
			goal := got + Time(rng.Int64N(1<<rng.IntN(40)))
			at := k.when(goal, now)
			if at < now || k.read(at) < goal || at > now && k.read(at-2) >= goal {
				t.Fatalf("%+v: at %d it says %d, at %d %d; the goal is %d", k, at, k.read(at), at-2, k.read(at-2), goal)
			}
			if past := k.when(got-1, now); past != now {
				t.Fatalf("%+v: %d is past, and due at %d; now is %d", k, got-1, past, now)
			}
		}
	}
	slow := clock{drift: -0.999999999}
	if at := slow.when(1<<62, 0); at < 1<<59 {
		t.Errorf("an instant past all runs is due at %d", at)
	}
}

// A clock that is set back stands still until it has caught up. Timers fire later by the same amount.
func TestAClockThatIsSetBackStandsStill(t *testing.T) {
	w := newScripted(t, 2, nil)
	var got []Time
	w.wakes(1, 100*ms, &got)
	w.run(50 * ms)
	w.inject(clockFault(1, -30*ms, 0))
	h := w.c.hosts[1]
	for at, want := range map[Time]Time{50: 50, 79: 50, 80: 50, 81: 51, 130: 100} {
		if shown := h.clock.read(at * ms); shown != want*ms {
			t.Errorf("at %d ms it shows %v", at, shown)
		}
	}
	w.run(500 * ms)
	if !slices.Equal(got, []Time{130}) {
		t.Errorf("woken at %v, want 130", got)
	}
}
