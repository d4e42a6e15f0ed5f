package raft

import (
	"math/rand/v2"
	"slices"
	"testing"

	"raftzab/protocols"
)

// §5.6: "safety must not depend on timing: the system must not produce incorrect results just because some
// event happens more quickly or slowly than expected." Committed entries survive any schedule of delays,
// losses, elections and crashes. A crash may keep any prefix of the writes. After the faults, the ensemble
// makes progress again.
//
// Streams keep the order of messages and report a loss at both ends. Datagrams are reordered, lost and
// duplicated.
func TestNothingCommittedIsEverLost(t *testing.T) {
	const seeds = 600
	commits, leaders, truncations := 0, 0, 0
	for seed := range uint64(seeds) {
		rng := rand.New(rand.NewPCG(seed, 7))
		e := newEnsemble(t, 3+2*rng.IntN(2))
		l := &safetyChecker{seed: seed, leaders: map[uint64]protocols.NodeID{}}
		for i := range uint64(1000) {
			e.disturb(rng, seed%2 == 0, i)
			l.check(e)
		}
		for _, s := range e.servers {
			if s.Replica == nil {
				e.restart(s.cfg.ID)
			}
		}
		e.settle()
		commits, leaders, truncations = commits+len(l.committed), leaders+len(l.leaders), truncations+l.truncations
		e.checkProgress(seed)
		l.check(e)
	}
	t.Logf("%d entries committed, %d leaders elected, %d logs truncated", commits, leaders, truncations)
	if commits < 10*seeds || leaders < 3*seeds || truncations < seeds/4 {
		t.Errorf("only %d entries committed, %d leaders elected, %d logs truncated: the schedules prove little", commits, leaders, truncations)
	}
}

// disturb performs a random step on a random server.
func (e *ensemble) disturb(rng *rand.Rand, streams bool, value uint64) {
	id := protocols.NodeID(1 + rng.IntN(len(e.servers)))
	other := protocols.NodeID(1 + rng.IntN(len(e.servers)))
	s := e.at(id)
	k := rng.IntN(200)
	if s.Replica == nil {
		if k < 20 {
			e.restart(id)
		}
		return
	}
	switch leads := s.role == protocols.Leader; {
	case k < 2:
		e.fireElectionTimer(id)
	case k < 4:
		e.crash(id, rng.IntN(len(s.pending)+1))
		for i := range e.servers {
			e.lose(id, protocols.NodeID(i+1), streams)
		}
	case k < 6:
		e.lose(id, other, streams)
	case k < 40 && leads:
		e.fireHeartbeat(id)
	case k < 60 && leads:
		e.propose(id, value)
	case k < 90:
		e.persist(id)
	case streams:
		room := rng.IntN(8)
		e.deliver(func(l packet) bool {
			if l.to != id || room == 0 {
				return false
			}
			room--
			return true
		})
	default:
		e.deliver(func(packet) bool { return rng.IntN(3) == 0 })
		if n := len(e.packets); n > 0 {
			e.packets = append(e.packets, e.packets[rng.IntN(n)])
			rng.Shuffle(n+1, func(i, j int) { e.packets[i], e.packets[j] = e.packets[j], e.packets[i] })
			e.packets = slices.Delete(e.packets, 0, max(0, n-40))
		}
	}
}

// lose drops the packets in flight between two servers. With streams, both servers are notified.
func (e *ensemble) lose(a, b protocols.NodeID, streams bool) {
	if streams && a != b {
		e.disconnect(a, b)
	} else {
		e.drop(between(a, b))
	}
}

// checkProgress checks that within a few rounds a leader replicates a new write to all servers.
func (e *ensemble) checkProgress(seed uint64) {
	for round := range 20 {
		id := protocols.NodeID(1 + round%len(e.servers))
		e.fireElectionTimer(id)
		e.settle()
		s := e.at(id)
		s.Propose(e.now, []protocols.Command{{Op: 1, Value: 1_000_000}}, &s.out)
		e.handleOutput(s)
		e.settle()
		for range 2 { // the first heartbeat finds missing entries, the second carries the commit
			e.fireHeartbeat(id)
			e.settle()
		}
		if s.role != protocols.Leader { // another server has a later term
			continue
		}
		for _, f := range e.servers {
			if f.commitIndex != s.log.Last().Index || f.committed[f.commitIndex-1].Command.Value != 1_000_000 {
				e.t.Fatalf("seed %d: %v does not follow %v", seed, f, s)
			}
		}
		return
	}
	e.t.Fatalf("seed %d: no leader", seed)
}

// A safetyChecker records the facts on which all servers must agree. It checks election safety, leader
// completeness and state machine safety (figure 3).
type safetyChecker struct {
	seed        uint64
	committed   []protocols.Entry           // committed entries, by index - 1
	terms       []uint64                    // term in which each entry was first seen committed
	leaders     map[uint64]protocols.NodeID // leader of each term
	truncations int
}

func (l *safetyChecker) check(e *ensemble) {
	for _, s := range e.servers {
		for _, ev := range s.eventsOf(protocols.Elected) {
			if other, ok := l.leaders[ev.Epoch]; ok {
				e.t.Fatalf("seed %d: %d and %d elected in term %d", l.seed, other, s.cfg.ID, ev.Epoch)
			}
			l.leaders[ev.Epoch] = s.cfg.ID
			for i, c := range l.committed { // a late winner of an older term may lack newer entries
				if l.terms[i] < ev.Epoch && !s.hasEntry(c.ID) {
					e.t.Fatalf("seed %d: elected without %v, which is committed: %v", l.seed, c.ID, s)
				}
			}
		}
		l.truncations += len(s.eventsOf(protocols.LogTruncated))
		s.events = s.events[:0]
		for _, c := range s.committed {
			switch n := uint64(len(l.committed)); {
			case c.ID.Index == n+1:
				l.committed, l.terms = append(l.committed, c), append(l.terms, s.currentTerm)
			case c.ID.Index > n || l.committed[c.ID.Index-1] != c:
				e.t.Fatalf("seed %d: server %d committed %v, where the others have %v", l.seed, s.cfg.ID, c, l.committed)
			}
		}
		for _, at := range s.restored {
			if n := uint64(len(l.committed)); at.Index > n || l.committed[at.Index-1].ID != at {
				e.t.Fatalf("seed %d: server %d takes the snapshot %v, where nobody has been", l.seed, s.cfg.ID, at)
			}
		}
	}
}
