package run

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"raftzab/bench/fault"
	"raftzab/bench/trace"
	"raftzab/protocols"
)

// A System is something that can be measured, by the name that scenarios use.
type System struct {
	Name     string
	Protocol string   // the section of a scenario that governs it: raft or zab
	Product  string   // the section with overrides for it alone; empty for our own
	Modes    []Mode   // the worlds that it can run in
	Notes    []string // where it is treated otherwise than the rest; for the manifest and captions

	// Reproducible says whether the same seed gives the same bytes.
	Reproducible bool

	notes       func(s *Settings) []string // in the place of Notes, where they depend on the settings
	simFaults   []fault.Kind               // that it can have in virtual time; nil: all
	liveFaults  []fault.Kind               // that its processes can have, besides those of the network
	lacks       map[string]string          // what settings may ask for and it has not, with why
	ignores     map[string]string          // keys for all systems of its protocol that have no effect on it, with why
	check       func(mode Mode, s *Settings) []Unsupported
	complete    func(s *Settings)
	open        func(ctx context.Context, cell *Cell, emit func(*trace.Event)) (worker, error)
	liveSupport // how it runs as processes
}

// noSockets says why a crash and a power-off look alike.
const noSockets = "it does not look at connections: with the same seeds a crash and a power-off of the leader are the same trials"

// allButTransfer is for systems whose leader cannot be asked, here, to hand over.
var allButTransfer = slices.DeleteFunc(allFaultKinds(), func(k fault.Kind) bool { return k == fault.Transfer })

func allFaultKinds() (kinds []fault.Kind) {
	for k := range fault.Kinds {
		kinds = append(kinds, k)
	}
	return kinds
}

// Supports reports whether the system can have a kind of fault in a world.
func (s *System) Supports(w World, k fault.Kind) bool {
	switch {
	case k == fault.Chaotic, k == fault.Start: // which draws what there is; which all systems can have
		return true
	case k == fault.Flapping:
		return s.Supports(w, fault.Isolate)
	case k == fault.Stalling:
		return s.Supports(w, fault.Pause)
	case w.Mode == Sim:
		return s.simFaults == nil || slices.Contains(s.simFaults, k)
	case slices.Contains(networkFaults, k):
		return !w.Loopback
	}
	return slices.Contains(s.liveFaults, k)
}

// networked are the kinds of fault that a live network has.
var networkFaults = []fault.Kind{fault.PowerOff, fault.Partition, fault.Isolate, fault.Cut, fault.Heal, fault.Link}

// processes is what can happen to any process, and ours to those that have a disk
// and a clock of ours as well.
var (
	processFaults = []fault.Kind{fault.Crash, fault.Restart, fault.Pause, fault.Resume}
	nodeFaults    = append([]fault.Kind{fault.Disk, fault.Clock}, processFaults...)
)

// Ignores says why a key that other systems of the protocol use has no effect on this one;
// empty: it has.
func (s *System) Ignores(key string) string { return s.ignores[key] }

// NotesOn are the notes on a cell with these settings.
func (s *System) NotesOn(x *Settings) []string {
	if s.notes != nil {
		return s.notes(x)
	}
	return s.Notes
}

// Worlds are where the system can run.
func (s *System) Worlds() (worlds []World) {
	for _, m := range s.Modes {
		worlds = append(worlds, World{Mode: m})
		if m == Live {
			worlds = append(worlds, World{Mode: m, Loopback: true})
		}
	}
	return worlds
}

// Lookup returns the system of a name.
func Lookup(name string) (*System, error) {
	var names []string
	for _, s := range Systems {
		if s.Name == name {
			return s, nil
		}
		names = append(names, s.Name)
	}
	return nil, fmt.Errorf("unknown system %q; write one of %s", name, strings.Join(names, ", "))
}

// Complete fills in what settings leave to the system, so that the manifest says
// what it got.
func (s *System) Complete(x *Settings) {
	for i := range x.Faults {
		if f := &x.Faults[i]; f.Kind == fault.Chaotic && f.Every == nil {
			f.Every = new(defaultChaosGap)
		}
	}
	x.Workload.complete(s.Protocol)
	if s.complete != nil {
		s.complete(x)
	}
}

// reads returns the modes that a system has in a world.
func readModesOf(system string, mode Mode) []protocols.ReadMode {
	modes := []protocols.ReadMode{protocols.ReadLocal, protocols.ReadLeader}
	switch {
	case system == "raft":
		return append(modes, protocols.ReadIndex, protocols.ReadLease)
	case system == "zab":
		return append(modes, protocols.ReadSync)
	case system == "zookeeper", system == "mixed":
		return []protocols.ReadMode{protocols.ReadLocal, protocols.ReadSync}
	case system == "consul-server":
		return append(modes, protocols.ReadIndex)
	case system == "etcd-server":
		return []protocols.ReadMode{protocols.ReadLocal, protocols.ReadIndex}
	case system == "hashicorp" && mode == Live:
		return append(modes, protocols.ReadIndex)
	}
	return modes
}
