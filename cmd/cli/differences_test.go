package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"raftzab/internal/results"
	"raftzab/internal/testenv/need"
)

// runAndCaption runs Raft and Zab with some keys and one figure. It returns the output and the caption, each as one line.
func runAndCaption(t *testing.T, keys, y string) (out, caption string) {
	t.Helper()
	dir := t.TempDir()
	path := filepath.Join(dir, "x.toml")
	writeFile(t, path, fmt.Sprintf("title = 't'\nquestion = 'q?'\nseed = 1\ncluster.voters = 3\nrun = [{mode = 'sim', systems = ['raft', 'zab'], trials = 2}]\n"+
		"figure = [{name = 'f', mark = 'dots', y = %q}]\n%s\n", y, strings.ReplaceAll(keys, "; ", "\n")))
	return oneLine(mustRun(t, "run", path, "--out", dir)), string(read(t, filepath.Join(dir, "x", "figures", "f.txt")))
}

// sharesWarning reports whether a caption has the beginning of a warning in the output.
func sharesWarning(out, caption string) bool {
	return slices.ContainsFunc(strings.Split(out, "warning: * ")[1:], func(w string) bool {
		return strings.Contains(strings.ToLower(caption), strings.ToLower(w[:25]))
	})
}

func TestADifferenceIsNamedBesideTheNumbersUntilAKeyRemovesIt(t *testing.T) {
	need.Slow(t)
	const (
		given   = "conditions = 'given'; "
		clients = given + "observe = '1s'; workload.clients = 3; "
		equal   = clients + "workload.attach = 'leader'; "
		matched = "timeouts = 'matched'; "
		crash   = "fault = [{at = '2s', kind = 'power-off', target = 'leader', for = '1s'}]; "
		far     = "link = [{from = [3], to = [1, 2], both = true, delay = '20ms'}]; "
		latency = "mean(commit_p50_ms)"
		leader  = "the first leader ("
	)
	for _, c := range []struct{ keys, y, names, removes string }{
		{clients, latency, "where clients write (", "writers.attach = 'leader'"},
		{equal + far, latency, leader, "cluster.leader = 'random'"},
		{equal + "node = [{id = [3], clock_drift = 0.1}]; ", latency, leader, "cluster.leader = 'node:1'"},
		{matched + equal + "fault = [{at = '2s', kind = 'crash', target = 'node:3'}]; ", latency, leader, "cluster.leader_first = true"},
		{given + "observe = '1s'; workload = {clients = 2, reads = 0.5, shuffle = false}; writers.attach = 'leader'; ", "mean(stale)", leader, "readers.attach = 'followers'"},
		{matched + crash + clients + "writers.attach = 'leader'; workload.reads = 0.5; ", "mean(stale)", "monotonic reads (", "workload.monotonic = false"},
		{equal + "raft.election_timeout = '1s-2s'; warmup = '§'; ", "mean(writes_failed)", "began before every server", ""},
	} {
		keys := strings.ReplaceAll(c.keys, "§", "1s")
		out, caption := runAndCaption(t, keys, c.y)
		if !strings.Contains(out, c.names) || !strings.Contains(caption, c.names) || !sharesWarning(out, caption) {
			t.Errorf("with %s a warning and the caption should have %q:\n%s\n%s", keys, c.names, out, caption)
		}
		if remedy := regexp.MustCompile("Unless that is the question|remove warmup"); !remedy.MatchString(out) || remedy.MatchString(caption) {
			t.Errorf("with %s only the output should have the remedy:\n%s\n%s", keys, out, caption)
		}
		keys = strings.ReplaceAll(c.keys, "§", "9s") + c.removes
		if out, caption := runAndCaption(t, keys, c.y); strings.Contains(out+caption, c.names) {
			t.Errorf("with %s the output or the caption still has %q:\n%s\n%s", keys, c.names, out, caption)
		}
	}
}

func TestADifferenceThatNoDefaultRemovesIsANote(t *testing.T) {
	for _, c := range [][3]string{
		{"link = [{from = [3], to = [1, 2], both = true, delay = '20ms'}]; cluster.leader = 'node:1'; fault = [{at = '2s', kind = 'crash', target = 'leader'}]",
			"mean(elect_ms)", "Network links differ between servers, and the next leader"},
		{"cluster.spare = 1; fault = [{at = '2s', kind = 'add', target = 'spare'}]", "mean(change_ms)", "A newly added server starts empty in Raft"},
	} {
		if out, caption := runAndCaption(t, c[0], c[1]); !strings.Contains(out, "note: "+c[2]) || !strings.Contains(caption, c[2]) || strings.Contains(out, "warning") {
			t.Errorf("with %s the output and the caption should have the note %q, and no warning:\n%s\n%s", c[0], c[2], out, caption)
		}
	}
}

func TestALatencyThatFallsOnAFailedRequestIsCensored(t *testing.T) {
	out, caption := runAndCaption(t, "observe = '2s'; workload = {clients = 3, rate = 1000}; fault = [{at = '1s', kind = 'crash', target = 'leader'}]", "median(commit_p99_ms)")
	if !strings.Contains(oneLine(out), "p99 write latency (ms) too many failed") || strings.Contains(caption, "are excluded") {
		t.Errorf("the output should say that requests failed:\n%s\n%s", out, caption)
	}
}

func TestFlagsCanNameARegionAndReplaceAWarning(t *testing.T) {
	path := filepath.Join(t.TempDir(), "x.toml")
	writeFile(t, path, "observe = '1s'\nnetwork.delay = '5ms'\nfigure = [{name = 'f', mark = 'dots', y = 'mean(writes)'}]\n"+
		minimalScenario+"regions = ['a', 'a', 'b']\n[workload]\nclients = 1\n[writers]\nattach = 'followers'\n")
	if code, _, errs := raftzab("check", path, "--set", "cluster.leader=b", "--set", "writers.attach=leader"); code != 0 || errs != "" {
		t.Errorf("exit %d, want 0 and no warning:\n%s", code, errs)
	}
	if code, _, errs := raftzab("check", path, "--set", "cluster.leader=c"); code == 0 || !strings.Contains(errs, "cluster.leader") {
		t.Errorf("exit %d for an unknown region:\n%s", code, errs)
	}
	writeFile(t, path, strings.Replace(string(read(t, path)), "mean(writes)", "mean(elect_ms)", 1))
	if code, _, errs := raftzab("check", path); code != 0 {
		t.Errorf("elect_ms is refused with observe:\n%s", errs)
	}
}

func TestACaptionNamesNoDifferenceThatCannotAffectItsFigure(t *testing.T) {
	const (
		given   = "conditions = 'given'; observe = '1s'; cpu.costs = 'given'; "
		clients = given + "workload = {clients = 3, reads = 0.5, rate = 100}; "
	)
	for _, c := range [][2]string{
		{clients, "mean(read_p50_ms)"},
		{clients, "mean(throughput_ops_s)"},
		{given + "workload = {clients = 3, reads = 1}", "mean(throughput_ops_s)"},
		{clients + "writers.attach = 'leader'; cluster.observers = 1; link = [{from = [4], to = [1, 2, 3], both = true, delay = '20ms'}]", "mean(commit_p50_ms)"},
	} {
		if out, caption := runAndCaption(t, c[0], c[1]); sharesWarning(out, caption) {
			t.Errorf("the caption of %s with %s names a difference: %s", c[1], c[0], caption)
		}
	}
}

func TestTheTableNamesTheLeaderOfServersThatStartInOrder(t *testing.T) {
	out, _ := runAndCaption(t, "timeouts = 'matched'; cluster.absent = [2, 3]; fault = [{at = '2s', kind = 'start', target = 'node:2'}]", "mean(elect_ms)")
	if !regexp.MustCompile(`Raft Zab .* new leader server \d in \d+% server 2 in 100%`).MatchString(out) {
		t.Errorf("the output does not say that server 2 leads in Zab:\n%s", out)
	}
}

// withoutCorrections makes results look like those of version 1.2.
func withoutCorrections(t *testing.T, dir string) {
	for _, name := range []string{"run.json", "manifest.json"} {
		path := filepath.Join(dir, name)
		writeFile(t, path, regexp.MustCompile(`"(corrections|format)": ?\d+`).ReplaceAllString(string(read(t, path)), `"$1": -1`)) // results.Format11
	}
}

func TestOldAndNewValuesOfACorrectedColumnAreNotMerged(t *testing.T) {
	need.Slow(t)
	t.Chdir(t.TempDir())
	writeFile(t, "x.toml", "title = 't'\nquestion = 'q?'\nseed = 1\nwarmup = '100ms'\ncolumns = ['join_ms']\ncluster.voters = 3\nprobe.interval = '10ms'\n"+
		"fault = [{at = '400ms', kind = 'crash', target = 'follower', for = '100ms'}]\n"+
		"run = [{mode = 'sim', systems = ['raft'], trials = 1}, {mode = 'live', systems = ['raft'], trials = 1, loopback = true}]\n")
	mustRun(t, "run", "x.toml", "--out", "old")
	if err := os.CopyFS("new", os.DirFS("old")); err != nil {
		t.Fatal(err)
	}
	withoutCorrections(t, "old/x")
	if _, _, errs := raftzab("compare", "old/x", "new/x"); strings.Count(errs, "[corrected-join]") != 1 || !strings.Contains(errs, "warning: old/x: ") {
		t.Errorf("compare should warn only of old/x:\n%s", errs)
	}
	for dir, keeps := range map[string]bool{"old": false, "new": true} {
		code, _, errs := raftzab("run", "x.toml", "--out", dir, "--force", "--keep-live")
		d, err := results.Load(filepath.Join(dir, "x"))
		if code != 0 || err != nil {
			t.Fatalf("exit %d, %v: %s", code, err, errs)
		}
		live := *d.Trials.InGroups(func(r *results.Trial) bool { return r.Mode == "live" }).At(0)
		if (live.JoinMS > 0) != keeps || strings.Contains(errs, "kept without join_ms") == keeps || !(live.CheckedOps > 0) {
			t.Errorf("in %s the kept live trial has join_ms %v, want a value: %t; the messages are\n%s", dir, live.JoinMS, keeps, errs)
		}
	}
}
