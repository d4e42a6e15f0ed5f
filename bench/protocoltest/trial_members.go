package protocoltest

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"raftzab/bench"
	"raftzab/protocols"
)

// This file changes the members during a trial.

// canChange reports whether a protocol declares changes of the members, and its replicas take them.
func canChange[M protocols.Message](p Protocol[M], s setting) bool {
	if !p.Changes {
		return false
	}
	ensemble := Ensemble{Voters: protocols.NumberedMembers(s.voters, 0).Voters, Options: s.options}
	replica, _ := p.New(ensemble, 1, protocols.Recovered{}, rand.New(rand.NewPCG(1, 1)))
	_, ok := replica.(protocols.Reconfigurer[M])
	return ok
}

// changesMembers reports whether the trial has changes. Only such a trial has a spare.
func (t *trial[M]) changesMembers() bool { return len(t.ensemble.Spares) > 0 }

// randomChange asks the leader to give a random role to a random node, or to remove it.
func (t *trial[M]) randomChange() {
	id := t.randomNode()
	t.askLeader(func(c protocols.Configuration) protocols.Configuration {
		choices := []protocols.Configuration{c.WithVoter(id), c.WithVoter(id), c.WithObserver(id), c.Without(id)}
		return choices[t.rng.IntN(len(choices))]
	})
}

// addRemoved asks the leader to add all removed nodes as observers. They could otherwise depose each leader of Raft.
func (t *trial[M]) addRemoved() {
	t.askLeader(func(c protocols.Configuration) protocols.Configuration {
		for _, id := range t.members() {
			if !c.IsMember(id) {
				c = c.WithObserver(id)
			}
		}
		return c
	})
}

// askLeader submits a change of the leader's latest configuration, if there is a leader.
func (t *trial[M]) askLeader(change func(protocols.Configuration) protocols.Configuration) {
	leader := t.findLeader()
	if leader == protocols.None || !t.changesMembers() {
		return
	}
	_, from := t.hosts[leader].checker.Members()
	to := change(from)
	if to == from {
		return
	}
	t.session++
	request := protocols.Change{ID: protocols.RequestID{Session: t.session, Seq: 1}, To: to}
	t.submit(leader, bench.Request{Command: request.Command()})
}

// checkDurable checks that a majority has an entry on disk when a node delivers it. During a change, that may be the
// majority of the node's latest configuration.
func (t *trial[M]) checkDurable(node nodeID, e protocols.Entry) {
	isOnDisk := func(id nodeID) bool { return hasEntry(&t.hosts[id].disk, e.ID) }
	latest := t.committed
	if t.changesMembers() {
		_, latest = t.hosts[node].checker.Members()
	}
	if !t.committed.HasMajority(isOnDisk) && !latest.HasMajority(isOnDisk) {
		holders := slices.DeleteFunc(latest.Members().Voters, func(id nodeID) bool { return !isOnDisk(id) })
		panic(violation(fmt.Sprintf("node %d delivers %v, which is on %d disks of the %v", node, e, len(holders), latest)))
	}
}

func hasEntry(d *protocols.Recovered, at protocols.EntryID) bool {
	_, found := slices.BinarySearchFunc(d.Entries, at, func(e protocols.Entry, at protocols.EntryID) int { return e.ID.Compare(at) })
	return found || !d.Snapshot.At.Less(at)
}
