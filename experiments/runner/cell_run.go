package runner

import (
	"cmp"
	"errors"
	"slices"

	"raftzab/analysis"
	"raftzab/analysis/warning"
	"raftzab/bench/run"
	"raftzab/bench/safety"
	"raftzab/experiments/scenario"
	"raftzab/internal/column/states"
	"raftzab/internal/lists"
	"raftzab/internal/machine/disturbance"
	"raftzab/internal/results"
)

// A cellRun is the state of one cell while its trials run.
type cellRun struct {
	cell     *run.Cell
	index    int // index of the cell in the scenario
	system   *run.System
	rows     *analysis.Cell
	finished *finishedTrials
	outputs  *outputs
	base     int // position of the cell's first trial in the data files
	total    int // number of the cell's trials in this process's shard

	episodes   []results.Episode // of all trials; see chooseEpisodes
	unmeasured states.List       // why the cell cannot measure some columns

	final, provisional int     // numbers of recorded trials that need no further attempt, and that need one
	saturated          bool    // see run.TrialResult.Saturated
	clockError         float64 // the highest of the trials on hosts, in ms
}

// optionsFor returns the options that store the results of a cell. The function checkWrite gets the error of each write.
func (sr *scenarioRun) optionsFor(c *cellRun, checkWrite func(error)) run.Options {
	keep := func(i int, result *run.TrialResult) {
		if sr.journal != nil && !trialFailed(result) {
			checkWrite(sr.journal.Keep(c.index, c.outputs.toJournal(i, result)))
		}
	}
	return run.Options{Jobs: sr.Jobs, Shard: sr.shard, Kept: c.finished.notToRun, Quota: sr.Budget.quotaOf(c.cell),
		Recorded:  func(r *safety.Record) { checkWrite(sr.keepEvidence(c.cell, r)) },
		Preparing: func(step string) { sr.progress.Preparing(c.cell, step) },
		Disturbed: keep,
		Ended: func(i int, result *run.TrialResult) {
			checkWrite(sr.recordTrial(c, i, result))
			if !result.Provisional {
				keep(i, result)
				sr.progress.TrialDone()
			}
		}, Visible: func(rows []results.Visibility) {
			if w := c.outputs.visible; w != nil {
				checkWrite(w.Put(c.base, rows...))
			}
		}}
}

// endCell records the summary of a cell.
func (sr *scenarioRun) endCell(c *cellRun, sum *run.Summary) (err error) {
	if (sr.allowance != nil || c.finished.isPart) && c.cell.Mode == run.Live && c.final < c.total {
		sr.runInfo.Deferred += c.total - c.final
		sr.runInfo.Unrepeated += c.provisional
		if !c.finished.isPart {
			sr.cutShort = append(sr.cutShort, c.cell)
		}
		if sum.Rows == 0 {
			return recordCell(&sr.manifest, &sr.runInfo, c.system, c.cell, nil, nil)
		}
	}
	origin := sr.originOf(c)
	if hasRun := sum.Live != nil || c.final > len(c.finished.trials); hasRun && sr.journal != nil {
		err = sr.journal.Note(c.index, newSession(sum, origin))
	}
	c.finished.addToSummary(sum)
	if c.cell.Mode == run.Live {
		sr.countDisturbed(c, sum)
	}
	if c.clockError > 0 {
		sum.Live = sum.Live.Plus(&results.LiveRun{ClockErrorMS: c.clockError})
	}
	if c.saturated {
		sr.runInfo.Observed = lists.AppendNew(sr.runInfo.Observed, warning.Saturation)
	}
	c.rows.AddViolations(breachesOf(sum.Breaches), c.cell.Settings.Columns)
	sr.runInfo.Violated += max(sum.Counts[results.Violated], analysis.SafetyOf(c.rows).Trials[analysis.Violated])
	sr.measured = append(sr.measured, Cell{c.cell, c.rows})
	if err := cmp.Or(err, recordCell(&sr.manifest, &sr.runInfo, c.system, c.cell, sum, origin)); err != nil {
		return err
	}
	sr.data.AddCells(sr.manifest.Cells[len(sr.manifest.Cells)-1])
	return nil
}

// countDisturbed counts the disturbed trials of a live cell.
func (sr *scenarioRun) countDisturbed(c *cellRun, sum *run.Summary) {
	if c.provisional > 0 {
		sum.Live = sum.Live.Plus(&results.LiveRun{Kept: c.provisional})
	}
	if sum.Live != nil {
		c.rows.Disturbed = sum.Live.Kept
	}
	c.rows.CountDisturbed(disturbance.NewRule(&c.cell.Settings))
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
	c.unmeasured = scenario.ReasonsIn(sr.s, cell)
	file := results.TrialsName(string(cell.Mode), cell.System)
	if why := sr.skipReason(cell); why != "" {
		return nil, sr.skipCell(cell, system, why)
	}
	sr.data.Share(c.rows)
	c.base, sr.nextPosition[file] = sr.nextPosition[file], sr.nextPosition[file]+max(1, c.total)
	c.outputs = sr.writers[file]
	if c.outputs == nil {
		c.outputs, err = openOutputs(sr.folder, sr.s, cell, sr.onHosts)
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
		for _, i := range c.finished.indexes() {
			result := c.finished.result(i)
			if result.Provisional { // run.Turns replaces it, or passes it to Ended
				continue
			}
			for _, b := range result.Breaches {
				b.Cell = cell
			}
			if err := cmp.Or(sr.recordTrial(c, i, result), checkLoaded(sr.ctx, c.rows.Rows.Len())); err != nil {
				return nil, err
			}
		}
	}
	return c, nil
}

// recordTrial adds the result of a trial to the rows in memory and to the data files. The argument i is the
// trial's index among the cell's trials in this process.
func (sr *scenarioRun) recordTrial(c *cellRun, i int, result *run.TrialResult) (err error) {
	dropNewStates(sr.s, result.Rows)
	c.explain(result.Rows)
	c.explain(result.Replaced)
	rows := result.Rows
	if len(rows) > 1 { // of an old shard
		rows = results.JoinRuns(slices.Clone(rows))
	}
	for i := range rows {
		c.rows.Add(&rows[i])
		if bound := float64(rows[i].ClockError); bound > c.clockError {
			c.clockError = bound
		}
	}
	sr.replaced, c.episodes = append(sr.replaced, result.Replaced...), append(c.episodes, result.Episodes...)
	c.saturated = c.saturated || result.Saturated
	if result.Provisional {
		c.provisional++
	} else {
		c.final++
	}
	sr.rowBytes += resultMemory(result)
	sr.data.AddReads(result.Reads...)
	sr.data.AddRegions(result.Regions...)
	sr.latencies = append(sr.latencies, result.Latencies...)
	sr.data.AddLatencies(result.Latencies...)
	for _, f := range c.outputs.files {
		err = errors.Join(err, f.put(c.base+i, result))
	}
	return err
}

// dropNewStates removes the states of the columns that an old run did not have, because its files must keep their bytes.
func dropNewStates(s *scenario.Scenario, rows []results.Trial) {
	for _, column := range results.Added {
		for i := 0; i < len(rows) && !slices.Contains(s.Added, column); i++ {
			rows[i].States = states.Without(rows[i].States, column)
		}
	}
}

// explain adds the states of the columns that the cell cannot measure. The meters do not write them, because they are no
// measurement: the trials that a run keeps get them too, and a fingerprint does not depend on them.
func (c *cellRun) explain(rows []results.Trial) {
	for i := range rows {
		t := &rows[i]
		for _, x := range c.unmeasured {
			_, reason := states.Find(t.States, x.Column)
			counts := t.Outcome != results.Failed && t.LeftOut() == ""
			if counts && reason == "" && t.State(x.Column).Reason != "" {
				t.States = states.With(t.States, x)
			}
		}
	}
}

// skipCell records that the system of a cell cannot run here.
func (sr *scenarioRun) skipCell(cell *run.Cell, system *run.System, why string) error {
	if left := (results.LeftOut{Mode: string(cell.Mode), System: cell.System, Reason: why}); !slices.Contains(sr.runInfo.LeftOut, left) {
		sr.runInfo.LeftOut = append(sr.runInfo.LeftOut, left)
		sr.logSkipped([]*run.Cell{cell}, sr.skipReason)
	}
	return recordCell(&sr.manifest, &sr.runInfo, system, cell, nil, nil)
}
