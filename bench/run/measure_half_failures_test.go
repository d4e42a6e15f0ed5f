package run_test

import (
	"slices"
	"testing"

	"raftzab/bench/run"
	"raftzab/internal/results"
	"raftzab/internal/trace"
)

const (
	matched = shortTimeouts + "timeouts = 'matched'\n"
	probing = matched + "probe.interval = '10ms'\n"
	bridge  = `{at = "2s", kind = "partition", target = "leader", groups = [[1, 2], [2, 3]]}`
	crash   = `{at = "uniform(2s, 3s)", kind = "crash", target = "leader"}`
)

// The leader acknowledges further writes, until the server that it cannot reach deposes it.
func TestTheLongestWaitSeesALeaderThatFallsLate(t *testing.T) {
	for _, r := range runFaults(t, "raft", 5, probing+"observe = '3s'", bridge) {
		if wait := r.State("longest_wait_ms"); !(r.SurvivalMS > 40 && r.OutageMS > 150 && wait.Low > 150) {
			t.Errorf("Raft's leader survives for %v ms, with an outage of %v ms and the longest wait %v", r.SurvivalMS, r.OutageMS, wait)
		}
	}
	for _, r := range runFaults(t, "zab", 5, probing+"observe = '3s'", bridge) {
		if !(r.LongestWait < 50) {
			t.Errorf("Zab keeps its leader, but has the longest wait %v", r.State("longest_wait_ms"))
		}
	}
}

func TestAtTheFirstNewLeaderOnlyTheLeadersDeathGivesAnExactWait(t *testing.T) {
	for fault, isExact := range map[string]bool{
		crash: true,
		`{at = "2s", kind = "power-off", target = "leader"}`:         true,
		`{at = "2s", kind = "crash", target = "leader", for = "9s"}`: false,
		`{at = "2s", kind = "crash", target = "follower"}`:           false,
		`{at = "2s", kind = "isolate", target = "leader"}`:           false,
		bridge: false,
	} {
		r := runFaults(t, "raft", 1, probing+untilElected, fault)[0]
		if wait := r.State("longest_wait_ms"); (wait.Low == wait.High) != isExact || isExact && r.LongestWait != r.OutageMS {
			t.Errorf("%s: the longest wait is %v, and the outage %v", fault, wait, r.OutageMS)
		}
	}
}

func TestAnOutageToTheEndLeavesOnlyTheLongestWaitOpen(t *testing.T) {
	r := runFaults(t, "raft", 1, probing+"observe = '2s'", `{at = "2s", kind = "power-off", target = "majority"}`)[0]
	if down, wait := r.State("down_ms"), r.State("longest_wait_ms"); down.Low != down.High || wait.Low != 2000 || wait.High == 2000 {
		t.Errorf("down_ms is %v and longest_wait_ms is %v, want an exact time and a bound", down, wait)
	}
}

func TestTermsThatAServerSpentAloneAreNoRounds(t *testing.T) {
	for _, r := range runFaults(t, "raft", 10, matched+noProbes, `{at = "2s", kind = "isolate", target = "follower", for = "5s"}`) {
		if !(r.Rounds <= 3 && r.SplitRounds < r.Rounds) {
			t.Errorf("%v rounds, and %v without a winner", r.Rounds, r.SplitRounds)
		}
	}
	first := runFaults(t, "hashicorp", 10, "network.delay = '1ms'")
	if !slices.ContainsFunc(first, func(r results.Trial) bool { return r.Rounds == 1 }) {
		t.Error("hashicorp/raft starts in term 1, which counts as a round of its first election")
	}
}

// The follower whose log is behind times out first in half of the trials. In hashicorp/raft, the first pre-vote almost always
// fails, because the other follower still has a leader.
func TestFailedPreVotesAreCounted(t *testing.T) {
	for system, keys := range map[string]string{"raft": "cluster.behind = 1", "etcd": "cluster.behind = 1", "hashicorp": ""} {
		rows := runFaults(t, system, 20, keys+"\nraft.prevote = true", crash)
		if !slices.ContainsFunc(rows, func(r results.Trial) bool { return r.FailedPreVotes == 1 && r.Rounds == 1 }) {
			t.Errorf("%s never has one failed pre-vote", system)
		}
		if r := runFaults(t, system, 1, keys+"\nraft.prevote = false", crash)[0]; r.FailedPreVotes != 0 {
			t.Errorf("%s has %v failed pre-votes without PreVote", system, r.FailedPreVotes)
		}
	}
}

func TestAWorkloadCanCountFromTheFault(t *testing.T) {
	const keys = exactDelays + "cpu.costs = 'given'\nobserve = '1s'\n" +
		"workload = {clients = 2, rate = 100, arrivals = 'constant', attach = 'leader', from = "
	const slow = `{at = "4s", kind = "link", from = "leader", delay = "30ms"}`
	all, late := runFaults(t, "raft", 1, keys+"'warmup'}", slow)[0], runFaults(t, "raft", 1, keys+"'fault'}", slow)[0]
	if all.Writes != 400 || !(all.CommitP50 < 21) || late.Writes != 100 || !(late.CommitP50 > 44) || !(late.Throughput > 95) {
		t.Errorf("%v writes of %v ms in all; from the fault, %v writes of %v ms, and %v per second",
			all.Writes, all.CommitP50, late.Writes, late.CommitP50, late.Throughput)
	}
}

func TestATraceHasTheChangesOfTheMembers(t *testing.T) {
	cell := &loadFaults(t, "raft", 1, "conditions = 'given'", change("remove", "node:2", "")).Cells[0]
	var faults []string
	_, _, _, err := run.Replay(cell, 0, func(e *trace.Event) {
		if e.Kind == trace.Fault {
			faults = append(faults, e.Text)
		}
	})
	if err != nil || !slices.Equal(faults, []string{"remove [2]"}) {
		t.Errorf("the faults are %q, and the error is %v", faults, err)
	}
}
