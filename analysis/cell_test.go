package analysis

import (
	"fmt"
	"testing"

	"raftzab/internal/results"
)

// newRow returns the row of a trial that ran with or without probing clients.
func newRow(outcome results.Outcome, probed bool, elect, outage, rounds results.Number) results.Trial {
	t := results.NewTrial()
	t.Outcome, t.Probed, t.ElectMS, t.OutageMS, t.Rounds = outcome, probed, elect, outage, rounds
	return t
}

func TestSamplesFollowTheRulesForProbesAndCensoring(t *testing.T) {
	none := results.None
	without, with := newRow(results.OK, false, 100, none, 1), newRow(results.OK, true, 900, 110, 5)
	without.FollowMS, with.FollowMS = 7, 8
	without.Mode, with.Mode = "sim", "sim"
	twice := results.JoinRuns([]results.Trial{without, with})
	noWrite, noLeader := newRow(results.Censored, true, 300, none, 1), newRow(results.Censored, false, none, none, none)
	noWrite.States, noLeader.States = "outage_ms:unfinished", "elect_ms:unfinished vote_ms:unfinished"
	for _, c := range []struct {
		name, column string
		rows         []results.Trial
		want         string
	}{
		{"an old trial that ran twice has the election without probes", "elect_ms", twice, "[100]"},
		{"and any column that needs none", "follow_ms", twice, "[7]"},
		{"but the outage with probes", "outage_ms", twice, "[110]"},
		{"a trial with one row has all columns from it", "elect_ms", []results.Trial{with}, "[900]"},
		{"a write that never succeeded is censored", "outage_ms", []results.Trial{noWrite}, "[+Inf]"},
		{"a phase that the system does not report is not", "vote_ms", []results.Trial{noWrite}, "[]"},
		{"without a new leader all phases are censored", "vote_ms", []results.Trial{noLeader}, "[+Inf]"},
		{"without probes there is no outage to censor", "outage_ms", []results.Trial{noLeader}, "[]"},
		{"a failed trial has no values", "elect_ms", []results.Trial{newRow(results.Failed, false, 5, none, 1)}, "[]"},
	} {
		var cell Cell
		for i := range c.rows {
			cell.Add(&c.rows[i])
		}
		if got := fmt.Sprint(cell.Sample(c.column).Upper.Sample); got != c.want {
			t.Errorf("%s: %s is %s, want %s", c.name, c.column, got, c.want)
		}
	}
}
