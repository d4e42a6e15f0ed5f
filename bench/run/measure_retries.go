package run

import (
	"raftzab/bench"
	"raftzab/bench/fault"
	"raftzab/protocols"
	"raftzab/results"
	"raftzab/zab"
)

// Hindrances are what makes one election of Zab longer than another, by steps:
// a learner that finds its leader's port not open waits 100 ms, and a vote that
// comes too early is repeated only after min_notification_interval.
type electionRetries struct {
	refused  int
	unheard  []int // by voter
	fromLogs bool  // the servers' logs tell
}

// A hinderer is a system that says itself what hindered an election.
type retryReporter interface {
	Mark()
	Retries() (connections int, votes []int) // votes by voter
}

func (r *electionRetries) reset(voters int) {
	r.unheard = append(r.unheard[:0], make([]int, voters+1)...)
	r.refused, r.fromLogs = 0, false
}

// begin marks t0.
func (r *electionRetries) begin(v bench.System) {
	if s, ok := v.(retryReporter); ok {
		r.fromLogs = true
		s.Mark()
	}
}

// end marks that a new leader is active.
func (r *electionRetries) end(v bench.System) {
	if s, ok := v.(retryReporter); ok && r.fromLogs {
		var votes []int
		r.refused, votes = s.Retries()
		copy(r.unheard, votes)
	}
}

// hinders takes in a message of our own Zab: an answer to who looks for a leader
// from who has not given the old one up, or to who dials a port that is not open.
func (m *failoverMeter) countRetry(from, to NodeID, kind uint8, v fault.View) {
	if m.protocol != "zab" || !m.inProgress() || from == m.oldLeader || int(from) > m.voters || int(to) > m.voters {
		return
	}
	switch zab.MessageType(kind) {
	case zab.Refused:
		m.retries.refused++
	case zab.Notification:
		// The status is that after the step: who leaves its leader speaks as a candidate.
		if s, ok := v.Status(from); ok && s.Role != protocols.Candidate && m.nodes[from].roundsEntered == 0 {
			m.retries.unheard[to]++
		}
	}
}

// report fills the row.
func (r *electionRetries) report(row *results.Trial, winner NodeID, seesMessages bool) {
	if seesMessages || r.fromLogs {
		row.ConnectRetries, row.VotesUnheard = results.Number(r.refused), results.Number(r.unheard[winner])
	}
}
