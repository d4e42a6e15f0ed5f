package catalog

import "maps"

// Several systems use these reasons in System.Lacks.
const (
	noObservers     = "it has no observers here"
	noSnapshots     = "it keeps its whole log here"
	NoDatagrams     = "it needs channels that keep the order, and lose nothing while both ends live"
	noNodes         = "its servers are all alike here"
	noForwards      = "only its leader takes writes and linearizable reads here; write this key in [etcd]"
	noWatching      = "its followers ignore closed connections"
	noCommitTimeout = "only hashicorp has this setting; write this key in [hashicorp]"
)

var raftLacks = map[string]string{"raft.forward": noForwards, "raft.commit_timeout": noCommitTimeout}

var zabLacks = map[string]string{
	"zab.jvm":               "it does not run in a JVM",
	"zab.jvm_warmup":        "it does not run in a JVM",
	"zab.ours":              "all its servers are this project's",
	"network.channel":       NoDatagrams,
	"node.election_timeout": "it has ticks instead of an election timeout",
}

var etcdLacks = map[string]string{
	"raft.commit_timeout":      noCommitTimeout,
	"cluster.snapshot_entries": noSnapshots,
	"raft.candidate_timeout":   "it has one timeout for followers and candidates",
	"raft.disconnect_timeout":  noWatching,
	"raft.clock_drift":         "it has no lease reads here",
	"raft.backtrack":           "it has its own method to find the end of a follower's log",
	"raft.max_entries":         "it limits messages by their size in bytes",
	"raft.chunk_size":          noSnapshots,
	"raft.trailing":            noSnapshots,
	"fault.empty_disk":         "its library panics when a server has lost its log",
}

var hashicorpLacks = map[string]string{
	"raft.forward":            noForwards,
	"cluster.observers":       noObservers,
	"network.channel":         NoDatagrams,
	"node":                    noNodes,
	"raft.check_quorum":       "its leaders always step down without a majority, and its servers always refuse votes while they have a leader",
	"raft.disconnect_timeout": noWatching,
	"raft.clock_drift":        "it has no lease reads here",
	"raft.backtrack":          "it has its own method to find the end of a follower's log",
	"raft.window":             "it has at most two AppendEntries in flight to a server",
	"raft.chunk_size":         "it sends a snapshot as one stream",
	"fault.fail":              "its disks do not fail here",
}

var etcdServerLacks = map[string]string{
	"raft.commit_timeout":      noCommitTimeout,
	"cluster.observers":        noObservers,
	"cluster.snapshot_entries": "it uses the product's own settings for snapshots",
	"network.channel":          NoDatagrams,
	"node":                     noNodes,
	"raft.candidate_timeout":   "it has one timeout for followers and candidates",
	"raft.check_quorum":        "its leaders always step down without a majority",
	"raft.disconnect_timeout":  noWatching,
	"raft.clock_drift":         "it has no lease reads here",
	"raft.backtrack":           "it has its own method to find the end of a follower's log",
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
	"workload.monotonic":       "its clients have a separate connection to each server here",
	"cluster.snapshot_entries": "it uses the product's own settings for snapshots",
	"zab.committed_log":        "it uses the product's own setting for the committed log",
	"zab.connected_candidates": "its vote does not test whether the winner reaches a quorum",
	"zab.finalize_early":       "it always waits for the whole finalizeWait",
	"zab.sync":                 "it has one kind of sync",
	"zab.last_counter":         "it always counts to 2^32-2",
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
