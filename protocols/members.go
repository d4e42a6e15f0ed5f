package protocols

import "slices"

// Members are the servers of a cluster. They say who votes, and what a majority is. Servers can have any numbers.
type Members struct {
	Voters    []NodeID
	Observers []NodeID // they receive the log without a vote; Raft calls them learners
}

// NumberedMembers returns the voters 1, 2, …, followed by the observers.
func NumberedMembers(voters, observers int) (m Members) {
	for i := range voters {
		m.Voters = append(m.Voters, NodeID(1+i))
	}
	for i := range observers {
		m.Observers = append(m.Observers, NodeID(1+voters+i))
	}
	return m
}

// All returns the voters, followed by the observers.
func (m *Members) All() []NodeID { return slices.Concat(m.Voters, m.Observers) }

// IsVoter reports whether a server has a vote.
func (m *Members) IsVoter(id NodeID) bool {
	i := uint(id) - 1 // the usual position
	return i < uint(len(m.Voters)) && m.Voters[i] == id || slices.Contains(m.Voters, id)
}

// IsMember reports whether a server is a voter or an observer.
func (m *Members) IsMember(id NodeID) bool { return m.IsVoter(id) || slices.Contains(m.Observers, id) }

// Majority returns the smallest number of voters that is a majority.
func (m *Members) Majority() int { return len(m.Voters)/2 + 1 }

// Minority returns the greatest number of voters without which a majority remains.
func (m *Members) Minority() int { return len(m.Voters) - m.Majority() }

// HasMajority reports whether a condition holds for a majority of the voters.
func (m *Members) HasMajority(holds func(NodeID) bool) bool {
	count := 0
	for _, id := range m.Voters {
		if holds(id) {
			count++
		}
	}
	return count >= m.Majority()
}
