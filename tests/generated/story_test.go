package generated

import (
	"fmt"
	"slices"
	"time"
)

// lastView returns the cluster at the end of the trial. A server whose next fsync fails counts as down.
func (h *history) lastView() view {
	v := h.views[len(h.views)-1]
	v.down |= v.failing
	return v
}

// isHopeless reports whether no server reaches a majority at the end of the trial.
func (h *history) isHopeless() bool {
	v := h.lastView()
	return !slices.ContainsFunc(h.voters.servers(), func(id NodeID) bool { return v.reaches(id, h.voters).size() > h.voters.size()/2 })
}

// isCalm reports whether a leader works at the end of the trial, and all servers that it reaches follow it.
func (h *history) isCalm() bool {
	v := h.lastView()
	leader := v.leader()
	strays := func(id NodeID) bool { return !v.status[id].Active || v.status[id].Leader != leader }
	return v.reaches(leader, h.voters).size() > h.voters.size()/2 && !slices.ContainsFunc(v.reaches(leader, h.servers).servers(), strays)
}

// reachesLimit reports whether the trial may have run up to its limit. The trace ends with the last event, which can be earlier.
func (h *history) reachesLimit() bool {
	return h.end > h.Limit.Time()-h.timeout()-h.Probe.Interval.Time()
}

// checkStory checks the end of a trial with await_recovery.
func (o *columnOracle) checkStory() error {
	if !o.AwaitRecovery || len(o.moments) == 0 {
		return nil
	}
	const polls = 20 * millisecond
	var quietSince Time
	isPending := false
	for i, p := range o.plans {
		g := &o.progress[i]
		actsLater := p.For > 0 && !g.over
		if p.toggles != nil { // nothing happens at the end of a fault that is up then
			actsLater = actsLater && (g.held != 0 || slices.ContainsFunc(p.toggles[g.toggled:], func(x toggle) bool { return x.on&g.targets != 0 }))
		}
		isPending = isPending || !g.begun || actsLater
	}
	for _, c := range o.changes {
		if c.died == 0 { // a server with a failing disk counts as down from the fault on
			quietSince = c.at
		}
	}
	end, quiet := time.Duration(o.end), o.end-quietSince
	lastStep := max(quietSince, o.moments[len(o.moments)-1].at) // it may have changed nothing
	switch v := o.lastView(); {
	case o.isHopeless() && !isPending && o.end-lastStep > 4*o.timeout()+polls:
		return fmt.Errorf("the majority is lost for good at %v, but the trial lasts until %v", time.Duration(lastStep), end)
	case o.isHopeless(), o.reachesLimit(), o.voters == 1: // a lone server has no events that show the end
	case isPending:
		return fmt.Errorf("the trial ends at %v, before all faults have begun and ended", end)
	case !o.isCalm():
		return fmt.Errorf("the trial ends at %v, although not all servers follow server %d", end, v.leader())
	case quiet < o.timeout()/2 && !o.hasClockDrift(): // the last heartbeat can be half a timeout before the end
		return fmt.Errorf("the trial ends at %v, only %v after its last fault", end, time.Duration(quiet))
	}
	return nil
}

func (o *columnOracle) hasClockDrift() bool {
	return slices.ContainsFunc(o.plans, func(p plan) bool { return p.Drift != 0 || p.Back != 0 })
}

// checkProbes checks that probe.leader_only keeps the probe of a follower from writing while its leader works, and that no
// probe writes before probe.from.
func (h *history) checkProbes() error {
	for _, e := range h.requests {
		due := h.probeDue(&e)
		if due != never && (due > e.At || h.Probe.From == "fault" && due < h.probeStart+h.probePhase) {
			return fmt.Errorf("the write %s arrives at %v, which is too early", e.ID, time.Duration(e.At))
		}
		if !h.Probe.LeaderOnly || due == never || slices.ContainsFunc(h.changes, func(c change) bool { return c.at == due }) {
			continue
		}
		v := h.viewBefore(due)
		s, runs := v.status[e.Node], !v.stopped().has(e.Node)
		v.down |= v.failing
		if runs && s.Active && s.Leader != 0 && s.Leader != e.Node && v.reaches(s.Leader, h.voters).size() > h.voters.size()/2 {
			return fmt.Errorf("the probe of server %d writes at %v, although its leader %d works", e.Node, time.Duration(due), s.Leader)
		}
	}
	return nil
}
