package run

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"regexp"
	"testing"

	"raftzab/internal/fault"
	"raftzab/internal/settings"
	"raftzab/internal/testenv/alone"
	"raftzab/protocols"
	"raftzab/raft"
	"raftzab/zab"
)

func openSimWorker(t testing.TB, cell *Cell) worker {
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

// Earlier trials do not change the events of a trial, even with restarts, snapshots and observers.
func TestEarlierTrialsDoNotAffectATrial(t *testing.T) {
	probes := []settings.Probe{{}, {Interval: 2 * ms}, {Interval: 2 * ms, From: settings.FromFault}}
	for i := range 2 * len(probes) {
		system := []string{"raft", "zab"}[i%2]
		cell := failoverCell(system, fault.Crash, 1)
		s := &cell.Settings
		s.Probe = probes[i/2]
		s.Cluster.Observers, s.Cluster.SnapshotEntries, s.Faults[0].For = 1, 10, 100*ms
		used := openSimWorker(t, cell)
		for trial := range 40 {
			_, got, violation, err := used.runTrial(trial)
			_, want, _, _ := openSimWorker(t, cell).runTrial(trial)
			if got != want || violation != nil || err != nil {
				t.Fatalf("%s, trial %d: checksum %x, alone %x (%v, %v)", system, trial, got, want, violation, err)
			}
		}
	}
}

func TestResetClearsARecycledReplica(t *testing.T) {
	t.Run("raft", func(t *testing.T) { checkResetClearsState[raft.Message](t, "raft") })
	t.Run("zab", func(t *testing.T) { checkResetClearsState[zab.Message](t, "zab") })
}

func checkResetClearsState[M protocols.Message](t *testing.T, system string) {
	address := regexp.MustCompile(`0x[0-9a-f]+`)
	afterReset := func(r resettable[M]) string {
		r.Reset(protocols.Recovered{}, nil)
		return address.ReplaceAllString(fmt.Sprintf("%+v", reflect.ValueOf(r).Elem()), "pointer")
	}
	cell := failoverCell(system, fault.Crash, 1)
	fresh := openSimWorker(t, cell).(*simWorker[M])
	used := openSimWorker(t, cell).(*simWorker[M])
	used.runTrial(0)
	fresh.begin(1)
	fresh.cluster.Run(&fresh.handler, 0) // only boots the replicas
	for id := 1; id <= cell.Settings.Cluster.Servers(); id++ {
		if got, want := afterReset(used.replicas.used[id]), afterReset(fresh.replicas.used[id]); got != want {
			t.Errorf("server %d is\n%s\nwant\n%s", id, got, want)
		}
	}
}

func TestARestartWithinATrialGetsNewMemory(t *testing.T) {
	cfg := raft.Default()
	cfg.ID, cfg.Voters = 1, []NodeID{1}
	var c recycler[raft.Message]
	boot := c.recycle(func(_ NodeID, r protocols.Recovered, rng *rand.Rand) protocols.Replica[raft.Message] {
		return raft.New(cfg, r, rng)
	}, 1)
	first := boot(1, protocols.Recovered{}, nil)
	c.release()
	if next, restarted := boot(1, protocols.Recovered{}, nil), boot(1, protocols.Recovered{}, nil); next != first || restarted == first {
		t.Errorf("the first trial has replica %p, the next one %p, and after a restart %p", first, next, restarted)
	}
}

// After the buffers have grown, a trial makes only one allocation, for the list of its fault's targets. The
// number of allocations does not depend on the number of events.
func TestEventsOfWholeTrialsAllocateNothing(t *testing.T) {
	alone.Run(t, func(t *testing.T) {
		for _, system := range []string{"raft", "zab"} {
			for _, probed := range []bool{false, true} {
				w := openSimWorker(t, powerOffCell(system, probed))
				// The runtime makes a few allocations at random times, as for its caches of type assertions. The runs must outnumber them.
				const trials, runs = 10, 50
				allocations := testing.AllocsPerRun(runs, func() { // AllocsPerRun runs once before it counts
					for trial := range trials {
						w.runTrial(trial)
					}
				})
				if allocations > trials {
					t.Errorf("%s, probed %t: %v allocations in %d trials", system, probed, allocations, trials)
				}
			}
		}
	})
}
