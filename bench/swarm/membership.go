package swarm

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"

	"raftzab/bench/check"
	"raftzab/internal/fault"
	"raftzab/protocols"
	"raftzab/zab"
)

// This file watches a run in which the members change.

// ChangeCounts describes the changes of the members in a run. In a Tally it counts the runs that have any.
type ChangeCounts struct {
	Committed, RemovedLeader, Overwritten int
	FromSnapshot                          int // snapshots that were installed together with a change
}

func (t *ChangeCounts) addRun(c ChangeCounts) {
	t.Committed += min(1, c.Committed)
	t.RemovedLeader += min(1, c.RemovedLeader)
	t.Overwritten += min(1, c.Overwritten)
	t.FromSnapshot += min(1, c.FromSnapshot)
}

// changesMembers reports whether a story can have changes.
func (s *Story) changesMembers() bool {
	return s.Spares > 0 || slices.ContainsFunc(s.Requests, func(a Ask) bool { return a.Request.Op == protocols.OpReconfigure })
}

// A memberWatch is the part of a world that only changes need.
type memberWatch[M protocols.Message] struct {
	replicas  []protocols.Reconfigurer[M]
	needed    []protocols.Configuration // for progress
	written   []protocols.EntryID       // changes whose fate is open
	committed []protocols.EntryID
	applied   []protocols.EntryID // last entry of each server's state
	violation *check.Violation
}

// watchMembers returns a function that creates replicas like the given one, and records them.
func (w *world[M]) watchMembers(create ReplicaMaker[M]) ReplicaMaker[M] {
	w.watch = &memberWatch[M]{replicas: make([]protocols.Reconfigurer[M], w.n+1), applied: make([]protocols.EntryID, w.n+1)}
	return func(id NodeID, r protocols.Recovered, rng *rand.Rand) protocols.Replica[M] {
		replica := any(create(id, r, rng))
		if z, ok := replica.(*zab.Replica); ok {
			replica = &watchedLeader{Replica: z, world: any(w).(*world[zab.Message]), id: id, expires: make([]Time, w.n+1)}
		}
		w.watch.replicas[id], w.watch.applied[id] = replica.(protocols.Reconfigurer[M]), r.Snapshot.At
		return replica.(protocols.Replica[M])
	}
}

func (w *world[M]) membersAt(id NodeID) protocols.Configuration { return w.checks.Quorums(id)[1] }

// pollMembers checks the members that the replicas report, and passes the witnessed ones to the liveness checks.
func (w *world[M]) pollMembers(now Time) {
	for id := NodeID(1); int(id) <= w.n; id++ {
		if status, up := w.cluster.Status(id); up {
			committed, latest := w.watch.replicas[id].Members()
			w.checks.Reported(now, id, status.Role, committed, latest)
		}
	}
	needed := w.checks.Needed(func(id NodeID) bool {
		_, up := w.cluster.Status(id)
		return up
	})
	if w.live != nil && !slices.Equal(needed, w.watch.needed) {
		w.live.Reconfigured(now, needed)
	}
	w.watch.needed = needed
}

// mustRecover reports whether a server must serve after healing. Only Zab's leader sends to servers that are no members.
func (w *world[M]) mustRecover(id NodeID) bool {
	_, last := w.checks.Committed()
	return w.watch == nil || w.rules == check.Zab || last.IsMember(id)
}

// retireRemoved stops the removed servers of a Raft without PreVote, as an operator would. They could depose every leader.
func (w *world[M]) retireRemoved() {
	if w.watch == nil || w.rules != check.Raft || w.story.Raft.PreVote {
		return
	}
	_, last := w.checks.Committed()
	best := fault.Target{Who: fault.Best}.In(new(last.Members()), w.cluster, nil) // it may have a further change
	for _, id := range w.story.nodeIDs() {
		isNeeded := last.IsMember(id) || best == nil || w.membersAt(best[0]).IsMember(id)
		if _, up := w.cluster.Status(id); up && !isNeeded {
			w.apply(fault.Fault{Kind: fault.Crash, Nodes: []NodeID{id}})
		} else if !up && isNeeded {
			w.apply(fault.Fault{Kind: fault.Restart, Nodes: []NodeID{id}})
		}
	}
}

// recordWritten notes the changes among entries that a server writes.
func (m *memberWatch[M]) recordWritten(entries []protocols.Entry) {
	for _, e := range entries {
		if e.Command.Op == protocols.OpReconfigure && !slices.Contains(m.written, e.ID) && !slices.Contains(m.committed, e.ID) {
			m.written = append(m.written, e.ID)
		}
	}
}

// countChanges counts the changes that a delivery commits or passes by. Only a leader is the first to deliver an entry.
func (m *memberWatch[M]) countChanges(counts *ChangeCounts, id NodeID, restore protocols.EntryID, entries []protocols.Entry) {
	if slices.ContainsFunc(m.committed, func(at protocols.EntryID) bool { return m.applied[id].Less(at) && !restore.Less(at) }) {
		counts.FromSnapshot++
		m.applied[id] = restore
	}
	for _, e := range entries {
		m.applied[id] = e.ID
		m.written = slices.DeleteFunc(m.written, func(at protocols.EntryID) bool {
			if change, _ := e.Command.Change(); at == e.ID {
				m.committed = append(m.committed, at)
				counts.Committed++
				counts.RemovedLeader += btoi(!change.To.IsVoter(id))
			}
			counts.Overwritten += btoi(at.Less(e.ID))
			return !e.ID.Less(at)
		})
	}
}

// A watchedLeader is a Zab server for which LeaderHasQuorums is checked, on the server's own clock.
type watchedLeader struct {
	*zab.Replica
	world *world[zab.Message]
	id    NodeID

	expires    []Time // until when the last packet of each learner counts
	graceUntil Time   // until when the learners from the synchronization count
	halfTicks  int    // for how long a majority has been silent; a pause counts as one
	countedAt  Time
}

func (l *watchedLeader) Receive(now Time, from NodeID, m zab.Message, out *zab.Output) {
	switch cfg := &l.world.story.Zab; m.Type {
	case zab.Notification:
	case zab.Ping, zab.Ack, zab.Request, zab.SyncRequest:
		l.expires[from] = now + Time(cfg.SyncLimit)*cfg.Tick
	default:
		l.expires[from] = now + Time(max(cfg.InitLimit, cfg.SyncLimit))*cfg.Tick
	}
	if !l.Status().Active {
		l.graceUntil = 0
	}
	l.Replica.Receive(now, from, m, out)
}

func (l *watchedLeader) Wake(now Time, out *zab.Output) {
	l.Replica.Wake(now, out)
	w, cfg := l.world, &l.world.story.Zab
	if s := l.Status(); s.Role != protocols.Leader || !s.Active {
		return
	}
	l.graceUntil = cmp.Or(l.graceUntil, now+Time(max(cfg.InitLimit, cfg.SyncLimit))*cfg.Tick)
	isHeard := func(id NodeID) bool { return id == l.id || now <= max(l.expires[id], l.graceUntil) }
	q := w.checks.Quorums(l.id)
	switch silent := slices.IndexFunc(q[:], func(c protocols.Configuration) bool { return !c.HasMajority(isHeard) }); {
	case silent < 0:
		l.halfTicks = 0
	case l.halfTicks > 4 && w.watch.violation == nil:
		text := fmt.Sprintf("it still leads, although a majority of the %v has been silent for syncLimit and two ticks", q[silent])
		w.watch.violation = &check.Violation{Invariant: check.LeaderHasQuorums, At: w.cluster.Now(), Node: l.id, Text: text}
	case now >= l.countedAt+cfg.Tick/2:
		l.halfTicks, l.countedAt = l.halfTicks+1, now
	}
}
