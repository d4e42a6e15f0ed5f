package settings

import (
	"slices"
	"time"

	"raftzab/internal/fault"
	"raftzab/protocols"
)

// A scenario ends a fault with the key "for", or with a later heal, resume or restart. This file makes the two spellings alike.

// Length returns for how long a fault lasts on average, or 0 if nothing ends it.
func Length(s *Settings, f FaultSpec) time.Duration {
	if i := RepairOf(s, f); i >= 0 {
		return Mean(&s.Faults[i].At) - Mean(&f.At)
	}
	return time.Duration(f.For)
}

// LongestFault returns the longest Length of the matching faults.
func LongestFault(s *Settings, match func(FaultSpec) bool) (longest time.Duration) {
	for _, f := range s.Faults {
		if match(f) {
			longest = max(longest, Length(s, f))
		}
	}
	return longest
}

// RepairOf returns the index of the fault that ends f, or -1. If its servers return one by one, that is the repair of the last.
func RepairOf(s *Settings, f FaultSpec) (last int) {
	servers := slices.Concat(f.Target.Named(), f.From.Named())
	if servers == nil {
		servers = []protocols.NodeID{protocols.None}
	}
	last = -1
	for _, id := range servers {
		if i := firstRepair(s, f, id); i >= 0 && (last < 0 || s.Faults[i].At.Mean() > s.Faults[last].At.Mean()) {
			last = i
		}
	}
	return last
}

// firstRepair returns the index of the first fault that ends f at one server, or -1. None stands for a server with a role.
func firstRepair(s *Settings, f FaultSpec, id protocols.NodeID) (first int) {
	first = -1
	for i, r := range s.Faults {
		after := Mean(&r.At) - Mean(&f.At)
		isInTime := after > 0 && (f.For == 0 || after < time.Duration(f.For))
		if isInTime && undoes(r, f) && reaches(s, r, id) && (first < 0 || r.At.Mean() < s.Faults[first].At.Mean()) {
			first = i
		}
	}
	return first
}

// undoes reports whether r is the kind of repair that f needs.
func undoes(r, f FaultSpec) bool {
	return (&fault.Fault{Kind: f.Kind, Fail: f.Fail}).IsEndedBy(r.Kind)
}

// reaches reports whether a repair can apply to a server. One that names its servers is meant for a role only if no other fault
// names them.
func reaches(s *Settings, r FaultSpec, id protocols.NodeID) bool {
	named := slices.Concat(r.Target.Named(), r.From.Named(), r.To.Named())
	if id != protocols.None {
		return named == nil || slices.Contains(named, id)
	}
	return !slices.ContainsFunc(s.Faults, func(other FaultSpec) bool {
		isNamed := func(id protocols.NodeID) bool { return slices.Contains(named, id) }
		return undoes(r, other) && slices.ContainsFunc(slices.Concat(other.Target.Named(), other.From.Named()), isNamed)
	})
}
