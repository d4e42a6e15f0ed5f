package zab

import (
	"fmt"
	"testing"

	"raftzab/protocols"
)

// compactedDisk returns a disk with a snapshot at 1.4. Its log has the entries after 1.3.
func compactedDisk() protocols.Recovered {
	d := newDisk(2, 2, zx(1, 6), zx(2, 2))
	d.Snapshot, d.Base, d.Entries = protocols.Snapshot{At: zx(1, 4), Size: 10}, zx(1, 3), d.Entries[3:]
	return d
}

// This test is like TestChooseSync, but the leader's log is compacted. A learner that lacks compacted entries
// needs the snapshot.
func TestChooseSyncAboveABase(t *testing.T) {
	for _, c := range []struct {
		p    Zxid
		want string
	}{
		{zx(2, 2), "Diff DIFF 2.2, then from 5"},
		{zx(1, 4), "Diff DIFF 2.2, then from 1"},
		{zx(1, 3), "Diff DIFF 2.2, then from 0"}, // the learner's log ends at the leader's base
		{zx(2, 0), "Diff DIFF 2.2, then from 3"}, // the learner's epoch has no transaction
		{zx(1, 2), "Snap SNAP 1.4, then from 1"},
		{zx(0, 0), "Snap SNAP 1.4, then from 1"},
		{zx(1, 0), "Snap SNAP 1.4, then from 1"}, // an epoch without transactions, before the base
		{zx(1, 9), "Snap SNAP 1.4, then from 1"}, // the leader lacks 1.9, and its next entry is of a later epoch
		{zx(2, 3), "Trunc TRUNC 2.2, then from 5"},
	} {
		s := newSolo(t, 1, 3, compactedDisk(), nil)
		how, header, from := s.r.chooseSync(c.p, 5)
		if got := fmt.Sprintf("%v %v, then from %d", how, header, from); got != c.want {
			t.Errorf("%v: %s, want %s", c.p, got, c.want)
		}
		if how == protocols.Snap && header.Chunk() != (protocols.Chunk{At: zx(1, 4), Length: 10}) {
			t.Errorf("%v: the chunk is %v", c.p, header.Chunk())
		}
	}
}

// A server starts from its snapshot. The snapshot's entries count as committed. The server delivers only the
// later entries of its log.
func TestRecoveryFromASnapshot(t *testing.T) {
	s := newServingFollower(t, compactedDisk(), 3)
	if s.r.committed != zx(2, 2) || len(s.done) != 4 || s.done[0].ID != zx(1, 5) {
		t.Errorf("delivered %v: %v", s.done, s.r)
	}
}

// Compaction keeps CommittedLog entries from before the snapshot. The next write removes the older entries
// from the disk.
func TestCompactKeepsTheCommittedLog(t *testing.T) {
	for keep, want := range map[int]Zxid{0: zx(2, 1), 1: zx(1, 6), 4: zx(1, 3), 6: zx(1, 1), 7: {}, 500: {}} {
		s := newSolo(t, 3, 3, newDisk(2, 2, zx(1, 6), zx(2, 2)), func(c *Config) { c.FinalizeWait, c.CommittedLog = 0, keep })
		s.receive(1, looking(1, s.r.proposedVote))
		s.fromLearner(1, Message{Type: FollowerInfo}, Message{Type: AckEpoch}, Message{Type: AckNewLeader})
		s.writes = nil
		s.call(func(r *Replica) { r.Compact(s.now, protocols.Snapshot{At: zx(2, 1), Size: 5}, &s.out) })
		s.propose(1)
		w := s.writes[len(s.writes)-1]
		if w.Snapshot != zx(2, 1) || w.Base != want || w.After != zx(2, 2) || w.Entries[0].ID != zx(3, 1) {
			t.Errorf("keep %d: %+v, want the base %v", keep, w, want)
		}
	}
}

// Compact ignores a snapshot that is not newer than the current snapshot.
func TestCompactOnlyGoesForward(t *testing.T) {
	s := newServingFollower(t, compactedDisk(), 3)
	s.call(func(r *Replica) { r.Compact(s.now, protocols.Snapshot{At: zx(1, 4), Size: 99}, &s.out) })
	if s.r.snapshot.Size != 10 {
		t.Errorf("snapshot after a Compact that does not go forward = %+v, want the previous one of size 10",
			s.r.snapshot)
	}
}

// newLearnerInSnap returns a learner whose log ends at 1.1. The learner has received a SNAP at 2.3 and the
// later entries, but not yet NEWLEADER for epoch 4.
func newLearnerInSnap(t *testing.T) *solo {
	s := newLearner(t, newDisk(1, 1, zx(1, 1)))
	s.fromLeader(Message{Type: LeaderInfo, Zxid: zx(4, 0)}, Message{Type: Snap, Zxid: zx(2, 3), SnapshotSize: 7})
	for _, z := range []Zxid{zx(2, 4), zx(3, 1)} {
		s.fromLeader(Message{Type: Proposal, Zxid: z, Command: command(9)}, Message{Type: Commit, Zxid: z})
	}
	s.writes = nil
	return s
}

// A snapshot that is newer than the learner's state replaces the log (Learner.syncWithLeader). One write
// stores the snapshot and the later entries, and a second write stores the epoch. The state machine gets the
// snapshot when it is durable (ZOOKEEPER-3642), and the entries at UPTODATE.
func TestSnapReplacesAnOlderState(t *testing.T) {
	s := newLearnerInSnap(t)
	s.slowDisk = true
	s.fromLeader(Message{Type: NewLeader, Zxid: zx(4, 0)})
	if len(s.writes) != 2 {
		t.Fatalf("writes %+v", s.writes)
	}
	if w := s.writes[0]; w.Snapshot != zx(2, 3) || w.Base != zx(2, 3) || w.After != zx(2, 3) || len(w.Entries) != 2 || w.Registers[1] != 1 {
		t.Errorf("the first write is %+v", w)
	}
	if w := s.writes[1]; w.Registers[1] != 4 || w.Snapshot != zx(2, 3) || w.After != zx(3, 1) {
		t.Errorf("the second write is %+v", w)
	}
	if len(s.restored) != 0 || s.count(protocols.LogTruncated) != 0 {
		t.Errorf("restored %v before it is durable", s.restored)
	}
	s.takeSent()
	s.persisted(s.writes[0].Seq - 1)
	if len(s.restored) != 0 {
		t.Errorf("restored %v with an earlier write", s.restored)
	}
	s.persisted(s.writes[0].Seq)
	s.expectSent("the history alone is durable")
	if fmt.Sprint(s.restored) != "[2.3]" || len(s.done) != 0 {
		t.Errorf("restored %v, delivered %v", s.restored, s.done)
	}
	s.persisted(s.writes[1].Seq)
	s.expectSent("all is durable", "3: ACK-NEWLEADER epoch 4")
	s.slowDisk = false
	s.fromLeader(Message{Type: UpToDate})
	if len(s.done) != 2 || s.done[0].ID != zx(2, 4) || len(s.restored) != 1 {
		t.Errorf("delivered %v, restored %v", s.done, s.restored)
	}
}

// If the connection closes before NEWLEADER, the SNAP changes nothing. If it closes after NEWLEADER, the
// write continues. The learner's next vote waits for this write and names the new last zxid
// (Learner.shutdown).
func TestSnapBrokenOff(t *testing.T) {
	s := newLearnerInSnap(t)
	s.fromLeader(Message{Type: Close})
	if s.r.history.Last() != zx(1, 1) || len(s.restored) != 0 || len(s.writes) != 0 {
		t.Errorf("before NEWLEADER: %v, writes %v", s.r, s.writes)
	}
	s = newLearnerInSnap(t)
	s.slowDisk = true
	s.fromLeader(Message{Type: NewLeader, Zxid: zx(4, 0)})
	s.takeSent()
	s.fromLeader(Message{Type: Close})
	s.expectSent("while it is under way")
	s.slowDisk = false
	s.persisted(s.r.seq)
	if sent := s.takeSent(); len(sent) != 2 || sent[0] != "2: NOTIFICATION round 8: LOOKING votes for 1 (epoch 4, zxid 3.1)" {
		t.Errorf("sent %q", sent)
	}
	if fmt.Sprint(s.restored) != "[2.3]" || len(s.done) != 0 {
		t.Errorf("restored %v, delivered %v", s.restored, s.done)
	}
}

// The leader's snapshot is older than the learner's state. The leader also sends entries that the learner has
// compacted. The learner skips them, because its own snapshot contains them.
func TestSnapOlderThanACompactedState(t *testing.T) {
	s := newServingFollower(t, compactedDisk(), 3)
	s.fromLeader(Message{Type: Close})
	s.followAgain()
	s.fromLeader(Message{Type: LeaderInfo, Zxid: zx(4, 0)}, Message{Type: Snap, Zxid: zx(1, 1), SnapshotSize: 7})
	for _, z := range []Zxid{zx(1, 2), zx(1, 3), zx(1, 4), zx(1, 5), zx(1, 6), zx(2, 1), zx(2, 2), zx(3, 1)} {
		s.fromLeader(Message{Type: Proposal, Zxid: z, Command: command(9)}, Message{Type: Commit, Zxid: z})
	}
	s.writes, s.done = nil, nil
	s.fromLeader(Message{Type: NewLeader, Zxid: zx(4, 0)}, Message{Type: UpToDate})
	if w := s.writes[0]; w.Snapshot != zx(1, 4) || w.After != zx(2, 2) || len(w.Entries) != 1 || len(s.restored) != 0 {
		t.Errorf("writes %+v, restored %v", s.writes, s.restored)
	}
	if len(s.done) != 1 || s.done[0].ID != zx(3, 1) {
		t.Errorf("delivered %v", s.done)
	}
}

// A snapshot replaces entries that the leader does not have. The learner then emits LogTruncated.
func TestSnapEmitsLogTruncated(t *testing.T) {
	s := newLearner(t, newDisk(3, 3, zx(1, 1), zx(3, 2)))
	s.fromLeader(Message{Type: LeaderInfo, Zxid: zx(4, 0)}, Message{Type: Snap, Zxid: zx(2, 3), SnapshotSize: 7}, Message{Type: NewLeader, Zxid: zx(4, 0)})
	if s.count(protocols.LogTruncated) != 1 || s.r.history.Last() != zx(2, 3) {
		t.Errorf("after SNAP: %d LogTruncated events; %v; want 1 event and the last zxid 2.3",
			s.count(protocols.LogTruncated), s.r)
	}
}
