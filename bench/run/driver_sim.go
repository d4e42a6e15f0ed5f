package run

import (
	"context"
	"errors"
	"math/rand/v2"
	"time"

	"raftzab/bench/baseline/etcdraft"
	"raftzab/bench/check"
	"raftzab/bench/internal/meter"
	"raftzab/bench/internal/panics"
	"raftzab/bench/internal/zkmodel"
	"raftzab/bench/sim"
	"raftzab/internal/catalog"
	"raftzab/internal/catalog/registry"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/trace"
	"raftzab/protocols"
	"raftzab/raft"
	"raftzab/zab"
)

// A factory creates a node's replica each time the node starts.
type factory[M protocols.Message] = func(NodeID, protocols.Recovered, *rand.Rand) protocols.Replica[M]

// A factoryMaker returns the factory for the given settings and members.
type factoryMaker[M protocols.Message] func(s *settings.Settings, m simMembers) factory[M]

type simMembers struct {
	voters, observers []NodeID
	priority          []NodeID // for zab.Config; its order changes with each trial
}

// simOpener returns the System.open function for a protocol whose replicas run in the simulator.
//
// The function leaderTerm returns the term of a message, and whether only a leader sends this type of
// message. If leaderTerm is nil, election timers are not measured. The arguments kindName and summary are
// passed to sim.Config. The options can change that configuration.
func simOpener[M protocols.Message](protocol string, newFactory factoryMaker[M], isElectionMessage func(kind uint8) bool, kindName func(kind uint8) string, leaderTerm func(M) (term uint64, leads bool),
	summary func(*M) (uint8, int, protocols.Chunk), options ...func(*sim.Config[M])) func(context.Context, *Cell, func(*trace.Event)) (worker, error) {
	return func(ctx context.Context, cell *Cell, emit func(*trace.Event)) (worker, error) {
		s := &cell.Settings
		w := &simWorker[M]{guard: guard{ctx: ctx, cell: cell}, checks: check.New(s.Cluster.Voters, invariantsByProtocol[protocol]), chance: ChanceOf(cell)}
		w.members.voters, w.members.observers = memberIDs(s)
		if s.Cluster.Shuffle {
			w.members.priority = protocols.NumberedMembers(s.Cluster.Servers(), 0).Voters
		}
		if s.ChangesMembers() {
			w.checks = check.NewWithMembers(new(firstMembers(s)).Configuration(), invariantsByProtocol[protocol])
			w.checks.CountsApplied = cell.System == "etcd"
		}
		q := cell.quorums()
		w.checks.SetQuorums(q.Election, q.Commit)
		w.checks.Strict = check.ModesOf(strictReadModes(s)...)
		if emit == nil { // a traced trial cannot be repeated, so its checks forget nothing
			w.checks.Margins = checkMargins(s)
		}
		w.handler.checks = w.checks
		w.handler.trace = emit
		// Timers cannot be measured with PreVote, which adds a round before the candidacy.
		showsTimers := leaderTerm != nil && !settings.IsTrue(s.Raft.PreVote) && hasColumn(s, meter.TimerColumns...)
		w.handler.configure(cell, meter.System{Protocol: protocol, IsElectionMessage: isElectionMessage,
			ShowsTimers: showsTimers, ShowsAnnouncements: s.Staged(), ShowsWriteMessages: countsWriteTraffic(s)})
		newReplica := w.replicas.recycle(newFactory(s, w.members), s.Cluster.Servers())
		if showsTimers {
			newReplica = w.withTimerObserver(newReplica, leaderTerm)
		}
		if s.Staged() {
			newReplica = w.withFigure16(newReplica, s, isElectionMessage)
		}
		cfg := simConfig[M](s, cell.System)
		cfg.New, cfg.Witness, cfg.Trace, cfg.KindName = newReplica, &witness{w.checks, &w.handler}, emit, kindName
		if countsWriteTraffic(s) {
			cfg.SentForWrite = w.handler.meters.Load.OnWriteMessage
		}
		cfg.Terms = protocol == "raft"
		cfg.NoRestarts = len(s.Faults) == 0 && s.Cluster.SnapshotEntries == 0
		w.checks.NoRestarts = cfg.NoRestarts
		cfg.Summary, cfg.Check, cfg.ShuffleTies = summary, w.guard.check, w.chance.Ties
		if protocol == "zab" && cell.firstLeader(0) != protocols.None {
			w.epochs = make([]protocols.Registers, s.Cluster.Servers()+1)
			cfg.Registers = w.epochs
		}
		for _, option := range options {
			option(&cfg)
		}
		if !cell.Basic {
			cfg.TCP, cfg.ValueSizes, cfg.ClientConnections, cfg.ShuffleAfterPause = true, true, true, true
		}
		w.cluster = sim.New(cfg, cell.Seed, 0)
		w.handler.forecaster = w.cluster
		return w, nil
	}
}

// simConfig returns the configuration of a cell's simulated cluster, without the replicas.
func simConfig[M protocols.Message](s *settings.Settings, system string) sim.Config[M] {
	return sim.Config[M]{Registers: initialRegisters(s), Network: networkConfig(s), Absent: s.Cluster.Absent,
		Fsync: s.Disk.Fsync, Timer: s.CPU.Timer,
		Message: s.CPU.Message.Time(), Costs: costsOf(&s.CPU), Entries: entriesIn[M],
		Images: s.Cluster.SnapshotEntries, Reads: readModesOf(catalog.Of(system), Sim)}
}

// entriesIn returns the number of log entries or forwarded writes in a message. A protocol with its own type of message has none.
func entriesIn[M protocols.Message](m *M) int {
	switch m := any(m).(type) {
	case *raft.Message:
		return len(m.Entries)
	case *etcdraft.Message:
		return len(m.GetEntries())
	case *registry.Message:
		switch m := m.Message.(type) {
		case raft.Message:
			return entriesIn(&m)
		case zab.Message:
			return entriesIn(&m)
		}
	case *zkmodel.Message:
		return entriesIn(&m.Message)
	case *zab.Message:
		if m.Type == zab.Proposal || m.Type == zab.Inform || m.Type == zab.Request {
			return 1
		}
	}
	return 0
}

// invariantsByProtocol maps the name of a protocol to the invariants that are checked for it.
var invariantsByProtocol = map[string]check.Protocol{"raft": check.Raft, "zab": check.Zab, registry.Other: check.Other}

type simWorker[M protocols.Message] struct {
	guard    guard
	handler  trialHandler
	cluster  *sim.Cluster[M]
	checks   *check.Invariants
	replicas recycler[M]
	members  simMembers
	chance   Chance
	epochs   []protocols.Registers // Zab's epochs on the disks at the first start; nil if any server may lead first
}

// withFigure16 wraps each new replica in a figure16Replica.
func (w *simWorker[M]) withFigure16(newReplica factory[M], s *settings.Settings, isElectionMessage func(uint8) bool) factory[M] {
	setup := &figure16Setup{lagging: s.Cluster.Behind, trial: &w.handler, clock: func() Time { return w.cluster.Now() }}
	w.handler.figure16 = setup
	return func(id NodeID, r protocols.Recovered, rng *rand.Rand) protocols.Replica[M] {
		return &figure16Replica[M]{Replica: newReplica(id, r, rng), id: id, setup: setup, isElectionMessage: isElectionMessage}
	}
}

// withTimerObserver wraps each new replica in a meter.TimerObserver.
func (w *simWorker[M]) withTimerObserver(newReplica factory[M], leaderTerm func(M) (uint64, bool)) factory[M] {
	return func(id NodeID, r protocols.Recovered, rng *rand.Rand) protocols.Replica[M] {
		return &meter.TimerObserver[M]{Replica: newReplica(id, r, rng), LeaderTerm: leaderTerm,
			OnLeaderMessage: func() { w.handler.meters.Timers.Start(w.cluster.Now(), id) },
			OnTransfer:      func() { w.handler.meters.Timers.Skip(id) }}
	}
}

func (w *simWorker[M]) close() error { return nil }

func (w *simWorker[M]) clientRows(row *results.Trial) TrialResult {
	rows := w.handler.clientRows(row)
	rows.Saturated = w.cluster.Saturated()
	return rows
}

func (w *simWorker[M]) runTrial(trial int) (row results.Trial, checksum uint64, violation *Violation, err error) {
	h := &w.handler
	what, err := w.simulate(trial)
	if err != nil || w.guard.ctx.Err() != nil { // the row of a stopped trial is not used
		return row, 0, nil, err
	}
	measured := h.resultRow()
	if v := w.checks.Violation(); v != nil { // a later panic is only a consequence
		what = v.Error()
	} else if what == "" {
		what = h.meters.Load.Violation()
	}
	if what != "" {
		measured.Outcome = results.Violated
		violation = &Violation{h.cell, trial, what}
	}
	h.config.Counters.Report(measured, what != "" || !h.isDone())
	return measured.Encode(), w.checksum(), violation, nil
}

// simulate runs a trial, and describes the panic of a replica. If the checks have forgotten a record too early, the
// same trial runs again with wider margins.
func (w *simWorker[M]) simulate(trial int) (panicked string, err error) {
	for {
		if err := w.begin(trial); err != nil {
			return "", err
		}
		panicked, err = panics.Catch(w.handler.cell.System, func() error { return w.handler.run(w.guard.ctx) })
		if errors.Is(err, panics.ErrHarness) && (w.checks.Violation() != nil || w.checks.Incomplete()) {
			err = nil // the panic may be only a consequence
		}
		if err != nil || !w.checks.Incomplete() {
			return panicked, err
		}
		w.checks.Margins = widen(w.checks.Margins)
	}
}

// widen returns wider margins. After a few calls it returns the zero value, with which checks forget nothing.
func widen(m check.Margins) check.Margins {
	if m.Ahead > 1<<26 {
		return check.Margins{}
	}
	return check.Margins{Behind: 8 * m.Behind, Ahead: 8 * m.Ahead, Requests: 64 * m.Requests, Timeout: 8 * m.Timeout}
}

// checkMargins returns the margins of the checks for a first attempt. A leader continues to send entries to a
// silent server until a timeout, and may then send one of its next snapshots.
func checkMargins(s *settings.Settings) check.Margins {
	silence := 2 * max(settings.ZabTimeout(&s.Zab), 10*time.Duration(s.Raft.Heartbeat))
	ahead := s.Workload.Rate*(1-s.Workload.Reads)*silence.Seconds() + 3*float64(s.Cluster.SnapshotEntries)
	return check.Margins{Behind: 1 << 13, Ahead: 1<<17 + int(min(ahead, 1<<30)), Requests: 2, Timeout: s.Workload.Timeout.Time() + Time(silence)}
}

// begin resets the cluster and the handler for a trial.
func (w *simWorker[M]) begin(trial int) error {
	h := &w.handler
	if w.epochs != nil { // the server with a later epoch wins the first election
		clear(w.epochs)
		w.epochs[h.cell.firstLeader(trial)] = protocols.Registers{1, 1}
	}
	clear(h.config.Counters.Sums)
	w.cluster.Reset(h.cell.Seed, trial)
	w.replicas.release()
	w.guard.reset(&h.base)
	h.resetSequences()
	if w.members.priority != nil {
		shufflePriority(w.members.priority, h.cell.Seed, trial)
	}
	h.phases = w.chance.drawPhases(h.cell, trial)
	boot, base := h.phases.starts(h.cell)
	w.cluster.BootAt(boot)
	h.prepare(w.cluster, trial, base)
	faults := clockFaults(&h.cell.Settings)
	if placed := h.gate.placer.want; placed != protocols.None && w.epochs != nil {
		faults = append(faults, instantLinks(&h.cell.Settings, placed)...)
	}
	for _, f := range faults {
		if err := w.cluster.Inject(f); err != nil {
			return err
		}
	}
	return nil
}

// checksum returns a checksum of the trial's events so far.
func (w *simWorker[M]) checksum() uint64 {
	events, sum := w.cluster.Events()
	return sum ^ events*0x9e3779b97f4a7c15
}

// runFurther continues the simulation for the duration d after a trial has ended. The trial's result does not
// change.
func (w *simWorker[M]) runFurther(d Time) (protocol string, marks []trace.Mark) {
	marks = w.handler.meters.Election().Marks()
	if w.checks.Violation() == nil {
		panics.Catch(w.handler.cell.System, func() error { return w.cluster.Run(&w.handler, w.cluster.Now()+d) })
	}
	return w.handler.config.Protocol, marks
}
