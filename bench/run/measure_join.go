package run

import (
	"slices"

	"raftzab/bench/fault"
	"raftzab/protocols"
	"raftzab/results"
)

// A joinMeter measures the time from the first restart fault until the restarted servers have caught up. A
// server has caught up when it applies an entry from the current leader's epoch. The current leader may have
// been elected after the restart.
type joinMeter struct {
	enabled     bool
	unsupported bool // true if the system does not report applied entries
	begun       bool
	t0          Time
	pending     []NodeID // restarted servers that have not caught up yet
	took        Time
}

// joinEvents are the events that a joinMeter needs.
var joinEvents = protocols.Events(protocols.Applied, protocols.Restored)

func (m *joinMeter) reset(s *Settings, probed bool) {
	asked := probed && !m.unsupported && slices.Contains(s.Columns, "join_ms")
	*m = joinMeter{enabled: asked, unsupported: m.unsupported, pending: m.pending[:0]}
}

// onFault starts the measurement if f is the first restart.
func (m *joinMeter) onFault(now Time, f fault.Fault) {
	if m.enabled && !m.begun && f.Kind == fault.Restart {
		m.begun, m.t0, m.pending = true, now, append(m.pending, f.Nodes...)
	}
}

func (m *joinMeter) observe(now Time, node NodeID, e *protocols.Event, voters int, v fault.View) {
	if len(m.pending) == 0 || e.Kind != protocols.Applied && e.Kind != protocols.Restored || !slices.Contains(m.pending, node) {
		return
	}
	for _, leader := range (fault.Target{Who: fault.Leader}).Resolve(voters, v, nil) {
		if s, _ := v.Status(leader); s.Epoch == e.At.Epoch {
			m.pending = removeIDs(m.pending, []NodeID{node})
			if len(m.pending) == 0 {
				m.took = now - m.t0
			}
		}
	}
}

// isDone reports whether the measurement is complete or will never start.
func (m *joinMeter) isDone(noMoreFaults bool) bool {
	if m.begun {
		return len(m.pending) == 0
	}
	return !m.enabled || noMoreFaults
}

func (m *joinMeter) report(row *results.Trial) {
	if m.begun && len(m.pending) == 0 {
		row.JoinMS = milliseconds(m.took)
	}
}
