package run

import (
	"slices"

	"raftzab/bench/fault"
	"raftzab/internal/faultstate"
	"raftzab/internal/safety"
	"raftzab/protocols"
)

// injectDue injects all faults that are due.
func (h *trialHandler) injectDue(now Time) {
	h.scheduler.state.NoticeFailedDisks(h.sys)
	for {
		e, ok := h.scheduler.Due(now-h.base, h.lastHeartbeat()-h.base, h.sys)
		if !ok {
			return
		}
		h.beginObserving(now)
		leader, before := h.leaderInOffice(), h.viewLeader()
		reached := leader != protocols.None && h.scheduler.state.ReachesMajority(leader, h.faultsBeside(e.Owner))
		faults := h.scheduler.state.Apply(&e, h.sys)
		threat := indirect
		if leader != protocols.None {
			threat = h.threatOf(&e, leader, reached)
		}
		h.reportFault(now, &e, leader, threat)
		chosen := h.scheduler.chosen
		s := suspect{owner: e.Owner, threat: threat, since: now, quietSince: now}
		s.major = e.Owner == chosen || threat > indirect && !h.scheduler.inBackground(e.Owner)
		if leader != protocols.None && (chosen < 0 || chosen == e.Owner) {
			h.cause.onFault(s, h.probed)
			if h.replacesSuspect(s, &e, before) {
				h.openSuspect(s, e.Fault)
			}
		}
		for _, f := range faults {
			h.inject(now, f)
		}
		if e.Fail && !e.Private && !h.probed && leader != protocols.None {
			h.probes.write(now, h, leader) // a disk fails only when it is used
		}
	}
}

// reportFault passes a fault or a repair to the meters.
func (h *trialHandler) reportFault(now Time, e *faultstate.Event, leader NodeID, threat threat) {
	h.timeline.onFault(e.Fault)
	if h.load != nil {
		h.load.onFault(now, e.Kind)
	}
	if !h.countsForRecovery(e) {
		return
	}
	h.join.onFault(now, e.Fault)
	h.recovery.onFault(now, e.Fault, leader, &h.probes)
	if e.Kind == fault.Heal || threat > indirect {
		h.splitBrain.onFault(now, e.Fault, leader, &h.probes)
	}
}

// countsForRecovery reports whether an event can start the measurement of a recovery. If the scenario has
// chosen a fault, only that fault and explicit repairs count. Otherwise the events of stall, flap and chaos
// count only if no other fault is repaired.
func (h *trialHandler) countsForRecovery(e *faultstate.Event) bool {
	if chosen := h.scheduler.chosen; chosen >= 0 {
		return e.Owner == chosen || e.IsRepair() && !e.Private
	}
	repeats := func(f *FaultSpec) bool {
		return f.Kind == fault.Stalling || f.Kind == fault.Flapping || f.Kind == fault.Chaotic
	}
	all := h.cell.Settings.Faults
	if !repeats(&all[e.Owner]) {
		return true
	}
	for i := range all {
		switch f := &all[i]; f.Kind {
		case fault.Heal, fault.Restart, fault.Resume, fault.Start:
			return false
		case fault.Crash, fault.PowerOff, fault.Pause, fault.Partition, fault.Isolate, fault.Cut:
			if f.For > 0 {
				return false
			}
		}
	}
	return true
}

// inject applies a fault to the system.
func (h *trialHandler) inject(now Time, f fault.Fault) {
	if f.Kind == fault.Restart && f.Empty && h.checks != nil {
		h.checks.Emptied(f.Nodes)
	}
	if f.Kind == fault.Pause {
		h.rememberStatuses(f.Nodes)
	}
	if err := h.sys.Inject(f); err != nil {
		h.err = err
	}
	h.active.record(f)
	h.recordFault(now, f)
	if h.safety != nil {
		h.safety.retireKeys()
	}
	h.failover.onFault(f)
	if (f.Kind == fault.Crash || f.Kind == fault.PowerOff) && slices.Contains(f.Nodes, h.failover.oldLeader) {
		h.failover.onStepDown(now)
	}
}

func (h *trialHandler) recordFault(now Time, f fault.Fault) {
	if h.record != nil {
		h.record.Faults = append(h.record.Faults, safety.TimedFault{At: now, Fault: f})
	}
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
	case fault.Disk:
		if f.Fail {
			return f.Nodes
		}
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
