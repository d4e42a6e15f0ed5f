package run

import (
	"slices"

	"raftzab/bench/fault"
	"raftzab/protocols"
)

// members returns the number of voters and observers.
func (s *Settings) members() int { return s.Cluster.Voters + s.Cluster.Observers }

// forNode returns the settings for one Raft server, with its own election timeout if it has one.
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

// registers returns the initial registers of the Raft servers, indexed by ID. It returns nil if no server has
// a configured term.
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

// clockFaults returns the faults that set the configured skew and drift of the servers' clocks.
func (x *Settings) clockFaults() (faults []fault.Fault) {
	for _, n := range x.Nodes {
		if n.ClockSkew == 0 && n.ClockDrift == 0 {
			continue
		}
		faults = append(faults, fault.Fault{Kind: fault.Clock, Nodes: n.ID, Skew: n.ClockSkew.Time(), Drift: n.ClockDrift})
	}
	return faults
}

// restoreDrift returns the faults that restore the configured drift of the given servers after a clock fault.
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
