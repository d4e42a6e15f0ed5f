package zab

import (
	"testing"

	"raftzab/protocols"
)

func TestLearnerDisconnectsAtItsTimeout(t *testing.T) {
	ticks := func(s *solo, n int) Time { return s.r.ticks(n) }
	for _, c := range []struct {
		name  string
		s     *solo
		limit int
	}{
		{"before NEWLEADER", newLearner(t, protocols.Recovered{}), 10},
		{"serving", newServingFollower(t, protocols.Recovered{}, 1), 4},
	} {
		s := c.s
		s.advance(ticks(s, c.limit) - 1)
		if s.r.role != protocols.Follower {
			t.Fatalf("%s: left early", c.name)
		}
		s.takeSent()
		s.advance(1)
		if s.r.role != protocols.Candidate || s.takeSent()[0] != "3: CLOSE" {
			t.Errorf("%s: stays: %v", c.name, s.r)
		}
	}
	s := newLearner(t, protocols.Recovered{})
	s.fromLeader(Message{Type: Refused})
	s.advance(100*millisecond + ticks(s, 10) - 1) // initLimit counts from the second attempt
	if s.r.role != protocols.Follower {
		t.Fatal("left early after a refusal")
	}
	s.advance(1)
	if s.r.role != protocols.Candidate {
		t.Errorf("stays after a refusal: %v", s.r)
	}
	s = newServingFollower(t, protocols.Recovered{}, 1)
	for range 3 {
		s.advance(ticks(s, 4) - 1)
		s.fromLeader(Message{Type: Ping})
		s.expectSent("a ping", "3: PING")
	}
	if s.r.role != protocols.Follower {
		t.Errorf("pinged and left: %v", s.r)
	}
}

// The fsync at NEWLEADER may take longer than syncLimit, because that timeout does not apply yet.
func TestSyncLimitStartsAfterTheFsyncAtNewLeader(t *testing.T) {
	s := newLearner(t, protocols.Recovered{})
	s.fromLeader(Message{Type: LeaderInfo, Zxid: Zxid{Epoch: 1}}, Message{Type: Diff})
	s.slowDisk = true
	s.fromLeader(Message{Type: NewLeader, Zxid: Zxid{Epoch: 1}})
	s.advance(s.r.ticks(5))
	if s.r.role != protocols.Follower {
		t.Fatal("left in its fsync")
	}
	s.slowDisk = false
	s.persisted(s.r.seq)
	s.advance(s.r.ticks(4) - 1)
	if s.r.role != protocols.Follower {
		t.Fatal("left early")
	}
	s.advance(1)
	if s.r.role != protocols.Candidate {
		t.Errorf("stays: %v", s.r)
	}
}

// A leader-elect waits for a quorum three times. Each wait lasts at most initLimit.
func TestLeaderElectStepsDownAtInitLimit(t *testing.T) {
	expectResignation := func(name string, s *solo) {
		t.Helper()
		s.advance(s.r.ticks(10) - 1)
		if s.r.role != protocols.Leader {
			t.Fatalf("%s: stepped down early", name)
		}
		s.advance(1)
		if s.r.role != protocols.Candidate {
			t.Errorf("%s: waits on: %v", name, s.r)
		}
	}
	s := newLeaderElect(t, 5, protocols.Recovered{})
	s.fromLearner(1, Message{Type: FollowerInfo})
	expectResignation("for the epochs", s)

	s = newLeaderElect(t, 5, protocols.Recovered{})
	s.advance(s.r.ticks(9))
	s.fromLearner(1, Message{Type: FollowerInfo})
	s.fromLearner(2, Message{Type: FollowerInfo})
	expectResignation("for their acknowledgements", s)

	s = newLeaderElect(t, 5, protocols.Recovered{})
	for _, m := range []MessageType{FollowerInfo, AckEpoch} {
		s.advance(s.r.ticks(9))
		s.fromLearner(1, Message{Type: m})
		s.fromLearner(2, Message{Type: m})
	}
	s.fromLearner(1, Message{Type: AckNewLeader})
	expectResignation("for those of NEWLEADER", s)
}

// The leader's read timeout for a learner is initLimit until the learner acknowledges NEWLEADER. Afterwards
// it is syncLimit.
func TestLeaderDisconnectsALearnerAtItsTimeout(t *testing.T) {
	for _, c := range []struct {
		name  string
		done  []MessageType
		limit int
	}{
		{"no ACKEPOCH", []MessageType{FollowerInfo}, 10},
		{"no acknowledgement of NEWLEADER", []MessageType{FollowerInfo, AckEpoch}, 10},
		{"silent", []MessageType{FollowerInfo, AckEpoch, AckNewLeader}, 4},
		{"silent after a word", []MessageType{FollowerInfo, AckEpoch, AckNewLeader, Ping}, 4},
	} {
		s := newEstablishedLeader(t, protocols.Recovered{})
		step := func(to Time) { // advance the time, and keep learner 1 connected
			for s.now < to {
				s.advance(min(millisecond, to-s.now))
				s.fromLearner(1, Message{Type: Ping})
			}
		}
		for _, m := range c.done {
			s.fromLearner(2, Message{Type: m})
		}
		from := s.now
		step(from + s.r.ticks(c.limit) - 1)
		if s.r.leaderState.learners[2].stage == absent {
			t.Fatalf("%s: cut off early", c.name)
		}
		s.takeSent()
		step(from + s.r.ticks(c.limit))
		if sent := s.takeSent(); len(sent) == 0 || sent[0] != "2: CLOSE" {
			t.Errorf("%s: not cut off: %v", c.name, sent)
		}
		if s.r.role != protocols.Leader {
			t.Errorf("%s: 1 is still there: %v", c.name, s.r)
		}
	}
}

// The leader pings twice per tick, and checks its quorum at every second ping. So it stays leader for up to
// one tick after it has lost its last follower.
func TestLeaderLooksAtItsQuorumOnceATick(t *testing.T) {
	s := newEstablishedLeader(t, protocols.Recovered{})
	half := s.r.cfg.Tick / 2
	for range 6 {
		s.advance(half)
		s.expectSent("half a tick", "1: PING")
		s.fromLearner(1, Message{Type: Ping})
	}
	s.call(func(r *Replica) { r.Disconnected(s.now, 1, &s.out) })
	s.advance(2*half - 1)
	if s.r.role != protocols.Leader {
		t.Fatal("left before the tick was over")
	}
	s.propose(1)
	s.advance(1)
	if s.r.role != protocols.Candidate || !s.abandoned {
		t.Errorf("leads without a quorum: %v", s.r)
	}
}

// A learner has initLimit plus syncLimit to catch up. A learner that takes longer does not count for the
// leader's quorum, even if its connection is open.
func TestSlowLearnerDoesNotCountForTheQuorum(t *testing.T) {
	s := newEstablishedLeader(t, protocols.Recovered{})
	s.fromLearner(2, Message{Type: FollowerInfo})
	step := func(ticks int) {
		for range ticks {
			s.advance(s.r.cfg.Tick)
			s.fromLearner(1, Message{Type: Ping})
		}
	}
	step(9)
	s.fromLearner(2, Message{Type: AckEpoch})
	step(4)
	s.call(func(r *Replica) { r.Disconnected(s.now, 1, &s.out) })
	step(1)
	if s.r.role != protocols.Leader {
		t.Fatal("left at tick 14")
	}
	step(1)
	if s.r.role != protocols.Candidate {
		t.Errorf("stays after tick 15: %v", s.r)
	}
}

// The leader disconnects a learner that answers pings but does not acknowledge proposals. It does so when the
// oldest proposal has waited for syncLimit.
func TestLearnerThatDoesNotAcknowledgeIsCutOff(t *testing.T) {
	s := newEstablishedLeader(t, protocols.Recovered{})
	half := s.r.cfg.Tick / 2
	turn := func() {
		s.advance(half)
		s.fromLearner(1, Message{Type: Ping})
	}
	s.propose(1)
	turn()
	s.propose(2)
	s.fromLearner(1, Message{Type: Ack, Zxid: zx(1, 1)}) // from here on, the check measures the second proposal
	for range 7 {
		turn()
	}
	if s.r.leaderState.learners[1].stage == absent {
		t.Fatal("cut off early")
	}
	s.takeSent()
	s.advance(half)
	if sent := s.takeSent(); len(sent) == 0 || sent[0] != "1: CLOSE" {
		t.Errorf("not cut off: %v", sent)
	}
}

func TestSyncLimitCheckTimesTheCurrentAndTheLatestProposal(t *testing.T) {
	var c syncLimitCheck
	c.recordProposal(zx(1, 1), 5)
	if c.isExpired(99, 10) {
		t.Error("times what came before the acknowledgement of NEWLEADER")
	}
	c.started = true
	for i := uint64(2); i <= 4; i++ {
		c.recordProposal(zx(1, i), Time(10*i))
	}
	c.recordAck(zx(1, 3)) // 1.3 is neither the current nor the next proposal
	if c.isExpired(29, 10) || !c.isExpired(30, 10) {
		t.Error("does not time 1.2")
	}
	c.recordAck(zx(1, 2))
	if c.isExpired(49, 10) || !c.isExpired(50, 10) {
		t.Error("does not time 1.4 next")
	}
	c.recordAck(zx(1, 4))
	if c.isExpired(99, 10) {
		t.Error("times what is acknowledged")
	}
}

// The leader is isolated. Its followers wait syncLimit ticks after the last ping, and then elect another
// leader. The old leader resigns about one tick later.
func TestSilentLeaderIsReplaced(t *testing.T) {
	w := newStartedWorld(t, 3)
	w.settle()
	w.run(333 * millisecond)
	at := w.now
	w.cutOff(3)
	w.runUntil("another leader", second, func() bool { return w.established[2] == 2 })
	tick, limit := w.servers[1].cfg.Tick, w.servers[1].r.ticks(4)
	left := map[NodeID]Time{}
	for _, p := range w.findEvents(at, protocols.RoleChanged) {
		if p.Role == protocols.Candidate && left[p.node] == 0 {
			left[p.node] = p.at - at
		}
	}
	for id := NodeID(1); id <= 2; id++ {
		if left[id] > limit+w.delay || left[id] < limit-tick/2 {
			t.Errorf("follower %d left after %d us", id, left[id]/1000)
		}
	}
	if left[3] > limit+2*tick || left[3] < limit-tick {
		t.Errorf("the leader left after %d us", left[3]/1000)
	}
}
