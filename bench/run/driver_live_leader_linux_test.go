package run

import (
	"testing"

	"raftzab/internal/fault"
	"raftzab/internal/settings"
	"raftzab/internal/testenv/need"
)

func TestLiveTrialsBeginWithTheChosenLeader(t *testing.T) {
	need.Slow(t)
	c := liveCell("zab", 500*ms)
	s := &c.Settings
	s.Columns, s.Probe.Interval = []string{"roles"}, 20*ms
	s.Faults = failoverCell("zab", fault.Partition, 1).Settings.Faults
	s.Faults[0].Groups = [][]NodeID{{2, 3}}
	s.Zab.FirstLeader = fault.Servers(1)
	w, _ := bootWorker(t, c)
	for trial := range 2 { // each trial deposes server 1
		row, _, violation, err := w.runTrial(trial)
		if err != nil || violation != nil || row.Roles == "" || row.Roles[0] != '1' {
			t.Fatalf("trial %d has the roles %q: %v, %v", trial, row.Roles, err, violation)
		}
	}
}

func TestLiveRaftSystemsTransferToThePlacedLeader(t *testing.T) {
	for name, timeout := range map[string]settings.Duration{"raft": 300 * ms, "hashicorp": 300 * ms, "etcd-server": 500 * ms, "consul-server": 1000 * ms} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := liveCell(name, 500*ms)
			NeedSystem(t, c)
			s := &c.Settings
			s.Raft.ElectionTimeout, s.Raft.Heartbeat = settings.Range{Min: timeout, Max: 2 * timeout}, timeout/10
			s.Faults, s.Observe, s.Limit, s.Probe.Interval = nil, 100*ms, 60_000*ms, 20*ms
			w, _ := bootWorker(t, c)
			for trial, want := range []NodeID{1, 2} {
				s.Cluster.Leader = fault.Servers(want)
				if row, _, violation, err := w.runTrial(trial); err != nil || violation != nil || NodeID(row.Leader) != want {
					t.Errorf("server %v leads, want %d: %v, %v", row.Leader, want, err, violation)
				}
			}
		})
	}
}
