package run

import (
	"fmt"
	"strings"

	"raftzab/bench/fault"
	"raftzab/results"
)

// A Mode is the world that a cell runs in.
type Mode string

const (
	Sim  Mode = "sim"  // virtual time
	Live Mode = "live" // real processes in real time

	// Conversation is a text that says step by step what happens and what is answered.
	Conversation Mode = "conversation"
)

// A World is where a system runs, as far as it matters for what can happen to it
// there.
type World struct {
	Mode     Mode
	Loopback bool // live: on the loopback interface, which has no faults
	Quota    bool // live: a server has a share of the cores
}

// String names a world for people.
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

// World is where the cell runs.
func (c *Cell) World() World {
	return World{Mode: c.Mode, Loopback: c.Loopback, Quota: c.Mode == Live && c.Settings.CPU.Quota > 0}
}

// A Cell is one point of an experiment: run x case x sweep point x system.
type Cell struct {
	Scenario string            // its name, which is the name of its folder
	File     string            // that it is from
	Flags    []string          // key=value: what --set changed
	Case     string            // empty if the scenario has none; the name of a conversation
	Mode     Mode              //
	System   string            // a name of Systems
	Swept    []results.Setting // the swept keys, in the order of the file, with this cell's values
	Loopback bool              // live: on the loopback interface, without a network of its own
	Turns    bool              // live: its trials take turns with those of other cells, as Turns has it
	Trials   int
	Boots    int // live: how often its servers start, each time for as many trials; 0: once
	Seed     uint64
	Settings Settings
	Ignored  []string // settings without effect on this system, with why; for the manifest

	chaos fault.Options // what chaos may draw; of the system, once it is known
}

// boot is on which start of the servers a trial runs, from 0. Where some are absent at first,
// each trial has new ones anyway.
func (c *Cell) boot(trial int) int {
	if len(c.Settings.Cluster.Absent) > 0 {
		return 0
	}
	return trial * c.Boots / c.Trials
}

// String names a cell for people.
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

// replay is the command that shows a trial again.
func (c *Cell) replayCommand(trial int, probed bool) string {
	s := fmt.Sprintf("raftzab replay %s --system %s", quoted(c.File), c.System)
	if c.Case != "" {
		s += " --case " + c.Case
	}
	for _, x := range c.Flags {
		s += " --set " + quoted(x)
	}
	for _, x := range c.Swept {
		if x.Value != "" {
			s += " --set " + quoted(x.Key+"="+x.Value)
		}
	}
	s += fmt.Sprintf(" --seed %d --trial %d", c.Seed, trial)
	if probed {
		s += " --probed"
	}
	return s
}

func quoted(s string) string {
	if strings.ContainsAny(s, " ()") {
		return "'" + s + "'"
	}
	return s
}

// Passes says how often each trial runs: with probes, a simulated trial runs
// twice on one seed, since probes load a system and move its elections. Where a
// service is watched for a stated time, clients are what it is about.
func (c *Cell) Passes() []bool {
	switch {
	case c.Settings.Probe.Interval == 0:
		return []bool{false} // clients of a workload are no probes
	case c.Mode == Live, c.Settings.Observe > 0:
		return []bool{true}
	}
	return []bool{false, true}
}
