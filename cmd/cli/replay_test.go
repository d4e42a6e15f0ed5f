package cli

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"raftzab/bench/swarm"
	"raftzab/experiments/exit"
)

// The replay command writes trials and swarm runs in the trace formats of other programs.
func TestReplayWritesTraces(t *testing.T) {
	writeSmallFile(t, sweptScenario)
	trial := []string{"replay", "small.toml", "--case", "crash", "--set", "network.loss=0", "--set", "probe.interval=0s"}
	random := []string{"replay", "--swarm", "5"}
	for _, c := range []struct {
		of    []string
		flags string
		begin string
		holds []string
	}{
		{trial, "--trace json --system zab", `{"kind":"header","version":1,"name":"small sim zab crash network.loss=0, trial 0","system":"zab"`, []string{`"type":"NOTIFICATION"`, `"lost":"its receiver is down"`}},
		{trial, "--trace json --from 900ms --to 1s", `{"kind":"header"`, []string{`"from_ms":900,"to_ms":1000,`}},
		{trial, "--trace perfetto --system raft,zab", `{"displayTimeUnit":"ms","traceEvents":[`, []string{`"name":"small sim raft crash network.loss=0, trial 0"`, `"name":"small sim zab crash network.loss=0, trial 0"`}},
		{trial, "--trace shiviz", `(?<at>`, []string{"fault: crash ["}},
		{trial, "--trace html --system raft,zab", "<!doctype html>", []string{"<section class=\"spacetime\"", `"name":"activate"`, `"system":"zab"`}},
		{random, "--trace json --system raft", `{"kind":"header","version":1,"name":"swarm raft, seed 5","system":"raft","protocol":"raft","seed":5,`, []string{`"kind":"fault"`}},
		{random, "--trace shiviz --system zab", `(?<at>`, []string{"NOTIFICATION"}},
	} {
		args := append(append([]string{}, c.of...), strings.Fields(c.flags)...)
		got := mustRun(t, args...)
		if !strings.HasPrefix(got, c.begin) {
			t.Errorf("%q begins with %.200s", args, got)
		}
		for _, part := range c.holds {
			if !strings.Contains(got, part) {
				t.Errorf("%q has no %s", args, part)
			}
		}
		if len(got) > 400_000 && strings.Contains(c.flags, "html") {
			t.Errorf("%q: %d bytes", args, len(got))
		}
		file := filepath.Join(t.TempDir(), "trace")
		if printed := mustRun(t, append(args, "--out", file)...); printed != "" {
			t.Errorf("%q prints %.100s", args, printed)
		}
		if kept, err := os.ReadFile(file); err != nil || string(kept) != got {
			t.Errorf("%q: the file has %d bytes, the screen %d (%v)", args, len(kept), len(got), err)
		}
	}
}

// If a story violates an invariant, the trace ends at the violation, and the exit code reports the violation.
func TestViolatingStoryIsTraced(t *testing.T) {
	writeStoryFile(t, func(s *swarm.Story) { s.End = s.Heal + 1000 })
	code, out, errs := raftzab("replay", "story.toml", "--trace", "json")
	if code != exit.Violated || !strings.HasPrefix(errs, "no progress within ") || !json.Valid(bytes.SplitN([]byte(out), []byte("\n"), 2)[0]) {
		t.Errorf("exit %d, %q, %.100s", code, errs, out)
	}
}

func TestAFailedReplayLeavesTheFileAsItIs(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFile(t, "run.txt", "an earlier replay")
	for _, name := range []string{"run.txt", "other.txt"} {
		if code, _, _ := raftzab("replay", "--swarm", "1", "--system", "bogus", "--out", name); code != exit.Usage {
			t.Errorf("the exit code is %d", code)
		}
	}
	if text := string(read(t, "run.txt")); text != "an earlier replay" {
		t.Errorf("the file has %q", text)
	}
	if _, err := os.Stat("other.txt"); err == nil {
		t.Error("there is another file")
	}
}

// The lab page can save a scenario that does not have the default system, raft.
func TestAScenarioWithoutRaftIsReplayedWithItsOwnSystem(t *testing.T) {
	writeSmallFile(t, strings.Replace(smallScenario, `["raft", "zab", "etcd"]`, `["zab"]`, 1))
	if got := mustRun(t, "replay", "small.toml", "--case", "crash"); !strings.Contains(got, "small sim zab crash, trial 0") {
		t.Errorf("got %.200s", got)
	}
}
