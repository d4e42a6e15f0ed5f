package run

import (
	"testing"

	"raftzab/bench/fault"
	"raftzab/bench/random"
)

// If a partition has a target, the numbers in its groups are not server IDs. The number 1 stands for the
// target.
func TestPartitionGroupsAreRelativeToTheTarget(t *testing.T) {
	s := &Settings{Cluster: Cluster{Voters: 5, Observers: 1}}
	for i := range 3 {
		s.Faults = append(s.Faults, FaultSpec{At: random.Distribution{Shape: random.Constant, A: Time(i+1) * second}, Kind: fault.Partition,
			Target: fault.Target{Who: fault.Fixed, Node: NodeID(4 - i/2)}, Groups: [][]NodeID{{1, 2, 6}, {3, 4, 5}}})
	}
	drawn := map[NodeID]bool{}
	for trial := range 20 {
		var a faultScheduler
		a.reset(&Cell{Seed: 1, Settings: *s}, trial)
		f, ok := a.Due(second, 0, &epochSystem{})
		again, ok2 := a.Due(2*second, 0, &epochSystem{})
		if !ok || !ok2 || len(f.Nodes) > 0 || f.Groups[0][0] != 4 || f.Groups[0][2] != 6 || again.String() != f.String() {
			t.Fatalf("trial %d: %v and %v", trial, f, again)
		}
		if other, ok := a.Due(3*second, 0, &epochSystem{}); !ok || other.Groups[0][0] != 3 {
			t.Fatalf("trial %d: the target is 3, but the fault is %v", trial, other)
		}
		seen := map[NodeID]bool{}
		for _, g := range f.Groups {
			for _, id := range g {
				seen[id] = true
			}
		}
		if len(seen) != 6 {
			t.Errorf("trial %d: %v", trial, f)
		}
		drawn[f.Groups[0][1]] = true
	}
	if len(drawn) != 4 {
		t.Errorf("2 was only ever played by %v", drawn)
	}
}
