package table

import (
	"slices"
	"strings"
	"testing"

	"raftzab/bench/run"
	"raftzab/bench/verdict"
	"raftzab/internal/analysis"
	"raftzab/internal/scenario"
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

// The table silently omits an expression that does not compile, so this test must find such mistakes.
func TestDefaultExpressionsCompile(t *testing.T) {
	for _, text := range defaultExpressions {
		scope := verdict.Scope{Cells: []verdict.Cell{{Mode: "sim", System: "zab"}}, Columns: []string{"*"}}
		_, ended := verdict.CompileMeasure(text, scope)
		scope.Watched = true
		if _, err := verdict.CompileMeasure(text, scope); err != nil && ended != nil {
			t.Errorf("the default expression %s does not compile: %v with observe, and %v without", text, err, ended)
		}
	}
}

func TestEqualHeadingsNameTheirColumns(t *testing.T) {
	all := withDistinctHeadings([]measure{
		{expression: "median(recover_ms)", heading: "time"},
		{expression: "median(outage_ms)", heading: "time"},
		{expression: "median(votes)", heading: "votes"},
	})
	for i, want := range []string{"time, recover_ms", "time, outage_ms", "votes"} {
		if all[i].heading != want {
			t.Errorf("heading = %q, want %q", all[i].heading, want)
		}
	}
}
