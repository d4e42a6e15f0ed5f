package run

import (
	"cmp"

	"raftzab/bench/safety"
	"raftzab/internal/fault"
	"raftzab/internal/trace"
	"raftzab/protocols"
)

// A planner makes faults take effect on several hosts at one time. See hosts.Network.
type planner interface {
	Plan(scheduled Time, now func() Time) (at Time)
	Await() error
}

// injectDue injects all faults that are due. It reports whether they have taken effect at once. On other hosts they
// take effect later, and the meters get that time.
func (h *trialHandler) injectDue(due Time) (atOnce bool) {
	h.schedule.State.NoticeFailedDisks(h.sys)
	for now := due; ; {
		scheduled := h.base + h.schedule.Next()
		e, ok := h.schedule.Due(due-h.base, h.lastHeartbeat()-h.base, h.sys)
		if !ok {
			h.awaitFaults(now)
			return now == due
		}
		if h.planner != nil && !h.hasPlan {
			now, h.hasPlan = h.planner.Plan(scheduled, h.sys.(liveClock).Now), true
		}
		if e.Kind.Has(fault.Changes) && !h.operator.begin(now, &h.cell.Settings.Faults[e.Owner], e.Nodes[0]) {
			continue
		}
		h.beginProbes(now)
		leader := h.meters.BeforeFault(&e)
		faults := h.schedule.State.Apply(&e, h.sys)
		h.meters.OnFault(now, &e)
		if h.figure16 != nil && h.meters.LeaderWasHit() {
			h.figure16.stopWithholding()
		}
		for _, f := range faults {
			h.inject(now, f)
			if h.chronicle != nil {
				h.noteFault(now, f, leader)
			}
		}
		if e.Fail && !e.Private && !h.cell.hasProbes() && leader != protocols.None {
			h.sendProbe(h.awaitFaults(now), leader) // a disk fails only when it is used
		}
	}
}

type liveClock interface{ Now() Time }

// awaitFaults returns the time after the faults so far have taken effect.
func (h *trialHandler) awaitFaults(now Time) Time {
	if !h.hasPlan {
		return now
	}
	h.err, h.hasPlan = cmp.Or(h.planner.Await(), h.err), false
	return h.sys.(liveClock).Now()
}

// inject applies a fault to the system.
func (h *trialHandler) inject(now Time, f fault.Fault) {
	if f.Kind == fault.Restart && f.Empty && h.checks != nil {
		h.checks.Emptied(f.Nodes)
	}
	if f.Kind == fault.Pause {
		h.meters.BeforePause(f.Nodes)
	}
	h.stopper.beforeFault(now, &f)
	switch {
	case f.Kind.Has(fault.Changes): // the operator sends a request instead
		if h.trace != nil {
			h.trace(&trace.Event{At: now, Kind: trace.Fault, Type: f.Kind.String(), Fault: new(f), Text: f.String()})
		}
	case f.Kind == fault.Stop && h.cell.Mode == Sim:
		h.stopper.stop(now, f.Nodes)
	default:
		h.apply(f)
	}
	h.recordFault(now, f)
	if h.safety != nil {
		h.safety.RetireKeys()
	}
	h.meters.OnInjected(now, &f)
}

func (h *trialHandler) apply(f fault.Fault) { h.err = cmp.Or(h.sys.Inject(f), h.err) }

func (h *trialHandler) recordFault(now Time, f fault.Fault) {
	if h.record != nil {
		h.record.Faults = append(h.record.Faults, safety.TimedFault{At: now, Fault: f})
	}
}
