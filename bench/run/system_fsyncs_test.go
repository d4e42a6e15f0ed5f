package run

import (
	"testing"

	"raftzab/internal/fault"
	"raftzab/internal/random"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// A backend commit alternates with the log, so it lasts up to four fsyncs. The state is one or two fsyncs old at its start.
// Real etcd 3.7.4 showed 434 to 573 ms.
func TestEtcdModelAnswersBlockedReadsFromTheOldState(t *testing.T) {
	for _, r := range etcdModelRows(t, diskFault(fault.Follower, 100*ms), func(s *settings.Settings) {
		s.Observe, s.Workload = 2000*ms, settings.Workload{Clients: 6, Rate: 200, Reads: 0.7, Keys: 2, Attach: "any"}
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
		rows, _ := measure(t, workloadCell(system, 2, func(s *settings.Settings) {
			s.Cluster.Voters, s.Warmup, s.Observe = 3, 4000*ms, 16_000*ms
			s.Raft, s.Zab.Tick = settings.Raft{ElectionTimeout: settings.Range{Min: 1000 * ms, Max: 2000 * ms}, Heartbeat: 100 * ms}, 2000*ms
			s.Network.Delay, s.Disk.Fsync = random.Always(second/2000), random.Always(0)
			s.Workload = settings.Workload{Clients: 1, Rate: 20, Attach: "leader"}
			if system == "hashicorp" { // it would need one more fsync for each batch of missing entries
				s.Workload.Reads = 1
			}
			s.Columns = []string{"follow_ms"}
			slow := diskFault(fault.Follower, 1000*ms)
			slow.At, slow.Target = random.Always(4*second), fault.Target{Who: fault.Fixed, Node: 1}
			s.Cluster.Leader = fault.Target{Who: fault.Fixed, Node: 3}
			s.Faults = []settings.FaultSpec{slow, {Kind: fault.Crash, Target: slow.Target, At: slow.At, For: 300 * ms}}
		}), 1)
		for _, r := range rows {
			if !(r.FollowMS >= 1000*fsyncs && r.FollowMS < 1000*(fsyncs+1)) {
				t.Errorf("%s rejoined after %v ms, want %v fsyncs", system, r.FollowMS, fsyncs)
			}
		}
	}
}

// All disks begin an fsync of 500 ms just after 4 s, and one more for the writes that arrive meanwhile.
func TestZooKeeperModelSyncsItsLogBeforeItLooksForALeader(t *testing.T) {
	for _, kind := range []fault.Kind{fault.Crash, fault.PowerOff} {
		rows, _ := measure(t, workloadCell("zookeeper", 3, func(s *settings.Settings) {
			s.Cluster.Voters, s.Warmup, s.Observe = 3, 3000*ms, 8000*ms
			s.Zab.Tick, s.Zab.SyncLimit, s.Zab.InitLimit = 100*ms, 5, 50
			s.Workload = settings.Workload{Clients: 2, Rate: 500, Attach: "leader"}
			s.Faults = []settings.FaultSpec{{Kind: kind, Target: fault.Target{Who: fault.Leader}, At: random.Always(41 * second / 10), Measure: true}}
			for id := NodeID(1); id <= 3; id++ {
				slow := diskFault(fault.Follower, 500*ms)
				slow.At, slow.Target = random.Always(4*second), fault.Target{Who: fault.Fixed, Node: id}
				s.Faults = append(s.Faults, slow)
			}
		}), 1)
		for _, r := range rows {
			if !(r.DetectMS > 890 && r.DetectMS < 930 && r.ElectMS < 4000) {
				t.Errorf("%v: detection after %v ms, and a new leader after %v ms", kind, r.DetectMS, r.ElectMS)
			}
		}
	}
}
