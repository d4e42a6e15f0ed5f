package run_test

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"raftzab/bench/run"
	"raftzab/internal/results"
	"raftzab/internal/trace"
)

const (
	longTimeouts = "raft.election_timeout = '1s-2s'\n"
	steadyWrites = "observe = '1s'\nworkload = { clients = 2, rate = 100, attach = 'leader' }\n"
)

func isEmpty(x results.Number) bool { return math.IsNaN(float64(x)) }

func TestClientsAndFaultsWaitForALateLeader(t *testing.T) {
	for _, system := range []string{"raft", "etcd", "hashicorp"} {
		for _, r := range runFaults(t, system, 4, longTimeouts+steadyWrites+"limit = '3s'") { // the limit moves with the schedule
			if r.Outcome != results.OK || r.WritesFailed != 0 || r.CommitP50 > 21 || r.WarmupShort != 0 {
				t.Errorf("%s, trial %d is %s, with %v failed writes and a latency of %v ms; want none and 20 ms", system, r.Trial, r.Outcome, r.WritesFailed, r.CommitP50)
			}
		}
		for _, r := range runFaults(t, system, 4, longTimeouts+withProbes, `{at = "1s", kind = "crash", target = "node:1"}`) {
			if isEmpty(r.LeaderStayed) {
				t.Errorf("%s, trial %d: the fault found no leader", system, r.Trial)
			}
		}
	}
}

// Under loss, some faults find an election under way. They must not wait for a calmer moment.
func TestTrialsWithALeaderInTimeAreThoseOfAnExplicitWarmUp(t *testing.T) {
	const lossy, crash = "network.loss = 0.15\n", `{at = "uniform(4s, 4.1s)", kind = "crash", target = "leader"}`
	waiting, fixed := runFaults(t, "raft", 100, lossy, crash), runFaults(t, "raft", 100, lossy+"warmup = '1s'", crash)
	for _, a := range waiting {
		for _, b := range fixed {
			if a.Trial == b.Trial && fmt.Sprint(a) != fmt.Sprint(b) {
				t.Errorf("without warmup the row is\n%v\nwant\n%v", a, b)
			}
		}
	}
}

func TestWaitingForALeaderEndsAtTheLimit(t *testing.T) {
	for _, r := range runFaults(t, "raft", 2, shortTimeouts+steadyWrites+"network.delay = '400ms'\nlimit = '14s'") {
		if r.Outcome != results.Censored || r.Leader != 0 || !isEmpty(r.Throughput) {
			t.Errorf("the trial is %s, with the leader %v and the throughput %v; want censored, 0 and none", r.Outcome, r.Leader, r.Throughput)
		}
	}
}

func TestOnlyAWarmUpThatIsTooShortIsMarked(t *testing.T) {
	const lateStart = `{at = "2s", kind = "start", target = "node:2"}`
	for _, c := range []struct {
		name, keys string
		faults     []string
		want       results.Number
	}{
		{"clients too early", "warmup = '1s'\n" + steadyWrites, nil, 1},
		{"fault too early", "warmup = '1s'", []string{`{at = "1s", kind = "crash", target = "leader"}`}, 1},
		{"long enough", "warmup = '9s'\n" + steadyWrites, nil, 0},
		{"only probes are early", "warmup = '1s'\n" + withProbes, []string{crashAt20s}, 0},
		{"first election", "warmup = '1s'\nobserve = '0s'", nil, results.None},
		{"observed too early", "warmup = '1s'", nil, 1},
		{"no majority", "warmup = '1s'\ncluster.absent = [2, 3]", []string{lateStart}, results.None},
	} {
		for _, r := range runFaults(t, "raft", 3, longTimeouts+c.keys, c.faults...) {
			if fmt.Sprint(r.WarmupShort) != fmt.Sprint(c.want) || r.Outcome != results.OK {
				t.Errorf("%s: the trial is %s, and warmup_short is %v; want ok and %v", c.name, r.Outcome, r.WarmupShort, c.want)
			}
		}
	}
}

func TestTheFirstElectionCountsFromTheStartThatGivesAMajority(t *testing.T) {
	starts := []string{`{at = "5s", kind = "start", target = "node:2"}`, `{at = "7s", kind = "start", target = "node:3"}`}
	for _, system := range []string{"zab", "zookeeper", "raft", "etcd", "hashicorp"} {
		for _, r := range runFaults(t, system, 3, "cluster.absent = [2, 3]", starts...) {
			if r.Outcome != results.OK || r.Cause != 0 || !(r.ElectMS > 0 && r.ElectMS < 2000) || r.Rounds > 3 {
				t.Errorf("%s is %s after %v ms and %v rounds, counted from fault %v; want an election after fault 0", system, r.Outcome, r.ElectMS, r.Rounds, r.Cause)
			}
			if system[0] == 'z' && r.Leader != 2 {
				t.Errorf("in %s server %v leads, want 2, the greatest of the first majority", system, r.Leader)
			}
		}
	}
}

func TestEverySimulatedSystemHasTheSamePlacedLeader(t *testing.T) {
	const far = "link = [{from = [1], to = [2, 3], both = true, delay = '300ms', loss = 0.05}]\n" +
		"raft.election_timeout = '2s-4s'\nhashicorp.leader_lease_timeout = '1s'\n" // the lease must cover a round trip
	for keys, want := range map[string]string{
		"cluster.leader = 'node:2'\nwarmup = '0s'":                                       "222222",
		"cluster.leader = 'node:1'\n" + far:                                              "111111",
		"cluster.leader = 'b'\ncluster.regions = ['b', 'a', 'a']\nnetwork.delay = '5ms'": "111111",
		"cluster.leader = 'random'\ncluster.absent = [1]":                                "",
		"cluster.leader = 'a'\ncluster.regions = ['a', 'b', 'a']\nnetwork.delay = '5ms'": "",
		"cluster.leader = 'node:1'\ncluster.observers = 2\n" + far:                       "111111",
	} {
		for _, system := range []string{"raft", "zab", "etcd", "zookeeper", "hashicorp"} {
			if system == "hashicorp" && strings.Contains(keys, "observers") { // it has none
				continue
			}
			leaders := make([]byte, 6)
			for _, r := range runFaults(t, system, len(leaders), steadyWrites+keys) {
				leaders[r.Trial] = '0' + byte(r.Leader)
				if r.Outcome != results.OK || r.LeaderChanges != 0 || !isEmpty(r.ElectMS) {
					t.Errorf("%s with %q is %s, with %v changes of leader and elect_ms %v", system, keys, r.Outcome, r.LeaderChanges, r.ElectMS)
				}
			}
			if want == "" && string(leaders[1:]) != string(leaders[:5]) { // the drawn leaders differ
				want = string(leaders)
			}
			if string(leaders) != want {
				t.Errorf("%s with %q has the leaders %s, want %s", system, keys, leaders, want)
			}
		}
	}
}

// The leader applies a write before its acknowledgement, so the lag is a third too short if the leader counts as a follower.
func TestAPostponedTrialKnowsItsLeader(t *testing.T) {
	const rareWrites = "observe = '20s'\nworkload = {clients = 2, rate = 20, attach = 'leader'}\nclients.delay = '1ms'\n"
	for _, r := range runFaults(t, "raft", 8, longTimeouts+rareWrites) {
		if r.LagP5 < 4 {
			t.Errorf("trial %d: a twentieth of the lags is at most %v ms, but a commit needs 5 ms to a follower", r.Trial, r.LagP5)
		}
	}
}

func TestAPostponedTrialHasItsTimeline(t *testing.T) {
	const keys = "timeouts = 'defaults'\nobserve = '5s'\nprobe = {interval = '100ms', timeline = '500ms'}\n"
	for _, system := range []string{"etcd", "hashicorp"} {
		for _, leader := range []string{"", "cluster.leader = 'node:1'"} {
			r := runOneTrial(t, &loadFaults(t, system, 1, keys+leader, `{at = "5s", kind = "crash", target = "leader"}`).Cells[0])
			if windows := len(r.Moments) / 3; r.Breaches != nil || windows != 18 {
				t.Errorf("%s with %q has %d windows and the violations %v, want 18 and none", system, leader, windows, r.Breaches)
			}
		}
	}
}

const farObserver = exactDelays + "zab.init_limit = 10\ncpu.costs = 'given'\n" +
	matched + "cluster.observers = 1\nlink = [{from = [4], to = [1, 2, 3], both = true, delay = '250ms'}]\n"

func TestATrialBeginsWithoutAServerThatCannotJoin(t *testing.T) {
	const writer = "observe = '1s'\nworkload = {clients = 1, attach = 'leader', timeout = '1s'}\n"
	for _, keys := range []string{"", "limit = '7100ms'", "cluster.leader = 'node:1'"} {
		r := runFaults(t, "zab", 1, farObserver+writer+keys)[0]
		if r.Outcome != results.OK || r.LateServers != "4" || !(math.Abs(float64(r.Throughput)-50) <= 1) {
			t.Errorf("with %q the trial is %s, with %v writes per second and the late servers %q; want 50 and 4",
				keys, r.Outcome, r.Throughput, r.LateServers)
		}
	}
}

func TestTheStartDependsNeitherOnLimitNorOnObserve(t *testing.T) {
	const lossy = "cluster.observers = 8\nnetwork.loss = 0.2\ntimeouts = 'matched'\n"
	for _, c := range []struct{ system, keys string }{
		{"zab", farObserver}, {"zab", farObserver + "cluster.leader = 'node:1'\n"},
		{"zab", lossy}, {"raft", lossy}, {"raft", longTimeouts + "cluster.leader = 'node:1'\n"},
	} {
		for trial := range 3 {
			var starts []string
			for _, length := range []string{"limit = '20s'", "limit = '3333ms'", "observe = '70ms'", "observe = '3s'"} {
				cell := &loadFaults(t, c.system, 1, c.keys+length, `{at = "2s", kind = "crash", target = "node:2"}`).Cells[0]
				var crashedAt run.Time
				row, _, _, err := run.Replay(cell, trial, func(e *trace.Event) {
					if e.Kind == trace.Stop {
						crashedAt = e.At
					}
				})
				if err != nil || crashedAt == 0 {
					t.Errorf("%s with %q, trial %d has no fault; error %v", c.system, c.keys+length, trial, err)
				}
				starts = append(starts, fmt.Sprint(crashedAt, " without ", row.LateServers))
			}
			if len(slices.Compact(slices.Clone(starts))) > 1 {
				t.Errorf("%s with %q, trial %d has its fault at %q, want the same time", c.system, c.keys, trial, starts)
			}
		}
	}
}

func TestProbesWithoutAFaultMeasureTheFirstWrite(t *testing.T) {
	for _, system := range []string{"raft", "zab"} {
		if r := runFaults(t, system, 1, withProbes)[0]; r.Outcome != results.OK || isEmpty(r.OutageMS) {
			t.Errorf("%s is %s, and outage_ms is %v; want ok and a value", system, r.Outcome, r.OutageMS)
		}
	}
}
