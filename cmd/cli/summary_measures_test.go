package cli

import (
	"slices"
	"strings"
	"testing"

	texts "raftzab"
	"raftzab/bench/run"
	"raftzab/internal/scenario"
	"raftzab/internal/study/analysis"
	"raftzab/internal/tests/need"
	"raftzab/results"
)

func TestRequestedColumnsComeFirstAndThenThoseOfTheFigures(t *testing.T) {
	const figures = `
[[figure]]
mark = "cdf"
y = "votes"
[[figure]]
mark = "line"
measures = ["min(up)", "24 * mean(terms)", "max(join_ms)", "median(votes) / median(messages)"]`
	cell := run.Cell{Settings: run.Settings{Columns: []string{"writes_lost", "join_ms", "minority_write", "follow_ms"}}}
	var required, all []string
	for _, m := range measuresOf(&scenario.Scenario{Text: []byte(figures), Cells: []run.Cell{cell}}) {
		all = append(all, m.expression)
		if m.required {
			required = append(required, m.expression)
		}
	}
	want := []string{"mean(writes_lost)", "max(join_ms)", "minority_write", "median(follow_ms)", "median(votes)", "min(up)", "max(down_ms)", "24 * mean(terms)"}
	if !slices.Equal(required, want) || !slices.Equal(all[:len(want)+1], append(want, "median(elect_ms)")) {
		t.Errorf("%q, of which %q are required", all, required)
	}
	if len(slices.Compact(slices.Sorted(slices.Values(all)))) != len(all) {
		t.Errorf("a measure occurs twice in %q", all)
	}
}

func TestHeadingsAreWordsWithUnits(t *testing.T) {
	for expression, want := range map[string]string{
		"median(detect_ms)":          "median time to detect (ms)",
		"quantile(elect_ms, 0.95)":   "p95 of time to a new leader (ms)",
		"share(split_votes > 0)":     "share of trials with split votes",
		"share(settled == 'stable')": "share of trials with final state = stable",
		"24 * mean(leader_changes)":  "24 × mean changes of leader",
	} {
		if got := analysis.Heading(expression); got != want {
			t.Errorf("%s is %q, want %q", expression, got, want)
		}
	}
	for _, c := range results.Columns {
		if label := analysis.Label(c.Name); strings.Contains(label, "_") || strings.HasSuffix(label, "(ms)") != (c.Unit == "ms") {
			t.Errorf("the column %s has the label %q", c.Name, label)
		}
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
		if code != 0 || strings.Contains(errs, warning) != warns || !warns && !strings.Contains(out, "Raft does not forward writes") {
			t.Errorf("%s: exit %d\n%s%s", line, code, errs, out)
		}
	}
}
