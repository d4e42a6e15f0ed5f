package table

import (
	"slices"
	"strings"
	"testing"

	"raftzab/analysis"
	"raftzab/analysis/verdict"
	"raftzab/bench/run"
	"raftzab/internal/results"
	"raftzab/plots/figure"
)

func TestTheMeasuresOfFiguresAreThoseOfOneCell(t *testing.T) {
	scope := verdict.Scope{Cells: []verdict.Cell{{Mode: "sim", System: "raft"}, {Mode: "sim", System: "zab"}}}
	var got []string
	for _, f := range []figure.Figure{
		{Mark: figure.CDF, Y: "votes"},
		{Mark: figure.Table, Measures: []string{"n(votes)", "max(elect_ms) - min(elect_ms)", "mean(rounds) / mean(raft.rounds)"}},
		{Mark: figure.Phases, Measures: phases},
	} {
		for _, m := range figureMeasures(f, scope) {
			got = append(got, m.expression)
		}
	}
	want := []string{"mean(votes)", "max(elect_ms) - min(elect_ms)", "mean(rounds)", "mean(rounds)",
		"mean(elect_ms)", "mean(detect_ms)", "mean(vote_ms)", "mean(activate_ms)"}
	if !slices.Equal(got, want) {
		t.Errorf("measures = %q, want %q", got, want)
	}
}

func TestHeadingsAreWordsWithUnits(t *testing.T) {
	for expression, want := range map[string]string{
		"median(detect_ms)":          "median time to detect (ms)",
		"quantile(elect_ms, 0.95)":   "p95 of election latency (ms)",
		"share(split_votes > 0)":     "fraction of trials with split votes",
		"share(settled == 'stable')": "fraction of trials with final state = stable",
		"24 * mean(leader_changes)":  "24 × mean leader changes",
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
	for _, c := range results.Columns {
		text := c.Statistic
		if c.Rank == 0 || text == "" {
			continue
		}
		scope := verdict.Scope{Cells: []verdict.Cell{{Mode: "sim", System: "zab"}, {Mode: "sim", System: "raft"}}, Columns: []string{"*"},
			Reads: true, Latencies: true}
		_, ended := verdict.CompileMeasure(text, scope)
		scope.Watched = true
		if _, err := verdict.CompileMeasure(text, scope); err != nil && ended != nil {
			t.Errorf("the default expression %s does not compile: %v with observe, and %v without", text, err, ended)
		}
	}
}

func TestEqualHeadingsNameTheirColumnsAndEqualTimesShareAHeading(t *testing.T) {
	c := elections("raft", run.Sim, 100)
	c.Settings.Columns = []string{"outage_ms", "recover_ms"}
	c.trials[0][0].OutageMS, c.trials[0][0].RecoverMS = 110, 120
	wantText(t, printCells("", c), "time (ms) 110 mean election latency (ms) 100 mean failover time (ms), recover_ms 120")
	c.trials[0][0].OutageMS = 100
	wantText(t, printCells("", c), "time (ms) = mean election latency (ms) 100 mean failover time (ms), recover_ms 120")
}
