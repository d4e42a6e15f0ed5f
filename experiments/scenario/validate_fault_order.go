package scenario

import (
	"fmt"
	"slices"
	"time"

	"raftzab/internal/fault"
	"raftzab/internal/text/prose"
	"raftzab/protocols"
)

// checkServerStates checks that each fault suits the state of its target server. For example, only a running
// server can pause, and only a crashed server can restart. The check covers only servers that faults
// name by number.
func (v *validator) checkServerStates(plan []scheduledFault) {
	for id := range protocols.NodeID(v.s.Cluster.Servers()) + 1 {
		var before *scheduledFault // the previous fault that stopped or started this server
		for i := range plan {
			x := &plan[i]
			if !slices.Contains(x.spec.Target.Named(), id) || !actsOnProcess(x.spec.Kind) {
				continue
			}
			v.checkTransition(id, before, x)
			before = x
		}
	}
}

// actsOnProcess reports whether a kind of fault halts a server, or lets it run again.
func actsOnProcess(k fault.Kind) bool {
	return k.Has(fault.Halts) || k.Has(fault.Repairs) && !k.Has(fault.OnLinks)
}

// checkTransition checks that fault x is possible after the previous fault on the same server.
func (v *validator) checkTransition(id protocols.NodeID, before, x *scheduledFault) {
	state := "runs" // state of the server when x starts
	if before == nil {
		if slices.Contains(v.s.Cluster.Absent, id) {
			state = "is absent"
		}
	} else {
		switch k := before.spec.Kind; {
		case x.earliestStart < before.latestStart:
			v.fail(x.path, "may occur before %s, which may start as late as %v, so their order is random; choose times that do not overlap", before.path, time.Duration(before.latestStart))
			return
		case before.latestEnd <= x.earliestStart: // the previous fault has ended
		case k == fault.Pause:
			state = "is paused"
		case k.Has(fault.Stops):
			state = "is down"
		}
	}
	who, since := fault.Servers(id), ""
	if before != nil && state != "runs" {
		since = fmt.Sprintf(" since %s", before.path)
	}
	switch k := x.spec.Kind; {
	case k == fault.Start && state == "is down":
		v.fail(x.path, "starts %s, which %s%s; use kind = \"restart\"", who, state, since)
	case k == fault.Start && state != "is absent":
		v.fail(x.path, "starts %s, which %s%s; start is only for servers in cluster.absent, once for each: add it there, or remove this", who, state, since)
	case state == "is absent" && k != fault.Start:
		v.fail(x.path, "%s %s, which is absent; add an earlier fault of kind start", k.Words().Verb, who)
	case k == fault.Restart && state != "is down":
		v.fail(x.path, "restarts %s, which %s%s; crash it first, or remove this", who, state, since)
	case k == fault.Restart && before.spec.For > 0:
		v.fail(x.path, `restarts %s, which restarts automatically, because %s has "for"; remove one of them`, who, before.path)
	case k == fault.Resume && state != "is paused":
		v.fail(x.path, "resumes %s, which %s%s; pause it first, or remove this", who, describeNotPaused(state), since)
	case k == fault.Resume && before.spec.For > 0:
		v.fail(x.path, `resumes %s, which resumes automatically, because %s has "for"; remove one of them`, who, before.path)
	case k.Has(fault.Stops) && state == "is down", k == fault.Pause && state != "runs":
		v.fail(x.path, "%s %s, which %s%s; the first fault must end before the second begins", k.Words().Verb, who, state, since)
	}
}

// describeNotPaused describes the state of a server that is not paused. The text is for the error message
// about a resume fault.
func describeNotPaused(state string) string {
	if state == "runs" {
		return "is not paused"
	}
	return state
}

// checkHeals checks that each heal fault has something to repair. An earlier fault that cuts links
// must possibly still be active.
func (v *validator) checkHeals(plan []scheduledFault) {
	for i := range plan {
		x := &plan[i]
		if x.spec.Kind != fault.Heal {
			continue
		}
		open := false
		for j := range plan[:i] {
			y := &plan[j]
			switch k := y.spec.Kind; {
			case k.Has(fault.Cuts):
				open = open || y.latestStart <= x.earliestStart && y.latestEnd > x.earliestStart
			case k == fault.Heal:
				open = open && y.spec.From.Who != fault.Nobody // a heal without "from" repairs all links
			}
		}
		if !open {
			v.fail(x.path, "has nothing to heal at %v; it ends only an earlier %s. To end another fault, "+
				"set its \"for\" key", time.Duration(x.earliestStart), healableKinds())
		}
	}
}

// healableKinds lists the kinds that a heal fault ends, for a message.
func healableKinds() string {
	var names []string
	for _, k := range fault.Cuts.Kinds() {
		names = append(names, k.String())
	}
	return prose.Join(names, "or")
}

// checkAllStarted checks that all absent servers start before a fault that needs the whole cluster.
func (v *validator) checkAllStarted(plan []scheduledFault) {
	if c := &v.s.Cluster; c.LeaderFirst && len(c.Absent)+len(c.Regions) > 0 {
		v.fail("cluster.leader_first", "cannot be combined with absent or regions, which name particular servers; remove one of them")
	}
	for _, x := range plan {
		needsAll := x.spec.Ready && x.spec.Kind != fault.Add || x.spec.CaughtUp && x.spec.Kind != fault.Rolling
		if !needsAll && (x.spec.Kind != fault.Chaotic || x.spec.For == 0) {
			continue
		}
		for _, id := range v.s.Cluster.Absent {
			isNewcomer := x.spec.Kind == fault.Add && int(id) > v.s.Cluster.Voters+v.s.Cluster.Observers
			if !isNewcomer && !slices.ContainsFunc(plan, func(y scheduledFault) bool {
				return y.spec.Kind == fault.Start && slices.Contains(y.spec.Target.Named(), id) && y.latestStart < x.earliestStart
			}) {
				v.fail(x.path, "cannot be used while server %d is absent; add an earlier fault of kind start", id)
			}
		}
	}
}

// checkMeasured checks that at most one fault has measure = true.
func (v *validator) checkMeasured(plan []scheduledFault) {
	var chosen string
	for _, x := range plan {
		if x.spec.Measure && chosen != "" {
			v.fail(join(x.path, "measure"), "%s has measure = true too, but a trial measures one failover; remove one of them, or use two cases", chosen)
		}
		if x.spec.Measure {
			chosen = x.path
		}
	}
}
