package meter

import (
	"slices"

	"raftzab/protocols"
)

// Timers measures the election timeouts of Raft from outside the replicas. A timeout lasts from the
// last reset of a server's timer until the server becomes a candidate.
//
// The meter follows the rules of the Raft paper (§5.2, §5.4, figure 2). A server resets its timer when it
// grants a vote or becomes a candidate. It also resets the timer on AppendEntries or InstallSnapshot from the
// current leader. The timer starts when the process starts and when a leader steps down.
type Timers struct {
	baseMeter
	enabled           bool
	since             []Time // time of each node's last timer reset; valid only while the timer runs
	running           []bool
	refusedAt         []Time // time of each node's last refused vote since the timer's reset, or 0
	shortest, longest Time   // shortest and longest measured timeout; -1 before the first
	afterRefusal      Time   // shortest time from a refused vote to the end of the timeout; -1 before the first
}

// TimerColumns are the columns that Timers fills.
var TimerColumns = []string{"timer_min_ms", "timer_max_ms", "timer_refusal_ms"}

func (m *Timers) reset(c *Config) bool {
	n := c.Servers + 1
	m.enabled = c.ShowsTimers
	if !m.enabled {
		return false
	}
	m.since, m.running = slices.Grow(m.since[:0], n)[:n], slices.Grow(m.running[:0], n)[:n]
	m.refusedAt = slices.Grow(m.refusedAt[:0], n)[:n]
	clear(m.running)
	m.shortest, m.longest, m.afterRefusal = -1, -1, -1
	return true
}

// Start records that a server's timer was started or reset.
func (m *Timers) Start(now Time, node NodeID) {
	if m.enabled {
		m.since[node], m.running[node], m.refusedAt[node] = now, true, 0
	}
}

// Skip records that a server campaigns although its timer has not expired, as in a transfer of the leadership.
func (m *Timers) Skip(node NodeID) { m.running[node] = false }

func (m *Timers) observe(now Time, node NodeID, e *protocols.Event) {
	switch {
	case e.Kind == protocols.RoleChanged && e.Role == protocols.Leader:
		m.running[node] = false
	case e.Kind == protocols.RoleChanged && e.Role == protocols.Follower && !m.running[node]: // a leader steps down
		m.Start(now, node)
	case e.Kind == protocols.VoteCast && e.Peer != node:
		m.Start(now, node)
	case e.Kind == protocols.VoteRefused:
		m.refusedAt[node] = now
	case e.Kind == protocols.RoundBegan:
		if waited := now - m.since[node]; m.running[node] {
			m.longest = max(m.longest, waited)
			if m.shortest < 0 || waited < m.shortest {
				m.shortest = waited
			}
			if at := m.refusedAt[node]; at != 0 && (m.afterRefusal < 0 || now-at < m.afterRefusal) {
				m.afterRefusal = now - at
			}
		}
		m.Start(now, node)
	}
}

func (m *Timers) report(row *Row) {
	if m.longest >= 0 {
		row.TimerLeast, row.TimerMost = Milliseconds(m.shortest), Milliseconds(m.longest)
	}
	if m.afterRefusal >= 0 {
		row.TimerRefusal = Milliseconds(m.afterRefusal)
	}
}

// A TimerObserver wraps a replica and reports each message from a current leader, and each message that starts a campaign.
type TimerObserver[M protocols.Message] struct {
	protocols.Replica[M]
	LeaderTerm      func(m M) (term uint64, leads bool) // returns m's term and whether only a leader sends m
	OnLeaderMessage func()
	OnTransfer      func()
}

func (o *TimerObserver[M]) Receive(now Time, from NodeID, m M, out *protocols.Output[M]) {
	if term, leads := o.LeaderTerm(m); leads && term >= o.Replica.Status().Epoch {
		o.OnLeaderMessage()
	}
	earlier := len(out.Events)
	o.Replica.Receive(now, from, m, out)
	if slices.ContainsFunc(out.Events[earlier:], func(e protocols.Event) bool { return e.Kind == protocols.RoundBegan }) {
		o.OnTransfer()
	}
}

// Transfer calls Transfer of the wrapped replica, if the replica supports leadership transfer.
func (o *TimerObserver[M]) Transfer(now Time, to NodeID, out *protocols.Output[M]) {
	if t, ok := o.Replica.(protocols.Transferrer[M]); ok {
		t.Transfer(now, to, out)
	}
}

// Reconfigure calls the wrapped replica. Scenarios change the members only in systems that support it.
func (o *TimerObserver[M]) Reconfigure(now Time, c protocols.Change, out *protocols.Output[M]) protocols.Admission {
	return o.Replica.(protocols.Reconfigurer[M]).Reconfigure(now, c, out)
}

func (o *TimerObserver[M]) Members() (committed, latest protocols.Configuration) {
	return o.Replica.(protocols.Reconfigurer[M]).Members()
}
