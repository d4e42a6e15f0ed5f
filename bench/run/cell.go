package run

import (
	"fmt"
	"strings"

	"raftzab/bench/fault"
	"raftzab/results"
)

// A Mode says how a cell runs: simulated, live or as a conversation.
type Mode string

const (
	Sim  Mode = "sim"  // virtual time
	Live Mode = "live" // real processes in real time

	// Conversation plays a script that lists each step and the expected output.
	Conversation Mode = "conversation"
)

// A World describes the environment of a system. It determines which faults are possible.
type World struct {
	Mode     Mode
	Loopback bool // live: the servers use the loopback interface, which has no faults
	Quota    bool // live: each server has a CPU quota
}

// String returns the name of the world for messages.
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
	return World{Mode: c.Mode, Loopback: c.Loopback, Quota: c.Mode == Live && c.Settings.CPU.Quota > 0}
}

// A Cell is one point of an experiment: one combination of run, case, sweep point and system.
type Cell struct {
	Scenario string   // name of the scenario and of its results folder
	File     string   // path of the scenario file
	Flags    []string // the --set flags, each as key=value
	Case     string   // name of the case or conversation; empty if there is none
	Mode     Mode
	System   string            // name of an entry in Systems
	Swept    []results.Setting // swept keys in file order, with this cell's values
	Loopback bool              // live: use the loopback interface, not a private network
	Turns    bool              // live: alternate trials with other cells; see Turns
	Trials   int
	Boots    int // live: number of server starts, which share the trials evenly; 0 means 1
	Seed     uint64
	Settings Settings
	Ignored  []string // settings that do not affect this system, with reasons, for the manifest

	chaos fault.Options // faults that chaos may draw; set before the first trial
}

// boot returns the index of the server start on which a trial runs. It returns 0 if some servers are absent
// at first, because each trial then starts new servers.
func (c *Cell) boot(trial int) int {
	if len(c.Settings.Cluster.Absent) > 0 {
		return 0
	}
	return trial * c.Boots / c.Trials
}

// String returns the name of the cell for messages.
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

// replayCommand returns the command line that replays a trial.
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

// Passes returns one element for each time that a trial runs. The element is true if that pass has probes.
//
// Probes add load and so change the elections. A simulated trial with probes therefore runs twice with one
// seed: without probes, then with them. A live trial runs once. So does a trial with Observe, because it
// measures what clients see.
func (c *Cell) Passes() []bool {
	switch {
	case c.Settings.Probe.Interval == 0:
		return []bool{false} // workload clients do not count as probes
	case c.Mode == Live, c.Settings.Observe > 0:
		return []bool{true}
	}
	return []bool{false, true}
}
