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

// A RefusalPolicy chooses for how long a server refuses candidates after it has heard from a leader. With PreVote or
// CheckQuorum, no election succeeds until a majority grants votes again, however short the timeouts are. A TimeoutPolicy
// that goes below ElectionTimeout.Min therefore needs a RefusalPolicy that returns its shortest timeout.
//
// The result is limited to ElectionTimeout.Min, which is also Raft's own choice. If leases are on, the policy is ignored,
// because the leader counts on the full time and cannot know of a shorter one.
type RefusalPolicy func(t Timer) protocols.Time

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

func (r *Replica) timer(now protocols.Time, t Timeout) Timer {
	return Timer{ID: r.cfg.ID, Role: r.role, Term: r.currentTerm, Leader: r.leader, Last: r.log.Last(),
		Now: now, Range: t, Rand: r.rng}
}

// refusalTime returns for how long the server refuses candidates from now on.
func (r *Replica) refusalTime(now protocols.Time) protocols.Time {
	t := r.cfg.ElectionTimeout
	if r.cfg.RefusalPolicy == nil || r.cfg.hasLeases() {
		return t.Min
	}
	return min(max(r.cfg.RefusalPolicy(r.timer(now, t)), 0), t.Min)
}

// isPolicyHeldBack reports whether the TimeoutPolicy wants an election that a server in this one's place would refuse.
func (r *Replica) isPolicyHeldBack() bool {
	return r.cfg.TimeoutPolicy != nil && r.canVote && (r.cfg.PreVote || r.cfg.CheckQuorum) && r.policyAt < r.refuseVotesUntil
}

// policyDeadline returns the time at which the timeout of the TimeoutPolicy ends.
func (r *Replica) policyDeadline(now protocols.Time, t Timeout) protocols.Time {
	timeout := r.cfg.TimeoutPolicy(r.timer(now, t))
	if timeout <= 0 {
		panic(fmt.Sprintf("raft: the TimeoutPolicy returned %d ns; a timeout must be positive", timeout))
	}
	r.policyAt = now + min(timeout, longestTimeout)
	if r.cfg.hasLeases() {
		return max(r.policyAt, r.refuseVotesUntil) // a candidate votes for itself, which would break the lease
	}
	return r.policyAt
}
