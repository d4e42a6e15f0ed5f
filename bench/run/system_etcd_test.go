package run

import (
	"testing"

	"raftzab/bench/fault"
	"raftzab/results"
)

// A read of mode readindex costs a round trip to a majority more than one of mode leader. It is never stale,
// even at a leader that is cut off.
func TestEtcdReadsWithReadIndex(t *testing.T) {
	measure := func(mode string, isolate bool) (latency, stale results.Number) {
		p, sum := collect(t, workloadCell("etcd", 5, func(s *Settings) {
			s.Workload.ReadMode = mode
			if isolate {
				s.Faults, s.Workload.Timeout = failoverCell("etcd", fault.Isolate, 1).Settings.Faults, 100*ms
			}
		}))
		if sum.Counts[results.OK] != 5 {
			t.Fatalf("%s: outcomes %v: %v", mode, sum.Counts, sum.Breaches)
		}
		for _, row := range p.Rows {
			if !isolate && row.ReadsFailed != 0 {
				t.Errorf("%s: %v reads failed without a fault", mode, row.ReadsFailed)
			}
			stale += row.Stale
		}
		return p.Rows[0].ReadP50, stale
	}
	unconfirmed, _ := measure("leader", false)
	confirmed, _ := measure("readindex", false)
	// A round trip takes 8 to 12 ms. A read can also wait for the round of earlier reads.
	if extra := confirmed - unconfirmed; !(extra > 8 && extra < 24) {
		t.Errorf("a read takes %v ms with readindex, and %v ms without", confirmed, unconfirmed)
	}
	if _, stale := measure("leader", true); !(stale > 0) {
		t.Error("the isolated leader served no stale read in mode leader, so the fault tests nothing")
	}
	if _, stale := measure("readindex", true); stale != 0 {
		t.Errorf("readindex has stale reads: %v", stale)
	}
}
