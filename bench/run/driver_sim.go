package run

import (
	"context"
	"fmt"
	"math/rand/v2"
	"runtime/debug"

	"raftzab/bench/check"
	"raftzab/bench/sim"
	"raftzab/bench/trace"
	"raftzab/protocols"
	"raftzab/results"
)

// A factory makes a node's replica at each start.
type factory[M protocols.Message] = func(NodeID, protocols.Recovered, *rand.Rand) protocols.Replica[M]

// A maker returns the factory for some settings.
type maker[M protocols.Message] func(s *Settings, voters, observers []NodeID) factory[M]

// simulated returns a factory of workers for replicas in virtual time. spoken says
// of which term a message is that only a leader sends; nil: no such timers are measured.
// summary is that of sim.Config.
func simulated[M protocols.Message](protocol string, make maker[M], countable func(kind uint8) bool, kindName func(kind uint8) string, spoken func(M) (term uint64, leads bool),
	summary func(*M) (uint8, int, protocols.Chunk)) func(context.Context, *Cell, func(*trace.Event)) (worker, error) {
	return func(ctx context.Context, cell *Cell, tell func(*trace.Event)) (worker, error) {
		s := &cell.Settings
		var members []NodeID
		for id := 1; id <= s.members(); id++ {
			members = append(members, NodeID(id))
		}
		w := &simulation[M]{ctx: ctx, checks: check.New(s.Cluster.Voters, invariants[protocol])}
		w.checks.Strict = check.ModesOf(s.strict()...)
		w.conductor = conductor{cell: cell, checks: w.checks, election: election{protocol: protocol, nodes: s.Cluster.Voters, observers: s.Cluster.Observers, countable: countable}, timers: timers{seen: spoken != nil}}
		grow := w.replicas.recycle(make(s, members[:s.Cluster.Voters], members[s.Cluster.Voters:]), len(members))
		if w.conductor.timers.reset(s); w.conductor.timers.asked {
			grow = w.audible(grow, spoken)
		}
		if s.Staged() {
			grow = w.staged(grow, s, countable)
		}
		cfg := virtual[M](s, cell.System)
		cfg.New, cfg.Witness, cfg.Trace, cfg.KindName = grow, &witness{w.checks, &w.conductor}, tell, kindName
		cfg.Summary = summary
		w.cluster = sim.New(cfg, cell.Seed, 0)
		return w, nil
	}
}

// virtual describes the simulated world of a cell.
func virtual[M protocols.Message](s *Settings, system string) sim.Config[M] {
	return sim.Config[M]{Registers: s.registers(), Network: wires(s), Absent: s.Cluster.Absent, Fsync: s.Disk.Fsync, Timer: s.CPU.Timer,
		Message: s.CPU.Message.Time(), Images: s.Cluster.SnapshotEntries, Reads: reads(system, Sim)}
}

// invariants are the checks of each protocol.
var invariants = map[string]check.Protocol{"raft": check.Raft, "zab": check.Zab}

type simulation[M protocols.Message] struct {
	ctx       context.Context
	conductor conductor
	cluster   *sim.Cluster[M]
	checks    *check.Invariants
	replicas  recycler[M]
}

// staged puts replicas on a stage.
func (w *simulation[M]) staged(grow factory[M], s *Settings, countable func(uint8) bool) factory[M] {
	g := &stage{behind: s.Cluster.Behind, election: &w.conductor.election, clock: func() Time { return w.cluster.Now() }}
	w.conductor.stage = g
	return func(id NodeID, r protocols.Recovered, rng *rand.Rand) protocols.Replica[M] {
		return &actor[M]{Replica: grow(id, r, rng), id: id, stage: g, countable: countable}
	}
}

// audible lets the timers know what replicas hear.
func (w *simulation[M]) audible(grow factory[M], spoken func(M) (uint64, bool)) factory[M] {
	return func(id NodeID, r protocols.Recovered, rng *rand.Rand) protocols.Replica[M] {
		return &audible[M]{Replica: grow(id, r, rng), spoken: spoken, heard: func() { w.conductor.timers.start(w.cluster.Now(), id) }}
	}
}

func (w *simulation[M]) close() error { return nil }

func (w *simulation[M]) clients(row *results.Trial) Told {
	return w.conductor.clients(row)
}

func (w *simulation[M]) trial(trial int, probed bool) (row results.Trial, checksum uint64, broken *Breach, err error) {
	c := &w.conductor
	if err := w.begin(trial, probed); err != nil {
		return row, 0, nil, err
	}
	what, err := guarded(func() error { return c.conduct(w.ctx) })
	row = c.row(trial, true)
	if what == "" {
		if v := w.checks.Violation(); v != nil {
			what = v.Error()
		} else {
			what = c.breach()
		}
	}
	if what != "" {
		row.Outcome = results.Violated
		broken = &Breach{c.cell, trial, probed, what}
	}
	return row, w.sum(), broken, err
}

// begin makes ready for a trial.
func (w *simulation[M]) begin(trial int, probed bool) error {
	c := &w.conductor
	w.cluster.Reset(c.cell.Seed, trial)
	w.replicas.release()
	c.prepare(w.cluster, trial, probed, 0)
	c.restart()
	for _, f := range c.cell.Settings.clocks() {
		if err := w.cluster.Inject(f); err != nil {
			return err
		}
	}
	return nil
}

// sum is a checksum over the events of the trial.
func (w *simulation[M]) sum() uint64 {
	events, sum := w.cluster.Events()
	return sum ^ events*0x9e3779b97f4a7c15
}

// goOn runs the world of a trial that is over. What it does now counts for nothing.
func (w *simulation[M]) goOn(time Time) (protocol string, marks []trace.Mark) {
	e := &w.conductor.election
	protocol, marks = e.protocol, e.marks()
	if w.checks.Violation() == nil {
		guarded(func() error { return w.cluster.Run(&w.conductor, w.cluster.Now()+time) })
	}
	return protocol, marks
}

// guarded runs f and says what broke: an assertion inside a replica. An error is
// the world's.
func guarded(f func() error) (what string, err error) {
	defer func() {
		if p := recover(); p != nil {
			what = fmt.Sprintf("panic: %v\n%s", p, debug.Stack())
		}
	}()
	return "", f()
}
