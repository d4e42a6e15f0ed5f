package run

import (
	"testing"

	"raftzab/internal/fault"
	"raftzab/internal/random"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/testenv/need"
)

// lateJoinCell returns a cell in which one server starts late. Messages take 5 ms.
func lateJoinCell(system string, trials int) *Cell {
	c := failoverCell(system, fault.Start, trials)
	x := &c.Settings
	x.Columns, x.Cluster.Absent, x.Limit = []string{"join_ms"}, []NodeID{5}, 5000*ms
	x.Network.Delay, x.Disk.Fsync = random.Always(5*Time(ms)), random.Always(Time(ms))
	x.Probe.Interval = 100 * ms
	x.Faults[0].Target = fault.Target{Who: fault.Fixed, Node: 5}
	return c
}

// In Raft, a joining server gets a heartbeat within one heartbeat interval. The server rejects the heartbeat,
// and has the leader's entries two messages later. In Zab the joining server asks for the leader at once. It
// then needs eight consecutive messages and one disk write.
//
// After a power-off the first heartbeat goes to a dead connection, so a second heartbeat is needed. A join is
// measured only if clients write.
func TestJoiningTakesTheMessagesThatTheProtocolNeeds(t *testing.T) {
	need.Slow(t)
	for _, c := range []struct {
		system      string
		least, most results.Number
	}{{"raft", 15, 15 + 75 + 2}, {"etcd", 15, 15 + 75 + 2}, {"zab", 40, 40 + 2}, {"hashicorp", 1, 2000}} {
		for _, kind := range []fault.Kind{fault.Start, fault.Crash, fault.PowerOff} {
			cell := lateJoinCell(c.system, 30)
			if f := &cell.Settings.Faults[0]; kind != fault.Start {
				*f = settings.FaultSpec{At: f.At, Kind: kind, Target: fault.Target{Who: fault.Leader}, For: 1000 * ms}
				cell.Settings.Cluster.Absent = nil
			}
			system, err := Lookup(c.system)
			if err != nil {
				t.Fatal(err)
			}
			most := c.most
			if system.Protocol == "raft" && kind == fault.PowerOff {
				most += 75
			}
			rows, sum := measure(t, cell, 1)
			for _, r := range rows {
				if r.Outcome != results.OK || !(r.JoinMS >= c.least && r.JoinMS <= most) {
					t.Errorf("%s %v, trial %d: %v, joined after %v ms", c.system, kind, r.Trial, r.Outcome, r.JoinMS)
				}
				if elects := kind != fault.Start; elects != (r.ElectMS > 0) {
					t.Errorf("%s %v, trial %d: elected after %v ms", c.system, kind, r.Trial, r.ElectMS)
				}
			}
			if _, again := measure(t, cell, 2); system.Reproducible && again.Checksum != sum.Checksum {
				t.Errorf("%s %v: the same seed, another run", c.system, kind)
			}
		}
	}
}

// If the cluster has no leader, a starting server waits for a leader. The trial is censored if no leader
// appears.
func TestAServerThatFindsNoLeaderDoesNotJoin(t *testing.T) {
	for _, system := range []string{"raft", "etcd", "zab"} {
		cell := lateJoinCell(system, 5)
		cell.Settings.Faults = append(cell.Settings.Faults, settings.FaultSpec{At: random.Always(second), Kind: fault.Partition, Groups: [][]NodeID{{1, 2}, {3, 4}, {5}}})
		cell.Settings.Faults[0].At = random.Always(2 * second)
		rows, _ := measure(t, cell, 1)
		for _, r := range rows {
			if r.Outcome != results.Censored || r.JoinMS == r.JoinMS {
				t.Errorf("%s, trial %d: %v, joined after %v ms", system, r.Trial, r.Outcome, r.JoinMS)
			}
		}
	}
}
