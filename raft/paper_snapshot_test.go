package raft

import (
	"testing"

	"raftzab/protocols"
)

// withSmallChunks splits each snapshot into three chunks of 40, 40 and 20 bytes. It also makes the log keep
// no entries from before the snapshot.
func withSmallChunks(c *Config) { c.ChunkSize, c.Trailing = 40, 0 }

// chunkMessage returns an InstallSnapshot message with a part of the snapshot at id.
func chunkMessage(term uint64, id protocols.EntryID, offset, length uint64) Message {
	return Message{Type: InstallSnapshot, Term: term, Snapshot: protocols.Chunk{At: id, Offset: offset, Length: length}, Done: offset+length == snapshotSize}
}

// newLaggingEnsemble returns an ensemble in which server 3 lacks entries that the leader, server 1, has
// compacted. The leader's first snapshot chunk is in flight. The leader's log holds only the entry 1.6.
func newLaggingEnsemble(t *testing.T, edit func(*Config)) *ensemble {
	e := newEnsembleWith(t, 3, func(c *Config) { withSmallChunks(c); edit(c) })
	e.elect(1)
	for v := range uint64(4) {
		e.propose(1, v)
		e.drop(to(3))
		e.settle()
	}
	e.markSilent(1, 3)
	e.compact(1)
	e.propose(1, 9)
	e.drop(to(3))
	e.settle()
	e.disconnect(1, 3)
	e.fireHeartbeat(1)
	for range 2 {
		e.deliver(between(1, 2))
		e.deliver(between(1, 3)) // this heartbeat does not test the follower's log
	}
	if ms := e.sentMessages(1, InstallSnapshot); len(ms) != 1 || len(e.packets) != 1 || ms[0].Snapshot.At != at(1, 5) {
		t.Fatalf("under way: %v", e.packets)
	}
	return e
}

// withDefaults is an option for newEnsembleWith that keeps the defaults.
func withDefaults(*Config) {}

// §7: "Each server takes snapshots independently, covering just the committed entries in its log." "Once a
// server completes writing a snapshot, it may delete all log entries up through the last included index, as
// well as any prior snapshot." The next write removes these entries from the disk. Recovery then starts from
// the snapshot.
func TestSnapshotReplacesThePrefixOfTheLog(t *testing.T) {
	e := newEnsembleWith(t, 3, withSmallChunks)
	e.elect(1)
	e.propose(1, 10, 11)
	e.settle()
	e.compact(1)
	s := e.at(1)
	if len(s.pending) != 0 || s.snapshot.At != at(1, 3) || s.log.Base() != at(1, 3) || s.log.Len() != 0 {
		t.Fatalf("%v, to write %v", s, s.pending)
	}
	e.propose(1, 12)
	if w := s.pending; len(w) != 1 || w[0].Snapshot != at(1, 3) || w[0].Base != at(1, 3) || w[0].After != at(1, 3) {
		t.Fatalf("pending writes after the compaction = %+v, want one with Snapshot, Base and After at 1.3", w)
	}
	e.settle()
	e.compact(1)
	e.propose(1, 13)
	e.settle()
	e.crash(1, 0)
	e.drop(all)
	e.restart(1)
	if s := e.at(1); s.snapshot.At != at(1, 4) || s.commitIndex != 4 || s.delivered != 4 || e.logTerms(1) != "1" || len(s.committed) != 0 {
		t.Fatalf("after the restart: %v; want snapshot 1.4, committed and delivered 4, one entry and no new delivery", s)
	}
	e.elect(1)
	if c := e.at(1).committed; len(c) != 2 || c[0].ID != at(1, 5) {
		t.Errorf("behind its snapshot it applies %v", c)
	}
}

// Unlike in the paper, the log keeps some entries from before the snapshot. An older or repeated snapshot
// discards no further entries.
func TestLogKeepsATailBelowTheSnapshot(t *testing.T) {
	e := newEnsembleWith(t, 3, func(c *Config) { c.Trailing = 3 })
	e.elect(1)
	s := e.at(1)
	for _, c := range []struct{ proposals, base uint64 }{{1, 0}, {1, 0}, {1, 1}, {5, 6}} {
		for range c.proposals {
			e.propose(1, 10)
		}
		e.settle()
		e.compact(1)
		if s.snapshot.At != s.log.Last() || s.log.Base().Index != c.base {
			t.Fatalf("want base %d: %v", c.base, s)
		}
	}
	for _, old := range []protocols.EntryID{at(1, 4), s.snapshot.At} {
		s.Compact(e.now, protocols.Snapshot{At: old, Size: snapshotSize}, &s.out)
		e.handleOutput(s)
		if s.snapshot.At != at(1, 9) || s.log.Base() != at(1, 6) {
			t.Errorf("after an older snapshot: %v", s)
		}
	}
}

// §7: last included index and term "are preserved to support the AppendEntries consistency check for the
// first log entry following the snapshot, since that entry needs a previous log index and term". Earlier
// entries are committed, so every leader has the same ones.
func TestConsistencyCheckAtTheBoundaryOfTheSnapshot(t *testing.T) {
	entries := func(term uint64, from, to uint64) (es []protocols.Entry) {
		for i := from; i <= to; i++ {
			es = append(es, protocols.Entry{ID: at(term, i)})
		}
		return es
	}
	for _, c := range []struct {
		name    string
		prev    protocols.EntryID
		entries []protocols.Entry
		success bool
		match   uint64
		log     string
	}{
		{"at the boundary", at(1, 3), entries(1, 4, 5), true, 5, "11"},
		{"another term at the boundary", at(2, 3), entries(2, 4, 4), false, 0, "1"},
		{"below", at(1, 1), entries(1, 2, 6), true, 6, "111"},
		{"all below", at(1, 1), entries(1, 2, 2), true, 2, "1"},
		{"from the beginning", at(0, 0), nil, true, 0, "1"},
		{"a conflict behind", at(1, 3), entries(2, 4, 5), true, 5, "22"},
		{"too far", at(1, 6), nil, false, 0, "1"},
	} {
		e := newEnsembleWith(t, 3, withSmallChunks)
		e.elect(2)
		e.propose(2, 10, 11)
		e.settle()
		e.fireHeartbeat(2)
		e.settle()
		e.compact(1)
		e.propose(2, 12) // entry 4 is not committed
		e.deliver(to(1))
		e.persist(1)
		e.drop(all)
		e.receive(1, 2, Message{Type: AppendEntries, Term: 1, PrevLog: c.prev, Entries: c.entries})
		e.persist(1)
		ms := e.sentMessages(1, AppendEntriesResponse)
		if len(ms) != 1 || ms[0].Success != c.success || ms[0].MatchIndex != c.match || e.logTerms(1) != c.log {
			t.Errorf("%s: %v, log %s", c.name, ms, e.logTerms(1))
		}
	}
}

// §7: the leader sends a snapshot "when the leader has already discarded the next log
// entry that it needs to send to a follower", and only then.
func TestLeaderSendsASnapshotOnlyWhereTheLogNoLongerReaches(t *testing.T) {
	for missed := range 6 {
		e := newEnsembleWith(t, 3, func(c *Config) { c.Trailing = 2 })
		e.elect(1)
		for i := range 6 {
			e.propose(1, 10)
			if 6-i <= missed {
				e.drop(to(3))
			}
			e.settle()
		}
		e.markSilent(1, 3)
		e.compact(1) // entries 6 and 7 are kept
		e.disconnect(1, 3)
		sent := 0
		e.fireHeartbeat(1)
		for range 6 {
			sent += len(e.sentMessages(1, InstallSnapshot))
			e.deliver(nil)
			e.persist(3)
		}
		if want := map[bool]int{true: 1}[missed > 2]; sent != want {
			t.Errorf("%d of 7 entries missed, 2 kept: %d snapshots sent", missed, sent)
		}
		if s := e.at(3); s.log.Last() != at(1, 7) || e.at(1).progressOf(3).matchIndex != 7 {
			t.Errorf("%d missed: %v", missed, s)
		}
	}
}

// A new leader does not know which entries a follower has. It searches back to the start of its own log, and
// then sends the snapshot.
func TestNewLeaderFindsThatOnlyASnapshotHelps(t *testing.T) {
	for _, b := range []Backtrack{BacktrackTerm, BacktrackOne} {
		for _, log := range [][]uint64{nil, {1, 1}, {1, 1, 1, 2, 2, 2}} {
			e := newEnsembleWith(t, 3, func(c *Config) { c.Trailing, c.Backtrack = 2, b }, []uint64{1, 1, 1, 1, 1, 3, 3}, []uint64{1, 1, 1, 1, 1, 3, 3}, log)
			e.crash(3, 0)
			e.elect(1)
			e.compact(1)
			e.propose(1, 10)
			e.settle()
			s := e.at(1)
			if s.log.Base() != at(3, 6) {
				t.Fatalf("log base after the compaction = %v, want 3.6", s.log.Base())
			}
			e.restart(3)
			s.progressOf(3).reset(s.log.Last().Index) // reset the progress, as a new leader does
			for range 2 {
				e.fireHeartbeat(1)
				e.settle()
			}
			if f := e.at(3); len(f.restored) != 1 || f.restored[0] != at(4, 8) || f.log.Last() != at(4, 9) || f.commitIndex != 9 {
				t.Errorf("backtrack %d, log %v: %v", b, log, f)
			}
		}
	}
}

// A follower that was down during the election has not responded when its stream breaks. The leader keeps its
// nextIndex, probes for the match, and sends the missing entries.
func TestFollowerThatWasAwayIsSentWhatItLacks(t *testing.T) {
	var log []uint64
	for range 20 {
		log = append(log, 1)
	}
	for _, trailing := range []uint64{1000, 4} {
		e := newEnsembleWith(t, 3, func(c *Config) { c.Trailing, c.MaxEntries = trailing, 4 }, log, log, log[:19])
		e.crash(3, 0)
		e.elect(1)
		e.disconnect(1, 3)
		e.propose(1, 10)
		e.settle()
		e.compact(1)
		e.restart(3)
		e.fireHeartbeat(1)
		entries := 0
		for range 10 {
			for _, l := range e.packets {
				if l.to == 3 {
					entries += len(l.m.Entries)
				}
			}
			e.deliver(nil)
			e.persist(3)
		}
		if f := e.at(3); entries != 3 || len(f.restored) > 0 || f.log.Last() != e.at(1).log.Last() {
			t.Errorf("trailing %d: 3 entries were missing, %d were sent, restored %v: %v", trailing, entries, f.restored, f)
		}
	}
}
