package raft

import (
	"fmt"

	"raftzab/protocols"
)

// A pendingWrite is a disk write that is not yet durable. It has the sequence number of the write, and the
// index of the last entry in the write.
type pendingWrite struct{ seq, last uint64 }

// In Raft, an entry's index is its position in the log, counted from 1. Only the functions below rely on this
// numbering. The log's base is the last entry that compaction has removed. All entries up to the base are
// committed, and the snapshot contains them.

// countUpTo returns the number of entries in the log up to and including index.
func (r *Replica) countUpTo(index uint64) int { return int(index - r.log.Base().Index) }

// entryID returns the term and index of the entry at index. The index must not be before the log's base.
func (r *Replica) entryID(index uint64) protocols.EntryID {
	if index == r.log.Base().Index {
		return r.log.Base()
	}
	return r.log.At(r.countUpTo(index) - 1).ID
}

// hasEntry reports whether the log has an entry with the index and term of id. An entry before the base
// always matches: it is committed, so every later leader has the same entry.
func (r *Replica) hasEntry(id protocols.EntryID) bool {
	return id == r.log.Last() || id.Index < r.log.Base().Index || id.Index <= r.log.Last().Index && r.entryID(id.Index) == id
}

// entriesAfter returns the entries after index.
func (r *Replica) entriesAfter(index uint64) []protocols.Entry {
	return r.log.Slice(r.countUpTo(index), r.log.Len())
}

// lastPossibleMatch returns the last position at which this log may agree with another log that ends at id.
// Terms never decrease along a log. So the result is the last position that is not greater than id.
//
// If id is before the base, compaction has removed the entries to compare. The other log cannot contain the
// base entry, even if it is longer. So the result is before the base.
func (r *Replica) lastPossibleMatch(id protocols.EntryID) protocols.EntryID {
	if b := r.log.Base(); id.Less(b) {
		return protocols.EntryID{Epoch: id.Epoch, Index: min(id.Index, b.Index-1)}
	}
	n, _ := r.log.UpTo(id)
	return r.entryID(r.log.Base().Index + uint64(n))
}

// write asks the driver to persist the registers, the snapshot and the log. The argument after names the last
// entry that the log on disk keeps. The entries es are appended there.
func (r *Replica) write(after protocols.EntryID, es []protocols.Entry, out *Output) {
	r.seq++
	if r.unsaved {
		r.unsaved, r.registersSeq = false, r.seq
	}
	out.Writes = append(out.Writes, protocols.Write{})
	w := &out.Writes[len(out.Writes)-1]
	w.Seq, w.Registers[0], w.Registers[1] = r.seq, r.currentTerm, uint64(r.votedFor)
	w.Registers[2] = uint64(r.inSnapshot)
	w.Snapshot, w.Base, w.After, w.Entries = r.snapshot.At, r.log.Base(), after, es
}

// saveRegisters writes currentTerm and votedFor if they have changed since the last write.
func (r *Replica) saveRegisters(out *Output) {
	if r.unsaved {
		r.writeRegisters(out)
	}
}

// writeRegisters writes currentTerm and votedFor.
func (r *Replica) writeRegisters(out *Output) { r.write(r.log.Last(), nil, out) }

// sendWhenDurable sends m as soon as the registers and all earlier writes are durable. Figure 2 requires that
// a server writes its persistent state to disk before it responds to an RPC. RequestVote also waits, because
// it implies the candidate's vote for itself.
func (r *Replica) sendWhenDurable(to protocols.NodeID, m Message, out *Output) {
	r.saveRegisters(out)
	if r.persisted == r.seq {
		out.Send(to, m)
	} else {
		r.held.Hold(r.seq, to, m)
	}
}

// truncate removes the entries after id, which conflict with the leader's log.
func (r *Replica) truncate(id protocols.EntryID, out *Output) {
	if id.Index < r.commitIndex {
		panic(fmt.Sprintf("raft: truncates a committed entry, to %v: %v", id, r))
	}
	r.log.Truncate(id)
	out.Emit(protocols.Event{Kind: protocols.LogTruncated, At: id})
}

// commit advances commitIndex to index and delivers the newly committed entries.
func (r *Replica) commit(index uint64, out *Output) {
	if index <= r.commitIndex {
		return
	}
	r.commitIndex = index
	r.deliver(out)
	out.Emit(protocols.Event{Kind: protocols.CommitAdvanced, At: r.entryID(index)})
}

// deliver passes the committed entries to the state machine. It delivers nothing while an installed snapshot
// is not yet durable.
func (r *Replica) deliver(out *Output) {
	if r.restoreSeq == 0 && r.delivered < r.commitIndex {
		out.Committed = protocols.AppendDelivered(out.Committed, r.log.Slice(r.countUpTo(r.delivered), r.countUpTo(r.commitIndex)))
		r.delivered = r.commitIndex
	}
}
