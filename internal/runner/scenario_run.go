package runner

import (
	"fmt"
	"io/fs"

	texts "raftzab"
	"raftzab/bench/run"
	"raftzab/bench/verdict"
	"raftzab/internal/analysis"
	"raftzab/internal/exit"
	"raftzab/internal/fingerprint"
	"raftzab/internal/scenario"
	"raftzab/internal/stamp"
	"raftzab/internal/store"
	"raftzab/results"
)

// A measuring is one scenario on its way to its folder of results.
type measuring struct {
	*job
	s      *scenario.Scenario
	folder *results.Folder

	lacking func(cell *run.Cell) string               // why a system cannot run here; empty: it can
	earlier func(cell int, w *outputs) (*kept, error) // what of a cell need not run; nil: nothing
	journal *store.Run                                // gets the finished trials; nil: there is no journal
	only    func(cell *run.Cell) bool                 // nil: all cells

	origin   results.Origin // of the trials that this process measures
	beside   fs.FS          // has the published values of figures
	manifest results.Manifest
	world    results.Run
	writers  map[string]*outputs
	used     map[string]int // positions of each file
	measured []Cell
	data     verdict.Data
	broken   []*run.Violation
	failed   error // what the world has failed
	stranded bool  // the journal has trials of a system that cannot run here now
}

// measure begins to measure a scenario.
func (j *job) measure(s *scenario.Scenario, folder *results.Folder) *measuring {
	from := stamp.Source()
	m := &measuring{job: j, s: s, lacking: unavailable, folder: folder, world: results.NewRun(), writers: map[string]*outputs{}, used: map[string]int{},
		manifest: results.Manifest{Scenario: s.Name, Text: string(s.Text), Tables: s.Tables, Added: s.Added, Commit: from.Commit, Versions: results.Versions(), Seed: s.Seed, Skipped: s.Skipped(), Flags: j.flags, Shard: j.Shard}}
	m.world.Dirty, m.world.Program = from.Changed, stamp.Program()
	m.origin = results.Origin{Commit: from.Commit, Dirty: from.Changed, Program: stamp.Program(), Date: m.world.Started, Machine: m.world.Machine}
	m.beside = texts.Beside(s.Path)
	for _, w := range s.Warnings() {
		m.world.Observed = append(m.world.Observed, "warning: "+w.String())
	}
	return m
}

// scenario runs the cells of one scenario, but for what an interrupted run has left,
// and leaves its results.
func (j *job) scenario(s *scenario.Scenario, home *store.Run) error {
	old := readStored(home.Dir)
	kept, err := j.keptTrials(old, s) // before the journal, whose opening can move these results
	if err != nil {
		return err
	}
	journaled, err := home.Resume(j.identity(s), j.Force)
	if err != nil {
		return err
	}
	folder, err := home.Stage()
	if err != nil {
		return err
	}
	m := j.measure(s, folder)
	m.resume(home, journaled)
	m.reuse(old, kept, journaled)
	return m.whole(home)
}

// whole measures all cells, and puts files, verdicts and figures in place.
func (m *measuring) whole(home *store.Run) (err error) {
	if err = m.cells(); err == nil && m.isReference() && !m.manifest.Interrupted {
		m.manifest.Fingerprint, err = fingerprint.Of(m.ctx, m.s)
	}
	if err != nil {
		m.folder.Abandon()
		return err
	}
	verdicts := m.analyze()
	for _, v := range verdicts {
		if v.Repeat == results.Bytes {
			m.manifest.Verdicts = append(m.manifest.Verdicts, v)
		} else {
			m.world.Verdicts = append(m.world.Verdicts, v)
		}
	}
	dir, hasFigures, err := m.commit(home)
	if err != nil {
		return err
	}
	if m.Listener != nil {
		m.Listener.Written(dir, hasFigures)
	}
	return m.ended()
}

// analyze compares live with simulated cells, judges the claims and calls the listener. Then it releases
// the rows, because drawing reads them again from the files.
func (m *measuring) analyze() []results.Verdict {
	var cells []*analysis.Cell
	for _, c := range m.measured {
		cells = append(cells, c.Cell)
	}
	m.world.Compared = analysis.LiveVsSimulated(cells, m.s.Seed)
	m.data.LeftOut = m.world.LeftOut
	verdicts := Judge(m.s.Rules, &m.data, m.s.Seed)
	if m.Listener != nil {
		m.Listener.Measured(&Measurement{Scenario: m.s, Several: m.several, Cells: m.measured, Data: &m.data, Verdicts: verdicts, Compared: m.world.Compared})
	}
	m.data, m.measured = verdict.Data{}, nil
	return verdicts
}

// Judge returns the verdict of each rule.
func Judge(rules []*verdict.Rule, data *verdict.Data, seed uint64) (all []results.Verdict) {
	for _, r := range rules {
		all = append(all, r.Judge(data, seed))
	}
	return all
}

// ended tells of violated invariants, and returns an error if not all went well.
func (m *measuring) ended() error {
	for _, b := range m.broken {
		fmt.Fprintln(m.Log, b)
	}
	switch {
	case m.manifest.Interrupted:
		return run.ErrInterrupted
	case len(m.broken) > 0:
		return exit.Errorf(exit.Violated, "%s: invariants were violated, see above", m.s.Name)
	case m.failed != nil:
		return exit.Errorf(exit.Environment, "%s: %w", m.s.Name, m.failed)
	}
	return nil
}
