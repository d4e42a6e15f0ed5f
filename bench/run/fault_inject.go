package run

import (
	"cmp"
	"slices"

	"raftzab/bench/fault"
	"raftzab/internal/trial/faultstate"
	"raftzab/internal/trial/safety"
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
		if e.Kind.Has(fault.Changes) && !h.operator.begin(now, &h.cell.Settings.Faults[e.Owner], e.Nodes[0]) {
			continue
		}
		before := h.cause.beforeFault(e.Owner)
		faults := h.scheduler.state.Apply(&e, h.sys)
		effect := h.cause.effectOf(&e, before)
		for _, m := range h.inUse {
			m.onFault(now, &faultReport{e.Fault, before.leader, effect > spares, !h.countsForRecovery(&e)})
		}
		h.cause.onFault(now, &e, effect, before)
		for _, f := range faults {
			h.inject(now, f)
		}
		if e.Fail && !e.Private && !h.probed && before.leader != protocols.None {
			h.probes.write(now, h, before.leader) // a disk fails only when it is used
		}
	}
}

// countsForRecovery reports whether an event can start the measurement of a recovery. If the scenario has
// chosen a fault, only that fault and explicit repairs count. Otherwise the events of stall, flap and chaos
// count only if no other fault is repaired.
func (h *trialHandler) countsForRecovery(e *faultstate.Event) bool {
	if chosen := h.scheduler.chosen; chosen >= 0 {
		return e.Owner == chosen || e.IsRepair() && !e.Private
	}
	isRepaired := func(f FaultSpec) bool {
		return f.Kind.Has(fault.Repairs) || f.For > 0 && (f.Kind.Has(fault.Cuts) || halts(f.Kind))
	}
	all := h.cell.Settings.Faults
	return !all[e.Owner].Kind.Has(fault.Repeats) || !slices.ContainsFunc(all, isRepaired)
}

// inject applies a fault to the system.
func (h *trialHandler) inject(now Time, f fault.Fault) {
	if f.Kind == fault.Restart && f.Empty && h.checks != nil {
		h.checks.Emptied(f.Nodes)
	}
	if f.Kind == fault.Pause {
		h.cause.rememberStatuses(f.Nodes)
	}
	h.stopper.beforeFault(now, &f)
	switch {
	case f.Kind.Has(fault.Changes): // the operator sends a request instead
	case f.Kind == fault.Stop && h.cell.Mode == Sim:
		h.stopper.stop(now, f.Nodes)
	default:
		h.apply(f)
	}
	h.recordFault(now, f)
	if h.safety != nil {
		h.safety.retireKeys()
	}
	h.failover.onFault(f)
	if f.Kind.Has(fault.Stops) && slices.Contains(f.Nodes, h.failover.oldLeader) {
		h.failover.onStepDown(now)
	}
}

func (h *trialHandler) apply(f fault.Fault) { h.err = cmp.Or(h.sys.Inject(f), h.err) }

func (h *trialHandler) recordFault(now Time, f fault.Fault) {
	if h.record != nil {
		h.record.Faults = append(h.record.Faults, safety.TimedFault{At: now, Fault: f})
	}
}

// keepsMajority reports whether the leader's group in a partition has a majority of the voters. It always
// returns false if a server of the leader's group is also in another group.
func keepsMajority(f fault.Fault, leader NodeID, members *protocols.Members) bool {
	own := leaderSide(f, leader)
	isOwn := func(id NodeID) bool { return slices.Contains(own, id) }
	overlaps := func(g []NodeID) bool { return slices.ContainsFunc(g, isOwn) && !slices.Equal(g, own) }
	return members.HasMajority(isOwn) && !slices.ContainsFunc(f.Groups, overlaps)
}

// separatedServers returns the servers that the fault f stops or cuts off. For a partition it returns the
// servers on the leader's side.
func separatedServers(f fault.Fault, leader NodeID) []NodeID {
	switch f.Kind {
	case fault.Crash, fault.PowerOff, fault.Stop, fault.Pause, fault.Isolate:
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
