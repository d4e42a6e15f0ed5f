package run

import (
	"math/rand/v2"

	"raftzab/bench/fault"
	"raftzab/bench/random"
)

// A flapSource cuts and restores links repeatedly until its end time. The target is either all links of a
// server, or some links in one direction. The source chooses the target once, at the first cut.
type flapSource struct {
	plan     fault.Plan
	targets  *targetPicker
	cuts     []fault.Fault // faults that take the links down; nil until the target is known
	repairs  []fault.Fault // faults that bring the same links up again
	servers  []NodeID
	down, up random.Distribution
	rng      *rand.Rand
	isDown   bool
	next     Time // time at which the links next go down or come up
	end      Time
	pending  []fault.Fault // cuts or repairs that Due has not returned yet
}

// newFlapSource returns the source for the scenario's i-th fault. The kind of that fault must be flap.
func (c *Cell) newFlapSource(i, trial int, plan fault.Plan, targets *targetPicker) *flapSource {
	p := &c.Settings.Faults[i]
	var servers []NodeID
	for id := range c.Settings.memberCount() {
		servers = append(servers, NodeID(id+1))
	}
	return &flapSource{plan: plan, targets: targets, servers: servers, down: *p.Down, up: *p.Up, rng: random.Stream(c.Seed, trial, random.Schedule, 1<<34+uint64(i)), next: plan.At, end: plan.At + p.For.Time()}
}

// Next returns when to call Due next, or 0 if the source has ended.
func (f *flapSource) Next() Time {
	switch {
	case f.isDown:
		return min(f.next, f.end)
	case f.next >= f.end:
		return 0
	}
	return max(1, f.next)
}

// Due returns the next fault that is due, if any. Call it until it returns false. Links stay down or up for
// at least minFaultGap, even if the call is late.
func (f *flapSource) Due(now Time, v fault.View) (fault.Fault, bool) {
	if len(f.pending) == 0 {
		switch at := f.Next(); {
		case at == 0 || at > now:
			return fault.Fault{}, false
		case f.isDown:
			f.isDown, f.next, f.pending = false, now+max(minFaultGap, f.up.Draw(f.rng)), f.repairs
		case now >= f.end:
			f.next = f.end
			return fault.Fault{}, false
		default:
			f.pending = f.takeDown(now, v)
			if len(f.pending) == 0 {
				return fault.Fault{}, false
			}
		}
	}
	x := f.pending[0]
	f.pending = f.pending[1:]
	return x, true
}

// takeDown marks the links as down and returns the faults that cut them. It returns nil if no target has been
// found yet.
func (f *flapSource) takeDown(now Time, v fault.View) []fault.Fault {
	if f.cuts == nil {
		found, ok := f.targets.pick(&f.plan, v)
		if !ok {
			f.next = now + retryInterval
			return nil
		}
		f.cuts = []fault.Fault{found}
		if f.plan.Both && found.Kind == fault.Cut {
			f.cuts = append(f.cuts, reversed(found))
		}
		for _, cut := range f.cuts {
			if cut.Kind == fault.Isolate {
				f.repairs = append(f.repairs, fault.Fault{Kind: fault.Heal, From: cut.Nodes, To: f.servers}, fault.Fault{Kind: fault.Heal, From: f.servers, To: cut.Nodes})
			} else {
				f.repairs = append(f.repairs, fault.Fault{Kind: fault.Heal, From: cut.From, To: cut.To})
			}
		}
	}
	f.isDown, f.next = true, now+max(minFaultGap, f.down.Draw(f.rng))
	return f.cuts
}
