package scenario

import (
	"cmp"
	"slices"

	"raftzab/internal/catalog/registry"
	"raftzab/internal/fault"
	"raftzab/internal/settings"
	"raftzab/protocols"
)

// This file keeps the IDs of the servers from deciding a result. Left alone, Zab elects the highest ID.

func (dr *draft) assumePlacement() {
	s, c := &dr.Settings, &dr.Cluster
	if dr.Conditions == "equal" && c.Voters > 1 {
		if (settings.Asymmetry(s) != "" || hasUnevenReaders(s)) && dr.mayPlaceLeader() {
			assume(dr, "cluster.leader", &c.Leader, fault.Target{Who: fault.Random})
		}
		assume(dr, "cluster.shuffle", &c.Shuffle, settings.PlacesDiffer(s) && !namesServers(s))
	}
	c.Shuffle = c.Shuffle && !dr.isLive() && dr.system.Protocol == "zab" && registry.ProtocolOf(dr.system.Name) != registry.Other
}

// hasUnevenReaders reports whether the readers fill the servers from ID 1, and leave some with fewer.
func hasUnevenReaders(s *settings.Settings) bool {
	completed := *s
	completed.Workload.Attach = cmp.Or(s.Workload.Attach, "any")
	return !s.Workload.OfLeader() && settings.HasUnevenReaders(&completed)
}

// mayPlaceLeader reports whether the system can be given a first leader, without changing the subject of the cell.
func (dr *draft) mayPlaceLeader() bool {
	return !settings.ArrangesFirstElection(&dr.Settings, dr.system.Protocol) &&
		whyLeaderIsFixed(&dr.Cluster, dr.world, dr.system, dr.Declared != nil) == ""
}

// namesServers reports whether a cell singles out a server, so that its author may rely on Zab's order. Links only say where the
// servers are, and so does a list of whole regions, whether it is written with names or with IDs.
func namesServers(s *settings.Settings) bool {
	lists := append(serversOfFaults(s), s.Cluster.Absent, s.Cluster.Leader.Named(), s.Zab.FirstLeader.Named())
	for _, n := range s.Nodes {
		lists = append(lists, n.ID)
	}
	for _, r := range s.Requests {
		lists = append(lists, r.To.Named())
	}
	return slices.ContainsFunc(lists, func(ids []protocols.NodeID) bool { return !areWholeRegions(ids, s.Cluster.Regions) })
}

// serversOfFaults returns each list of servers that a fault names.
func serversOfFaults(s *settings.Settings) (lists [][]protocols.NodeID) {
	for _, f := range s.Faults {
		lists = append(lists, f.Target.Named(), f.From.Named(), f.To.Named())
		if f.Target.Who == fault.Nobody { // with a target, the numbers in the groups stand for roles
			lists = append(lists, f.Groups...)
		}
	}
	return lists
}

func areWholeRegions(ids []protocols.NodeID, regions []string) bool {
	inRegions := 0
	for _, region := range regions {
		if slices.ContainsFunc(ids, func(id protocols.NodeID) bool { return int(id) <= len(regions) && regions[id-1] == region }) {
			inRegions++
		}
	}
	return inRegions == len(ids)
}
