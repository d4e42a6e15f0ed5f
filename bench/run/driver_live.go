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
type liveCluster interface {
	bench.System
	Now() Time
	Ready(ctx context.Context, timeout time.Duration) error // everybody serves under one leader
}

// processed runs the trials of a cell on processes in real time. They are booted as often
// as the cell says, for it or for several (Turns), and after each trial a mender brings
// back what it broke; but where some are absent at first they are booted anew for each
// trial, on empty disks.
type liveWorker struct {
	ctx               context.Context
	cell              *Cell
	protocol          string
	handler           trialHandler
	network           lan.Network
	servers           liveCluster
	start             starter
	used              bool            // a trial has run on these servers
	firstTrial        map[*Cell]int   // number of the first trial that each cell has run on them
	seesMessages      bool            // messages can be seen
	serverNotes       func() []string // what the servers say of themselves for run.json; nil: nothing
	notes             []string        // of the machine and the servers; said once
	pendingViolations []*Violation    // of promises that only a whole boot can show

	wantSettings func(*Settings) map[string]string // that the servers must report; nil: they are ours

	statsByCell map[*Cell]*liveStats
}

// turn has the servers serve the clients of another cell, which differs in nothing
// that is theirs. Requests are numbered on.
func (w *liveWorker) switchCell(cell *Cell) {
	h := &w.handler
	w.cell, h.cell = cell, cell
	if before := h.load; before != nil {
		h.load = newLoadMeter(h)
		h.load.clients.Follow(before.clients)
	}
}

// A starter makes the servers of a cell, and says in which folder their disks are.
type starter func() (s liveCluster, dir string, err error)

// settling is how long an ensemble may take to be whole again. Consul's gossip can need more than
// a minute after its leader was away.
const readyTimeout = 3 * time.Minute

// A trial is spoilt, and run again, when something waited for a core during more
// than this share of it. Ensembles that need the cores themselves, as JVMs do when
// they elect, stay below; other work on the machine does not. After so many tries
// it is taken as it is. Clients in a closed loop leave no core idle by themselves:
// beside them it tells nothing.
const maxPressure = 0.9

var maxTries = 3 // 1 in tests of this package, which judge no times

// place makes the network of a live cell.
func newLiveNetwork(cell *Cell) (n lan.Network, err error) {
	s := &cell.Settings
	if cell.Loopback {
		n, err = lan.Loopback(s.members())
	} else {
		n, err = lan.New(lan.Config{Network: networkConfig(s), Seed: cell.Seed})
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
func (w *liveWorker) boot(ctx context.Context, cell *Cell, system *System, start starter) error {
	w.ctx, w.cell, w.protocol, w.wantSettings, w.start = ctx, cell, system.Protocol, system.wantSettings, start
	return w.reboot()
}

// reboot makes a network and has start make the servers on it, in the place of those that
// there were. The first time it measures what the machine is like. Whatever fails, nothing
// is left.
func (w *liveWorker) reboot() (err error) {
	if err := w.stop(); err != nil {
		return err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, w.close())
		}
	}()
	s := &w.cell.Settings
	w.handler = trialHandler{cell: w.cell, failover: failoverMeter{protocol: w.protocol, voters: s.Cluster.Voters, observers: s.Cluster.Observers, isElectionMessage: func(uint8) bool { return false }}}
	if w.network, err = newLiveNetwork(w.cell); err != nil {
		return err
	}
	var dir string
	if w.servers, dir, err = w.start(); err != nil {
		return err
	}
	if w.firstTrial == nil {
		if err := w.measureMachine(dir); err != nil {
			return err
		}
	}
	w.firstTrial = map[*Cell]int{}
	if err := w.ready(); err != nil {
		return err
	}
	return w.warmUp()
}

// enter makes the servers ready for a trial: they are those of its boot, and the cell has run
// on them before, in a trial that does not count, because it finds the code cold.
func (w *liveWorker) prepareServers(trial int) error {
	first, known := w.firstTrial[w.cell]
	if known && w.cell.boot(trial) != w.cell.boot(first) {
		if err := w.reboot(); err != nil {
			return err
		}
		known = false
	}
	if !known {
		if _, _, err := w.runOnce(-1, w.cell.Settings.Probe.Interval > 0); err != nil {
			return err
		}
	}
	if !known || len(w.cell.Settings.Cluster.Absent) > 0 { // then each trial has new servers
		w.firstTrial[w.cell] = trial
	}
	return nil
}

// noNetwork says why there is no network for live cells.
func networkMissing(loopback bool) string {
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
func (w *liveWorker) ready() error {
	if err := w.servers.Ready(w.ctx, readyTimeout); err != nil {
		return err
	}
	return w.inject(w.cell.Settings.clockFaults())
}

// renew puts new servers in the place of those that a trial has run on.
func (w *liveWorker) replaceServers() (err error) {
	if err := w.servers.Close(); err != nil {
		return err
	}
	if w.servers, _, err = w.start(); err != nil {
		return err
	}
	w.handler.resetSequences()
	return w.ready()
}

// warm lets the clients work while nothing goes wrong, as long as the scenario wants.
// Half of what they do is reads, so that code for either is compiled.
func (w *liveWorker) warmUp() error {
	cell := w.cell
	d := cell.Settings.Workload.Warmup + cell.Settings.Zab.JVMWarmup
	if d == 0 {
		return nil
	}
	warmup := *cell
	warmup.Settings.Faults, warmup.Settings.Observe, warmup.Settings.Limit = nil, d, warmup.Settings.Limit+d
	warmup.Settings.Workload.Reads = 0.5
	w.switchCell(&warmup)
	_, _, err := w.runOnce(-2, false)
	w.switchCell(cell)
	return err
}

// inject gives effect to faults between two trials.
func (w *liveWorker) inject(faults []fault.Fault) error {
	in := faultInjector{faults: faults, sys: w.servers}
	return errors.Join(w.servers.Run(&in, w.servers.Now()), in.err)
}

// rest ends the servers until the next boot.
func (w *liveWorker) stop() error {
	w.collectNotes()
	return w.close()
}

func (w *liveWorker) close() error {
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

func (w *liveWorker) trial(trial int, probed bool) (row results.Trial, checksum uint64, violation *Violation, err error) {
	if err := w.prepareServers(trial); err != nil {
		return row, 0, nil, err
	}
	for try := 1; ; try++ {
		pressure := 0.0
		if row, pressure, err = w.runOnce(trial, probed); err != nil || pressure <= maxPressure || w.cell.Settings.toleratesPressure() || w.ctx.Err() != nil {
			break
		}
		if try == maxTries {
			w.stats().accepted++
			break
		}
		w.stats().repeated++
	}
	row.Boot = results.Number(w.firstTrial[w.cell])
	return row, 0, w.handler.violation(trial, probed), err
}

func (w *liveWorker) clientRows(row *results.Trial) TrialResult {
	return w.handler.clientRows(row)
}

// once runs a trial and mends what it broke. The pressure is that on the cores
// while the trial lasted, 0 where the kernel does not tell.
func (w *liveWorker) runOnce(trial int, probed bool) (row results.Trial, pressure float64, err error) {
	if w.used && len(w.cell.Settings.Cluster.Absent) > 0 {
		if err := w.replaceServers(); err != nil {
			return row, 0, err
		}
	}
	w.used = true
	if err := w.waitVerified(); err != nil {
		return row, 0, err
	}
	h := &w.handler
	before, measured := live.ReadPressure()
	w.network.Reset()
	h.prepare(w.servers, trial, probed, w.servers.Now())
	if err := h.run(w.ctx); err != nil {
		return row, 0, err
	}
	after, _ := live.ReadPressure()
	late := w.network.Lateness()
	if _, err := w.readBack("after the trial"); err != nil {
		return row, 0, err
	}
	if err := w.inject(h.active.repairs(&w.cell.Settings)); err != nil {
		return row, 0, err
	}
	row = h.row(trial, w.seesMessages)
	if measured {
		pressure = after.Since(before)
		row.Pressure = results.Number(pressure)
	}
	if late.Count > 0 {
		row.LateMS = results.Number(float64(late.P99) / 1e6)
	}
	if trial >= 0 {
		w.stats().late = w.stats().late.Plus(late)
	}
	return row, pressure, nil
}

// A mender is the Handler that undoes what a trial left broken.
type faultInjector struct {
	faults []fault.Fault
	sys    bench.System
	err    error
}

func (in *faultInjector) Wake(Time) Time {
	for _, f := range in.faults {
		in.err = errors.Join(in.err, in.sys.Inject(f))
	}
	in.faults = nil
	return 0
}

func (in *faultInjector) Reply(Time, bench.Reply)               {}
func (in *faultInjector) Listen() protocols.EventSet            { return 0 }
func (in *faultInjector) Observe(Time, NodeID, protocols.Event) {}
