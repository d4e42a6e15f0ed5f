package raft

import "raftzab/protocols"

// Limits in bytes, besides those in entries and messages of Config. They matter where
// commands are large or links are slow. A follower hears nothing of its leader while a
// message is on the link, so a message must be short against an election timeout: this
// one takes 0.3 ms at 1 Gbit/s, and 90 ms at 3 Mbit/s. A single entry may be larger.
const (
	maxBytes    = 32 << 10 // entries in one AppendEntries
	maxUnderway = 4 << 20  // under way to one server, after which no further message is sent
)

// --- the leader

// appendOwn gives the commands the next places of the log, and sends them to
// the followers while the own disk is at work.
func (r *Replica) appendOwn(commands []protocols.Command, out *Output) {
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
	r.write(before, r.after(before.Index), out)
	r.underway = append(r.underway, mark{r.seq, r.log.Last().Index})
	for i := range r.members {
		r.replicate(&r.members[i], out)
	}
}

// replicate sends p what it has not been sent, as far as its window allows; what
// gathers behind a full window goes together when there is room.
func (r *Replica) replicate(p *progress, out *Output) {
	for p != r.self && !p.probing && !p.isInstalling() && p.nextIndex <= r.log.Last().Index &&
		(len(p.window) < r.cfg.Window && p.underway < maxUnderway || p.nextIndex <= r.log.Base().Index) {
		if es, bytes := r.sendEntries(p, out); len(es) > 0 {
			p.sent(es[len(es)-1].ID.Index, bytes)
		}
	}
}

// sendEntries sends what comes at p's nextIndex; where the log no longer has it,
// a snapshot instead (§7), and returns no entries.
func (r *Replica) sendEntries(p *progress, out *Output) (es []protocols.Entry, bytes int) {
	if p.nextIndex <= r.log.Base().Index {
		r.install(p, out)
		return nil, 0
	}
	es = r.after(p.nextIndex - 1)
	n := 0
	for ; n < len(es) && n < r.cfg.MaxEntries; n++ {
		more := entrySize + int(es[n].Command.Size)
		if n > 0 && bytes+more > maxBytes {
			break
		}
		bytes += more
	}
	es = es[:n:n]
	r.sendAppendEntries(p, es, out)
	return es, bytes
}

// heartbeat sends every follower an AppendEntries without entries, at the end
// of what it has been sent: it keeps the office (§5.2), tells commitIndex, and
// finds out what was lost on the way.
func (r *Replica) heartbeat(now protocols.Time, out *Output) {
	r.heartbeatAt = now + r.cfg.Heartbeat
	r.compact(now)
	r.ask(now)
	for i := range r.members {
		if p := &r.members[i]; p != r.self {
			r.sendAppendEntries(p, nil, out)
			if p.isInstalling() && p.checkRound == 0 {
				p.checkRound, p.checkOffset = r.round, p.offset
			}
		}
	}
	r.confirm(now, out)
}

// sendAppendEntries sends es, which come at p's nextIndex. The leader's own
// disk need not have them: it promises nothing with them. Where only a snapshot
// helps, it asks nothing of the follower's log: every log agrees up to index 0.
func (r *Replica) sendAppendEntries(p *progress, es []protocols.Entry, out *Output) {
	m := out.Compose(p.id)
	m.Type, m.Term, m.Round = AppendEntries, r.currentTerm, r.round
	m.Entries, m.Data = es, holdsCommands(es)
	m.LeaderCommit, p.told = r.commitIndex, r.commitIndex
	if !p.isInstalling() && p.nextIndex > r.log.Base().Index {
		m.PrevLog = r.entryID(p.nextIndex - 1)
	}
}

// appendEntriesResponse takes in what a follower has, and sends what it has not.
func (r *Replica) appendEntriesResponse(now protocols.Time, p *progress, m *Message, out *Output) {
	if r.role != protocols.Leader || m.Term != r.currentTerm {
		return
	}
	p.responded(now, m.Round)
	switch {
	case m.Success:
		r.checkChunks(p, m.Round, out)
		p.succeeded(m.MatchIndex)
		r.advance(p, out)
		r.replicate(p, out)
		r.handOver(out)
	case !p.isInstalling() && !p.stale(m.PrevLog.Index):
		// §5.3: "After a rejection, the leader decrements nextIndex and retries the
		// AppendEntries RPC", by one, or by a term at a time, as the end of the
		// section suggests.
		share := m.Conflict
		if r.cfg.Backtrack == BacktrackTerm {
			share = r.mayShare(m.Conflict)
		} else if p.matchIndex > 0 { // where the logs agree is known: what came behind it was lost, or overtaken
			share.Index = p.matchIndex
		}
		if p.refused(share.Index) {
			r.sendEntries(p, out)
		}
	}
	r.notify(out)
	r.confirm(now, out)
}

// advance moves commitIndex to what a majority holds durably. §5.4.2: "only log
// entries from the leader's current term are committed by counting replicas";
// earlier ones go with them. Only p's matchIndex has changed.
func (r *Replica) advance(p *progress, out *Output) {
	if p.matchIndex <= r.commitIndex {
		return
	}
	index := r.reached(func(p *progress) uint64 { return p.matchIndex })
	if index <= r.commitIndex || r.entryID(index).Epoch != r.currentTerm {
		return
	}
	activated := !r.active()
	r.commit(index, out)
	if activated {
		out.Emit(protocols.Event{Kind: protocols.Activated, Epoch: r.currentTerm})
	}
}

// notify tells the followers at once of what is committed, where that is wanted:
// those that answer and have not heard of it.
func (r *Replica) notify(out *Output) {
	if r.cfg.CommitNotice != NoticeEager || r.role != protocols.Leader {
		return
	}
	for i := range r.members {
		if p := &r.members[i]; p != r.self && !p.probing && !p.isInstalling() && p.told < r.commitIndex {
			r.sendAppendEntries(p, nil, out)
		}
	}
}

// --- the follower

// appendEntries takes in the entries of the current leader (§5.3, figure 2).
func (r *Replica) appendEntries(now protocols.Time, from protocols.NodeID, m *Message, out *Output) {
	if m.Term < r.currentTerm {
		r.respond(m, r.promised(from, out))
		return
	}
	r.follow(now, from, out)

	// The consistency check: "If the follower does not find an entry in its log
	// with the same index and term, then it refuses the new entries."
	if !r.holds(m.PrevLog) {
		reply := r.respond(m, r.promised(from, out))
		reply.PrevLog = m.PrevLog
		if reply.Conflict = r.mayShare(m.PrevLog); r.cfg.Backtrack == BacktrackOne {
			reply.Conflict = protocols.EntryID{Index: m.PrevLog.Index - 1}
		}
		return
	}
	es := m.Entries
	for len(es) > 0 && r.holds(es[0].ID) {
		es = es[1:]
	}
	if len(es) > 0 {
		// Only an entry that differs shows that what is here is wrong. A shorter
		// message may be an old one.
		before := r.entryID(es[0].ID.Index - 1)
		if before != r.log.Last() {
			r.truncate(before, out)
		}
		r.write(before, r.log.Append(es...), out)
	}
	if len(m.Entries) == 0 {
		r.showLife(from, m, out)
	}
	reply := r.respond(m, r.promised(from, out))
	reply.Success, reply.MatchIndex = true, m.PrevLog.Index+uint64(len(m.Entries))
	// What lies behind the last new entry is not known to agree (figure 2).
	r.commit(min(m.LeaderCommit, reply.MatchIndex), out)
}

// respond makes reply a response to the AppendEntries m: so far, a rejection.
func (r *Replica) respond(m, reply *Message) *Message {
	reply.Type, reply.Term, reply.Round, reply.Data = AppendEntriesResponse, r.currentTerm, m.Round, m.Data
	return reply
}

// showLife answers a heartbeat at once if the response to an earlier one still waits
// for the disk: a slow disk is no reason to take its server for dead. The answer
// rejects position 0, where all logs agree. So it says nothing of the log, and the
// leader learns only that this server follows it.
func (r *Replica) showLife(leader protocols.NodeID, m *Message, out *Output) {
	r.save(out)
	if r.persisted < r.owed && r.saving <= r.persisted {
		r.respond(m, out.Compose(leader))
	}
	r.owed = r.seq
}
