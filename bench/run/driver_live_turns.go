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

// Turns measures live cells of one scenario in turns, so that whatever else the machine does
// strikes all alike. Cells whose Turns is set run the first trial of each, then the second of
// each, and so on. All servers are up meanwhile, and boot again at the same time. Cells that
// differ in nothing but what their clients ask for have the same servers. Other cells have the
// machine to themselves from boot to boot: the trials of each on its first boot, then on its
// second, and so on. Options and summaries are by cell.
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
			err = errors.Join(err, t.do(all, func() error { return t.trial(t.worker, next.trial) }))
		}
		if last := i+1 == len(entries) || entries[i+1].runner != t; !together && last && t.worker != nil {
			err = errors.Join(err, t.do(all, t.worker.stop))
		}
	}
	for _, t := range all {
		t.end()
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

// An entry is a trial whose turn comes.
type turn struct {
	runner         *turnRunner
	trial          int // among this process's
	boot, position int // on which start of the servers, and its place among the cell's trials there
}

// order puts the trials of all cells into the order of their turns, boot by boot.
func turnOrder(all []*turnRunner) (entries []turn) {
	for _, t := range all {
		boot, place := 0, 0
		for _, i := range t.todo {
			if b := t.cell.boot(t.options.trial(i)); b != boot {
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

// A turner runs the trials of a cell when it is its turn.
type turnRunner struct {
	*runner
	worker     sharedWorker // nil: not booted
	ownsWorker bool         // it has booted them
	failed     bool         // they have failed
}

// common are servers that serve the clients of several cells.
type sharedWorker interface {
	worker
	machineReporter
	switchCell(cell *Cell)
	stop() error // no server runs until the next boot
}

// goes reports whether there may be another trial.
func (t *turnRunner) canRun() bool { return t.worker != nil && !t.failed && t.ctx.Err() == nil }

// do does something for a cell. Servers that fail end all of theirs.
func (t *turnRunner) do(all []*turnRunner, what func() error) error {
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

// boot boots the servers for the first time.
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
	system, err := Lookup(t.cell.System)
	if err != nil {
		return err
	}
	start := time.Now()
	w, err := system.worker(t.ctx, t.cell)
	if t.sum.Wall += time.Since(start); err != nil {
		return fmt.Errorf("%s: %w", t.cell, err)
	}
	t.worker, t.ownsWorker = w.(sharedWorker), true
	return nil
}

// host is the first of the others with servers as this one wants them; nil: none.
func (t *turnRunner) findHost(others []*turnRunner) *turnRunner {
	for _, o := range others {
		if o.cell.System == t.cell.System && o.cell.Loopback == t.cell.Loopback && reflect.DeepEqual(o.cell.Settings.serverSettings(), t.cell.Settings.serverSettings()) {
			return o
		}
	}
	return nil
}

// served are the settings without what is the clients' own concern. How many clients
// and keys there are concerns the numbers of requests, and what ZooKeeper must have.
func (s *Settings) serverSettings() Settings {
	x := *s
	x.Workload = Workload{Clients: s.Workload.Clients, Keys: s.Workload.Keys, Warmup: s.Workload.Warmup}
	x.Writers.Attach, x.Readers.Attach = "", ""
	return x
}
