//go:build !js

package run

import (
	"context"
	"errors"
	"time"

	"raftzab/bench"
	"raftzab/bench/fault"
	"raftzab/bench/live"
	"raftzab/bench/live/lan"
	"raftzab/protocols"
	"raftzab/results"
)

// servers are an ensemble of processes.
type servers interface {
	bench.System
	Now() Time
	Ready(ctx context.Context, timeout time.Duration) error // everybody serves under one leader
}

// processed runs the trials of a cell on processes in real time. They are booted as often
// as the cell says, for it or for several (Turns), and after each trial a mender brings
// back what it broke; but where some are absent at first they are booted anew for each
// trial, on empty disks.
type processed struct {
	ctx       context.Context
	cell      *Cell
	protocol  string
	conductor conductor
	network   lan.Network
	servers   servers
	start     starter
	used      bool            // a trial has run on these servers
	first     map[*Cell]int   // number of the first trial that each cell has run on them
	inside    bool            // messages can be seen
	told      func() []string // what the servers say of themselves for run.json; nil: nothing
	found     []string        // of the machine and the servers; said once
	breaches  []*Breach       // of promises that only a whole boot can show

	settings func(*Settings) map[string]string // that the servers must report; nil: they are ours

	tallies map[*Cell]*tally
}

// turn has the servers serve the clients of another cell, which differs in nothing
// that is theirs. Requests are numbered on.
func (w *processed) turn(cell *Cell) {
	c := &w.conductor
	w.cell, c.cell = cell, cell
	if before := c.load; before != nil {
		c.load = newLoad(c)
		c.load.clients.Follow(before.clients)
	}
}

// A starter makes the servers of a cell, and says in which folder their disks are.
type starter func() (s servers, dir string, err error)

// settling is how long an ensemble may take to be whole again. Consul's gossip can need more than
// a minute after its leader was away.
const settling = 3 * time.Minute

// A trial is spoilt, and run again, when something waited for a core during more
// than this share of it. Ensembles that need the cores themselves, as JVMs do when
// they elect, stay below; other work on the machine does not. After so many tries
// it is taken as it is. Clients in a closed loop leave no core idle by themselves:
// beside them it tells nothing.
const crowded = 0.9

var tries = 3 // 1 in tests of this package, which judge no times

// place makes the network of a live cell.
func place(cell *Cell) (n lan.Network, err error) {
	s := &cell.Settings
	if cell.Loopback {
		n, err = lan.Loopback(s.members())
	} else {
		n, err = lan.New(lan.Config{Network: wires(s), Seed: cell.Seed})
	}
	if err != nil || s.CPU.Quota == 0 {
		return n, err
	}
	limited, err := lan.Limit(n, s.members(), s.CPU.Quota, live.Group())
	if err != nil {
		return nil, errors.Join(err, n.Close())
	}
	return limited, nil
}

// boot boots the servers of a cell for the first time.
func (w *processed) boot(ctx context.Context, cell *Cell, system *System, start starter) error {
	w.ctx, w.cell, w.protocol, w.settings, w.start = ctx, cell, system.Protocol, system.reports, start
	return w.reboot()
}

// reboot makes a network and has start make the servers on it, in the place of those that
// there were. The first time it measures what the machine is like. Whatever fails, nothing
// is left.
func (w *processed) reboot() (err error) {
	if err := w.rest(); err != nil {
		return err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, w.close())
		}
	}()
	s := &w.cell.Settings
	w.conductor = conductor{cell: w.cell, election: election{protocol: w.protocol, nodes: s.Cluster.Voters, observers: s.Cluster.Observers, countable: func(uint8) bool { return false }}}
	if w.network, err = place(w.cell); err != nil {
		return err
	}
	var dir string
	if w.servers, dir, err = w.start(); err != nil {
		return err
	}
	if w.first == nil {
		if err := w.measure(dir); err != nil {
			return err
		}
	}
	w.first = map[*Cell]int{}
	if err := w.ready(); err != nil {
		return err
	}
	return w.warm()
}

// enter makes the servers ready for a trial: they are those of its boot, and the cell has run
// on them before, in a trial that does not count, because it finds the code cold.
func (w *processed) enter(trial int) error {
	first, known := w.first[w.cell]
	if known && w.cell.boot(trial) != w.cell.boot(first) {
		if err := w.reboot(); err != nil {
			return err
		}
		known = false
	}
	if !known {
		if _, _, err := w.once(-1, w.cell.Settings.Probe.Interval > 0); err != nil {
			return err
		}
	}
	if !known || len(w.cell.Settings.Cluster.Absent) > 0 { // then each trial has new servers
		w.first[w.cell] = trial
	}
	return nil
}

// noNetwork says why there is no network for live cells.
func noNetwork(loopback bool) string {
	var err error
	if loopback {
		var n lan.Network
		if n, err = lan.Loopback(1); err == nil {
			err = n.Close()
		}
	} else {
		err = lan.Possible()
	}
	if err != nil {
		return err.Error()
	}
	return ""
}

// ready waits for new servers, and gives their clocks the pace that the settings say,
// which they keep.
func (w *processed) ready() error {
	if err := w.servers.Ready(w.ctx, settling); err != nil {
		return err
	}
	return w.inject(w.cell.Settings.clocks())
}

// renew puts new servers in the place of those that a trial has run on.
func (w *processed) renew() (err error) {
	if err := w.servers.Close(); err != nil {
		return err
	}
	if w.servers, _, err = w.start(); err != nil {
		return err
	}
	w.conductor.restart()
	return w.ready()
}

// warm lets the clients work while nothing goes wrong, as long as the scenario wants.
// Half of what they do is reads, so that code for either is compiled.
func (w *processed) warm() error {
	cell := w.cell
	d := cell.Settings.Workload.Warmup + cell.Settings.Zab.JVMWarmup
	if d == 0 {
		return nil
	}
	calm := *cell
	calm.Settings.Faults, calm.Settings.Observe, calm.Settings.Limit = nil, d, calm.Settings.Limit+d
	calm.Settings.Workload.Reads = 0.5
	w.turn(&calm)
	_, _, err := w.once(-2, false)
	w.turn(cell)
	return err
}

// inject gives effect to faults between two trials.
func (w *processed) inject(faults []fault.Fault) error {
	m := mender{faults: faults, sys: w.servers}
	return errors.Join(w.servers.Run(&m, w.servers.Now()), m.err)
}

// rest ends the servers until the next boot.
func (w *processed) rest() error {
	w.listen()
	return w.close()
}

func (w *processed) close() error {
	var errs []error
	if w.servers != nil {
		errs = append(errs, w.servers.Close())
	}
	if w.network != nil {
		errs = append(errs, w.network.Close())
	}
	w.servers, w.network = nil, nil
	return errors.Join(errs...)
}

func (w *processed) trial(trial int, probed bool) (row results.Trial, checksum uint64, broken *Breach, err error) {
	if err := w.enter(trial); err != nil {
		return row, 0, nil, err
	}
	for try := 1; ; try++ {
		pressure := 0.0
		if row, pressure, err = w.once(trial, probed); err != nil || pressure <= crowded || w.cell.Settings.timeless() || w.ctx.Err() != nil {
			break
		}
		if try == tries {
			w.tally().kept++
			break
		}
		w.tally().spoilt++
	}
	row.Boot = results.Number(w.first[w.cell])
	return row, 0, w.conductor.broken(trial, probed), err
}

func (w *processed) clients(row *results.Trial) Told {
	return w.conductor.clients(row)
}

// once runs a trial and mends what it broke. The pressure is that on the cores
// while the trial lasted, 0 where the kernel does not tell.
func (w *processed) once(trial int, probed bool) (row results.Trial, pressure float64, err error) {
	if w.used && len(w.cell.Settings.Cluster.Absent) > 0 {
		if err := w.renew(); err != nil {
			return row, 0, err
		}
	}
	w.used = true
	if err := w.verified(); err != nil {
		return row, 0, err
	}
	c := &w.conductor
	before, measured := live.ReadPressure()
	w.network.Reset()
	c.prepare(w.servers, trial, probed, w.servers.Now())
	if err := c.conduct(w.ctx); err != nil {
		return row, 0, err
	}
	after, _ := live.ReadPressure()
	late := w.network.Lateness()
	if _, err := w.readBack("after the trial"); err != nil {
		return row, 0, err
	}
	if err := w.inject(c.wreck.undo(&w.cell.Settings)); err != nil {
		return row, 0, err
	}
	row = c.row(trial, w.inside)
	if measured {
		pressure = after.Since(before)
		row.Pressure = results.Number(pressure)
	}
	if late.Count > 0 {
		row.LateMS = results.Number(float64(late.P99) / 1e6)
	}
	if trial >= 0 {
		w.tally().late = w.tally().late.Plus(late)
	}
	return row, pressure, nil
}

// A mender is the Handler that undoes what a trial left broken.
type mender struct {
	faults []fault.Fault
	sys    bench.System
	err    error
}

func (m *mender) Wake(Time) Time {
	for _, f := range m.faults {
		m.err = errors.Join(m.err, m.sys.Inject(f))
	}
	m.faults = nil
	return 0
}

func (m *mender) Reply(Time, bench.Reply)               {}
func (m *mender) Listen() protocols.EventSet            { return 0 }
func (m *mender) Observe(Time, NodeID, protocols.Event) {}
