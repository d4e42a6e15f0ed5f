package analysis

import (
	"slices"
	"testing"

	"raftzab/internal/column/states"
	"raftzab/internal/results"
)

func TestTrialsRankByStallThenCensoredFirstThenByNumber(t *testing.T) {
	var cell Cell
	add := func(trial int, ms results.Number, change func(*results.Trial)) {
		row := results.NewTrial()
		row.Trial, row.Probed, row.Outcome, row.States, row.LongestWait = trial, true, results.OK, states.Complete, ms
		change(&row)
		cell.Add(&row)
	}
	exact := func(*results.Trial) {}
	atLeast := func(ms float64) func(*results.Trial) {
		var list states.List
		list.AddBound(LongestWait, ms)
		return func(row *results.Trial) { row.States = list.String() }
	}
	add(3, 500, exact) // Trials end in any order.
	add(0, 500, exact)
	add(1, 900, exact)
	add(2, results.None, atLeast(100))
	add(4, results.None, atLeast(900))
	add(5, 50, exact)
	add(6, 9999, func(row *results.Trial) { row.Outcome = results.Failed })
	add(7, 9999, func(row *results.Trial) {
		row.States = states.List{{Column: states.Trial, Reason: states.NoFault}}.String()
	})

	all := cell.Stalls()
	var order []int
	for _, s := range all {
		order = append(order, s.Trial)
	}
	if want := []int{4, 1, 0, 3, 2, 5}; !slices.Equal(order, want) {
		t.Fatalf("the order is %v, want %v", order, want)
	}
	if worst, median := all.Worst(), all.Median(); worst.Trial != 4 || !worst.IsCensored() || median.Trial != 0 || median.IsCensored() {
		t.Errorf("the worst is %v and the median %v, want the censored trial 4 and the exact trial 0", worst, median)
	}
	for trial, want := range map[int][2]int{1: {2, 2}, 3: {3, 4}, 7: {0, 0}} {
		if _, first, last := all.Rank(trial); [2]int{first, last} != want {
			t.Errorf("trial %d has the ranks %d to %d, want %v", trial, first, last, want)
		}
	}
}
