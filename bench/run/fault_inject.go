package run

import (
	"errors"
	"slices"

	"raftzab/bench/fault"
	"raftzab/protocols"
)

// injectDue injects all faults that are due, and reports each fault to the meters.
func (h *trialHandler) injectDue(now Time) {
	for {
		f, ok := h.scheduler.Due(now-h.base, h.lastHeartbeat()-h.base, h.sys)
		if !ok {
			break
		}
		h.beginObserving(now)
		h.join.onFault(now, f)
		h.failover.onFault(f)
		leader := h.currentLeader()
		deposes := h.mayDepose(f, leader)
		if f.Kind == fault.Heal || deposes {
			h.splitBrain.onFault(now, f, leader, &h.probes)
		}
		h.recovery.onFault(now, f, leader, &h.probes)
		h.timeline.onFault(f)
		if !h.leaderHit && deposes {
			h.leaderHit = true
			h.failover.begin(now, f, h.sys)
			if h.figure16 != nil {
				h.figure16.stopWithholding()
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
		h.active.record(f)
		if (f.Kind == fault.Crash || f.Kind == fault.PowerOff) && slices.Contains(f.Nodes, h.failover.oldLeader) {
			h.failover.onStepDown(now)
		}
	}
}

// inject applies a fault to the system. When a clock fault ends, the clock returns to its configured drift.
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

// mayDepose reports whether the fault f may cause the current leader to lose its leadership. The time of the
// first fault that may do so is called t0.
func (h *trialHandler) mayDepose(f fault.Fault, leader NodeID) bool {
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
	return slices.Contains(separatedServers(f, leader), leader)
}

// keepsMajority reports whether the leader's group in a partition has a majority of the voters. It always
// returns false if a server of the leader's group is also in another group.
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

// separatedServers returns the servers that the fault f stops or cuts off. For a partition it returns the
// servers on the leader's side.
func separatedServers(f fault.Fault, leader NodeID) []NodeID {
	switch f.Kind {
	case fault.Crash, fault.PowerOff, fault.Pause, fault.Isolate:
		return f.Nodes
	case fault.Partition:
		return leaderSide(f, leader)
	}
	return nil
}

// leaderSide returns the first group of the partition f that contains the leader. If no group contains the
// leader, the result is the leader alone.
func leaderSide(f fault.Fault, leader NodeID) []NodeID {
	for _, g := range f.Groups {
		if slices.Contains(g, leader) {
			return g
		}
	}
	return []NodeID{leader}
}
