//go:build linux

package cli

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"raftzab/internal/exit"
)

func TestAFullDiskStopsTheRunWithOneMessageAndKeepsFinishedTrials(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds")
	}
	out, run := t.TempDir(), newProcess(t, "run", filepath.Join(root(t), "experiments", "election-latency.toml"), "--mode", "sim", "--case", "crash", "--systems", "raft", "--trials", "5000")
	run.Args = append(run.Args, "--out", out)
	full := exec.CommandContext(t.Context(), "sh", append([]string{"-c", `ulimit -f 400; exec "$@"`, "sh"}, run.Args...)...) // no file may grow over 200 kB
	full.Env = run.Env
	said, err := full.CombinedOutput()
	if err == nil || strings.Count(string(said), "file too large") != 1 || !strings.Contains(string(said), "run the same command again") {
		t.Fatalf("%v; the output should have one message:\n%.2000s", err, said)
	}
	said, err = run.CombinedOutput()
	if err != nil || !strings.Contains(string(said), "continuing an interrupted run") {
		t.Fatalf("%v; the second run should continue the first:\n%.2000s", err, said)
	}
}

func TestAWorkloadThatDoesNotFitIntoMemoryIsRefused(t *testing.T) {
	scenario := filepath.Join(root(t), "experiments", "throughput-over-time.toml")
	code, _, errs := raftzab("check", scenario, "--mode", "sim", "--set", "workload.rate=1e6", "--set", "observe=10h", "--set", "limit=11h")
	if code != exit.Environment || !strings.Contains(errs, "of memory") || !strings.Contains(errs, "reduce workload.rate") {
		t.Errorf("exit %d: %s", code, errs)
	}
}

func TestTheLimitOfAddressSpaceCountsAsMemory(t *testing.T) {
	check := newProcess(t, "check", "experiments/throughput-over-time.toml", "--mode", "sim", "--set", "workload.rate=1e5", "--set", "observe=60s", "--set", "limit=2m")
	limited := exec.CommandContext(t.Context(), "sh", append([]string{"-c", `ulimit -v 4000000; exec "$@"`, "sh"}, check.Args...)...)
	limited.Env, limited.Dir = check.Env, check.Dir
	said, err := limited.CombinedOutput()
	if limited.ProcessState.ExitCode() != exit.Environment || !strings.Contains(string(said), "of memory") {
		t.Errorf("%v:\n%.2000s", err, said)
	}
}
