package run

import (
	"raftzab/bench"
	"raftzab/bench/fault"
	"raftzab/protocols"
	"raftzab/results"
	"raftzab/zab"
)

// electionRetries counts the retries that each delay a Zab election by a fixed time. A learner waits 100 ms
// if the leader's port is not open yet. A vote that arrives too early is repeated only after
// min_notification_interval.
type electionRetries struct {
	refused  int
	unheard  []int // by voter: number of its votes that arrived too early
	fromLogs bool  // the counts come from a retryReporter, which reads server logs
}

// A retryReporter is a system that counts the retries of an election itself. Retries returns the counts since
// the last call of Mark.
type retryReporter interface {
	Mark()
	Retries() (connections int, votes []int) // votes is indexed by voter
}

func (r *electionRetries) reset(voters int) {
	r.unheard = append(r.unheard[:0], make([]int, voters+1)...)
	r.refused, r.fromLogs = 0, false
}

// begin starts counting at t0.
func (r *electionRetries) begin(v bench.System) {
	if s, ok := v.(retryReporter); ok {
		r.fromLogs = true
		s.Mark()
	}
}

// end fetches the system's own counts when a new leader is active.
func (r *electionRetries) end(v bench.System) {
	if s, ok := v.(retryReporter); ok && r.fromLogs {
		var votes []int
		r.refused, votes = s.Retries()
		copy(r.unheard, votes)
	}
}

// countRetry counts a message of this project's Zab that causes a retry. One such message is a refused
// connection. The other is the answer to a vote from a server that still follows the old leader.
func (m *failoverMeter) countRetry(from, to NodeID, kind uint8, v fault.View) {
	if m.protocol != "zab" || !m.inProgress() || from == m.oldLeader || int(from) > m.voters || int(to) > m.voters {
		return
	}
	switch zab.MessageType(kind) {
	case zab.Refused:
		m.retries.refused++
	case zab.Notification:
		// Status shows the state after the step. A server that has just left its leader is already a
		// candidate.
		if s, ok := v.Status(from); ok && s.Role != protocols.Candidate && m.nodes[from].roundsEntered == 0 {
			m.retries.unheard[to]++
		}
	}
}

// report fills the retry columns if the counts are known.
func (r *electionRetries) report(row *results.Trial, winner NodeID, seesMessages bool) {
	if seesMessages || r.fromLogs {
		row.ConnectRetries, row.VotesUnheard = results.Number(r.refused), results.Number(r.unheard[winner])
	}
}
