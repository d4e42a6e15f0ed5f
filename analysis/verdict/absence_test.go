package verdict

import (
	"strings"
	"testing"

	"raftzab/analysis"
	"raftzab/internal/testenv/rowtest"
)

func TestVerdictsAccountForTrialsWithoutAValue(t *testing.T) {
	for _, c := range []struct {
		states string
		trials int
		want   string
	}{
		{"trial:no_fault", 12, "trials left out: 12"},
		{"trial:no_leader", 40, "0 of 40 trials, and the rule needs 20: the first leader never came"},
		{"elect_ms:leader_stayed", 30, "10 of 40 trials, and the rule needs 20: the leader stayed"},
	} {
		d := newTestData(40, nil)
		for _, row := range rowtest.Edit(&d.cells["zab sim crash cluster.voters=5"].Rows) {
			if row.Trial < c.trials {
				row.States = c.states
			}
		}
		v := judgeRule(t, "median(zab.elect_ms) > 1", d)
		if got := v.Reason + analysis.Omissions(v.Numbers); !strings.HasSuffix(got, c.want) {
			t.Errorf("%s: got %q, want %q", c.states, got, c.want)
		}
	}
}
