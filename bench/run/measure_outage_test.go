package run_test

import (
	"cmp"
	"math"
	"slices"
	"testing"

	"raftzab/bench/run"
	"raftzab/internal/results"
	"raftzab/internal/testenv/need"
	"raftzab/internal/trace"
)

const (
	leaderCrash    = `{kind = "crash", target = "leader"}`
	leaderPowerOff = `{kind = "power-off", target = "leader"}`
)

// forEachFailover calls check with each reproducible system, both ways in which a leader dies, and several clusters.
func forEachFailover(check func(system, cluster, fault string)) {
	for _, system := range []string{"raft", "zab", "etcd", "etcd-server", "zookeeper"} {
		for _, cluster := range []string{"", "network.delay = '5ms'", "network.delay = '100us'", "cluster.voters = 5"} {
			check(system, cluster, leaderCrash)
			check(system, cluster, leaderPowerOff)
		}
	}
}

// haveOneDistribution is the test of Kolmogorov and Smirnov for samples of one size. It fails by chance once in 100,000 times.
func haveOneDistribution(a, b []results.Trial, of func(*results.Trial) results.Number) bool {
	return !slices.ContainsFunc(slices.Concat(a, b), func(limit results.Trial) bool {
		twice := 0
		for i := range a {
			twice += cmp.Compare(of(&a[i]), of(&limit)) - cmp.Compare(of(&b[i]), of(&limit))
		}
		return math.Abs(float64(twice))/2 > 3.5*math.Sqrt(float64(len(a)))
	})
}

func TestDefaultProbesLeaveTheElectionAlone(t *testing.T) {
	forEachFailover(func(system, cluster, fault string) {
		without := runFaults(t, system, 20, noProbes+cluster, fault)
		for i, r := range runFaults(t, system, 20, cluster, fault) {
			if w := &without[i]; r.ElectMS != w.ElectMS || r.Rounds != w.Rounds || r.Leader != w.Leader || !(r.OutageMS > 0) {
				t.Errorf("%s %s %s, trial %d: leader %v after %v ms and %v rounds (outage %v); without probes %v, %v and %v",
					system, cluster, fault, i, r.Leader, r.ElectMS, r.Rounds, r.OutageMS, w.Leader, w.ElectMS, w.Rounds)
			}
		}
	})
}

// The goroutines of hashicorp/raft make each run differ, so only the distributions can agree.
func TestDefaultProbesLeaveHashicorpsElectionsAlone(t *testing.T) {
	need.Slow(t)
	for _, fault := range []string{leaderCrash, leaderPowerOff} {
		with := runFaults(t, "hashicorp", 200, shortTimeouts, fault)
		without := runFaults(t, "hashicorp", 200, shortTimeouts+noProbes, fault)
		if !haveOneDistribution(with, without, func(r *results.Trial) results.Number { return r.ElectMS }) {
			t.Errorf("%s: median election %v ms; without probes %v ms", fault, medianFailover(with), medianFailover(without))
		}
	}
}

// In the models of products, a futile write can use random numbers: ZooKeeper's gets a reset from a crashed leader, and etcd's
// can arrive just after the timeout, wait for a leader and be forwarded. Their trials then differ, but not their distributions.
func TestSkippingFutileProbesKeepsTheOutage(t *testing.T) {
	outage := func(r *results.Trial) results.Number { return r.OutageMS }
	afterElection := func(r *results.Trial) results.Number { return r.OutageMS - r.ElectMS }
	forEachFailover(func(system, cluster, fault string) {
		trials, mayDiffer := 20, system == "etcd-server" || system == "zookeeper" && fault == leaderCrash
		if mayDiffer && cluster == "" {
			trials = 300
		}
		cell := &loadFaults(t, system, trials, cluster, fault).Cells[0]
		some, all := runCell(t, cell), run.RowsWithAllProbes(t, cell)
		isSame := slices.EqualFunc(some, all, func(a, b results.Trial) bool { return a.OutageMS == b.OutageMS })
		if !isSame && !(mayDiffer && haveOneDistribution(some, all, outage) && haveOneDistribution(some, all, afterElection)) {
			t.Errorf("%s %s %s: the outages differ from those with all probes", system, cluster, fault)
		}
	})
}

// The follower returns with a higher term, and deposes a leader that has gone on committing since the repair.
func TestAnOutageBeginsWithTheOldLeadersLastWrite(t *testing.T) {
	const slack, repairMS = 10 + 2*10.4, 4000 // a probe interval and two write latencies
	const cut = `{at = "2s", kind = "isolate", target = "follower", for = "2s"}`
	cell := &loadFaults(t, "raft", 10, shortTimeouts+"network.delay = '5ms'", cut).Cells[0]
	for trial := range cell.Trials {
		var elected []float64
		r, _, _, err := run.Replay(cell, trial, func(e *trace.Event) {
			if at := float64(e.At) / 1e6; e.Type == "Activated" && at > repairMS {
				elected = append(elected, at-repairMS)
			}
		})
		if err != nil || len(elected) == 0 {
			t.Fatalf("trial %d has no new leader; error %v", trial, err)
		}
		addsUp := math.Abs(float64(r.SurvivalMS+r.ElectMS)-elected[0]) < 1e-3
		isLongest := r.LongestWait-r.OutageMS <= slack || len(elected) > 1 // a later election can take longer
		if !(addsUp && isLongest && r.OutageMS <= r.LongestWait+slack && r.ElectMS <= r.OutageMS) {
			t.Errorf("trial %d: new leaders after %v ms; survival %v, election %v, outage %v, longest wait %v ms",
				trial, elected, r.SurvivalMS, r.ElectMS, r.OutageMS, r.LongestWait)
		}
	}
}

func TestAWorkloadsWritesGiveTheOutage(t *testing.T) {
	for _, system := range []string{"raft", "zab"} {
		for _, r := range runFaults(t, system, 5, matched+"workload = {clients = 4, rate = 200}", leaderCrash) {
			if r.Probed || !(r.OutageMS > r.ElectMS && r.OutageMS < r.ElectMS+200) {
				t.Errorf("%s, trial %d, probed %t: outage %v, election %v", system, r.Trial, r.Probed, r.OutageMS, r.ElectMS)
			}
		}
	}
}

func TestFollowersCanBeBehindIfWritesAreSlow(t *testing.T) {
	for _, delay := range []string{"75ms", "500ms"} {
		keys := "cluster = {voters = 5, behind = 2}\nraft.election_timeout = '3s-6s'\nnetwork.delay = '" + delay + "'"
		for _, r := range runFaults(t, "raft", 5, keys, leaderCrash) {
			if r.Outcome != results.OK || !(r.ElectMS > 0) {
				t.Errorf("delay %s, trial %d is %s, with an election of %v ms", delay, r.Trial, r.Outcome, r.ElectMS)
			}
		}
	}
}

// No server notices such a short cut, but the follower lacks its writes.
func TestFollowingIncludesCatchingUp(t *testing.T) {
	const cut = `{kind = "isolate", target = "follower", for = "100ms"}`
	for _, system := range []string{"raft", "zab"} {
		for _, r := range runFaults(t, system, 10, "columns = ['follow_ms']", cut) {
			if !(r.FollowMS > 0) {
				t.Errorf("%s, trial %d: followed after %v ms", system, r.Trial, r.FollowMS)
			}
		}
	}
}
