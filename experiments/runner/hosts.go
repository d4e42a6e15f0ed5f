package runner

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"raftzab/bench/hosts"
	"raftzab/bench/live"
	"raftzab/bench/run"
	"raftzab/experiments/exit"
	"raftzab/experiments/scenario"
	"raftzab/internal/results"
)

// runOnHosts is like run, with the servers of live cells on Config.Hosts. The loss of a host ends the run as Ctrl-C does.
func (j *job) runOnHosts(scenarios []*scenario.Scenario) (err error) {
	if err := j.checkHostsFit(scenarios); err != nil {
		return err
	}
	if !j.AllowCommands { // nothing is dialled for a run that will be refused
		if err := j.allowCommands(scenarios, otherSystems); err != nil {
			return err
		}
	}
	removeScratch, err := live.Scratch()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, removeScratch()) }()
	if !isRestarted() {
		fmt.Fprintf(j.Log, "connecting to %d hosts, and copying the programs that they lack\n", len(j.Hosts))
	}
	ctx, stop := context.WithCancel(j.ctx)
	defer stop()
	j.hosts, err = hosts.Connect(j.ctx, j.Hosts, stop)
	switch {
	case j.ctx.Err() != nil && j.hosts == nil:
		return run.ErrInterrupted
	case err != nil:
		return fmt.Errorf("--hosts: %w", err)
	}
	defer j.hosts.Close()
	if problems := j.hosts.Problems(); problems != nil {
		var text strings.Builder
		for _, p := range problems {
			fmt.Fprintf(&text, "%s: %s\n  to fix it: %s\n", p.Name, p.State, p.Remedy)
		}
		return exit.Errorf(exit.Environment, "%sno trial has run", &text)
	}
	j.ctx = ctx
	err = j.run(scenarios)
	if lost := j.hosts.Err(); lost != nil && err != nil {
		lost = exit.Errorf(exit.Environment, "%w; the run has stopped, and finished trials are kept", lost)
		if exit.Code(err) == exit.Violated {
			return errors.Join(err, lost)
		}
		return lost
	}
	return err
}

// checkHostsFit makes the checks that need no connection.
func (j *job) checkHostsFit(scenarios []*scenario.Scenario) error {
	if results.Network(j.Options.Network) == results.OnRelay {
		return exit.Errorf(exit.Usage, "--hosts needs the packet switch, because the relay spans only one machine; remove --network")
	}
	cells := liveCells(scenarios)
	if cells == nil {
		return exit.Errorf(exit.Usage, `--hosts runs only cells with mode = "live", and there are none; raftzab check lists the cells`)
	}
	largest := largestOf(cells)
	need := largest.Settings.Cluster.Servers()
	if need <= len(j.Hosts) {
		return nil
	}
	remedy := fmt.Sprintf("name %d hosts", need)
	if set := j.smallerCluster(scenarios); set != nil {
		remedy += ", or add --set " + strings.Join(set, " --set ")
	}
	return exit.Errorf(exit.Environment, "too few hosts: %s has %d servers, and --hosts names %d; %s",
		largest, need, len(j.Hosts), remedy)
}

func largestOf(cells []*run.Cell) *run.Cell {
	return slices.MaxFunc(cells, func(a, b *run.Cell) int { return a.Settings.Cluster.Servers() - b.Settings.Cluster.Servers() })
}

// smallerCluster returns values for --set with which the scenarios load and fit the hosts, or nil. It keeps as many servers as it
// can, and enough voters for a failover.
func (j *job) smallerCluster(scenarios []*scenario.Scenario) (set []string) {
	var voters, observers, spares int
	for _, cell := range liveCells(scenarios) {
		c := &cell.Settings.Cluster
		voters, observers, spares = max(voters, c.Voters), max(observers, c.Observers), max(spares, c.Spare)
	}
	left := len(j.Hosts)
	if left < min(voters, 3) {
		return nil
	}
	limit := func(key string, count, most int) {
		if count > most {
			set = append(set, fmt.Sprintf("cluster.%s=%d", key, most))
		}
		left -= min(count, most)
	}
	limit("voters", voters, max(min(voters, 3), left-observers-spares))
	limit("spare", spares, left)
	limit("observers", observers, left)
	o := j.Options
	o.Set = slices.Concat(o.Set, set)
	for _, s := range scenarios {
		smaller, err := scenario.Load([]string{s.Path}, o)
		if cells := liveCells(smaller); err != nil || cells != nil && largestOf(cells).Settings.Cluster.Servers() > len(j.Hosts) {
			return nil
		}
	}
	return set
}

func liveCells(scenarios []*scenario.Scenario) (cells []*run.Cell) {
	for _, s := range scenarios {
		for i := range s.Cells {
			if s.Cells[i].Mode == run.Live {
				cells = append(cells, &s.Cells[i])
			}
		}
	}
	return cells
}

// placeOnHosts prepares the hosts for the live cells that do not use them yet.
func (j *job) placeOnHosts(scenarios ...*scenario.Scenario) error {
	if j.hosts == nil {
		return nil
	}
	for _, cell := range liveCells(scenarios) {
		if cell.Hosts() != nil {
			continue
		}
		switch err := cell.UseHosts(j.ctx, j.hosts); {
		case j.ctx.Err() != nil:
			return run.ErrInterrupted
		case err != nil:
			return exit.Errorf(exit.Environment, "%s cannot run on the hosts: %w", cell.System, err)
		}
	}
	return nil
}

// checkAnyOnHosts returns an error if the hosts would stay unused, so that simulated results cannot pass for success.
func (j *job) checkAnyOnHosts(scenarios []*scenario.Scenario) error {
	cells := liveCells(scenarios)
	if j.hosts == nil || slices.ContainsFunc(cells, canRun) {
		return nil
	}
	var lines []string
	for _, cell := range cells {
		lines = append(lines, cell.System+": "+UnavailableReason(cell))
	}
	slices.Sort(lines)
	reasons := strings.Join(slices.Compact(lines), "\n  ")
	return exit.Errorf(exit.Environment, "none of the live trials can run on the hosts:\n  %s", reasons)
}

// hasHosts reports whether some trials were measured on hosts, so that their files need the columns of that group.
func hasHosts(cells map[string]*finishedTrials) bool {
	for _, k := range cells {
		if slices.ContainsFunc(k.sessions, func(s results.Session) bool { return s.Origin != nil && s.Origin.Hosts != nil }) {
			return true
		}
	}
	return false
}

// serveAgent runs the agent of a host in this process.
func serveAgent(ctx context.Context, argument string) error {
	if !isRestarted() {
		hosts.Inspect()
	}
	err := hosts.Serve(ctx, argument, func(dir string) (time.Duration, string, error) {
		l, err := run.FsyncLatency(dir)
		return l.Median, l.String(), err
	})
	if errors.Is(err, hosts.ErrSilent) {
		return exit.Errorf(hosts.ExitSilent, "%w", err)
	}
	return err
}
