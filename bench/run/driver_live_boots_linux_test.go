package run

import (
	"fmt"
	"slices"
	"testing"

	"raftzab/internal/results"
	"raftzab/internal/testenv/need"
)

// A bootedTrial records a trial's number, the boot that its row names, and the IDs of its server processes.
type bootedTrial struct {
	trial     int
	boot      results.Number
	processes string
}

// recordBoots returns options that append each finished trial to the given slice.
func recordBoots(t *testing.T, trials *[]bootedTrial) Options {
	newPIDs := watchChildren(t)
	return Options{Ended: func(trial int, result *TrialResult) {
		*trials = append(*trials, bootedTrial{trial, result.Rows[0].Boot, fmt.Sprint(newPIDs())})
	}}
}

// checkBoots checks that the trials ran on the wanted boots, and that each boot had its own processes.
func checkBoots(t *testing.T, trials []bootedTrial, want map[int]int) {
	t.Helper()
	if len(trials) != len(want) {
		t.Errorf("%d trials, want %d", len(trials), len(want))
	}
	for i, x := range trials {
		if boot, ok := want[x.trial]; !ok || x.boot != results.Number(boot) {
			t.Errorf("trial %d is on boot %v, want %d", x.trial, x.boot, boot)
		}
		if i > 0 && (x.boot == trials[i-1].boot) != (x.processes == trials[i-1].processes) {
			t.Errorf("trial %d on boot %v had the processes %s, and the trial before on boot %v %s", x.trial, x.boot, x.processes, trials[i-1].boot, trials[i-1].processes)
		}
	}
}

func TestALiveCellSpreadsItsTrialsOverItsBoots(t *testing.T) {
	need.Slow(t)
	cell := liveReadCells(t, 5, "raft")[0]
	cell.Turns, cell.Boots = false, 2
	var all, rest []bootedTrial
	if _, err := Run(t.Context(), cell, recordBoots(t, &all)); err != nil {
		t.Fatal(err)
	}
	checkBoots(t, all, map[int]int{0: 0, 1: 0, 2: 0, 3: 3, 4: 3})

	// The remaining trials of an interrupted run get new boots.
	o := recordBoots(t, &rest)
	o.Kept = func(i int) *TrialResult { return map[int]*TrialResult{0: {}, 1: {}, 3: {}}[i] }
	if _, err := Run(t.Context(), cell, o); err != nil {
		t.Fatal(err)
	}
	checkBoots(t, rest, map[int]int{2: 2, 4: 4})
}

func TestCellsInTurnsBootTogether(t *testing.T) {
	need.Slow(t)
	cells := liveReadCells(t, 2, "raft") // these cells share servers
	all, options := make([][]bootedTrial, len(cells)), make([]Options, len(cells))
	for i, c := range cells {
		c.Boots, options[i] = 2, recordBoots(t, &all[i])
	}
	if _, err := Turns(t.Context(), cells, options); err != nil {
		t.Fatal(err)
	}
	for i := range all {
		checkBoots(t, all[i], map[int]int{0: 0, 1: 1})
		if all[i][0].processes != all[0][0].processes || all[i][1].processes != all[0][1].processes {
			t.Errorf("%v and %v", all[0], all[i])
		}
	}
}

func TestOnlyOneCellRunsAtATimeWithoutTurns(t *testing.T) {
	need.Slow(t)
	newPIDs := watchChildren(t)
	cells := liveReadCells(t, 2, "raft", "zab")
	cells = []*Cell{cells[0], cells[2]}
	all, options := make([][]bootedTrial, len(cells)), make([]Options, len(cells))
	var order []int
	for i, c := range cells {
		c.Turns, c.Boots, options[i] = false, 2, recordBoots(t, &all[i])
		note := options[i].Ended
		options[i].Ended = func(trial int, result *TrialResult) {
			order = append(order, i)
			if pids := newPIDs(); len(pids) != c.Settings.Cluster.Voters {
				t.Errorf("%s: %d processes run", c, len(pids))
			}
			note(trial, result)
		}
	}
	sums, err := Turns(t.Context(), cells, options)
	if err != nil {
		t.Fatal(err)
	}
	if want := []int{0, 1, 0, 1}; !slices.Equal(order, want) {
		t.Errorf("cells in the order %v, want %v", order, want)
	}
	for i := range all {
		checkBoots(t, all[i], map[int]int{0: 0, 1: 1})
		if sums[i].Live == nil || sums[i].Rows != 2 || sums[i].Wall == 0 {
			t.Errorf("summary of cell %d = %+v, want 2 rows, a live report and a wall time", i, sums[i])
		}
	}
	if pids := newPIDs(); len(pids) > 0 {
		t.Errorf("processes %q are left", pids)
	}
}

func TestEachTrialWithAbsentServersHasItsOwnBoot(t *testing.T) {
	need.Slow(t)
	cell := liveReadCells(t, 2, "raft")[0]
	cell.Turns, cell.Boots, cell.Settings.Cluster.Absent = false, 1, []NodeID{3}
	var all []bootedTrial
	if _, err := Run(t.Context(), cell, recordBoots(t, &all)); err != nil {
		t.Fatal(err)
	}
	checkBoots(t, all, map[int]int{0: 0, 1: 1})
}
