package scenario

var badRecovery = []invalidCase{
	{`a fault that nothing mends`, `[[fault]]
at = "2s"
kind = "isolate"
target = "leader"
[[case]]
name = "a"
columns = ["recover_ms"]
`,
		`x.toml:16: case[0].columns: recover_ms needs a fault that repairs another one; add "for" to a fault, or remove the column`},
	{`two leaders without clients`, `[[fault]]
at = "2s"
kind = "isolate"
target = "leader"
for = "2s"
[[case]]
name = "a"
columns = ["follow_ms", "level_ms"]
observe = "5s"
probe.interval = "0s"
`,
		`x.toml:17: case[0].columns: level_ms needs probes; use interval = "20ms" in [probe], or remove the column
x.toml:17: case[0].columns: level_ms cannot be combined with [workload], observe, cluster.behind or phase in a fault; remove those keys, or remove the column`},
	{`two leaders, and nobody is cut off`, `[probe]
interval = "20ms"
[[fault]]
at = "2s"
kind = "crash"
target = "leader"
for = "2s"
[[case]]
name = "a"
columns = ["minority_write"]
`,
		`x.toml:19: case[0].columns: minority_write needs a leader that is isolated for some time; add a fault of kind partition or isolate with "for", or remove the column`},
	{`a timeline of nobody's writes`, `[probe]
timeline = "50ms"
interval = "0s"
`,
		`x.toml:11: probe.timeline: needs probes; use interval = "20ms" in the same section, or remove it`},
	{`a timeline that begins without writes`, "[probe]\ntimeline = '50ms'\nfrom = 'fault'\n",
		`x.toml:12: probe.from: "fault" would leave the timeline without writes before the fault; use "warmup", or remove timeline`},
}
