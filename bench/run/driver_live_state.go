//go:build !js

package run

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"time"

	"raftzab/internal/machine/limit"
)

// bytes returns the size of the state with some overhead for each key.
func (f firstState) bytes(overhead int) float64 { return float64(f.keys) * float64(f.size+overhead) }

// The bytes that both products need for a key, at most, besides its value.
const (
	memoryPerKey = 400
	diskPerKey   = 100
)

// CheckState returns an error if the state with which the servers of a cell start cannot fit this machine.
func (c *Cell) CheckState() error {
	state := c.firstState()
	if state.keys == 0 {
		return nil
	}
	servers := float64(c.Settings.Cluster.Servers())
	tooLarge := func(what string, need, have float64) error {
		return fmt.Errorf("%s needs about %s of %s for its keys, and %s are available; "+
			"reduce workload.keys, workload.value_size or the number of servers",
			c, limit.FormatBytes(need), what, limit.FormatBytes(have))
	}
	if need, have := 2*servers*state.bytes(memoryPerKey), limit.AvailableMemory(); need > have {
		return tooLarge("memory", need, have)
	}
	copies := 2.0
	if c.System == "zookeeper" { // each new leader and each restart adds a snapshot
		copies += float64(c.Trials / c.bootCount())
	}
	free, err := limit.FreeSpace(os.TempDir())
	if need := copies * servers * state.bytes(diskPerKey); err == nil && need > float64(free) {
		return tooLarge("disk space in "+os.TempDir(), need, float64(free))
	}
	return nil
}

// A stateFile is the snapshot of a cell's first state. It is written once, for all starts of the cell's servers.
type stateFile struct {
	once sync.Once
	dir  string
	err  error
}

// statePath returns the file with the first state of the worker's cell, or "" if it has none.
func (w *liveWorker) statePath() (string, error) {
	state, f := w.cell.firstState(), &w.cell.stats.state
	if state.keys == 0 {
		return "", nil
	}
	const name = "snapshot"
	f.once.Do(func() {
		f.dir, f.err = os.MkdirTemp("", "raftzab-state-")
		if f.err == nil {
			defer w.announce("writing a snapshot of " + w.cell.describeState())()
			f.err = w.system.writeState(w.ctx, filepath.Join(f.dir, name), state)
		}
	})
	if f.err != nil {
		return "", fmt.Errorf("writing the first state: %w", f.err)
	}
	return filepath.Join(f.dir, name), nil
}

func (c *Cell) describeState() string {
	return fmt.Sprintf("%d keys of %d bytes", c.Settings.Workload.Keys, c.firstState().size)
}

func (f *stateFile) remove() error {
	if f.dir == "" {
		return nil
	}
	return os.RemoveAll(f.dir)
}

// A step is reported when it has lasted for announceAfter, and then in each announceInterval.
const (
	announceAfter    = 2 * time.Second
	announceInterval = 10 * time.Second
)

// announce tells the user of a long step, until the returned function is called.
func (w *liveWorker) announce(step string) (done func()) {
	report := w.cell.preparing
	if report == nil {
		return func() {}
	}
	ctx, cancel := context.WithCancel(w.ctx)
	var reporter sync.WaitGroup
	reporter.Go(func() {
		begin := time.Now()
		for wait := announceAfter; ; wait = announceInterval {
			select {
			case <-ctx.Done():
				return
			case <-time.After(wait):
				report(fmt.Sprintf("%s (%v)", step, time.Since(begin).Round(time.Second)))
			}
		}
	})
	return func() {
		cancel()
		reporter.Wait()
	}
}
