package run

import (
	"testing"

	"raftzab/bench/fault"
)

func TestLiveTrialsBeginWithTheChosenLeader(t *testing.T) {
	c := liveCell("zab", 500*ms)
	s := &c.Settings
	s.Columns, s.Probe.Interval = []string{"roles"}, 20*ms
	s.Faults = failoverCell("zab", fault.Partition, 1).Settings.Faults
	s.Faults[0].Groups = [][]NodeID{{2, 3}}
	s.Zab.FirstLeader = fault.Servers(1)
	w, _ := bootWorker(t, c)
	for trial := range 2 { // each trial deposes server 1
		row, _, violation, err := w.runPass(trial, true)
		if err != nil || violation != nil || row.Roles == "" || row.Roles[0] != '1' {
			t.Fatalf("trial %d has the roles %q: %v, %v", trial, row.Roles, err, violation)
		}
	}
}
