package cli

import (
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"

	"raftzab/bench/run"
	"raftzab/experiments"
	"raftzab/experiments/runner"
	"raftzab/experiments/scenario"
	"raftzab/internal/results"
	"raftzab/internal/testenv/need"

	texts "raftzab"
)

func wantLines(t *testing.T, text string, lines ...string) {
	t.Helper()
	for _, line := range lines {
		if !strings.Contains(text, line+"\n") {
			t.Errorf("no line %q in\n%s", line, text)
		}
	}
}

func TestTheTableShowsTimeoutsOnlyIfTheyDiffer(t *testing.T) {
	for timeouts, differ := range map[string]bool{"given": true, "matched": false} {
		file, dir := writeThreeServers(t, leaderFault("power-off")+"raft.election_timeout = '150ms-300ms'")
		out := printedBy(t, "run", file, "--out", dir, "--set", "timeouts="+timeouts)
		if strings.Contains(out, "timeout 150-300 ms 1.5 s") != differ || strings.Contains(out, "make the timeouts equal") != differ {
			t.Errorf("with %s timeouts, want their row and the advice: %t; the output is\n%s", timeouts, differ, out)
		}
	}
}

// The output of a run fits into a terminal.
func TestRunOutputFitsTheTerminal(t *testing.T) {
	need.Slow(t)
	writeSmallFile(t, strings.Replace(claimsScenario, "trials = 3", "trials = 8", 1)+"[sweep]\n\"network.loss\" = [0, 0.1]\n")
	writeFile(t, "other.toml", smallScenario)
	one, both := mustRun(t, "run", "small.toml"), mustRun(t, "run", "small.toml", "other.toml", "--force")
	for line := range strings.Lines(one + both) {
		if n := utf8.RuneCountInString(strings.TrimSuffix(line, "\n")); n > 100 {
			t.Errorf("%d characters: %s", n, line)
		}
	}
	if strings.Count(one, "Δ is the change from Raft") != 1 {
		t.Errorf("want one table that compares the systems, got\n%s", one)
	}
	both = regexp.MustCompile(`(?m)^warning: .*\n(  .*\n)*`).ReplaceAllString(both, "") // the figures of a user keep their warnings
	if lines := strings.Split(both, "\n"); len(lines) != 5 || !strings.HasPrefix(lines[0], "small ") || !strings.HasPrefix(lines[1], "other ") {
		t.Errorf("want a line for each scenario, and two that say where to look:\n%s", both)
	}
}

func TestOneLineHasTheQuestionAndEachClaimOnce(t *testing.T) {
	m := &runner.Measurement{Scenario: &experiments.Scenario{Name: "x", Question: "Is it\nso?"}, Cells: []runner.Cell{{Spec: &run.Cell{}}}, Verdicts: []results.Verdict{
		{Claim: "R1", Verdict: results.Holds}, {Claim: "R2", Verdict: results.Holds}, {Claim: "R1", Verdict: results.Refuted}, {Claim: "R3", Verdict: results.NotMeasured},
	}}
	if got := oneLine(formatOneLine(m)); got != "x Is it so? [rules on R2: holds; rules on R1: different verdicts]" {
		t.Errorf("line = %q, want the question, R2 as holding, and R1 with different verdicts", got)
	}
	m.Interrupted = true
	if got := oneLine(formatOneLine(m)); got != "x Is it so? [interrupted]" {
		t.Errorf("line of an interrupted run = %q, want the question and [interrupted]", got)
	}
}

func TestOnlyCheckWarnsOfBuiltInScenarios(t *testing.T) {
	need.Slow(t)
	all, err := scenario.Load(texts.ScenarioNames(), scenario.Options{Tier: scenario.Quick})
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range all {
		if w := scenario.UserWarnings(s, scenario.Options{}); w != nil {
			t.Error(w)
		}
	}
	const warning = "has no effect on raft"
	t.Chdir(t.TempDir())
	mustRun(t, "init", "copy.toml", "--from", "stale-reads")
	for line, warns := range map[string]bool{
		"check stale-reads --case at-follower":                            true,
		"run stale-reads --case at-follower":                              false,
		"run copy.toml --case at-follower":                                true,
		"run stale-reads --case at-leader --set writers.attach=followers": true,
	} {
		code, out, errs := raftzab(strings.Fields(line + " --mode sim --systems raft --trials 1 --set network.delay=1ms")...)
		if code != 0 || strings.Contains(errs, warning) != warns {
			t.Errorf("%s: exit %d\n%s%s", line, code, errs, out)
		}
	}
}
