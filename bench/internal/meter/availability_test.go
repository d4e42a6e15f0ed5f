package meter

import (
	"testing"

	"raftzab/bench"
	"raftzab/internal/results"
	"raftzab/protocols"
)

// An epochSystem is a fake system whose Status returns only epochs.
type epochSystem struct {
	epochs []uint64 // epochs of nodes 1, 2, ...; all other nodes are down
}

func (s *epochSystem) Status(id NodeID) (protocols.Status, bool) {
	if int(id) > len(s.epochs) {
		return protocols.Status{}, false
	}
	return protocols.Status{Epoch: s.epochs[id-1]}, true
}

// newWindowMeter returns a meter whose window of 30 s begins at 100 s. A probe writes every 100 ms.
func newWindowMeter(sys *epochSystem) *availabilityMeter {
	w := new(availabilityMeter)
	useMeter(w, Config{Observe: 30 * second, ProbeInterval: second / 10}, sys)
	w.observe(90*second, 1, &protocols.Event{Kind: protocols.Activated, Epoch: 3})
	w.begin(100*second, 3, sys)
	return w
}

// acknowledgeWrites acknowledges a write every 100 ms between two times.
func (w *availabilityMeter) acknowledgeWrites(from, to Time) {
	for t := from; t <= to; t += second / 10 {
		w.onProbe(t, &bench.Reply{Outcome: bench.OK}, -1)
	}
}

func (w *availabilityMeter) row() results.Trial {
	r := NewRow()
	w.report(&r)
	return r.Encode()
}

func TestDowntimeIsTheSumOfGapsLongerThanTwoIntervals(t *testing.T) {
	sys := &epochSystem{epochs: []uint64{3, 3, 3}}
	w := newWindowMeter(sys)
	w.acknowledgeWrites(100*second+second/10, 105*second)
	w.acknowledgeWrites(107*second, 120*second) // a gap of 2 s
	w.onProbe(120*second+second/5, &bench.Reply{Outcome: bench.OK}, -1)
	w.onProbe(121*second, &bench.Reply{Outcome: bench.Refused}, -1)
	w.acknowledgeWrites(122*second, 129*second) // a gap of 1.8 s, and one of 1 s at the end
	w.poll(130*second, 3, sys)
	if r := w.row(); r.DownMS != 4800 || r.Up != 1-results.Number(4.8)/30 || r.Settled != "" || r.Terms != 0 || r.LeaderChanges != 0 {
		t.Errorf("%v ms, up %v, %s, %v terms, %v leaders", r.DownMS, r.Up, r.Settled, r.Terms, r.LeaderChanges)
	}
}

func TestTermsAndLeadersAreCountedOnlyInTheWindow(t *testing.T) {
	sys := &epochSystem{epochs: []uint64{3, 7, 3}}
	w := newWindowMeter(sys)
	for i, e := range []uint64{8, 9, 9, 5, 11} { // repeated and older epochs do not count
		w.observe(101*second+Time(i)*second, 1, &protocols.Event{Kind: protocols.Activated, Epoch: e})
	}
	sys.epochs = []uint64{11, 7, 20}
	w.poll(130*second, 3, sys)
	w.observe(131*second, 1, &protocols.Event{Kind: protocols.Activated, Epoch: 30})
	if r := w.row(); r.Terms != 13 || r.LeaderChanges != 3 {
		t.Errorf("%v terms, %v leaders", r.Terms, r.LeaderChanges)
	}
}

// The last third of the window decides between stable, livelock and deadlock. The scenario
// partial-partitions.toml describes the rule.
func TestTheLastThirdDeterminesTheSettledColumn(t *testing.T) {
	early, late := 105*second, 125*second
	leader := func(w *availabilityMeter, at Time, n int) {
		for range n {
			w.observe(at, 1, &protocols.Event{Kind: protocols.Activated, Epoch: w.leaderEpoch + 1})
		}
	}
	rounds := func(w *availabilityMeter, at Time, n int) {
		for range n {
			w.observe(at, 1, &protocols.Event{Kind: protocols.RoundBegan, Epoch: w.round + 1})
		}
	}
	for _, c := range []struct {
		name, want string
		happens    func(w *availabilityMeter)
	}{
		{"served all the while", results.Stable, func(w *availabilityMeter) { w.acknowledgeWrites(101*second, 130*second) }},
		{"served in the end", results.Stable, func(w *availabilityMeter) { leader(w, early, 9); w.acknowledgeWrites(late, 130*second) }},
		{"one more leader", results.Stable, func(w *availabilityMeter) { leader(w, late, 1); w.acknowledgeWrites(late, 130*second) }},
		{"two more leaders", results.Livelock, func(w *availabilityMeter) { leader(w, late, 2); w.acknowledgeWrites(late, 130*second) }},
		{"votes beside a leader who serves", results.Stable, func(w *availabilityMeter) { rounds(w, late, 9); w.acknowledgeWrites(late, 130*second) }},
		{"votes in vain", results.Livelock, func(w *availabilityMeter) { w.acknowledgeWrites(101*second, early); rounds(w, late, 2) }},
		{"votes in vain before", results.Deadlock, func(w *availabilityMeter) {
			w.acknowledgeWrites(101*second, early)
			rounds(w, early, 9)
			rounds(w, late, 1)
		}},
		{"one round of several servers", results.Deadlock, func(w *availabilityMeter) {
			rounds(w, late, 1)
			w.observe(late, 1, &protocols.Event{Kind: protocols.RoundBegan, Epoch: w.round})
		}},
		{"nothing", results.Deadlock, func(*availabilityMeter) {}},
	} {
		sys := &epochSystem{}
		w := newWindowMeter(sys)
		c.happens(w)
		w.poll(130*second, 3, sys)
		if r := w.row(); r.Settled != c.want {
			t.Errorf("%s: %s, want %s", c.name, r.Settled, c.want)
		}
	}
}

// An activeSystem is a fake system whose Status reports only whether a server serves.
type activeSystem struct {
	active map[NodeID]bool
}

func (s activeSystem) Status(id NodeID) (protocols.Status, bool) {
	active, runs := s.active[id]
	return protocols.Status{Active: active}, runs
}

// Only server 2 is running but inactive during the whole last third. Server 3 becomes active again. Server 4
// loses its leader near the end, and server 5 starts near the end.
func TestServersThatRunAndNeverServeInTheLastThirdAreOutside(t *testing.T) {
	w := newWindowMeter(&epochSystem{})
	if at := w.nextStop(125 * second); at != 120*second {
		t.Errorf("the last third begins at %v", at)
	}
	w.poll(110*second, 5, activeSystem{active: map[NodeID]bool{1: true, 2: true, 3: true, 4: true}})
	w.poll(120*second, 5, activeSystem{active: map[NodeID]bool{1: true, 2: false, 3: false, 4: true}})
	w.poll(130*second, 5, activeSystem{active: map[NodeID]bool{1: true, 2: false, 3: true, 4: false, 5: false}})
	if r := w.row(); r.Outside != 1 {
		t.Errorf("outside: %v", w.outside)
	}
}

func TestAnUnfinishedWindowReportsNothing(t *testing.T) {
	w := newWindowMeter(&epochSystem{})
	w.poll(129*second, 3, &epochSystem{})
	if r := w.row(); r.Terms == r.Terms || r.Settled != "" {
		t.Errorf("an unfinished window has terms %v and settled %q, want both empty", r.Terms, r.Settled)
	}
}
