package run

import (
	"math/rand/v2"

	"raftzab/bench/fault"
	"raftzab/bench/random"
)

// A flap cuts links and restores them, again and again, until it ends: all links of a server, or
// one direction of some links. Its target is chosen when it begins.
type flapSource struct {
	target   *fault.Schedule // finds it
	cuts     []fault.Fault   // what that says, once it has
	repairs  []fault.Fault   // end these cuts, and no others
	servers  []NodeID
	down, up random.Distribution
	rng      *rand.Rand
	isDown   bool
	next     Time // when that changes
	end      Time
	pending  []fault.Fault // of cuts or repairs: not returned yet
}

// flap begins the i-th fault of the scenario, which flaps.
func (c *Cell) newFlapSource(i, trial int, at Time, target *fault.Schedule) *flapSource {
	p := &c.Settings.Faults[i]
	var servers []NodeID
	for id := range c.Settings.members() {
		servers = append(servers, NodeID(id+1))
	}
	return &flapSource{target: target, servers: servers, down: *p.Down, up: *p.Up, rng: random.Stream(c.Seed, trial, random.Schedule, 1<<34+uint64(i)), next: at, end: at + p.For.Time()}
}

// Next returns when the flap wants to be called; zero: it is over.
func (f *flapSource) Next() Time {
	switch {
	case f.isDown:
		return min(f.next, f.end)
	case f.next >= f.end:
		return 0
	}
	return max(1, f.next, f.target.Next())
}

// Due returns the next fault that is due, if there is one; call it until there is
// none. Links stay down and up for leastGap, even where it is called late.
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
			if f.pending = f.takeDown(now, v); len(f.pending) == 0 {
				return fault.Fault{}, false
			}
		}
	}
	x := f.pending[0]
	f.pending = f.pending[1:]
	return x, true
}

// strike takes the links down, and returns the faults that do so; none while there is no target.
func (f *flapSource) takeDown(now Time, v fault.View) []fault.Fault {
	if f.cuts == nil {
		for found, ok := f.target.Due(now, v); ok; found, ok = f.target.Due(now, v) {
			f.cuts = append(f.cuts, found)
			if found.Kind == fault.Isolate {
				f.repairs = append(f.repairs, fault.Fault{Kind: fault.Heal, From: found.Nodes, To: f.servers}, fault.Fault{Kind: fault.Heal, From: f.servers, To: found.Nodes})
			} else {
				f.repairs = append(f.repairs, fault.Fault{Kind: fault.Heal, From: found.From, To: found.To})
			}
		}
		if f.cuts == nil {
			return nil
		}
	}
	f.isDown, f.next = true, now+max(minFaultGap, f.down.Draw(f.rng))
	return f.cuts
}
