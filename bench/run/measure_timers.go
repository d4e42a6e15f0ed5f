package run

import (
	"slices"

	"raftzab/protocols"
	"raftzab/results"
)

// timers measure, from outside, for how long servers wait before they stand: from
// the last thing that starts a server's election timer again to its candidacy. By
// the paper (§5.2, §5.4, figure 2) that is a vote that it grants, AppendEntries (or InstallSnapshot)
// of the current leader, and a candidacy of its own; and it starts with the
// process, and when a leader steps down.
type timerMeter struct {
	supported         bool // messages of the leader can be told
	enabled           bool
	since             []Time // by node: when its timer started; running where it has one
	running           []bool
	shortest, longest Time // of all waits; -1: none
}

// timerEvents is what timers listen to.
var timerEvents = protocols.Events(protocols.RoundBegan, protocols.VoteCast, protocols.RoleChanged)

func (m *timerMeter) reset(s *Settings) {
	n := s.members() + 1
	prevote := s.Raft.PreVote != nil && *s.Raft.PreVote // who stands has asked before
	m.enabled = m.supported && !prevote && (slices.Contains(s.Columns, "timer_min_ms") || slices.Contains(s.Columns, "timer_max_ms"))
	if !m.enabled {
		return
	}
	m.since, m.running = slices.Grow(m.since[:0], n)[:n], slices.Grow(m.running[:0], n)[:n]
	clear(m.running)
	m.shortest, m.longest = -1, -1
}

// start takes in that a server's timer starts again.
func (m *timerMeter) start(now Time, node NodeID) {
	if m.enabled {
		m.since[node], m.running[node] = now, true
	}
}

func (m *timerMeter) observe(now Time, node NodeID, e *protocols.Event) {
	switch {
	case !m.enabled:
	case e.Kind == protocols.RoleChanged && e.Role == protocols.Leader:
		m.running[node] = false
	case e.Kind == protocols.RoleChanged && e.Role == protocols.Follower && !m.running[node], e.Kind == protocols.VoteCast && e.Peer != node:
		m.start(now, node)
	case e.Kind == protocols.RoundBegan:
		if waited := now - m.since[node]; m.running[node] {
			m.longest = max(m.longest, waited)
			if m.shortest < 0 || waited < m.shortest {
				m.shortest = waited
			}
		}
		m.start(now, node)
	}
}

func (m *timerMeter) report(row *results.Trial) {
	if m.enabled && m.longest >= 0 {
		row.TimerLeast, row.TimerMost = milliseconds(m.shortest), milliseconds(m.longest)
	}
}

// An audible replica tells its timer when the leader has spoken.
type timerObserver[M protocols.Message] struct {
	protocols.Replica[M]
	leaderTerm      func(m M) (term uint64, leads bool) // whether only the leader of a term sends this
	onLeaderMessage func()
}

func (o *timerObserver[M]) Receive(now Time, from NodeID, m M, out *protocols.Output[M]) {
	if term, leads := o.leaderTerm(m); leads && term >= o.Replica.Status().Epoch {
		o.onLeaderMessage()
	}
	o.Replica.Receive(now, from, m, out)
}

// Transfer hands over to another server, where the replica can.
func (o *timerObserver[M]) Transfer(now Time, to NodeID, out *protocols.Output[M]) {
	if t, ok := o.Replica.(protocols.Transferrer[M]); ok {
		t.Transfer(now, to, out)
	}
}
