package protocols

import "testing"

func TestOnlyVotersCountForAMajority(t *testing.T) {
	m := Members{Voters: []NodeID{2, 900, 3, 7}, Observers: []NodeID{1}}
	for id, want := range map[NodeID]bool{None: false, 1: false, 2: true, 3: true, 4: false, 900: true} {
		if m.IsVoter(id) != want {
			t.Errorf("IsVoter(%d) is not %v", id, want)
		}
	}
	if m.HasMajority(func(id NodeID) bool { return id <= 3 }) || !m.HasMajority(func(id NodeID) bool { return id >= 3 }) || m.Minority() != 1 {
		t.Error("a majority of four voters is three")
	}
}
