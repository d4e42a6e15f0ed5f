//go:build !js

package run

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"raftzab/internal/effective"
)

// Products are asked for their voters and timeouts before and after each trial. If one reports another
// cluster than the scenario describes, the trial fails and the cell ends. It is not repeated: that would
// keep only those trials in which the product has left its membership alone.

// A describer is servers that report their configuration.
type describer interface {
	Describe(ctx context.Context) (map[NodeID]effective.Config, error)
}

// errOtherCluster is the error of a trial on another cluster than the scenario describes.
var errOtherCluster = errors.New("this is not the cluster of the scenario, so the trial does not count")

// readBack compares what the running servers report with the scenario. It returns whether any has answered.
func (w *liveWorker) readBack(when string) (answered bool, err error) {
	if w.wantSettings == nil {
		return true, nil
	}
	want := effective.Config{Settings: w.wantSettings(&w.cell.Settings)}
	want.Voters, want.Observers = (&Process{Scenario: w.cell.Settings}).members()
	all, err := w.servers.(describer).Describe(w.ctx)
	for _, id := range slices.Sorted(maps.Keys(all)) {
		if found := all[id].Differences(want); found != nil {
			return true, fmt.Errorf("%s, server %d reports %s: %w", when, id, strings.Join(found, ", and "), errOtherCluster)
		}
		w.stats().reported = all[id]
	}
	return len(all) > 0, err
}

// verified waits until the servers are ready for a trial and have reported the cluster of the scenario.
func (w *liveWorker) waitVerified() error {
	for deadline := time.Now().Add(readyTimeout); time.Now().Before(deadline); time.Sleep(10 * time.Millisecond) {
		if err := w.servers.Ready(w.ctx, readyTimeout); err != nil {
			return err
		}
		if answered, err := w.readBack("before the trial"); answered || err != nil {
			return err
		}
	}
	return fmt.Errorf("no server reports its voters within %v", readyTimeout)
}
