package fault

import (
	"slices"

	"raftzab/protocols"
)

// Faults may overlap in time, for example when two disks stall or two servers are isolated. The end of one
// fault must not end the other. A schedule therefore tracks the active faults, and the servers and links that
// each fault affects.

// A location is a server or one direction of a link. For a link, the elements are the sender and the
// receiver. For a server, the second element is None.
type location [2]protocols.NodeID

type activeFault struct {
	number int // position in the order of injection
	fault  Fault
	healed []Fault // Heal faults that have ended a part of the fault
}

// category returns Cut for all faults that block traffic, and the fault's own kind for link, disk and clock
// faults. It returns zero if the fault has no lasting effect or restores the scenario's values.
func (f *Fault) category() Kind {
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

// hasUnknownGroups reports whether x is a partition with a target. The schedule does not know the groups of
// this kind of partition, because they are chosen when the fault is injected.
func (x activeFault) hasUnknownGroups() bool {
	return x.fault.Kind == Partition && len(x.fault.Nodes) > 0
}

// locations returns the servers or links that the fault still affects. The cluster has the servers 1 to n.
func (x *activeFault) locations(n int) (all []location) {
	if x.fault.Kind == Disk || x.fault.Kind == Clock {
		for _, id := range x.fault.Nodes {
			all = append(all, location{id})
		}
		return all
	}
	for a := protocols.NodeID(1); int(a) <= n; a++ {
		for b := protocols.NodeID(1); int(b) <= n; b++ {
			if a != b && x.fault.affects(a, b) && !slices.ContainsFunc(x.healed, func(h Fault) bool { return h.affects(a, b) }) {
				all = append(all, location{a, b})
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

// recordFault assigns a number to a fault and returns the number. If the fault has a lasting effect, it is
// added to the active faults.
func (s *Schedule) recordFault(f Fault) int {
	s.injected++
	switch {
	case f.Kind == Partition, f.Kind == Heal && len(f.From) == 0: // both end all earlier cuts
		s.active = slices.DeleteFunc(s.active, func(x activeFault) bool { return x.fault.category() == Cut })
	case f.Kind == Heal:
		for i := range s.active {
			s.active[i].healed = append(s.active[i].healed, f)
		}
	}
	if f.category() != 0 {
		s.active = append(s.active, activeFault{number: s.injected, fault: f})
	}
	return s.injected
}

// endFault returns the faults that end the active fault with the given number. The argument undo is the
// result of the active fault's Undo method. If a second active fault affects the same location, the second
// fault stays in effect or is applied again.
func (s *Schedule) endFault(number int, undo Fault) (ends []Fault) {
	i := slices.IndexFunc(s.active, func(x activeFault) bool { return x.number == number })
	if i < 0 {
		if undo.Kind == Heal {
			return nil // the cut has already ended
		}
		return []Fault{undo}
	}
	ended := s.active[i]
	kind := ended.fault.category()
	s.active = slices.Delete(s.active, i, i+1)
	if !slices.ContainsFunc(s.active, func(x activeFault) bool { return x.fault.category() == kind }) || ended.hasUnknownGroups() || slices.ContainsFunc(s.active, activeFault.hasUnknownGroups) {
		return []Fault{undo}
	}
	n := s.voters + s.observers
	last := map[location]*activeFault{} // for each location, the latest of the other active faults
	for i := range s.active {
		if x := &s.active[i]; x.fault.category() == kind {
			for _, p := range x.locations(n) {
				last[p] = x
			}
		}
	}
	for _, p := range ended.locations(n) {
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
