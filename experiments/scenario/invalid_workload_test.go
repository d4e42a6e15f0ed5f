package scenario

const observedFor5s = `[[case]]
name = "a"
observe = "5s"
`

var badWorkloads = []invalidCase{
	{`stock clients of a system without a library`, `[clients]
library = "stock"
[probe]
interval = "10ms"
`,
		`x.toml:11: clients.library: not supported by raft: it has no usual library when simulated; remove it, or use only mode "live" with zookeeper and etcd-server`},
	{`a workload past the limit`, `[workload]
clients = 10
timeout = "3s"
[[case]]
name = "a"
observe = "57s"
limit = "60s"
`,
		`x.toml:16: case[0].limit: 1m0s is not enough: observe may end as late as 58s, and clients wait up to 3s longer for their last answers; use a longer time`},
	{`a share above one`, `[workload]
clients = 10
reads = 90
` + observedFor5s,
		`x.toml:12: workload.reads: 90 is not a probability; use a number from 0 to 1, for example 0.05`},
	{`rates and exponents out of range`, `[workload]
clients = 10
rate = 2e6
skew = -1
` + observedFor5s,
		`x.toml:12: workload.rate: 2e+06 is not a valid rate; use operations per second, up to 1e+06, or remove it for a closed loop
x.toml:13: workload.skew: -1 is not a valid Zipf exponent; use a number from 0 to 10`},
	{`visibility that nobody looks for`, `[workload]
clients = 10
visibility_batches = 20
` + observedFor5s,
		`x.toml:12: workload.visibility_batches: needs reads; try reads = 0.5, or remove it`},
	{`arrivals in a closed loop`, `[workload]
clients = 10
arrivals = "constant"
` + observedFor5s,
		`x.toml:12: workload.arrivals: applies only to an open loop; set rate, or remove it`},
	{`a mode that there is not`, `[workload]
clients = 10
read_mode = "linearizable"
` + observedFor5s,
		`x.toml:12: workload.read_mode: "linearizable" is not a valid value; use "readindex", or "sync" for Zab`},
	{`modes that systems cannot have`, `[workload]
clients = 10
read_mode = "sync"
[[case]]
name = "a"
observe = "5s"
[[case]]
name = "b"
observe = "5s"
"workload.read_mode" = "readindex"
[[run]]
mode = "sim"
systems = ["zab", "etcd", "hashicorp"]
trials = 10
cases = ["b"]
`,
		`x.toml:12: workload.read_mode: not supported by raft: no reads of mode "sync" when simulated; use "local" or "leader" or "readindex" or "lease", or remove raft from systems
x.toml:19: case[1]."workload.read_mode": not supported by zab: no reads of mode "readindex" when simulated; use "local" or "leader" or "sync", or remove zab from systems. To run only the supported cells, set unsupported = "skip" in [[run]]
x.toml:19: case[1]."workload.read_mode": not supported by hashicorp: no reads of mode "readindex" when simulated; use "local" or "leader", or remove hashicorp from systems. To run only the supported cells, set unsupported = "skip" in [[run]]`},
	{`a lease without a bound`, `[workload]
clients = 10
read_mode = "lease"
[raft]
clock_drift = 0
` + observedFor5s,
		`x.toml:12: workload.read_mode: not supported by raft: a lease needs a bound on the clocks' drift; use clock_drift = 0.01 and check_quorum = true in [raft]`},
	{`the leader's reads elsewhere`, `[workload]
clients = 10
read_mode = "readindex"
attach = "followers"
` + observedFor5s,
		`x.toml:13: workload.attach: reads of mode "readindex" are served only by the leader; use "leader", or remove it, or set forward = true in [etcd]`},
	{`observers that there are not`, `[workload]
clients = 10
attach = "observers"
` + observedFor5s,
		`x.toml:12: workload.attach: there are no observers; set cluster.observers, add one with a fault, or use "any"`},
	{`clients that level the logs`, `behind = 1
[workload]
clients = 10
` + observedFor5s,
		`x.toml:11: workload: cannot be combined with cluster.behind or phase, because clients would make the logs equal; remove one of them`},
}
