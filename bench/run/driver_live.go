//go:build !js

package run

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"raftzab/bench"
	"raftzab/bench/hosts"
	"raftzab/bench/internal/meter"
	"raftzab/bench/internal/panics"
	"raftzab/bench/internal/pool"
	"raftzab/bench/internal/startup"
	"raftzab/bench/live/lan"
	"raftzab/bench/live/stock"
	"raftzab/bench/safety"
	"raftzab/internal/catalog"
	"raftzab/internal/fault"
	"raftzab/internal/machine/schedstat"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/protocols"
)

// A liveCluster is a cluster of real processes.
type liveCluster interface {
	bench.System
	Now() Time
	Ready(ctx context.Context, timeout time.Duration) error // see awaitServers
	CloseSessions(from uint32)
}

// A liveWorker runs trials in real time, on one boot of real processes. Several cells may share one worker; see Turns. After each
// trial the worker repairs the remaining faults.
type liveWorker struct {
	placement   pool.Placement
	ctx         context.Context
	cell        *Cell
	system      *System
	protocol    string
	handler     trialHandler
	network     lan.Network
	relay       lan.RelayNetwork // nil on other networks
	remote      *hosts.Network   // nil unless the servers run on other hosts
	snapshot    string           // the file with which the servers start, or ""
	library     stock.Clients    // nil outside of a trial with stock clients
	processes   schedstat.Group
	servers     liveCluster
	waiter      startup.Waiter
	dir         string          // has the servers' data and logs
	warm        map[*Cell]bool  // the cells that have had their unmeasured trial
	leavePhase  func()          // nil outside of a phase
	serverNotes func() []string // returns the servers' notes for run.json; may be nil
	onTrialEnd  func()          // is called when a trial's measurements are complete; may be nil
	violation   *Violation      // a violation that is not yet reported
	lastRecord  *safety.Record  // of the last trial that has ended
	wear        wear
	firstLeader NodeID // the server that must lead before a Zab trial although no key names it, or None

	commitOnce func() error                    // commits a transaction without a lasting session; nil unless the servers need that
	auditLogs  func(*Cell) (logFinding, error) // nil if the harness cannot read the servers' logs

	// The function wantSettings returns the settings that the servers of a product must report. It is nil for
	// this project's nodes.
	wantSettings func(*settings.Settings) map[string]string
}

// switchCell makes the worker run another cell on the same servers. Both cells must have the same server
// settings. The new cell's clients continue the request numbers of the previous cell's clients.
func (w *liveWorker) switchCell(cell *Cell) {
	w.cell = cell
	w.handler.configure(cell, w.handler.config.System)
}

// A starter starts the servers of a cell. It returns the cluster and the folder that holds the servers' data.
type starter func() (s liveCluster, dir string, err error)

// readyTimeout is the time limit for all servers to become ready. Consul's gossip can need more than a minute
// after the leader was unreachable.
const readyTimeout = 3 * time.Minute

// boot creates a network, and starts the servers of a cell on it. If boot fails, it leaves no server or network running.
func (w *liveWorker) boot(ctx context.Context, cell *Cell, system *System, at pool.Placement, start starter) (err error) {
	w.ctx, w.cell, w.protocol, w.wantSettings = ctx, cell, system.electionProtocol(), system.wantSettings
	w.system, w.placement = system, at
	w.warm = map[*Cell]bool{}
	defer func() {
		if err != nil {
			err = errors.Join(w.withRemedy(err), w.close())
		}
	}()
	defer panics.Recover(&err)
	if err := cell.checkOpenFiles(); err != nil {
		return fmt.Errorf("the stock clients cannot all connect: %w", err)
	}
	w.handler.configure(cell, meter.System{Protocol: w.protocol})
	w.handler.safety = cell.newSafetyMeter()
	w.enter(pool.Preparing)
	w.snapshot, err = w.statePath()
	if err != nil {
		return err
	}
	w.network, err = w.newNetwork()
	if err != nil {
		return err
	}
	if err := w.startServers(start); err != nil {
		return cmp.Or(w.relayFailure(), err)
	}
	if w.relay != nil {
		if err := w.relay.CheckBypass(); err != nil {
			return err
		}
	}
	return w.warmUp()
}

// enter waits until the worker may begin a phase.
func (w *liveWorker) enter(phase pool.Phase) {
	w.leave()
	if w.placement.Phases != nil {
		w.leavePhase = w.placement.Phases.Enter(w.ctx, phase)
	}
}

func (w *liveWorker) leave() {
	if w.leavePhase != nil {
		w.leavePhase()
		w.leavePhase = nil
	}
}

// waitReady waits until newly started servers are ready. Then it sets the configured skew and drift of their
// clocks.
func (w *liveWorker) waitReady() error {
	if err := w.awaitServers(); err != nil {
		return err
	}
	if w.cell.System == "etcd-server" && w.cell.Settings.ChangesMembers() {
		if err := w.between(etcdHealthInterval, func(Time) {}); err != nil {
			return err
		}
	}
	return w.inject(clockFaults(&w.cell.Settings))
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

// stop collects the servers' notes and then stops the servers.
func (w *liveWorker) stop() (err error) {
	defer func() { err = errors.Join(err, w.close()) }()
	defer panics.Recover(&err)
	var notes []string
	if w.serverNotes != nil {
		notes = w.serverNotes()
	}
	w.cell.stats.addBoot(w.cell, notes)
	return nil
}

func (w *liveWorker) close() error {
	_, err := w.closeLibrary()
	errs := []error{err}
	if w.servers != nil {
		errs = append(errs, w.servers.Close())
	}
	if w.network != nil {
		errs = append(errs, w.network.Close())
	}
	w.servers, w.network = nil, nil
	w.leave()
	return errors.Join(errs...)
}

func (w *liveWorker) runTrial(trial int) (row results.Trial, checksum uint64, violation *Violation, err error) {
	w.firstLeader = w.cell.naturalLeader()
	if !w.warm[w.cell] && w.cell.needsWarmupTrial() {
		w.warm[w.cell] = true
		err = w.runUnmeasured(w.cell.warmupTrial(), -1)
	}
	if err == nil {
		row, err = w.runOnce(trial)
	}
	return row, 0, w.takeViolation(&row, trial), w.withRemedy(cmp.Or(w.relayFailure(), err))
}

func (w *liveWorker) clientRows(row *results.Trial) TrialResult {
	return w.handler.clientRows(row)
}

// prepare waits until the servers are ready for a trial, have its first leader, and have settled.
func (w *liveWorker) prepare(trial int) error {
	if err := w.waitVerified(); err != nil {
		return err
	}
	w.closeSessions(trial)
	if err := w.placeZabLeader(trial); err != nil {
		return err
	}
	if trial >= 0 {
		w.enter(w.cell.trialPhase())
	}
	if err := w.awaitServers(); err != nil { // the JVMs of other clusters may have caused an election
		return err
	}
	for end := w.servers.Now() + w.cell.waitBeforeTrial(); trial >= 0 && w.servers.Now() < end && w.ctx.Err() == nil; {
		if err := w.between(min(settlePoll, end-w.servers.Now()), func(Time) {}); err != nil {
			return err
		}
	}
	if err := w.openLibrary(); err != nil {
		return err
	}
	return w.awaitServers()
}

// settlePoll is how soon settling servers notice an interruption.
const settlePoll = Time(100 * time.Millisecond)

// runOnce runs a trial, repairs the faults that remain afterwards, and checks the clients' operations.
func (w *liveWorker) runOnce(trial int) (row results.Trial, err error) {
	if err := w.prepare(trial); err != nil {
		return row, err
	}
	h := &w.handler
	w.waiter.Used(len(w.cell.Settings.Faults) > 0)
	stopWatching := w.watchMachine()
	stopRecording := w.recordPackets()
	defer stopRecording()
	h.prepare(w.servers, trial, w.servers.Now())
	h.record = &safety.Record{Trial: trial, Begin: h.base}
	defer func() { w.reportRecord(err) }()
	if err := cmp.Or(h.run(w.ctx), w.relayFailure()); err != nil {
		if w.measuresOutOfMemory(err) {
			row = w.outOfMemoryRow()
			new(stopWatching()).report(&row)
			return row, nil
		}
		if h.safety != nil {
			w.checkHistory() // a server can exit because of a violation
		}
		return row, err
	}
	machine := stopWatching()
	sessions, err := w.closeLibrary()
	if err != nil {
		return row, err
	}
	if err := w.verifyAfterTrial(); err != nil {
		return row, err
	}
	w.enter(pool.Preparing)
	if err := w.repair(); err != nil {
		return row, err
	}
	measured := h.resultRow()
	reportSessions(&w.cell.Settings, measured, sessions)
	if w.cell.runtime() == catalog.JVM {
		h.meters.ReportOutOfMemory(measured, 0)
	}
	w.cell.hideUnreported(measured)
	row = measured.Encode()
	machine.report(&row)
	if stats := w.cell.stats; trial >= 0 {
		stats.update(func() {
			stats.late = stats.late.Plus(machine.late)
			stats.clusters = max(stats.clusters, machine.clusters)
		})
	}
	if w.onTrialEnd != nil {
		w.onTrialEnd()
	}
	err = errors.Join(w.checkSafety(&row), w.checkLogs(&row))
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
