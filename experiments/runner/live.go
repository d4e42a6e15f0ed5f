package runner

import (
	"cmp"
	"context"
	"errors"
	"os"
	"slices"
	"strings"
	"time"

	"raftzab/bench/hosts"
	"raftzab/bench/live"
	"raftzab/bench/live/host"
	"raftzab/bench/live/lan"
	"raftzab/bench/run"
	"raftzab/experiments/exit"
	"raftzab/experiments/scenario"
	"raftzab/internal/lists"
	"raftzab/internal/results"
)

// PrepareLive prepares this process for the live cells that can run here. It creates a scratch folder. The
// returned function removes that folder.
//
// Cells on the switch need the privilege to create namespaces. An unprivileged process starts itself
// again in a user namespace and exits with the exit code of that child. The child repeats everything up to
// this call, so the caller must not have written any results yet.
func PrepareLive(scenarios []*scenario.Scenario) (done func() error, err error) {
	var needScratch, needNamespaces bool
	for _, s := range scenarios {
		for i := range s.Cells {
			c := &s.Cells[i]
			if c.Mode != run.Live || !canRun(c) {
				continue
			}
			needScratch = true
			needNamespaces = needNamespaces || c.World().NetworkHere() == results.OnSwitch
		}
	}
	done = func() error { return nil }
	if needScratch {
		done, err = live.Scratch()
		if err != nil {
			return nil, err
		}
	}
	if needNamespaces {
		if err := lan.Reexec(); err != nil {
			return nil, errors.Join(err, done())
		}
	}
	return done, nil
}

// isRestarted reports whether this process is the child of PrepareLive, and has not reached that call yet. Such a
// process must not repeat the output of its parent. lan.Reexec sets and removes the variable.
func isRestarted() bool { return os.Getenv("RAFTZAB_CONTAINED") != "" }

// checkSystems returns an error if --systems names a system that cannot run on this machine.
func (j *job) checkSystems(scenarios []*scenario.Scenario) error {
	for _, s := range scenarios {
		for i := range s.Cells {
			c := &s.Cells[i]
			if !slices.Contains(j.Options.Systems, c.System) {
				continue
			}
			system, err := run.SystemOf(c)
			if err != nil {
				return err
			}
			if why := cmp.Or(system.Missing(c.World()), c.WhyNotOnHosts()); why != "" {
				return exit.Errorf(exit.Environment, "%s cannot run here: %s", c.System, why)
			}
		}
	}
	return nil
}

// checkAnyTrial returns an error if this machine can run none of the cells, and has no stored trials to show instead.
func (j *job) checkAnyTrial(scenarios []*scenario.Scenario) error {
	var left []results.LeftOut
	for _, s := range scenarios {
		if slices.ContainsFunc(s.Cells, func(cell run.Cell) bool { return canRun(&cell) }) {
			return nil
		}
		old := readStored(j.dirOf(s))
		for i := range s.Cells {
			cell := &s.Cells[i]
			if !j.Force && old != nil && old.hasAllTrials(s, cell) {
				return nil
			}
			left = append(left, results.LeftOut{System: cell.System, Reason: UnavailableReason(cell)})
		}
	}
	return nothingRuns(left)
}

// ErrNothingRuns means that this machine lacks something for each cell.
var ErrNothingRuns = errors.New("none of the trials can run here")

// nothingRuns returns the error for a command that has to leave out all its systems. It returns nil for no system.
func nothingRuns(left []results.LeftOut) error {
	var lines []string
	for _, l := range left {
		lines = lists.AppendNew(lines, l.System+": "+l.Reason)
	}
	if lines == nil {
		return nil
	}
	return exit.Errorf(exit.Environment, "%w:\n  %s", ErrNothingRuns, strings.Join(lines, "\n  "))
}

// UnavailableReason returns why a cell cannot run on this machine, or "" if it can run.
func UnavailableReason(cell *run.Cell) string {
	system, err := run.SystemOf(cell)
	if err != nil {
		return err.Error()
	}
	return cmp.Or(system.Missing(cell.World()), cell.WhyRelayFails(), cell.WhyNotOnHosts())
}

// PressureWindow is the duration of one measurement by CPUPressure.
const PressureWindow = 500 * time.Millisecond

// MaxPressure is the CPU pressure above which other programs disturb a live run.
const MaxPressure = 0.3

// CPUPressure measures the share of time in which some process waits for a core. The result ok is false if
// the kernel does not provide this statistic.
func CPUPressure() (share float64, ok bool) {
	before, ok := live.ReadPressure()
	if !ok {
		return 0, false
	}
	time.Sleep(PressureWindow)
	after, ok := live.ReadPressure()
	return after.Since(before), ok
}

// ServeNode runs one node of a live trial in this process. The argument is the node's settings as JSON, or that of a host's
// agent. Only the agent ends with ctx.
func ServeNode(ctx context.Context, settings string) error {
	if hosts.IsAgent(settings) {
		return serveAgent(ctx, settings)
	}
	err := run.Serve(settings)
	if errors.Is(err, host.ErrDisk) {
		return exit.Errorf(live.ExitDisk, "%w", err)
	}
	return err
}

// Prepare makes the live cells of a scenario ready for a caller that runs them itself. It can start the program again, so
// the caller must print nothing before. The function done removes the temporary files.
func Prepare(ctx context.Context, s *scenario.Scenario, allowCommands bool) (done func() error, err error) {
	all := []*scenario.Scenario{s}
	if err := newJob(ctx, Config{AllowCommands: allowCommands}).allowCommands(all, ""); err != nil {
		return nil, err
	}
	for i := range s.Cells {
		if why := UnavailableReason(&s.Cells[i]); why != "" {
			return nil, exit.Errorf(exit.Environment, "%s cannot run here: %s", s.Cells[i].System, why)
		}
	}
	return PrepareLive(all)
}
