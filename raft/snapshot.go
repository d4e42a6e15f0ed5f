package raft

import "raftzab/protocols"

// maxSilentHeartbeats is the number of heartbeat intervals that a leader waits for a follower that does not
// respond. During this time the leader keeps the snapshot and the entries that the follower needs.
const maxSilentHeartbeats = 10

// maxRetainedEntries limits the additional entries that a leader keeps for lagging followers that still
// respond.
const maxRetainedEntries = 1 << 20

// Compact records that the state machine has saved a snapshot (§7). The log keeps some entries from before
// the snapshot. Sending them to a slightly lagging follower costs less than sending the snapshot.
func (r *Replica) Compact(now protocols.Time, s protocols.Snapshot, out *Output) {
	if r.snapshot.At.Less(s.At) { // ignore s if the leader has sent a newer snapshot
		r.localSnapshot = s
		r.compact(now)
	}
	r.setWake(out)
}

// compact switches to the state machine's latest snapshot, and discards the entries that are no longer
// needed. It does nothing while a follower is receiving the current snapshot.
func (r *Replica) compact(now protocols.Time) {
	if r.role == protocols.Leader {
		for i := range r.progress {
			p := &r.progress[i]
			if p.isInstalling() && r.isSilent(p, now) {
				p.becomeProbe()
			}
			if p.isInstalling() {
				return
			}
		}
	}
	if r.snapshot.At.Less(r.localSnapshot.At) {
		r.snapshot = r.localSnapshot
		r.compactChanges()
	}
	if at, base := r.snapshot.At.Index, r.log.Base().Index; at > base+r.cfg.Trailing {
		if last := r.compactionLimit(now, at-r.cfg.Trailing); last > base {
			r.log.Compact(r.entryID(last))
		}
	}
}

// compactionLimit returns the last log index that compaction may discard. The result is at most the argument
// index.
//
// A leader keeps the entries that responsive followers lack, up to maxRetainedEntries. Otherwise, under
// constant load, a follower would need a new snapshot as soon as it had installed the previous one.
func (r *Replica) compactionLimit(now protocols.Time, index uint64) uint64 {
	if r.role != protocols.Leader {
		return index
	}
	least := index - min(index, maxRetainedEntries)
	for i := range r.progress {
		if p := &r.progress[i]; p != r.self && !r.isSilent(p, now) {
			has := p.matchIndex
			if has == 0 { // the follower has not acknowledged any entry yet
				has = p.nextIndex - 1
			}
			index = min(index, max(has, least))
		}
	}
	return index
}

// isSilent reports whether p has not responded for more than maxSilentHeartbeats heartbeat intervals.
func (r *Replica) isSilent(p *progress, now protocols.Time) bool {
	return now-p.heardAt > maxSilentHeartbeats*r.cfg.Heartbeat
}

// --- leader

// sendSnapshot starts to send the snapshot to p.
func (r *Replica) sendSnapshot(p *progress, out *Output) {
	p.becomeProbe() // the follower cannot use any entries in flight
	first := r.firstChunkSize()
	p.installing, p.snapshotProgress = r.snapshot, &snapshotProgress{window: first, chunkSize: first}
	r.sendChunks(p, out)
}

// firstChunkSize returns the size of the first chunk. The chunk is small, because the speed of the link is
// unknown. At 1 Mbit/s, 16 KiB take 130 ms.
func (r *Replica) firstChunkSize() uint64 { return min(16<<10, r.cfg.ChunkSize) }

// sendChunks sends chunks of the snapshot until the window of bytes in flight is full. It starts at p.offset.
func (r *Replica) sendChunks(p *progress, out *Output) {
	for p.offset < p.installing.Size && p.offset-p.received < min(p.window, maxInflightBytes) {
		left := p.installing.Size - p.offset
		c := protocols.Chunk{At: p.installing.At, Offset: p.offset, Length: min(left, p.chunkSize)}
		out.Send(p.id, Message{Type: InstallSnapshot, Term: r.currentTerm, Round: r.round, Snapshot: c, Done: c.Length == left, Members: r.inSnapshot})
		p.offset += c.Length
	}
}

// adaptChunks adapts the window and the chunk size to the link. The window doubles with each round trip, as
// in TCP's slow start.
//
// Chunks grow up to Config.ChunkSize while the follower confirms them before the next heartbeat. They shrink
// if a confirmation takes more than one heartbeat interval. On a slow link, a large chunk would delay the
// heartbeats, and the follower would start an election.
func (r *Replica) adaptChunks(p *progress, offset, round uint64) {
	if offset > p.received {
		p.window += offset - p.received
	}
	switch {
	case round == r.round: // there was no heartbeat since the chunk was sent
		p.chunkSize = min(2*p.chunkSize, r.cfg.ChunkSize)
	case round+1 < r.round:
		p.chunkSize = max(p.chunkSize/2, r.firstChunkSize())
	}
}

// resendLostChunks detects lost chunks and sends them again. The follower responds to messages in order.
// Suppose that it answers a heartbeat but has not confirmed an earlier chunk. Then that chunk or its
// confirmation was lost. Such a loss happens only with datagrams.
func (r *Replica) resendLostChunks(p *progress, round uint64, out *Output) {
	if !p.isInstalling() || p.checkRound == 0 || round < p.checkRound {
		return
	}
	p.checkRound = 0
	if p.received < p.checkOffset {
		p.offset, p.window = p.received, max(p.window/2, p.chunkSize)
		r.sendChunks(p, out)
	}
}

// handleInstallSnapshotResponse sends the next chunks, or the entries after the snapshot.
func (r *Replica) handleInstallSnapshotResponse(now protocols.Time, p *progress, m *Message, out *Output) {
	if r.role != protocols.Leader || m.Term != r.currentTerm {
		return
	}
	p.recordResponse(now, m.Round)
	switch has := m.Snapshot; {
	case m.Success:
		p.recordSuccess(m.MatchIndex)
		r.tryToCommit(p, out)
		r.replicate(p, out)
		r.maybeSendTimeoutNow(out)
	case p.isInstalling() && has.At == p.installing.At && has.Offset <= p.installing.Size:
		r.adaptChunks(p, has.Offset, m.Round)
		p.received, p.offset = has.Offset, max(p.offset, has.Offset) // p.received decreases if the follower starts over
		r.sendChunks(p, out)
	}
	r.sendCommitNotices(out)
	r.confirmRounds(now, out)
}

// --- follower

// handleInstallSnapshot processes one chunk (figure 13). The driver has already stored the chunk's content,
// so the replica only counts the bytes.
func (r *Replica) handleInstallSnapshot(now protocols.Time, from protocols.NodeID, m *Message, out *Output) {
	if m.Term < r.currentTerm {
		r.sendWhenDurable(from, Message{Type: InstallSnapshotResponse, Term: r.currentTerm, Success: false, Round: m.Round}, out)
		return
	}
	r.followLeader(now, from, out)
	at := m.Snapshot.At
	if at.Index <= r.commitIndex || r.hasEntry(at) {
		// The follower already has all entries of the snapshot, and commits them. The result is the same as
		// in figure 13, step 6, which loads the snapshot and keeps the later entries.
		r.commit(at.Index, out)
		r.sendWhenDurable(from, Message{Type: InstallSnapshotResponse, Term: r.currentTerm, Success: true, MatchIndex: at.Index, Round: m.Round}, out)
		return
	}
	if r.incoming.At != at {
		r.incoming = protocols.Chunk{At: at}
	}
	if m.Snapshot.Offset == r.incoming.Length {
		r.incoming.Length += m.Snapshot.Length
		if m.Done {
			r.installConfiguration(m.Members, now, out)
			r.installSnapshot(protocols.Snapshot{At: at, Size: r.incoming.Length}, out)
			r.sendWhenDurable(from, Message{Type: InstallSnapshotResponse, Term: r.currentTerm, Success: true,
				MatchIndex: at.Index, Snapshot: protocols.Chunk{At: at}, Round: m.Round}, out)
			return
		}
	}
	r.sendWhenDurable(from, Message{Type: InstallSnapshotResponse, Term: r.currentTerm, Success: false,
		Snapshot: protocols.Chunk{At: at, Offset: r.incoming.Length}, Round: m.Round}, out)
}

// installSnapshot replaces the whole log with a snapshot (figure 13, step 7). The state machine receives
// nothing until the snapshot is durable; see restore.
func (r *Replica) installSnapshot(s protocols.Snapshot, out *Output) {
	if s.At.Less(r.log.Last()) {
		out.Emit(protocols.Event{Kind: protocols.LogTruncated, At: s.At})
	}
	r.snapshot, r.incoming = s, protocols.Chunk{}
	r.log = protocols.NewLog(protocols.Recovered{Base: s.At})
	r.write(s.At, nil, out)
	r.restoreSeq, r.commitIndex = r.seq, s.At.Index
	out.Emit(protocols.Event{Kind: protocols.CommitAdvanced, At: s.At})
}

// restore passes an installed snapshot to the state machine once the snapshot is durable. It then delivers
// the committed entries after the snapshot.
func (r *Replica) restore(out *Output) {
	if r.restoreSeq == 0 || r.restoreSeq > r.persisted {
		return
	}
	out.Restore = r.snapshot.At
	r.restoreSeq, r.delivered = 0, r.snapshot.At.Index
	r.deliver(out)
}
