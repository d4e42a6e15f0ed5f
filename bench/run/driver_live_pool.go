//go:build !js

package run

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"raftzab/bench/internal/admission"
	"raftzab/internal/trial/schedstat"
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
	p := &livePool{ctx: ctx, control: newController(cells[0]), ended: make(chan *shift)}
	for i, cell := range cells {
		c := p.newPooledCell(cell, options[i])
		p.cells, sums = append(p.cells, c), append(sums, c.sum)
	}
	p.queue = planShifts(p.cells)
	before := schedstat.ReadMachine()
	if budget := options[0].Budget; budget >= 0 {
		p.run(budget)
	}
	stolen := schedstat.ReadMachine().StolenSince(before)
	for _, c := range p.cells {
		c.finishProvisional()
		c.reportVisibility()
		c.report(stolen)
		p.err = errors.Join(p.err, c.cell.stats.state.remove())
	}
	if ctx.Err() != nil {
		return sums, errors.Join(p.err, ErrInterrupted)
	}
	return sums, p.err
}

// A livePool runs the shifts of some live cells.
type livePool struct {
	ctx    context.Context
	cells  []*pooledCell
	phases admission.Phases
	fsync  time.Duration // median on the idle disk
	ended  chan *shift

	deadline time.Time // end of the budget, or zero

	// The lock guards the following fields, and the results of the cells.
	mu      sync.Mutex
	queue   []*shift
	running []*shift
	control *admission.Controller
	err     error
}

// admitPoll is the time between two attempts to start a further cluster.
const admitPoll = 20 * time.Millisecond

// run returns when all shifts have ended.
func (p *livePool) run(budget time.Duration) {
	p.err = p.measureMachine()
	if p.err != nil {
		return
	}
	if budget > 0 {
		p.deadline = time.Now().Add(budget)
	}
	ctx, stop := context.WithCancel(p.ctx)
	var watcher sync.WaitGroup
	defer watcher.Wait()
	defer stop()
	if p.cells[0].cell.LiveJobs == AutoJobs {
		watcher.Go(func() { p.watchLoad(ctx) })
	}
	for p.startShifts() {
		select {
		case s := <-p.ended:
			p.endShift(s)
		case <-time.After(admitPoll):
		}
	}
}

// startShifts starts the next shifts that may run now. It reports whether any shift runs.
func (p *livePool) startShifts() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	for ; len(p.queue) > 0 && p.ctx.Err() == nil; p.queue = p.queue[1:] {
		s := p.queue[0]
		if !slices.ContainsFunc(s.turns, p.mayStart) {
			continue
		}
		if len(p.running) > 0 && (s.company == noCompany || s.company != p.running[0].company) || !p.control.Admits(time.Now(), s.demand) {
			break
		}
		p.control.Begin(time.Now(), s.demand)
		p.running = append(p.running, s)
		for _, o := range p.running {
			o.mostClusters = max(o.mostClusters, len(p.running))
		}
		s.pool = p
		go func() {
			s.run()
			p.ended <- s
		}()
	}
	return len(p.running) > 0
}

// mayStart reports whether a turn may begin now. The caller holds the lock.
func (p *livePool) mayStart(t turn) bool {
	return t.isActive() && (p.deadline.IsZero() || time.Now().Before(p.deadline) || t.isFirst())
}

func (p *livePool) endShift(s *shift) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.control.End(s.demand)
	p.running = slices.DeleteFunc(p.running, func(o *shift) bool { return o == s })
}

// watchLoad tells the controller how busy the cores and the disk are, until ctx ends. It ignores the time in which JVMs take turns
// to fill the cores, and in which a cluster runs alone because of its kind.
func (p *livePool) watchLoad(ctx context.Context) {
	disk := diskWatch{idle: p.fsync}
	for before := schedstat.ReadMachine(); ; {
		select {
		case <-ctx.Done():
			return
		case <-time.After(admission.Interval):
		}
		now := schedstat.ReadMachine()
		busy := now.BusySince(before)
		before = now
		p.mu.Lock()
		shared := len(p.running) > 0 && p.running[0].company == lightClusters
		several := len(p.running) > 1
		p.mu.Unlock()
		if !shared {
			continue
		}
		isSlow := several && disk.isSlow()
		p.mu.Lock()
		p.control.Observe(time.Now(), busy)
		if isSlow {
			p.control.SlowDisk(time.Now())
		}
		p.mu.Unlock()
	}
}

// repeatLater queues the next attempt of a disturbed trial. The slow period is then probably over. The caller holds the lock.
func (p *livePool) repeatLater(t turn, current *shift) {
	hasCell := func(s *shift) bool {
		return slices.ContainsFunc(s.turns, func(o turn) bool { return o.pooledCell == t.pooledCell })
	}
	switch next := slices.IndexFunc(p.queue, hasCell); {
	case t.cell.bootsForEachTrial() && next >= 0 && !p.deadline.IsZero(): // the budget may not reach the end of the queue
		p.queue = slices.Insert(p.queue, next, newShift(t))
	case t.cell.bootsForEachTrial():
		p.queue = append(p.queue, newShift(t))
	case next >= 0:
		p.queue[next].turns = append(p.queue[next].turns, t)
	default: // the scenario allows no further boot
		current.turns = append(current.turns, t)
	}
}

// maxFailures is the number of failed clusters that ends a cell whose clusters run side by side. The cause is then probably the cell.
const maxFailures = 3

// fail records that a cluster has failed, and ends its cells if no further cluster is worth trying.
func (p *livePool) fail(err error, cells ...*pooledCell) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if cells[0].failures == 0 { // one error is enough
		p.err = errors.Join(p.err, err)
	}
	for _, c := range cells {
		c.failures++
		c.ended = c.failures >= maxFailures || c.cell.company() == noCompany
	}
}

// runLive implements Run for a live cell.
func runLive(ctx context.Context, cell *Cell, o Options) (*Summary, error) {
	sums, err := Turns(ctx, []*Cell{cell}, []Options{o})
	return sums[0], err
}
