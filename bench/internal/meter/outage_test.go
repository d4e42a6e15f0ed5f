package meter

import (
	"math/rand/v2"
	"slices"
	"testing"

	"raftzab/bench"
	"raftzab/internal/results"
	"raftzab/protocols"
)

// Four probes with an interval of 20 ms write in turns, every 5 ms.
func TestTheNumberOfAProbeSaysWhenItWasDue(t *testing.T) {
	var p Probes
	p.Reset(4, 20*ms, 0)
	earlier := p.NextID(2)
	p.Reset(4, 20*ms, second)
	if got := p.dueAt(earlier); got != -1 {
		t.Errorf("time of a write of an earlier trial = %v, want -1", got)
	}
	for i := range 12 {
		id := p.NextID(NodeID(1 + i%4))
		if got, want := p.dueAt(id), second+Time(5*i)*ms; got != want {
			t.Errorf("time of write %d = %v, want %v", i, got, want)
		}
	}
}

func TestAnOutageEndsWithTheFirstSuccessOfALaterWrite(t *testing.T) {
	var s Set
	s.Reset(&Config{Servers: 3, Voters: 3, HasFaults: true, HasWriters: true, ProbeInterval: 30}, make(statusView, 3), threeVoters(), 0)
	p, m := &s.Probes, &s.cause.outage
	p.Reset(3, 30, 95)
	before := p.NextID(1)
	m.begin(100)
	reply := func(now Time, id protocols.RequestID, outcome bench.Outcome) {
		s.OnReply(now, &bench.Reply{ID: id, Outcome: outcome})
	}
	after := p.NextID(1)
	reply(110, before, bench.OK)
	reply(120, p.NextID(2), bench.Refused)
	reply(130, p.NextID(3), bench.Unknown)
	reply(140, after, bench.OK)
	reply(150, p.NextID(2), bench.OK)
	if !m.ended || m.to-m.from != 40 {
		t.Errorf("outage = %v (ended: %t), want 40 and ended", m.to-m.from, m.ended)
	}
}

// An acknowledgedWrite has the time at which a probe's write was due, and the time of its acknowledgement.
type acknowledgedWrite struct{ due, at Time }

// longestByDefinition looks for the end of each outage separately. The longest outage is known unless one that has not
// ended is longer already.
func longestByDefinition(faults []Time, writes []acknowledgedWrite, now Time) results.Number {
	var ended, open Time
	for _, at := range faults {
		if i := slices.IndexFunc(writes, func(w acknowledgedWrite) bool { return w.due >= at }); i >= 0 {
			ended = max(ended, writes[i].at-at)
		} else {
			open = max(open, now-at)
		}
	}
	if ended == 0 || open > ended {
		return results.None
	}
	return Milliseconds(ended)
}

// The times are small whole numbers, so many of them are equal.
func TestTheLongestOutageAgreesWithItsDefinition(t *testing.T) {
	var l longestOutage
	for seed := range uint64(200) {
		rng := rand.New(rand.NewPCG(seed, 0))
		var faults []Time
		var writes []acknowledgedWrite
		l.reset()
		for now := Time(10); now < 40; now++ {
			switch rng.IntN(5) {
			case 0:
				faults = append(faults, now)
				l.begin(now)
			case 1:
				due := now - 1 - Time(rng.IntN(4))
				writes = append(writes, acknowledgedWrite{due, now})
				l.onWrite(now, due)
			}
			got, want := l.longest(now), longestByDefinition(faults, writes, now)
			if got != want && (isNumber(got) || isNumber(want)) {
				t.Fatalf("faults %v, writes %v: longest outage at %v = %v ms, want %v", faults, writes, now, got, want)
			}
		}
	}
}
