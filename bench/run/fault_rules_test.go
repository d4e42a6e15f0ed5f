package run_test

import (
	"cmp"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"raftzab/bench/run"
	"raftzab/experiments"
	"raftzab/internal/results"
	"raftzab/internal/testenv/need"
)

// This file tests the rules of docs/reference/faults.md on whole scenarios.

const (
	crashAt20s  = `{at = "20s", kind = "crash", target = "leader"}`
	shortPauses = `{at = "2s", kind = "stall", for = "40s", down = "10ms", up = "exponential(3s)"}`
	withProbes  = "probe.interval = \"10ms\"\n"

	noProbes      = "probe.interval = '0s'\n"
	untilElected  = "await_recovery = false\n"
	shortTimeouts = "raft.election_timeout = '150ms-300ms'\n"
	exactDelays   = "network.delay = '5ms'\nclients.near = false\n"
)

// loadFaults loads a scenario with the given top-level keys and faults.
func loadFaults(t *testing.T, system string, trials int, keys string, faults ...string) *experiments.Scenario {
	t.Helper()
	file := filepath.Join(t.TempDir(), "x.toml")
	text := fmt.Sprintf("title = 't'\nquestion = 'q'\nseed = 1\n%s\nfault = [%s]\n[[run]]\nmode = 'sim'\nsystems = [%q]\ntrials = %d\n",
		keys, strings.Join(faults, ",\n"), system, trials)
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	found, err := experiments.Load([]string{file}, experiments.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return found[0]
}

// runFaults runs such a scenario, and returns the row of each trial.
func runFaults(t *testing.T, system string, trials int, keys string, faults ...string) (rows []results.Trial) {
	t.Helper()
	return runCell(t, &loadFaults(t, system, trials, keys, faults...).Cells[0])
}

func runCell(t *testing.T, cell *run.Cell) (rows []results.Trial) {
	t.Helper()
	system, faults, trials := cell.System, cell.Settings.Faults, cell.Trials
	sum, err := run.Run(t.Context(), cell, run.Options{Ended: func(_ int, r *run.TrialResult) { rows = append(rows, r.Rows...) }})
	if err != nil || len(sum.Breaches) > 0 {
		t.Fatalf("%s with the faults %+v: error %v, violations %v, want neither", system, faults, err, sum.Breaches)
	}
	if len(rows) != trials {
		t.Fatalf("%s with the faults %+v: %d trials ended, want %d", system, faults, len(rows), trials)
	}
	slices.SortFunc(rows, func(a, b results.Trial) int { return a.Trial - b.Trial })
	return rows
}

// runOneTrial returns all rows of a cell with one trial.
func runOneTrial(t *testing.T, cell *run.Cell) (result *run.TrialResult) {
	t.Helper()
	if _, err := run.Run(t.Context(), cell, run.Options{Ended: func(_ int, r *run.TrialResult) { result = r }}); err != nil {
		t.Fatal(err)
	}
	return result
}

func medianFailover(rows []results.Trial) float64 {
	var times []float64
	for _, r := range rows {
		times = append(times, float64(r.ElectMS))
	}
	slices.Sort(times)
	return times[len(times)/2]
}

func TestHarmlessFaultsBeforeACrashLeaveTheFailoverAsItIs(t *testing.T) {
	need.Slow(t)
	const keys = shortTimeouts + noProbes + untilElected
	for _, system := range []string{"raft", "zab", "etcd"} {
		want := medianFailover(runFaults(t, system, 100, keys, crashAt20s))
		for _, harmless := range []string{
			shortPauses,
			`{at = "2s", kind = "pause", target = "leader", for = "20ms"}`,
			`{at = "2s", kind = "isolate", target = "leader", for = "1ms"}`,
			`{at = "2s", kind = "flap", from = "leader", to = "follower", for = "5s", down = "2ms", up = "1s"}`,
			`{at = "2s", kind = "link", from = "leader", delay = "6ms"}`,
			`{at = "2s", kind = "disk", target = "leader", fsync = "1ms", for = "1s"}`,
		} {
			rows := runFaults(t, system, 100, keys, harmless, crashAt20s)
			if got := medianFailover(rows); !(math.Abs(got-want) < 0.15*want) {
				t.Errorf("%s with %s: the median is %v ms, want about %v", system, harmless, got, want)
			}
			if i := slices.IndexFunc(rows, func(r results.Trial) bool { return r.Cause != 1 || r.ElectMS > 2000 }); i >= 0 {
				t.Errorf("%s with %s: trial %d takes %v ms from fault %v", system, harmless, i, rows[i].ElectMS, rows[i].Cause)
			}
		}
	}
}

func TestTheFailoverCountsFromTheFaultThatEndedTheLeadership(t *testing.T) {
	const earlyCrash = `{at = "2s", kind = "crash", target = "leader", for = "1s"}`
	for _, c := range []struct {
		name, system, keys string
		faults             []string
		cause              results.Number
	}{
		{"a failed disk", "zab", "disk.fsync = \"1ms\"\n" + withProbes, []string{`{at = "2s", kind = "disk", target = "leader", fail = true}`}, 0},
		{"a failed disk without clients", "raft", "", []string{`{at = "2s", kind = "disk", target = "leader", fail = true}`}, 0},
		{"heavy loss", "raft", "", []string{`{at = "2s", kind = "link", from = "leader", loss = 0.9}`}, 0},
		{"long delay", "etcd", "", []string{`{at = "2s", kind = "link", from = "leader", delay = "1s"}`}, 0},
		{"a hand-over alone", "raft", "", []string{`{at = "2s", kind = "transfer", target = "follower"}`}, 0},
		{"a hand-over before a crash", "raft", "", []string{`{at = "2s", kind = "transfer", target = "follower"}`, crashAt20s}, 1},
		{"long pauses before a crash", "raft", "", []string{`{at = "2s", kind = "stall", for = "10s", down = "500ms", up = "exponential(3s)"}`, crashAt20s}, 1},
		{"two crashes", "zab", "", []string{earlyCrash, crashAt20s}, 0},
		{"the chosen crash", "zab", "", []string{earlyCrash, `{at = "20s", kind = "crash", target = "leader", measure = true}`}, 1},
	} {
		for _, r := range runFaults(t, c.system, 20, shortTimeouts+untilElected+cmp.Or(c.keys, noProbes), c.faults...) {
			if r.Outcome != results.OK || r.Cause != c.cause || !(r.ElectMS < 3000) || r.LeaderStayed != 0 {
				t.Errorf("%s: trial %d is %s after %v ms from fault %v, and leader_stayed is %v", c.name, r.Trial, r.Outcome, r.ElectMS, r.Cause, r.LeaderStayed)
			}
		}
	}
}

func TestATrialInWhichTheLeaderStaysIsNotCensored(t *testing.T) {
	for _, system := range []string{"raft", "zab", "etcd"} {
		for _, r := range runFaults(t, system, 10, withProbes, `{at = "2s", kind = "pause", target = "leader", for = "50ms"}`) {
			if r.Outcome != results.OK || r.LeaderStayed != 1 || r.ElectMS >= 0 || !(math.Abs(float64(r.OutageMS)-65) <= 10) {
				t.Errorf("%s: %s, leader_stayed %v, elect_ms %v, outage_ms %v", system, r.Outcome, r.LeaderStayed, r.ElectMS, r.OutageMS)
			}
		}
	}
	for _, r := range runFaults(t, "zab", 3, withProbes, `{at = "2s", kind = "pause", target = "leader", for = "130ms"}`, `{at = "2.01s", kind = "pause", target = "leader", for = "10ms"}`) {
		if !(r.OutageMS > 130) {
			t.Errorf("after two pauses, outage_ms is %v", r.OutageMS)
		}
	}
	for _, r := range runFaults(t, "raft", 3, `limit = "5s"`, `{at = "2s", kind = "crash", target = [1, 2, 3]}`) {
		if r.Outcome != results.Censored || r.LeaderStayed == 1 {
			t.Errorf("without any server the trial is %s, and leader_stayed is %v", r.Outcome, r.LeaderStayed)
		}
	}
}

func TestAShortFaultDoesNotEndALongOne(t *testing.T) {
	const long = `{at = "5s", kind = %q, target = "leader", for = "20s"}`
	const keys = "zab.tick = '2s'\nobserve = '30s'\nprobe.interval = '100ms'"
	for kind, short := range map[string]string{
		"pause":     `{at = "2s", kind = "stall", for = "28s", down = "10ms", up = "exponential(1s)"}`,
		"isolate":   `{at = "6s", kind = "partition", groups = [[1], [2, 3]], for = "10ms"}`,
		"power-off": `{at = "2s", kind = "stall", for = "28s", down = "10ms", up = "exponential(1s)"}`,
	} {
		for _, r := range runFaults(t, "zab", 10, keys, short, fmt.Sprintf(long, kind)) {
			if !(r.LeaderChanges >= 1) || !(r.DownMS > 5000) {
				t.Errorf("%s: trial %d has %v leader changes, and %v ms without service", kind, r.Trial, r.LeaderChanges, r.DownMS)
			}
		}
	}
}

func TestFaultsWithoutEffectAreListed(t *testing.T) {
	for _, c := range []struct {
		faults []string
		want   string
	}{
		{[]string{`{at = "2s", kind = "cut", from = "follower", to = "follower", both = true}`}, ""},
		{[]string{`{at = "2s", kind = "cut", from = "random", to = "random"}`}, ""},
		{[]string{`{at = "2s", kind = "isolate", target = "node:1"}`, `{at = "2.1s", kind = "cut", from = "node:1", to = "node:2", for = "10ms"}`}, "1"},
		{[]string{`{at = "2s", kind = "crash", target = [1, 2, 3]}`, `{at = "2.9s", kind = "crash", target = "leader"}`}, "1"},
	} {
		for _, r := range runFaults(t, "raft", 20, "observe = \"1s\"\n"+withProbes, c.faults...) {
			if r.IdleFaults != c.want {
				t.Errorf("%v: trial %d lists %q, want %q", c.faults, r.Trial, r.IdleFaults, c.want)
			}
		}
	}
}

func TestASlowClusterIsAvailable(t *testing.T) {
	for _, slow := range []string{`disk.fsync = "50ms"`, `network.delay = "100ms"`} {
		keys := slow + "\nwarmup = \"5s\"\nobserve = \"20s\"\nraft = {election_timeout = \"1s-2s\", heartbeat = \"100ms\"}\nprobe.interval = \"20ms\""
		for _, system := range []string{"raft", "zab", "etcd"} {
			if r := runFaults(t, system, 1, keys)[0]; !(r.Up > 0.999) {
				t.Errorf("%s with %s: up is %v", system, slow, r.Up)
			}
		}
	}
}

func TestAnElectionThatTakesNoTimeIsNotCensored(t *testing.T) {
	const text = `title = "t"
question = "q"
seed = 1
cluster.voters = 1
zab.finalize_early = true
run = [{mode = "sim", systems = ["zab"], trials = 1}]`
	s, err := experiments.LoadText("x.toml", []byte(text), experiments.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if sum, err := run.Run(t.Context(), &s.Cells[0], run.Options{}); err != nil || sum.Counts[results.OK] != 1 {
		t.Errorf("outcomes = %v (error %v), want 1 ok", sum.Counts, err)
	}
}
