package run_test

import (
	"math"
	"testing"
	"time"

	"raftzab/bench/run"
	"raftzab/internal/results"
	"raftzab/internal/trace"
)

// This file tests when a trial with await_recovery ends, and which of its probes write.

// replayFirst returns the row of a cell's first trial, and its events.
func replayFirst(t *testing.T, cell *run.Cell) (row results.Trial, events []trace.Event) {
	t.Helper()
	row, _, violation, err := run.Replay(cell, 0, func(e *trace.Event) { events = append(events, *e) })
	if err != nil || violation != nil {
		t.Fatalf("%s: error %v, violation %v, want neither", cell, err, violation)
	}
	return row, events
}

func TestATrialEndsWithItsStory(t *testing.T) {
	for _, c := range []struct {
		fault       string
		least, most time.Duration
		outcome     string
	}{
		{`{at = "2s", kind = "crash", target = "leader", for = "3s"}`, 5200 * time.Millisecond, 6 * time.Second, "ok"},
		{`{at = "2s", kind = "crash", target = "follower"}`, 2200 * time.Millisecond, 3 * time.Second, "ok"},
		{`{at = "2s", kind = "isolate", target = "leader", for = "2s"}`, 4200 * time.Millisecond, 7 * time.Second, "ok"},
		{`{at = "2s", kind = "power-off", target = "majority"}`, 2800 * time.Millisecond, 3300 * time.Millisecond, "censored"},
	} {
		for _, system := range []string{"raft", "zab"} {
			row, events := replayFirst(t, &loadFaults(t, system, 1, matched, c.fault).Cells[0])
			if end := time.Duration(events[len(events)-1].At); end < c.least || end > c.most || string(row.Outcome) != c.outcome {
				t.Errorf("%s with %s is %s at %v, want %s between %v and %v", system, c.fault, row.Outcome, end, c.outcome, c.least, c.most)
			}
		}
	}
}

// The failover is measured early. The follower returns long after the repair, when TCP retransmits, and deposes the next leader.
const lateReturn = `{at = "2s", kind = "crash", target = "leader", for = "500ms"},
	{at = "3s", kind = "isolate", target = "follower", for = "2s"}`

func TestTheLongestWaitOfAStoryIsThatOfALongerTrial(t *testing.T) {
	for _, fault := range []string{lateReturn, `{at = "2s", kind = "pause", target = "leader", for = "1s"}`} {
		for _, r := range runFaults(t, "raft", 5, "", fault) {
			longer, _, _, err := run.Replay(&loadFaults(t, "raft", 5, "observe = '10s'", fault).Cells[0], r.Trial, nil)
			if err != nil || r.LongestWait != longer.LongestWait || !(r.LongestWait > 100) {
				t.Errorf("%s, trial %d: the longest wait is %v, but later %v (error %v)", fault, r.Trial, r.State("longest_wait_ms"), longer.LongestWait, err)
			}
		}
	}
}

func TestALimitBeforeTheEndOfTheStoryLeavesOnlyTheLongestWaitOpen(t *testing.T) {
	r := runFaults(t, "raft", 1, "limit = '4.1s'", `{at = "2s", kind = "crash", target = "leader", for = "2s"}`)[0]
	if wait := r.State("longest_wait_ms"); r.Outcome != results.OK || !(r.OutageMS > 0) || !math.IsInf(wait.High, 1) {
		t.Errorf("the trial is %s, with the outage %v and the longest wait %v; want ok, a value and a bound", r.Outcome, r.OutageMS, wait)
	}
}

func TestHashicorpTrialsAwaitTheirRecovery(t *testing.T) {
	const fault = `{at = "2s", kind = "power-off", target = "leader", for = "2s"}`
	if r := runFaults(t, "hashicorp", 1, shortTimeouts, fault)[0]; r.Outcome != results.OK || !(r.LongestWait > 100) {
		t.Errorf("the trial is %s, with the longest wait %v; want ok and an exact value", r.Outcome, r.State("longest_wait_ms"))
	}
	const clients = "observe = '2s'\nworkload = {clients = 3, rate = 100, reads = 1}"
	if r := runFaults(t, "hashicorp", 1, shortTimeouts+clients, fault)[0]; r.Outcome != results.OK || !(r.ReadsFailed < 15) {
		t.Errorf("the trial is %s, and %v reads fail; want ok, and only those of the first 100 ms", r.Outcome, r.ReadsFailed)
	}
}

func TestOnlyTheProbeOfAWorkingLeaderWrites(t *testing.T) {
	for keys, want := range map[string]int{"": 1, "probe.leader_only = false": 3} {
		const fault = `{at = "2s", kind = "power-off", target = "leader", for = "1s"}`
		_, events := replayFirst(t, &loadFaults(t, "zab", 1, probing+keys, fault).Cells[0])
		writers := func(from, to time.Duration) int {
			servers := map[run.NodeID]bool{}
			for _, e := range events {
				if at := time.Duration(e.At); e.Kind == trace.Request && from < at && at < to {
					servers[e.Node] = true
				}
			}
			return len(servers)
		}
		if before, during := writers(0, 2*time.Second), writers(2010*time.Millisecond, 2100*time.Millisecond); before != want || during < 2 {
			t.Errorf("with %q, %d servers get writes before the fault and %d after it, want %d and both survivors", keys, before, during, want)
		}
	}
}

// The fault comes at the end of the warm-up, when the probes begin.
func TestAHealthyClusterHasNoDowntime(t *testing.T) {
	for _, system := range []string{"raft", "zab"} {
		for _, r := range runFaults(t, system, 40, probing+"observe = '300ms'", `{at = "1s", kind = "crash", target = "follower"}`) {
			if r.DownMS != 0 || r.Up != 1 {
				t.Errorf("%s, trial %d is down for %v ms", system, r.Trial, r.DownMS)
			}
		}
	}
}
