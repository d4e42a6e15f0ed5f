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

// A liveCluster is a cluster of real processes.
type liveCluster interface {
	bench.System
	Now() Time
	Ready(ctx context.Context, timeout time.Duration) error // waits until all servers serve under one leader
}

// A liveWorker runs trials on real processes in real time. It boots the servers as often as Cell.Boots says.
// Several cells may share one worker; see Turns.
//
// After each trial the worker repairs the remaining faults. If some servers are absent at first, it boots new
// servers with empty disks for each trial.
type liveWorker struct {
	ctx               context.Context
	cell              *Cell
	protocol          string
	handler           trialHandler
	network           lan.Network
	servers           liveCluster
	start             starter
	used              bool            // a trial has run on the servers
	firstTrial        map[*Cell]int   // number of each cell's first trial since the last boot
	seesMessages      bool            // the servers report the messages that they send
	serverNotes       func() []string // returns the servers' notes for run.json; may be nil
	notes             []string        // notes on the machine and the servers, not yet reported
	pendingViolations []*Violation    // violations found at the end of a boot, not yet reported

	wantSettings func(*Settings) map[string]string // settings that a product must report; nil for our nodes

	statsByCell map[*Cell]*liveStats
}

// switchCell makes the servers serve another cell with the same server settings. The new clients continue the
// request numbers of the previous ones.
func (w *liveWorker) switchCell(cell *Cell) {
	h := &w.handler
	w.cell, h.cell = cell, cell
	if before := h.load; before != nil {
		h.load = newLoadMeter(h)
		h.load.clients.Follow(before.clients)
	}
}

// A starter starts the servers of a cell. It also returns the folder that holds their data.
type starter func() (s liveCluster, dir string, err error)

// readyTimeout is the time limit for all servers to become ready. Consul's gossip can need more than a minute
// after the leader was unreachable.
const readyTimeout = 3 * time.Minute

// maxPressure is the highest acceptable CPU pressure: the share of a trial during which some task waited for
// a core. A trial above it is run again, up to maxTries times in all. The last try is accepted in any case.
//
// Servers that need the cores themselves stay below the limit, even JVMs during an election. Other work on
// the machine exceeds it. The limit does not apply to clients in a closed loop, because they keep all cores
// busy.
const maxPressure = 0.9

var maxTries = 3 // the tests of this package set 1, because they do not check times

// newLiveNetwork creates the network of a live cell and applies the CPU quota.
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

// boot starts the servers of a cell for the first time.
func (w *liveWorker) boot(ctx context.Context, cell *Cell, system *System, start starter) error {
	w.ctx, w.cell, w.protocol, w.wantSettings, w.start = ctx, cell, system.Protocol, system.wantSettings, start
	return w.reboot()
}

// reboot stops any running servers, creates a network and starts new servers on it. The first call also
// measures the machine. After an error no server or network remains.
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
	w.network, err = newLiveNetwork(w.cell)
	if err != nil {
		return err
	}
	var dir string
	w.servers, dir, err = w.start()
	if err != nil {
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

// prepareServers reboots the servers if the trial belongs to another boot. On servers that are new to the
// cell, it first runs one trial that does not count, because their code is still cold.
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
	if !known || len(w.cell.Settings.Cluster.Absent) > 0 { // with absent servers each trial has its own boot
		w.firstTrial[w.cell] = trial
	}
	return nil
}

// networkMissing returns why this machine cannot provide a network for live cells, or "" if it can.
func networkMissing(loopback bool) string {
	var err error
	if loopback {
		var n lan.Network
		n, err = lan.Loopback(1)
		if err == nil {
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

// ready waits for new servers and sets the configured skew and drift of their clocks.
func (w *liveWorker) ready() error {
	if err := w.servers.Ready(w.ctx, readyTimeout); err != nil {
		return err
	}
	return w.inject(w.cell.Settings.clockFaults())
}

// replaceServers stops the servers and starts new ones on the same network.
func (w *liveWorker) replaceServers() (err error) {
	if err := w.servers.Close(); err != nil {
		return err
	}
	w.servers, _, err = w.start()
	if err != nil {
		return err
	}
	w.handler.resetSequences()
	return w.ready()
}

// warmUp runs the clients without faults for the warm-up time of the workload. Half of the operations are
// reads, so that a JVM compiles the code for both reads and writes.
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

// inject applies faults between two trials.
func (w *liveWorker) inject(faults []fault.Fault) error {
	in := faultInjector{faults: faults, sys: w.servers}
	return errors.Join(w.servers.Run(&in, w.servers.Now()), in.err)
}

// stop collects the servers' notes and stops the servers until the next boot.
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
		row, pressure, err = w.runOnce(trial, probed)
		if err != nil || pressure <= maxPressure || w.cell.Settings.toleratesPressure() || w.ctx.Err() != nil {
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

// runOnce runs a trial and repairs its remaining faults. It also returns the CPU pressure during the trial,
// or 0 if the kernel does not report it.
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

// A faultInjector is a bench.Handler that only injects a list of faults.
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
