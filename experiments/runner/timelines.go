package runner

import (
	"context"
	"slices"

	"raftzab/bench/run"
	"raftzab/internal/results"
)

// The median and the worst trial of a cell are known only after its last trial. Keeping the timeline of every trial until then
// would take about a megabyte each, in memory, in the journal and in the shards. A reproducible cell therefore runs the few
// trials that figures can show a second time. This also works after a merge or an interruption, because it needs only the rows
// of the trials. Other cells cannot repeat a trial, so they store all timelines.

// replaysTimelines reports whether the timelines of a cell are written after its last trial.
func replaysTimelines(cell *run.Cell) bool {
	return cell.Settings.Timelines.Ranked && isReproducible(cell)
}

// replayTimelines writes the timelines of a finished cell, if they come from a replay. The function checkWrite gets the error
// of the write.
func (c *cellRun) replayTimelines(ctx context.Context, checkWrite func(error)) error {
	if !replaysTimelines(c.cell) || c.cell.Settings.Probe.Timeline == 0 {
		return nil
	}
	var trials []int
	for row := range c.rows.Rows.All() {
		if c.cell.Settings.Timelines.Lists(row.Trial) {
			trials = append(trials, row.Trial)
		}
	}
	if stalls := c.rows.Stalls(); len(stalls) > 0 {
		trials = append(trials, stalls.Median().Trial, stalls.Worst().Trial)
	}
	slices.Sort(trials)
	cell := *c.cell
	cell.Settings.Timelines.Trials = slices.Compact(trials)
	var moments []results.Moment
	keep := func(_ int, t *run.TrialResult) { moments = append(moments, t.Moments...) }
	for _, trial := range cell.Settings.Timelines.Trials {
		if _, err := run.Run(ctx, &cell, run.Options{Jobs: 1, Shard: [2]int{trial, cell.Trials}, Ended: keep}); err != nil {
			return err
		}
	}
	checkWrite(c.outputs.timeline.Put(c.base, moments...))
	return nil
}

// storedTimelines returns the least number of timelines that the given number of trials leave in the results.
func storedTimelines(cell *run.Cell, trials int) int {
	if cell.Settings.Timelines.Ranked && !isReproducible(cell) {
		return trials
	}
	return min(trials, 1+len(cell.Settings.Timelines.Trials))
}
