package run

import (
	"testing"

	"raftzab/bench/fault"
	"raftzab/bench/internal/pool"
	"raftzab/internal/tests/need"
)

// A resetCounter passes all faults on to real servers.
type resetCounter struct {
	liveCluster
	links int
}

func (c *resetCounter) Inject(f fault.Fault) error {
	if f.Kind == fault.Reset {
		f.EachLink(func(_, _ NodeID) { c.links++ })
	}
	return c.liveCluster.Inject(f)
}

func TestATrialAfterADelayStepHasNewConnections(t *testing.T) {
	need.Slow(t)
	cell := liveCell("zab", 1000*ms)
	cell.Settings.Observe = 200 * ms
	cell.Settings.Faults = []FaultSpec{{At: at(200 * ms), Kind: fault.Link, From: fault.Target{Who: fault.Leader}, Delay: new(at(10 * ms))}}
	cell.stats = &liveStats{}
	NeedSystem(t, cell)
	system, _ := Lookup("zab")
	booted, err := system.boot(t.Context(), system, cell, pool.Placement{})
	if err != nil {
		t.Fatal(err)
	}
	w := booted.(*liveWorker)
	defer w.close()
	if w.relay != nil {
		t.Skip("the relay has no congestion windows")
	}
	need.Feature(t, "resets", w.network.Inject(fault.Fault{Kind: fault.Reset, From: []NodeID{1}, To: []NodeID{2}}))
	servers := &resetCounter{liveCluster: w.servers}
	w.servers = servers
	for trial, want := range []int{0, 2} {
		if _, err := w.runOnce(trial, false); err != nil || servers.links != want {
			t.Fatalf("before trial %d, %d links were reset (error: %v), want %d", trial, servers.links, err, want)
		}
	}
}
