package meter

import (
	"testing"

	"raftzab/protocols"
)

func TestClientsHaveTheirNewLeaderBeforeTheNextPoll(t *testing.T) {
	const faultAt, activeAt = 100, 300
	var s Set
	s.failover = failoverMeter{system: &System{}, nodes: make([]nodeState, 3), winner: 2, activeAt: activeAt}
	s.failover.counter = &plainCounter{&s.failover}
	s.cause = causeTracker{failover: &s.failover, open: true, disabled: true, hitAt: faultAt, suspect: suspect{since: faultAt}}
	s.Load.resume.clients = make([]resumingClient, 1)
	s.Observe(activeAt, 2, &protocols.Event{Kind: protocols.Activated, Epoch: 2})
	if s.Load.resume.isLeaderless(activeAt + 1) {
		t.Error("a request after the activation counts as one without a leader")
	}
}
