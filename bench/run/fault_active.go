package run

import (
	"slices"

	"raftzab/bench/fault"
)

// A wreck is what the faults of a trial have left broken.
type wreck struct {
	down   []NodeID // crashed, or without power, and not restarted
	paused []NodeID
	cut    bool
	links  []fault.Fault // changed
	nodes  []fault.Fault // disks and clocks, likewise
}

// take takes in that f has struck.
func (w *wreck) take(f fault.Fault) {
	switch f.Kind {
	case fault.Crash, fault.PowerOff:
		w.down = append(w.down, f.Nodes...)
	case fault.Restart:
		w.down = remove(w.down, f.Nodes)
	case fault.Pause:
		w.paused = append(w.paused, f.Nodes...)
	case fault.Resume:
		w.paused = remove(w.paused, f.Nodes)
	case fault.Partition, fault.Isolate, fault.Cut:
		w.cut = true
	case fault.Link:
		w.links = once(w.links, fault.Fault{Kind: f.Kind, From: f.From, To: f.To, Back: true})
	case fault.Disk:
		if f.Fail { // whether the next fsync has come, nobody knows: a restart of who runs does nothing
			w.down = append(w.down, f.Nodes...)
		}
		w.nodes = once(w.nodes, fault.Fault{Kind: f.Kind, Nodes: f.Nodes, Back: true})
	case fault.Clock:
		w.nodes = once(w.nodes, fault.Fault{Kind: f.Kind, Nodes: f.Nodes, Back: true})
	}
}

// once adds a fault that is not there yet: chaos does the same many times.
func once(list []fault.Fault, f fault.Fault) []fault.Fault {
	if slices.ContainsFunc(list, func(o fault.Fault) bool { return o.String() == f.String() }) {
		return list
	}
	return append(list, f)
}

// undo returns the faults that mend it.
func (w *wreck) undo(s *Settings) (faults []fault.Fault) {
	if w.cut {
		faults = append(faults, fault.Fault{Kind: fault.Heal})
	}
	faults = append(faults, w.links...)
	for _, f := range []fault.Fault{{Kind: fault.Resume, Nodes: unique(w.paused)}, {Kind: fault.Restart, Nodes: unique(w.down)}} {
		if len(f.Nodes) > 0 {
			faults = append(faults, f)
		}
	}
	for _, f := range w.nodes {
		if faults = append(faults, f); f.Kind == fault.Clock {
			faults = append(faults, s.pace(f.Nodes)...)
		}
	}
	return faults
}

func unique(ids []NodeID) []NodeID {
	slices.Sort(ids)
	return slices.Compact(ids)
}

// remove takes ids out of a list.
func remove(list, ids []NodeID) []NodeID {
	return slices.DeleteFunc(list, func(id NodeID) bool { return slices.Contains(ids, id) })
}
