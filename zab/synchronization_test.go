package zab

import (
	"fmt"
	"testing"

	"raftzab/protocols"
)

// Each row is one case of chooseSync. The leader's log has 1.1 to 1.5 and 3.1 to 3.4. The field p is the
// learner's last zxid, and the field end is the number of committed entries.
func TestChooseSync(t *testing.T) {
	for _, c := range []struct {
		p    Zxid
		end  int
		want string
	}{
		{zx(3, 4), 9, "Diff DIFF 3.4, then from 9"},   // the learner has the whole log
		{zx(3, 2), 7, "Diff DIFF 3.2, then from 7"},   // the learner has all committed entries
		{zx(3, 3), 7, "Trunc TRUNC 3.2, then from 7"}, // the learner has an uncommitted entry
		{zx(4, 1), 9, "Trunc TRUNC 3.4, then from 9"}, // the learner is ahead of the whole log
		{zx(4, 0), 9, "Diff DIFF 3.4, then from 9"},   // (e, 0) is not a transaction, so nothing is truncated
		{zx(3, 1), 9, "Diff DIFF 3.4, then from 6"},   // the learner lags in the last epoch
		{zx(1, 2), 9, "Diff DIFF 3.4, then from 2"},   // the learner lags in an earlier epoch
		{zx(0, 0), 9, "Diff DIFF 3.4, then from 0"},   // the learner's log is empty
		{zx(2, 0), 9, "Diff DIFF 3.4, then from 5"},   // the learner's epoch has no transaction
		{zx(1, 7), 9, "Snap SNAP 0.0, then from 0"},   // the leader lacks 1.7, and its next entry is of a later epoch
		{zx(2, 3), 9, "Snap SNAP 0.0, then from 0"},   // the leader has no entry of epoch 2
		{zx(0, 0), 0, "Diff DIFF 0.0, then from 0"},   // nothing is committed
		{zx(1, 1), 0, "Trunc TRUNC 0.0, then from 0"}, // nothing is committed, but the learner has an entry
	} {
		s := newSolo(t, 1, 3, newDisk(3, 3, zx(1, 5), zx(3, 4)), nil)
		how, header, from := s.r.chooseSync(c.p, c.end)
		if got := fmt.Sprintf("%v %v, then from %d", how, header, from); got != c.want {
			t.Errorf("%v with %d committed: %s, want %s", c.p, c.end, got, c.want)
		}
	}
	// The leader's log has a gap within an epoch, which this package never produces. The learner must
	// truncate to the last shared entry.
	r := newSolo(t, 1, 3, newDisk(1, 1, zx(1, 5)), nil).r
	r.history = protocols.NewLog(protocols.Recovered{Entries: []Entry{{ID: zx(1, 1)}, {ID: zx(1, 4)}}})
	if how, header, from := r.chooseSync(zx(1, 2), 2); how != protocols.Trunc || header.Zxid != zx(1, 1) || from != 1 {
		t.Errorf("%v %v from %d", how, header, from)
	}
}

// A server that joins late first gets the history as PROPOSAL and COMMIT. Then it gets the uncommitted
// proposals, NEWLEADER, and all new proposals.
func TestLateJoinerGetsHistoryThenTheLiveStream(t *testing.T) {
	s := newEstablishedLeader(t, newDisk(1, 1, zx(1, 2)))
	s.propose(1)
	s.fromLearner(1, Message{Type: Ack, Zxid: zx(2, 1)})
	s.propose(2)
	s.fromLearner(2, Message{Type: FollowerInfo, Zxid: Zxid{Epoch: 1}})
	s.takeSent()
	s.fromLearner(2, Message{Type: AckEpoch, CurrentEpoch: 1, Zxid: zx(1, 1)})
	s.expectSent("synchronised", "2: DIFF 2.1",
		"2: PROPOSAL 1.2 of 1.102", "2: COMMIT 1.2", "2: PROPOSAL 2.1 of 1.1", "2: COMMIT 2.1", // the history
		"2: PROPOSAL 2.2 of 1.2", // the uncommitted proposal
		"2: NEWLEADER epoch 2")
	s.propose(3)
	s.fromLearner(1, Message{Type: Ack, Zxid: zx(2, 2)})
	s.expectSent("live", "1: PROPOSAL 2.3 of 1.3", "2: PROPOSAL 2.3 of 1.3", "1: COMMIT 2.2", "2: COMMIT 2.2")
	s.fromLearner(2, Message{Type: AckNewLeader})
	s.expectSent("level", "2: UPTODATE")
	s.fromLearner(2, Message{Type: AckNewLeader}) // a learner acknowledges again at UPTODATE
	s.expectSent("after it")
}

func TestActivationNeedsAQuorumAndTheOwnDisk(t *testing.T) {
	s := newLeaderElect(t, 5, newDisk(1, 1, zx(1, 2)))
	for id := NodeID(1); id <= 3; id++ {
		s.fromLearner(id, Message{Type: FollowerInfo, Zxid: Zxid{Epoch: 1}})
	}
	s.slowDisk = true
	for _, m := range []Message{{Type: AckEpoch, CurrentEpoch: 1, Zxid: zx(1, 2)}, {Type: AckNewLeader}} {
		for id := NodeID(1); id <= 3; id++ {
			s.fromLearner(id, m)
		}
	}
	if s.r.serving || len(s.done) > 0 {
		t.Fatal("active before its own epoch is durable")
	}
	s.takeSent()
	s.persisted(s.r.seq)
	s.expectSent("active", "1: UPTODATE", "2: UPTODATE", "3: UPTODATE")
	if !s.r.serving || len(s.done) != 2 || s.count(protocols.Activated) != 1 {
		t.Errorf("%v, %d delivered", s.r, len(s.done))
	}

	s = newLeaderElect(t, 5, protocols.Recovered{})
	for _, m := range []MessageType{FollowerInfo, AckEpoch} {
		for id := NodeID(1); id <= 3; id++ {
			s.fromLearner(id, Message{Type: m})
		}
	}
	s.fromLearner(1, Message{Type: AckNewLeader})
	if s.r.serving {
		t.Fatal("active with two of five")
	}
	s.fromLearner(3, Message{Type: AckNewLeader})
	if !s.r.serving {
		t.Error("not active with three of five")
	}
}

// A learner writes the history, then writes the epoch, and then acknowledges NEWLEADER (ZOOKEEPER-4643,
// 3911). It keeps uncommitted proposals, but neither logs nor acknowledges them before UPTODATE
// (ZOOKEEPER-4394, 4685).
func TestOrderAtNewLeader(t *testing.T) {
	s := newLearner(t, newDisk(1, 1, zx(1, 1)))
	s.fromLeader(Message{Type: LeaderInfo, Zxid: Zxid{Epoch: 2}}, Message{Type: Diff, Zxid: zx(2, 1)})
	s.takeSent()
	s.writes, s.slowDisk = nil, true
	s.fromLeader(
		Message{Type: Proposal, Zxid: zx(1, 2), Command: command(2)}, Message{Type: Commit, Zxid: zx(1, 2)},
		Message{Type: Proposal, Zxid: zx(2, 1), Command: command(3)}, Message{Type: Commit, Zxid: zx(2, 1)},
		Message{Type: Proposal, Zxid: zx(2, 2), Command: command(4)},
		Message{Type: Proposal, Zxid: zx(2, 3), Command: command(5)})
	if len(s.writes) != 0 {
		t.Fatalf("writes before NEWLEADER: %v", s.writes)
	}
	s.fromLeader(Message{Type: NewLeader, Zxid: Zxid{Epoch: 2}})
	if len(s.writes) != 2 {
		t.Fatalf("%d writes at NEWLEADER, want the history's and the epoch's", len(s.writes))
	}
	if w := s.writes[0]; w.Registers != (protocols.Registers{2, 1}) || w.After != zx(1, 1) || len(w.Entries) != 2 || w.Entries[1].ID != zx(2, 1) {
		t.Errorf("first write %+v, want the history under the old epoch", w)
	}
	if w := s.writes[1]; w.Registers != (protocols.Registers{2, 2}) || w.After != zx(2, 1) || len(w.Entries) != 0 {
		t.Errorf("second write %+v, want the new epoch", w)
	}
	s.persisted(s.r.seq - 1)
	s.expectSent("with only the history durable")
	s.persisted(s.r.seq)
	s.expectSent("with both durable", "3: ACK-NEWLEADER epoch 2")
	if len(s.done) != 0 {
		t.Error("delivered before UPTODATE")
	}

	// New proposals and COMMITs may arrive before UPTODATE.
	s.fromLeader(Message{Type: Commit, Zxid: zx(2, 2)}, Message{Type: Proposal, Zxid: zx(2, 4), Command: command(6)})
	if len(s.writes) != 2 || len(s.done) != 0 {
		t.Error("logged or delivered before UPTODATE")
	}
	s.fromLeader(Message{Type: UpToDate})
	s.expectSent("UPTODATE", "3: ACK-NEWLEADER epoch 2")
	if len(s.done) != 4 || s.done[3].ID != zx(2, 2) || s.r.committed != zx(2, 2) {
		t.Errorf("delivered %v", s.done)
	}
	s.persisted(s.r.seq)
	s.expectSent("durable", "3: ACK 2.2", "3: ACK 2.3", "3: ACK 2.4")
	s.fromLeader(Message{Type: Commit, Zxid: zx(2, 3)}, Message{Type: Commit, Zxid: zx(2, 4)})
	if s.r.committed != zx(2, 4) {
		t.Errorf("committed after the last COMMIT = %v, want 2.4", s.r.committed)
	}
}

// A server that joins late crashes during the fsync at NEWLEADER. None, one or both of its writes survive. In
// no case does its disk have the epoch without the history, and the server always rejoins.
func TestCrashAtNewLeader(t *testing.T) {
	for keep := range 3 {
		w := newStartedWorld(t, 3)
		w.settle()
		w.crash(1, 0)
		w.propose(3, 1, 2, 3)
		w.run(20 * millisecond)
		w.crash(3, 0) // server 2 leads epoch 2, and sends three writes to server 1
		w.start(1)
		s := w.servers[1]
		w.runUntil("1 handles NEWLEADER", 2*second, func() bool { return s.r.currentEpoch == 2 })
		if len(s.writes) != 2 {
			t.Fatalf("writes under way: %v", s.writes)
		}
		w.crash(1, keep)
		if epoch, n := s.disk.Registers[1], len(s.disk.Entries); epoch != uint64(keep/2+1) || n != 3*min(keep, 1) {
			t.Errorf("%d writes durable: epoch %d over %d entries", keep, epoch, n)
		}
		w.start(3)
		w.start(1)
		w.settle()
		if len(w.order) != 3 {
			t.Errorf("%d writes delivered", len(w.order))
		}
	}
}

// A restarted server gets DIFF, TRUNC or SNAP, depending on whether its log is shorter, equal, longer or
// divergent.
func TestEverySynchronizationMethod(t *testing.T) {
	for _, c := range []struct {
		name   string
		tail   bool // the server has a proposal that no other server has
		missed bool
		want   protocols.Phase
	}{
		{"behind", false, true, protocols.Diff},
		{"level", false, false, protocols.Diff},
		{"ahead", true, false, protocols.Trunc},
		{"on a branch", true, true, protocols.Snap},
	} {
		w := newStartedWorld(t, 3)
		w.settle()
		w.propose(3, 1, 2)
		w.settle()
		w.cutOff(3)
		if c.tail {
			w.propose(3, 3) // only server 3 logs this write
			w.run(2 * w.fsync)
		}
		w.crash(3, 0)
		w.heal()
		w.settle()
		if c.missed {
			w.propose(2, 4) // server 3 misses this write
			w.settle()
		}
		from := w.now
		w.start(3)
		w.settle()
		if how := w.findEvents(from, protocols.SyncChosen); len(how) != 1 || how[0].Phase != c.want {
			t.Errorf("%s: SyncChosen events = %v, want one with %v", c.name, how, c.want)
		}
		if got, want := w.servers[3].r.history.Len(), len(w.order); got != want || w.servers[3].delivered != want {
			t.Errorf("%s: has %d entries and has delivered %d, of %d", c.name, got, w.servers[3].delivered, want)
		}
		if c.tail && (w.done[3] != 0 || w.abandoned[3] == 0) {
			t.Errorf("%s: the proposal of a minority: done %v, abandoned %v", c.name, w.done, w.abandoned)
		}
	}
}

// A learner writes a truncation to disk at once. If it then loses its leader, its next vote waits until the
// truncation is durable (ZOOKEEPER-5094).
func TestTruncIsDurableBeforeTheNextVote(t *testing.T) {
	s := newLearner(t, newDisk(1, 1, zx(1, 3)))
	s.fromLeader(Message{Type: LeaderInfo, Zxid: Zxid{Epoch: 2}})
	s.slowDisk, s.writes = true, nil
	s.fromLeader(Message{Type: Trunc, Zxid: zx(1, 2)})
	if len(s.writes) != 1 || s.writes[0].After != zx(1, 2) || s.count(protocols.LogTruncated) != 1 {
		t.Fatalf("writes %+v", s.writes)
	}
	s.takeSent()
	s.fromLeader(Message{Type: Close})
	s.expectSent("before the fsync")
	s.persisted(s.r.seq)
	const vote = "NOTIFICATION round 8: LOOKING votes for 1 (epoch 1, zxid 1.2)"
	s.expectSent("after it", "2: "+vote, "3: "+vote)
}

// A SNAP to a running server keeps the delivered entries. One write replaces the other entries with the
// leader's history.
func TestSnapKeepsWhatWasDelivered(t *testing.T) {
	s := newServingFollower(t, newDisk(1, 1, zx(1, 2)), 2)
	s.fromLeader(Message{Type: Proposal, Zxid: zx(2, 1)}, Message{Type: Commit, Zxid: zx(2, 1)}, Message{Type: Proposal, Zxid: zx(2, 2)})
	s.fromLeader(Message{Type: Close})
	s.followAgain()
	s.fromLeader(Message{Type: LeaderInfo, Zxid: Zxid{Epoch: 4}}, Message{Type: Snap})
	for _, z := range []Zxid{zx(1, 1), zx(1, 2), zx(2, 1), zx(3, 1)} {
		s.fromLeader(Message{Type: Proposal, Zxid: z, Command: command(9)}, Message{Type: Commit, Zxid: z})
	}
	if s.r.history.Last() != zx(2, 2) {
		t.Fatalf("the log is cut before NEWLEADER: %v", s.r)
	}
	s.writes, s.done = nil, nil
	s.fromLeader(Message{Type: NewLeader, Zxid: Zxid{Epoch: 4}}, Message{Type: UpToDate})
	if w := s.writes[0]; len(s.writes) != 2 || w.After != zx(2, 1) || len(w.Entries) != 1 || w.Entries[0].ID != zx(3, 1) {
		t.Errorf("writes %+v", s.writes)
	}
	if len(s.done) != 1 || s.done[0].ID != zx(3, 1) {
		t.Errorf("delivered %v", s.done)
	}
}

func TestBrokenInvariantsPanic(t *testing.T) {
	sync := func() *solo {
		s := newLearner(t, newDisk(1, 1, zx(1, 1)))
		s.fromLeader(Message{Type: LeaderInfo, Zxid: Zxid{Epoch: 2}}, Message{Type: Diff})
		return s
	}
	observe := func() *solo {
		s := newObserver(t, newDisk(1, 1, zx(1, 1)))
		s.followAgain()
		s.fromLeader(Message{Type: LeaderInfo, Zxid: Zxid{Epoch: 2}}, Message{Type: Diff})
		return s
	}
	violations := map[string]func(){
		"COMMIT of nothing": func() { sync().fromLeader(Message{Type: Commit, Zxid: zx(1, 2)}) },
		"COMMIT not of the head in synchronization": func() {
			sync().fromLeader(Message{Type: Proposal, Zxid: zx(1, 2)}, Message{Type: Proposal, Zxid: zx(1, 3)}, Message{Type: Commit, Zxid: zx(1, 3)})
		},
		"UPTODATE without before": func() { sync().fromLeader(Message{Type: UpToDate}) },
		"two headers":             func() { sync().fromLeader(Message{Type: Diff}) },
		"NEWLEADER of another":    func() { sync().fromLeader(Message{Type: NewLeader, Zxid: Zxid{Epoch: 3}}) },
		"COMMIT not of the head": func() {
			s := newServingFollower(t, protocols.Recovered{}, 1)
			s.fromLeader(Message{Type: Proposal, Zxid: zx(1, 1)}, Message{Type: Proposal, Zxid: zx(1, 2)}, Message{Type: Commit, Zxid: zx(1, 2)})
		},
		"TRUNC below what was delivered": func() {
			s := newServingFollower(t, newDisk(1, 1, zx(1, 2)), 2)
			s.fromLeader(Message{Type: Close})
			s.followAgain()
			s.fromLeader(Message{Type: LeaderInfo, Zxid: Zxid{Epoch: 3}}, Message{Type: Trunc, Zxid: zx(1, 1)})
		},
		"TRUNC to an unknown point": func() {
			s := newLearner(t, newDisk(1, 1, zx(1, 2)))
			s.fromLeader(Message{Type: LeaderInfo, Zxid: Zxid{Epoch: 3}}, Message{Type: Trunc, Zxid: zx(0, 7)})
		},
		"ACK of what was not proposed": func() {
			newEstablishedLeader(t, protocols.Recovered{}).fromLearner(1, Message{Type: Ack, Zxid: zx(1, 1)})
		},
		"ACK going back": func() {
			s := newEstablishedLeader(t, protocols.Recovered{})
			s.propose(1)
			s.fromLearner(1, Message{Type: Ack, Zxid: zx(1, 1)}, Message{Type: Ack, Zxid: zx(1, 1)})
		},
		"ACK before UPTODATE": func() {
			s := newEstablishedLeader(t, protocols.Recovered{})
			s.propose(1)
			s.fromLearner(2, Message{Type: FollowerInfo}, Message{Type: AckEpoch}, Message{Type: Ack, Zxid: zx(1, 1)})
		},
		"ACK of an observer": func() {
			s := newEstablishedLeader(t, protocols.Recovered{}, withObservers)
			s.fromLearner(4, Message{Type: ObserverInfo}, Message{Type: AckEpoch}, Message{Type: AckNewLeader})
			s.propose(1)
			s.fromLearner(4, Message{Type: Ack, Zxid: zx(1, 1)})
		},
		"NEWLEADER's ACK of another epoch": func() {
			s := newLeaderElect(t, 3, newDisk(1, 1, zx(1, 1)))
			s.fromLearner(1, Message{Type: FollowerInfo}, Message{Type: AckEpoch}, Message{Type: AckNewLeader, Zxid: zx(1, 0)})
		},
		"NEWLEADER's second ACK of another epoch": func() {
			newEstablishedLeader(t, newDisk(1, 1, zx(1, 1))).fromLearner(1, Message{Type: AckNewLeader, Zxid: zx(1, 0)})
		},
		"PROPOSAL to an observer": func() {
			newServingObserver(t, protocols.Recovered{}, 1).fromLeader(Message{Type: Proposal, Zxid: zx(1, 1)})
		},
		"PROPOSAL to an observer behind NEWLEADER": func() {
			observe().fromLeader(Message{Type: NewLeader, Zxid: zx(2, 0)}, Message{Type: Proposal, Zxid: zx(2, 1)})
		},
		"COMMIT to an observer behind NEWLEADER": func() {
			observe().fromLeader(Message{Type: Proposal, Zxid: zx(2, 1)}, Message{Type: NewLeader, Zxid: zx(2, 0)}, Message{Type: Commit, Zxid: zx(2, 1)})
		},
		"INFORM to an observer before NEWLEADER": func() { observe().fromLeader(Message{Type: Inform, Zxid: zx(2, 1)}) },
		"INFORM to a follower": func() {
			newServingFollower(t, protocols.Recovered{}, 1).fromLeader(Message{Type: Inform, Zxid: zx(1, 1)})
		},
		"INFORM to a follower before UPTODATE": func() {
			sync().fromLeader(Message{Type: NewLeader, Zxid: zx(2, 0)}, Message{Type: Inform, Zxid: zx(2, 1)})
		},
		"SYNC that nobody asked for": func() { newServingFollower(t, protocols.Recovered{}, 1).fromLeader(Message{Type: Sync}) },
	}
	for _, z := range []Zxid{zx(1, 1), zx(1, 3), zx(2, 2), zx(2, 0)} { // none of these zxids can directly follow 1.1
		violations[fmt.Sprintf("PROPOSAL %v in synchronization", z)] = func() { sync().fromLeader(Message{Type: Proposal, Zxid: z}) }
		violations[fmt.Sprintf("PROPOSAL %v in broadcast", z)] = func() {
			newServingFollower(t, newDisk(1, 1, zx(1, 1)), 2).fromLeader(Message{Type: Proposal, Zxid: z})
		}
		violations[fmt.Sprintf("INFORM %v behind NEWLEADER", z)] = func() {
			observe().fromLeader(Message{Type: NewLeader, Zxid: zx(2, 0)}, Message{Type: Inform, Zxid: z})
		}
		violations[fmt.Sprintf("INFORM %v in broadcast", z)] = func() {
			newServingObserver(t, newDisk(1, 1, zx(1, 1)), 2).fromLeader(Message{Type: Inform, Zxid: z})
		}
	}
	for name, violate := range violations {
		func() {
			defer func() {
				problem := recover()
				if _, ours := problem.(string); !ours {
					t.Errorf("%s: %v, want words of ours", name, problem)
				}
			}()
			violate()
		}()
	}
}
