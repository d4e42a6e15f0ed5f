package run

import (
	"fmt"
	"slices"
	"strings"

	"raftzab/bench/safety"
	"raftzab/internal/catalog/registry"
	"raftzab/internal/column"
	"raftzab/internal/fault"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/text/escape"
)

// A Mode says how a cell runs: simulated, live or as a conversation.
type Mode string

const (
	Sim  Mode = "sim"  // virtual time
	Live Mode = "live" // real processes in real time

	// Conversation plays a script that lists each step and the expected output.
	Conversation Mode = "conversation"
)

// A World describes the environment in which a system runs. The environment determines which faults are
// possible.
type World struct {
	Mode     Mode
	Loopback bool // live: the servers use the loopback interface, so network faults are impossible
	Quota    bool // live: each server has a CPU quota
	SlowDisk bool // live: the syncs of the servers are delayed from outside

	Network results.Network // see Cell.Network
}

// String returns the name of the world, for use in error messages.
func (w World) String() string {
	switch {
	case w.Mode == Sim:
		return "simulated"
	case w.Mode == Conversation:
		return "in conversations"
	case w.Loopback:
		return "live on loopback"
	}
	return "live"
}

// World returns the environment in which the cell runs.
func (c *Cell) World() World {
	return World{Mode: c.Mode, Loopback: c.Loopback, Network: c.Network,
		Quota: c.Mode == Live && c.Settings.CPU.Quota > 0, SlowDisk: c.delaysSyncs()}
}

// delaysSyncs reports whether the cell is live, and has a fault of a disk that its servers cannot cause themselves.
func (c *Cell) delaysSyncs() bool {
	isOfDisk := func(f settings.FaultSpec) bool { return f.Kind == fault.Disk }
	return c.Mode == Live && slices.ContainsFunc(c.Settings.Faults, isOfDisk) && !c.facts().InjectsDiskFaults()
}

// A Cell is one combination of a scenario's run, case, sweep point and system. All trials of a cell have the
// same settings.
type Cell struct {
	Scenario string   // name of the scenario and of its results folder
	File     string   // path of the scenario file
	Flags    []string // the --set flags, each as key=value
	Case     string   // name of the case or conversation; empty if there is none
	Mode     Mode
	System   string            // name of an entry in Systems, or of Settings.Declared
	Swept    []results.Setting // the keys of the sweep with this cell's values, in file order
	Loopback bool              // live: use the loopback interface, not a private network
	Turns    bool              // live: alternate trials with other cells; see Turns
	Trials   int

	// Network forces the switch or the relay on a live cell without Loopback. By default the cell uses the switch if this
	// machine allows it.
	Network results.Network `json:",omitzero"`

	// Boots is the number of times that the servers of a live cell are started. The trials are divided evenly
	// among the boots. Zero means one boot.
	Boots int

	// LiveJobs is the number of live clusters that may run side by side, or AutoJobs. Zero means one. Some kinds of cell always run alone.
	LiveJobs int `json:",omitzero"`

	Seed     uint64
	Settings settings.Settings

	// DefaultColumns are measured although Settings.Columns does not name them. They only observe, and are no settings, so
	// stored live trials that lack them stay valid.
	DefaultColumns []string `json:",omitzero"`

	// Ignored lists the settings that do not affect this system, each with a reason. The manifest shows the
	// list.
	Ignored []string

	// StoredNotes are the notes of a cell that has already run. Today's notes could be false for it.
	StoredNotes []string `json:"-"`

	// RanTwice is set only for stored cells; see results.Cell.
	RanTwice bool `json:",omitzero"`

	// AwaitsLeader postpones the clients and faults of a simulated trial until all running servers follow one leader. It is set
	// if the scenario has no key warmup.
	AwaitsLeader bool `json:",omitzero"`

	// Basic selects the simulator's simplest model of streams, sizes, clients and pauses. The default page of
	// the lab uses this model, so that its addresses always play in the same way.
	Basic bool `json:",omitzero"`

	// Chance replaces what a simulated trial would leave to chance with these settings. It is nil except in the lab, whose
	// trials must not change when the user adds a fault.
	Chance *Chance `json:",omitzero"`

	// These fields pass the Options of the same names to a live worker.
	recorded   func(*safety.Record)
	preparing  func(step string)
	unmeasured bool

	stats *liveStats     // what the cell's live clusters have reported
	hosts *placedOnHosts // nil unless the servers run on other hosts
}

// String returns the name of the cell, for use in error messages and notes.
func (c *Cell) String() string {
	parts := []string{c.Scenario, string(c.Mode), c.System}
	if c.Case != "" {
		parts = append(parts, c.Case)
	}
	for _, s := range c.Swept {
		if s.Value != "" {
			parts = append(parts, s.Key+"="+s.Value)
		}
	}
	return strings.Join(parts, " ")
}

// ReplayCommand returns the command line that replays a simulated trial.
func (c *Cell) ReplayCommand(trial int) string {
	s := fmt.Sprintf("%s replay %s --system %s", registry.Command(), escape.ShellPath(c.File), c.System)
	if c.Case != "" {
		s += " --case " + c.Case
	}
	for _, x := range c.Flags {
		s += " --set " + escape.Shell(x)
	}
	for _, x := range c.Swept {
		if x.Value != "" {
			s += " --set " + escape.Shell(x.Key+"="+x.Value)
		}
	}
	return s + fmt.Sprintf(" --seed %d --trial %d", c.Seed, trial)
}

func (c *Cell) hasProbes() bool { return c.Settings.Probe.Interval > 0 }

// TimesWrites reports whether the trials measure outages, with the writes of their probes or else of their workload.
func (c *Cell) TimesWrites() bool {
	return c.hasProbes() || slices.Contains(c.DefaultColumns, column.Outage)
}
