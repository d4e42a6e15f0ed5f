package fault

import (
	"slices"

	"raftzab/protocols"
)

// Faults may overlap in time, for example when two disks stall or two servers are isolated. The end of one
// fault must not end the other. A schedule therefore tracks the active faults and the places that they
// affect.

// A place is a server, or a direction from one server to another. For a server, the second element is None.
type place [2]protocols.NodeID

type activeFault struct {
	number int // position in the order of injection
	fault  Fault
	healed []Fault // Heal faults that have ended a part of the fault
}

// class returns the same kind for all faults that affect the same property. It returns zero for a fault that
// has no lasting effect or that restores the scenario's values.
func (f *Fault) class() Kind {
	switch f.Kind {
	case Partition, Isolate, Cut:
		return Cut
	case Link, Disk, Clock:
		if !f.Back && !f.Fail {
			return f.Kind
		}
	}
	return 0
}

// hasUnknownGroups reports whether x is a partition with a target. The servers of its groups are assigned at
// injection, so the schedule does not know them.
func (x activeFault) hasUnknownGroups() bool {
	return x.fault.Kind == Partition && len(x.fault.Nodes) > 0
}

// places returns the places among the servers 1 to n that the fault still affects.
func (x *activeFault) places(n int) (all []place) {
	if x.fault.Kind == Disk || x.fault.Kind == Clock {
		for _, id := range x.fault.Nodes {
			all = append(all, place{id})
		}
		return all
	}
	for a := protocols.NodeID(1); int(a) <= n; a++ {
		for b := protocols.NodeID(1); int(b) <= n; b++ {
			if a != b && x.fault.affects(a, b) && !slices.ContainsFunc(x.healed, func(h Fault) bool { return h.affects(a, b) }) {
				all = append(all, place{a, b})
			}
		}
	}
	return all
}

// affects reports whether a network fault affects the direction from a to b.
func (f *Fault) affects(a, b protocols.NodeID) bool {
	switch f.Kind {
	case Partition:
		return !slices.ContainsFunc(f.Groups, func(g []protocols.NodeID) bool { return slices.Contains(g, a) && slices.Contains(g, b) })
	case Isolate:
		return slices.Contains(f.Nodes, a) || slices.Contains(f.Nodes, b)
	}
	return slices.Contains(f.From, a) && slices.Contains(f.To, b)
}

// record adds a fault to the active faults if its effect lasts, and returns the fault's number.
func (s *Schedule) record(f Fault) int {
	s.injected++
	switch {
	case f.Kind == Partition, f.Kind == Heal && len(f.From) == 0: // these end all earlier cuts
		s.active = slices.DeleteFunc(s.active, func(x activeFault) bool { return x.fault.class() == Cut })
	case f.Kind == Heal:
		for i := range s.active {
			s.active[i].healed = append(s.active[i].healed, f)
		}
	}
	if f.class() != 0 {
		s.active = append(s.active, activeFault{number: s.injected, fault: f})
	}
	return s.injected
}

// end returns the faults that end the active fault with the given number. Undo is the result of that fault's
// Undo method. Where another active fault affects the same place, that other fault stays in effect or is
// applied again.
func (s *Schedule) end(number int, undo Fault) (ends []Fault) {
	i := slices.IndexFunc(s.active, func(x activeFault) bool { return x.number == number })
	if i < 0 {
		if undo.Kind == Heal {
			return nil // the cut has already ended
		}
		return []Fault{undo}
	}
	ended := s.active[i]
	kind := ended.fault.class()
	s.active = slices.Delete(s.active, i, i+1)
	if !slices.ContainsFunc(s.active, func(x activeFault) bool { return x.fault.class() == kind }) || ended.hasUnknownGroups() || slices.ContainsFunc(s.active, activeFault.hasUnknownGroups) {
		return []Fault{undo}
	}
	n := s.voters + s.observers
	last := map[place]*activeFault{} // latest of the other active faults at each place
	for i := range s.active {
		if x := &s.active[i]; x.fault.class() == kind {
			for _, p := range x.places(n) {
				last[p] = x
			}
		}
	}
	for _, p := range ended.places(n) {
		back := undo
		switch x := last[p]; {
		case x == nil:
		case kind == Cut || x.number > number:
			continue // the other fault stays in effect
		default:
			back = x.fault
			back.Skew = 0 // do not repeat the jump of a clock
		}
		if p[1] == protocols.None {
			back.Nodes = []protocols.NodeID{p[0]}
		} else {
			back.From, back.To = []protocols.NodeID{p[0]}, []protocols.NodeID{p[1]}
		}
		ends = append(ends, back)
	}
	return ends
}
