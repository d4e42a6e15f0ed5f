//go:build !js

package run

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"time"
)

// Turns measures the live cells of one scenario in alternation, so that other load on the machine affects all
// cells alike. The slices options and sums have one element per cell.
//
// If Cell.Turns is set, every cell runs its first trial, then every cell runs its second trial, and so on.
// The servers of all cells run at the same time, and they all reboot in the same round. Cells that differ
// only in their clients' requests share servers.
//
// Otherwise only one cell's servers run at a time. First every cell runs the trials of its first boot. Then
// every cell runs the trials of its second boot, and so on.
func Turns(ctx context.Context, cells []*Cell, options []Options) (sums []*Summary, err error) {
	all := make([]*turnRunner, len(cells))
	sums = make([]*Summary, len(cells))
	for i, cell := range cells {
		all[i] = &turnRunner{runner: newRunner(ctx, cell, options[i])}
		sums[i] = all[i].sum
	}
	defer func() {
		for _, t := range all {
			if t.ownsWorker {
				err = errors.Join(err, t.worker.close())
			}
		}
	}()
	together := cells[0].Turns
	if together {
		err = bootAll(all)
	}
	entries := turnOrder(all)
	for i, next := range entries {
		t := next.runner
		if !together && t.worker == nil && !t.failed {
			err = errors.Join(err, t.boot())
			t.failed = t.worker == nil
		}
		if t.canRun() {
			err = errors.Join(err, t.runOnWorker(all, func() error { return t.runTrial(t.worker, next.trial) }))
		}
		if last := i+1 == len(entries) || entries[i+1].runner != t; !together && last && t.worker != nil {
			err = errors.Join(err, t.runOnWorker(all, t.worker.stop))
		}
	}
	for _, t := range all {
		t.reportVisibility()
		if t.worker != nil {
			t.worker.switchCell(t.cell)
			t.sum.report(t.worker)
		}
	}
	if ctx.Err() != nil {
		err = errors.Join(err, ErrInterrupted)
	}
	return sums, err
}

// A turn is one trial of one cell. It is an element of the list that turnOrder returns.
type turn struct {
	runner         *turnRunner
	trial          int // index of the trial among the trials that this process runs
	boot, position int // index of the boot, and of the trial within that boot
}

// turnOrder returns the trials of all cells in the order in which they run.
func turnOrder(all []*turnRunner) (entries []turn) {
	for _, t := range all {
		boot, place := 0, 0
		for _, i := range t.todo {
			if b := t.cell.bootIndex(t.options.trialNumber(i)); b != boot {
				boot, place = b, 0
			}
			entries = append(entries, turn{t, i, boot, place})
			place++
		}
	}
	slices.SortStableFunc(entries, func(a, b turn) int {
		if a.boot != b.boot || !a.runner.cell.Turns {
			return cmp.Compare(a.boot, b.boot)
		}
		return cmp.Compare(a.position, b.position)
	})
	return entries
}

// A turnRunner runs the trials of one cell for Turns.
type turnRunner struct {
	*runner
	worker     sharedWorker // nil before the first boot
	ownsWorker bool         // whether this runner booted the worker and must close it
	failed     bool         // whether the servers have failed
}

// A sharedWorker is a worker whose servers can serve several cells.
type sharedWorker interface {
	worker
	machineReporter
	switchCell(cell *Cell)
	stop() error // stops the servers until the next boot
}

// canRun reports whether the cell can run another trial.
func (t *turnRunner) canRun() bool { return t.worker != nil && !t.failed && t.ctx.Err() == nil }

// runOnWorker switches the worker to t's cell and calls the given function. If the function fails,
// runOnWorker marks all cells that share the worker as failed.
func (t *turnRunner) runOnWorker(all []*turnRunner, what func() error) error {
	start := time.Now()
	t.worker.switchCell(t.cell)
	err := what()
	t.sum.Wall += time.Since(start)
	if err != nil {
		for _, o := range all {
			o.failed = o.failed || o.worker == t.worker
		}
	}
	return err
}

// bootAll starts the servers of all cells that have trials to run. Cells share servers where possible.
func bootAll(all []*turnRunner) (failed error) {
	var before []*turnRunner
	for _, t := range all {
		if len(t.todo) == 0 {
			continue
		}
		host := t.findHost(before)
		before = append(before, t)
		if host == nil {
			failed = errors.Join(failed, t.boot())
		} else {
			t.worker = host.worker
		}
	}
	return failed
}

func (t *turnRunner) boot() error {
	if t.ctx.Err() != nil {
		return nil
	}
	system, err := SystemOf(t.cell)
	if err != nil {
		return err
	}
	start := time.Now()
	w, err := system.openWorker(t.ctx, t.cell)
	t.sum.Wall += time.Since(start)
	if err != nil {
		return fmt.Errorf("%s: %w", t.cell, err)
	}
	t.worker, t.ownsWorker = w.(sharedWorker), true
	return nil
}

// findHost returns the first of the given runners that can share its servers with t. It returns nil if there
// is no such runner.
func (t *turnRunner) findHost(others []*turnRunner) *turnRunner {
	for _, o := range others {
		if o.cell.System == t.cell.System && o.cell.Loopback == t.cell.Loopback && reflect.DeepEqual(o.cell.Settings.serverSettings(), t.cell.Settings.serverSettings()) {
			return o
		}
	}
	return nil
}

// serverSettings returns a copy of s without the settings that affect only clients. The copy keeps the
// numbers of clients and keys, because they determine the request IDs and ZooKeeper's znodes.
func (s *Settings) serverSettings() Settings {
	x := *s
	x.Workload = Workload{Clients: s.Workload.Clients, Keys: s.Workload.Keys, Warmup: s.Workload.Warmup}
	x.Writers.Attach, x.Readers.Attach = "", ""
	return x
}
