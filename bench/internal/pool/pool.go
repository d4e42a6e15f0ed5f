// Package pool decides when live clusters start, and which trials run on them. It alternates between cells, runs clusters
// side by side, repeats disturbed trials and keeps to a time budget. It knows neither servers nor results.
package pool

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"raftzab/internal/machine/schedstat"
)

// Options control the order and the number of the clusters.
type Options struct {
	// Interleave makes the cells alternate after each trial, while the servers of all cells run. Otherwise they alternate
	// after each boot.
	Interleave bool

	// Budget, if positive, is the time after which no further trial starts. Each cell still gets its first trial.
	Budget time.Duration

	// Overtime extends the Budget for the trials that a cell needs for a confidence interval.
	Overtime time.Duration

	Control *Controller

	// IsDiskSlow reports whether the clusters slow each other's fsyncs. It is nil if their number does not follow the load.
	IsDiskSlow func() bool
}

// A pool runs the batches of some cells.
type pool struct {
	Options
	ctx      context.Context
	phases   Phases
	ended    chan *batch
	deadline time.Time // end of the budget, or zero

	// The lock guards the following fields, the controller, and the cells.
	mu      sync.Mutex
	queue   []*batch
	running []*batch
	err     error
}

// admitPoll is the time between two attempts to start a further cluster.
const admitPoll = 20 * time.Millisecond

// Run runs the trials of the cells, and returns when all clusters have stopped. The error has the first failure of each cell.
func Run(ctx context.Context, cells []*Cell, o Options) error {
	for i, c := range cells {
		c.index = i
	}
	p := &pool{Options: o, ctx: ctx, ended: make(chan *batch), queue: plan(cells, o)}
	if o.Budget > 0 {
		p.deadline = time.Now().Add(o.Budget)
	}
	ctx, stop := context.WithCancel(p.ctx)
	var watcher sync.WaitGroup
	defer watcher.Wait()
	defer stop()
	if o.IsDiskSlow != nil {
		watcher.Go(func() { p.watchLoad(ctx) })
	}
	for p.startBatches() {
		select {
		case b := <-p.ended:
			p.endBatch(b)
		case <-time.After(admitPoll):
		}
	}
	return p.err
}

// startBatches starts the next batches that may run now. It reports whether any batch runs.
func (p *pool) startBatches() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	for ; len(p.queue) > 0 && p.ctx.Err() == nil; p.queue = p.queue[1:] {
		b := p.queue[0]
		if !slices.ContainsFunc(b.attempts, p.mayStart) {
			continue
		}
		if !p.fitsRunning(b) || !p.Control.Admits(time.Now(), b.demand) {
			break
		}
		p.Control.Begin(time.Now(), b.demand)
		p.running = append(p.running, b)
		for _, o := range p.running {
			o.mostClusters = max(o.mostClusters, len(p.running))
		}
		b.pool = p
		go func() {
			b.run()
			p.ended <- b
		}()
	}
	return len(p.running) > 0
}

// fitsRunning reports whether the class of a batch may run beside the running batches.
func (p *pool) fitsRunning(b *batch) bool {
	return len(p.running) == 0 || (b.class != Exclusive && b.class == p.running[0].class)
}

// isActive reports whether a cell starts further trials.
func (p *pool) isActive(c *Cell) bool { return !c.ended && p.ctx.Err() == nil }

// mayStart reports whether an attempt may begin now. The caller holds the lock.
func (p *pool) mayStart(a attempt) bool {
	deadline := p.deadline
	if a.isForInterval() {
		deadline = deadline.Add(p.Overtime)
	}
	return p.isActive(a.cell) && (p.deadline.IsZero() || time.Now().Before(deadline) || a.isFirst())
}

func (p *pool) endBatch(b *batch) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.Control.End(b.demand)
	p.running = slices.DeleteFunc(p.running, func(o *batch) bool { return o == b })
}

// watchLoad tells the controller how busy the cores and the disk are, until ctx ends. It ignores the time in which starting JVMs
// fill the cores, and in which a cluster runs alone because of its kind.
func (p *pool) watchLoad(ctx context.Context) {
	for before := schedstat.ReadMachine(); ; {
		select {
		case <-ctx.Done():
			return
		case <-time.After(observeEvery):
		}
		now := schedstat.ReadMachine()
		busy := now.BusySince(before)
		before = now
		p.mu.Lock()
		shared := len(p.running) > 0 && p.running[0].class == Light
		several := len(p.running) > 1
		p.mu.Unlock()
		if !shared {
			continue
		}
		isSlow := several && p.IsDiskSlow()
		p.mu.Lock()
		p.Control.Observe(time.Now(), busy)
		if isSlow {
			p.Control.SlowDisk(time.Now())
		}
		p.mu.Unlock()
	}
}

// repeatLater queues the next attempt of a disturbed trial. The slow period is then probably over. The caller holds the lock.
func (p *pool) repeatLater(a attempt, current *batch) {
	a.isRepeat = true
	hasCell := func(b *batch) bool { return b.countAttempts(a.cell) > 0 }
	bootsForEachTrial := a.cell.Boots >= a.cell.Trials
	bootLacksResult := current.repeated[a.cell] == current.countAttempts(a.cell)
	switch next := slices.IndexFunc(p.queue, hasCell); {
	case bootsForEachTrial && next >= 0 && !p.deadline.IsZero(): // the budget may not reach the end of the queue
		p.queue = slices.Insert(p.queue, next, newBatch(a))
	case bootsForEachTrial && a.cell.goesFirst():
		p.queue = slices.Insert(p.queue, 0, newBatch(a))
	case bootsForEachTrial:
		p.queue = append(p.queue, newBatch(a))
	case next < 0, bootLacksResult: // the scenario allows no further boot, and intervals need a result from each boot
		current.attempts = append(current.attempts, a)
	default:
		p.queue[next].attempts = append(p.queue[next].attempts, a)
	}
}

// maxFailures is the number of failed clusters that ends a cell whose clusters run side by side. The cause is then probably the cell.
const maxFailures = 3

// fail records that a cluster has failed, and ends its cells if no further cluster is worth trying.
func (p *pool) fail(err error, cells ...*Cell) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if cells[0].failures == 0 { // one error is enough
		p.err = errors.Join(p.err, err)
	}
	for _, c := range cells {
		c.failures++
		c.ended = c.failures >= maxFailures || c.Class == Exclusive
	}
}
