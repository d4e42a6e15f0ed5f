package runner

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"raftzab/analysis"
	"raftzab/analysis/outline"
	"raftzab/bench/run"
	"raftzab/experiments/store"
	"raftzab/internal/results"
	"raftzab/internal/text/prose"
)

// resume makes the run continue from the journal of a run with the same identity. That run was interrupted, or has deferred
// trials.
func (sr *scenarioRun) resume(dest *store.Run, journaled map[int]*results.JournalCell, wasDeferred bool) {
	var final, provisional int
	for index, e := range journaled {
		f, p := countTrials(e)
		final, provisional = final+f, provisional+p
		sr.unresumable = sr.unresumable || len(e.Kept) > 0 && index < len(sr.s.Cells) && UnavailableReason(&sr.s.Cells[index]) != ""
	}
	if final+provisional > 0 && !wasDeferred {
		kept := prose.Counted(final, "trial") + " already finished"
		if provisional > 0 {
			kept += fmt.Sprintf(", %d disturbed and to be repeated", provisional)
		}
		fmt.Fprintln(sr.Log, "continuing an interrupted run:", kept)
		sr.runInfo.Resumed = append(sr.runInfo.Resumed, sr.runInfo.Started)
	}
	sr.journal, sr.loadFinished = dest, func(index int, w *outputs) (*finishedTrials, error) {
		defer delete(journaled, index) // its text is large
		return w.fromJournal(sr.ctx, &sr.s.Cells[index], journaled[index])
	}
}

// carryOver copies trials from the journal of the same run with other versions of Java or a product. A finished cell keeps its
// versions. An unfinished cell continues only if its own versions are unchanged, and otherwise starts again.
func (sr *scenarioRun) carryOver(from *journal, dest *store.Run, journaled map[int]*results.JournalCell) (err error) {
	for index := range sr.s.Cells {
		cell, e := &sr.s.Cells[index], from.cells[index]
		if e == nil || len(e.Kept) == 0 || journaled[index] != nil || !canRun(cell) {
			continue
		}
		if cell.Mode == run.Live {
			origin := from.originOf(e, sr.originHere(cell))
			was, now := differingVersions(origin, versionsHere(cell))
			if final, _ := countTrials(e); was != "" && (final < sr.trialsOf(cell) || programChanged(cell, origin)) {
				fmt.Fprintf(sr.Log, "%s began with %s, and starts again with %s\n", cell, was, now)
				continue
			}
			e.Sessions = slices.Insert(e.Sessions, 0, results.Session{Origin: &origin})
		}
		for _, session := range e.Sessions { // first, so that no trial is ever recorded without its origin
			err = cmp.Or(err, dest.Note(index, session))
		}
		for _, trial := range e.Kept {
			err = cmp.Or(err, dest.Keep(index, trial))
		}
		journaled[index] = e
	}
	return err
}

// countTrials returns how many of a cell's trials need no further attempt, and how many have only disturbed attempts.
func countTrials(e *results.JournalCell) (final, provisional int) {
	var attempted, finished []int
	for _, trial := range e.Kept {
		attempted = append(attempted, trial.Index)
		if !trial.Provisional {
			finished = append(finished, trial.Index)
		}
	}
	final = analysis.Distinct(finished)
	return final, analysis.Distinct(attempted) - final
}

// markReplaced records in the journal which stored live cells this run measures again. Otherwise the command that resumes a
// run with --force would keep the cells that the run had not reached.
func (sr *scenarioRun) markReplaced(old *storedResults, dest *store.Run, journaled map[int]*results.JournalCell) (err error) {
	for index := range sr.s.Cells {
		cell := &sr.s.Cells[index]
		isStored := cell.Mode == run.Live && old.rowsOf(keyOf(cell)) > 0 && old.hasAllTrials(sr.s, cell)
		if isStored && journaled[index] == nil && sr.planCell(old, sr.s, cell).action == runCell {
			err = cmp.Or(err, dest.Note(index, results.Session{}))
		}
	}
	return err
}

// toJournal converts the result of the i-th trial to a journal entry.
func (w *outputs) toJournal(i int, result *run.TrialResult) results.JournalTrial {
	k := results.JournalTrial{Index: i, Checksum: result.Checksum, Breaches: breachesOf(result.Breaches), Saturated: result.Saturated, Provisional: result.Provisional}
	for _, f := range w.files {
		k.Rows = append(k.Rows, f.format(result))
	}
	if result.Episodes != nil {
		k.Episodes = w.episodes.Format(result.Episodes...)
	}
	return k
}

// breachesOf converts violations to the form in which they are stored.
func breachesOf(violations []*run.Violation) (all []results.Breach) {
	for _, b := range violations {
		all = append(all, results.Breach{Trial: b.Trial, Probed: b.Cell.Settings.Probe.WritesEarly(), What: b.What})
	}
	return all
}

// fromJournal parses the trials of a cell from the journal. The argument e is nil if the journal has no
// trials of the cell.
func (w *outputs) fromJournal(ctx context.Context, cell *run.Cell, e *results.JournalCell) (*finishedTrials, error) {
	k := &finishedTrials{}
	if e == nil {
		return k, nil
	}
	k.sessions = e.Sessions
	for _, entry := range e.Kept {
		if err := checkLoaded(ctx, len(k.trials)); err != nil {
			return nil, err
		}
		result := &run.TrialResult{Checksum: entry.Checksum, Saturated: entry.Saturated, Provisional: entry.Provisional}
		var err error
		for i, f := range w.files {
			if i >= len(entry.Rows) {
				return nil, fmt.Errorf("the journal of the interrupted run lists a trial of %s with no data; use --force to start from the beginning", cell)
			}
			err = cmp.Or(err, f.parse(entry.Rows[i], result))
		}
		if err == nil && entry.Episodes != "" && w.episodes != nil {
			result.Episodes, err = w.episodes.Parse(entry.Episodes)
		}
		if err != nil {
			return nil, fmt.Errorf("cannot read the journal of the interrupted run; use --force to start from the beginning: %w", err)
		}
		for _, b := range entry.Breaches {
			result.Breaches = append(result.Breaches, &run.Violation{Cell: cell, Trial: b.Trial, What: b.What})
		}
		k.put(entry.Index, *result)
	}
	return k, nil
}

// addToSummary adds the durations, live statistics and notes of earlier sessions to a cell's summary.
func (k *finishedTrials) addToSummary(sum *run.Summary) {
	for _, s := range k.sessions {
		sum.Wall += time.Duration(s.Seconds * float64(time.Second))
		sum.Live = s.Live.Plus(sum.Live)
		sum.Observed = append(slices.Clone(s.Observed), sum.Observed...)
	}
}

// originOf returns when and where the trials of a cell were measured. It returns nil if the trials are
// reproducible. If they come from several sessions, which all have the same versions, it returns the origin of the first.
func (sr *scenarioRun) originOf(c *cellRun) *results.Origin {
	if isReproducible(c.cell) {
		return nil
	}
	for _, s := range c.finished.sessions {
		if s.Origin != nil {
			return s.Origin
		}
	}
	return new(sr.originHere(c.cell))
}

// originHere returns the origin of the trials that this process measures in a cell.
func (sr *scenarioRun) originHere(cell *run.Cell) results.Origin {
	origin := versionsHere(cell)
	origin.Date, origin.Machine = sr.runInfo.Started, thisMachine()
	origin.Network, origin.Revision = cell.World().NetworkHere(), revisionOf(cell)
	if cell.Mode == run.Live {
		origin.Hosts = cell.Hosts()
		origin.RTOMaxMS = float64(cell.RTOMaxHere()) / float64(time.Millisecond)
		for _, r := range sr.s.Rules {
			origin.Rules = append(origin.Rules, outline.RuleSum(r.Holds, r.Limited, r.Refuted))
		}
	}
	return origin
}

// newSession converts the summary of a cell to the record that ends the cell in the journal.
func newSession(sum *run.Summary, origin *results.Origin) results.Session {
	return results.Session{Seconds: sum.Wall.Seconds(), Live: sum.Live, Observed: sum.Observed, Origin: origin}
}

// trialFailed reports whether a trial failed because of the machine or its servers. Such a trial must run
// again.
func trialFailed(result *run.TrialResult) bool {
	return slices.ContainsFunc(result.Rows, func(row results.Trial) bool { return row.Outcome == results.Failed })
}
