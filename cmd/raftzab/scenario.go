package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"

	texts "raftzab"
	"raftzab/bench/run"
	"raftzab/bench/verdict"
	"raftzab/experiments"
	"raftzab/internal/analysis"
	"raftzab/internal/fingerprint"
	"raftzab/internal/headline"
	"raftzab/internal/store"
	"raftzab/plots/marks"
	"raftzab/results"
)

// A measuring is one scenario on its way to its folder of results.
type measuring struct {
	*job
	s      *experiments.Scenario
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
	table    summary
	data     verdict.Data
	broken   []*run.Violation
	failed   error // what the world has failed
	stranded bool  // the journal has trials of a system that cannot run here now
}

// measure begins to measure a scenario.
func (j *job) measure(s *experiments.Scenario, folder *results.Folder) *measuring {
	from := built()
	m := &measuring{job: j, s: s, lacking: unavailable, folder: folder, world: results.NewRun(), writers: map[string]*outputs{}, used: map[string]int{},
		manifest: results.Manifest{Scenario: s.Name, Text: string(s.Text), Tables: s.Tables, Added: s.Added, Commit: from.commit, Versions: results.Versions(), Seed: s.Seed, Skipped: s.Skipped(), Flags: j.flags, Shard: j.share}}
	m.world.Dirty, m.world.Program = from.changed, program()
	m.origin = results.Origin{Commit: from.commit, Dirty: from.changed, Program: program(), Date: m.world.Started, Machine: m.world.Machine}
	m.beside = texts.Beside(s.Path)
	for _, w := range s.Warnings() {
		m.world.Observed = append(m.world.Observed, "warning: "+w.String())
	}
	return m
}

// scenario runs the cells of one scenario, but for what an interrupted run has left,
// and leaves its results.
func (j *job) scenario(s *experiments.Scenario, home *store.Run) error {
	old := readStored(home.Dir)
	kept, err := j.keptTrials(old, s) // before the journal, whose opening can move these results
	if err != nil {
		return err
	}
	journaled, err := home.Resume(j.identity(s), j.force)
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
	var cells []*analysis.Cell
	for _, r := range m.table.rows {
		cells = append(cells, r.Cell)
	}
	m.world.Compared = analysis.LiveVsSimulated(cells, m.s.Seed)
	columns := m.table.columns(m.s, &m.data, m.verbose)
	m.data.LeftOut = m.world.LeftOut
	verdicts := judge(m.s.Rules, &m.data, m.s.Seed)
	m.data = verdict.Data{} // figures read all data again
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
	if m.several && !m.verbose {
		fmt.Fprintln(m.stdout, m.table.inOneLine(m.s, columns, verdicts))
		if hasFigures && slices.Contains(headline.Scenarios, m.s.Name) { // the other scenarios take much longer
			fmt.Fprintf(m.stdout, "figures: %s\n", filepath.Join(dir, "figures"))
		}
		return m.ended()
	}
	m.table.print(m.stdout, m.s, columns, m.verbose)
	printProducts(m.stdout, dir, columns)
	if m.verbose {
		printCompared(m.stdout, m.world.Compared)
		printVerdicts(m.stdout, verdicts)
	} else {
		printBriefly(m.stdout, verdicts)
	}
	if !hasFigures {
		fmt.Fprintf(m.stdout, "data: %s (there are no figures for these data)\n", dir)
	} else {
		fmt.Fprintf(m.stdout, "figures: %s\n", filepath.Join(dir, "figures"))
	}
	return m.ended()
}

// unavailable says why a cell cannot run on this machine; empty if it can.
func unavailable(cell *run.Cell) string {
	system, err := run.Lookup(cell.System)
	if err != nil {
		return err.Error()
	}
	return system.Missing(cell.World())
}

// ended tells of violated invariants, and returns an error if not all went well.
func (m *measuring) ended() error {
	for _, b := range m.broken {
		fmt.Fprintln(m.stderr, b)
	}
	switch {
	case m.manifest.Interrupted:
		return run.ErrInterrupted
	case len(m.broken) > 0:
		return fail(exitViolated, "%s: invariants were violated, see above", m.s.Name)
	case m.failed != nil:
		return fail(exitEnvironment, "%s: %w", m.s.Name, m.failed)
	}
	return nil
}

// figuresFor asks for the figures of a scenario, of its results in dir.
func figuresFor(s *experiments.Scenario, dir string) marks.Request {
	return marks.Request{Dir: dir, Scenario: s.Text, Beside: texts.Beside(s.Path)}
}

// cells measures all cells, batch by batch, until one is interrupted.
func (m *measuring) cells() error {
	for _, batch := range batches(m.s.Cells) {
		if err := m.batch(batch); err != nil {
			return err
		}
		if m.manifest.Interrupted {
			break
		}
	}
	return nil
}

// A turn is a cell that is measured, alone or in turns with others.
type turn struct {
	cell   *run.Cell
	number int // in the scenario
	system *run.System
	sample *sample
	kept   *kept
	to     *outputs
	base   int // position of its first trial in the files
	total  int // trials of this process
}

// batch measures one cell, or several that take turns.
func (m *measuring) batch(numbers []int) error {
	var turns []*turn
	var cells []*run.Cell
	var options []run.Options
	ctx, stop := context.WithCancel(m.ctx)
	defer stop()
	var writing error // the first error; on a full disk each trial would have its own
	wrote := func(err error) {
		if err != nil && writing == nil {
			writing = err
			stop()
		}
	}
	for _, number := range numbers {
		t, err := m.begin(number)
		if err != nil {
			return err
		}
		if t == nil {
			continue
		}
		turns, cells = append(turns, t), append(cells, t.cell)
		options = append(options, run.Options{Jobs: m.jobs, Shard: m.shard, Kept: t.kept.trials,
			Ended: func(i int, told *run.TrialResult) {
				wrote(m.take(t, i, told))
				if m.journal != nil && !failed(told) {
					wrote(m.journal.Keep(t.number, t.to.keep(i, told)))
				}
				m.progress.done()
			}, Visible: func(rows []results.Visibility) {
				if w := t.to.visible; w != nil {
					wrote(w.Put(t.base, rows...))
				}
			}})
	}
	if len(turns) == 0 {
		return nil
	}
	if cells[0].Mode == run.Live {
		defer keepRoom()()
	}
	m.progress.begin(turns)
	sums, err := measure(ctx, cells, options)
	if writing != nil {
		return writeFailure(writing)
	}
	if m.failed = errors.Join(m.failed, err); err != nil {
		m.manifest.Interrupted = errors.Is(err, run.ErrInterrupted)
		if !m.manifest.Interrupted {
			m.world.Warnings = append(m.world.Warnings, err.Error())
			fmt.Fprintln(m.stderr, err)
		}
	}
	for i, t := range turns {
		origin := m.originOf(t, sums[i])
		if m.journal != nil && len(t.kept.trials) < t.total {
			wrote(m.journal.Note(t.number, session(sums[i], origin)))
		}
		t.kept.absorb(sums[i])
		if live := sums[i].Live; live != nil {
			t.sample.Disturbed = live.Kept
		}
		m.world.Violated += sums[i].Counts[results.Violated]
		m.table.add(t.sample)
		m.broken = append(m.broken, sums[i].Breaches...)
		wrote(note(&m.manifest, &m.world, t.system, t.cell, sums[i], origin))
	}
	m.progress.end(turns, sums)
	if writing != nil {
		return writeFailure(writing)
	}
	return nil
}

// begin makes ready to measure a cell, and takes over what has ended before; nil where
// the cell is not to be measured.
func (m *measuring) begin(number int) (*turn, error) {
	cell := &m.s.Cells[number]
	if m.only != nil && !m.only(cell) {
		return nil, nil
	}
	system, err := run.Lookup(cell.System)
	if err != nil {
		return nil, err
	}
	t := &turn{cell: cell, number: number, system: system, sample: newSample(cell), kept: &kept{}}
	share := run.Options{Shard: m.shard}
	t.total = share.Trials(cell)
	file := results.TrialsName(string(cell.Mode), cell.System)
	if why := m.lacking(cell); why != "" {
		return nil, m.leaveOut(cell, system, why)
	}
	t.base, m.used[file] = m.used[file], m.used[file]+max(1, t.total)
	if t.to = m.writers[file]; t.to == nil {
		if t.to, err = open(m.folder, m.s, cell); err != nil {
			return nil, err
		}
		m.writers[file] = t.to
	}
	if m.earlier != nil {
		if t.kept, err = m.earlier(number, t.to); err != nil {
			return nil, err
		}
		for i, told := range t.kept.trials {
			if err := m.take(t, i, told); err != nil {
				return nil, err
			}
		}
	}
	return t, nil
}

// take takes in what the i-th of this process's trials of a cell has to say.
func (m *measuring) take(t *turn, i int, told *run.TrialResult) (err error) {
	for i := range told.Rows {
		t.sample.Add(&told.Rows[i])
	}
	m.data.Add(told.Rows...)
	m.data.AddReads(told.Reads...)
	for _, f := range t.to.files {
		err = errors.Join(err, f.put(t.base+i, told))
	}
	return err
}

// leaveOut notes that a system cannot run here.
func (m *measuring) leaveOut(cell *run.Cell, system *run.System, why string) error {
	if left := (results.LeftOut{Mode: string(cell.Mode), System: cell.System, Reason: why}); !slices.Contains(m.world.LeftOut, left) {
		m.world.LeftOut = append(m.world.LeftOut, left)
		if !slices.Contains(m.skipped, left) {
			m.skipped = append(m.skipped, left)
			fmt.Fprintf(m.stderr, "%s is skipped: %s\n", cell.System, why)
		}
	}
	return note(&m.manifest, &m.world, system, cell, nil, nil)
}

// batches puts the numbers of live cells together that follow each other and take turns in the
// same way.
func batches(cells []run.Cell) (all [][]int) {
	for i := range cells {
		if n := len(all); i > 0 && cells[i].Mode == run.Live && cells[i-1].Mode == run.Live && cells[i].Turns == cells[i-1].Turns {
			all[n-1] = append(all[n-1], i)
		} else {
			all = append(all, []int{i})
		}
	}
	return all
}

// measure runs one simulated cell, or live ones that take turns.
func measure(ctx context.Context, cells []*run.Cell, options []run.Options) ([]*run.Summary, error) {
	if cells[0].Mode == run.Live {
		return run.Turns(ctx, cells, options)
	}
	sum, err := run.Run(ctx, cells[0], options[0])
	return []*run.Summary{sum}, err
}

// note tells the manifest and the run of a cell.
func note(m *results.Manifest, w *results.Run, system *run.System, cell *run.Cell, sum *run.Summary, origin *results.Origin) error {
	settings, err := json.Marshal(cell.Settings)
	if err != nil {
		return fmt.Errorf("describing %s: %w", cell, err)
	}
	c := results.Cell{Mode: string(cell.Mode), Case: cell.Case, System: cell.System, Swept: cell.Swept, Switch: cell.Mode == run.Live && !cell.Loopback, Trials: cell.Trials, Settings: settings, Notes: system.NotesOf(cell)}
	if sum != nil {
		if cell.Mode == run.Sim {
			c.Rows = &sum.Rows
		}
		if system.Reproducible && cell.Mode == run.Sim {
			c.Checksum = fmt.Sprintf("%016x", sum.Checksum)
		}
		w.Cells = append(w.Cells, results.CellRun{Mode: c.Mode, Case: c.Case, System: c.System, Swept: c.Swept, Rows: sum.Rows, Seconds: sum.Wall.Seconds(), Live: sum.Live, Origin: origin})
		for _, v := range sum.Versions {
			switch v.Of {
			case "hashicorp": // a library, so it is in the manifest
			case "java":
				w.Java = v.Is
			case "zookeeper":
				w.ZooKeeper = v.Is
			default:
				if w.Servers == nil {
					w.Servers = map[string]string{}
				}
				w.Servers[v.Of] = v.Is
			}
		}
		w.Observed = append(w.Observed, sum.Observed...)
	}
	m.Cells = append(m.Cells, c)
	return nil
}
