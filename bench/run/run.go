package run

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"raftzab/bench/random"
	"raftzab/results"
)

// Options say how a cell is run.
type Options struct {
	Jobs  int    // trials at a time; 0: as many as there are cores
	Shard [2]int // this process's number and how many share the trials; zero: all

	// Kept are those of this process's trials that have ended in an earlier one, by their
	// place among all of them. They are not run, but are in the summary.
	Kept map[int]*TrialResult

	// Ended, unless nil, gets what the i-th of this process's trials has to say, never
	// twice at a time, but in the order in which trials end.
	Ended func(i int, t *TrialResult)

	// Visible, unless nil, gets how soon writes were visible, once, when the last trial has
	// ended; no rows where the cell does not tell.
	Visible func(rows []results.Visibility)
}

// Trials is how many of the trials of a cell are this process's.
func (o *Options) Trials(cell *Cell) int {
	if o.Shard[1] == 0 {
		return cell.Trials
	}
	return (cell.Trials - o.Shard[0] + o.Shard[1] - 1) / o.Shard[1]
}

// trial is the number of the i-th of them.
func (o *Options) trial(i int) int { return o.Shard[0] + i*max(1, o.Shard[1]) }

// A Summary tells how a cell went.
type Summary struct {
	Cell     *Cell
	Rows     int
	Counts   map[results.Outcome]int
	Checksum uint64 // over all events, whatever the order of trials; zero where a system has none
	Wall     time.Duration
	Breaches []*Violation     // the first few
	Versions []Version        // of what a live cell ran
	Observed []string         // what a live cell found its machine to be like
	Live     *results.LiveRun // what the machine did to a live cell
}

// A Version is that of a program that is not ours.
type Version struct{ Of, Is string }

// ErrInterrupted is what Run returns when its context ends; finished trials are
// in the rows.
var ErrInterrupted = errors.New("interrupted")

// Run measures a cell.
func Run(ctx context.Context, cell *Cell, o Options) (*Summary, error) {
	system, err := Lookup(cell.System)
	if err != nil {
		return nil, err
	}
	start := time.Now()
	jobs := o.Jobs
	if jobs < 1 {
		jobs = runtime.GOMAXPROCS(0)
	}
	if cell.Mode == Live {
		jobs = 1 // one ensemble, and the machine to itself
	}
	r := newRunner(ctx, cell, o)
	r.workers(system, min(jobs, len(r.todo)))
	r.end()
	r.sum.Wall = time.Since(start)
	switch {
	case ctx.Err() != nil: // which may be why something failed
		return r.sum, errors.Join(r.err, ErrInterrupted)
	}
	return r.sum, r.err
}

// A runner shares the trials of a cell among workers.
type runner struct {
	cell    *Cell
	options Options
	ctx     context.Context
	todo    []int // which of this process's trials
	next    atomic.Int64

	mu      sync.Mutex
	sum     *Summary
	err     error
	visible visibilitySums
}

func newRunner(ctx context.Context, cell *Cell, o Options) *runner {
	if system, err := Lookup(cell.System); err == nil {
		cell.chaos = system.chaosOptions(cell)
	}
	r := &runner{cell: cell, options: o, ctx: ctx, visible: visibilitySums{}, sum: &Summary{Cell: cell, Counts: map[results.Outcome]int{}}}
	for i := range o.Trials(cell) {
		if before := o.Kept[i]; before != nil {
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
	w, err := system.worker(r.ctx, r.cell)
	if err != nil {
		return fmt.Errorf("%s: %w", r.cell, err)
	}
	defer func() {
		if d, ok := w.(machineReporter); ok { // a live cell has one worker
			r.sum.report(d)
		}
		err = errors.Join(err, w.close())
	}()
	for r.ctx.Err() == nil {
		next := int(r.next.Add(1)) - 1
		if next >= len(r.todo) {
			return nil
		}
		if err := r.trial(w, r.todo[next]); err != nil {
			return err
		}
	}
	return nil
}

// trial has a worker run the i-th of this process's trials.
func (r *runner) trial(w worker, i int) error {
	trial := r.options.trial(i)
	result := &TrialResult{}
	for _, probed := range r.cell.Passes() {
		row, checksum, violation, err := w.trial(trial, probed)
		if r.ctx.Err() != nil {
			return nil // cut short: no row
		}
		if err != nil { // the world has failed: say so in the row, and end the cell
			result.Rows = append(result.Rows, r.cell.failedRow(trial, probed))
			r.finish(i, result)
			return fmt.Errorf("%s, trial %d: %w", r.cell, trial, err)
		}
		pass := w.clientRows(&row)
		pass.Rows = append(pass.Rows, row)
		result.add(&pass)
		if checksum != 0 {
			result.Checksum = combineChecksums(result.Checksum, trial, probed, checksum)
		}
		if violation != nil {
			result.Breaches = append(result.Breaches, violation)
		}
	}
	r.finish(i, result)
	return nil
}

// A reporter is a worker that has something to say of the machine.
type machineReporter interface {
	versions() []Version
	takeNotes() []string
	disturbances() *results.LiveRun
	takeViolations() []*Violation
}

// report takes in what a worker says of the machine.
func (s *Summary) report(d machineReporter) {
	s.Versions, s.Observed, s.Live = d.versions(), d.takeNotes(), d.disturbances()
	s.Breaches = append(s.Breaches, d.takeViolations()...)
}

// keptBreaches is how many a summary tells of.
const maxViolations = 5

// count adds a trial to the summary.
func (r *runner) count(t *TrialResult) {
	r.sum.Checksum += t.Checksum
	if n := maxViolations - len(r.sum.Breaches); n > 0 {
		r.sum.Breaches = append(r.sum.Breaches, t.Breaches[:min(n, len(t.Breaches))]...)
	}
	r.visible.add(t.Visible)
	for _, row := range t.Rows {
		r.sum.Rows++
		r.sum.Counts[row.Outcome]++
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

// end tells what is known when the last trial has ended.
func (r *runner) end() {
	if r.options.Visible != nil {
		r.options.Visible(r.visible.rows())
	}
}

// A worker runs trials of one cell, one after the other.
type worker interface {
	// trial returns the row, and a checksum over the trial's events where a
	// system has one. An error is the world's, and ends the cell.
	trial(trial int, probed bool) (row results.Trial, checksum uint64, violation *Violation, err error)
	// clients are what the clients of the trial's workload have to say; row is what trial returned.
	clientRows(row *results.Trial) TrialResult
	close() error
}

// combine folds a trial's checksum into the cell's, in whatever order trials end.
func combineChecksums(sum uint64, trial int, probed bool, checksum uint64) uint64 {
	n := 2 * trial
	if probed {
		n++
	}
	return sum + random.TrialSeed(checksum, n)
}
