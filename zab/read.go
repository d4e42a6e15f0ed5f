package zab

import "raftzab/protocols"

// Each server answers reads from its own state, which may be stale. A client that must
// see all earlier commits sends a sync first.

// Read permits a local read at once. A sync works as in ZooKeeper: the learner sends it
// to the leader and keeps it in a queue. The leader's answer arrives after the COMMITs
// that the sync must wait for (FollowerRequestProcessor, Leader.processSync,
// Follower.sync).
func (r *Replica) Read(now Time, id protocols.RequestID, mode protocols.ReadMode, out *Output) {
	leads := r.role == protocols.Leader
	switch {
	case r.serving && (mode == protocols.ReadLocal || mode == protocols.ReadLeader && leads):
		out.Reads = append(out.Reads, protocols.ReadState{ID: id})
	case r.serving && mode == protocols.ReadSync && leads:
		r.processSync(now, pendingSync{from: r.cfg.ID, id: id}, out)
	case r.serving && mode == protocols.ReadSync:
		r.syncs = append(r.syncs, id)
		r.sendToLeader(Message{Type: SyncRequest}, out)
	default:
		out.Refused = append(out.Refused, protocols.Refusal{ID: id, Leader: r.leader})
	}
	r.setWake(out)
}

// A pendingSync is a sync that waits at the leader. The field at is the zxid that must be committed first.
type pendingSync struct {
	from NodeID
	id   protocols.RequestID // set only for a sync of the leader's own client
	at   Zxid
}

// processSync handles a sync at the leader.
//
// With SyncZooKeeper, the leader does not check that it still leads, and it answers its own clients at once.
//
// With SyncQuorum, the leader proposes an empty transaction. A proposal that is already in flight is not
// enough, because followers may have acknowledged it before the sync arrived.
func (r *Replica) processSync(now Time, s pendingSync, out *Output) {
	s.at = r.history.Last()
	if r.cfg.Sync == SyncQuorum {
		var null [1]Command
		if r.propose(now, null[:], out) == 0 {
			r.returnToElection(now, out)
			return
		}
		s.at = r.history.Last()
	} else if s.from == r.cfg.ID {
		s.at = r.committed
	}
	if r.committed.Less(s.at) {
		r.leaderState.syncs = append(r.leaderState.syncs, s)
	} else {
		r.answerSync(s, out)
	}
}

// answerSyncs answers the syncs that waited for z. The answers directly follow the COMMIT of z.
func (r *Replica) answerSyncs(z Zxid, out *Output) {
	waiting := r.leaderState.syncs
	n := 0
	for n < len(waiting) && !z.Less(waiting[n].at) {
		r.answerSync(waiting[n], out)
		n++
	}
	r.leaderState.syncs = waiting[:copy(waiting, waiting[n:])]
}

// answerSync sends SYNC to the learner that asked. If the leader's own client asked, it permits the read
// instead.
func (r *Replica) answerSync(s pendingSync, out *Output) {
	if s.from == r.cfg.ID {
		out.Reads = append(out.Reads, protocols.ReadState{ID: s.id, At: s.at})
	} else {
		r.sendToLearner(s.from, Message{Type: Sync, Zxid: s.at}, out)
	}
}

// handleSync processes the leader's answer to the learner's oldest sync.
func (r *Replica) handleSync(m *Message, out *Output) {
	if len(r.syncs) == 0 {
		r.panicUnexpected(r.leader, m)
	}
	out.Reads = append(out.Reads, protocols.ReadState{ID: r.syncs[0], At: r.committed})
	r.syncs = r.syncs[:copy(r.syncs, r.syncs[1:])]
}
