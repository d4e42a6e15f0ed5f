package meter

import (
	"slices"

	"raftzab/internal/episode"
	"raftzab/internal/fault"
	"raftzab/protocols"
)

// A waitMeter measures the longest time for which no new write could succeed, from the first fault on.
//
// The wait at a time t ends with the first success of a write that was sent at t or later. So a success ends all waits that
// began before its write was sent, and the oldest of them is the longest. Unlike the outage, this needs no guess about the
// fault that has stopped the service. Unlike the downtime, it needs no threshold.
type waitMeter struct {
	baseMeter
	window Time // length of the observed window, or 0

	events      int  // faults and repairs so far
	killsLeader bool // whether the first fault is a crash or a power-off of the leader alone
	t0          Time // time of the first fault

	oldest  Time                // when the oldest open wait began
	longest episode.Interval    // of the waits that have ended
	endedBy protocols.RequestID // the write that ended that one
}

func (m *waitMeter) reset(c *Config) bool {
	*m = waitMeter{window: c.Observe}
	return c.HasWriters && c.HasFaults
}

func (m *waitMeter) onFault(now Time, f *faultReport) {
	m.events++
	if m.events > 1 {
		return
	}
	m.t0 = now
	m.oldest = now
	m.killsLeader = f.Kind.Has(fault.Kills) && slices.Equal(f.Nodes, []NodeID{f.leader})
}

func (m *waitMeter) onWrite(w ack) {
	if m.events == 0 || w.at > m.until(w.at) || w.sent < m.oldest {
		return
	}
	if w.at-m.oldest > m.longest.Length() {
		m.longest, m.endedBy = episode.Interval{From: m.oldest, To: w.at}, w.id
	}
	m.oldest = w.sent
}

// until limits a time to the observed window. A trial with a workload runs longer, for its last replies.
func (m *waitMeter) until(now Time) Time {
	if m.window == 0 {
		return now
	}
	return min(now, m.t0+m.window)
}

// sawAllWaits reports whether the trial has covered the time that the column describes. A trial that ends with its first
// new leader has done so only if the old leader cannot return, and no other fault is in force or to come.
func (m *waitMeter) sawAllWaits() bool {
	if m.window > 0 {
		return m.now >= m.t0+m.window && !m.faults.IsRolling()
	}
	return m.isOver || m.killsLeader && m.events == 1 && m.faults.Next() == 0
}

// isLongestOpen reports whether the present wait is the longest so far.
func (m *waitMeter) isLongestOpen() bool {
	return m.events > 0 && m.until(m.now)-m.oldest > m.longest.Length()
}

func (m *waitMeter) report(row *Row) {
	if m.events == 0 {
		m.lacksStart(row, "longest_wait_ms")
		return
	}
	if m.sawAllWaits() && !m.endsInOutage && !m.isLongestOpen() && m.longest.Length() > 0 {
		row.LongestWait = Milliseconds(m.longest.Length())
	} else {
		atLeast(row, "longest_wait_ms", Milliseconds(max(m.until(m.now)-m.oldest, m.longest.Length())))
	}
}
