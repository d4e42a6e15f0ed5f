package scenario

import (
	"regexp"
	"slices"

	"raftzab/bench/run"
	"raftzab/internal/catalog/registry"
	"raftzab/internal/model/partition"
	"raftzab/internal/text/tomltree"
)

// This file expands "fault[0].groups" = "all" in [sweep]. The values of that sweep depend on the number of
// voters, which can differ between cells.

var groupsKey = regexp.MustCompile(`^(fault\[\d+\])\.groups$`)

// isAllPartitions reports whether an assignment of [sweep] asks for all partitions.
func isAllPartitions(a assignment) bool {
	return a.Value.Value == "all" && groupsKey.MatchString(canonicalKey(a.Path))
}

// addPartitions gives a sweep the partitions of each cluster size that the file or a flag names.
func (x *expansion) addPartitions(s *sweepSpec) {
	if !x.checkAssignment(assignment{Path: s.path, Value: groupsNode([][]int{{1}}, s.at)}) {
		return
	}
	s.allPartitions, s.byVoters = true, map[int64][]*node{}
	sizes := x.clusterSizes()
	for voters := int64(partition.MinVoters); voters <= partition.MaxVoters; voters++ {
		if !slices.Contains(sizes, voters) {
			continue
		}
		for _, g := range partition.All(int(voters)) {
			s.byVoters[voters] = append(s.byVoters[voters], groupsNode(g.Groups(), s.at))
		}
		s.values = append(s.values, s.byVoters[voters]...)
	}
	if s.values == nil { // keep the sweep, so that each cell reports its number of voters
		s.values = []*node{groupsNode([][]int{{1}}, s.at)}
	}
}

// clusterSizes returns all numbers of voters that the file and the flags can give a cell.
func (x *expansion) clusterSizes() []int64 {
	sizes := []int64{votersIn(x.base)}
	all := x.allAssignments()
	tables := []*node{x.doc.Sweep} // allAssignments lacks the tables that are not read yet
	for _, e := range x.doc.Runs {
		tables = append(tables, e.Set)
	}
	for _, n := range tables {
		if n == nil {
			continue
		}
		if t, ok := n.Value.(*table); ok {
			all = append(all, tomltree.Flatten(t, "")...)
		}
	}
	for _, a := range all {
		key := canonicalKey(a.Path)
		a.Value.Walk(func(n *node) {
			if size, ok := n.Value.(int64); ok && key == "cluster.voters" {
				sizes = append(sizes, size)
			} else if names, ok := n.Value.([]*node); ok && key == "cluster.regions" {
				sizes = append(sizes, int64(len(names)))
			}
		})
	}
	return sizes
}

// groupsNode converts groups of servers to a swept value.
func groupsNode(groups [][]int, at origin) *node {
	var outer []*node
	for _, group := range groups {
		var inner []*node
		for _, id := range group {
			inner = append(inner, &node{Value: int64(id)})
		}
		outer = append(outer, &node{Value: inner})
	}
	return (&node{Value: outer}).WithOrigin(at)
}

// count returns the largest number of values that the sweep has for one cell.
func (s *sweepSpec) count() int {
	if s.byVoters == nil {
		return len(s.values)
	}
	most := 1
	for _, values := range s.byVoters {
		most = max(most, len(values))
	}
	return most
}

// partitionOf returns the i-th partition for the cell with the given settings. It returns nil if the cell has
// fewer partitions, or if its settings do not suit the sweep.
func (x *expansion) partitionOf(s *sweepSpec, i int, tree *node) *node {
	fault := groupsKey.FindStringSubmatch(canonicalKey(s.path))[1]
	voters := votersIn(tree)
	observers, _ := valueAt(tree, "cluster.observers").(int64)
	switch {
	case voters == 0 && i == 0:
		return s.values[0] // the decoder reports the key
	case voters == 0:
	case voters < partition.MinVoters || voters > partition.MaxVoters:
		x.f.r.add(s.at, `"all" is for %d to %d voters, but cluster.voters is %d; change that number, or use a list of partitions`, partition.MinVoters, partition.MaxVoters, voters)
	case observers > 0:
		x.f.r.add(s.at, `"all" is for clusters without observers, but cluster.observers is %d; remove them, or use a list of partitions`, observers)
	case valueAt(tree, fault+".kind") != "partition" || valueAt(tree, fault+".target") != "leader":
		x.f.r.add(s.at, `"all" needs a partition in which server 1 is the leader; use kind = "partition" and target = "leader" in %s`, fault)
	case i < len(s.byVoters[voters]):
		return s.byVoters[voters][i]
	}
	return nil
}

// drawFirstLeader makes Zab's first leader random in a sweep over all partitions, unless the scenario chooses
// it. Otherwise the leader would always have the greatest number.
func (x *expansion) drawFirstLeader(tree *node, s *run.System) {
	i := slices.IndexFunc(x.sweep, func(w sweepSpec) bool { return w.allPartitions })
	isPlaced := valueAt(tree, "zab.first_leader") != nil || valueAt(tree, "cluster.leader") != nil
	if i >= 0 && s.Protocol == "zab" && registry.ProtocolOf(s.Name) != registry.Other && !isPlaced {
		st, _ := tomltree.ParsePath("zab.first_leader")
		tree.Assign(st, &node{At: x.sweep[i].at, Value: "random"}, x.f.path) // the decoder reports a [zab] that is no section
	}
}

// valueAt returns the value of a key in a tree, or nil.
func valueAt(tree *node, path string) any {
	st, _ := tomltree.ParsePath(path)
	if n, ok := tree.Find(st); ok {
		return n.Value
	}
	return nil
}
