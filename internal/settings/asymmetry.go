package settings

import (
	"fmt"
	"slices"

	"raftzab/internal/fault"
	"raftzab/internal/network"
	"raftzab/protocols"
)

// This file says whether it matters which voter leads.

// HasUnevenReaders reports whether some servers have clearly more readers than others.
func HasUnevenReaders(s *Settings) bool {
	w, servers := &s.Workload, max(1, s.Cluster.Voters+s.Cluster.Observers)
	isUneven := 50*(w.Clients%servers) > w.Clients*(servers-1) // the share of the other reads can differ by more than 2 %
	return isUneven && !w.Shuffle && w.Reads > 0 && ReadersAttach(s) == "any"
}

// Asymmetry says why it matters which voter leads, or returns "".
func Asymmetry(s *Settings) string {
	isVoter := func(id protocols.NodeID) bool { return int(id) <= s.Cluster.Voters }
	singlesOut := func(ids []protocols.NodeID) bool {
		voters := len(slices.DeleteFunc(slices.Clone(ids), func(id protocols.NodeID) bool { return !isVoter(id) }))
		return 0 < voters && voters < s.Cluster.Voters
	}
	namesVoter := func(f FaultSpec) bool { return slices.ContainsFunc(namedServers(f), singlesOut) }
	switch {
	case PlacesDiffer(s):
		return "Network links differ between servers"
	case slices.ContainsFunc(s.Nodes, func(n Node) bool { return slices.ContainsFunc(n.ID, isVoter) }):
		return "The servers are configured differently"
	case !s.Cluster.LeaderFirst && slices.ContainsFunc(s.Faults, namesVoter): // with leader_first, the numbers follow the leader
		return "A fault targets fixed server IDs"
	}
	return ""
}

// namedServers returns the lists of servers that a fault hits whatever their roles are. An absent server is never the leader.
func namedServers(f FaultSpec) (lists [][]protocols.NodeID) {
	if f.Kind == fault.Start {
		return nil
	}
	if f.Target.Who == fault.Nobody { // with a target, the numbers in the groups stand for roles
		lists = slices.Clone(f.Groups)
	}
	return append(lists, f.Target.Named(), f.From.Named(), f.To.Named())
}

// PlacesDiffer reports whether the voters have different links to the other servers, or to the clients.
func PlacesDiffer(s *Settings) bool {
	if len(s.Links) == 0 {
		return false
	}
	cfg := NetworkConfig(s)
	first := linksOf(s, cfg, 1)
	for id := protocols.NodeID(2); int(id) <= s.Cluster.Voters; id++ {
		if !slices.Equal(linksOf(s, cfg, id), first) {
			return true
		}
	}
	return false
}

// linksOf describes the links of a voter, in an order that does not depend on the numbers of the servers.
func linksOf(s *Settings, cfg network.Config, id protocols.NodeID) (links []string) {
	for peer := protocols.NodeID(1); int(peer) <= cfg.Nodes; peer++ {
		if peer != id {
			links = append(links, fmt.Sprint(int(peer) <= s.Cluster.Voters, cfg.Quality(id, peer), cfg.Quality(peer, id)))
		}
	}
	slices.Sort(links)
	for _, region := range []string{s.Clients.Region, s.Writers.Region, s.Readers.Region} {
		if region != "" {
			cfg.Clients, cfg.Beside = nil, FirstServerIn(s, region)
			links = append(links, fmt.Sprint(cfg.ClientLinks(id)))
		}
	}
	return links
}
