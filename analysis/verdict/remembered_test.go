package verdict

import (
	"slices"
	"testing"

	"raftzab/analysis"
	"raftzab/internal/results"
)

func TestRememberingChangesNoValue(t *testing.T) {
	plain := newTestData(manyTrials, func(t *results.Trial) {
		t.ElectMS += results.Number(len(t.Case) + t.Trial%1000)
		t.Rounds += results.Number(t.Trial % 3)
	})
	remembering := *plain
	remembering.Complete()
	cells := testScope().Cells
	all := []*Series{SeriesOf(analysis.ID(cells[0])), SeriesOf(analysis.ID(cells[1])),
		{System: "raft", Where: func(c *Cell) bool { return c.String() == cells[2].String() }},
		{System: "raft", Where: func(c *Cell) bool { return c.String() == cells[4].String() }}}
	texts := []string{"mean(elect_ms)", "median(elect_ms)", "mean(rounds)", "share(rounds > 1)", "mean(where(elect_ms, rounds > 1))"}
	for _, series := range slices.Concat(all, all) {
		for _, text := range texts {
			m, err := CompileMeasure(text, testScope())
			if err != nil {
				t.Fatal(err)
			}
			got, _ := m.Value(&remembering, series, 0)
			want, _ := m.Value(plain, series, 0)
			a, _ := got.Inference()
			b, _ := want.Inference()
			if got.X != want.X || *got.Interval != *want.Interval || a.Minus(b).Interval != b.Minus(b).Interval {
				t.Errorf("%s of %v is %v %v, want %v %v, and the same pairing", text, series, got.X, got.Interval, want.X, want.Interval)
			}
		}
	}
	if len(remembering.memory.statistics) == 0 {
		t.Error("nothing was remembered")
	}
}
