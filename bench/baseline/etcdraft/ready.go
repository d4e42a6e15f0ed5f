package etcdraft

import (
	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"raftzab/protocols"
)

// handleReady processes the library's pending Ready values. It runs after every input to the library, so each
// Ready shows the effect of one input. The argument data is true if the input was a message with client
// commands.
func (r *Replica) handleReady(now Time, data bool, out *Output) {
	for again := !r.blockedOnFsync(now); again && r.lib.HasReady(); {
		again = false
		rd := r.lib.Ready()
		wasLeader, oldLeader, oldTerm := r.role == raft.StateLeader, r.leader, r.term
		r.updateState(now, rd.SoftState, rd.HardState, out)
		for _, m := range rd.Messages { // writes come first, because other messages depend on them
			if m.GetTo() == raft.LocalAppendThread {
				again = r.handleAppend(now, &rd, pendingMessage{msg: m, data: data}, out)
			}
		}
		for _, m := range rd.Messages {
			switch m.GetTo() {
			case raft.LocalAppendThread:
			case raft.LocalApplyThread:
				r.apply(now, m, out)
				again = true
			default:
				r.send(pendingMessage{r.seq, m, data}, out)
			}
		}
		if c := rd.HardState.GetCommit(); c > r.commit {
			r.advanceCommit(c, out)
		}
		// With forwarding, requests wait while there is no leader. The next leader may never have got them.
		foundLeader := r.leader != protocols.None && (r.leader != oldLeader || r.term != oldTerm)
		if r.cfg.Forward && foundLeader || !r.cfg.Forward && wasLeader && r.role != raft.StateLeader {
			r.abandon(out)
		}
		r.permitReads(rd.ReadStates, out)
		again = r.requestReadIndex(now) || again
	}
	out.Wake = r.wakeAt()
}

// updateState records the library's term and role. If either has changed, updateState draws a new election
// timeout, like the library's function reset. The exception is a server that becomes a pre-candidate: it
// keeps its timeout.
func (r *Replica) updateState(now Time, soft *raft.SoftState, hard *pb.HardState, out *Output) {
	oldRole, oldTerm := r.role, r.term
	if soft != nil {
		r.role, r.leader = soft.RaftState, NodeID(soft.Lead)
	}
	if hard != nil {
		r.term, r.vote = hard.GetTerm(), hard.GetVote()
	}
	if r.role == oldRole && r.term == oldTerm {
		return
	}
	if r.role != raft.StatePreCandidate {
		r.drawTimeout()
	}
	r.restartTimer(now)
	if role := r.roleOf(r.role); role != r.roleOf(oldRole) {
		out.Emit(protocols.Event{Kind: protocols.RoleChanged, Role: role, Epoch: r.term})
	}
	switch {
	case r.role == raft.StateCandidate:
		out.Emit(protocols.Event{Kind: protocols.RoundBegan, Epoch: r.term})
	case r.role == raft.StateLeader:
		r.heartbeatAt = now + r.cfg.Heartbeat
		out.Emit(protocols.Event{Kind: protocols.Elected, Epoch: r.term})
	}
}

// handleAppend turns a MsgStorageAppend into a Write. It reports whether the responses were delivered at
// once, without waiting for the disk.
func (r *Replica) handleAppend(now Time, rd *raft.Ready, w pendingMessage, out *Output) bool {
	for _, m := range w.msg.Responses {
		if m.GetType() == pb.MsgVoteResp {
			r.recordVote(now, m, out)
		}
	}
	if !rd.MustSync {
		// There is nothing to write. Either only the commit index has changed, or the responses only wait for
		// earlier writes.
		if r.durable == r.seq {
			r.release(w, out)
			return true
		}
		w.seq = r.seq
		r.pending = append(r.pending, w)
		return false
	}
	r.write(w.msg.Entries, out)
	if r.fsyncStart == 0 {
		r.fsyncStart = now
	}
	w.seq = r.seq
	r.pending = append(r.pending, w)
	return false
}

// write adds the entries to the log, and asks the driver to make them durable, with the current term and vote.
func (r *Replica) write(entries []*pb.Entry, out *Output) {
	after, es := r.log.Last(), r.buf[:0]
	if len(entries) > 0 {
		es = fromLibrary(entries, es)
		if i := es[0].ID.Index - 1; i < after.Index {
			after = r.entryID(i)
			r.log.Truncate(after)
			out.Emit(protocols.Event{Kind: protocols.LogTruncated, At: after})
		}
	}
	r.buf = es
	es = r.log.Append(es...)
	if r.role == raft.StateLeader {
		r.arena.addPayloads(entries)
		for i := range es {
			if es[i].Command.Op != 0 {
				out.Emit(protocols.Event{Kind: protocols.Proposed, At: es[i].ID, ID: es[i].Command.ID})
			}
		}
	}
	r.recordCommit(es)
	r.seq++
	out.Writes = append(out.Writes, protocols.Write{Seq: r.seq, Registers: protocols.Registers{r.term, r.vote, r.storedCommit}, After: after, Entries: es})
}

// recordVote emits the event for a granted or refused vote. A candidate's vote for itself also causes an
// event. The response m is sent later.
func (r *Replica) recordVote(now Time, m *pb.Message, out *Output) {
	ev := protocols.Event{Kind: protocols.VoteRefused, Peer: NodeID(m.GetTo()), Epoch: m.GetTerm()}
	if !m.GetReject() {
		ev.Kind = protocols.VoteCast
		r.restartTimer(now) // the library's Step sets electionElapsed = 0 for MsgVote
	}
	out.Emit(ev)
}

// release handles a message that no longer waits for the disk. A message to another server is sent. A
// MsgStorageAppend is added to the store, and its responses are delivered.
func (r *Replica) release(w pendingMessage, out *Output) {
	if w.msg.GetTo() != raft.LocalAppendThread {
		r.sendNow(w.msg, w.data, out)
		return
	}
	must(r.store.Append(w.msg.Entries))
	for _, m := range w.msg.Responses {
		if m.GetTo() == uint64(r.cfg.ID) {
			_ = r.lib.Step(m)
		} else {
			r.sendNow(m, w.data, out)
		}
	}
}

// send sends a message at once if this server leads or all writes are durable. Otherwise it queues the
// message until the writes are durable.
func (r *Replica) send(w pendingMessage, out *Output) {
	if r.role == raft.StateLeader || r.durable == r.seq {
		r.sendNow(w.msg, w.data, out)
	} else {
		r.pending = append(r.pending, w)
	}
}

func (r *Replica) sendNow(m *pb.Message, answersData bool, out *Output) {
	data := answersData && m.GetType() == pb.MsgAppResp || hasCommands(m.GetEntries())
	out.Send(NodeID(m.GetTo()), Message{m, data})
}

// apply delivers the committed entries of a MsgStorageApply.
func (r *Replica) apply(now Time, m *pb.Message, out *Output) {
	last := m.Entries[len(m.Entries)-1].GetIndex()
	out.Committed = protocols.AppendDelivered(out.Committed, r.undelivered(last))
	for _, e := range r.undelivered(last) {
		if c, ok := protocols.LoggedChange(&e.Command); ok {
			r.applyChange(now, c.To, out)
		}
	}
	r.delivered = last
	if r.cfg.Backend != nil {
		*r.cfg.Backend = max(*r.cfg.Backend, last)
	}
	for _, m := range m.Responses {
		_ = r.lib.Step(m)
	}
	if r.cfg.Applied != nil {
		r.dropApplied()
	}
}

// advanceCommit records a new commit index. A leader advances the index only to entries of its own term
// (§5.4.2). So the first advance in a term means that the leader is established, and emits the event
// Activated.
func (r *Replica) advanceCommit(commit uint64, out *Output) {
	r.commit = commit
	out.Emit(protocols.Event{Kind: protocols.CommitAdvanced, At: r.entryID(commit)})
	if r.role == raft.StateLeader && r.activeTerm != r.term {
		r.activeTerm = r.term
		out.Emit(protocols.Event{Kind: protocols.Activated, Epoch: r.term})
	}
}
