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
	"raftzab/internal/trial/disturbance"
	"raftzab/internal/trial/safety"
	"raftzab/protocols"
	"raftzab/results"
)

// A liveCluster is a cluster of real processes.
type liveCluster interface {
	bench.System
	Now() Time
	Ready(ctx context.Context, timeout time.Duration) error // waits until all servers are active and have the same leader
}

// A liveWorker runs trials on real processes in real time. Cell.Boots determines how often the worker starts
// the servers. Several cells may share one worker; see Turns.
//
// After each trial the worker repairs the remaining faults. In some cells it starts new servers with empty
// disks for each trial; see Settings.hasFreshServers.
type liveWorker struct {
	ctx               context.Context
	cell              *Cell
	protocol          string
	handler           trialHandler
	network           lan.Network
	servers           liveCluster
	start             starter
	dir               string          // has the servers' data and logs
	used              bool            // whether a trial has run on the servers
	firstTrial        map[*Cell]int   // number of each cell's first trial since the last boot
	seesMessages      bool            // whether the servers report the messages that they send
	serverNotes       func() []string // returns the servers' notes for run.json; may be nil
	onTrialEnd        func()          // is called when a trial's measurements are complete; may be nil
	violation         *Violation      // a violation that clients saw, not yet reported
	notes             []string        // notes on the machine and the servers, not yet reported
	pendingViolations []*Violation    // violations found at the end of a boot, not yet reported

	// The function wantSettings returns the settings that the servers of a product must report. It is nil for
	// this project's nodes.
	wantSettings func(*Settings) map[string]string

	statsByCell map[*Cell]*liveStats
}

// switchCell makes the worker run another cell on the same servers. Both cells must have the same server
// settings. The new cell's clients continue the request numbers of the previous cell's clients.
func (w *liveWorker) switchCell(cell *Cell) {
	h := &w.handler
	w.cell, h.cell = cell, cell
	if before := h.load; before != nil {
		h.load = newLoadMeter(h)
		h.load.clients.Follow(before.clients)
	}
}

// A starter starts the servers of a cell. It returns the cluster and the folder that holds the servers' data.
type starter func() (s liveCluster, dir string, err error)

// readyTimeout is the time limit for all servers to become ready. Consul's gossip can need more than a minute
// after the leader was unreachable.
const readyTimeout = 3 * time.Minute

// maxTries is how often a disturbed trial is attempted. The last attempt is always accepted.
var maxTries = 3 // this package's tests set maxTries to 1, because they do not check timing

// newLiveNetwork creates the network of a live cell and applies the CPU quota.
func newLiveNetwork(cell *Cell) (n lan.Network, err error) {
	s := &cell.Settings
	if cell.Loopback {
		n, err = lan.Loopback(s.serverCount())
	} else {
		n, err = lan.New(lan.Config{Network: networkConfig(s), Seed: cell.Seed})
	}
	if err != nil || s.CPU.Quota == 0 {
		return n, err
	}
	limited, err := lan.Limit(n, s.serverCount(), s.CPU.Quota, live.Group())
	if err != nil {
		return nil, errors.Join(err, n.Close())
	}
	return limited, nil
}

// boot starts the servers of a cell for the first time.
func (w *liveWorker) boot(ctx context.Context, cell *Cell, system *System, start starter) error {
	w.ctx, w.cell, w.protocol, w.wantSettings, w.start = ctx, cell, system.electionProtocol(), system.wantSettings, start
	return w.reboot()
}

// reboot stops any running servers, creates a network and starts new servers on it. The first call also
// measures the machine's latencies. If reboot fails, it leaves no server or network running.
func (w *liveWorker) reboot() (err error) {
	if err := w.stop(); err != nil {
		return err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, w.close())
		}
	}()
	w.handler = trialHandler{cell: w.cell, failover: failoverMeter{protocol: w.protocol, isElectionMessage: func(uint8) bool { return false }}}
	w.handler.safety = newSafetyMeter(w.cell)
	w.network, err = newLiveNetwork(w.cell)
	if err != nil {
		return err
	}
	w.servers, w.dir, err = w.start()
	if err != nil {
		return err
	}
	if w.firstTrial == nil && !w.cell.unmeasured {
		if err := w.measureMachine(w.dir); err != nil {
			return err
		}
	}
	w.firstTrial = map[*Cell]int{}
	if err := w.waitReady(); err != nil {
		return err
	}
	return w.warmUp()
}

// prepareServers reboots the servers if the trial belongs to another boot than the previous trial. Before a
// cell's first trial on a boot, it also runs one unmeasured trial to warm up the servers' code.
func (w *liveWorker) prepareServers(trial int) error {
	first, known := w.firstTrial[w.cell]
	if known && w.cell.bootIndex(trial) != w.cell.bootIndex(first) {
		if err := w.reboot(); err != nil {
			return err
		}
		known = false
	}
	if !known && !w.cell.unmeasured && !w.cell.Settings.ChangesMembers() { // such trials have new servers anyway
		if _, err := w.runOnce(-1, w.cell.Settings.Probe.Interval > 0); err != nil {
			return err
		}
	}
	if !known || w.cell.Settings.hasFreshServers() { // each trial then has its own boot
		w.firstTrial[w.cell] = trial
	}
	return nil
}

// whyNetworkMissing returns the reason why this machine cannot provide a network for live cells. It returns
// "" if a network is available.
func whyNetworkMissing(loopback bool) string {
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

// waitReady waits until newly started servers are ready. Then it sets the configured skew and drift of their
// clocks.
func (w *liveWorker) waitReady() error {
	if err := w.servers.Ready(w.ctx, readyTimeout); err != nil {
		return err
	}
	if w.cell.System == "etcd-server" && w.cell.Settings.ChangesMembers() {
		if err := w.between(etcdHealthInterval, func(Time) {}); err != nil {
			return err
		}
	}
	return w.inject(w.cell.Settings.clockFaults())
}

// replaceServers stops the servers and starts new ones on the same network.
func (w *liveWorker) replaceServers() (err error) {
	if err := w.servers.Close(); err != nil {
		return err
	}
	w.servers, w.dir, err = w.start()
	if err != nil {
		return err
	}
	w.handler.resetSequences()
	w.handler.safety = newSafetyMeter(w.cell)
	return w.waitReady()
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
	_, err := w.runOnce(-2, false)
	w.switchCell(cell)
	return err
}

// inject applies faults between two trials.
func (w *liveWorker) inject(faults []fault.Fault) error {
	var failed error
	err := w.between(0, func(now Time) {
		for _, f := range faults {
			w.handler.recordFault(now, f)
			failed = errors.Join(failed, w.servers.Inject(f))
		}
	})
	return errors.Join(err, failed)
}

// between calls a function that may use the servers between two trials. It then runs the servers for the
// duration d.
func (w *liveWorker) between(d Time, f func(now Time)) error {
	return w.servers.Run(action(f), w.servers.Now()+d)
}

// stop collects the servers' notes and then stops the servers. A later call of reboot can start new servers.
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

func (w *liveWorker) runPass(trial int, probed bool) (row results.Trial, checksum uint64, violation *Violation, err error) {
	s := &w.cell.Settings
	rule := disturbance.NewRule(s.Columns, s.Workload.Clients, s.Workload.Rate)
	err = w.prepareServers(trial)
	for try := 1; err == nil; try++ {
		row, err = w.runOnce(trial, probed)
		reason := rule.Reason(&row)
		if err != nil || reason == "" || w.cell.unmeasured || w.ctx.Err() != nil {
			break
		}
		w.cellStats().reason = reason
		if try == maxTries {
			w.cellStats().accepted++
			break
		}
		w.cellStats().repeated++
	}
	row.Boot = results.Number(w.firstTrial[w.cell])
	return row, 0, w.takeViolation(&row, trial), err
}

func (w *liveWorker) clientRows(row *results.Trial) TrialResult {
	return w.handler.clientRows(row)
}

// runOnce runs a trial, repairs the faults that remain afterwards, and checks the clients' operations.
func (w *liveWorker) runOnce(trial int, probed bool) (row results.Trial, err error) {
	if w.used && w.cell.Settings.hasFreshServers() {
		if err := w.replaceServers(); err != nil {
			return row, err
		}
	}
	w.used = true
	if err := w.waitVerified(); err != nil {
		return row, err
	}
	if want := w.cell.firstLeader(trial); want != protocols.None && w.protocol == "zab" {
		if err := w.installLeader(want); err != nil {
			return row, err
		}
	}
	h := &w.handler
	before, measured := live.ReadPressure()
	w.network.Reset()
	h.hidesMessages = !w.seesMessages
	h.prepare(w.servers, trial, probed, w.servers.Now())
	h.record = &safety.Record{Trial: trial, Begin: h.base}
	defer func() { w.reportRecord(err) }()
	if err := h.run(w.ctx); err != nil {
		if h.safety != nil {
			w.checkHistory() // a server can exit because of a violation
		}
		return row, err
	}
	after, _ := live.ReadPressure()
	late := w.network.Lateness()
	if err := w.verifyAfterTrial(); err != nil {
		return row, err
	}
	if err := w.inject(h.scheduler.state.Repairs()); err != nil {
		return row, err
	}
	row = h.resultRow()
	if measured {
		row.Pressure = results.Number(after.Since(before))
	}
	if late.Count > 0 {
		row.LateMS = results.Number(float64(late.P99) / 1e6)
	}
	if trial >= 0 {
		w.cellStats().late = w.cellStats().late.Plus(late)
	}
	if w.onTrialEnd != nil {
		w.onTrialEnd()
	}
	err = w.checkSafety(&row)
	return row, err
}

// An action is a bench.Handler that only calls one function. It ignores replies, so the checks treat the
// result of its writes as unknown.
type action func(now Time)

func (a action) Wake(now Time) Time {
	a(now)
	return 0
}

func (action) Reply(Time, bench.Reply)               {}
func (action) Listen() protocols.EventSet            { return 0 }
func (action) Observe(Time, NodeID, protocols.Event) {}
