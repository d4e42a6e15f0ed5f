package run

import (
	"testing"

	"raftzab/bench/fault"
	"raftzab/bench/random"
	"raftzab/results"
)

// A backend commit alternates with the log, so it lasts up to four fsyncs. The state is one or two fsyncs old at its start.
// Real etcd 3.7.4 showed 434 to 573 ms.
func TestEtcdModelAnswersBlockedReadsFromTheOldState(t *testing.T) {
	for _, r := range etcdModelRows(t, diskFault(fault.Follower, 100*ms), func(s *Settings) {
		s.Observe, s.Workload = 2000*ms, Workload{Clients: 6, Rate: 200, Reads: 0.7, Keys: 2, Attach: "any"}
	}) {
		if !(r.TimeMost > 400 && r.TimeMost < 620) {
			t.Errorf("maximum staleness %v ms", r.TimeMost)
		}
	}
}

// An fsync takes a second, so the whole seconds of the rejoin count them.
func TestProductsWaitForTheirFsyncsAfterARestart(t *testing.T) {
	for system, fsyncs := range map[string]results.Number{
		"etcd-server": 12, // the backend
		"hashicorp":   2,  // the term
		"zookeeper":   2,  // the missing transactions, and currentEpoch
	} {
		rows, _ := measure(t, workloadCell(system, 2, func(s *Settings) {
			s.Cluster.Voters, s.Warmup, s.Observe = 3, 4000*ms, 16_000*ms
			s.Raft, s.Zab.Tick = Raft{ElectionTimeout: Range{Min: 1000 * ms, Max: 2000 * ms}, Heartbeat: 100 * ms}, 2000*ms
			s.Network.Delay, s.Disk.Fsync = random.Always(second/2000), random.Always(0)
			s.Workload = Workload{Clients: 1, Rate: 20, Attach: "leader"}
			s.Columns = []string{"follow_ms"}
			slow := diskFault(fault.Follower, 1000*ms)
			slow.At, slow.Target = random.Always(4*second), fault.Target{Who: fault.Fixed, Node: 1}
			s.Cluster.Leader = fault.Target{Who: fault.Fixed, Node: 3}
			s.Faults = []FaultSpec{slow, {Kind: fault.Crash, Target: slow.Target, At: slow.At, For: 300 * ms}}
		}), 1)
		for _, r := range rows {
			if !(r.FollowMS >= 1000*fsyncs && r.FollowMS < 1000*(fsyncs+1)) {
				t.Errorf("%s rejoined after %v ms, want %v fsyncs", system, r.FollowMS, fsyncs)
			}
		}
	}
}
