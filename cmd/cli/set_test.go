package cli

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"raftzab/internal/results"
)

const settableScenario = `title = "First title"
claims  = ["H1"]
run     = [{ mode = "sim", systems = ["raft"], trials = 8 }]
cluster = { voters = 3 }
fault   = [{ at = "uniform(2s, 3s)", kind = "crash", target = "leader" }]
figure  = [{ name = "f", mark = "dots", y = "mean(elect_ms)", caption = "First caption." }]
verdict = [{ claim = "H1", says = "It is quick.", n = 6, holds = "mean(raft.elect_ms) > 1" }]
`

func TestLaterCommandsSeeWhatWasSet(t *testing.T) {
	withoutLaTeX(t)
	writeSmallFile(t, settableScenario)
	const rule = "mean(raft.elect_ms) < 1"
	args := []string{"run", "small.toml", "--set", "figure[0].y=median(rounds)", "--set", "verdict[0].holds=" + rule,
		"--set", "title=Second title", "--set", "style.x_label=my axis"}
	dir := filepath.Join("results", "small")
	checkFigure := func(after, caption string) {
		t.Helper()
		numbers := string(read(t, filepath.Join(dir, "figures", "f.csv")))
		text := string(read(t, filepath.Join(dir, "figures", "f.txt")))
		picture := string(read(t, filepath.Join(dir, "figures", "f.svg")))
		if !strings.Contains(numbers, "rounds") || !strings.Contains(text, caption) || !strings.Contains(picture, "my axis") {
			t.Errorf("after %s, the figure ignores a flag or lacks %q:\n%s\n%s", after, caption, numbers, text)
		}
	}
	wantLines(t, mustRun(t, args...), "H1 refuted: It is quick.")
	checkFigure("run", "Second title")
	mustRun(t, args...)
	checkFigure("a repeated run", "Second title")
	mustRun(t, "plot", dir)
	checkFigure("plot", "First caption")
	wantLines(t, mustRun(t, "verdicts", dir), "H1 refuted: It is quick.", "  rule: "+rule)
	wantLines(t, mustRun(t, "verdicts", dir, "--rules", "small.toml"), "H1 holds: It is quick.")
	mustRun(t, "confirm", dir)
	if v := confirmationOf(t, dir).Verdicts[0]; v.Rule != rule || v.Was != results.Refuted || v.Verdict.Verdict != results.Refuted {
		t.Errorf("the confirmation is %+v, want the rule of the flag, refuted twice", v)
	}
	mustRun(t, "verify", dir)

	writeFile(t, "small.toml", strings.Replace(settableScenario, "First caption", "Second caption", 1))
	later := time.Now().Add(time.Minute)
	if err := os.Chtimes("small.toml", later, later); err != nil {
		t.Fatal(err)
	}
	mustRun(t, "plot", dir)
	checkFigure("an edit of the file", "Second caption")
	mustRun(t, "plot", dir, "--scenario", "small.toml")
	if numbers := string(read(t, filepath.Join(dir, "figures", "f.csv"))); strings.Contains(numbers, "rounds") {
		t.Errorf("--scenario does not replace the figure of the flag:\n%s", numbers)
	}
}

const unsafeScenario = `claims = ["H1"]
run      = [{ mode = "sim", systems = ["raft"], trials = 3 }]
observe  = "2s"
cluster  = { voters = 3 }
workload = { clients = 2, rate = 100 }
fault    = [{ at = "1s", kind = "crash", target = [1, 2, 3], for = "200ms" }]
case     = [{ name = "safe" }, { name = "unsafe", "fault[0].empty_disk" = true }]
verdict  = [{ claim = "H1", says = "It writes.", n = 3, holds = "min(raft.writes) > 1" }]
`

func TestViolationsAreInTheSummaryAndCanBeReplayed(t *testing.T) {
	writeSmallFile(t, unsafeScenario)
	raftzab("run", "small.toml")
	dir, _ := filepath.Abs(filepath.Join("results", "small"))
	summaries, err := results.ReadSummaries(dir)
	if err != nil || len(summaries) == 0 {
		t.Fatalf("reading the summary: %d rows, %v", len(summaries), err)
	}
	for _, s := range summaries {
		if want := map[string]results.Number{"unsafe": 3}[s.Case]; s.Violated != want {
			t.Errorf("case %s, %s: %v violated trials, want %v", s.Case, s.Measure, s.Violated, want)
		}
	}

	t.Chdir(t.TempDir())
	_, _, errs := raftzab("confirm", dir)
	command := regexp.MustCompile(`to replay it: \S+ (.*)`).FindStringSubmatch(errs)
	if command == nil {
		t.Fatalf("confirm prints no command:\n%s", errs)
	}
	if _, out, errs := raftzab(strings.Fields(command[1])...); !strings.Contains(out+errs, " violated at ") {
		t.Errorf("%s does not show the violation: %s", command[1], errs)
	}
	if err := os.Remove(filepath.Join(dir, "..", "..", "small.toml")); err != nil {
		t.Fatal(err)
	}
	if _, _, errs := raftzab("confirm", dir); !strings.Contains(errs, "small.toml has changed or is not here") {
		t.Errorf("confirm does not say that the file is missing:\n%s", errs)
	}
}

func TestSettingFiguresOrWordsOnlyRedraws(t *testing.T) {
	writeSmallFile(t, settableScenario)
	mustRun(t, "run", "small.toml")
	for _, set := range []string{"figure[0].mark=bar", "style.x_label=my axis", "title=Second", "verdict[0].says=Fast."} {
		_, _, errs := raftzab("run", "small.toml", "--set", set)
		if _, err := os.Stat("results/small/earlier"); err == nil || !strings.Contains(errs, "already has the results") {
			t.Fatalf("--set %s runs the trials again, want only new figures:\n%s", set, errs)
		}
		fresh := t.TempDir()
		mustRun(t, "run", "small.toml", "--set", set, "--out", fresh)
		for _, name := range []string{"figures/f.svg", "figures/f.txt", "manifest.json"} {
			if got, want := read(t, "results/small/"+name), read(t, filepath.Join(fresh, "small", name)); string(got) != string(want) {
				t.Errorf("after --set %s, %s differs from that of a new run:\n%s\nwant\n%s", set, name, got, want)
			}
		}
	}
}
