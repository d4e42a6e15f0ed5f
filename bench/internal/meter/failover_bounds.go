package meter

import (
	"slices"
	"strings"

	"raftzab/internal/column/states"
)

// This file says what is certain about a failover when its trial ends too early. A count is a bound only if no later
// event can lower it.

// reopenedOrder is the order in which the states of an election stand in the files if they are all unknown. It is fixed,
// because stored results must stay reproducible byte for byte. A column that is missing here comes first.
var reopenedOrder = strings.Fields(`detect_ms vote_ms activate_ms elect_ms rounds split_rounds split_votes refused_rounds
	votes votes_refused winner_votes messages bytes leader best_leader finalize_restarts connect_retries votes_unheard
	messages_by_type bytes_by_type wire_packets wire_bytes wire_vote_packets wire_vote_bytes`)

// columns returns the columns that an election of this system has. reportBounds gives a state to exactly these, apart
// from a detection that has happened.
func (m *failoverMeter) columns() []string {
	var row Row
	m.reportBounds(&row, m.t0, true)
	names := []string{"detect_ms"}
	for _, x := range row.States {
		names = append(names, x.Column)
	}
	slices.SortStableFunc(names, func(a, b string) int { return slices.Index(reopenedOrder, a) - slices.Index(reopenedOrder, b) })
	return slices.Compact(names)
}

// reportBounds records the states of an election that has no winner at the given time.
func (m *failoverMeter) reportBounds(row *Row, now Time, roundsMayFall bool) {
	atLeast(row, "elect_ms", Milliseconds(now-m.t0))
	if m.detectedAt == 0 {
		atLeast(row, "detect_ms", Milliseconds(now-m.t0))
		lacks(row, states.Unfinished, "vote_ms")
	} else {
		atLeast(row, "vote_ms", Milliseconds(max(0, m.earliestVictory(now)-m.detection())))
	}
	lacks(row, states.Unfinished, "activate_ms", "leader", "best_leader")
	if m.votes > 0 || m.system.showsMessages() {
		atLeast(row, "votes", m.votes)
	}
	if m.system.showsMessages() {
		atLeast(row, "messages", m.messages)
		atLeast(row, "bytes", m.bytes)
	}
	if m.system.MessageTypes != nil {
		atLeast(row, "messages_by_type", m.messages)
		atLeast(row, "bytes_by_type", m.bytes)
	}
	m.reportLeastWire(row, now)
	m.counter.reportBounds(row, roundsMayFall)
}

// mayActivate reports whether a server has won its present round, and so can become active without another vote.
func (s *nodeState) mayActivate() bool { return s.electedAt != 0 && s.wonRound >= s.round }

// earliestVictory returns the earliest time at which the future leader can have won.
func (m *failoverMeter) earliestVictory(now Time) Time {
	for i := range m.nodes {
		if s := &m.nodes[i]; s.mayActivate() {
			now = min(now, s.electedAt)
		}
	}
	return now
}

// firstOpenRound returns the lowest round that the future leader can have won. A server that campaigns alone does not
// raise it, because the others can still elect a leader in an earlier round.
func (m *failoverMeter) firstOpenRound() uint64 {
	var rounds []uint64
	for _, id := range m.members.Voters {
		rounds = append(rounds, m.counter.roundOf(id))
	}
	slices.Sort(rounds)
	first := rounds[m.faults.Quorums.ElectionSize(m.members)-1]
	for i := range m.nodes {
		if s := &m.nodes[i]; s.mayActivate() {
			first = min(first, s.wonRound)
		}
	}
	return first
}

// reportLeastRounds records the rounds that are over.
func (m *failoverMeter) reportLeastRounds(row *Row, roundsMayFall bool) {
	if roundsMayFall {
		lacks(row, states.Unfinished, "rounds", "split_rounds", "split_votes", "refused_rounds")
		return
	}
	first := m.firstOpenRound()
	var over Row
	m.counter.count(&over, first)
	for i := range m.rounds { // a late vote can still decide a round that a server has not left
		r := &m.rounds[i]
		isInRound := func(s nodeState) bool { return s.round == r.number }
		if r.number < first && !r.won && slices.ContainsFunc(m.nodes, isInRound) {
			over.SplitRounds = max(0, over.SplitRounds-1)
			over.SplitVotes = max(0, over.SplitVotes-1)
		}
	}
	atLeast(row, "rounds", over.Rounds)
	atLeast(row, "split_rounds", over.SplitRounds)
	atLeast(row, "split_votes", over.SplitVotes)
	lacks(row, states.Unfinished, "refused_rounds") // a second candidate can turn such a round into a split vote
}
