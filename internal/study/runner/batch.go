package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"raftzab/bench/run"
	"raftzab/internal/study/analysis"
	"raftzab/internal/study/unequal"
	"raftzab/internal/trial/disturbance"
	"raftzab/internal/trial/limit"
	"raftzab/internal/trial/safety"
	"raftzab/results"
)

// runCells runs all cells, batch by batch. It stops after an error or an interrupted batch.
func (sr *scenarioRun) runCells() error {
	for _, batch := range groupIntoBatches(sr.s.Cells) {
		if err := sr.runBatch(batch); err != nil {
			return err
		}
		if sr.manifest.Interrupted {
			break
		}
	}
	return nil
}

// A cellRun is the state of one cell while its trials run.
type cellRun struct {
	cell     *run.Cell
	index    int // index of the cell in the scenario
	system   *run.System
	rows     *analysis.Cell
	replaced []results.Trial
	finished *finishedTrials
	outputs  *outputs
	base     int // position of the cell's first trial in the data files
	total    int // number of the cell's trials in this process's shard
}

// runBatch runs the cells with the given indexes: one cell, or several live cells that share a batch.
func (sr *scenarioRun) runBatch(indexes []int) error {
	var runs []*cellRun
	var cells []*run.Cell
	var options []run.Options
	total, finished := 0, 0 // numbers of trials in the batch
	ctx, stop := context.WithCancel(sr.ctx)
	defer stop()
	var writeErr error // only the first error is kept, because a full disk fails every write
	checkWrite := func(err error) {
		if err != nil && writeErr == nil {
			writeErr = err
			stop()
		}
	}
	for _, index := range indexes {
		c, err := sr.startCell(index)
		if err != nil {
			return err
		}
		if c == nil {
			continue
		}
		runs, cells = append(runs, c), append(cells, c.cell)
		total, finished = total+c.total, finished+len(c.finished.trials)
		options = append(options, sr.optionsFor(c, checkWrite))
	}
	if len(runs) == 0 {
		return nil
	}
	if cells[0].Mode == run.Live {
		defer raiseMemoryLimit()()
	}
	sr.progress.StartCells(cells, total, finished)
	sums, err := runTrials(ctx, cells, options)
	if writeErr != nil {
		return writeFailure(writeErr)
	}
	switch {
	case errors.Is(err, limit.ErrWork):
		return fmt.Errorf("%s: %w", sr.s.Path, err)
	case errors.Is(err, limit.ErrMemory): // stop at once, because the summary and the figures need more memory
		return fmt.Errorf("%s: %w\nthe run has stopped, and finished trials are kept", sr.s.Path, err)
	}
	sr.trialErr = errors.Join(sr.trialErr, err)
	if err != nil {
		sr.manifest.Interrupted = errors.Is(err, run.ErrInterrupted)
		if !sr.manifest.Interrupted {
			sr.runInfo.Warnings = append(sr.runInfo.Warnings, err.Error())
			if sr.several || indexes[len(indexes)-1] < len(sr.s.Cells)-1 { // the whole error is shown at the end
				first, _, _ := strings.Cut(err.Error(), "\n")
				fmt.Fprintln(sr.Log, "the run continues after an error:", strings.TrimSuffix(first, "; its log ends"))
			}
		}
	}
	for i, c := range runs {
		checkWrite(sr.endCell(c, sums[i]))
	}
	sr.progress.EndCells(sums)
	if writeErr != nil {
		return writeFailure(writeErr)
	}
	return nil
}

// optionsFor returns the options that store the results of a cell. The function checkWrite gets the error of each write.
func (sr *scenarioRun) optionsFor(c *cellRun, checkWrite func(error)) run.Options {
	return run.Options{Jobs: sr.Jobs, Shard: sr.shard, Kept: c.finished.trials,
		Recorded:  func(r *safety.Record) { checkWrite(sr.keepEvidence(c.cell, r)) },
		Preparing: func(step string) { sr.progress.Preparing(c.cell, step) },
		Ended: func(i int, result *run.TrialResult) {
			checkWrite(sr.recordTrial(c, i, result))
			if sr.journal != nil && !trialFailed(result) {
				checkWrite(sr.journal.Keep(c.index, c.outputs.toJournal(i, result)))
			}
			sr.progress.TrialDone()
		}, Visible: func(rows []results.Visibility) {
			if w := c.outputs.visible; w != nil {
				checkWrite(w.Put(c.base, rows...))
			}
		}}
}

// endCell records the summary of a cell.
func (sr *scenarioRun) endCell(c *cellRun, sum *run.Summary) (err error) {
	origin := sr.originOf(c, sum)
	if sr.journal != nil && len(c.finished.trials) < c.total {
		err = sr.journal.Note(c.index, newSession(sum, origin))
	}
	c.finished.addToSummary(sum)
	if live := sum.Live; live != nil {
		c.rows.Disturbed = live.Kept
		s := &c.cell.Settings
		c.rows.CountDisturbed(disturbance.NewRule(s.Columns, s.Workload.Clients, s.Workload.Rate))
	}
	if c.cell.Mode == run.Live && len(c.finished.trials) < c.total { // kept trials have brought their warnings
		for _, text := range c.rows.Dependence(c.replaced) {
			sr.warn(fmt.Sprintf("%s: %s", c.cell, text))
		}
	}
	sr.runInfo.Violated += sum.Counts[results.Violated]
	sr.measured = append(sr.measured, Cell{c.cell, c.rows})
	sr.violations = append(sr.violations, sum.Breaches...)
	return cmp.Or(err, recordCell(&sr.manifest, &sr.runInfo, c.system, c.cell, sum, origin))
}

// startCell opens the data files of a cell and records the trials that are already finished. It returns nil
// if the cell is not selected or cannot run here.
func (sr *scenarioRun) startCell(index int) (*cellRun, error) {
	cell := &sr.s.Cells[index]
	if sr.selected != nil && !sr.selected(cell) {
		return nil, nil
	}
	system, err := run.SystemOf(cell)
	if err != nil {
		return nil, err
	}
	c := &cellRun{cell: cell, index: index, system: system, rows: &analysis.Cell{ID: IDOf(cell)}, finished: &finishedTrials{}}
	c.total = sr.trialsOf(cell)
	file := results.TrialsName(string(cell.Mode), cell.System)
	if why := sr.skipReason(cell); why != "" {
		return nil, sr.skipCell(cell, system, why)
	}
	c.base, sr.nextPosition[file] = sr.nextPosition[file], sr.nextPosition[file]+max(1, c.total)
	c.outputs = sr.writers[file]
	if c.outputs == nil {
		c.outputs, err = openOutputs(sr.folder, sr.s, cell)
		if err != nil {
			return nil, err
		}
		sr.writers[file] = c.outputs
	}
	if sr.loadFinished != nil {
		c.finished, err = sr.loadFinished(index, c.outputs)
		if err != nil {
			return nil, err
		}
		for i, result := range c.finished.trials {
			for _, b := range result.Breaches {
				b.Cell = cell
			}
			if err := cmp.Or(sr.recordTrial(c, i, result), checkLoaded(len(c.rows.Rows)/len(cell.Passes()))); err != nil {
				return nil, err
			}
		}
	}
	return c, nil
}

// recordTrial adds the result of a trial to the rows in memory and to the data files. The argument i is the
// trial's index among the cell's trials in this process.
func (sr *scenarioRun) recordTrial(c *cellRun, i int, result *run.TrialResult) (err error) {
	for i := range result.Rows {
		c.rows.Add(&result.Rows[i])
	}
	c.replaced = append(c.replaced, result.Replaced...)
	if result.Saturated && !slices.Contains(sr.runInfo.Observed, "warning: "+unequal.Saturation) {
		sr.warn(unequal.Saturation)
	}
	sr.rowBytes += resultMemory(result)
	sr.data.Add(result.Rows...)
	sr.data.AddReads(result.Reads...)
	sr.data.AddRegions(result.Regions...)
	sr.data.AddLatencies(result.Latencies...)
	for _, f := range c.outputs.files {
		err = errors.Join(err, f.put(c.base+i, result))
	}
	return err
}

// skipCell records that the system of a cell cannot run here.
func (sr *scenarioRun) skipCell(cell *run.Cell, system *run.System, why string) error {
	if left := (results.LeftOut{Mode: string(cell.Mode), System: cell.System, Reason: why}); !slices.Contains(sr.runInfo.LeftOut, left) {
		sr.runInfo.LeftOut = append(sr.runInfo.LeftOut, left)
		sr.logSkipped([]*run.Cell{cell}, sr.skipReason)
	}
	return recordCell(&sr.manifest, &sr.runInfo, system, cell, nil, nil)
}

// groupIntoBatches groups the indexes of cells. Consecutive live cells with the same value of Turns form one batch.
// Every other cell is a batch of its own.
func groupIntoBatches(cells []run.Cell) (all [][]int) {
	for i := range cells {
		if n := len(all); i > 0 && cells[i].Mode == run.Live && cells[i-1].Mode == run.Live && cells[i].Turns == cells[i-1].Turns {
			all[n-1] = append(all[n-1], i)
		} else {
			all = append(all, []int{i})
		}
	}
	return all
}

// runTrials runs the trials of one batch and returns a summary for each cell.
func runTrials(ctx context.Context, cells []*run.Cell, options []run.Options) ([]*run.Summary, error) {
	if cells[0].Mode == run.Live {
		return run.Turns(ctx, cells, options)
	}
	defer limitGarbage(cells[0])()
	sum, err := run.Run(ctx, cells[0], options[0])
	return []*run.Summary{sum}, err
}
