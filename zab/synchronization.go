package zab

import (
	"fmt"

	"raftzab/protocols"
)

// This file implements the synchronization phase. The leader sends its history to each learner separately,
// followed by new proposals. NEWLEADER marks the end of the history.

// --- leader: LearnerHandler.syncFollower, Leader.startForwarding

// synchronize brings a learner up to date. It sends a header (DIFF, TRUNC or SNAP), the entries that the
// learner lacks, and NEWLEADER. Before the broadcast phase, the leader's whole log counts as committed. An
// observer receives only committed entries.
func (r *Replica) synchronize(now Time, to NodeID, out *Output) {
	l := &r.leaderState.learners[to]
	end := r.history.Len()
	if r.phase == protocols.Broadcast {
		end, _ = r.history.UpTo(r.committed)
	}
	how, header, from := r.chooseSync(l.last, end)
	out.Emit(Event{Kind: protocols.SyncChosen, Peer: to, Phase: how, At: l.last})
	r.sendToLearner(to, header, out)
	for i := from; i < end; i++ {
		r.sendProposal(to, r.history.At(i), out)
		r.sendToLearner(to, Message{Type: Commit, Zxid: r.history.At(i).ID}, out)
	}
	for i := end; i < r.history.Len() && !l.observes; i++ { // uncommitted proposals
		r.sendProposal(to, r.history.At(i), out)
	}
	// NEWLEADER must follow the packets above (ZOOKEEPER-3104). From here on, the learner receives every new
	// proposal and every COMMIT.
	r.sendToLearner(to, Message{Type: NewLeader, Zxid: Zxid{Epoch: r.leaderState.epoch}, Members: r.active.Configuration, Version: r.active.version}, out)
	l.stage, l.deadline = syncing, now+r.ticks(r.cfg.InitLimit)
}

// chooseSync decides how to synchronize a learner whose last zxid is p. The argument end is the number of
// committed entries in the leader's log. The results are the method, the header packet, and the log position
// of the first entry to send.
//
// ZooKeeper searches its committedLog and then the log on disk. Here one log serves both purposes.
//
// The learner's log may have extra entries at the end of an epoch. If the leader has committed entries of a
// later epoch, this learner gets SNAP instead of TRUNC.
func (r *Replica) chooseSync(p Zxid, end int) (how protocols.Phase, header Message, from int) {
	last := r.history.Base()
	if end > 0 {
		last = r.history.At(end - 1).ID
	}
	newEpoch := p.Index == 0 // p is not a transaction: the log or the epoch is empty
	n, found := r.history.UpTo(p)
	switch {
	case p == last:
		return protocols.Diff, Message{Type: Diff, Zxid: last}, end
	case last.Less(p) && newEpoch:
		return protocols.Diff, Message{Type: Diff, Zxid: last}, end
	case last.Less(p):
		return protocols.Trunc, Message{Type: Trunc, Zxid: last}, end
	case found || newEpoch && r.history.Base().Less(p):
		return protocols.Diff, Message{Type: Diff, Zxid: last}, n
	case n > 0 && r.history.At(n).ID.Epoch == p.Epoch:
		// The leader's log has a gap at p. This package never leaves a gap (invariant 2 of Replica), but a
		// real ZooKeeper may have written the history.
		return protocols.Trunc, Message{Type: Trunc, Zxid: r.history.At(n - 1).ID}, n
	}
	// The learner needs a snapshot. Either p is older than the leader's log, or the leader lacks p and all
	// later entries of that epoch. If the leader has no snapshot yet, it sends the empty state.
	n, _ = r.history.UpTo(r.snapshot.At)
	return protocols.Snap, Message{Type: Snap, Zxid: r.snapshot.At, SnapshotSize: r.snapshot.Size}, n
}

// handleAckNewLeader records that a learner has the history and the epoch on disk.
func (r *Replica) handleAckNewLeader(now Time, from NodeID, out *Output) {
	l := &r.leaderState.learners[from]
	l.stage, l.check.started = ackedNewLeader, true
	if r.phase == protocols.Broadcast {
		r.sendUpToDate(now, from, out)
	} else {
		r.maybeActivate(now, out)
	}
}

// leaderPersisted continues the steps that waited for the leader's own disk.
func (r *Replica) leaderPersisted(now Time, out *Output) {
	ls := &r.leaderState
	if ls.epochSeq != 0 && ls.epochSeq <= r.persisted {
		ls.epochSeq = 0
		if !ls.epochDurable {
			r.announceEpoch(now, out)
		} else {
			ls.learners[r.cfg.ID].stage = ackedNewLeader
			r.maybeActivate(now, out)
		}
	}
	ls.learners[r.cfg.ID].acked = r.lastDurable
	r.tryToCommit(now, out)
}

// maybeActivate starts the broadcast phase once a quorum has acknowledged NEWLEADER. From then on, every
// later leader has this leader's history.
func (r *Replica) maybeActivate(now Time, out *Output) {
	if r.phase != protocols.Synchronization || !r.quorumReached(ackedNewLeader) {
		return
	}
	ls := &r.leaderState
	r.serving = true
	r.enterPhase(protocols.Broadcast, ls.epoch, out)
	r.currentVote.PeerEpoch = ls.epoch // a server that joins later needs a quorum of equal votes
	ls.lastProposed = Zxid{Epoch: ls.epoch}
	ls.quorumDeadline, ls.pingAt = 0, now+r.cfg.Tick/2
	out.Emit(Event{Kind: protocols.Activated, Role: r.role, Epoch: ls.epoch})
	r.commit(r.history.Last(), out)
	for _, id := range r.peers {
		if ls.learners[id].stage == ackedNewLeader {
			r.sendUpToDate(now, id, out)
		}
	}
	r.completeChange(now, out)
}

// sendUpToDate allows a learner to serve clients.
func (r *Replica) sendUpToDate(now Time, to NodeID, out *Output) {
	l := &r.leaderState.learners[to]
	l.stage, l.deadline = upToDate, now+r.ticks(r.cfg.SyncLimit)
	r.sendToLearner(to, Message{Type: UpToDate}, out)
}

// --- learner: Learner.syncWithLeader

// handleSynchronization processes a packet that a learner receives after it has accepted the epoch, up to
// UPTODATE.
func (r *Replica) handleSynchronization(m *Message, out *Output) {
	l := &r.link
	gotHeader := l.mode != protocols.Election
	if gotHeader {
		r.checkStream(m, l.lastSeen, l.epochSeq != 0)
	}
	switch {
	case m.Type == Diff && !gotHeader:
		l.mode, l.lastSeen = protocols.Diff, r.history.Last()
	case m.Type == Trunc && !gotHeader:
		l.mode, l.lastSeen = protocols.Trunc, m.Zxid
		r.truncate(m.Zxid, out)
		r.write(m.Zxid, nil, out)
	case m.Type == Snap && !gotHeader:
		l.mode, l.lastSeen = protocols.Snap, m.Zxid // keep the old log until NEWLEADER
		l.snapshot = protocols.Snapshot{At: m.Zxid, Size: m.SnapshotSize}
	case (m.Type == Proposal || m.Type == Inform) && gotHeader:
		l.lastSeen = m.Zxid
		l.notLogged = append(l.notLogged, Entry{ID: m.Zxid, Command: m.Command})
		if m.Type == Inform {
			l.commits++ // INFORM carries a committed entry
		}
	case m.Type == Commit && gotHeader:
		if l.commits == len(l.notLogged) || l.notLogged[l.commits].ID != m.Zxid {
			panic(fmt.Sprintf("server %d: COMMIT %v, of %d proposals the first %d are committed: %v", r.cfg.ID, m.Zxid, len(l.notLogged), l.commits, r))
		}
		l.commits++
	case m.Type == NewLeader && gotHeader && l.epochSeq == 0 && m.Zxid.Epoch == r.acceptedEpoch:
		r.activate(configuration{m.Members, m.Version}, out) // stored together with the history
		r.handleNewLeader(m.Zxid.Epoch, out)
	case m.Type == UpToDate && l.newLeaderAcked:
		r.handleUpToDate(out)
	case m.Type == Ping: // no answer before UPTODATE
	default:
		r.panicUnexpected(r.leader, m)
	}
}

// handleNewLeader answers NEWLEADER. The order of the steps is essential:
//
//  1. Write the history.
//  2. Write currentEpoch. The new epoch on disk means that the history is complete (ZOOKEEPER-4643, 4785).
//  3. Acknowledge NEWLEADER when both writes are durable (ZOOKEEPER-3911, 4646).
//
// Uncommitted proposals stay in notLogged. The learner neither logs nor acknowledges them before UPTODATE
// (ZOOKEEPER-4394, 4685).
func (r *Replica) handleNewLeader(epoch uint64, out *Output) {
	l := &r.link
	history := l.notLogged[:l.commits]
	switch {
	case l.mode == protocols.Snap && r.committed.Less(l.snapshot.At):
		r.installSnapshot(l.snapshot, history, out)
	case l.mode == protocols.Snap:
		r.skipSnapshot(history, out)
	case len(history) > 0:
		r.logEntries(history, out)
	}
	r.dropNotLogged(l.commits)

	r.currentEpoch = epoch
	r.writeRegisters(out)
	l.epochSeq = r.seq
	r.sendWhenDurable(Message{Type: AckNewLeader, Zxid: Zxid{Epoch: epoch}}, out)
}

// dropNotLogged removes the first n entries from notLogged.
func (r *Replica) dropNotLogged(n int) {
	l := &r.link
	l.notLogged = l.notLogged[:copy(l.notLogged, l.notLogged[n:])]
	l.commits = 0
}

// learnerPersisted changes the read timeout from initLimit to syncLimit once the learner has acknowledged
// NEWLEADER.
func (r *Replica) learnerPersisted(now Time) {
	l := &r.link
	if l.epochSeq == 0 || l.epochSeq > r.persisted || l.newLeaderAcked {
		return
	}
	l.newLeaderAcked, l.timeout = true, r.ticks(r.cfg.SyncLimit)
	l.deadline = now + l.timeout
}

// handleUpToDate processes UPTODATE, the paper's COMMIT-LD. The learner delivers the history and starts to
// serve clients. It then handles the entries in notLogged as in the broadcast phase.
func (r *Replica) handleUpToDate(out *Output) {
	l := &r.link
	r.serving = true
	r.enterPhase(protocols.Broadcast, r.currentEpoch, out)
	// All followers update the epoch in their vote, so that their votes stay equal. A server that joins
	// later accepts the leader only if it gets a quorum of equal votes.
	r.currentVote.PeerEpoch = r.currentEpoch
	r.sendToLeader(Message{Type: AckNewLeader, Zxid: Zxid{Epoch: r.currentEpoch}}, out)
	r.commit(r.history.Last(), out)
	r.activateCommitted(l.notLogged[:l.commits], out)
	if len(l.notLogged) > 0 {
		r.logEntries(l.notLogged, out)
	}
	for i := range l.notLogged {
		if r.role == protocols.Observer {
			break // observers do not acknowledge proposals
		}
		r.sendWhenDurable(Message{Type: Ack, Zxid: l.notLogged[i].ID}, out)
	}
	if l.commits > 0 {
		r.commit(l.notLogged[l.commits-1].ID, out)
	}
}
