package run

import (
	"slices"

	"raftzab/bench/fault"
	"raftzab/protocols"
)

// members is how many servers there are, with and without a vote.
func (s *Settings) members() int { return s.Cluster.Voters + s.Cluster.Observers }

// own returns the settings of one server of Raft, which may have a timeout of its own.
func (x *Settings) forNode(id NodeID) *Settings {
	for i := range x.Nodes {
		if n := &x.Nodes[i]; n.Timeout != (Range{}) && slices.Contains(n.ID, id) {
			of := *x
			of.Raft.ElectionTimeout = n.Timeout
			return &of
		}
	}
	return x
}

// registers are those of Raft's servers, by id, where some start in a term; else nil.
func (x *Settings) registers() (all []protocols.Registers) {
	for i := range x.Nodes {
		n := &x.Nodes[i]
		if n.Term > 0 && all == nil {
			all = make([]protocols.Registers, x.members()+1)
		}
		for _, id := range n.ID {
			if n.Term > 0 {
				all[id][0] = uint64(n.Term)
			}
		}
	}
	return all
}

// clocks are the faults that give servers the clocks that the settings say.
func (x *Settings) clockFaults() (faults []fault.Fault) {
	for _, n := range x.Nodes {
		if n.ClockSkew == 0 && n.ClockDrift == 0 {
			continue
		}
		faults = append(faults, fault.Fault{Kind: fault.Clock, Nodes: n.ID, Skew: n.ClockSkew.Time(), Drift: n.ClockDrift})
	}
	return faults
}

// pace gives back to servers whose drift has ended the one that the settings say.
func (x *Settings) restoreDrift(ids []NodeID) (faults []fault.Fault) {
	for _, n := range x.Nodes {
		for _, id := range ids {
			if n.ClockDrift != 0 && slices.Contains(n.ID, id) {
				faults = append(faults, fault.Fault{Kind: fault.Clock, Nodes: []NodeID{id}, Drift: n.ClockDrift})
			}
		}
	}
	return faults
}
