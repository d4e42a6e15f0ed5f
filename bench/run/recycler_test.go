package run

import (
	"testing"

	"raftzab/bench/fault"
)

func open(t testing.TB, cell *Cell) worker {
	s, err := Lookup(cell.System)
	if err != nil {
		t.Fatal(err)
	}
	w, err := s.open(t.Context(), cell, nil)
	if err != nil {
		t.Fatal(err)
	}
	return w
}

// A trial has the same events after other trials as it has alone, also with restarts,
// snapshots and observers.
func TestATrialInheritsOnlyMemory(t *testing.T) {
	for _, system := range []string{"raft", "zab"} {
		cell := failover(system, fault.Crash, 1)
		s := &cell.Settings
		s.Cluster.Observers, s.Cluster.SnapshotEntries, s.Faults[0].For = 1, 10, 100*ms
		used := open(t, cell)
		for trial := range 40 {
			_, got, broken, err := used.trial(trial, trial%3 > 0)
			_, want, _, _ := open(t, cell).trial(trial, trial%3 > 0)
			if got != want || broken != nil || err != nil {
				t.Fatalf("%s, trial %d: checksum %x, alone %x (%v, %v)", system, trial, got, want, broken, err)
			}
		}
	}
}

// Once the buffers have grown, a trial allocates only the list of its fault's targets,
// however many events it has.
func TestEventsOfWholeTrialsAllocateNothing(t *testing.T) {
	for _, system := range []string{"raft", "zab"} {
		for _, probed := range []bool{false, true} {
			w := open(t, failover(system, fault.PowerOff, 1))
			const trials = 10
			allocations := testing.AllocsPerRun(1, func() { // it runs once before it counts
				for trial := range trials {
					w.trial(trial, probed)
				}
			})
			if allocations > trials {
				t.Errorf("%s, probed %t: %v allocations in %d trials", system, probed, allocations, trials)
			}
		}
	}
}
