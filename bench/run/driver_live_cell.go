//go:build !js

package run

import (
	"fmt"
	"maps"
	"slices"

	"raftzab/internal/trial/safety"
)

// A pooledCell is a runner whose trials run in shifts.
type pooledCell struct {
	*runner
	failures int  // number of its clusters that have failed
	ended    bool // whether it starts no further trial because of them

	provisional map[int]*TrialResult // the trials that wait for a further attempt, by index
}

func (p *livePool) newPooledCell(cell *Cell, o Options) *pooledCell {
	if receive := o.Recorded; receive != nil {
		o.Recorded = func(r *safety.Record) {
			p.mu.Lock()
			defer p.mu.Unlock()
			receive(r)
		}
	}
	if report := o.Preparing; report != nil {
		o.Preparing = func(step string) {
			p.mu.Lock()
			defer p.mu.Unlock()
			report(step)
		}
	}
	cell.stats = &liveStats{}
	c := &pooledCell{runner: newRunner(p.ctx, cell, o), provisional: map[int]*TrialResult{}}
	for i, result := range o.Kept {
		if result != nil && result.Provisional {
			c.provisional[i] = result
		}
	}
	return c
}

// boot starts the servers of the cell.
func (c *pooledCell) boot(at placement) (sharedWorker, error) {
	system, err := SystemOf(c.cell)
	if err != nil {
		return nil, err
	}
	w, err := system.boot(c.ctx, system, c.cell, at)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", c.cell, err)
	}
	return w.(sharedWorker), nil
}

// isActive reports whether the cell starts further trials.
func (c *pooledCell) isActive() bool { return !c.ended && c.ctx.Err() == nil }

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
