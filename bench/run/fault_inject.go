package run

import (
	"errors"
	"slices"

	"raftzab/bench/fault"
	"raftzab/protocols"
)

// strike has all faults strike that are due.
func (h *trialHandler) injectDue(now Time) {
	for {
		f, ok := h.scheduler.Due(now-h.base, h.lastHeartbeat()-h.base, h.sys)
		if !ok {
			break
		}
		h.beginObserving(now)
		h.join.onFault(now, f)
		h.failover.onFault(f)
		leader := h.leader()
		deposes := h.deposes(f, leader)
		if f.Kind == fault.Heal || deposes {
			h.splitBrain.onFault(now, f, leader, &h.probes)
		}
		h.recovery.onFault(now, f, leader, &h.probes)
		h.timeline.onFault(f)
		if !h.leaderHit && deposes {
			h.leaderHit = true
			h.failover.begin(now, f, h.sys)
			if h.figure16 != nil {
				h.figure16.end()
			}
			h.probes.begin(now)
			if h.load != nil {
				h.load.onLeaderFault(now)
			}
		}
		if err := h.inject(f); err != nil {
			h.err = err
		}
		if h.load != nil {
			h.load.onFault(now, f.Kind)
		}
		if h.active.record(f); (f.Kind == fault.Crash || f.Kind == fault.PowerOff) && slices.Contains(f.Nodes, h.failover.oldLeader) {
			h.failover.onStepDown(now)
		}
	}
}

// inject gives effect to a fault. A clock whose drift ends keeps the one that the
// settings give its server.
func (h *trialHandler) inject(f fault.Fault) error {
	if f.Kind == fault.Restart && f.Empty && h.checks != nil {
		h.checks.Emptied(f.Nodes)
	}
	err := h.sys.Inject(f)
	if f.Kind == fault.Clock && f.Back {
		for _, pace := range h.cell.Settings.restoreDrift(f.Nodes) {
			err = errors.Join(err, h.sys.Inject(pace))
		}
	}
	return err
}

// deposes reports whether a fault is one that may cost the present leader its
// place: t0 is the first such.
func (h *trialHandler) deposes(f fault.Fault, leader NodeID) bool {
	if leader == protocols.None {
		return false
	}
	switch f.Kind {
	case fault.Cut:
		return slices.Contains(f.From, leader) || slices.Contains(f.To, leader)
	case fault.Transfer:
		return f.Nodes[0] != leader
	case fault.Partition:
		return !keepsMajority(f, leader, h.cell.Settings.Cluster.Voters)
	}
	return slices.Contains(separated(f, leader), leader)
}

// keepsMajority reports whether the leader's side of a partition has a majority of the voters.
// It is false if a server on that side is in another group too.
func keepsMajority(f fault.Fault, leader NodeID, voters int) bool {
	own, with := leaderSide(f, leader), 0
	for _, id := range own {
		if int(id) <= voters {
			with++
		}
		if slices.ContainsFunc(f.Groups, func(g []NodeID) bool { return slices.Contains(g, id) && !slices.Equal(g, own) }) {
			return false
		}
	}
	return with > voters/2
}

// away are the servers that a fault takes from the others: those that it strikes, or
// after a partition those on the leader's side.
func separated(f fault.Fault, leader NodeID) []NodeID {
	switch f.Kind {
	case fault.Crash, fault.PowerOff, fault.Pause, fault.Isolate:
		return f.Nodes
	case fault.Partition:
		return leaderSide(f, leader)
	}
	return nil
}

// side is those that a fault leaves on the leader's side.
func leaderSide(f fault.Fault, leader NodeID) []NodeID {
	for _, g := range f.Groups {
		if slices.Contains(g, leader) {
			return g
		}
	}
	return []NodeID{leader}
}
