package meter

import (
	"testing"

	"raftzab/bench"
	"raftzab/internal/episode"
	"raftzab/internal/fault"
	"raftzab/internal/model/faultstate"
	"raftzab/internal/results"
	"raftzab/protocols"
)

// The tests in this file check both sides of each limit that docs/reference/columns.md gives for the columns of observe.

// A commitSystem is a fake system with two servers. Only the first has committed anything.
type commitSystem struct {
	committed protocols.EntryID
}

func (s commitSystem) Status(id NodeID) (protocols.Status, bool) {
	if id == 1 {
		return protocols.Status{Committed: s.committed}, true
	}
	return protocols.Status{}, true
}

func TestLevelCountsTheCommitsOfOneSecondBeforeTheEnd(t *testing.T) {
	for committedAt, want := range map[Time]results.Number{129 * second: 1, 129*second + 1: 2} {
		w := newWindowMeter(&epochSystem{})
		w.countLevel = true
		for _, now := range []Time{129*second - 1, 129 * second, 129*second + 1, 130 * second} {
			var sys commitSystem
			if now >= committedAt {
				sys.committed.Epoch = 1
			}
			w.poll(now, 2, sys)
		}
		if got := w.row().Level; got != want {
			t.Errorf("level after a commit at %v = %v, want %v", committedAt, got, want)
		}
	}
}

// The probes write every 100 ms.
func TestAGapIsLongerThanTwoIntervalsAndThanTwiceTheUsualLatency(t *testing.T) {
	const milli = ms
	for _, c := range []struct {
		name       string
		slowWrites int // of the last 31; the others take 1 ms
		slow       Time
		longestOK  Time
	}{
		{"fast writes", 0, 0, 200 * milli},
		{"a minority of slow writes", 15, 300 * milli, 200 * milli},
		{"a majority of slow writes", 16, 300 * milli, 600 * milli},
		{"very slow writes", 31, 900 * milli, second},
	} {
		for pause, want := range map[Time]Time{c.longestOK: 0, c.longestOK + 1: c.longestOK + 1} {
			w := newWindowMeter(&epochSystem{})
			now := 130*second - pause
			w.ackedAt = now
			for i := range 100 {
				latency := milli
				if i >= 100-c.slowWrites {
					latency = c.slow
				}
				w.onProbe(now, &bench.Reply{Outcome: bench.OK}, now-latency)
			}
			w.poll(130*second, 3, &epochSystem{})
			if got := w.row().DownMS; got != Milliseconds(want) {
				t.Errorf("%s: downtime with a pause of %v = %v ms, want %v", c.name, pause, got, Milliseconds(want))
			}
		}
	}
}

func TestOnlyARecentWriteMakesAClusterStable(t *testing.T) {
	for at, want := range map[Time]string{
		120 * second: results.Deadlock, 120*second + 1: "", 129750*ms - 1: "", 129750 * ms: results.Stable,
	} {
		w := newWindowMeter(&epochSystem{})
		w.acknowledgeWrites(at, at)
		w.poll(130*second, 3, &epochSystem{})
		if got := w.row().Settled; got != want {
			t.Errorf("settled after one write at %v = %q, want %q", at, got, want)
		}
	}
}

// An earlier stall has lasted 2 s, which is longer than the silence at the end. Server 1 leads.
func TestAnOutageAtTheEndIsNeitherExactNorStable(t *testing.T) {
	for _, c := range []struct {
		name    string
		crashed []NodeID
		silence Time
		settled string
	}{
		{"a write in flight", nil, 90 * ms, results.Stable},
		{"a retransmission", []NodeID{2}, 220 * ms, results.Stable},
		{"a stalled leader", nil, 800 * ms, ""},
		{"a failover", []NodeID{1}, 220 * ms, ""},
		{"no quorum", []NodeID{1, 2}, 800 * ms, results.Deadlock},
	} {
		w := newWindowMeter(&epochSystem{})
		last := w.end - c.silence
		w.acknowledgeWrites(last-second, last)
		w.faults.State.Reset(w.members(), 3, 1)
		w.faults.State.Apply(&faultstate.Event{Fault: fault.Fault{Kind: fault.Crash, Nodes: c.crashed}}, nil)
		w.now = w.end
		w.poll(w.end, 3, &epochSystem{})
		waits := waitMeter{baseMeter: w.baseMeter, window: w.length, events: 1, t0: w.t0, oldest: last, longest: episode.Interval{To: 2 * second}}
		row := NewRow()
		waits.report(&row)
		wait := new(row.Encode()).State("longest_wait_ms")
		if got := w.row().Settled; got != c.settled || wait.Low != 2000 || (wait.High == 2000) != (c.settled == results.Stable) {
			t.Errorf("%s: settled is %q, want %q; the longest write stall is %v", c.name, got, c.settled, wait)
		}
	}
}
