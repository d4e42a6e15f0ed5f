package run

import (
	"slices"

	"raftzab/bench/fault"
	"raftzab/protocols"
)

// Servers returns the number of all servers: voters, observers and spares.
func (c *Cluster) Servers() int { return c.Voters + c.Observers + c.Spare }

func (s *Settings) serverCount() int { return s.Cluster.Servers() }

func (s *Settings) serverIDs() []NodeID { return protocols.NumberedMembers(s.serverCount(), 0).Voters }

func (s *Settings) spareIDs() []NodeID { return s.serverIDs()[s.Cluster.Voters+s.Cluster.Observers:] }

// ChangesMembers reports whether a fault adds or removes a server.
func (s *Settings) ChangesMembers() bool {
	for i := range s.Faults {
		if s.Faults[i].Kind.Has(fault.Changes) {
			return true
		}
	}
	return false
}

// possibleVoters returns the greatest number of a server that may ever vote. Each of these servers has a probe.
func (s *Settings) possibleVoters() int {
	if s.ChangesMembers() {
		return s.serverCount()
	}
	return s.Cluster.Voters
}

// members returns the members with which each trial begins.
func (s *Settings) members() protocols.Members {
	return protocols.NumberedMembers(s.Cluster.Voters, s.Cluster.Observers)
}

func (s *Settings) memberIDs() (voters, observers []NodeID) {
	return s.members().Voters, s.members().Observers
}

// forNode returns the settings for one Raft server. If a [[node]] section sets an election timeout for the
// server, the result has this timeout.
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

// initialRegisters returns the registers that each Raft server has on its disk at the first start, indexed by
// ID. The first register holds the term. The result is nil if the scenario sets no initial term.
func (x *Settings) initialRegisters() (all []protocols.Registers) {
	for i := range x.Nodes {
		n := &x.Nodes[i]
		if n.Term > 0 && all == nil {
			all = make([]protocols.Registers, x.serverCount()+1)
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
