package zab

import (
	"fmt"
	"testing"

	"raftzab/protocols"
)

func TestLearnerPromisesALaterEpochOnly(t *testing.T) {
	for _, c := range []struct {
		name  string
		epoch uint64
		want  []string
		state protocols.Role
	}{
		{"later", 4, []string{"3: ACKEPOCH epoch 2 zxid 2.1"}, protocols.Follower},
		{"the same", 3, []string{"3: ACKEPOCH epoch -1 zxid 2.1"}, protocols.Follower},
		{"earlier", 2, []string{"3: CLOSE", "2: NOTIFICATION round 8: LOOKING votes for 1 (epoch 2, zxid 2.1)",
			"3: NOTIFICATION round 8: LOOKING votes for 1 (epoch 2, zxid 2.1)"}, protocols.Candidate},
	} {
		s := newLearner(t, newDisk(3, 2, zx(1, 4), zx(2, 1)))
		s.expectSent(c.name, "3: FOLLOWERINFO epoch 3")
		s.fromLeader(Message{Type: LeaderInfo, Zxid: Zxid{Epoch: c.epoch}})
		s.expectSent(c.name, c.want...)
		if s.r.role != c.state {
			t.Errorf("%s: role after LEADERINFO = %v, want %v: %v", c.name, s.r.role, c.state, s.r)
		}
	}
}

func TestAckEpochIsSentWhenTheEpochIsDurable(t *testing.T) {
	s := newLearner(t, newDisk(3, 2))
	s.takeSent()
	s.slowDisk = true
	s.fromLeader(Message{Type: LeaderInfo, Zxid: Zxid{Epoch: 5}})
	s.expectSent("before the fsync")
	if got := s.writes[0].Registers; got != (protocols.Registers{5, 2}) {
		t.Errorf("writes %v", got)
	}
	s.persisted(1)
	s.expectSent("after the fsync", "3: ACKEPOCH epoch 2 zxid 0.0")
}

// A learner that is rejected because it has accepted a later epoch waits one tick before it tries the same
// leader again. It does not wait for another leader.
func TestRejectedLearnerWaitsATick(t *testing.T) {
	s := newLearner(t, newDisk(3, 2))
	s.fromLeader(Message{Type: LeaderInfo, Zxid: Zxid{Epoch: 2}})
	s.followAgain()
	s.expectSent("at once")
	s.advance(s.r.cfg.Tick - 1)
	s.expectSent("before the tick is over")
	s.advance(1)
	s.expectSent("after it", "3: FOLLOWERINFO epoch 3")

	s = newLearner(t, newDisk(3, 2))
	s.fromLeader(Message{Type: LeaderInfo, Zxid: Zxid{Epoch: 2}})
	s.takeSent()
	v := Vote{Leader: 2, PeerEpoch: 9}
	s.receive(3, following(8, v))
	s.receive(2, leading(8, v))
	s.expectSent("another leader", "2: FOLLOWERINFO epoch 3")
}

// Only a running leader rejects a learner. The learner does not wait after a broken connection, or if the
// leader has resigned or was elected again.
func TestLearnerConnectsAtOnceUnlessItWasRejected(t *testing.T) {
	info := Message{Type: LeaderInfo, Zxid: Zxid{Epoch: 4}}
	broken := func(s *solo) { s.call(func(r *Replica) { r.Disconnected(s.now, 3, &s.out) }) }
	for _, c := range []struct {
		name  string
		end   func(s *solo)
		round uint64 // round in which server 3 was elected; the first round was 7
		waits bool
	}{
		{"broken before any history", func(s *solo) { s.fromLeader(info); broken(s) }, 7, false},
		{"broken in the history", func(s *solo) { s.fromLeader(info, Message{Type: Diff}); broken(s) }, 7, false},
		{"closed in the history", func(s *solo) { s.fromLeader(info, Message{Type: Diff}, Message{Type: Close}) }, 7, false},
		{"not heard for initLimit", func(s *solo) { s.fromLeader(info); s.advance(s.r.ticks(s.r.cfg.InitLimit)) }, 7, false},
		{"rejected for its history", func(s *solo) { s.fromLeader(info, Message{Type: Close}) }, 7, true},
		{"rejected at once", func(s *solo) { s.fromLeader(Message{Type: Close}) }, 7, true},
		{"rejects the leader's epoch", func(s *solo) { s.fromLeader(Message{Type: LeaderInfo, Zxid: Zxid{Epoch: 2}}) }, 7, true},
		{"rejected, and the leader is elected again", func(s *solo) { s.fromLeader(info, Message{Type: Close}) }, 8, false},
	} {
		s := newLearner(t, newDisk(3, 2))
		c.end(s)
		if s.r.role != protocols.Candidate {
			t.Fatalf("%s: after the connection ended: %v; want LOOKING", c.name, s.r)
		}
		s.takeSent()
		v := Vote{Leader: 3, PeerEpoch: 9}
		s.receive(2, following(c.round, v))
		s.receive(3, leading(c.round, v))
		if waits := s.r.link.connectAt != 0; waits != c.waits {
			t.Errorf("%s: waits %t, %v", c.name, waits, s.takeSent())
		}
	}
}

// The ensemble continues without a server that has accepted a later epoch. The server joins after the next
// election.
func TestServerWithALaterPromiseStaysOutside(t *testing.T) {
	w := newWorld(t, 3)
	w.servers[1].disk = newDisk(7, 0)
	w.startAll()
	w.run(second)
	if l := w.leader(); l != 3 || w.servers[1].r.serving || !w.servers[2].r.serving {
		t.Fatalf("leader %d; %v", l, w.servers[1].r)
	}
	if n := w.sent[FollowerInfo]; n > 25 {
		t.Errorf("%d attempts in a second", n)
	}
	w.crash(2, 0)
	w.runUntil("1 is let in", 2*second, func() bool { return w.servers[1].r.serving })
	if e := w.servers[1].r.currentEpoch; e != 8 {
		t.Errorf("epoch %d", e)
	}
}

func TestRefusedConnectionIsTriedFiveTimes(t *testing.T) {
	for _, c := range []struct {
		name   string
		refuse func(s *solo)
	}{
		{"refused", func(s *solo) { s.fromLeader(Message{Type: Refused}) }},
		{"broken", func(s *solo) { s.call(func(r *Replica) { r.Disconnected(s.now, 3, &s.out) }) }},
	} {
		s := newSolo(t, 1, 3, protocols.Recovered{}, func(c *Config) { c.InitLimit = 100 })
		s.followAgain()
		for range 4 {
			s.expectSent(c.name, "3: FOLLOWERINFO epoch 0")
			c.refuse(s)
			s.advance(100*millisecond - 1)
			s.expectSent(c.name + ", before 100 ms are over")
			s.advance(1)
		}
		s.takeSent()
		c.refuse(s)
		if s.r.role != protocols.Candidate {
			t.Errorf("%s, for the fifth time: %v", c.name, s.r)
		}
	}
	// All attempts together must fit into initLimit.
	s := newSolo(t, 1, 3, protocols.Recovered{}, func(c *Config) { c.InitLimit = 3 })
	s.followAgain()
	s.fromLeader(Message{Type: Refused})
	s.advance(100 * millisecond)
	s.fromLeader(Message{Type: Refused})
	if s.r.role != protocols.Candidate {
		t.Errorf("tries on past initLimit: %v", s.r)
	}
}

// The stream breaks while the FOLLOWERINFO of the first attempt still waits for the disk. The learner must
// not send this packet on the next stream, because its connection number is out of date.
func TestFollowerInfoOfABrokenConnectionIsDropped(t *testing.T) {
	s := newLearner(t, newDisk(1, 1))
	s.slowDisk = true
	s.fromLeader(Message{Type: LeaderInfo, Zxid: Zxid{Epoch: 5}})
	s.fromLeader(Message{Type: Close})
	v := Vote{Leader: 2, PeerEpoch: 9}
	s.receive(3, following(9, v))
	s.receive(2, leading(9, v))
	s.call(func(r *Replica) { r.Disconnected(s.now, 2, &s.out) })
	s.takeSent()
	s.persisted(s.r.seq)
	for _, m := range s.takeSent() {
		if m[3:] == "FOLLOWERINFO epoch 5" {
			t.Errorf("sent on another stream: %q", m)
		}
	}
	s.fromLeader(Message{Type: LeaderInfo, Zxid: Zxid{Epoch: 6}})
	s.expectSent("an answer on the broken connection")
	s.advance(100 * millisecond)
	s.expectSent("the next try", "2: FOLLOWERINFO epoch 5")
}

func TestNonLeaderRefusesLearners(t *testing.T) {
	info := Message{Type: FollowerInfo, Learner: 2, Conn: 4}
	for _, s := range []*solo{newSolo(t, 1, 3, protocols.Recovered{}, nil), newLearner(t, protocols.Recovered{})} {
		s.takeSent()
		s.receive(2, info)
		s.expectSent("", "2: REFUSED")
	}
}

func TestPacketsOfAnotherConnectionAreDropped(t *testing.T) {
	s := newLearner(t, protocols.Recovered{})
	s.receive(3, Message{Type: Close, Learner: 1, Conn: 9})
	s.receive(3, Message{Type: Close, Learner: 3, Conn: 1}) // from a connection on which server 3 is the learner
	s.receive(2, Message{Type: Close, Learner: 1, Conn: 1})
	if s.r.role != protocols.Follower {
		t.Fatalf("after CLOSE on other connections: %v; want FOLLOWING", s.r)
	}
	s.receive(3, Message{Type: Close, Learner: 1, Conn: 1})
	if s.r.role != protocols.Candidate {
		t.Errorf("after CLOSE on its own connection: %v; want LOOKING", s.r)
	}
	s = newEstablishedLeader(t, protocols.Recovered{})
	s.receive(1, Message{Type: Close, Learner: 3, Conn: 1}) // from a connection on which server 1 is the leader
	if s.r.leaderState.learners[1].stage != upToDate {
		t.Error("the end of another connection ends this one")
	}
}

func TestLeaderChoosesAnEpochBeyondAllOfAQuorum(t *testing.T) {
	s := newLeaderElect(t, 5, newDisk(3, 2))
	s.fromLearner(1, Message{Type: FollowerInfo, Zxid: Zxid{Epoch: 6}})
	s.expectSent("without a quorum")
	s.slowDisk = true
	s.fromLearner(2, Message{Type: FollowerInfo, Zxid: Zxid{Epoch: 4}})
	s.expectSent("before its own promise is durable")
	if got := s.writes[len(s.writes)-1].Registers; got != (protocols.Registers{7, 2}) {
		t.Errorf("writes %v", got)
	}
	s.slowDisk = false
	s.persisted(s.r.seq)
	s.expectSent("after it", "1: LEADERINFO epoch 7", "2: LEADERINFO epoch 7")
	s.fromLearner(4, Message{Type: FollowerInfo, Zxid: Zxid{Epoch: 9}})
	s.expectSent("late, and with a later promise", "4: LEADERINFO epoch 7")
}

// A learner that has accepted the same epoch before may follow the leader, but does not count for the quorum.
func TestRepeatedPromiseDoesNotCount(t *testing.T) {
	s := newLeaderElect(t, 5, newDisk(1, 1))
	for id := NodeID(1); id <= 3; id++ {
		s.fromLearner(id, Message{Type: FollowerInfo, Zxid: Zxid{Epoch: 1}})
	}
	s.takeSent()
	s.fromLearner(1, Message{Type: AckEpoch, CurrentEpoch: NoEpoch})
	s.fromLearner(2, Message{Type: AckEpoch, CurrentEpoch: 1})
	s.expectSent("with one acknowledgement")
	s.fromLearner(3, Message{Type: AckEpoch, CurrentEpoch: 1})
	s.expectSent("with two", "1: DIFF 0.0", "1: NEWLEADER epoch 2", "2: DIFF 0.0", "2: NEWLEADER epoch 2", "3: DIFF 0.0", "3: NEWLEADER epoch 2")
}

func TestLeaderElectResignsForAMoreRecentVoter(t *testing.T) {
	mine := newDisk(2, 2, zx(1, 4), zx(2, 2))
	for _, c := range []struct {
		name  string
		epoch uint64
		last  Zxid
		stays bool
	}{
		{"level", 2, zx(2, 2), true},
		{"behind", 2, zx(2, 1), true},
		{"a longer log of an earlier epoch", 1, zx(2, 9), true},
		{"a longer log", 2, zx(2, 3), false},
		{"a later epoch", 3, zx(1, 4), false},
	} {
		s := newLeaderElect(t, 3, mine)
		s.fromLearner(1, Message{Type: FollowerInfo, Zxid: Zxid{Epoch: 2}})
		s.takeSent()
		s.fromLearner(1, Message{Type: AckEpoch, CurrentEpoch: c.epoch, Zxid: c.last})
		if stays := s.r.role == protocols.Leader; stays != c.stays {
			t.Errorf("%s: server is still leader = %t, want %t: %v", c.name, stays, c.stays, s.r)
		}
		if !c.stays && s.takeSent()[0] != "1: CLOSE" {
			t.Errorf("%s: does not hang up", c.name)
		}
	}
	// After a quorum has acknowledged the epoch, the leader no longer compares histories. It truncates the
	// log of a late learner.
	s := newEstablishedLeader(t, mine)
	s.fromLearner(2, Message{Type: FollowerInfo}, Message{Type: AckEpoch, CurrentEpoch: 2, Zxid: zx(2, 9)})
	s.expectSent("a late one", "2: LEADERINFO epoch 3", "2: TRUNC 2.2", "2: NEWLEADER epoch 3")
}

// A learner that has accepted the new epoch and restarted cannot acknowledge this epoch. If the quorum needs
// this learner, the leader must resign, so that another epoch starts.
func TestLeaderElectResignsWhenItsEpochCannotHaveAQuorum(t *testing.T) {
	again := Message{Type: AckEpoch, CurrentEpoch: NoEpoch}
	s := newLeaderElect(t, 3, newDisk(1, 1))
	s.fromLearner(1, Message{Type: FollowerInfo, Zxid: Zxid{Epoch: 1}}, again)
	if s.r.role != protocols.Candidate || s.takeSent()[1] != "1: CLOSE" {
		t.Errorf("waits: %v", s.r)
	}
	s = newLeaderElect(t, 3, newDisk(1, 1))
	s.fromLearner(1, Message{Type: FollowerInfo, Zxid: Zxid{Epoch: 1}})
	s.fromLearner(2, Message{Type: FollowerInfo, Zxid: Zxid{Epoch: 1}})
	s.fromLearner(1, again)
	if s.r.role != protocols.Leader {
		t.Errorf("does not wait for 2: %v", s.r)
	}
}

// Servers 4, 9 and 60000 are not in the configuration. The first ID is below the greatest configured ID, and
// the other two are above it.
func TestServersThatAreNotConfiguredChangeNothing(t *testing.T) {
	known := func(c *Config) { c.Observers = []NodeID{5} }
	for name, s := range map[string]*solo{
		"looking":      newSolo(t, 3, 3, newDisk(1, 1), known),
		"elected":      newLeaderElect(t, 3, newDisk(1, 1), known),
		"established":  newEstablishedLeader(t, newDisk(1, 1), known),
		"following":    newLearner(t, newDisk(1, 1)),
		"an observer":  newServingObserver(t, newDisk(1, 1), 2),
		"in the epoch": newServingFollower(t, newDisk(1, 1), 2),
		"about to decide": func() *solo {
			s := newSolo(t, 3, 3, newDisk(1, 1), known)
			s.receive(1, looking(1, s.r.proposedVote))
			return s
		}(),
	} {
		before, epoch := s.r.String(), s.r.leaderState.epoch
		for _, from := range []NodeID{0, 4, 9, 60000} {
			if from == s.r.cfg.ID || s.r.isPeer(from) {
				continue
			}
			for kind := range MessageTypes {
				for _, state := range []protocols.Role{protocols.Candidate, protocols.Leader} {
					for _, zxid := range []Zxid{{}, {Epoch: 7}, zx(7, 7)} {
						m := Message{Type: kind, State: state, Learner: from, Conn: 1, Leader: from, ElectionEpoch: 9, PeerEpoch: 9, Zxid: zxid, Command: command(1)}
						s.takeSent()
						s.receive(from, m)
						m.Learner, m.Conn = s.r.cfg.ID, s.r.link.conn
						s.receive(from, m)
						if info := kind == FollowerInfo || kind == ObserverInfo; info && s.r.role == protocols.Leader && s.sent[0] != fmt.Sprintf("%d: CLOSE", from) {
							t.Errorf("%s: answers %v of %d with %q", name, m, from, s.sent)
						}
					}
				}
			}
			s.call(func(r *Replica) { r.Disconnected(s.now, from, &s.out) })
		}
		if after := s.r.String(); after != before || s.r.leaderState.epoch != epoch {
			t.Errorf("%s: from %s\nto %s", name, before, after)
		}
	}
}

// An observer gets INFORM, and a follower gets PROPOSAL and COMMIT. So the leader rejects a server that
// connects in the wrong role.
func TestServersInAnotherRoleAreRejected(t *testing.T) {
	s := newEstablishedLeader(t, newDisk(1, 1), withObservers)
	s.fromLearner(2, Message{Type: ObserverInfo})
	s.fromLearner(4, Message{Type: FollowerInfo})
	s.expectSent("in the wrong role", "2: CLOSE", "4: CLOSE")
	s.fromLearner(4, Message{Type: ObserverInfo})
	s.expectSent("in its own", "4: LEADERINFO epoch 2")
}
