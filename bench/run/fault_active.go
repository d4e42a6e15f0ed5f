package run

import (
	"slices"

	"raftzab/bench/fault"
)

// activeFaults records the faults of a trial that may still need repair.
type activeFaults struct {
	down   []NodeID // servers that crashed or lost power and have not restarted
	paused []NodeID
	cut    bool
	links  []fault.Fault // faults that restore the changed links
	nodes  []fault.Fault // faults that restore the changed disks and clocks
}

// record updates the active faults after f was injected.
func (a *activeFaults) record(f fault.Fault) {
	switch f.Kind {
	case fault.Crash, fault.PowerOff:
		a.down = append(a.down, f.Nodes...)
	case fault.Restart:
		a.down = removeIDs(a.down, f.Nodes)
	case fault.Pause:
		a.paused = append(a.paused, f.Nodes...)
	case fault.Resume:
		a.paused = removeIDs(a.paused, f.Nodes)
	case fault.Partition, fault.Isolate, fault.Cut:
		a.cut = true
	case fault.Link:
		a.links = appendOnce(a.links, fault.Fault{Kind: f.Kind, From: f.From, To: f.To, Back: true})
	case fault.Disk:
		if f.Fail { // the server may not have crashed yet, but restarting a running server is harmless
			a.down = append(a.down, f.Nodes...)
		}
		a.nodes = appendOnce(a.nodes, fault.Fault{Kind: f.Kind, Nodes: f.Nodes, Back: true})
	case fault.Clock:
		a.nodes = appendOnce(a.nodes, fault.Fault{Kind: f.Kind, Nodes: f.Nodes, Back: true})
	}
}

// appendOnce appends f unless the list already contains it. The check keeps the list short, because a chaos
// source injects the same fault many times.
func appendOnce(list []fault.Fault, f fault.Fault) []fault.Fault {
	if slices.ContainsFunc(list, func(o fault.Fault) bool { return o.String() == f.String() }) {
		return list
	}
	return append(list, f)
}

// repairFaults returns the faults that undo all active faults.
func (a *activeFaults) repairFaults(s *Settings) (faults []fault.Fault) {
	if a.cut {
		faults = append(faults, fault.Fault{Kind: fault.Heal})
	}
	faults = append(faults, a.links...)
	for _, f := range []fault.Fault{{Kind: fault.Resume, Nodes: unique(a.paused)}, {Kind: fault.Restart, Nodes: unique(a.down)}} {
		if len(f.Nodes) > 0 {
			faults = append(faults, f)
		}
	}
	for _, f := range a.nodes {
		faults = append(faults, f)
		if f.Kind == fault.Clock {
			faults = append(faults, s.restoreDrift(f.Nodes)...)
		}
	}
	return faults
}

func unique(ids []NodeID) []NodeID {
	slices.Sort(ids)
	return slices.Compact(ids)
}

// removeIDs deletes the given IDs from the list, in place, and returns the shorter list.
func removeIDs(list, ids []NodeID) []NodeID {
	return slices.DeleteFunc(list, func(id NodeID) bool { return slices.Contains(ids, id) })
}
