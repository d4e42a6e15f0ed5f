package runner

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"raftzab/bench/run"
	"raftzab/internal/analysis"
	"raftzab/results"
)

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
	rows   *analysis.Cell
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
	total, finished := 0, 0 // trials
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
		total, finished = total+t.total, finished+len(t.kept.trials)
		options = append(options, run.Options{Jobs: m.Jobs, Shard: m.shard, Kept: t.kept.trials,
			Ended: func(i int, told *run.TrialResult) {
				wrote(m.take(t, i, told))
				if m.journal != nil && !failed(told) {
					wrote(m.journal.Keep(t.number, t.to.keep(i, told)))
				}
				m.progress.TrialDone()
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
	m.progress.StartCells(cells, total, finished)
	sums, err := measure(ctx, cells, options)
	if writing != nil {
		return writeFailure(writing)
	}
	if m.failed = errors.Join(m.failed, err); err != nil {
		m.manifest.Interrupted = errors.Is(err, run.ErrInterrupted)
		if !m.manifest.Interrupted {
			m.world.Warnings = append(m.world.Warnings, err.Error())
			fmt.Fprintln(m.Log, err)
		}
	}
	for i, t := range turns {
		origin := m.originOf(t, sums[i])
		if m.journal != nil && len(t.kept.trials) < t.total {
			wrote(m.journal.Note(t.number, session(sums[i], origin)))
		}
		t.kept.absorb(sums[i])
		if live := sums[i].Live; live != nil {
			t.rows.Disturbed = live.Kept
		}
		m.world.Violated += sums[i].Counts[results.Violated]
		m.measured = append(m.measured, Cell{t.cell, t.rows})
		m.broken = append(m.broken, sums[i].Breaches...)
		wrote(note(&m.manifest, &m.world, t.system, t.cell, sums[i], origin))
	}
	m.progress.EndCells(sums)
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
	t := &turn{cell: cell, number: number, system: system, rows: &analysis.Cell{ID: IDOf(cell)}, kept: &kept{}}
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
		t.rows.Add(&told.Rows[i])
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
			fmt.Fprintf(m.Log, "%s is skipped: %s\n", cell.System, why)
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
