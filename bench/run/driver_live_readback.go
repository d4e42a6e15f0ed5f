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

// The worker asks a product for its voters and timeouts before and after each trial. If they differ from the
// scenario, the trial fails and the cell ends. The trial is not repeated, because that would select the
// trials in which the product kept its membership.

// A describer is a cluster whose servers report their configuration.
type describer interface {
	Describe(ctx context.Context) (map[NodeID]effective.Config, error)
}

// errOtherCluster means that the servers' configuration differs from the scenario.
var errOtherCluster = errors.New("this is not the cluster of the scenario, so the trial does not count")

// readBack compares the configuration of the running servers with the scenario. It reports whether any server
// answered.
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

// waitVerified waits until the servers are ready and have reported the configuration of the scenario.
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
