package runner

import (
	"errors"
	"slices"
	"time"

	"raftzab/bench/live"
	"raftzab/bench/live/host"
	"raftzab/bench/live/lan"
	"raftzab/bench/run"
	"raftzab/internal/exit"
	"raftzab/internal/scenario"
)

// settle makes a place for live cells, if there are any that can run here: a folder
// that goes with this process, and for machines and a switch the right to make them.
// For lack of that a user's process runs itself again, in namespaces where it has it,
// and ends with the exit code of the other, which comes by here too; so nothing may
// have been written yet.
func settle(scenarios []*scenario.Scenario) (done func() error, err error) {
	var processes, machines bool
	for _, s := range scenarios {
		for i := range s.Cells {
			c := &s.Cells[i]
			if c.Mode != run.Live {
				continue
			}
			system, err := run.Lookup(c.System)
			if err != nil {
				return nil, err
			}
			if system.Missing(c.World()) == "" {
				processes, machines = true, machines || !c.Loopback
			}
		}
	}
	done = func() error { return nil }
	if processes {
		if done, err = live.Scratch(); err != nil {
			return nil, err
		}
	}
	if machines {
		if err := lan.Reexec(); err != nil {
			return nil, errors.Join(err, done())
		}
	}
	return done, nil
}

// missing refuses what a flag asks for and this machine cannot do.
func (j *job) missing(scenarios []*scenario.Scenario) error {
	for _, s := range scenarios {
		for i := range s.Cells {
			c := &s.Cells[i]
			if !slices.Contains(j.Options.Systems, c.System) {
				continue
			}
			system, err := run.Lookup(c.System)
			if err != nil {
				return err
			}
			if why := system.Missing(c.World()); why != "" {
				return exit.Errorf(exit.Environment, "%s cannot run here: %s", c.System, why)
			}
		}
	}
	return nil
}

// unavailable says why a cell cannot run on this machine; empty if it can.
func unavailable(cell *run.Cell) string {
	system, err := run.Lookup(cell.System)
	if err != nil {
		return err.Error()
	}
	return system.Missing(cell.World())
}

// PressureWindow is the time over which CPUPressure measures.
const PressureWindow = 500 * time.Millisecond

// MaxPressure is the CPU pressure above which other programs disturb a live run.
const MaxPressure = 0.3

// CPUPressure measures the share of time in which some process waits for a core. It reports false if the
// kernel does not count this.
func CPUPressure() (share float64, ok bool) {
	before, ok := live.ReadPressure()
	if !ok {
		return 0, false
	}
	time.Sleep(PressureWindow)
	after, ok := live.ReadPressure()
	return after.Since(before), ok
}

// ServeNode runs one node of a live trial in this process. The argument is the node's settings as JSON.
func ServeNode(settings string) error {
	err := run.Serve(settings)
	if errors.Is(err, host.ErrDisk) {
		return exit.Errorf(live.ExitDisk, "%w", err)
	}
	return err
}
