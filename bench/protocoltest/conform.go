package protocoltest

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"raftzab/bench/swarm"
	"raftzab/protocols"
)

// Conform runs the protocol p in the swarm with many seeds. The test t fails if p violates the contract.
func Conform[M protocols.Message](t interface {
	Helper()
	Error(...any)
}, p Protocol[M]) {
	t.Helper()
	seeds := 300
	if p.System != "" { // these runs are longer, and have far more requests
		seeds = 60
	}
	if err := Check(p, seeds); err != nil {
		t.Error(err)
	}
}

// Check runs the protocol p in the swarm, once for each seed from 1 to seeds. It returns the first violation, with its seed.
//
// The swarm supplies the faults and requests, and checks agreement, linearizability and progress after healing. Check adds the
// rules of each call (see contract.go), and these:
//
//  1. Each epoch has at most one active leader.
//  2. After healing, every proposal and read has a reply, unless its node has crashed since.
//  3. A delivered entry is on the disks of a majority, and no leader is active before a majority has written something.
//
// For Protocol.System, the swarm's own invariants replace the third rule, because they track membership changes.
func Check[M protocols.Message](p Protocol[M], seeds int) error {
	for seed := uint64(1); seed <= uint64(seeds); seed++ {
		if r := inspect(p, seed); r.Violation != "" {
			return fmt.Errorf("seed %d: %s", seed, r.Violation)
		}
	}
	return nil
}

// inspect simulates the run of one seed, with a checker around each replica.
func inspect[M protocols.Message](p Protocol[M], seed uint64) *swarm.Report {
	in := &inspector[M]{checkers: map[nodeID]*checker[M]{}, leaders: map[uint64]nodeID{}}
	if p.System != "" {
		return swarm.Inspect(p.System, seed, in)
	}
	var s setting
	if n := uint64(len(p.Variants)); n > 0 {
		var err error
		s, err = parseSetting(strings.Fields(p.Variants[seed%n]))
		if err != nil {
			return &swarm.Report{Violation: err.Error()}
		}
	}
	guest := swarm.Guest[M]{Reads: p.Reads, Observers: p.Observers, Datagrams: p.Datagram}
	guest.New = func(m *protocols.Members) swarm.ReplicaMaker[M] {
		in.voters = m.Voters
		return p.maker(Ensemble{Voters: m.Voters, Observers: m.Observers, Options: s.options})
	}
	return guest.Inspect(seed, in)
}

// maker returns a function that creates the replicas of an ensemble. It panics if the protocol rejects an option.
func (p Protocol[M]) maker(e Ensemble) swarm.ReplicaMaker[M] {
	return func(id nodeID, disk protocols.Recovered, rng *rand.Rand) protocols.Replica[M] {
		replica, err := p.New(e, id, disk, rng)
		if err != nil {
			panic(err)
		}
		return replica
	}
}

// An inspector is the swarm.Inspector of one run. It checks the rules that concern several nodes.
type inspector[M protocols.Message] struct {
	checkers map[nodeID]*checker[M] // of each node's latest start; it stays while the node is down
	leaders  map[uint64]nodeID      // active leader of each epoch
	voters   []nodeID               // nil if the swarm checks durability itself
}

func (in *inspector[M]) Wrap(id nodeID, disk protocols.Recovered, rng *rand.Rand,
	create swarm.ReplicaMaker[M]) protocols.Replica[M] {
	if previous := in.checkers[id]; previous != nil {
		previous.checkUnchanged()
	}
	seed := rng.Uint64()
	in.checkers[id] = newChecker(id, disk, func(disk protocols.Recovered) protocols.Replica[M] {
		return create(id, disk, rand.New(rand.NewPCG(seed, 0)))
	})
	in.checkers[id].onOutput = func(o *protocols.Output[M]) { in.checkOutput(in.checkers[id], o) }
	return in.checkers[id]
}

func (in *inspector[M]) Unfinished(id nodeID) error {
	l := in.checkers[id]
	if len(l.proposals) > 0 || len(l.reads) > 0 {
		return fmt.Errorf("node %d has not answered the proposals %v and the reads %v", id, l.proposals, l.reads)
	}
	l.checkUnchanged()
	return nil
}

func (in *inspector[M]) checkOutput(l *checker[M], o *protocols.Output[M]) {
	for _, e := range o.Events {
		if e.Kind != protocols.Activated {
			continue
		}
		if other, ok := in.leaders[e.Epoch]; ok && other != l.id {
			l.fail("it and node %d may both commit in epoch %d", other, e.Epoch)
		}
		in.leaders[e.Epoch] = l.id
		in.requireMajority(l, "becomes active with a promise", func(d *protocols.Recovered) bool {
			return d.Registers != protocols.Registers{} || len(d.Entries) > 0 || d.Snapshot.At != protocols.EntryID{}
		})
	}
	for _, e := range o.Committed {
		in.requireMajority(l, "delivers an entry", func(d *protocols.Recovered) bool { return hasEntry(d, e.ID) })
	}
}

// requireMajority fails unless the disks of a majority have what the action of a node depends on.
func (in *inspector[M]) requireMajority(l *checker[M], action string, has func(*protocols.Recovered) bool) {
	holders := 0
	for _, id := range in.voters {
		if c := in.checkers[id]; c != nil && has(&c.disk) {
			holders++
		}
	}
	if in.voters != nil && holders <= len(in.voters)/2 {
		l.fail("%s that is on %d disks of the voters %v; it has delivered up to %v", action, holders, in.voters, l.delivered)
	}
}

func hasEntry(d *protocols.Recovered, at protocols.EntryID) bool {
	_, found := slices.BinarySearchFunc(d.Entries, at, func(e protocols.Entry, at protocols.EntryID) int { return e.ID.Compare(at) })
	return found || !d.Snapshot.At.Less(at)
}
