package cli

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"raftzab/experiments/exit"
	"raftzab/internal/testenv/need"
)

func TestMergedShardsEqualTheUnshardedRun(t *testing.T) {
	writeSmallFile(t, busyScenario)
	mustRun(t, "run", "small.toml", "--out", "whole", "--trials", "7")
	for _, part := range []string{"1/3", "2/3", "3/3"} {
		mustRun(t, "run", "small.toml", "--out", strings.ReplaceAll(part, "/", "-"), "--trials", "7", "--shard", part)
	}
	mustRun(t, "merge", filepath.Join("3-3", "small"), filepath.Join("1-3", "small"), filepath.Join("2-3", "small"), "--out", "merged")
	checkSameFiles(t, filesIn(t, "merged"), filesIn(t, "whole"))
	if d := load(t, filepath.Join("merged", "small")); len(d.Run.Cells) != 6 || d.Run.Cells[0].Rows != 7 || d.Run.Cells[0].Seconds == 0 {
		t.Errorf("run.json has the cells %+v", d.Run.Cells)
	}
	if _, _, errs := raftzab("run", "small.toml", "--out", "merged", "--trials", "7"); !strings.Contains(errs, "already") {
		t.Errorf("what is merged is run again:\n%s", errs)
	}
}

func TestShardsThatDoNotBelongTogetherAreNotMerged(t *testing.T) {
	writeSmallFile(t, smallScenario+tableOnly)
	for out, args := range map[string]string{"one": "--shard 1/2", "two": "--shard 2/2", "third": "--shard 1/3", "whole": "", "seed": "--shard 2/2 --seed 8", "fewer": "--shard 2/2 --trials 2", "gone": "--shard 2/2", "edited": "--shard 2/2", "less": "--shard 2/2", "stopped": "--shard 2/2"} {
		mustRun(t, append([]string{"run", "small.toml", "--out", out}, strings.Fields(args)...)...)
	}
	os.Remove(filepath.Join("gone", "small", "trials-sim-zab.csv"))
	edit(t, filepath.Join("edited", "small"), "trials-sim-zab.csv", "power-off", "power-on")
	edit(t, filepath.Join("stopped", "small"), "manifest.json", `"seed"`, `"interrupted": true, "seed"`)
	for dirs, want := range map[string]string{
		"one":         "shard 2/2 is missing; run it with --shard 2/2",
		"one whole":   "whole/small contains a whole run, not a shard",
		"one one":     "are both shard 1/2; specify only one of them",
		"one third":   "is shard 1/3; specify shards from a single run",
		"one seed":    "differ in the seed",
		"one fewer":   "differ in the flags",
		"one gone":    "data files are missing",
		"one edited":  "was changed after the run",
		"one stopped": "was interrupted; to continue it, run the same raftzab run command again",
		"one nowhere": "has no manifest.json",
	} {
		args := []string{"merge", "--out", "merged"}
		for dir := range strings.FieldsSeq(dirs) {
			args = append(args, dir+"/small")
		}
		code, _, errs := raftzab(args...)
		if code != exit.Usage || !strings.Contains(errs, want) {
			t.Errorf("%s: exit %d, %s", dirs, code, errs)
		}
		if _, err := os.Stat("merged"); err == nil {
			t.Fatalf("%s: something was written", dirs)
		}
	}
}

func TestCompareSetsCellsSideBySide(t *testing.T) {
	need.Slow(t)
	writeSmallFile(t, smallScenario+tableOnly+"[raft]\nelection_timeout = '150ms-300ms'\n[zab]\ntick = '45ms'\n")
	mustRun(t, "run", "small.toml", "--out", "a", "--trials", "120")
	mustRun(t, "run", "small.toml", "--out", "b", "--trials", "120", "--set", "raft.election_timeout=300ms-600ms", "--systems", "raft,zab")
	a, b := filepath.Join("a", "small"), filepath.Join("b", "small")
	lines := strings.Split(mustRun(t, "compare", a, b, "--format", "csv", "--measures", "median(elect_ms)"), "\n")
	if len(lines) != 6 || !strings.HasPrefix(lines[0], "cell,measure,n A,value A") {
		t.Fatalf("it says\n%q", lines)
	}
	for _, line := range lines[1:5] {
		f := strings.Split(line, ",")
		if f[2] != "120" || f[6] != "120" || f[13] != "yes" {
			t.Errorf("row of the comparison = %s, want 120 paired trials on each side", line)
		}
		within := func(field int, low, high float64) bool {
			x, err := strconv.ParseFloat(f[field], 64)
			return err == nil && low <= x && x <= high
		}
		doubled := within(10, 1.8, 2.3) && within(11, 1.7, 2.4) && within(12, 1.7, 2.4) // the ratio and its interval
		switch raft := strings.HasPrefix(f[0], "raft"); {
		case raft && (!doubled || !strings.Contains(f[15], "e-")):
			t.Errorf("twice the timeout: %s", line)
		case !raft && (f[10] != "1" || f[11] != "1" || f[12] != "1" || f[14] != "0" || f[15] != "1"):
			t.Errorf("nothing has changed: %s", line)
		}
	}
	_, _, errs := raftzab("compare", a, b)
	if !strings.Contains(errs, "only in a/small: etcd sim crash") {
		t.Errorf("it says\n%s", errs)
	}
	mustRun(t, "run", "small.toml", "--out", "c", "--trials", "120", "--seed", "8")
	text := mustRun(t, "compare", a, filepath.Join("c", "small"), "--format", "md", "--measures", "elect_ms,outage_ms")
	if strings.Count(text, " no |") != 12 || !strings.HasPrefix(text, "| cell | measure |") {
		t.Errorf("it says\n%s", text)
	}
	for _, c := range []struct{ flag, value, says string }{{"--format", "tsv", "use text, csv or md"}, {"--measures", "elect", "not a numeric column"}, {"--measures", "outcome", "not a numeric column"}, {"--measures", "join_ms", "no cell and metric in common"}} {
		if code, _, errs := raftzab("compare", a, b, c.flag, c.value); code != exit.Usage || !strings.Contains(errs, c.says) {
			t.Errorf("%s %s: exit %d, %s", c.flag, c.value, code, errs)
		}
	}
}

func TestShardsMergeTheirLatencies(t *testing.T) {
	need.Slow(t)
	t.Chdir(t.TempDir())
	mustRun(t, "init", "s.toml", "--from", "leader-region")
	mustRun(t, "run", "s.toml", "--out", "whole")
	mustRun(t, "run", "s.toml", "--shard", "1/2", "--out", "a")
	mustRun(t, "run", "s.toml", "--shard", "2/2", "--out", "b")
	mustRun(t, "merge", "a/s", "b/s", "--out", "merged")
	for _, name := range []string{"latencies-sim-zab.csv", "figures/leader-region.csv"} {
		if got, want := read(t, "merged/s/"+name), read(t, "whole/s/"+name); string(got) != string(want) {
			t.Errorf("the merged %s is\n%s\nwant\n%s", name, got, want)
		}
	}
}
