package raft

import (
	"testing"

	"raftzab/protocols"
)

func withDisconnect(c *Config) { c.DisconnectTimeout = Timeout{10 * millisecond, 20 * millisecond} }

func TestOnlyTheLeadersConnectionShortensTheTimeout(t *testing.T) {
	for _, c := range []struct {
		name     string
		edit     func(*Config)
		peer     protocols.NodeID
		shortens bool
	}{
		{"the leader", withDisconnect, 1, true},
		{"another follower", withDisconnect, 2, false},
		{"without the option", withDefaults, 1, false},
		{"a learner", func(c *Config) { withDisconnect(c); withLearners(1)(c) }, 1, false},
		{"a longer timeout", func(c *Config) { c.DisconnectTimeout = Timeout{400 * millisecond, 500 * millisecond} }, 1, false},
	} {
		e := newEnsembleWith(t, 3, c.edit)
		e.elect(1)
		s := e.at(3)
		before := s.electionAt
		e.disconnect(3, c.peer)
		if wait := s.electionAt - e.now; c.shortens && (wait < 10*millisecond || wait >= 20*millisecond) || !c.shortens && s.electionAt != before {
			t.Errorf("%s: the election is due in %d ns, and was due in %d ns", c.name, wait, before-e.now)
		}
	}
}

// A crashed leader's kernel answers each message in flight with a reset. The earliest of several draws would be early on all
// busy followers, and their votes would split.
func TestFurtherResetsDoNotDrawTheTimeoutAgain(t *testing.T) {
	e := newEnsembleWith(t, 3, withDisconnect)
	e.elect(1)
	for range 2 { // the second suspicion follows a heartbeat
		e.disconnect(2, 1)
		first := e.at(2).electionAt
		for range 50 {
			e.disconnect(2, 1)
		}
		if got := e.at(2).electionAt; got != first || first >= e.now+20*millisecond {
			t.Errorf("the election is due in %d ns after one reset, and in %d ns after more", first-e.now, got-e.now)
		}
		e.fireHeartbeat(1)
		e.settle()
	}
}

func TestAHeartbeatEndsTheSuspicion(t *testing.T) {
	e := newEnsembleWith(t, 3, withDisconnect)
	e.elect(1)
	e.disconnect(1, 2)
	e.fireHeartbeat(1)
	e.settle()
	if s := e.at(2); s.electionAt < e.now+s.cfg.ElectionTimeout.Min || !s.heardFromLeader(e.now) {
		t.Errorf("the election is due in %d ns", s.electionAt-e.now)
	}
}

// The leader is healthy, but both followers lose their connections. With leases they must not elect a new
// leader while the old one can still answer reads by itself.
func TestAClosedConnectionDoesNotEndALease(t *testing.T) {
	for _, leases := range []bool{false, true} {
		e := newEnsembleWith(t, 3, func(c *Config) {
			withDisconnect(c)
			c.CheckQuorum = true
			if leases {
				withLeases(c)
			}
		})
		e.elect(1)
		heard := e.now
		e.disconnect(1, 2)
		e.disconnect(1, 3)
		e.receive(3, 2, Message{Type: RequestVote, Term: 2, LastLog: at(1, 1)})
		if voted := e.at(3).votedFor == 2; voted == leases {
			t.Errorf("with leases %t, a follower votes at once: %t", leases, voted)
		}
		wait := e.at(2).electionAt - heard
		if leases {
			wait -= e.at(2).cfg.ElectionTimeout.Min
		}
		if wait < 0 || wait >= 20*millisecond || e.at(2).electionAt < e.at(1).leaseEnd() {
			t.Errorf("with leases %t, the election is due at %d, and the lease ends at %d", leases, e.at(2).electionAt, e.at(1).leaseEnd())
		}
	}
}
