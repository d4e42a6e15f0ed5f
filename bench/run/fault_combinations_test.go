package run_test

import (
	"math"
	"testing"

	"raftzab/internal/results"
)

// These are short forms of scenarios in which package tests/generated has found a wrong result.
func TestCombinationsOfFaultsAndKeys(t *testing.T) {
	const blink = `{at = "2s", kind = "pause", target = "leader", for = "1ms"}`
	causedBy := func(n results.Number) func(*results.Trial) bool {
		return func(r *results.Trial) bool { return r.Cause == n && r.ElectMS < 2000 }
	}
	idle := func(numbers string) func(*results.Trial) bool {
		return func(r *results.Trial) bool { return r.IdleFaults == numbers }
	}
	for _, c := range []struct {
		name, system, keys string
		faults             []string
		holds              func(*results.Trial) bool
	}{
		{"a request and probes", "raft", withProbes + "observe = \"1s\"\nrequest = [{at = \"2s\", to = \"leader\", write = 1}]", []string{blink}, idle("")},
		{"a request and a failed disk", "raft", "observe = \"2s\"\nrequest = [{at = \"2s\", to = \"leader\", write = 1}]", []string{`{at = "2s", kind = "disk", target = "follower", fail = true}`}, idle("")},
		{"each read starts at the leader", "raft", "observe = \"1s\"\nworkload = {clients = 1, reads = 0.5, read_mode = \"leader\", find_leader = \"each\"}",
			[]string{blink}, func(r *results.Trial) bool { return r.Reads > 0 }},
		{"a phase and an observer", "raft", "cluster.observers = 1", []string{`{at = "2s", kind = "crash", target = "leader", phase = "heartbeat"}`}, causedBy(0)},
		{"a phase after another fault", "raft", "", []string{blink, `{at = "3s", kind = "crash", target = "leader", phase = "heartbeat"}`}, causedBy(1)},
		{"a hand-over soon after a harmless fault", "raft", "", []string{blink, `{at = "2.2s", kind = "transfer", target = "follower"}`}, causedBy(1)},
		{"a hand-over to a random server", "raft", "cluster.observers = 2", []string{`{at = "2s", kind = "transfer", target = "random"}`}, causedBy(0)},
		{"a second partition of another leader", "raft", shortTimeouts, []string{
			`{at = "2s", kind = "partition", target = "leader", groups = [[1], [2, 3]], for = "2s"}`,
			`{at = "9s", kind = "partition", target = "leader", groups = [[1], [2, 3]], measure = true}`}, causedBy(1)},
		{"a crash after the recovery", "raft", `columns = ["follow_ms"]`, []string{`{at = "2s", kind = "crash", target = "follower", for = "1s"}`, crashAt20s}, causedBy(1)},
		{"a crash after a failed fsync", "raft", "", []string{`{at = "2s", kind = "disk", target = "node:1", fail = true}`,
			`{at = "2.05s", kind = "crash", target = "node:1", for = "1ms"}`}, idle("1")},
		{"a leader whose disk fails", "raft", "", []string{`{at = "2s", kind = "disk", target = "leader", fail = true}`}, causedBy(0)},
		{"a flap that waits for a leader", "raft", "warmup = \"0s\"", []string{`{at = "0s", kind = "flap", target = "leader", for = "100ms", down = "1ms", up = "1s"}`}, idle("")},
		{"a heal of the second direction", "zab", "zab.tick = \"50ms\"", []string{`{at = "2s", kind = "cut", from = "node:1", to = "leader"}`,
			`{at = "3s", kind = "crash", target = "leader", ready = true}`, `{at = "4s", kind = "heal", from = "leader", both = true}`}, causedBy(1)},
		{"a long outage after a short one", "zab", withProbes, []string{blink, `{at = "3s", kind = "pause", target = "leader", for = "1s"}`},
			func(r *results.Trial) bool { return r.LeaderStayed == 1 && r.OutageMS > 1000 }},
		{"a leader that another fault has paused", "raft", "observe = \"3s\"", []string{`{at = "2s", kind = "clock", target = "leader", skew = "1ms", measure = true}`,
			`{at = "3s", kind = "pause", target = [1, 2, 3]}`}, func(r *results.Trial) bool { return math.IsNaN(float64(r.LeaderStayed)) }},
		{"a system that is closed before its row is made", "hashicorp", "", []string{`{at = "2s", kind = "crash", target = "follower"}`},
			func(r *results.Trial) bool { return r.LeaderStayed == 1 }},
	} {
		t.Run(c.name, func(t *testing.T) {
			for _, r := range runFaults(t, c.system, 10, c.keys, c.faults...) {
				if r.Outcome != results.OK || !c.holds(&r) {
					t.Errorf("trial %d is %s: elect_ms %v, outage_ms %v, cause %v, leader_stayed %v, idle_faults %q", r.Trial, r.Outcome, r.ElectMS, r.OutageMS, r.Cause, r.LeaderStayed, r.IdleFaults)
				}
			}
		})
	}
}
