package cli

import (
	"errors"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"raftzab/analysis"
	"raftzab/bench/live/lan"
	"raftzab/bench/run"
	"raftzab/experiments/exit"
	"raftzab/experiments/runner"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/testenv/need"
)

func TestAnIncompleteCheckIsNotPrintedAsPassed(t *testing.T) {
	rows := &analysis.Cell{ID: analysis.ID{System: "zab", Mode: "live"}}
	for _, value := range []string{results.Passed, results.Unanswered, results.TooLarge, results.Lost, ""} {
		rows.Add(&results.Trial{Safety: value, CheckedOps: 10})
	}
	spec := &run.Cell{System: "zab", Settings: settings.Settings{Workload: settings.Workload{Reads: 0.5, ReadMode: "sync"}}}
	for brief, wanted := range map[bool][]string{
		false: {"held in 1 real trial; 1 more had no client history to check; the check of 2 more was incomplete.",
			"40 operations", "writes were lost in 1 trial", "not checked: zab (sync)"},
		true: {"in 1 trial, for example in zab live: the servers did not answer", "more than 4000000 operations"},
	} {
		var out strings.Builder
		printSafety(&out, &runner.Measurement{Cells: []runner.Cell{{Spec: spec, Cell: rows}}}, brief, !brief)
		for _, want := range wanted {
			if !strings.Contains(strings.Join(strings.Fields(out.String()), " "), want) {
				t.Errorf("the output lacks %q:\n%s", want, &out)
			}
		}
	}
}

func TestOnlyASafeRunRulesOutALoss(t *testing.T) {
	for want, row := range map[string]results.Trial{
		"Held in 1 real trial. The replies were linearizable, and no write was lost.": {Safety: results.Passed},

		"SAFETY WAS VIOLATED in 1 trial. No trial passed the checks.": {Safety: "violated", Outcome: results.Violated},

		"Acknowledged writes were lost in 1 trial of a test for such losses. No trial passed the checks.": {
			Safety: results.Lost, WritesLost: 3},
	} {
		rows := &analysis.Cell{ID: analysis.ID{System: "zookeeper", Mode: "live"}}
		rows.Add(&row)
		var out strings.Builder
		printSafety(&out, &runner.Measurement{Cells: []runner.Cell{{Spec: &run.Cell{}, Cell: rows}}}, false, false)
		if got := strings.Join(strings.Fields(out.String()), " "); got != "safety: "+want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// isolatedLeader is a scenario in which clients keep reading at an isolated leader. The short timeout lets a new leader accept
// writes early in the observation, because only these make the reads stale.
const isolatedLeader = `title = "Isolated leader"
question = "Are its reads linearizable?"
seed = 1
warmup = "100ms"
observe = "1500ms"
[[run]]
mode = "live"
systems = ["raft"]
trials = 1
[cluster]
voters = 3
[network]
delay = "constant(1ms)"
[raft]
election_timeout = "150ms-300ms"
[workload]
clients = 4
rate = 200
reads = 0.5
read_mode = "readindex"
keys = 2
timeout = "200ms"
[[fault]]
at = "200ms"
kind = "isolate"
target = "leader"
`

// The test builds the command with a leader that answers ReadIndex without a quorum. The run must fail, and
// so must a second run that only keeps the stored trials.
func TestALiveRunCatchesAPlantedBug(t *testing.T) {
	need.Slow(t)
	need.Network(t, lan.Possible())
	t.Parallel()
	dir := t.TempDir()
	program, file := buildWithBug(t), filepath.Join(dir, "isolated.toml")
	writeFile(t, file, isolatedLeader)
	for _, flag := range []string{"--force", "--keep-live"} {
		text, err := exec.Command(program, "run", file, "--out", dir, flag).CombinedOutput()
		if e, ok := errors.AsType[*exec.ExitError](err); !ok || e.ExitCode() != exit.Violated {
			t.Fatalf("the run with %s ended with the error %v, want exit %d:\n%s", flag, err, exit.Violated, text)
		}
		data := load(t, filepath.Join(dir, "isolated"))
		stored := data.Run.Cells[0].Violations
		if len(stored) != 1 || !strings.HasPrefix(stored[0].What, "the replies are not linearizable") || !strings.Contains(string(text), stored[0].What) {
			t.Errorf("%s: run.json has %v; the output is\n%s", flag, stored, text)
		}
		if row := data.Trials[0]; row.Safety != "violated" || row.Outcome != results.Violated ||
			!strings.Contains(string(text), "safety: SAFETY WAS VIOLATED in 1 trial") {
			t.Errorf("%s: safety %s, outcome %s; the output is\n%s", flag, row.Safety, row.Outcome, text)
		}
	}
}
