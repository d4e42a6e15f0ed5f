package cli

import (
	"bytes"
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"raftzab/experiments/exit"
	"raftzab/experiments/runner"
	"raftzab/internal/testenv/need"
)

func checkSameFiles(t *testing.T, got, want map[string]string) {
	t.Helper()
	for name := range want {
		if got[name] != want[name] {
			t.Errorf("%s is another one, or not there", name)
		}
	}
	for name := range got {
		if _, ok := want[name]; !ok {
			t.Errorf("there is %s", name)
		}
	}
}

// A stopper is a replacement for stderr that cancels a run after a number of cells have been logged.
type stopper struct {
	after atomic.Int32
	stop  context.CancelFunc
}

func (s *stopper) Write(text []byte) (int, error) {
	if bytes.Contains(text, []byte(" rows in ")) && s.after.Add(-1) == 0 {
		s.stop()
	}
	return len(text), nil
}

// busyScenario is smallScenario with a claim and with clients. The clients make the run write all kinds of
// data files.
var busyScenario = "observe = \"400ms\"\nclaims = [\"R3\"]\n" + strings.Replace(smallScenario, "trials = 3", "trials = 40", 1) + `[workload]
clients = 3
reads = 0.5
window = "100ms"
[[verdict]]
claim = "R3"
says = "Reads are answered."
n = 3
each = ["case"]
holds = "median(raft.reads) > 10 && median(raft.by_role.read_p50_ms) > 0"
[[figure]]
name = "rate"
mark = "rate"
where = 'system == "zab" && case == "crash"'
[[figure]]
name = "reads"
mark = "table"
measures = ["median(read_p50_ms)", "mean(stale)", "mean(up)"]
`

// tableOnly replaces the default figures of a scenario by a table, which is much faster to draw.
const tableOnly = "[[figure]]\nname = \"table\"\nmark = \"table\"\nmeasures = [\"median(elect_ms)\"]\n"

func TestResumedRunEqualsUninterruptedRun(t *testing.T) {
	need.Slow(t)
	writeSmallFile(t, busyScenario)
	args := []string{"run", "small.toml", "--jobs", "2", "--out"}
	mustRun(t, append(args, "whole")...)
	want := filesIn(t, "whole")
	rng := rand.New(rand.NewPCG(1, 1))
	journal := filepath.Join("parts", "small", "journal.jsonl")
	for range 3 {
		os.RemoveAll("parts")
		taken := 0
		for _, interrupted := range []bool{true, true, false} {
			ctx, stop := context.WithCancel(t.Context())
			if interrupted {
				go onJournalGrowth(ctx, journal, 1000+rng.Int64N(40_000), stop)
			}
			var out, errs bytes.Buffer
			code := execute(ctx, append(args, "parts"), &out, &errs)
			stop()
			if strings.Contains(errs.String(), "continuing an interrupted run") {
				taken++
			}
			if interrupted != (code == exit.Interrupted) || !interrupted && code != exit.OK {
				t.Fatalf("exit %d\n%s", code, errs.String())
			}
		}
		if taken != 2 {
			t.Errorf("taken over %d times", taken)
		}
		checkSameFiles(t, filesIn(t, "parts"), want)
		if d := load(t, filepath.Join("parts", "small")); len(d.Run.Resumed) != 1 {
			t.Errorf("run.json says that it went on %v", d.Run.Resumed)
		}
	}
}

// onJournalGrowth calls a function when the journal has grown by the given number of bytes.
func onJournalGrowth(ctx context.Context, journal string, by int64, what func()) {
	size := func() int64 {
		if info, err := os.Stat(journal); err == nil {
			return info.Size()
		}
		return 0
	}
	for by += size(); ctx.Err() == nil; time.Sleep(time.Millisecond) {
		if size() > by {
			what()
			return
		}
	}
}

// Real processes get Ctrl-C twice and then kill -9, at random moments.
func TestAKilledRunResumesAndGivesTheSameFiles(t *testing.T) {
	need.Slow(t)
	t.Parallel()
	dir := t.TempDir()
	args := []string{"run", "experiments/election-latency.toml", "--systems", "raft,zab,etcd", "--mode", "sim", "--trials", "150", "--out"}
	run := func(out string, by int64, how syscall.Signal) (said string) {
		cmd := newProcess(t, append(slices.Clone(args), filepath.Join(dir, out))...)
		var errs bytes.Buffer
		cmd.Stderr = &errs
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		if how != 0 {
			go onJournalGrowth(ctx, filepath.Join(dir, out, "election-latency", "journal.jsonl"), by, func() { cmd.Process.Signal(how) })
		}
		cmd.Wait()
		return errs.String()
	}
	run("whole", 0, 0)
	rng := rand.New(rand.NewPCG(2, 2))
	taken := 0
	for _, how := range []syscall.Signal{syscall.SIGINT, syscall.SIGKILL, syscall.SIGKILL, syscall.SIGINT, 0} {
		if said := run("parts", 5_000+rng.Int64N(40_000), how); strings.Contains(said, "continuing an interrupted run") {
			taken++
		}
	}
	if taken != 4 {
		t.Errorf("taken over %d times", taken)
	}
	checkSameFiles(t, filesIn(t, filepath.Join(dir, "parts")), filesIn(t, filepath.Join(dir, "whole")))
}

func TestJournalOfAnotherRunIsNotResumed(t *testing.T) {
	need.Slow(t)
	writeSmallFile(t, smallScenario)
	mustRun(t, "run", "small.toml", "--out", "out", "--trials", "2")
	want := filesIn(t, "out")
	for _, other := range [][]string{{"--trials", "40"}, {"--trials", "2", "--seed", "8"}, {"--trials", "2", "--shard", "1/2"}} {
		ctx, stop := context.WithCancel(t.Context())
		s := &stopper{stop: stop}
		s.after.Store(2)
		code := execute(ctx, append([]string{"run", "small.toml", "--out", "out", "--verbose"}, other...), &bytes.Buffer{}, s)
		if code != exit.Interrupted {
			t.Fatalf("exit %d", code)
		}
		_, _, errs := raftzab("run", "small.toml", "--out", "out", "--trials", "2", "--force")
		if !strings.Contains(errs, "an unfinished run was moved to") || strings.Contains(errs, "continuing") {
			t.Errorf("%q: it says\n%s", other, errs)
		}
		checkSameFiles(t, filesIn(t, "out"), want)
	}
}

func TestTornJournalIsReadUpToTheLastCompleteLine(t *testing.T) {
	need.Slow(t)
	writeSmallFile(t, smallScenario)
	mustRun(t, "run", "small.toml", "--out", "whole", "--trials", "40")
	want := filesIn(t, "whole")
	ctx, stop := context.WithCancel(t.Context())
	s := &stopper{stop: stop}
	s.after.Store(3)
	execute(ctx, []string{"run", "small.toml", "--out", "out", "--verbose", "--trials", "40"}, &bytes.Buffer{}, s)
	journal := filepath.Join("out", "small", "journal.jsonl")
	text := read(t, journal)
	for _, torn := range []struct {
		text      []byte
		hasTrials bool
	}{
		{text[:len(text)/2], true},
		{append(slices.Clone(text[:len(text)/3]), make([]byte, 4096)...), true},
		{text[:10], false},
		{nil, false},
	} {
		writeFile(t, journal, string(torn.text))
		code, _, errs := raftzab("run", "small.toml", "--out", "out", "--trials", "40")
		if code != exit.OK || strings.Contains(errs, "continuing an interrupted run") != torn.hasTrials {
			t.Fatalf("with a journal of %d bytes: exit %d, want exit 0 and a continued run: %t\n%s",
				len(torn.text), code, torn.hasTrials, errs)
		}
		checkSameFiles(t, filesIn(t, "out"), want)
		mustRun(t, "run", "small.toml", "--out", "out", "--trials", "1")
	}
}

func TestUnchangedScenarioDoesNotRunAgain(t *testing.T) {
	need.Slow(t)
	writeSmallFile(t, smallScenario+tableOnly)
	args := []string{"run", "small.toml", "--out", "out"}
	mustRun(t, args...)
	dir := filepath.Join("out", "small")
	first := read(t, filepath.Join(dir, "run.json"))
	again := func(args ...string) (ran bool) {
		t.Helper()
		code, _, errs := raftzab(args...)
		if code != exit.OK {
			t.Fatalf("%q: exit %d\n%s", args, code, errs)
		}
		if strings.Contains(errs, "already has the results of this scenario with the same flags and program; use --force to run it again") {
			return false
		}
		return true
	}
	if again(args...) || !bytes.Equal(read(t, filepath.Join(dir, "run.json")), first) {
		t.Error("what had not changed was run again")
	}
	if !again(append(args, "--force")...) {
		t.Error("--force did not run it")
	}
	for what, change := range map[string]func(){
		"a file less":     func() { os.Remove(filepath.Join(dir, "trials-sim-zab.csv")) },
		"another file":    func() { writeFile(t, filepath.Join(dir, "trials-sim-raft.csv"), "x") },
		"another delay":   func() { writeFile(t, "small.toml", strings.Replace(smallScenario+tableOnly, "5ms)", "6ms)", 1)) },
		"another flag":    func() { mustRun(t, append(args, "--trials", "2")...) },
		"a shard":         func() { mustRun(t, append(args, "--shard", "1/2")...) },
		"another seed":    func() { mustRun(t, append(args, "--seed", "8")...) },
		"one system":      func() { mustRun(t, append(args, "--systems", "raft")...) },
		"interrupted":     func() { edit(t, dir, "manifest.json", `"seed"`, `"interrupted": true, "seed"`) },
		"another program": func() { edit(t, dir, "run.json", `"program": "`, `"program": "0`) },
		"a row less":      func() { edit(t, dir, "run.json", `"rows":3`, `"rows":2`) },
		"a breach":        func() { edit(t, dir, "run.json", `"cells": [`, `"violated": 1, "cells": [`) },
		"no run.json":     func() { os.Remove(filepath.Join(dir, "run.json")) },
	} {
		change()
		if !again(args...) {
			t.Errorf("%s: it was not run again", what)
		}
		if again(args...) {
			t.Errorf("after %s: it was run again", what)
		}
	}
}

func TestANewEstimateOfTheDurationDoesNotRunAScenarioAgain(t *testing.T) {
	writeSmallFile(t, "minutes = 1\n"+smallScenario)
	mustRun(t, "run", "small.toml")
	writeFile(t, "small.toml", "minutes = 2\n"+smallScenario)
	if code, _, errs := raftzab("run", "small.toml"); code != exit.OK || !strings.Contains(errs, "already has the results") {
		t.Errorf("exit %d\n%s", code, errs)
	}
	if manifest := read(t, filepath.Join(runner.OwnResults, "small", "manifest.json")); !bytes.Contains(manifest, []byte("minutes = 2")) {
		t.Errorf("the manifest has the old text:\n%s", manifest)
	}
}

func edit(t *testing.T, dir, name, from, to string) {
	t.Helper()
	path := filepath.Join(dir, name)
	text := string(read(t, path))
	if !strings.Contains(text, from) {
		t.Fatalf("%s has no %s", path, from)
	}
	writeFile(t, path, strings.Replace(text, from, to, 1))
}

func TestTwoProcessesDoNotWriteIntoOneFolder(t *testing.T) {
	need.Slow(t)
	dir := t.TempDir()
	out := filepath.Join(dir, "election-latency")
	args := []string{"run", "experiments/election-latency.toml", "--systems", "raft", "--mode", "sim", "--trials", "20000", "--out", dir}
	first := newProcess(t, args...)
	if err := first.Start(); err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	onJournalGrowth(ctx, filepath.Join(out, "journal.jsonl"), 1000, func() {})
	second := newProcess(t, args...)
	said, err := second.CombinedOutput()
	for _, want := range []string{fmt.Sprintf("cannot write results into %s: process %d (", out, first.Process.Pid), "wait until it ends, or choose another directory with --out"} {
		if second.ProcessState.ExitCode() != exit.Environment || !strings.Contains(string(said), want) {
			t.Errorf("%v\n%s\nwant %s", err, said, want)
		}
	}
	if err := first.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	first.Wait()
	if said, err := newProcess(t, append(args, "--trials", "20")...).CombinedOutput(); err != nil {
		t.Errorf("after a kill: %v\n%s", err, said)
	}
	if left, _ := filepath.Glob(filepath.Join(out, "*.partial")); len(left) > 0 {
		t.Errorf("left behind: %v", left)
	}
}
