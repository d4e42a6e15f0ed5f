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
