package run

import (
	"raftzab/bench"
	"raftzab/bench/fault"
	"raftzab/protocols"
)

// useMeter prepares a meter for a trial with probes and three voters.
func useMeter(m meter, s *Settings, sys bench.System) *trialHandler {
	h := &trialHandler{cell: &Cell{Settings: *s}, sys: sys, probed: true}
	h.scheduler.members = protocols.NumberedMembers(3, 0)
	m.reset(h)
	m.attach(h)
	return h
}

// A viewSystem has only the status of its servers.
type viewSystem struct {
	bench.System
	view fault.View
}

func (s viewSystem) Status(id NodeID) (protocols.Status, bool) { return s.view.Status(id) }
