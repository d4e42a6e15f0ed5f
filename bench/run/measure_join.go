package run

import (
	"slices"

	"raftzab/bench/fault"
	"raftzab/protocols"
	"raftzab/results"
)

// A join is the way back of servers that a fault starts, the first that does: from
// there to the last of them having applied an entry of the leader's, whose term or
// epoch the entry has. Who leads is looked up then: it may be another than before.
type joinMeter struct {
	enabled     bool
	unsupported bool // the system does not tell what its servers apply
	begun       bool
	t0          Time
	pending     []NodeID // they have yet to
	took        Time
}

// joinEvents is what a join listens to.
var joinEvents = protocols.Events(protocols.Applied, protocols.Restored)

func (m *joinMeter) reset(s *Settings, probed bool) {
	asked := probed && !m.unsupported && slices.Contains(s.Columns, "join_ms")
	*m = joinMeter{enabled: asked, unsupported: m.unsupported, pending: m.pending[:0]}
}

// begin takes in that a fault strikes.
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
			if m.pending = remove(m.pending, []NodeID{node}); len(m.pending) == 0 {
				m.took = now - m.t0
			}
		}
	}
}

// over reports whether there is nothing to wait for; rest: no fault is to come.
func (m *joinMeter) done(noMoreFaults bool) bool {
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
