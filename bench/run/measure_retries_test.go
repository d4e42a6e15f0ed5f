package run

import (
	"math"
	"testing"

	"raftzab/bench/fault"
	"raftzab/bench/random"
	"raftzab/protocols"
	"raftzab/zab"
)

// Votes of a server that looks, answered by those who do not.
func TestVotesThatComeTooEarlyAndPortsThatAreClosedAreCounted(t *testing.T) {
	cell := failover("zab", fault.Crash, 60)
	cell.Settings.Cluster.Voters = 3
	cell.Settings.Probe.Interval = 0
	cell.Settings.Network.Delay = random.Distribution{Shape: random.Uniform, A: 0, B: 10_000_000}
	rows, _ := measure(t, cell, 1)
	var retried, unheard int
	for _, r := range rows {
		// One server is left beside the winner: the vote that it did not count was repeated
		// after 200 ms, and as often as it found the port closed it waited for 100.
		if late := r.VoteMS > 350; late != (r.VotesUnheard > 0) {
			t.Errorf("trial %d: a vote of %.1f ms, %v unheard", r.Trial, r.VoteMS, r.VotesUnheard)
		}
		if waited := math.Floor(float64(r.ActivateMS) / 100); waited != float64(r.ConnectRetries) {
			t.Errorf("trial %d: active after %.1f ms, %v retries", r.Trial, r.ActivateMS, r.ConnectRetries)
		}
		if r.VotesUnheard > 0 {
			unheard++
		}
		if r.ConnectRetries > 0 {
			retried++
		}
	}
	if unheard < 3 || unheard > 30 || retried < 15 || retried > 45 {
		t.Errorf("%d votes unheard and %d ports closed, of 60", unheard, retried)
	}
	rows, _ = measure(t, failover("raft", fault.Crash, 1), 1)
	if r := rows[0]; !math.IsNaN(float64(r.VotesUnheard)) || !math.IsNaN(float64(r.ConnectRetries)) {
		t.Errorf("raft: %v unheard, %v retries", r.VotesUnheard, r.ConnectRetries)
	}
}

// A server that follows the new leader answers those who look as well: what they
// asked did count.
func TestOnlyWhoHasTheOldLeaderLeavesAVoteUnheard(t *testing.T) {
	e := failoverMeter{protocol: "zab", voters: 3}
	e.reset()
	e.begun, e.oldLeader = true, 3
	sys := &roles{protocols.Follower, protocols.Follower}
	e.countRetry(1, 2, uint8(zab.Notification), sys)
	e.nodes[1].roundsEntered = 1
	e.countRetry(1, 2, uint8(zab.Notification), sys)
	e.countRetry(2, 1, uint8(zab.LeaderInfo), sys)
	e.countRetry(3, 1, uint8(zab.Notification), sys)
	e.countRetry(2, 1, uint8(zab.Refused), sys)
	(*sys)[1] = protocols.Candidate
	e.countRetry(2, 1, uint8(zab.Notification), sys)
	if e.retries.unheard[1] != 0 || e.retries.unheard[2] != 1 || e.retries.refused != 1 {
		t.Errorf("%+v", e.retries)
	}
}

// Roles are a system of which only these are asked, by node.
type roles []protocols.Role

func (r *roles) Status(id NodeID) (protocols.Status, bool) {
	return protocols.Status{Role: (*r)[id-1]}, true
}
