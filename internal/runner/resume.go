package runner

import (
	"fmt"
	"slices"
	"time"

	"raftzab/bench/run"
	"raftzab/internal/store"
	"raftzab/results"
)

// kept is what of a cell has ended before: trials by their place among this process's,
// and what was said of the cell.
type kept struct {
	trials   map[int]*run.TrialResult
	sessions []results.Session
}

// resume takes over what an interrupted run of the same kind has left.
func (m *measuring) resume(home *store.Run, earlier map[int]*results.JournalCell) {
	n := 0
	for number, e := range earlier {
		n += len(e.Kept)
		m.stranded = m.stranded || len(e.Kept) > 0 && number < len(m.s.Cells) && unavailable(&m.s.Cells[number]) != ""
	}
	if n > 0 {
		fmt.Fprintf(m.Log, "continuing an interrupted run: %s already finished\n", Trials(n))
		m.world.Resumed = append(m.world.Resumed, m.world.Started)
	}
	m.journal, m.earlier = home, func(number int, w *outputs) (*kept, error) { return w.recall(&m.s.Cells[number], earlier[number]) }
}

// keep writes a trial as a journal has it.
func (w *outputs) keep(i int, told *run.TrialResult) results.JournalTrial {
	k := results.JournalTrial{Index: i, Checksum: told.Checksum}
	for _, f := range w.files {
		k.Rows = append(k.Rows, f.format(told))
	}
	for _, b := range told.Breaches {
		k.Breaches = append(k.Breaches, results.Breach{Trial: b.Trial, Probed: b.Probed, What: b.What})
	}
	return k
}

// recall reads what a journal has of a cell.
func (w *outputs) recall(cell *run.Cell, e *results.JournalCell) (*kept, error) {
	k := &kept{trials: map[int]*run.TrialResult{}}
	if e == nil {
		return k, nil
	}
	k.sessions = e.Sessions
	for _, one := range e.Kept {
		told := &run.TrialResult{Checksum: one.Checksum}
		for i, f := range w.files {
			if i >= len(one.Rows) {
				return nil, fmt.Errorf("the journal of the interrupted run has a trial of %s without data; use --force to start from the beginning", cell)
			}
			if err := f.parse(one.Rows[i], told); err != nil {
				return nil, fmt.Errorf("cannot read the journal of the interrupted run; use --force to start from the beginning: %w", err)
			}
		}
		for _, b := range one.Breaches {
			told.Breaches = append(told.Breaches, &run.Violation{Cell: cell, Trial: b.Trial, Probed: b.Probed, What: b.What})
		}
		k.trials[one.Index] = told
	}
	return k, nil
}

// absorb adds to the summary of a cell what was said of it before.
func (k *kept) absorb(sum *run.Summary) {
	for _, s := range k.sessions {
		sum.Wall += time.Duration(s.Seconds * float64(time.Second))
		sum.Live = s.Live.Plus(sum.Live)
		sum.Observed = append(slices.Clone(s.Observed), sum.Observed...)
		for _, v := range s.Versions {
			sum.Versions = append(sum.Versions, run.Version{Of: v[0], Is: v[1]})
		}
	}
}

// originOf returns when and where the trials of a cell were measured, or nil if they are reproducible.
// If they are of several sessions, the first one counts.
func (m *measuring) originOf(t *turn, sum *run.Summary) *results.Origin {
	if reproducible(t.cell) {
		return nil
	}
	for _, s := range t.kept.sessions {
		if s.Origin != nil {
			return s.Origin
		}
	}
	origin := m.origin
	origin.Revision, origin.Versions = revisionOf(t.cell), installed(t.cell)
	for _, v := range sum.Versions {
		origin.Versions[v.Of] = v.Is
	}
	return &origin
}

// session is what a journal has of a cell's end.
func session(sum *run.Summary, origin *results.Origin) results.Session {
	s := results.Session{Seconds: sum.Wall.Seconds(), Live: sum.Live, Observed: sum.Observed, Origin: origin}
	for _, v := range sum.Versions {
		s.Versions = append(s.Versions, [2]string{v.Of, v.Is})
	}
	return s
}

// failed reports whether the world has failed a trial, so that it is to be run again.
func failed(told *run.TrialResult) bool {
	return slices.ContainsFunc(told.Rows, func(row results.Trial) bool { return row.Outcome == results.Failed })
}

// Trials returns a number of trials in words.
func Trials(n int) string {
	if n == 1 {
		return "1 trial"
	}
	return fmt.Sprintf("%d trials", n)
}
