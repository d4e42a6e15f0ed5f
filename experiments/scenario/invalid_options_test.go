package scenario

import "strings"

// runSectionFor returns a [[run]] section for one more system.
func runSectionFor(system string) string {
	return "[[run]]\nmode = \"sim\"\nsystems = [\"" + system + "\"]\ntrials = 10\n"
}

var badOptions = []invalidCase{
	// Options of Raft.
	{`an option that is no truth`, `[raft]
prevote = "yes"
`,
		`x.toml:11: raft.prevote: "yes" is neither true nor false; use true or false`},
	{`a word that is no backtrack`, `[raft]
backtrack = "two"
`,
		`x.toml:11: raft.backtrack: "two" is not a valid value; use "term" or "one"`},
	{`a lease without the servers' loyalty`, `[raft]
clock_drift = 0.01
`,
		`x.toml:11: raft.clock_drift: not supported by raft: leases need servers that ignore vote requests; also set check_quorum = true, or remove it`},
	{`a bound that no clock keeps`, `[raft]
check_quorum = true
clock_drift = 1.5
`,
		`x.toml:12: raft.clock_drift: 1.5 is not a possible clock drift; use a number from 0 to below 1, for example 0.01`},
	{`a window of nothing`, `[raft]
window = 0
`,
		`x.toml:11: raft.window: 0 is too small; use 1 or more`},
	{`what etcd cannot have`, runSectionFor("etcd") + `[raft]
candidate_timeout = "1s-2s"
backtrack = "one"
max_entries = 5
chunk_size = 5
trailing = 0
`,
		`x.toml:15: raft.candidate_timeout: not supported by etcd: it has one timeout for followers and candidates; remove it, or remove etcd from systems
x.toml:16: raft.backtrack: not supported by etcd: it has its own method to find the end of a follower's log; remove it, or remove etcd from systems
x.toml:17: raft.max_entries: not supported by etcd: it limits messages by their size in bytes; remove it, or remove etcd from systems
x.toml:18: raft.chunk_size: not supported by etcd: it keeps its whole log here; remove it, or remove etcd from systems
x.toml:19: raft.trailing: not supported by etcd: it keeps its whole log here; remove it, or remove etcd from systems`},
	{`what hashicorp cannot have`, runSectionFor("hashicorp") + `[raft]
check_quorum = false
chunk_size = 3
`,
		`x.toml:15: raft.check_quorum: not supported by hashicorp: its leaders always step down without a majority, and its servers always refuse votes while they have a leader; remove it, or remove hashicorp from systems
x.toml:16: raft.chunk_size: not supported by hashicorp: it sends a snapshot as one stream; remove it, or remove hashicorp from systems`},
	{`heartbeats that hashicorp would run with twice`, runSectionFor("hashicorp") + `[sweep]
"raft.heartbeat" = ["50ms", "90ms"]
`,
		`x.toml:15: sweep."raft.heartbeat"[0]: not supported by hashicorp: the library sends a heartbeat after 1/10 to 1/5 of the minimum election timeout; remove it, or remove hashicorp from systems. To run only the supported cells, set unsupported = "skip" in [[run]]
x.toml:15: sweep."raft.heartbeat"[1]: not supported by hashicorp: the library sends a heartbeat after 1/10 to 1/5 of the minimum election timeout; remove it, or remove hashicorp from systems. To run only the supported cells, set unsupported = "skip" in [[run]]`},
	{`a heartbeat for hashicorp alone`, runSectionFor("hashicorp") + `[hashicorp]
heartbeat = "50ms"
`,
		`x.toml:15: hashicorp.heartbeat: not supported by hashicorp: the library sends a heartbeat after 1/10 to 1/5 of the minimum election timeout; remove it, or remove hashicorp from systems`},
	{`timeouts and batches that hashicorp cannot have`, runSectionFor("hashicorp") + `[raft]
candidate_timeout = "100ms-150ms"
max_entries = 5000
`,
		`x.toml:15: raft.candidate_timeout: not supported by hashicorp: hashicorp/raft always draws from T to 2T, and no T below that of election_timeout; try "1s-2s", or set another range only for hashicorp in [hashicorp]
x.toml:16: raft.max_entries: not supported by hashicorp: 5000 are too many for hashicorp/raft; use at most 1024, or set another value only for hashicorp in [hashicorp]`},
	// Processes.
	{`a fraction of a core that the kernel refuses`, strings.Replace(runSectionFor("raft"), "sim", "live", 1) + `[cpu]
quota = 0.05
`,
		`x.toml:15: cpu.quota: 0.05 is below the minimum of 0.1 cores; use 0.1 or more`},
	{`turns of trials that nothing disturbs`, strings.Replace(runSectionFor("zab"), "trials", "turns = true\ntrials", 1),
		`x.toml:13: run[1].turns: has no effect on simulated trials; remove it`},
	{`boots of what has no servers`, strings.Replace(runSectionFor("zab"), "trials", "boots = 2\ntrials", 1),
		`x.toml:13: run[1].boots: has no effect on simulated trials; remove it`},
	{`more boots than trials`, strings.NewReplacer("sim", "live", "trials", "boots = 99\ntrials").Replace(runSectionFor("zab")),
		`x.toml:13: run[1].boots: 99 is more than trials (10); use a lower value, or increase trials`},
	{`no boot at all`, strings.NewReplacer("sim", "live", "trials", "boots = 0\ntrials").Replace(runSectionFor("zab")),
		`x.toml:13: run[1].boots: 0 is too small; use 1 or more`},
	{`flags for what is no JVM`, runSectionFor("zab") + `[zab]
jvm = ["-Xmx512m"]
`,
		`x.toml:15: zab.jvm: not supported by zab: it does not run in a JVM; remove it, or remove zab from systems`},
	{`flags that are no list`, `[zookeeper]
jvm = "-Xmx512m"
`,
		`x.toml:11: zookeeper.jvm: "-Xmx512m" is not a list; use jvm = ["-Xmx512m"]`},
	// Cluster membership.
	{`observers where there are none`, `observers = 1
` + runSectionFor("hashicorp"),
		`x.toml:10: cluster.observers: not supported by hashicorp: it has no observers here; remove it, or remove hashicorp from systems`},
	{`snapshots where the log is kept`, `snapshot_entries = 100
` + runSectionFor("etcd"),
		`x.toml:10: cluster.snapshot_entries: not supported by etcd: it keeps its whole log here; remove it, or remove etcd from systems`},
	{`an observer that is not there`, `[[fault]]
at = "2s"
kind = "crash"
target = "observer"
`,
		`x.toml:13: fault[0].target: there is no observer, because cluster.observers is 0; add observers, or use another target`},
	{`a server beyond the observers`, `observers = 2
[[fault]]
at = "2s"
kind = "crash"
target = "node:8"
`,
		`x.toml:14: fault[0].target: there is no server 8, because cluster.voters is 5 and cluster.observers is 2; use an ID from 1 to 7`},
	// Channels.
	{`datagrams where order is needed`, `[network]
channel = "datagram"
` + runSectionFor("zab"),
		`x.toml:11: network.channel: not supported by zab: it needs channels that keep the order, and lose nothing while both ends live; remove it, or remove zab from systems`},
	{`a channel that is not known`, `[network]
channel = "udp"
`,
		`x.toml:11: network.channel: "udp" is not a valid value; use "stream" or "datagram"`},
	{`copies on a stream`, `[network]
duplicate = 0.1
[[link]]
from = [1]
to = [2]
reorder = 0.1
[[fault]]
at = "2s"
kind = "link"
from = "leader"
duplicate = 0.1
`,
		`x.toml:11: network.duplicate: has no effect on streams, which are always in order; use channel = "datagram" in [network], or remove it
x.toml:15: link[0].reorder: has no effect on streams, which are always in order; use channel = "datagram" in [network], or remove it
x.toml:20: fault[0].duplicate: has no effect on streams, which are always in order; use channel = "datagram" in [network], or remove it`},
	{`bandwidths that are none`, `[network]
bandwidth = 10
[[link]]
from = [1]
to = [2]
bandwidth = 1e6
[[link]]
from = [2]
to = [1]
bandwidth = -1
[[fault]]
at = "2s"
kind = "link"
from = "leader"
bandwidth = inf
`,
		`x.toml:11: network.bandwidth: 10 is not a bandwidth in bits per second; try 10_000_000, or 0 for no limit
x.toml:19: link[1].bandwidth: -1 is not a bandwidth in bits per second; try 10_000_000, or 0 for no limit
x.toml:24: fault[0].bandwidth: +Inf is not a bandwidth in bits per second; try 10_000_000, or 0 for no limit`},
	// Single servers.
	{`a node without a number`, `[[node]]
clock_drift = 0.1
`,
		`x.toml:10: node[0].id: is missing; use id = [3]`},
	{`a node that is as before, and one told twice`, `[[node]]
id = [1]
[[node]]
id = [2, 1, 9]
clock_drift = 2
`,
		`x.toml:10: node[0]: has no effect; use clock_drift = 0.01, clock_skew = "10ms", election_timeout = "150ms-300ms" or term = 1000
x.toml:13: node[1].id[2]: there is no server 9, because cluster.voters is 5; use an ID from 1 to 5
x.toml:13: node[1].id[1]: server 1 already has a [[node]]; put all its settings there
x.toml:14: node[1].clock_drift: 2 is not a possible clock drift; use a number between -1 and 1, for example 0.01`},
	{`clocks of servers that have none of their own`, `[[node]]
id = [1]
clock_skew = "1s"
` + runSectionFor("hashicorp"),
		`x.toml:10: node: not supported by hashicorp: its servers are all alike here; remove it, or remove hashicorp from systems`},
	{`a timeout of one server that is upside down`, `[[node]]
id = [1]
election_timeout = "200ms-100ms"
`,
		`x.toml:12: node[0].election_timeout: "200ms-100ms" has its bounds in the wrong order; use "100ms-200ms"`},
	{`a timeout of one server that Zab cannot match`, `[[node]]
id = [1]
election_timeout = "100ms-200ms"
` + runSectionFor("zab") + `set = { timeouts = "matched" }`,
		`x.toml:12: node[0].election_timeout: not supported by zab: it has ticks instead of an election timeout; remove it, or remove zab from systems`},
	{`a term of a system that has none`, `[[node]]
id = [1]
term = 7
` + runSectionFor("zab"),
		`x.toml:12: node[0].term: not supported by zab: only raft, etcd and etcd-server in mode "sim" can start with a term on disk; remove zab from systems`},
	{`a term that is none`, `[[node]]
id = [1]
term = 0
`,
		`x.toml:12: node[0].term: 0 is too small; use 1 or more`},
	{`a timeout that heartbeats are not below, and a lease that would not last`, `[raft]
heartbeat = "75ms"
check_quorum = true
clock_drift = 0.01
[[node]]
id = [1]
election_timeout = "60ms-200ms"
`,
		`x.toml:11: raft.heartbeat: not supported by raft: 75ms is not less than the minimum election timeout of 60ms; try "30ms"
x.toml:16: node[0].election_timeout: not supported by raft: leases need the same election timeout on all servers; remove this or clock_drift`},
	// Faults.
	{`a failing disk that is slow too`, `[[fault]]
at = "2s"
kind = "disk"
target = "leader"
fail = true
fsync = "1s"
`,
		`x.toml:14: fault[0].fail: cannot be combined with fsync; remove one of them`},
	{`a failure that is undone`, `[[fault]]
at = "2s"
kind = "disk"
target = "leader"
fail = true
for = "1s"
`,
		`x.toml:15: fault[0].for: has no effect: a failed fsync cannot be undone; remove it`},
	{`a disk that does not fail`, `[[fault]]
at = "2s"
kind = "disk"
target = "leader"
fail = false
`,
		`x.toml:14: fault[0].fail: false has no effect; use true, or use fsync instead`},
	{`a clock that goes on as before`, `[[fault]]
at = "2s"
kind = "clock"
target = "leader"
drift = 0
`,
		`x.toml:10: fault[0]: has no effect; use skew or drift`},
	{`a clock that runs backwards`, `[[fault]]
at = "2s"
kind = "clock"
target = "leader"
drift = -1
`,
		`x.toml:14: fault[0].drift: -1 is not a possible clock drift; use a number between -1 and 1, for example 0.01`},
	{`a jump that is undone`, `[[fault]]
at = "2s"
kind = "clock"
target = "leader"
skew = "1s"
for = "1s"
`,
		`x.toml:15: fault[0].for: has no effect: a clock that has jumped does not go back; remove it, or use drift`},
	{`a transfer to the leader, and one that Zab cannot have`, `[[fault]]
at = "2s"
kind = "transfer"
target = "leader"
[[fault]]
at = "3s"
kind = "transfer"
target = "follower"
` + runSectionFor("zab"),
		`x.toml:12: fault[0].kind: not supported by zab: no fault of kind transfer when simulated; use another kind, or remove zab from systems
x.toml:13: fault[0].target: leader cannot become leader by a transfer: the target must be one voter that is not the leader; try "follower"
x.toml:16: fault[1].kind: not supported by zab: no fault of kind transfer when simulated; use another kind, or remove zab from systems`},
	{`a transfer to who has no vote`, `observers = 1
[[fault]]
at = "2s"
kind = "transfer"
target = "node:6"
`,
		`x.toml:14: fault[0].target: node:6 cannot become leader by a transfer: the target must be one voter that is not the leader; try "follower"`},
	{`a partition around several`, `[[fault]]
at = "2s"
kind = "partition"
target = "minority"
groups = [[1, 2], [2, 3]]
`,
		`x.toml:13: fault[0].target: minority is not one voter, but groups needs one as server 1; try "leader"`},
	{`groups that overlap until nobody is apart`, `[[fault]]
at = "2s"
kind = "partition"
groups = [[1, 2, 3], [3, 4, 5, 1, 2], [3, 5, 4]]
`,
		`x.toml:13: fault[0].groups: does not separate any servers; try [[1], [2, 3]]`},
	{`what ZooKeeper cannot have`, `[[run]]
mode = "live"
systems = ["zookeeper"]
trials = 1
loopback = true
[zab]
sync = "quorum"
committed_log = 100
connect_retry = "50ms"
`,
		`x.toml:16: zab.sync: not supported by zookeeper: it has one kind of sync; remove it, or remove zookeeper from systems
x.toml:17: zab.committed_log: not supported by zookeeper: it uses the product's own setting for the committed log; remove it, or remove zookeeper from systems
x.toml:18: zab.connect_retry: not supported by zookeeper: 50ms: ZooKeeper runs with its own delay here; use "100ms"`},
	{`a sync that there is not`, `[zab]
sync = "leader"
last_counter = 0
`,
		`x.toml:11: zab.sync: "leader" is not a valid value; use "zookeeper" or "quorum"
x.toml:12: zab.last_counter: 0 is too small; use 1 or more`},
	// Observation time.
	{`a watch past the limit`, `[[case]]
name = "a"
observe = "59s"
limit = "60s"
[[fault]]
at = "2s"
kind = "crash"
target = "leader"
`,
		`x.toml:12: case[0].observe: may end as late as 1m1s, after the trial's time limit (1m0s); use a lower value, or increase limit`},
	{`a fault when nobody watches any more`, `[[case]]
name = "a"
observe = "5s"
[[fault]]
at = "2s"
kind = "crash"
target = "leader"
for = "1s"
[[fault]]
at = "uniform(8s, 9s)"
kind = "isolate"
target = "leader"
`,
		`x.toml:19: fault[1].at: occurs at 8s, after the observe period (5s) ends; use a lower value, or increase observe`},
	// Optional columns.
	{`columns that are none, or stand twice`, `[[case]]
name = "a"
columns = ["overlap", "votes_unheard", "votes_unheard"]
`,
		`x.toml:12: case[0].columns[0]: "overlap" is not a valid value; use "overlap_ms" or "connect_retries" or "votes_unheard" or "votes_refused" or "winner_votes" or "join_ms" or "timer_min_ms" or "timer_max_ms" or "timer_refusal_ms" or "level" or "minority_write" or "minority_write_ms" or "majority_write_ms" or "minority_kept" or "level_ms" or "minority_acknowledged" or "minority_refused" or "minority_unknown" or "minority_unanswere…`},
	{`a column twice`, `[[case]]
name = "a"
columns = ["votes_unheard", "votes_unheard"]
`,
		`x.toml:12: case[0].columns: "votes_unheard" is listed twice; remove one`},
	{`levels of a trial that has no second before its end`, `[[case]]
name = "a"
columns = ["level"]
observe = "1s"
`,
		`x.toml:12: case[0].columns: level needs observe to be longer than 1s; let it cover the recovery, or remove the column`},
	{`an overlap with a leader that is dead`, `[[fault]]
at = "2s"
kind = "crash"
target = "leader"
[[case]]
name = "a"
columns = ["overlap_ms"]
`,
		`x.toml:16: case[0].columns: overlap_ms needs an old leader that keeps running; add a fault of kind isolate, partition, cut or pause, or remove the column`},
	{`a join of nobody`, `[[fault]]
at = "2s"
kind = "crash"
target = "leader"
[[case]]
name = "a"
columns = ["join_ms"]
`,
		`x.toml:16: case[0].columns: join_ms needs a fault that starts a server; add a fault of kind start, add "for" to a crash or power-off, or remove the column`},
	{`an overlap within a stated time`, `[[fault]]
at = "2s"
kind = "isolate"
target = "leader"
[[case]]
name = "a"
observe = "5s"
columns = ["overlap_ms"]
`,
		`x.toml:17: case[0].columns: overlap_ms cannot be combined with observe, because both decide when a trial ends; remove observe, or remove the column`},
}
