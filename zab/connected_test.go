package zab

import (
	"testing"

	"raftzab/protocols"
)

// In these tests, the first delay of a failed winner is 4 × (FinalizeWait + MinNotificationInterval).
const firstStandDelay = 4 * (0 + 200*millisecond)

func preVoteOf(id NodeID) Vote { return Vote{Leader: id, PeerEpoch: preVoteBit} }

// newConnectedWinner returns server 3 of three, which has won the first round with the vote of server 1.
func newConnectedWinner(t *testing.T) *solo {
	s := newSolo(t, 3, 3, protocols.Recovered{}, func(c *Config) { c.ConnectedCandidates, c.FinalizeWait = true, 0 })
	s.winRound()
	return s
}

// winRound lets server 1 support the server until it has won the current round. It returns how long that takes.
func (s *solo) winRound() Time {
	s.t.Helper()
	begin := s.now
	s.receive(1, looking(s.r.logicalClock, preVoteOf(1)))
	for s.r.proposedVote.isPreVote() && s.now-begin < 100*second {
		s.advance(millisecond)
	}
	s.receive(1, looking(s.r.logicalClock, s.r.proposedVote))
	if s.r.role != protocols.Leader {
		s.t.Fatalf("the server has not won with the vote of server 1: %v", s.r)
	}
	return s.now - begin
}

func (s *solo) awaitFollowersInVain() { s.advance(s.r.ticks(s.r.cfg.InitLimit)) }

func TestEachWinnerThatNeverServedStandsLater(t *testing.T) {
	for name, fail := range map[string]func(*solo){
		"no follower connects": (*solo).awaitFollowersInVain,
		"its only follower had accepted the epoch before": func(s *solo) {
			s.fromLearner(1, Message{Type: FollowerInfo}, Message{Type: AckEpoch, CurrentEpoch: NoEpoch})
		},
		"its only follower has a better vote after a restart": func(s *solo) {
			s.fromLearner(1, Message{Type: FollowerInfo}, Message{Type: Close})
			s.receive(1, looking(1, Vote{Leader: 1, PeerEpoch: 5}))
		},
	} {
		s := newConnectedWinner(t)
		fail(s)
		if s.r.role != protocols.Candidate {
			t.Fatalf("%s: the winner has not resigned: %v", name, s.r)
		}
		if got := s.winRound(); got != firstStandDelay {
			t.Errorf("%s: the server stands again after %d ms, want %d", name, got/millisecond, firstStandDelay/millisecond)
		}
	}
}

func TestJoiningARoundKeepsTheTimeToStand(t *testing.T) {
	s := newConnectedWinner(t)
	s.awaitFollowersInVain()
	const waited = 500 * millisecond
	s.advance(waited)
	s.receive(2, looking(9, preVoteOf(2)))
	if got := waited + s.winRound(); got != firstStandDelay {
		t.Errorf("the server stands %d ms after its failure, want %d", got/millisecond, firstStandDelay/millisecond)
	}
}

// While no majority is connected, each winner fails.
func TestTheTimeToStandHasALimit(t *testing.T) {
	s := newConnectedWinner(t)
	for failures := 1; failures <= 30; failures++ {
		s.awaitFollowersInVain()
		if got := s.winRound(); got > 7*firstStandDelay {
			t.Fatalf("after %d failures the server waits %d ms, want at most %d", failures, got/millisecond, 7*firstStandDelay/millisecond)
		}
	}
}

// Servers that cannot hear this server stay in their own rounds, and repeat their pre-votes forever.
func TestOtherRoundsDoNotExtendTheFinalWait(t *testing.T) {
	for name, c := range map[string]struct {
		round uint64
		want  protocols.Role
	}{"an earlier round is ignored": {1, protocols.Leader}, "a later round is joined": {3, protocols.Candidate}} {
		s := newSolo(t, 3, 3, protocols.Recovered{}, func(c *Config) { c.ConnectedCandidates = true })
		s.receive(1, looking(2, preVoteOf(1)))
		s.receive(1, looking(2, s.r.proposedVote))
		for range 3 {
			s.advance(s.r.cfg.FinalizeWait / 2)
			s.receive(2, looking(c.round, preVoteOf(2)))
		}
		if s.r.role != c.want || s.r.finalizeAt != 0 || s.r.logicalClock != max(2, c.round) {
			t.Errorf("%s: the server is %v and waits until %d; want the role %v and no final wait", name, s.r, s.r.finalizeAt, c.want)
		}
	}
}

// A pending change can make every winner depend on this server. The winners then resign, one after the other, when they see
// its newer history.
func TestFollowingAnOlderHistoryKeepsTheTimeToStand(t *testing.T) {
	const waited = 500 * millisecond
	for winnersEpoch, want := range map[uint64]Time{0: firstStandDelay - waited, 1: firstStandDelay} {
		s := newSolo(t, 3, 3, newDisk(1, 1), func(c *Config) { c.ConnectedCandidates, c.FinalizeWait = true, 0 })
		s.winRound()
		s.awaitFollowersInVain()
		s.advance(waited)
		winner := Vote{Leader: 2, PeerEpoch: winnersEpoch}
		s.receive(1, following(2, winner))
		s.receive(2, leading(2, winner))
		s.fromLeader(Message{Type: Close})
		if got := s.winRound(); got != want {
			t.Errorf("after a winner of epoch %d, the server stands in %d ms, want %d", winnersEpoch, got/millisecond, want/millisecond)
		}
	}
}
