package cli

import (
	"regexp"
	"strings"
	"testing"

	"raftzab/analysis"
	"raftzab/bench/run"
	"raftzab/experiments/runner"
	"raftzab/experiments/scenario"
	"raftzab/internal/results"
)

func TestAStageAnswersInSentencesUnlessItIsVerbose(t *testing.T) {
	options := scenario.Options{Tier: scenario.Quick, Mode: string(run.Sim), Trials: 6, Systems: []string{"raft", "zab"}}
	all, err := scenario.Load([]string{"failover", "election-rounds"}, options)
	if err != nil {
		t.Fatal(err)
	}
	first, dir := planStages(all)[0], t.TempDir()
	const sentences = `^1\. [^[]*Zab recovers \d+ \[\d+, \d+\] ms.*(\n   .*)*\.\n2\. .*(\n   .*)*\.\n$`
	for verbose, want := range map[bool]string{false: sentences, true: `Zab +\d+ \[\d+, \d+\]`} {
		var out strings.Builder
		_, err := runner.Run(t.Context(), all, runner.Config{Out: dir, Options: options, Listener: first.listener(&out, verbose)})
		if err != nil || !regexp.MustCompile(want).MatchString(out.String()) {
			t.Errorf("verbose %v: got the error %v, or output that does not match %s:\n%s", verbose, err, want, &out)
		}
	}
}

func TestOnlyPlannedTrialsCountAsMissing(t *testing.T) {
	m := &runner.Measurement{Deferred: 29}
	for system, rows := range map[string]int{"raft": 17, "hashicorp": 8, "zookeeper": 6} {
		spec := &run.Cell{Mode: run.Live, System: system, Trials: 20}
		m.Cells = append(m.Cells, runner.Cell{Spec: spec, Cell: &analysis.Cell{Rows: results.RowsOf(make([]results.Trial, rows)...)}})
	}
	if n := belowQuota(m, &mainBudget); n != 3 {
		t.Errorf("%d trials count as missing, want the 3 of Raft", n)
	}
}
