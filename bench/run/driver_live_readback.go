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

	"raftzab/internal/catalog/effective"
	"raftzab/protocols"
)

// Before and after each trial, the worker asks a product's servers for their voters and timeouts. If the
// answers differ from the scenario, the trial fails and the cell ends. The trial is not repeated. Repeating
// it would bias the results towards trials in which the product kept its membership.

// A describer is a cluster whose servers report their configuration.
type describer interface {
	Describe(ctx context.Context) (map[NodeID]effective.Config, error)
}

// errOtherCluster means that the servers' configuration differs from the scenario.
var errOtherCluster = errors.New("this is not the cluster of the scenario, so the trial does not count")

// readBack compares the configuration of the running servers with the scenario and the given members. It reports
// whether any server that counts has answered.
func (w *liveWorker) readBack(when string, members protocols.Members, counts func(NodeID) bool) (answered bool, err error) {
	if w.wantSettings == nil {
		return true, nil
	}
	want := effective.Config{Settings: w.wantSettings(&w.cell.Settings)}
	want.Voters, want.Observers = members.Voters, members.Observers
	all, err := w.servers.(describer).Describe(w.ctx)
	maps.DeleteFunc(all, func(id NodeID, _ effective.Config) bool { return !counts(id) || slices.Contains(w.handler.late, id) })
	for _, id := range slices.Sorted(maps.Keys(all)) {
		if found := all[id].Differences(want); found != nil {
			return true, fmt.Errorf("%s, server %d reports %s: %w", when, id, strings.Join(found, ", and "), errOtherCluster)
		}
		w.cell.stats.update(func() { w.cell.stats.reported = all[id] })
	}
	return len(all) > 0, err
}

// verifyAfterTrial checks that the servers have the members that the acknowledged changes imply. With changes only the
// leader counts, because other servers may lag. No server counts while a change has no result.
func (w *liveWorker) verifyAfterTrial() error {
	h := &w.handler
	counts := h.members().IsMember
	if w.cell.Settings.ChangesMembers() {
		counts = func(id NodeID) bool { return id == h.currentLeader() && len(h.operator.steps) == 0 }
	}
	_, err := w.readBack("after the trial", *h.members(), counts)
	return err
}

// waitVerified waits until the servers are ready and have reported their configuration. It returns an error
// if the configuration differs from the scenario.
func (w *liveWorker) waitVerified() error {
	first := firstMembers(&w.cell.Settings)
	for deadline := time.Now().Add(readyTimeout); time.Now().Before(deadline); time.Sleep(10 * time.Millisecond) {
		if err := w.awaitServers(); err != nil {
			return err
		}
		if answered, err := w.readBack("before the trial", first, first.IsMember); answered || err != nil {
			return err
		}
	}
	return fmt.Errorf("no server reports its voters within %v", readyTimeout)
}
