package runner

import (
	"slices"
	"time"

	"raftzab/bench/run"
	"raftzab/results"
)

// A Budget limits the time for the live trials of a run. The trials that do not fit are deferred: the journal stays, and the
// same command adds them later.
type Budget struct {
	Time time.Duration

	// Strict defers whole scenarios when the time is over. Otherwise each cell gets at least one trial.
	Strict bool
}

// An allowance divides a budget among batches of live cells, in proportion to their expected times. A batch that ends early or
// late changes the shares of the later ones.
type allowance struct {
	left     Budget
	expected map[*run.Cell]time.Duration // of the live cells that have yet to run
}

// take returns the value of run.Options.Budget for the next batch.
func (a *allowance) take(cells []*run.Cell) time.Duration {
	var all, own time.Duration
	for _, d := range a.expected {
		all += d
	}
	for _, cell := range cells {
		own += a.expected[cell]
		delete(a.expected, cell)
	}
	if a.left.Strict && a.left.Time <= 0 {
		return -1
	}
	share := float64(own) / float64(max(1, all))
	return max(1, time.Duration(share*float64(a.left.Time)))
}

func (a *allowance) spend(d time.Duration) { a.left.Time -= d }

// expectedLimit returns the budget, or the time for the first trial of each cell if the run will need more for these.
func (a *allowance) expectedLimit() time.Duration {
	if a.left.Strict {
		return a.left.Time
	}
	var first time.Duration
	for cell, all := range a.expected {
		first += min(all, liveTime(cell, 1, len(a.expected)))
	}
	return max(a.left.Time, first)
}

// wasStopped reports whether a run has ended before its last cell. Unlike such a run, one with deferred trials has all its
// simulated trials.
func wasStopped(d *results.Data) bool { return d.Manifest.Interrupted && d.Run.Deferred == 0 }

// hasDeferred reports whether stored results, which can be nil, lack trials because of a budget.
func (o *storedResults) hasDeferred() bool { return o != nil && o.Run.Deferred > 0 }

// hasFewerTrials reports whether the budget has left a cell with fewer trials than the results in dir have.
func (sr *scenarioRun) hasFewerTrials(dir string) bool {
	old := readStored(dir)
	return old != nil && slices.ContainsFunc(sr.cutShort, func(c cutCell) bool {
		ran := old.cellRuns[c.key]
		return ran != nil && ran.Rows > c.trials
	})
}

// A cutCell is a cell with deferred trials.
type cutCell struct {
	key    string
	trials int // those that need no further attempt
}
