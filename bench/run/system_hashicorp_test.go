package run_test

import (
	"strings"
	"testing"

	"raftzab/bench/run"
	"raftzab/internal/results"
)

// Two of three servers restart with empty disks, and elect a leader while the third is isolated. So they apply
// other commands than before.
func TestChecksSeeHashicorpApplyDifferentCommands(t *testing.T) {
	cell := &loadFaults(t, "hashicorp", 2, withProbes+`observe = "5s"`,
		`{at = "3s", kind = "isolate", target = "node:3"}`,
		`{at = "3s", kind = "crash", target = [1, 2], for = "100ms", empty_disk = true}`).Cells[0]
	sum, err := run.Run(t.Context(), cell, run.Options{})
	if err != nil || sum.Counts[results.Violated] != 2 {
		t.Fatalf("outcomes %v, error %v", sum.Counts, err)
	}
	if len(sum.Breaches) == 0 {
		t.Error("two trials are violated, but the summary describes no violation")
	}
	for _, v := range sum.Breaches {
		if !strings.HasPrefix(v.What, "StateMachineSafety") {
			t.Errorf("violation = %v, want one of StateMachineSafety", v)
		}
	}
}

// A server misses several snapshots' worth of entries. Later it restarts from its own snapshot, which does not
// count as an installation.
func TestALaggingServerInstallsOneSnapshot(t *testing.T) {
	const keys = withProbes + shortTimeouts + `observe = "9s"
columns = ["snapshots_installed", "level"]
cluster.absent = [3]
cluster.snapshot_entries = 300
raft.trailing = 50
zab.committed_log = 50
`
	for _, system := range []string{"raft", "zab", "hashicorp"} {
		for _, r := range runFaults(t, system, 2, keys, `{at = "4.5s", kind = "start", target = "node:3"}`, `{at = "11s", kind = "crash", target = "node:3", for = "10ms"}`) {
			if r.Installed != 1 || r.Level != 3 {
				t.Errorf("%s: %v snapshots were installed, and %v servers have caught up", system, r.Installed, r.Level)
			}
		}
	}
}

// A write is rare, so followers learn of its commit after one to two times CommitTimeout.
func TestCommitTimeoutSetsTheAgeOfStaleReads(t *testing.T) {
	const keys = `observe = "30s" # the library has no seed, and a few writes can lack a stale read
workload = {clients = 2, keys = 1, rate = 300, reads = 0.99, attach = "followers"}
raft.commit_timeout = `
	for timeout, ms := range map[string]results.Number{`"10ms"`: 10, `"200ms"`: 200} {
		if age := runFaults(t, "hashicorp", 1, keys+timeout)[0].TimeMost; !(age > ms/2 && age < 2*ms+15) {
			t.Errorf("commit_timeout = %s: the stalest read is %v ms old", timeout, age)
		}
	}
}

func TestMaxStaleBoundsTheReadsOfACutOffFollower(t *testing.T) {
	const keys = `observe = "5s"
workload = {clients = 3, keys = 1, rate = 300, reads = 0.7, stay = true}
`
	for _, system := range []string{"raft", "hashicorp"} {
		for bound, isBounded := range map[string]bool{"": false, `raft.max_stale = "200ms"`: true} {
			r := runFaults(t, system, 1, keys+bound, `{at = "3s", kind = "isolate", target = "follower"}`)[0]
			if age := r.State("t_max_ms").Low; age < 1000 != isBounded || r.ReadsFailed > 0 != isBounded {
				t.Errorf("%s with %q: the stalest read is %v ms old, and %v reads failed", system, bound, age, r.ReadsFailed)
			}
		}
	}
}
