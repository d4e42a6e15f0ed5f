package scenario

import (
	"reflect"
	"strings"

	"raftzab/internal/fault"
)

var allKinds = strings.Join(validValues(reflect.TypeFor[fault.Kind]()), ", ")

var badPlans = []invalidCase{
	// The setup of figure 16.
	{`more servers behind than a commit can miss`, `behind = 3
`,
		`x.toml:10: cluster.behind: 3 is too many, because the entries that these servers lack must still reach a majority of the 5 voters; use at most 2`},
	{`servers behind in a system that cannot have them`, `behind = 1
[[run]]
mode = "sim"
systems = ["zab"]
trials = 10
`,
		`x.toml:10: cluster.behind: not supported by zab: only raft, etcd and etcd-server in mode "sim" can have servers that are behind; remove zab from systems`},
	{`a phase that is not known`, `[[fault]]
at = "2s"
phase = "moon"
kind = "crash"
target = "leader"
`,
		`x.toml:12: fault[0].phase: "moon" is not a valid value; use "heartbeat"`},
	{`a phase of somebody who sends no heartbeats`, `[[fault]]
at = "2s"
phase = "heartbeat"
kind = "crash"
target = "follower"
`,
		`x.toml:12: fault[0].phase: refers to the leader's heartbeats; use target = "leader", or remove it`},
	{`a phase of what strikes no server`, `[[fault]]
at = "2s"
phase = "heartbeat"
kind = "partition"
groups = [[1], [2, 3]]
`,
		`x.toml:12: fault[0].phase: kind = "partition" does not take this key; remove it`},
	{`a phase past the limit`, `[[fault]]
at = "59.99s"
phase = "heartbeat"
kind = "crash"
target = "leader"
[[case]]
name = "a"
limit = "60s"
`,
		`x.toml:11: fault[0].at: may occur at 1m0.19s, after the trial's time limit (1m0s); ` +
			`use a longer limit, or an earlier time`},
	{`cores that are slow where nothing computes in virtual time`, `[cpu]
message = "20us"
[[run]]
mode = "sim"
systems = ["hashicorp"]
trials = 10
`,
		`x.toml:11: cpu.message: not supported by hashicorp: its work takes no simulated time; remove it, or remove hashicorp from systems`},
	{`late timers where the runtime has them`, `[cpu]
timer = "1ms"
[[run]]
mode = "sim"
systems = ["hashicorp"]
trials = 10
`,
		`x.toml:11: cpu.timer: not supported by hashicorp: it uses the timers of the Go runtime; remove it, or remove hashicorp from systems`},
	// Faults.
	{`a restart of a server that runs`, `[[fault]]
at = "2s"
kind = "restart"
target = "node:1"
`,
		`x.toml:10: fault[0]: restarts node:1, which runs; crash it first, or remove this`},
	{`a restart of whoever leads`, `[[fault]]
at = "2s"
kind = "restart"
target = "leader"
`,
		`x.toml:13: fault[0].target: leader is a running server, but kind = "restart" needs a stopped one; use a "crash" or "pause" with for = "2s" instead`},
	{`a restart of a server that restarts by itself`, `[[fault]]
at = "2s"
kind = "crash"
target = "node:1"
for = "5s"
[[fault]]
at = "3s"
kind = "restart"
target = "node:1"
`,
		`x.toml:15: fault[1]: restarts node:1, which restarts automatically, because fault[0] has "for"; remove one of them`},
	{`a crash of a server that is down`, `[[fault]]
at = "2s"
kind = "crash"
target = "node:1"
[[fault]]
at = "3s"
kind = "power-off"
target = "node:1"
`,
		`x.toml:14: fault[1]: powers off node:1, which is down since fault[0]; the first fault must end before the second begins`},
	{`two measured faults`, `[[fault]]
at = "2s"
kind = "pause"
target = "leader"
measure = true
[[fault]]
at = "3s"
kind = "crash"
target = "leader"
measure = true`,
		`x.toml:19: fault[1].measure: fault[0] has measure = true too, but a trial measures one failover; remove one of them, or use two cases`},
	{`a pause of a server that is down`, `[[fault]]
at = "2s"
kind = "crash"
target = "node:1"
for = "2s"
[[fault]]
at = "3s"
kind = "pause"
target = "node:1"
`,
		`x.toml:15: fault[1]: pauses node:1, which is down since fault[0]; the first fault must end before the second begins`},
	{`a resumption of a server that is not paused`, `[[fault]]
at = "2s"
kind = "resume"
target = "node:1"
`,
		`x.toml:10: fault[0]: resumes node:1, which is not paused; pause it first, or remove this`},
	{`an order left to chance`, `[[fault]]
at = "uniform(2s, 4s)"
kind = "crash"
target = "node:1"
[[fault]]
at = "3s"
kind = "restart"
target = "node:1"
`,
		`x.toml:14: fault[1]: may occur before fault[0], which may start as late as 4s, so their order is random; choose times that do not overlap`},
	{`a heal with nothing to heal`, `[[fault]]
at = "2s"
kind = "heal"
`,
		`x.toml:10: fault[0]: has nothing to heal at 2s; it ends only an earlier ` + healableKinds() + `. To end another fault, set its "for" key`},
	{`a heal of what has healed`, `[[fault]]
at = "2s"
kind = "isolate"
target = "leader"
for = "500ms"
[[fault]]
at = "3s"
kind = "heal"
`,
		`x.toml:15: fault[1]: has nothing to heal at 3s; it ends only an earlier ` + healableKinds() + `. To end another fault, set its "for" key`},
	{`a fault before the warmup is over`, `[[fault]]
at = "500ms"
kind = "crash"
target = "leader"
`,
		`x.toml:11: fault[0].at: may occur at 500ms, before the end of warmup (1s); use "uniform(1s, 1.075s)"`},
	{`a fault past the limit`, `[[fault]]
at = "61s"
kind = "crash"
target = "leader"
[[case]]
name = "a"
limit = "60s"
`,
		`x.toml:11: fault[0].at: may occur at 1m1s, after the trial's time limit (1m0s); use a longer limit, or an earlier time`},
	{`a fault that may come at any time`, `[[fault]]
at = "pareto(2s, 2)"
kind = "crash"
target = "leader"
`,
		`x.toml:11: fault[0].at: pareto(2s, 2) may occur at any time, also after limit (1m0s); use "uniform(1s, 1.075s)"`},
	{`a target that does not exist`, `[[fault]]
at = "2s"
kind = "crash"
target = "node:9"
`,
		`x.toml:13: fault[0].target: there is no server 9, because cluster.voters is 5; use an ID from 1 to 5`},
	{`a target of no kind`, `[[fault]]
at = "2s"
kind = "crash"
target = "leeder"
`,
		`x.toml:13: fault[0].target: "leeder" is not a target; use leader, follower, best, random, minority, majority, observer, spare, down or for example node:3; the closest match is leader`},
	{`a target that a case takes away`, `[[fault]]
at = "2s"
kind = "crash"
target = "node:4"
[[case]]
name = "small"
"cluster.voters" = 3
`,
		`x.toml:13: fault[0].target: there is no server 4, because cluster.voters is 3; use an ID from 1 to 3`},
	{`a follower of nobody`, `[[fault]]
at = "2s"
kind = "crash"
target = "follower"
[sweep]
"cluster.voters" = [1, 3]
`,
		`x.toml:13: fault[0].target: there is no follower, because cluster.voters is 1; use more voters, or another target`},
	{`a kind that does not exist`, `[[fault]]
at = "2s"
kind = "poweroff"
target = "leader"
`,
		`x.toml:12: fault[0].kind: unknown kind of fault "poweroff"; use one of ` + allKinds + `; the closest match is power-off`},
	{`a reset that lasts`, `[[fault]]
at = "2s"
kind = "reset"
target = "leader"
for = "1s"
`,
		`x.toml:14: fault[0].for: kind = "reset" does not take this key; remove it`},
	{`a reset with two targets`, `[[fault]]
at = "2s"
kind = "reset"
target = "leader"
from = "follower"
`,
		`x.toml:13: fault[0].target: means the same as "from"; remove one of them`},
	{`a disconnect timeout without effect`, `[raft]
disconnect_timeout = "2s-3s"
`,
		`x.toml:11: raft.disconnect_timeout: not supported by raft: the election timeout always ends first; ` +
			`use a range that begins below 2s`},
	{`links that fail too late`, `[[fault]]
at = "2s"
kind = "partition"
groups = [[1, 2]]
spread = "10m"
[[case]]
name = "a"
limit = "60s"
`,
		`x.toml:14: fault[0].spread: 10m0s lets links fail after the trial's time limit (1m0s); use a lower value`},
	{`connections on datagrams`, `[[fault]]
at = "2s"
kind = "reset"
target = "leader"
[network]
channel = "datagram"
[raft]
disconnect_timeout = "1ms-50ms"
`,
		`x.toml:12: fault[0].kind: a reset has no effect on datagrams, which have no connections; use channel = "stream" in [network], or remove the fault
x.toml:17: raft.disconnect_timeout: not supported by raft: datagrams have no connections; remove it, or use channel = "stream" in [network]`},
	{`a fault that says nothing`, `[[fault]]
`,
		`x.toml:10: fault[0].kind: is missing; use kind = "crash"`},
	{`a parameter that is missing`, `[[fault]]
kind = "disk"
`,
		`x.toml:10: fault[0].target: is missing, but kind = "disk" needs it; use target = "leader"
x.toml:10: fault[0]: has no effect: kind = "disk" needs fsync or fail; use one of them`},
	{`a parameter of another kind`, `[[fault]]
at = "2s"
kind = "crash"
target = "leader"
groups = [[1], [2]]
`,
		`x.toml:14: fault[0].groups: kind = "crash" does not take this key; remove it`},
	{`an end for what has none`, `[[fault]]
at = "2s"
kind = "heal"
for = "1s"
`,
		`x.toml:10: fault[0]: has nothing to heal at 2s; it ends only an earlier ` + healableKinds() + `. To end another fault, set its "for" key
x.toml:13: fault[0].for: kind = "heal" does not take this key; remove it`},
	{`an end at once`, `[[fault]]
at = "2s"
kind = "crash"
target = "leader"
for = "0s"
`,
		`x.toml:14: fault[0].for: "0s" is below the minimum of 1us; use a longer time`},
	{`groups that overlap, miss and are empty`, `[[fault]]
at = "2s"
kind = "partition"
groups = [[1, 2], [2, 7], []]
`,
		`x.toml:13: fault[0].groups[1][1]: there is no server 7, because cluster.voters is 5; use an ID from 1 to 5
x.toml:13: fault[0].groups[2]: is empty; specify a server, for example [1]`},
	{`groups that separate nobody`, `[[fault]]
at = "2s"
kind = "partition"
groups = [[1, 2, 3, 4, 5]]
`,
		`x.toml:13: fault[0].groups: does not separate any servers; try [[1], [2, 3]]`},
	{`a cut from a server to itself`, `[[fault]]
at = "2s"
kind = "cut"
from = "node:1"
to = "node:1"
`,
		`x.toml:14: fault[0].to: node:1 is also the sender, and no server has a link to itself; specify another server`},
	{`a link that is as before`, `[[fault]]
at = "2s"
kind = "link"
from = "node:1"
`,
		`x.toml:10: fault[0]: has no effect: kind = "link" needs delay or loss or duplicate or reorder or bandwidth; use one of them`},
	{`chaos that says not how long`, `[[fault]]
at = "2s"
kind = "chaos"
target = "leader"
`,
		`x.toml:10: fault[0].for: is missing, but kind = "chaos" needs it; use for = "5s"
x.toml:13: fault[0].target: kind = "chaos" does not take this key; remove it`},
	{`chaos that never rests, and a gap where there is none`, `[[fault]]
at = "2s"
kind = "chaos"
for = "1s"
every = "0s"
[[fault]]
at = "4s"
kind = "isolate"
target = "leader"
every = "1s"
`,
		`x.toml:14: fault[0].every: constant(0s) must leave at least 1ms between faults; try "uniform(200ms, 900ms)"
x.toml:19: fault[1].every: kind = "isolate" does not take this key; remove it`},
	{`links to nobody`, `[[link]]
from = [1]
to = [1]
[[link]]
from = [0]
to = [9]
loss = 0.1
`,
		`x.toml:10: link[0]: has no effect; use delay = "constant(40ms)" or loss = 0.05
x.toml:12: link[0].to: [1] is also the sender, and no server has a link to itself; specify another server
x.toml:14: link[1].from[0]: 0 is not a valid server ID; IDs start at 1
x.toml:15: link[1].to[0]: there is no server 9, because cluster.voters is 5; use an ID from 1 to 5`},
}
