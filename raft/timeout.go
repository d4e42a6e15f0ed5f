package raft

import (
	"fmt"
	"math/rand/v2"

	"raftzab/protocols"
)

// Draw returns a random timeout from the range.
func (t Timeout) Draw(rng *rand.Rand) protocols.Time {
	if t.Max <= t.Min {
		return t.Min
	}
	return t.Min + protocols.Time(rng.Int64N(int64(t.Max-t.Min)))
}

// A TimeoutPolicy chooses an election timeout each time that a voter resets its election timer. The timeout
// must be positive, and may lie outside of Timer.Range. Raft's own policy is t.Range.Draw(t.Rand).
//
// A policy cannot make Raft unsafe. If leases are on, a server that has heard from a leader waits for at least
// ElectionTimeout.Min, whatever the policy returns. The leader's lease depends on this wait.
type TimeoutPolicy func(t Timer) protocols.Time

// A Timer describes the server that resets its election timer.
type Timer struct {
	ID     protocols.NodeID
	Role   protocols.Role // Follower or Candidate
	Term   uint64
	Leader protocols.NodeID  // leader of the term; None if unknown
	Last   protocols.EntryID // last entry of the log
	Now    protocols.Time

	Range Timeout    // ElectionTimeout, or CandidateTimeout if it applies
	Rand  *rand.Rand // the only source of randomness that keeps trials reproducible
}

// longestTimeout is more than a year. Longer timeouts are shortened to it, so that deadlines cannot overflow.
const longestTimeout protocols.Time = 1 << 55

// policyDeadline returns the time at which the timeout of the TimeoutPolicy ends.
func (r *Replica) policyDeadline(now protocols.Time, t Timeout) protocols.Time {
	timeout := r.cfg.TimeoutPolicy(Timer{ID: r.cfg.ID, Role: r.role, Term: r.currentTerm, Leader: r.leader, Last: r.log.Last(), Now: now, Range: t, Rand: r.rng})
	if timeout <= 0 {
		panic(fmt.Sprintf("raft: the TimeoutPolicy returned %d ns; a timeout must be positive", timeout))
	}
	deadline := now + min(timeout, longestTimeout)
	if r.cfg.hasLeases() {
		return max(deadline, r.refuseVotesUntil) // a candidate votes for itself, which would break the lease
	}
	return deadline
}
