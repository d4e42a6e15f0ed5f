package zab

import (
	"testing"

	"raftzab/protocols"
)

func withFinalizeEarly(c *Config) { c.FinalizeEarly = true }

// Server 1 of five has lost its leader 5. Servers 1, 2 and 4 are a quorum for 4, and server 3 votes last.
func TestFinalizeEarlyNeedsAllVotersExceptThePreviousLeader(t *testing.T) {
	best := Vote{Leader: 4}
	for _, c := range []struct {
		name    string
		edit    func(*Config)
		from    NodeID
		last    Message
		decides bool
	}{
		{"the last voter agrees", withFinalizeEarly, 3, looking(2, best), true},
		{"the last voter has already decided", withFinalizeEarly, 3, following(2, best), true},
		{"without the option", nil, 3, looking(2, best), false},
		{"a worse vote", withFinalizeEarly, 3, looking(2, Vote{Leader: 3}), false},
		{"a better vote", withFinalizeEarly, 3, looking(2, Vote{Leader: 3, PeerEpoch: 1}), false},
		{"an earlier round", withFinalizeEarly, 3, looking(1, best), false},
		{"the previous leader instead", withFinalizeEarly, 5, looking(2, best), false},
	} {
		s := newSolo(t, 1, 5, protocols.Recovered{}, c.edit)
		s.receive(5, leading(1, Vote{Leader: 5}))
		s.receive(4, following(1, Vote{Leader: 5}))
		s.receive(3, following(1, Vote{Leader: 5}))
		s.fromLeader(Message{Type: Close})
		s.receive(4, looking(2, best))
		s.receive(2, looking(2, best))
		if s.r.finalizeAt == 0 {
			t.Fatalf("%s: the server does not wait for better votes: %v", c.name, s.r)
		}
		s.receive(c.from, c.last)
		if decided := s.r.role == protocols.Follower && s.r.leader == 4; decided != c.decides {
			t.Errorf("%s: server follows 4 at once = %t, want %t: %v", c.name, decided, c.decides, s.r)
		}
	}
}

// A server that has just started knows no previous leader.
func TestFinalizeEarlyNeedsAllVotersAfterAStart(t *testing.T) {
	s := newSolo(t, 3, 3, protocols.Recovered{}, withFinalizeEarly)
	for _, from := range []NodeID{1, 2} {
		s.receive(from, looking(1, Vote{Leader: 3}))
		if leads := s.r.role == protocols.Leader; leads != (from == 2) {
			t.Errorf("after the vote of %d: %v", from, s.r)
		}
	}
}

// The winner 3 may not hear all voters. It then refuses connections until its final wait ends.
func TestAnEarlyFollowerTriesUntilTheWinnersWaitHasEnded(t *testing.T) {
	const retry = 20 * millisecond
	s := newSolo(t, 1, 3, protocols.Recovered{}, func(c *Config) { c.FinalizeEarly, c.ConnectRetry = true, retry })
	s.receive(2, looking(1, Vote{Leader: 3}))
	s.receive(3, looking(1, Vote{Leader: 3}))
	for s.r.role == protocols.Follower && s.now < second {
		s.fromLeader(Message{Type: Refused})
		s.advance(retry)
	}
	if want := s.r.cfg.FinalizeWait + maxConnectAttempts*retry; s.now != want {
		t.Errorf("the follower has given up by %d ms, want %d ms as without the option", s.now/millisecond, want/millisecond)
	}
}
