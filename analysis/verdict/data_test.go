package verdict

import (
	"slices"
	"testing"

	"raftzab/internal/results"
)

func TestTrialThatRanTwiceCountsOnce(t *testing.T) {
	calm := newTestData(40, nil)
	busy := newTestData(40, func(t *results.Trial) { t.Probed, t.ElectMS, t.OutageMS = true, 900, 950 })
	for id, cell := range calm.cells {
		cell.Rows = results.RowsOf(results.JoinRuns(slices.Concat(cell.Rows.List(), busy.cells[id].Rows.List()))...)
	}
	for _, holds := range []string{
		`max(raft.elect_ms) < 200 && n(raft.elect_ms) == 160`,
		`min(raft.outage_ms) == 950`,
		`min(where(raft.elect_ms, probed == true)) == 900 && n(where(raft.elect_ms, probed == true)) == 160`,
	} {
		if v := judgeRule(t, holds, calm); v.Verdict != results.Holds {
			t.Errorf("verdict on %s = %+v, want Holds", holds, v)
		}
	}
}
