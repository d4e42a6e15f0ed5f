package zab

import (
	"testing"

	"raftzab/protocols"
)

// newObserver returns server 4, an observer of the voters 1 to 3.
func newObserver(t *testing.T, d protocols.Recovered) *solo {
	return newSolo(t, 4, 3, d, withObservers)
}

// newServingObserver returns an observer that serves under leader 3 in the given epoch.
func newServingObserver(t *testing.T, d protocols.Recovered, epoch uint64) *solo {
	s := newObserver(t, d)
	s.followAgain()
	e := Zxid{Epoch: epoch}
	s.fromLeader(Message{Type: LeaderInfo, Zxid: e}, Message{Type: Diff}, Message{Type: NewLeader, Zxid: e}, Message{Type: UpToDate})
	if !s.r.serving || s.r.role != protocols.Observer {
		t.Fatalf("does not observe: %v", s.r)
	}
	s.takeSent()
	return s
}

// An observer's first vote is worse than any other vote. The observer sends it only to the voters, and emits
// no VoteCast (FastLeaderElection.lookForLeader, WorkerReceiver).
func TestObserverAsksTheVoters(t *testing.T) {
	s := newObserver(t, newDisk(9, 9, zx(9, 9)))
	none := "NOTIFICATION round 1: LOOKING votes for 0 (epoch 0, zxid 0.0)"
	s.expectSent("at boot", "1: "+none, "2: "+none, "3: "+none)
	if n := s.count(protocols.VoteCast); n != 0 {
		t.Errorf("casts %d votes", n)
	}
	// The observer adopts even the worst vote of a voter.
	s.receive(1, looking(1, Vote{Leader: 1}))
	if s.r.proposedVote != (Vote{Leader: 1}) {
		t.Errorf("proposes %v", s.r.proposedVote)
	}
}

// An observer ends its election in the state OBSERVING. It decides by a quorum of votes, or by a quorum of
// voters that have a leader (FastLeaderElection.lookForLeader, QuorumPeer.run).
func TestObserverDecidesByVoters(t *testing.T) {
	s := newObserver(t, protocols.Recovered{})
	for _, from := range []NodeID{1, 3} {
		s.receive(from, looking(1, Vote{Leader: 3}))
	}
	s.advance(s.r.cfg.FinalizeWait)
	if s.r.role != protocols.Observer || s.r.leader != 3 {
		t.Errorf("after a quorum of votes: %v", s.r)
	}
	s = newObserver(t, protocols.Recovered{})
	s.followAgain()
	if s.r.role != protocols.Observer || s.r.leader != 3 {
		t.Errorf("after a quorum of results: %v", s.r)
	}
	if sent := s.takeSent(); sent[len(sent)-1] != "3: OBSERVERINFO epoch 0" {
		t.Errorf("connects with %v", sent)
	}
}

// A voter answers an observer with its own state and the result of its last election, even while it is
// LOOKING. The voter ignores the observer's vote (FastLeaderElection.WorkerReceiver).
func TestVoterAnswersAnObserverWithItsLastDecision(t *testing.T) {
	s := newSolo(t, 1, 3, newDisk(2, 2, zx(2, 1)), withObservers)
	s.takeSent()
	before := s.r.notifyAt
	s.advance(millisecond)
	s.receive(4, looking(5, Vote{Leader: 3, PeerEpoch: 9}))
	s.expectSent("first", "4: NOTIFICATION round 1: LOOKING votes for 1 (epoch 2, zxid 2.1)")
	if s.r.logicalClock != 1 || s.r.notifyAt != before || s.r.proposedVote.Leader != 1 {
		t.Errorf("heeds an observer: %v", s.r)
	}
	s.followAgain()
	s.takeSent()
	s.receive(4, looking(5, Vote{}))
	s.expectSent("following", "4: NOTIFICATION round 7: FOLLOWING votes for 3 (epoch 9, zxid 0.0)")
	s.fromLeader(Message{Type: LeaderInfo, Zxid: Zxid{Epoch: 9}}, Message{Type: Close})
	s.takeSent()
	s.receive(4, looking(5, Vote{}))
	s.expectSent("looking again", "4: NOTIFICATION round 8: LOOKING votes for 3 (epoch 9, zxid 0.0)")
}

// An observer never answers a voter, whether or not the observer has a leader. Otherwise the two would answer
// each other without end (see doc.go).
func TestObserverAnswersNobody(t *testing.T) {
	s := newServingObserver(t, protocols.Recovered{}, 1)
	s.receive(2, looking(1, Vote{Leader: 2}))
	s.receive(2, looking(9, Vote{Leader: 2}))
	s.expectSent("observing")
	if s.r.role != protocols.Observer || s.r.leader != 3 {
		t.Errorf("heeds it: %v", s.r)
	}

	s = newObserver(t, protocols.Recovered{})
	s.receive(1, looking(4, Vote{Leader: 1}))
	s.takeSent()
	s.receive(2, looking(3, Vote{Leader: 2}))
	s.expectSent("an older round")
	if s.r.logicalClock != 4 || s.r.recvset[2].present {
		t.Errorf("counts it: %v", s.r)
	}
}

// An observer that has lost its leader waits up to 200 ms before it starts an election. It does not wait at
// boot (FastLeaderElection.lookForLeader, QuorumPeer.run).
func TestObserverWaitsAfterItLosesItsLeader(t *testing.T) {
	for range 5 {
		s := newServingObserver(t, protocols.Recovered{}, 1)
		s.fromLeader(Message{Type: Close})
		if s.r.role != protocols.Candidate || s.r.lookAt <= s.now || s.r.lookAt >= s.now+200*millisecond {
			t.Fatalf("looks at %d, now is %d: %v", s.r.lookAt, s.now, s.r)
		}
		s.expectSent("waiting")
		s.receive(1, looking(9, Vote{Leader: 1})) // the observer ignores votes while it waits
		s.advance(s.r.lookAt - s.now)
		if sent := s.takeSent(); len(sent) != 3 || s.r.logicalClock != 8 {
			t.Errorf("sent %v: %v", sent, s.r)
		}
	}
	s := newSolo(t, 4, 3, protocols.Recovered{}, func(c *Config) { withObservers(c); c.ObserverElectionDelay = 0 })
	s.followAgain()
	s.fromLeader(Message{Type: LeaderInfo, Zxid: zx(1, 0)}, Message{Type: Close})
	if s.r.lookAt != 0 || s.r.notifyAt == 0 {
		t.Errorf("waits without being told to: %v", s.r)
	}
}

// An observer can raise the new epoch until the leader has chosen it. But an observer never counts for a
// quorum, in discovery or in synchronization (Leader.getEpochToPropose).
func TestObserversRaiseTheEpochAndAreNotCounted(t *testing.T) {
	s := newLeaderElect(t, 3, protocols.Recovered{}, withObservers)
	s.fromLearner(4, Message{Type: ObserverInfo, Zxid: Zxid{Epoch: 6}})
	s.fromLearner(5, Message{Type: ObserverInfo, Zxid: Zxid{Epoch: 2}})
	s.expectSent("two observers and the leader")
	s.fromLearner(1, Message{Type: FollowerInfo})
	s.expectSent("with a follower", "1: LEADERINFO epoch 7", "4: LEADERINFO epoch 7", "5: LEADERINFO epoch 7")
	for _, id := range []NodeID{4, 5} {
		s.fromLearner(id, Message{Type: AckEpoch})
	}
	if s.r.phase != protocols.Discovery {
		t.Fatalf("counts an observer's promise: %v", s.r)
	}
	s.fromLearner(1, Message{Type: AckEpoch})
	for _, id := range []NodeID{4, 5} {
		s.fromLearner(id, Message{Type: AckNewLeader})
	}
	if s.r.serving {
		t.Fatalf("counts an observer's acknowledgement: %v", s.r)
	}
	s.fromLearner(1, Message{Type: AckNewLeader})
	if !s.r.serving {
		t.Fatalf("does not serve: %v", s.r)
	}
	s.takeSent()
	s.fromLearner(5, Message{Type: ObserverInfo, Zxid: Zxid{Epoch: 20}})
	s.expectSent("when it is chosen", "5: LEADERINFO epoch 7")
}

// The leader-elect rejects a learner with a more recent history (Leader.waitForEpochAck). If the learner is
// an observer, the leader only closes the connection. If the learner is a voter, the leader resigns.
func TestMoreRecentObserverIsDisconnected(t *testing.T) {
	s := newLeaderElect(t, 3, newDisk(2, 2, zx(2, 2)), withObservers)
	s.fromLearner(4, Message{Type: ObserverInfo})
	s.fromLearner(1, Message{Type: FollowerInfo})
	s.takeSent()
	s.fromLearner(4, Message{Type: AckEpoch, CurrentEpoch: 2, Zxid: zx(2, 3)})
	s.expectSent("more recent", "4: CLOSE")
	if s.r.role != protocols.Leader || s.r.leaderState.learners[4].stage != absent {
		t.Errorf("after a more recent observer's ACKEPOCH: %v; want a leader that has dropped the observer", s.r)
	}
}

// An observer receives a transaction only when it is committed, as INFORM. This also holds for an observer
// that joins while the transaction is in flight (Leader.inform, Observer).
func TestObserversAreInformedOfWhatIsCommitted(t *testing.T) {
	s := newEstablishedLeader(t, newDisk(1, 1, zx(1, 1)), withObservers)
	s.propose(1)
	s.fromLearner(4, Message{Type: ObserverInfo})
	s.takeSent()
	s.fromLearner(4, Message{Type: AckEpoch, Zxid: zx(1, 1)})
	s.expectSent("what is outstanding is not for observers", "4: DIFF 1.1", "4: NEWLEADER epoch 2")
	s.fromLearner(1, Message{Type: Ack, Zxid: zx(2, 1)})
	s.expectSent("committed, before it has acknowledged NEWLEADER", "1: COMMIT 2.1", "4: INFORM 2.1 of 1.1")
	s.fromLearner(4, Message{Type: AckNewLeader})
	s.propose(2)
	s.expectSent("proposed", "4: UPTODATE", "1: PROPOSAL 2.2 of 1.2")
}

// Observers do not count when the leader checks its quorum (Leader.lead). The leader disconnects a silent
// observer.
func TestObserversDoNotCountForTheQuorum(t *testing.T) {
	s := newEstablishedLeader(t, protocols.Recovered{}, withObservers)
	for _, id := range []NodeID{4, 5} {
		s.fromLearner(id, Message{Type: ObserverInfo}, Message{Type: AckEpoch}, Message{Type: AckNewLeader})
	}
	for range 20 {
		s.advance(s.r.cfg.Tick / 2)
		s.fromLearner(4, Message{Type: Ping})
		s.fromLearner(1, Message{Type: Ping})
	}
	if s.r.role != protocols.Leader || s.r.leaderState.learners[5].stage != absent || s.r.leaderState.learners[4].stage != upToDate {
		t.Fatalf("after 10 ticks: %v; observers %+v; want a leader with 4 up to date and 5 absent",
			s.r, s.r.leaderState.learners[4:])
	}
	for range 20 {
		s.advance(s.r.cfg.Tick / 2)
		s.fromLearner(4, Message{Type: Ping})
	}
	if s.r.role == protocols.Leader {
		t.Errorf("leads on with an observer: %v", s.r)
	}
}

// An observer logs and delivers an INFORM at once, and never acknowledges it. Before UPTODATE, the observer
// only buffers the INFORM (Learner.syncWithLeader, Observer).
func TestObserverDeliversInforms(t *testing.T) {
	s := newObserver(t, protocols.Recovered{})
	s.followAgain()
	s.fromLeader(Message{Type: LeaderInfo, Zxid: zx(1, 0)}, Message{Type: Diff, Zxid: zx(1, 1)},
		Message{Type: Proposal, Zxid: zx(1, 1), Command: command(1)}, Message{Type: Commit, Zxid: zx(1, 1)},
		Message{Type: NewLeader, Zxid: zx(1, 0)}, Message{Type: Inform, Zxid: zx(1, 2), Command: command(2)})
	if len(s.done) != 0 || s.r.history.Last() != zx(1, 1) {
		t.Fatalf("before UPTODATE: %v delivered, %v", s.done, s.r)
	}
	s.fromLeader(Message{Type: UpToDate})
	if len(s.done) != 2 {
		t.Fatalf("at UPTODATE: %v delivered, %v", s.done, s.r)
	}
	s.fromLeader(Message{Type: Inform, Zxid: zx(1, 3), Command: command(3)})
	if len(s.done) != 3 || s.r.history.Last() != zx(1, 3) {
		t.Errorf("%v delivered, %v", s.done, s.r)
	}
	for _, m := range s.takeSent() {
		if m == "3: ACK 1.2" || m == "3: ACK 1.3" {
			t.Errorf("sent %s", m)
		}
	}
}

// An observer forwards its clients' writes and syncs to the leader. It abandons them when it loses the
// leader.
func TestObserverForwardsWrites(t *testing.T) {
	s := newServingObserver(t, protocols.Recovered{}, 1)
	s.propose(7)
	s.expectSent("a write", "3: REQUEST 1.7")
	s.read(8, protocols.ReadSync)
	s.expectSent("a sync", "3: REQUEST-SYNC")
	s.fromLeader(Message{Type: Close})
	if !s.abandoned {
		t.Error("a lost leader is not told to clients")
	}
}
