package run

import (
	"slices"
	"testing"

	"raftzab/bench/fault"
	"raftzab/bench/random"
)

// After the vote, a follower is refused once and retries after 100 ms. Two handshakes and five messages take
// nine delays. The follower begins one delay before the leader.
func TestTheModelOfZooKeeperOpensAConnectionForEachAttempt(t *testing.T) {
	const trials = 41
	activation := func(delay Duration) float64 {
		cell := failoverCell("zookeeper", fault.Crash, trials)
		s := &cell.Settings
		s.Cluster.Voters, s.Network.Delay, s.Probe = 3, random.Always(delay.Time()), Probe{}
		s.Zab.Tick, s.Warmup, s.Faults[0].At = 2000*ms, 3000*ms, random.Always((3000 * ms).Time())
		var times []float64
		sum, err := Run(t.Context(), cell, Options{Ended: func(_ int, r *TrialResult) { times = append(times, float64(r.Rows[0].ActivateMS)) }})
		if err != nil || len(sum.Breaches) > 0 {
			t.Fatalf("the run has error %v and violations %v, want neither", err, sum.Breaches)
		}
		slices.Sort(times)
		return times[trials/2]
	}
	if near, far := activation(10*ms), activation(40*ms); !(near > 200 && near < 250 && far-near > 7.5*30 && far-near < 8.5*30) {
		t.Errorf("the activation takes %.0f ms with a delay of 10 ms, and %.0f ms with 40 ms", near, far)
	}
}

// The leader's links carry a sixth of the writes, so each second adds five seconds of backlog.
func TestFollowersNoticeAClosedConnectionBeforeItsBacklogArrives(t *testing.T) {
	for _, system := range []string{"zookeeper", "zab"} {
		cell := failoverCell(system, fault.Crash, 3)
		s := &cell.Settings
		s.Cluster.Voters, s.Probe, s.Limit, s.Observe = 3, Probe{}, 12_000*ms, 8000*ms
		s.Zab.Tick, s.Zab.SyncLimit, s.Warmup = 500*ms, 4, 2000*ms
		s.Workload.Clients, s.Workload.Rate, s.Workload.ValueSize = 4, 60, 50_000
		crash := s.Faults[0]
		crash.At, crash.Measure = random.Always((3500 * ms).Time()), true
		s.Faults = []FaultSpec{{At: random.Always((2100 * ms).Time()), Kind: fault.Link, From: crash.Target, Bandwidth: new(4e6)}}
		limit := 4500.0 // ZooKeeper's leader gives up and closes its connections
		if system == "zab" {
			s.Faults, limit = append(s.Faults, crash), 1500
		}
		_, err := Run(t.Context(), cell, Options{Ended: func(_ int, r *TrialResult) {
			if got := float64(r.Rows[0].DetectMS); !(got < limit) {
				t.Errorf("%s: detection after %v ms, want less than %v", system, got, limit)
			}
		}})
		if err != nil {
			t.Fatal(err)
		}
	}
}
