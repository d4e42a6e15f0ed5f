package hashicorp

import (
	"runtime"
	"testing"
	"weak"

	"raftzab/bench/fault"
)

// The second transfer to an absent server blocks. In half of the trials it stays blocked when the leader stops.
// Such a trial must succeed, and its memory must become free.
func TestBlockedTransferDoesNotKeepATrialInMemory(t *testing.T) {
	var logs []weak.Pointer[entryLog]
	before := runtime.NumGoroutine()
	for trial := range 30 {
		cfg := config150ms(trial)
		cfg.Absent = []NodeID{5}
		runScript(t, cfg, 4500*ms, func(s *script) {
			transfer := func(now Time) Time {
				must(t, s.sys.Inject(fault.Fault{Kind: fault.Transfer, Nodes: []NodeID{5}}))
				return now + 200*ms
			}
			s.steps = append(s.steps, waitUntil(4000*ms), transfer, transfer)
		}, func(s *script) {
			for _, n := range s.sys.(*Cluster).nodes[1:] {
				logs = append(logs, weak.Make(n.log))
			}
		})
	}
	if runtime.NumGoroutine() <= before {
		t.Error("no goroutine stayed blocked; Trial need not tolerate this with this version of the library")
	}
	runtime.GC()
	for i, log := range logs {
		if log.Value() != nil {
			t.Fatalf("trial %d is still in memory", i/5)
		}
	}
}
