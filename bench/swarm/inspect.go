package swarm

import (
	"cmp"
	"math/rand/v2"
	"slices"

	"raftzab/bench/check"
	"raftzab/internal/fault"
	"raftzab/internal/network"
	"raftzab/internal/random"
	"raftzab/protocols"
)

// This file has the runs in which an Inspector sees every call to a replica. Package protocoltest uses them to
// check the contract of protocols.Replica.

// An Inspector stands between a run and its replicas. It reports a violation by panicking.
type Inspector[M protocols.Message] interface {
	// Wrap returns the replica that the run calls when a server starts. The function create makes a real one.
	Wrap(id NodeID, disk protocols.Recovered, rng *rand.Rand, create ReplicaMaker[M]) protocols.Replica[M]

	// Unfinished returns an error while a server owes a reply. A run continues until none does, or its time is up.
	Unfinished(id NodeID) error
}

// Inspect simulates the run that a seed determines for "raft" or "zab", whose messages must have the type M.
func Inspect[M protocols.Message](system string, seed uint64, inspector Inspector[M]) *Report {
	o := Options{Early: seed%4 == 0, Membership: seed%3 == 0, Connected: seed%5 == 0}
	s, d := o.draw(system, seed)
	s.inspector = inspector
	d.quietAt = cmp.Or(d.quietAt, s.Heal) // while clients keep asking, some reply is always outstanding
	return playStory(s, d, nil, nil)
}

// A Guest describes a protocol that is not registered, and that has its own timeouts of at least 100 ms.
type Guest[M protocols.Message] struct {
	New                  func(members *protocols.Members) ReplicaMaker[M]
	Reads                []protocols.ReadMode // besides ReadLocal
	Observers, Datagrams bool
}

// Inspect simulates the run that a seed determines. Only the invariants of check.Other apply.
func (g Guest[M]) Inspect(seed uint64, inspector Inspector[M]) *Report {
	s, d := g.draw(seed)
	s.inspector = inspector
	w := &world[M]{story: s, driver: d, rules: check.Other, kindName: func(uint8) string { return "message" }}
	return runWorld(w, nil, g.New(s.members()))
}

// draw chooses a run that a guest can survive with any such timeouts, even if it always sends its whole log: the
// network is fast, the run is short, and the clients write slowly.
func (g Guest[M]) draw(seed uint64) (*Story, *randomDriver) {
	rng := random.Stream(seed, 0, random.Swarm, 1)
	s := &Story{System: guestName, Seed: seed, Payload: putSize, Keys: keys, Voters: pickOne(rng, 3, 3, 5),
		Images: pickOne(rng, 0, 1+rng.IntN(8)), Heal: 8 * second, End: 8*second + 2*progressTimeout}
	s.Air = Air{RTOMin: 50 * ms, RTOMax: second,
		Delay: random.Distribution{Shape: random.Uniform, A: ms, B: 10 * ms},
		Fsync: random.Distribution{Shape: random.Uniform, A: ms, B: 20 * ms}}
	if g.Observers {
		s.Learners = pickOne(rng, 0, 0, 1, 2)
	}
	faults := fault.Options{Voters: s.Voters, Observers: s.Learners, Transfer: true, Partial: true}
	if g.Datagrams && rng.IntN(3) == 0 {
		s.Air.Channel, faults.Datagram = network.Datagram, true
		s.Air.Duplicate, s.Air.Reorder = 0.3*rng.Float64(), 0.3*rng.Float64()
	}
	if !slices.Contains(g.Reads, protocols.ReadLease) { // only leases depend on clocks
		faults.Drift, faults.Skew = 0.2, 300*ms
	}
	d := &randomDriver{rng: rng, chaos: fault.NewChaosOf(faults, random.Stream(seed, 0, random.Swarm, 2)),
		gap: 300 * ms, faultAt: 200 * ms, quietAt: s.Heal}
	if seed%10 == 1 { // a leader that does not wait for durable promises now becomes active too early
		slow := fault.Fault{Kind: fault.Disk, Nodes: s.nodeIDs()[s.Voters/2:], Fsync: random.Always(2 * second)}
		d.scheduled, d.faultAt = []Strike{{0, slow}}, 2*second
	}
	modes := append([]protocols.ReadMode{protocols.ReadLocal}, g.Reads...)
	d.clients.begin(s, rng)
	d.clients.beginReading(300*ms, slices.Max(modes), modes...)
	return s, d
}

// guestName is the name of a Guest in its story and report.
const guestName = "guest"

// inspect returns a function that creates replicas like the given one, inside the story's inspector if it has one.
func (w *world[M]) inspect(create ReplicaMaker[M]) ReplicaMaker[M] {
	if w.story.inspector == nil {
		return create
	}
	w.inspector = w.story.inspector.(Inspector[M])
	return func(id NodeID, disk protocols.Recovered, rng *rand.Rand) protocols.Replica[M] {
		return w.inspector.Wrap(id, disk, rng, create)
	}
}

// unfinished returns the inspector's error for the first running server that owes a reply.
func (w *world[M]) unfinished() error {
	for id := NodeID(1); w.inspector != nil && int(id) <= w.n; id++ {
		if _, up := w.cluster.Status(id); !up || !w.mustRecover(id) {
			continue
		}
		if err := w.inspector.Unfinished(id); err != nil {
			return err
		}
	}
	return nil
}
