package faultstate

import (
	"cmp"

	"raftzab/protocols"
)

// Quorums holds the numbers of voters that elect a leader and that commit an entry. A size of 0 means a majority.
type Quorums struct{ Election, Commit int }

// ElectionSize returns the number of votes that a leader needs.
func (q Quorums) ElectionSize(m *protocols.Members) int { return cmp.Or(q.Election, m.Majority()) }

// CanCommit reports whether the voters that satisfy a condition are enough for an existing leader.
func (q Quorums) CanCommit(m *protocols.Members, holds func(protocols.NodeID) bool) bool {
	return hasQuorum(m, q.Commit, holds)
}

// CanStart reports whether the voters that satisfy a condition can elect a leader, and then commit.
func (q Quorums) CanStart(m *protocols.Members, holds func(protocols.NodeID) bool) bool {
	return hasQuorum(m, max(q.Election, q.Commit), holds)
}

func hasQuorum(m *protocols.Members, size int, holds func(protocols.NodeID) bool) bool {
	if size == 0 {
		return m.HasMajority(holds)
	}
	for _, id := range m.Voters {
		if holds(id) {
			size--
		}
	}
	return size <= 0
}
