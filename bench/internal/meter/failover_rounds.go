package meter

import (
	"cmp"
	"slices"

	"raftzab/bench/internal/ballot"
	"raftzab/internal/episode"
)

// This file records the rounds of a failover, and says why they had no winner. A roundCounter decides which of them count.

// A round is a term in Raft, or an election round in Zab (ZooKeeper's logicalclock). Its fields reflect only the events
// between t0 and the activation of the new leader.
type round struct {
	// number is unique in failoverMeter.rounds, which is in the order of first mention and need not be sorted.
	number uint64

	// hadCandidate is true once a campaign in this round counts, and never becomes false again. A round without it was only
	// mentioned by a vote, a victory or a lone candidate, and appears in no column.
	hadCandidate bool

	// lone is the bit set of the servers that began this round, but whose campaigns do not count so far; see campaignLog. A
	// server leaves the set when its campaign starts to count. Only Raft has such servers.
	lone uint32

	// voters is the bit set of the servers that have voted, including Zab's observers. It only grows.
	voters uint32

	// votes has the ballots of the servers that were voting members when they cast them, so of a subset of voters.
	votes ballot.Box

	// won is true once a server was elected in this round, even if that server never becomes active.
	won bool
}

func (r *round) addCandidate(id NodeID) {
	r.hadCandidate = true
	r.lone &^= 1 << id
}

// findOrAddRound returns the round with the given number. It adds the round to m.rounds if necessary.
func (m *failoverMeter) findOrAddRound(number uint64) *round {
	i := slices.IndexFunc(m.rounds, func(r round) bool { return r.number == number })
	if i < 0 {
		i, m.rounds = len(m.rounds), append(m.rounds, round{number: number})
	}
	return &m.rounds[i]
}

// countsBefore reports whether a round counts as one before a given round.
func (m *failoverMeter) countsBefore(r *round, last uint64) bool {
	return r.number < last && r.hadCandidate && !m.counter.isStray(r)
}

func (m *failoverMeter) electionQuorum() int {
	return cmp.Or(m.quorum, m.faults.Quorums.ElectionSize(m.members))
}

func (r *round) outcome() episode.Outcome {
	switch {
	case r.won:
		return episode.Won
	case r.votes.Without(r.lone).Split():
		return episode.Split
	}
	return episode.Refused
}
