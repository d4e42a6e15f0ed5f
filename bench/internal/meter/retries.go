package meter

import (
	"raftzab/internal/fault"
	"raftzab/internal/machine/reuse"
	"raftzab/internal/results"
	"raftzab/protocols"
	"raftzab/zab"
)

// An electionRetries counts two kinds of retries that delay a Zab election. A learner retries after 100 ms if
// the leader's port is not open yet. A server repeats its vote after min_notification_interval if the vote
// arrived too early.
type electionRetries struct {
	refused  int
	unheard  []int // for each voter, the number of its votes that arrived too early
	fromLogs bool  // whether the counts come from a retryReporter, which reads server logs
}

// A retryReporter is a system that counts the retries of an election itself. Retries returns the counts since
// the last call of Mark.
type retryReporter interface {
	Mark()
	Retries() (connections int, votes []int) // the slice votes is indexed by voter
}

func (r *electionRetries) reset(servers int) {
	r.unheard = reuse.Zeroed(r.unheard, servers+1)
	r.refused, r.fromLogs = 0, false
}

// begin starts counting at t0.
func (r *electionRetries) begin(v fault.View) {
	if s, ok := v.(retryReporter); ok {
		r.fromLogs = true
		s.Mark()
	}
}

// finish fetches the counts from the system, if the system is a retryReporter. The meter calls finish when a
// new leader is active.
func (r *electionRetries) finish(v fault.View) {
	if s, ok := v.(retryReporter); ok && r.fromLogs {
		var votes []int
		r.refused, votes = s.Retries()
		copy(r.unheard, votes)
	}
}

// onSent counts a message if it causes a retry in this project's Zab. Two kinds of messages cause
// retries. The first kind refuses a connection. The second kind is an answer to a vote, sent by a server that
// still follows the old leader.
func (c *zabCounter) onSent(from, to NodeID, kind uint8, v fault.View) {
	m := c.m
	if betweenVoters := m.members.IsVoter(from) && m.members.IsVoter(to); !betweenVoters || from == m.oldLeader {
		return
	}
	switch zab.MessageType(kind) {
	case zab.Refused:
		c.retries.refused++
	case zab.Notification:
		// Status returns the sender's state after it has handled the event. So a server that has just left
		// its leader already appears as a candidate.
		if s, ok := v.Status(from); ok && s.Role != protocols.Candidate && m.nodes[from].roundsEntered == 0 {
			c.retries.unheard[to]++
		}
	}
}

// report fills the retry columns if the counts are known.
func (r *electionRetries) report(row *Row, winner NodeID, seesMessages bool) {
	if seesMessages || r.fromLogs {
		row.ConnectRetries, row.VotesUnheard = results.Number(r.refused), results.Number(r.unheard[winner])
	}
}
