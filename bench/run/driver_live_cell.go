//go:build !js

package run

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"raftzab/bench/internal/panics"
	"raftzab/bench/internal/pool"
	"raftzab/internal/machine/disturbance"
	"raftzab/internal/machine/schedstat"
	"raftzab/internal/results"
)

// Turns measures the live cells of one scenario in alternation, so that other load on the machine affects all
// cells alike. The slices options and sums have one element per cell. The callbacks of all options are called one at a time.
//
// If Cell.Turns is set, every cell runs its first trial, then every cell runs its second trial, and so on.
// The servers of all cells run at the same time, and they all reboot in the same round. Cells that differ
// only in their clients' requests share servers.
//
// Otherwise every cell first runs the trials of its first boot. Then every cell runs the trials of its second boot, and so on.
// Cell.LiveJobs says how many of these boots run side by side. With Options.Budget, the first boots have fewer trials, so a cell
// can have more boots than Cell.Boots.
func Turns(ctx context.Context, cells []*Cell, options []Options) (sums []*Summary, err error) {
	r := newLiveRun(ctx, cells, options)
	before := schedstat.ReadMachine()
	if o := &options[0]; o.Budget >= 0 {
		err = r.run(ctx, o.Budget, o.Overtime)
	}
	stolen := schedstat.ReadMachine().StolenSince(before)
	for _, c := range r.cells {
		c.finishProvisional()
		c.reportVisibility()
		c.report(stolen)
		err = errors.Join(err, c.cell.stats.state.remove())
		sums = append(sums, c.sum)
	}
	if ctx.Err() != nil {
		err = errors.Join(err, ErrInterrupted)
	}
	return sums, err
}

// runLive implements Run for a live cell.
func runLive(ctx context.Context, cell *Cell, o Options) (*Summary, error) {
	sums, err := Turns(ctx, []*Cell{cell}, []Options{o})
	return sums[0], err
}

// A liveRun connects some live cells to a pool.
type liveRun struct {
	cells []*pooledCell
	mu    sync.Mutex // guards the results of the cells, and the calls of their options
}

// A pooledCell is a runner whose trials run in a pool.
type pooledCell struct {
	*runner
	provisional map[int]*TrialResult // the trials that wait for a further attempt, by index
}

func newLiveRun(ctx context.Context, cells []*Cell, options []Options) *liveRun {
	r := &liveRun{}
	for i, cell := range cells {
		o := options[i]
		o.Recorded = locked(&r.mu, o.Recorded)
		o.Preparing = locked(&r.mu, o.Preparing)
		cell.stats = &liveStats{}
		c := &pooledCell{runner: newRunner(ctx, cell, o), provisional: map[int]*TrialResult{}}
		for _, index := range c.todo {
			if result := o.kept(index); result != nil {
				c.provisional[index] = result
			}
		}
		r.cells = append(r.cells, c)
	}
	return r
}

// locked returns a function that calls f while it holds a lock. It returns nil if f is nil.
func locked[T any](mu *sync.Mutex, f func(T)) func(T) {
	if f == nil {
		return nil
	}
	return func(x T) {
		mu.Lock()
		defer mu.Unlock()
		f(x)
	}
}

func (r *liveRun) run(ctx context.Context, budget, overtime time.Duration) error {
	if err := r.prepare(ctx); err != nil {
		return err
	}
	fsync, err := r.measureMachine()
	if err != nil {
		return err
	}
	first := r.cells[0].cell
	o := pool.Options{Interleave: first.Turns, Budget: budget, Overtime: overtime, Control: newController(first)}
	if first.LiveJobs == AutoJobs && first.hosts == nil {
		o.IsDiskSlow = (&diskWatch{idle: fsync}).isSlow
	}
	var cells []*pool.Cell
	for _, c := range r.cells {
		cells = append(cells, r.describe(c))
	}
	err = pool.Run(ctx, cells, o)
	for i, c := range r.cells {
		c.sum.Wall = cells[i].Wall
	}
	return err
}

// prepare lets the system of each cell with trials to run refuse the cell, before any server starts.
func (r *liveRun) prepare(ctx context.Context) error {
	for _, c := range r.cells {
		system, err := SystemOf(c.cell)
		if err == nil && system.prepare != nil && len(c.todo) > 0 {
			err = system.prepare(ctx, c.cell)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// describe returns what the pool needs to know of a cell.
func (r *liveRun) describe(c *pooledCell) *pool.Cell {
	p := &pool.Cell{
		Trials:    c.cell.Trials,
		Boots:     c.cell.bootCount(),
		HasResult: c.sum.Rows > 0 || len(c.provisional) > 0,
		Quota:     c.options.Quota,
		Class:     c.cell.class(),
		Demand:    c.cell.demand(),
		Boot:      func(at pool.Placement) (pool.Cluster, error) { return r.boot(c, at) },
	}
	p.Group = slices.IndexFunc(r.cells, func(o *pooledCell) bool {
		return o == c || c.cell.canShareServers(o.cell) && !c.cell.needsOtherJVMs(o.cell)
	})
	for _, i := range c.todo {
		p.Todo = append(p.Todo, pool.Trial{Index: i, Number: c.options.trialNumber(i)})
	}
	return p
}

// boot starts the servers of a cell.
func (r *liveRun) boot(c *pooledCell, at pool.Placement) (pool.Cluster, error) {
	p := &pooledCluster{run: r, owner: c, placement: at}
	if err := p.start(); err != nil {
		return nil, err
	}
	return p, nil
}

// A sharedWorker is a worker whose servers can serve several cells.
type sharedWorker interface {
	worker
	switchCell(cell *Cell)
	isSpent() bool // reports whether a trial has left something behind that would affect the next one
	stop() error   // adds the servers' notes to the statistics of the cell, and closes the worker
}

// A rechecker is a worker whose servers can still reveal a violation after their last trial.
type rechecker interface {
	recheck(last *results.Trial) *Violation // also enters the violation into the row
}

// A pooledCluster is a worker as a pool.Cluster. It replaces a worker that is spent.
type pooledCluster struct {
	run         *liveRun
	placement   pool.Placement
	worker      sharedWorker        // nil if the servers have stopped
	owner       *pooledCell         // the cell that has started the servers, and gets their notes
	firstTrials map[*pooledCell]int // for each cell, its first trial on these servers

	// last is the latest attempt. Stored rows cannot change, so a rechecker's attempt waits here until the next one begins, or
	// until the servers stop.
	last *attempt
}

type attempt struct {
	cell   *pooledCell
	index  int
	result *TrialResult
}

func (p *pooledCluster) start() error {
	c := p.owner
	system, err := SystemOf(c.cell)
	if err != nil {
		return err
	}
	w, err := system.boot(c.ctx, system, c.cell, p.placement)
	if err != nil {
		return fmt.Errorf("%s: %w", c.cell, err)
	}
	p.worker, p.firstTrials = w.(sharedWorker), map[*pooledCell]int{}
	return nil
}

// renew replaces the servers before a trial.
func (p *pooledCluster) renew(t pool.Trial) error {
	if err := p.Stop(); err != nil {
		return err
	}
	p.placement.FirstTrial = t.Number
	return p.start()
}

func (p *pooledCluster) Attempt(cell int, t pool.Trial) (_ pool.Outcome, err error) {
	defer panics.Recover(&err)
	if p.worker.isSpent() {
		if err := p.renew(t); err != nil {
			return pool.Unrated, err
		}
	}
	p.release()
	c := p.run.cells[cell]
	if _, known := p.firstTrials[c]; !known {
		p.firstTrials[c] = t.Number
		if c != p.owner {
			c.cell.stats.addBoot(c.cell, nil)
		}
	}
	p.worker.switchCell(c.cell)
	result, err := c.measure(p.worker, t.Number)
	if result == nil {
		return pool.Unrated, err
	}
	result.Rows[0].Boot = results.Number(p.firstTrials[c])
	p.last = &attempt{c, t.Index, result}
	if _, waits := p.worker.(rechecker); !waits || err != nil {
		defer p.release()
	}
	p.run.mu.Lock()
	defer p.run.mu.Unlock()
	return c.rate(t.Index, result), err
}

// release passes on the result of the latest attempt, unless a further attempt will replace it.
func (p *pooledCluster) release() {
	p.run.mu.Lock()
	defer p.run.mu.Unlock()
	if a := p.last; a != nil && !a.result.Provisional {
		a.cell.finish(a.index, a.result)
	}
	p.last = nil
}

func (p *pooledCluster) Stop() error {
	w := p.worker
	if w == nil {
		return nil
	}
	err := p.recheck()
	p.release()
	p.worker = nil
	w.switchCell(p.owner.cell)
	return errors.Join(err, w.stop())
}

// recheck adds a violation that has appeared since the latest attempt to that attempt.
func (p *pooledCluster) recheck() (err error) {
	defer panics.Recover(&err)
	w, ok := p.worker.(rechecker)
	if !ok {
		return nil
	}
	a, row := p.last, results.NewTrial()
	if a != nil {
		row = a.result.Rows[0]
	}
	v := w.recheck(&row)
	if v == nil {
		return nil
	}
	p.run.mu.Lock()
	defer p.run.mu.Unlock()
	if a == nil || a.result.Provisional && a.cell.provisional[a.index] != a.result { // it has failed, or was replaced
		v.Cell.stats.update(func() { v.Cell.stats.violations = append(v.Cell.stats.violations, v) })
		return nil
	}
	a.result.Rows[0], a.result.Breaches = row, append(a.result.Breaches, v)
	if a.result.Provisional {
		a.cell.keepProvisional(a.index, a.result)
	}
	return nil
}

// maxTries is how often a disturbed trial is attempted. The last attempt is always accepted.
var maxTries = 3 // this package's tests set maxTries to 1, because they do not check timing

// rate decides whether the result of an attempt is final, and keeps it if it is only provisional.
func (c *pooledCell) rate(i int, result *TrialResult) pool.Outcome {
	rule := disturbance.NewRule(&c.cell.Settings)
	if earlier := c.provisional[i]; earlier != nil {
		result.Replaced = slices.Concat(earlier.Replaced, earlier.Rows)
		c.cell.stats.countDisturbed(rule, &earlier.Rows[0], true)
		delete(c.provisional, i)
		if earlier.Breaches != nil && result.Breaches == nil { // recheck has found them, and no repetition may hide them
			*result = *earlier
			result.Provisional = false
		}
	}
	row := &result.Rows[0]
	switch {
	case row.Outcome == results.Failed || c.cell.unmeasured:
		return pool.Unrated
	case rule.Reason(row) == "":
		return pool.Undisturbed
	case len(result.Replaced)+1 < maxTries && result.Breaches == nil:
		c.keepProvisional(i, result)
		return pool.Repeat
	default:
		c.cell.stats.countDisturbed(rule, row, false)
		return pool.Disturbed
	}
}

// keepProvisional stores a disturbed attempt until the next attempt of its trial ends.
func (c *pooledCell) keepProvisional(i int, result *TrialResult) {
	result.Provisional = true
	c.provisional[i] = result
	if c.options.Disturbed != nil {
		c.options.Disturbed(i, result)
	}
}

// finishProvisional ends the trials whose next attempt did not run. Leaving them out would favour short trials, because long
// ones are disturbed more often.
func (c *pooledCell) finishProvisional() {
	for _, i := range slices.Sorted(maps.Keys(c.provisional)) {
		c.finish(i, c.provisional[i])
	}
}
