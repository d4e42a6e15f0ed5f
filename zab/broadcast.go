package zab

import (
	"fmt"
	"slices"

	"raftzab/protocols"
)

// This file implements the broadcast phase. The leader sends proposals in zxid order over FIFO streams. A
// follower acknowledges each proposal after its fsync. The leader sends the COMMITs in the same order.

// Epoch and counter have 32 bits each. ZooKeeper's leader never proposes a counter with all bits set, but
// resigns instead (Leader.propose). So the last usable counter is 2^32-2.
const (
	lastEpoch   = 1<<32 - 1
	lastCounter = 1<<32 - 2
)

// --- leader: Leader.propose, processAck, tryToCommit

// propose assigns zxids to the commands, and sends the proposals before they are durable on the leader's
// disk. It returns the number of commands proposed.
//
// If the epoch runs out of counters, propose leaves out the remaining commands. The caller must then resign,
// so that a new epoch starts (ZOOKEEPER-1277).
func (r *Replica) propose(now Time, commands []Command, out *Output) int {
	ls := &r.leaderState
	count := min(len(commands), int(r.cfg.LastCounter-ls.lastProposed.Index))
	ls.entries = ls.entries[:0]
	for i := range count {
		ls.lastProposed.Index++
		ls.entries = append(ls.entries, Entry{ID: ls.lastProposed, Command: commands[i]})
		out.Emit(Event{Kind: protocols.Proposed, At: ls.lastProposed, ID: commands[i].ID})
		for _, id := range r.peers {
			if l := &ls.learners[id]; l.isFollowerAt(syncing) {
				r.sendProposal(id, &ls.entries[i], out)
				l.check.recordProposal(ls.lastProposed, now)
			}
		}
	}
	if count > 0 {
		r.logEntries(ls.entries, out)
	}
	return count
}

// handleRequest proposes a write that a learner has forwarded. There is no reply. The learner answers its
// client when the write is committed, or when the connection closes.
func (r *Replica) handleRequest(now Time, m *Message, out *Output) {
	one := [1]Command{m.Command}
	if r.propose(now, one[:], out) == 0 {
		r.returnToElection(now, out)
	}
}

func (r *Replica) sendProposal(to NodeID, e *Entry, out *Output) {
	r.sendToLearner(to, Message{Type: Proposal, Zxid: e.ID, Command: e.Command}, out)
}

// handleAck records that a follower has the proposal z on disk. The follower has all earlier proposals too,
// because acknowledgements arrive in zxid order.
func (r *Replica) handleAck(now Time, from NodeID, z Zxid, out *Output) {
	l := &r.leaderState.learners[from]
	if z.Epoch != r.leaderState.epoch || r.leaderState.lastProposed.Less(z) || !l.acked.Less(z) {
		panic(fmt.Sprintf("server %d: ACK %v from %d, which has acknowledged %v of the %v proposed: %v", r.cfg.ID, z, from, l.acked, r.leaderState.lastProposed, r))
	}
	l.acked = z
	l.check.recordAck(z)
	r.tryToCommit(now, out)
}

// tryToCommit commits all proposals that a quorum has on disk. The leader counts like any other voter, and
// need not be part of the quorum.
//
// ZooKeeper checks only one zxid per acknowledgement. The result is the same as long as acknowledgements
// arrive in order. This function does not rely on that order.
func (r *Replica) tryToCommit(now Time, out *Output) {
	if r.phase != protocols.Broadcast {
		return
	}
	ls := &r.leaderState
	z := r.ackedByMajority(&r.members)
	if r.secondConfiguration() != 0 {
		z = slices.MinFunc([]Zxid{z, r.commitLimit()}, Zxid.Compare)
	}
	if !r.committed.Less(z) {
		return // z is already committed, as is every zxid of an earlier epoch
	}
	i, _ := r.history.UpTo(r.committed)
	for ; i < r.history.Len() && !z.Less(r.history.At(i).ID); i++ {
		e := r.history.At(i)
		for _, id := range r.peers {
			switch {
			case ls.learners[id].stage < syncing:
			case !ls.learners[id].observes:
				r.sendToLearner(id, Message{Type: Commit, Zxid: e.ID, Version: r.pending.version}, out)
			default:
				r.sendToLearner(id, Message{Type: Inform, Zxid: e.ID, Command: e.Command}, out)
			}
		}
		r.answerSyncs(e.ID, out)
	}
	r.commit(z, out)
	r.completeChange(now, out)
}

// ackedByMajority returns the last proposal that a majority of the given voters has acknowledged.
func (r *Replica) ackedByMajority(m *protocols.Members) Zxid {
	ls := &r.leaderState
	ls.acks = slices.Grow(ls.acks[:0], len(m.Voters))
	for _, id := range m.Voters { // insertion sort, in descending order
		i := len(ls.acks)
		ls.acks = append(ls.acks, ls.learners[id].acked)
		for ; i > 0 && ls.acks[i-1].Less(ls.acks[i]); i-- {
			ls.acks[i-1], ls.acks[i] = ls.acks[i], ls.acks[i-1]
		}
	}
	return ls.acks[m.Majority()-1]
}

// --- learner: Follower.processPacket, Observer.processPacket

// checkStream panics if m is not valid at this point of the stream from the leader. The argument last is the
// previous zxid. A transaction must be its direct successor.
//
// The argument live is true after NEWLEADER. From then on, an observer receives INFORM instead of PROPOSAL
// and COMMIT. INFORM is invalid in all other cases.
func (r *Replica) checkStream(m *Message, last Zxid, live bool) {
	wantInform := live && r.role == protocols.Observer
	switch m.Type {
	case Proposal, Inform:
		if wantInform != (m.Type == Inform) || !isSuccessor(last, m.Zxid) {
			r.panicUnexpected(r.leader, m)
		}
	case Commit:
		if wantInform {
			r.panicUnexpected(r.leader, m)
		}
	}
}

// handleBroadcast processes a packet that a learner receives after UPTODATE.
func (r *Replica) handleBroadcast(m *Message, out *Output) {
	r.checkStream(m, r.history.Last(), true)
	switch m.Type {
	case Proposal:
		r.logEntry(Entry{ID: m.Zxid, Command: m.Command}, out)
		r.sendWhenDurable(Message{Type: Ack, Zxid: m.Zxid}, out)
	case Commit:
		// A COMMIT must name the oldest pending proposal. If it does not, ZooKeeper's follower exits.
		if i, _ := r.history.UpTo(r.committed); i == r.history.Len() || r.history.At(i).ID != m.Zxid {
			panic(fmt.Sprintf("server %d: COMMIT %v is not of the next proposal: %v", r.cfg.ID, m.Zxid, r))
		}
		r.commit(m.Zxid, out)
	case Inform:
		r.logEntry(Entry{ID: m.Zxid, Command: m.Command}, out)
		r.commit(m.Zxid, out)
	case Sync:
		r.handleSync(m, out)
	case Ping:
		r.sendToLeader(Message{Type: Ping}, out)
	default:
		r.panicUnexpected(r.leader, m)
	}
}
