package run

import (
	"testing"

	"raftzab/internal/fault"
	"raftzab/internal/random"
	"raftzab/internal/results"
)

// splitCell returns a cell in which a partition leaves the leader with one follower for a second. Messages
// take 5 ms.
func splitCell(system string, trials int, columns ...string) *Cell {
	c := failoverCell(system, fault.Partition, trials)
	x := &c.Settings
	x.Columns, x.Limit = columns, 8000*ms
	x.Network.Delay, x.Disk.Fsync = random.Always(5*Time(ms)), random.Always(Time(ms))
	x.Network.RTOMax, x.Probe.Interval = 120_000*ms, 20*ms
	x.Faults[0].Groups, x.Faults[0].For = [][]NodeID{{1, 2}, {3, 4, 5}}, 1000*ms
	return c
}

// A leader in the minority cannot know the outcome of a write. It replies Unknown when it steps down. A plain
// Raft leader steps down after the heal. With CheckQuorum and in Zab, the leader steps down before the heal.
// The majority's write succeeds during the partition, and reaches all servers after the heal.
func TestAWriteInTheMinorityIsUnknownAndNeverKept(t *testing.T) {
	for _, c := range []struct {
		system string
		quorum bool // raft.check_quorum
		early  bool // the client gets its reply before the heal
	}{{"raft", false, false}, {"raft", true, true}, {"etcd", false, false}, {"etcd", true, true}, {"zab", false, true}, {"hashicorp", true, true}} {
		cell := splitCell(c.system, 10, splitBrainColumns...)
		cell.Settings.Raft.CheckQuorum = &c.quorum
		rows, sum := measure(t, cell, 1)
		for _, r := range rows {
			if r.Outcome != results.OK || r.MinorityWrite != results.Unknown || r.MinorityKept != 0 || r.MinorityAcks != 0 || !(r.MinorityOpen > 0) || !(r.LevelMS > 0) {
				t.Errorf("%s %t, trial %d: %v, %q, kept %v, %v acknowledged, %v unknown, level after %v ms", c.system, c.quorum, r.Trial, r.Outcome, r.MinorityWrite, r.MinorityKept, r.MinorityAcks, r.MinorityOpen, r.LevelMS)
			}
			if early := r.MinorityTook < 950; early != c.early || !isNumber(r.MinorityTook) {
				t.Errorf("%s %t, trial %d: the client was told after %v ms", c.system, c.quorum, r.Trial, r.MinorityTook)
			}
			if !(r.MajorityTook >= r.ElectMS && r.MajorityTook <= r.ElectMS+60) { // a probe interval, plus round trips to the client and the followers
				t.Errorf("%s, trial %d: active after %v ms, the majority's write acknowledged after %v ms", c.system, r.Trial, r.ElectMS, r.MajorityTook)
			}
			if all := r.MinorityAcks + r.MinorityRefuse + r.MinorityOpen + r.MinorityMute; !(all >= 99 && all <= 101) { // the probes of two servers for one second
				t.Errorf("%s, trial %d: %v writes to the minority", c.system, r.Trial, all)
			}
		}
		if system, _ := Lookup(c.system); system.Reproducible {
			if _, again := measure(t, cell, 2); again.Checksum != sum.Checksum {
				t.Errorf("%s: the same seed, another run", c.system)
			}
		}
	}
}

func isNumber(x results.Number) bool { return x == x }

// If the leader keeps its majority, the meter sends no minority write.
func TestAnIsolatedFollowerLeavesNoWriteInTheMinority(t *testing.T) {
	cell := splitCell("raft", 2, "minority_write")
	f := &cell.Settings.Faults[0]
	f.Kind, f.Groups, f.Target.Who = fault.Isolate, nil, fault.Follower
	rows, _ := measure(t, cell, 1)
	for _, r := range rows {
		if r.Outcome != results.OK || r.MinorityWrite != "" {
			t.Errorf("trial %d: %v, %q", r.Trial, r.Outcome, r.MinorityWrite)
		}
	}
}

// One of these columns is enough to fill all of them.
var splitBrainColumns = []string{"minority_write", "level_ms"}
