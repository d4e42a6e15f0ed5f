package run

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"raftzab/bench/internal/meter"
	"raftzab/bench/internal/panics"
	"raftzab/bench/safety"
	"raftzab/internal/column/loss"
	"raftzab/internal/machine/limit"
	"raftzab/internal/random"
	"raftzab/internal/results"
)

// Options control how a cell is run.
type Options struct {
	Jobs int // number of parallel simulated trials; 0 means one per core

	// Shard divides the trials among several processes. Shard[0] is the index of this process, and Shard[1]
	// is the number of processes. With the zero value this process runs all trials.
	Shard [2]int

	// Kept, if not nil, returns the result of this process's i-th trial if it finished in an earlier run, and otherwise nil.
	// Kept trials count in the summary. They run again only if they are provisional.
	Kept func(i int) *TrialResult

	// Budget, if positive, is the time after which no further live trial starts. Each cell still gets its first trial. With a
	// negative budget, no trial starts. In Turns, all cells share the budget of the first one.
	Budget time.Duration

	// Overtime extends a positive Budget for the first trials of each cell, which it needs for a confidence interval.
	Overtime time.Duration

	// Quota, if not nil, is the number of trials at which this cell stops within a positive Budget. Cells whose clusters run
	// side by side get their quota before the other cells begin. It does not apply if Cell.Turns is set.
	Quota *int

	// Ended, if not nil, receives the result of this process's i-th trial. The calls come one at a time, in
	// the order in which trials end. A trial on ZooKeeper's servers ends only when they begin another one or stop, because
	// their logs can reveal a loss until then.
	Ended func(i int, t *TrialResult)

	// Disturbed, if not nil, receives the provisional result of a live trial as soon as its attempt ends. If the run stops before
	// the next attempt, Ended receives the same result.
	Disturbed func(i int, t *TrialResult)

	// Visible, if not nil, receives histograms of the time until writes are visible. The histograms are
	// summed over all trials. Visible is called once, after the last trial. The argument rows is empty if the
	// cell has no histograms.
	Visible func(rows []results.Visibility)

	// Recorded, if not nil, receives what happened in each live trial, also in the warm-up and in repeated attempts.
	Recorded func(*safety.Record)

	// Preparing, if not nil, receives the name of a long step before live trials, and again while the step lasts.
	Preparing func(step string)

	// Unmeasured is for live trials of which only the safety matters. They have no warm-up, and are never repeated.
	Unmeasured bool
}

// Trials returns the number of the cell's trials that belong to this process.
func (o *Options) Trials(cell *Cell) int {
	if o.Shard[1] == 0 {
		return cell.Trials
	}
	return (cell.Trials - o.Shard[0] + o.Shard[1] - 1) / o.Shard[1]
}

func (o *Options) kept(i int) *TrialResult {
	if o.Kept == nil {
		return nil
	}
	return o.Kept(i)
}

// trialNumber converts the index i among this process's trials to the trial's number in the cell.
func (o *Options) trialNumber(i int) int { return o.Shard[0] + i*max(1, o.Shard[1]) }

// A Summary describes the result of a cell.
type Summary struct {
	Cell   *Cell
	Rows   int
	Counts map[results.Outcome]int

	// Checksum covers the events of all trials, and does not depend on the order of the trials. It is 0 if
	// the system computes no checksums.
	Checksum uint64

	Wall     time.Duration
	Breaches []*Violation     // the first few violations
	Versions []Version        // live: versions of the external programs
	Observed []string         // live: notes on the machine and the servers
	Live     *results.LiveRun // live: how the machine disturbed the trials
}

// A Version is the version of an external program. The field Of names the program, and the field Is holds the
// version.
type Version struct{ Of, Is string }

// ErrInterrupted is the error that Run returns when its context ends. The summary still counts the finished
// trials.
var ErrInterrupted = errors.New("interrupted")

// Run runs the trials of a cell and returns their summary. It stops with an error if a simulated trial has
// too much work, or if the memory runs out. See docs/limits.md.
func Run(ctx context.Context, cell *Cell, o Options) (*Summary, error) {
	system, err := SystemOf(cell)
	if err != nil {
		return nil, err
	}
	if cell.Mode == Live {
		return runLive(ctx, cell, o)
	}
	start := time.Now()
	jobs := o.Jobs
	if jobs < 1 {
		jobs = runtime.GOMAXPROCS(0)
	}
	watched, stop := limit.WatchMemory(ctx)
	defer stop()
	r := newRunner(watched, cell, o)
	jobs = min(jobs, len(r.todo))
	r.workers(system, jobs)
	r.reportVisibility()
	r.sum.Wall = time.Since(start)
	switch {
	case ctx.Err() != nil: // the interruption may have caused r.err
		return r.sum, errors.Join(r.err, ErrInterrupted)
	case r.tooLong != nil:
		return r.sum, r.tooLong
	case watched.Err() != nil:
		return r.sum, r.memoryError(context.Cause(watched), jobs)
	}
	return r.sum, r.err
}

// A runner distributes the trials of a cell among workers.
type runner struct {
	cell    *Cell
	options Options
	ctx     context.Context
	todo    []int // indexes of this process's trials that have yet to run
	next    atomic.Int64

	mu      sync.Mutex
	sum     *Summary
	err     error
	visible meter.VisibilitySums

	// The field tooLong is the error of the lowest trial with too much work, and tooLongTrial is the number
	// of that trial. So the error does not depend on the number of workers.
	tooLong      error
	tooLongTrial int
}

func newRunner(ctx context.Context, cell *Cell, o Options) *runner {
	r := &runner{cell: cell, options: o, ctx: ctx, visible: meter.VisibilitySums{}, sum: &Summary{Cell: cell, Counts: map[results.Outcome]int{}}}
	if cell.Mode == Live {
		cell.recorded, cell.preparing = o.Recorded, o.Preparing
		cell.unmeasured = o.Unmeasured
	}
	for i := range o.Trials(cell) {
		if before := o.kept(i); before != nil && !before.Provisional {
			r.count(before)
		} else {
			r.todo = append(r.todo, i)
		}
	}
	return r
}

func (r *runner) workers(system *System, jobs int) {
	var wg sync.WaitGroup
	for range jobs {
		wg.Go(func() {
			if err := r.work(system); err != nil {
				r.mu.Lock()
				r.err = errors.Join(r.err, err)
				r.mu.Unlock()
			}
		})
	}
	wg.Wait()
}

func (r *runner) work(system *System) (err error) {
	defer panics.Recover(&err)
	w, err := system.openWorker(r.ctx, r.cell)
	if err != nil {
		return fmt.Errorf("%s: %w", r.cell, err)
	}
	defer func() { err = errors.Join(err, w.close()) }()
	for r.ctx.Err() == nil {
		next := int(r.next.Add(1)) - 1
		if next >= len(r.todo) {
			return nil
		}
		result, err := r.measure(w, r.options.trialNumber(r.todo[next]))
		if result != nil {
			r.finish(r.todo[next], result)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// measure runs a trial on the worker w. The result is nil if the trial was stopped. An error ends the cell.
func (r *runner) measure(w worker, trial int) (*TrialResult, error) {
	result, err := r.resultOf(w, trial)
	if err == nil && r.cell.RanTwice {
		err = r.addIdleRun(&result, trial)
	}
	switch {
	case r.ctx.Err() != nil: // an interrupted trial has no row
		return nil, nil
	case errors.Is(err, limit.ErrWork):
		r.stopAt(trial, err)
		return nil, nil
	case err != nil: // the driver has failed
		result.Rows = []results.Trial{r.cell.failedRow(trial)}
		return &result, fmt.Errorf("%s, trial %d: %w", r.cell, trial, err)
	}
	return &result, nil
}

func (r *runner) resultOf(w worker, trial int) (result TrialResult, err error) {
	defer panics.Recover(&err)
	row, checksum, violation, err := w.runTrial(trial)
	if err == nil && r.ctx.Err() == nil {
		rows := []results.Trial{row} // the only copy on the heap, because a row has a kilobyte
		result = w.clientRows(&rows[0])
		result.Rows, result.Checksum = rows, r.cell.numberedChecksum(trial, checksum)
	}
	if violation != nil {
		result.Breaches = []*Violation{violation}
	}
	return result, err
}

// stopAt records that a trial has too much work. The workers finish their trials and start no further ones.
func (r *runner) stopAt(trial int, err error) {
	r.next.Store(int64(len(r.todo)))
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.tooLong == nil || trial < r.tooLongTrial {
		r.tooLong, r.tooLongTrial = fmt.Errorf("%s, trial %d: %w", r.cell, trial, err), trial
	}
}

// maxViolations is the largest number of violations that a summary takes from the trials' results.
const maxViolations = 5

// count adds a trial to the summary.
func (r *runner) count(t *TrialResult) {
	r.sum.Checksum += t.Checksum
	for _, b := range t.Breaches {
		// One example of a loss that may not fail the run is enough, and more could crowd out a violation that does.
		if n := len(r.sum.Breaches); n == 0 || n < maxViolations && !b.IsMeasured() && !loss.IsTolerable(b.What) {
			r.sum.Breaches = append(r.sum.Breaches, b)
		}
	}
	r.visible.Add(t.Visible)
	for i := range t.Rows {
		r.sum.Rows++
		r.sum.Counts[t.Rows[i].Outcome]++
	}
}

func (r *runner) finish(i int, t *TrialResult) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.count(t)
	if r.options.Ended != nil {
		r.options.Ended(i, t)
	}
}

// reportVisibility passes the summed histograms to Options.Visible. It is called after the last trial.
func (r *runner) reportVisibility() {
	if r.options.Visible != nil {
		r.options.Visible(r.visible.Rows())
	}
}

// A worker runs trials of one cell, one at a time. Each driver has its own implementation.
type worker interface {
	// runTrial returns the row and a checksum of the events. The checksum is 0 if
	// the system computes none. An error means that the driver failed, and ends the cell.
	runTrial(trial int) (row results.Trial, checksum uint64, violation *Violation, err error)
	// clientRows returns the rows on the clients' operations in the last trial. The argument is the row that
	// runTrial returned.
	clientRows(row *results.Trial) TrialResult
	close() error
}

// numberedChecksum returns a trial's term in the checksum of its cell, which then does not depend on the order of the trials.
func (c *Cell) numberedChecksum(trial int, checksum uint64) uint64 {
	switch {
	case checksum == 0:
		return 0
	case c.hasProbes():
		return random.TrialSeed(checksum, 2*trial+1)
	}
	return random.TrialSeed(checksum, 2*trial)
}
