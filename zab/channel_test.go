package zab

import (
	"fmt"
	"testing"

	"raftzab/protocols"
)

func TestLastNotificationIsSentAgainOnceAfterABreak(t *testing.T) {
	s := newSolo(t, 1, 3, protocols.Recovered{}, nil)
	s.takeSent()
	const vote = "2: NOTIFICATION round 1: LOOKING votes for 1 (epoch 0, zxid 0.0)"
	broken := func() { s.call(func(r *Replica) { r.Disconnected(s.now, 2, &s.out) }) }
	broken()
	s.expectSent("after a break", vote)
	broken()
	s.expectSent("after another with no word in between")
	s.receive(2, looking(1, Vote{}))
	s.expectSent("on the next connection", vote)
	broken()
	s.expectSent("after a word and a break", vote)
	s.advance(200 * millisecond)
	s.takeSent()
	broken()
	s.expectSent("after the back-off and a break", vote)
}

// As in QuorumCnxManager.SendWorker, a server first repeats its last notification on a new connection. It
// does so in every state. Its answer to the peer follows.
func TestNewConnectionBeginsWithTheLastNotification(t *testing.T) {
	const own, elected = "1: NOTIFICATION round 1: LOOKING votes for 3 (epoch 0, zxid 0.0)", "1: NOTIFICATION round 1: LEADING votes for 3 (epoch %d, zxid 0.0)"
	alone := newSolo(t, 3, 3, protocols.Recovered{}, nil)
	for _, c := range []struct {
		name string
		s    *solo
		want []string
	}{
		{"looking", alone, []string{own}},
		{"elected", newLeaderElect(t, 3, protocols.Recovered{}), []string{own, fmt.Sprintf(elected, 0)}},
		{"established", newEstablishedLeader(t, protocols.Recovered{}), []string{own, fmt.Sprintf(elected, 1)}},
	} {
		c.s.takeSent()
		for range 3 { // the process is down, and refuses connections
			c.s.call(func(r *Replica) { r.Disconnected(c.s.now, 1, &c.s.out) })
		}
		c.s.takeSent()
		c.s.receive(1, looking(1, Vote{Leader: 1}))
		c.s.expectSent(c.name, c.want...)
		c.s.receive(1, looking(1, Vote{Leader: 1}))
		c.s.expectSent(c.name+", on the same connection", c.want[1:]...)
		c.s.call(func(r *Replica) { r.Disconnected(c.s.now, 1, &c.s.out) })
		c.s.takeSent()
		if last := c.want[len(c.want)-1]; c.name != "looking" {
			c.s.receive(1, looking(1, Vote{Leader: 1}))
			c.s.expectSent(c.name+", on the next one", last, last)
		}
	}

	// A follower also repeats its last notification, and so does a voter to an observer.
	s := newSolo(t, 1, 3, newDisk(1, 1), withObservers)
	s.receive(4, looking(1, Vote{}))
	s.followAgain()
	for _, peer := range []NodeID{2, 4} {
		s.call(func(r *Replica) { r.Disconnected(s.now, peer, &s.out) })
		s.receive(peer, looking(1, Vote{}))
	}
	const looks, follows = "NOTIFICATION round 1: LOOKING votes for 1 (epoch 1, zxid 0.0)", "NOTIFICATION round 7: FOLLOWING votes for 3 (epoch 9, zxid 0.0)"
	s.expectSent("follower", "3: FOLLOWERINFO epoch 1", "2: "+looks, "2: "+follows, "4: "+looks, "4: "+follows)
}

// A notification that waits for the disk is not sent early on a new connection.
func TestNewConnectionWaitsForTheDisk(t *testing.T) {
	s := newServingFollower(t, newDisk(1, 1), 2)
	s.slowDisk = true
	s.fromLeader(Message{Type: Proposal, Zxid: zx(2, 1)}, Message{Type: Close})
	s.call(func(r *Replica) { r.Disconnected(s.now, 2, &s.out) })
	s.receive(2, looking(1, Vote{Leader: 2}))
	s.expectSent("before the fsync")
	s.persisted(s.r.seq)
	const vote = "NOTIFICATION round 8: LOOKING votes for 1 (epoch 2, zxid 2.1)"
	s.expectSent("after it", "2: "+vote, "3: "+vote)
}

// The follower restarts after it has accepted the epoch. Its new vote is better than the leader's, and the
// leader's LEADING alone is not a quorum. So the leader must resign.
func TestNewLeaderResignsWhenItsOnlyFollowerLooksAgain(t *testing.T) {
	for _, c := range []struct {
		name  string
		vote  Vote
		later Time
		stays bool
	}{
		{"it has accepted the epoch", Vote{Leader: 1, PeerEpoch: 1}, 0, false},
		{"it can elect us again", Vote{Leader: 1}, 0, true},
		{"later, the leader looks at its quorum once a tick", Vote{Leader: 1, PeerEpoch: 1}, 50 * millisecond, true},
	} {
		s := newEstablishedLeader(t, protocols.Recovered{})
		s.advance(c.later)
		s.call(func(r *Replica) { r.Disconnected(s.now, 1, &s.out) })
		s.receive(1, looking(1, c.vote))
		if stays := s.r.role == protocols.Leader; stays != c.stays {
			t.Errorf("%s: server is still leader = %t, want %t: %v", c.name, stays, c.stays, s.r)
		}
	}
	s := newEstablishedLeader(t, protocols.Recovered{})
	s.receive(2, looking(1, Vote{Leader: 2, PeerEpoch: 1}))
	if s.r.role != protocols.Leader {
		t.Errorf("resigns although it has a quorum: %v", s.r)
	}
}
