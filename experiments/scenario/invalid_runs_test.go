package scenario

var badRuns = []invalidCase{
	// Runs.
	{`no trials`, `[[run]]
mode = "sim"
systems = ["zab"]
trials = 0
`,
		`x.toml:13: run[1].trials: 0 is too small; use 1 or more`},
	{`a mode and a system that do not exist`, `[[run]]
mode = "sin"
systems = ["rafft"]
trials = 1
`,
		`x.toml:11: run[1].mode: "sin" is not a valid value; use "sim" or "live" or "conversation"
x.toml:12: run[1].systems[0]: unknown system "rafft"; the closest match is raft`},
	{`no systems`, `[[run]]
mode = "sim"
systems = []
trials = 1
`,
		`x.toml:12: run[1].systems: is empty; try systems = ["raft", "zab"]`},
	{`a system in a world that it cannot run in`, `[[run]]
mode = "sim"
systems = ["consul-server"]
trials = 1
`,
		`x.toml:12: run[1].systems[0]: consul-server does not run in mode "sim"; write run = [{ mode = "live" }], ` +
			`or use one of raft, zab, etcd, hashicorp, etcd-server, zookeeper`},
	{`a fault that no live system has`, `[[run]]
mode = "live"
systems = ["hashicorp"]
trials = 1
[[fault]]
at = "2s"
kind = "clock"
target = "leader"
drift = 0.01
`,
		`x.toml:16: fault[0].kind: not supported by hashicorp: no fault of kind clock when live; use another kind, or remove hashicorp from systems`},
	{`a simulated run with loopback`, `[[run]]
mode = "sim"
systems = ["zab"]
trials = 1
loopback = true
`,
		`x.toml:14: run[1].loopback: simulated runs have no loopback; remove it, or set network.delay = "constant(10us)"`},
	{`a case that does not exist`, `[[run]]
mode = "sim"
systems = ["zab"]
trials = 1
cases = ["crush"]
[[case]]
name = "crash"
`,
		`x.toml:14: run[1].cases[0]: unknown case "crush"; the closest match is crash`},
	{`a case without any`, `[[run]]
mode = "sim"
systems = ["zab"]
trials = 1
cases = ["crash"]
`,
		`x.toml:14: run[1].cases[0]: unknown case "crash"; add a [[case]] with this name`},
	{`two runs of the same cell`, `[[run]]
mode = "sim"
systems = ["zab", "raft"]
trials = 1
`,
		`x.toml:10: run[1]: has the same cell as run[0] (sim, raft); specify other cases or systems`},
	{`two cases of the same name, and one of none`, `[[case]]
name = "a"
[[case]]
name = "a"
[[case]]
`,
		`x.toml:13: case[1].name: "a" is listed twice; give each case its own name
x.toml:14: case[2].name: is missing; use name = "crash"`},
	{`a name that is no name of a file`, `[[case]]
name = "../a"
`,
		`x.toml:11: case[0].name: "../a" is not a valid name for a case; use letters, digits and hyphens, for example "power-off", ` +
			`and label = "../a" for the text in figures`},
	{`a setting that the system cannot have`, `[raft]
heartbeat = "1200ms"
`,
		`x.toml:11: raft.heartbeat: not supported by raft: 1.2s is not less than the minimum election timeout of 1s; try "500ms"`},
	{`a time-out that hashicorp cannot have`, `[[run]]
mode = "sim"
systems = ["hashicorp"]
trials = 1
[hashicorp]
election_timeout = "150ms-200ms"
`,
		`x.toml:15: hashicorp.election_timeout: not supported by hashicorp: hashicorp/raft always draws from T to 2T; try "150ms-300ms", or set another range only for hashicorp in [hashicorp]`},
	{`a wait that ZooKeeper cannot have`, `[[run]]
mode = "live"
systems = ["zookeeper"]
trials = 1
loopback = true
[zab]
finalize_wait = "100ms"
`,
		`x.toml:16: zab.finalize_wait: not supported by zookeeper: 100ms: in ZooKeeper it is a constant; use "200ms"`},
	{`a fault that ZooKeeper cannot have`, `[[run]]
mode = "live"
systems = ["zookeeper"]
trials = 1
loopback = true
[[fault]]
at = "2s"
kind = "power-off"
target = "leader"
`,
		`x.toml:17: fault[0].kind: not supported by zookeeper: no fault of kind power-off when live on loopback; use another kind, or remove zookeeper from systems. The fault works without loopback = true`},
	// Sweeps.
	{`an empty sweep`, `[sweep]
`,
		`x.toml:10: sweep: is empty; try "cluster.voters" = [3, 5], or remove it`},
	{`a sweep of no values`, `[sweep]
"network.loss" = []
`,
		`x.toml:11: sweep."network.loss": has no values; use a list, for example [3, 5], or a range such as { from = 3, to = 9 }`},
	{`a sweep of one value without brackets`, `[sweep]
"network.loss" = 0.5
`,
		`x.toml:11: sweep."network.loss": has no values; use a list, for example [3, 5], or a range such as { from = 3, to = 9 }`},
	{`the same value twice`, `[sweep]
"network.loss" = [0, 0.0]
`,
		`x.toml:11: sweep."network.loss"[1]: 0 is listed twice; remove one`},
	{`a value that does not fit`, `[sweep]
"network.loss" = [
  0,
  3,
]
`,
		`x.toml:13: sweep."network.loss"[1]: 3 is not a probability; use a number from 0 to 1, for example 0.05`},
	{`a section`, `[sweep]
"network" = [1]
`,
		`x.toml:11: sweep.network[0]: is a section; specify a key in it, for example network.delay`},
	{`what is the same for all cells`, `[sweep]
"title" = ["a"]
`,
		`x.toml:11: sweep.title[0]: is the same for all cells and cannot be varied; remove it`},
	{`a fault that does not exist`, `[sweep]
"fault[0].kind" = ["crash"]
`,
		`x.toml:11: sweep."fault[0].kind"[0]: there is no fault[0], because x.toml has no [[fault]]; add it there, or specify another one`},
	{`a list without a place`, `[sweep]
"fault.kind" = ["crash"]
`,
		`x.toml:11: sweep."fault.kind"[0]: fault is a list of sections; try fault[0].kind`},
	{`what a case sets too`, `[[case]]
name = "a"
"network.loss" = 0.1
[sweep]
"network.loss" = [0, 0.2]
`,
		`x.toml:14: sweep."network.loss": is also set by case "a"; remove it from one of them`},
	{`ten thousand cells and more`, `[sweep]
"cluster.voters" = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11]
"network.loss" = [0.0, 0.1, 0.2, 0.3, 0.4, 0.5, 0.6, 0.7, 0.8, 0.9]
"zab.sync_limit" = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10]
"zab.init_limit" = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10]
`,
		`x.toml:10: sweep: expands to more than 10000 cells; use fewer values, or split them into several files`},
}
