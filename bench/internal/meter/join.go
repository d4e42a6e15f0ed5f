package meter

import (
	"slices"

	"raftzab/internal/column/states"
	"raftzab/internal/fault"
	"raftzab/protocols"
)

// A joinMeter measures the time from the first fault that starts or adds servers until these servers have caught up. A server
// has caught up when it has applied all that was committed at that fault, and an entry of the current leader's epoch. The
// current leader may have been elected after the fault.
type joinMeter struct {
	baseMeter
	begun     bool
	added     bool // whether the fault adds the server
	t0        Time
	committed protocols.EntryID // the last entry that any server had applied at t0
	pending   []NodeID          // servers that have not caught up yet
	took      Time
}

func (m *joinMeter) listen() protocols.EventSet {
	return protocols.Events(protocols.Applied, protocols.Restored)
}

func (m *joinMeter) reset(c *Config) bool {
	*m = joinMeter{pending: m.pending[:0]}
	return c.HasWriters && !c.HidesApplied && c.hasColumn("join_ms")
}

// onFault starts the measurement if f is the first restart or addition.
func (m *joinMeter) onFault(now Time, f *faultReport) {
	if !f.incidental && !m.begun && (f.Kind == fault.Restart || f.Kind == fault.Add) {
		m.begun, m.t0, m.pending = true, now, append(m.pending, f.Nodes...)
		m.added = f.Kind == fault.Add
	}
}

func (m *joinMeter) observe(now Time, node NodeID, e *protocols.Event) {
	switch {
	case e.Kind != protocols.Applied && e.Kind != protocols.Restored:
	case !m.begun && m.committed.Less(e.At):
		m.committed = e.At
	case slices.Contains(m.pending, node) && !e.At.Less(m.committed) && m.isCurrent(e.At.Epoch):
		m.pending, m.took = slices.DeleteFunc(m.pending, func(id NodeID) bool { return id == node }), now-m.t0
	}
}

// isCurrent reports whether an epoch is that of the current leader.
func (m *joinMeter) isCurrent(epoch uint64) bool {
	leader := m.currentLeader()
	if leader == protocols.None {
		return false
	}
	s, _ := m.view.Status(leader)
	return s.Epoch == epoch
}

// isDone reports whether the measurement is complete or will never start.
func (m *joinMeter) isDone(noMoreFaults bool) bool {
	if m.begun {
		return len(m.pending) == 0
	}
	return noMoreFaults
}

// wasRefused reports whether the cluster has finally refused to add the server that has not caught up.
func (m *joinMeter) wasRefused() bool {
	isFinal := !m.faults.IsChanging() && m.faults.Next() == 0
	return m.added && isFinal && len(m.pending) > 0 && !m.members().IsMember(m.pending[0])
}

func (m *joinMeter) report(row *Row) {
	switch {
	case !m.begun:
		m.lacksStart(row, "join_ms")
	case m.wasRefused():
		lacks(row, states.NotBegun, "join_ms")
	case len(m.pending) > 0:
		atLeast(row, "join_ms", Milliseconds(m.now-m.t0))
	default:
		row.JoinMS = Milliseconds(m.took)
	}
}
