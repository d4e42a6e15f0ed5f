package catalog

import (
	"maps"
	"slices"
)

// This file has the features that systems lack for different reasons. If the reason is always the same, the key itself
// names its systems; see settings.Key.

// Several systems use these reasons in System.Lacks.
const (
	noObservers = "it has no observers here"
	noSnapshots = "it keeps its whole log here"
	NoDatagrams = "it needs channels that keep the order, and lose nothing while both ends live"
	noNodes     = "its servers are all alike here"
)

var zabLacks = map[string]string{
	"zab.ours":                "all its servers are this project's",
	"network.channel":         NoDatagrams,
	"node.election_timeout":   "it has ticks instead of an election timeout",
	"node.disconnect_timeout": "its followers react to a closed connection at once",
}

var etcdLacks = map[string]string{
	"cluster.snapshot_entries": noSnapshots,
	"raft.max_entries":         "it limits messages by their size in bytes",
	"raft.chunk_size":          noSnapshots,
	"raft.trailing":            noSnapshots,
	"fault.empty_disk":         "its library panics when a server has lost its log",
}

var hashicorpLacks = map[string]string{
	"cluster.observers": noObservers,
	"network.channel":   NoDatagrams,
	"node":              noNodes,
	"raft.check_quorum": "its leaders always step down without a majority, and its servers always refuse votes while they have a leader",
	"raft.chunk_size":   "it sends a snapshot as one stream",
	"fault.fail":        "its disks do not fail here",
}

var etcdServerLacks = map[string]string{
	"cluster.observers":        noObservers,
	"cluster.snapshot_entries": "it uses the product's own settings for snapshots",
	"network.channel":          NoDatagrams,
	"node":                     noNodes,
	"raft.check_quorum":        "its leaders always step down without a majority",
	"raft.window":              "it uses the product's own setting",
	"raft.max_entries":         "it limits messages by their size in bytes",
	"raft.chunk_size":          "it uses the product's own setting",
	"raft.trailing":            "it uses the product's own setting",
	"fault.fail":               "its disks do not fail here",
	"fault.empty_disk":         "its servers keep their disks here",
}

var consulServerLacks = func() map[string]string {
	all := maps.Clone(etcdServerLacks)
	all["raft.max_entries"] = "it uses the product's own setting"
	return all
}()

var zookeeperLacks = map[string]string{
	"cluster.snapshot_entries": "it uses the product's own settings for snapshots",
	"zab.sync":                 "it has one kind of sync",
	"node":                     noNodes,
	"fault.fail":               "its disks do not fail here",
	"fault.empty_disk":         "its servers keep their disks here",
	"zab.ours":                 "it has only real servers; use the system mixed",
}

var mixedLacks = func() map[string]string {
	all := maps.Clone(zookeeperLacks)
	delete(all, "zab.ours")
	return all
}()

// DeclaredLacks is for all programs that scenarios declare.
var DeclaredLacks = map[string]string{
	"cluster.observers":        noObservers,
	"cluster.snapshot_entries": "it uses the program's own settings for snapshots",
	"node":                     noNodes,
	"fault.fail":               "its disks do not fail here",
	"fault.caught_up":          "it does not report what it has committed",
	"workload.monotonic":       "its clients do not tell a server what they have seen",
}

// IsLacked reports whether a built-in system lacks a feature.
func IsLacked(feature string) bool {
	return slices.ContainsFunc(systems, func(s *System) bool { return s.Lacks[feature] != "" })
}
