package run

import (
	"testing"

	"raftzab/bench/fault"
	"raftzab/bench/random"
	"raftzab/results"
)

// After each fault, the servers of a product elect a new leader and serve again.
func TestServersOfProductsFailOver(t *testing.T) {
	if testing.Short() {
		t.Skip("runs real processes")
	}
	for name, timeout := range map[string]Duration{"etcd-server": 300 * ms, "consul-server": 1000 * ms} {
		system, err := Lookup(name)
		if err != nil {
			t.Fatal(err)
		}
		if why := system.Missing(World{Mode: Live}); why != "" {
			t.Logf("without %s: %s", name, why)
			continue
		}
		for _, kind := range []fault.Kind{fault.Crash, fault.PowerOff, fault.Pause, fault.Isolate} {
			c := liveCell(name, 500*ms)
			c.Settings.Raft.ElectionTimeout, c.Settings.Raft.Heartbeat = Range{timeout, 2 * timeout}, timeout/10
			c.Settings.Faults = []FaultSpec{{At: random.Always(second), Kind: kind, Target: fault.Target{Who: fault.Leader}, For: 5000 * ms}}
			c.Settings.Probe.Interval, c.Settings.Limit = 20*ms, 60_000*ms
			system.Complete(&c.Settings)
			rows, sum := measure(t, c, 1)
			for _, r := range rows {
				if r.Outcome != results.OK || !(r.DetectMS > 0) || !(r.ElectMS >= r.DetectMS) || !(r.OutageMS > 0) || r.Rounds < 1 {
					t.Errorf("%s after %v: %+v", name, kind, r)
				}
			}
			if len(sum.Versions) != 1 || sum.Versions[0].Is == "" {
				t.Errorf("%s: versions %v", name, sum.Versions)
			}
		}
	}
}
