package warning

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"raftzab/internal/scenario/stored"
)

// Without cluster.leader, the systems have different leaders. That matters wherever the voters are not all alike.

var leader = &kind{
	name:    "unequal-leaders",
	when:    "The servers differ in their links, settings or faults. Zab mostly elects the greatest number, and Raft any server.",
	columns: allColumns,
	key:     "cluster.leader",
	remedy:  "Set cluster.leader",
	peers:   otherSystems,
	class: func(c *cell) string {
		if c.asymmetry() == "" {
			return ""
		}
		return c.leaderRule()
	},
	sentence: func(g groups) string { return g.first().asymmetry() + otherLeaders(g) },
}

// successor concerns the leader after a failover, which no key places.
var successor = &kind{
	name:    "unequal-successors",
	when:    "The servers differ in their links, and a failover elects another leader in each system.",
	columns: allColumns,
	key:     "cluster.leader",
	remedy:  "Try another order of the servers, or split a figure by leader",
	peers:   otherSystems,
	class: func(c *cell) string {
		switch {
		case c.Cluster.Leader == "" || !slices.ContainsFunc(c.Faults, mayHitLeader) || !c.placesDiffer():
			return ""
		case c.isZab():
			return "mostly has the greatest number"
		}
		return "can be any server"
	},
	sentence: func(g groups) string {
		return "The next leader " + g.String() + ", and the servers differ in their place"
	},
}

// readersAtLeader concerns the share of reads that the leader answers. These reads are never stale.
var readersAtLeader = &kind{
	name:    "unequal-readers",
	when:    "Some servers have more readers than others, and the systems have different leaders.",
	columns: named("stale", "own_write_missed"),
	key:     "cluster.leader",
	remedy:  "Set cluster.leader",
	peers:   otherSystems,
	class: func(c *cell) string {
		w, servers := &c.Workload, max(1, c.Cluster.Voters+c.Cluster.Observers)
		isUneven := 50*(w.Clients%servers) > w.Clients*(servers-1) // the share of the other reads can differ by more than 2 %
		if w.Reads == 0 || cmp.Or(c.Readers.Attach, w.Attach) != "any" || !isUneven || c.asymmetry() != "" {
			return ""
		}
		return c.leaderRule()
	},
	sentence: func(g groups) string { return "Some servers have more readers than others" + otherLeaders(g) },
}

const greatestNumber = "the greatest number"

// leaderRule says how a cell gets its leader. It returns "" if the scenario has chosen one for all systems, or cannot do so.
func (c *cell) leaderRule() string {
	switch {
	case c.Cluster.Leader != "" || c.Cluster.Voters == 1 || c.Declared != nil:
		return ""
	case c.isZab() && c.Zab.FirstLeader != "":
		return c.Zab.FirstLeader
	case c.isZab():
		return greatestNumber
	case c.Mode == "live": // the leader of the last trial stays
		return c.System
	}
	return "random"
}

func otherLeaders(g groups) string {
	rule := ""
	if names := g.names(greatestNumber); names != "" {
		rule = fmt.Sprintf(" (in %s mostly the greatest number)", names)
	}
	return ", and the systems have different leaders" + rule
}

// asymmetry says why it matters which voter leads, or returns "".
func (c *cell) asymmetry() string {
	isVoter := func(id int) bool { return id <= c.Cluster.Voters }
	switch {
	case c.placesDiffer():
		return "The servers differ in their place"
	case slices.ContainsFunc(c.Nodes, func(n stored.Node) bool { return slices.ContainsFunc(n.ID, isVoter) }):
		return "The servers differ in their settings"
	case !c.Cluster.LeaderFirst && slices.ContainsFunc(c.Faults, func(f stored.Fault) bool { return slices.ContainsFunc(namedServers(&f), isVoter) }):
		return "A fault names servers by their numbers"
	}
	return ""
}

// namedServers returns the servers that a fault hits whatever their roles are. An absent server is not the leader in any system.
func namedServers(f *stored.Fault) (ids []int) {
	if f.Kind == "start" {
		return nil
	}
	if f.Target == "" {
		ids = slices.Concat(f.Groups...)
	}
	for _, target := range []string{f.Target, f.From, f.To} {
		_, list, _ := strings.Cut(target, ":")
		for text := range strings.SplitSeq(list, ",") {
			if id, err := strconv.Atoi(text); err == nil {
				ids = append(ids, id)
			}
		}
	}
	return ids
}

// placesDiffer reports whether the voters have different links to the other servers, or to the clients.
func (c *cell) placesDiffer() bool {
	if len(c.Links) == 0 {
		return false
	}
	for id := 2; id <= c.Cluster.Voters; id++ {
		if !slices.Equal(c.linksOf(id), c.linksOf(1)) {
			return true
		}
	}
	return false
}

// linksOf describes the links of a voter, in an order that does not depend on the numbers of the servers.
func (c *cell) linksOf(id int) (links []string) {
	for peer := 1; peer <= c.Cluster.Voters+c.Cluster.Observers+c.Cluster.Spare; peer++ {
		if peer != id {
			links = append(links, fmt.Sprint(peer <= c.Cluster.Voters, c.link(id, peer), c.link(peer, id)))
		}
	}
	slices.Sort(links)
	for _, region := range []string{c.Clients.Region, c.Writers.Region, c.Readers.Region} {
		if home := 1 + slices.Index(c.Cluster.Regions, region); home > 0 {
			links = append(links, fmt.Sprint(c.link(home, id), c.link(id, home)))
		}
	}
	return links
}

// link returns the properties of a directed link that the scenario has set for it.
func (c *cell) link(from, to int) (q stored.Quality) {
	for _, l := range c.Links {
		if from != to && (slices.Contains(l.From, from) && slices.Contains(l.To, to) || l.Both && slices.Contains(l.From, to) && slices.Contains(l.To, from)) {
			q = l.Quality
		}
	}
	return q
}
