package raft

import "raftzab/protocols"

// The leader limits the number of bytes that it sends, in addition to Config.MaxEntries and Config.Window.
// The byte limits matter if commands are large or links are slow.
//
// A follower receives no heartbeat while a message occupies the link. So a message must take much less time
// than an election timeout. A message of maxMessageBytes takes 0.3 ms at 1 Gbit/s, and 90 ms at 3 Mbit/s. A
// message with a single entry may be larger than maxMessageBytes.
const (
	maxMessageBytes  = 32 << 10 // maximum size of the entries in one AppendEntries
	maxInflightBytes = 4 << 20  // maximum number of bytes in flight to one server
)

// --- leader

// propose appends the commands to the leader's log. It sends them to the followers while the leader's own
// disk write is in progress (dissertation 10.2.1).
func (r *Replica) propose(commands []protocols.Command, out *Output) {
	if len(commands) == 0 {
		return
	}
	before := r.log.Last()
	for i := range commands {
		id := protocols.EntryID{Epoch: r.currentTerm, Index: before.Index + 1 + uint64(i)}
		r.log.Append(protocols.Entry{ID: id, Command: commands[i]})
		if commands[i].Op != 0 {
			out.Emit(protocols.Event{Kind: protocols.Proposed, At: id, ID: commands[i].ID})
		}
	}
	r.write(before, r.entriesAfter(before.Index), out)
	r.pendingWrites = append(r.pendingWrites, pendingWrite{r.seq, r.log.Last().Index})
	for i := range r.progress {
		r.replicate(&r.progress[i], out)
	}
}

// replicate sends entries to the member p until the window of messages in flight is full. It starts at
// p.nextIndex. Entries that accumulate while the window is full are later sent as a batch.
func (r *Replica) replicate(p *progress, out *Output) {
	for p != r.self && !p.probing && !p.isInstalling() && p.nextIndex <= r.log.Last().Index &&
		(len(p.inflight) < r.cfg.Window && p.inflightBytes < maxInflightBytes || p.nextIndex <= r.log.Base().Index) {
		if es, bytes := r.sendEntries(p, out); len(es) > 0 {
			p.recordSent(es[len(es)-1].ID.Index, bytes)
		}
	}
}

// sendEntries sends one batch of entries that starts at p.nextIndex. It returns the batch and its size. If
// the log no longer has these entries, sendEntries starts to send the snapshot (§7) and returns no entries.
func (r *Replica) sendEntries(p *progress, out *Output) (es []protocols.Entry, bytes int) {
	if p.nextIndex <= r.log.Base().Index {
		r.sendSnapshot(p, out)
		return nil, 0
	}
	es = r.entriesAfter(p.nextIndex - 1)
	n := 0
	for ; n < len(es) && n < r.cfg.MaxEntries; n++ {
		more := entrySize + int(es[n].Command.Size)
		if n > 0 && bytes+more > maxMessageBytes {
			break
		}
		bytes += more
	}
	es = es[:n:n]
	r.sendAppendEntries(p, es, out)
	return es, bytes
}

// broadcastHeartbeat sends every follower an AppendEntries without entries. The heartbeat maintains the
// leader's authority (§5.2) and carries commitIndex. Its PrevLog is the last entry sent. So a follower that
// has missed a message rejects the heartbeat.
func (r *Replica) broadcastHeartbeat(now protocols.Time, out *Output) {
	r.heartbeatAt = now + r.cfg.Heartbeat
	r.dismissRemoved(now)
	r.compact(now)
	r.startRound(now)
	for i := range r.progress {
		if p := &r.progress[i]; p != r.self {
			r.sendAppendEntries(p, nil, out)
			if p.isInstalling() && p.checkRound == 0 {
				p.checkRound, p.checkOffset = r.round, p.offset
			}
		}
	}
	r.confirmRounds(now, out)
}

// sendAppendEntries sends the entries es, which start at p.nextIndex. The message does not wait for the
// leader's disk, because it does not claim that the entries are durable.
//
// If the follower needs a snapshot, PrevLog is zero. All logs agree at index 0, so the message does not test
// the follower's log.
func (r *Replica) sendAppendEntries(p *progress, es []protocols.Entry, out *Output) {
	var prevLog protocols.EntryID
	if !p.isInstalling() && p.nextIndex > r.log.Base().Index {
		prevLog = r.entryID(p.nextIndex - 1)
	}
	p.sentCommit = r.commitIndex
	out.Send(p.id, Message{
		Type:         AppendEntries,
		Term:         r.currentTerm,
		PrevLog:      prevLog,
		Entries:      es,
		LeaderCommit: r.commitIndex,
		Round:        r.round,
		Data:         hasCommands(es),
	})
}

// handleAppendEntriesResponse updates the follower's progress, commits entries if possible, and sends the
// entries that the follower lacks.
func (r *Replica) handleAppendEntriesResponse(now protocols.Time, p *progress, m *Message, out *Output) {
	if r.role != protocols.Leader || m.Term != r.currentTerm {
		return
	}
	p.recordResponse(now, m.Round)
	switch {
	case m.Success:
		r.resendLostChunks(p, m.Round, out)
		p.recordSuccess(m.MatchIndex)
		r.recordCatchUp(now, p)
		r.tryToCommit(p, out)
		r.replicate(p, out)
		r.maybeSendTimeoutNow(out)
	case !p.isInstalling() && !p.isStaleRejection(m.PrevLog.Index):
		// §5.3: "After a rejection, the leader decrements nextIndex and retries the AppendEntries RPC". The
		// leader goes back by one entry, or by one term as the end of that section suggests.
		match := m.Conflict
		if r.cfg.Backtrack == BacktrackTerm {
			match = r.lastPossibleMatch(m.Conflict)
		} else if p.matchIndex > 0 { // the logs agree up to matchIndex, so continue there
			match.Index = p.matchIndex
		}
		if p.recordRejection(match.Index) {
			r.sendEntries(p, out)
		}
	}
	r.sendCommitNotices(out)
	r.confirmRounds(now, out)
}

// tryToCommit advances commitIndex to the last entry that is durable on a majority. The caller passes the
// member whose matchIndex has changed.
//
// §5.4.2: "only log entries from the leader's current term are committed by counting replicas". Committing an
// entry of the current term also commits all earlier entries.
func (r *Replica) tryToCommit(p *progress, out *Output) {
	if p.matchIndex <= r.commitIndex {
		return
	}
	index := r.quorumValue(func(p *progress) uint64 { return p.matchIndex })
	if index <= r.commitIndex || r.entryID(index).Epoch != r.currentTerm {
		return
	}
	activated := !r.isActive()
	r.commit(index, out)
	if activated {
		out.Emit(protocols.Event{Kind: protocols.Activated, Epoch: r.currentTerm})
	}
}

// sendCommitNotices implements NoticeEager: it sends the new commitIndex to the followers at once. It skips
// followers that are being probed or are receiving a snapshot.
func (r *Replica) sendCommitNotices(out *Output) {
	if r.cfg.CommitNotice != NoticeEager || r.role != protocols.Leader {
		return
	}
	for i := range r.progress {
		if p := &r.progress[i]; p != r.self && !p.probing && !p.isInstalling() && p.sentCommit < r.commitIndex {
			r.sendAppendEntries(p, nil, out)
		}
	}
}

// --- follower

// handleAppendEntries appends the leader's entries to the log, or rejects them (§5.3, figure 2).
func (r *Replica) handleAppendEntries(now protocols.Time, from protocols.NodeID, m *Message, out *Output) {
	if m.Term < r.currentTerm {
		r.holdBackIfOutdated(now, from, m.PrevLog)
		r.sendWhenDurable(from, Message{Type: AppendEntriesResponse, Term: r.currentTerm, Success: false, Round: m.Round, Data: m.Data}, out)
		return
	}
	r.followLeader(now, from, out)

	// The consistency check: "If the follower does not find an entry in its log
	// with the same index and term, then it refuses the new entries."
	if !r.hasEntry(m.PrevLog) {
		conflict := r.lastPossibleMatch(m.PrevLog)
		if r.cfg.Backtrack == BacktrackOne {
			conflict = protocols.EntryID{Index: m.PrevLog.Index - 1}
		}
		r.sendWhenDurable(from, Message{Type: AppendEntriesResponse, Term: r.currentTerm, Success: false,
			PrevLog: m.PrevLog, Conflict: conflict, Round: m.Round, Data: m.Data}, out)
		return
	}
	es := m.Entries
	for len(es) > 0 && r.hasEntry(es[0].ID) {
		es = es[1:]
	}
	if len(es) > 0 {
		// Truncate the log only if an entry conflicts. The log may be longer than the message just because
		// the message was delayed.
		before := r.entryID(es[0].ID.Index - 1)
		if before != r.log.Last() {
			r.truncate(before, out)
			r.discardChanges(now, out)
		}
		r.write(before, r.log.Append(es...), out)
		if r.recordChanges(es) {
			r.useConfiguration(now, out)
		}
	}
	if len(m.Entries) == 0 {
		r.ackHeartbeatEarly(from, m, out)
	}
	lastNew := m.PrevLog.Index + uint64(len(m.Entries))
	r.sendWhenDurable(from, Message{Type: AppendEntriesResponse, Term: r.currentTerm, Success: true,
		MatchIndex: lastNew, Round: m.Round, Data: m.Data}, out)
	// Do not commit beyond the message's last entry. The rest of the log may differ from the leader's log
	// (figure 2).
	r.commit(min(m.LeaderCommit, lastNew), out)
	if r.cfg.CaughtUp && r.delivered >= m.LeaderCommit && r.isActive() {
		r.inContactUntil = now + r.cfg.MaxStale
	}
}

// ackHeartbeatEarly answers a heartbeat at once if the response to an earlier heartbeat still waits for the
// disk. Otherwise the leader would treat a follower with a slow disk as failed.
//
// The answer is a rejection of position 0. The leader ignores this rejection, because all logs agree at
// position 0. The leader learns only that this server follows it.
func (r *Replica) ackHeartbeatEarly(leader protocols.NodeID, m *Message, out *Output) {
	r.saveRegisters(out)
	if r.persisted < r.heartbeatSeq && r.registersSeq <= r.persisted {
		out.Send(leader, Message{Type: AppendEntriesResponse, Term: r.currentTerm, Success: false, Round: m.Round, Data: m.Data})
	}
	r.heartbeatSeq = r.seq
}
