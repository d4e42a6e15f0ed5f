package scenario

import (
	"slices"
	"testing"
)

// An invalidCase is a mistake in a scenario and the expected error message. The test appends the field add to
// minimalScenario, which has nine lines.
type invalidCase struct{ name, add, want string }

var badSettings = []invalidCase{
	// Keys.
	{`a key that does not exist`, `[raft]
hartbeat = "5ms"
`,
		`x.toml:11: raft.hartbeat: unknown key; the closest match is raft.heartbeat`},
	{`a section that does not exist`, `[netwrok]
delay = "5ms"
loss = 2
`,
		`x.toml:10: netwrok: unknown key; the closest match is network`},
	{`a key in the wrong section`, `delay = "5ms"
`,
		`x.toml:10: cluster.delay: unknown key; the closest match is network.delay`},
	{`a key of the top below a header`, `warmup = "5ms"
`,
		`x.toml:10: cluster.warmup: unknown key; the closest match is warmup, which belongs above the first [section]`},
	{`a key of a fault that does not exist`, `[[fault]]
at = "2s"
kind = "crash"
target = "leader"
targt = "leader"
`,
		`x.toml:14: fault[0].targt: unknown key; the closest match is fault[0].target`},
	{`a key of a case that does not exist`, `[[case]]
name = "a"
"network.los" = 0.1
`,
		`x.toml:12: case[0]."network.los": unknown key; the closest match is network.loss`},
	{`an unquoted key of a case that does not exist`, `[[case]]
name = "a"
network.los = 0.1
`,
		`x.toml:12: case[0].network.los: unknown key; the closest match is network.loss`},
	{`a swept key that does not exist`, `[sweep]
"fault[0].knd" = ["crash"]
`,
		`x.toml:11: sweep."fault[0].knd"[0]: unknown key; the closest match is fault[0].kind`},
	{`a key of a product that does not exist`, `[zookeeper]
heartbeat = "5ms"
`,
		`x.toml:11: zookeeper.heartbeat: unknown key; the closest match is raft.heartbeat`},
	{`a list of sections written as one`, `[fault]
at = "2s"
`,
		`x.toml:10: fault: a section is not a list of sections; use [[fault]] and its keys below it`},
	{`a section written as a list`, `[[disk]]
fsync = "1ms"
`,
		`x.toml:10: disk: a list is not a section; use [disk] and its keys below it`},
	{`a section written as a key`, `[link]
x = 1
[raft.heartbeat]
y = 1
`,
		`x.toml:10: link: a section is not a list of sections; use [[link]] and its keys below it
x.toml:12: raft.heartbeat: a section has the wrong type; try heartbeat = "150ms"`},
	// Values.
	{`a word for a duration`, `[probe]
interval = "soon"
`,
		`x.toml:11: probe.interval: "soon" is not a duration; try "150ms"`},
	{`a duration without a unit`, `[probe]
interval = 1
`,
		`x.toml:11: probe.interval: 1 has no unit; use "1s" or "1ms"`},
	{`a negative duration`, `[probe]
interval = "-1s"
`,
		`x.toml:11: probe.interval: "-1s" is negative; use a duration of 0 or more`},
	{`a duration of a century`, `[probe]
interval = "876000h"
`,
		`x.toml:11: probe.interval: "876000h" is longer than a day; use a shorter time`},
	{`a list for a duration`, `[probe]
interval = ["1s"]
`,
		`x.toml:11: probe.interval: a list has the wrong type; use interval = "1s"`},
	{`a time-out of nothing`, `[raft]
election_timeout = "0s-1s"
`,
		`x.toml:11: raft.election_timeout: "0s-1s" is below the minimum of 1us; use a longer time`},
	{`a range upside down`, `[raft]
election_timeout = "300ms-150ms"
`,
		`x.toml:11: raft.election_timeout: "300ms-150ms" has its bounds in the wrong order; use "150ms-300ms"`},
	{`no range`, `[raft]
election_timeout = "300ms"
`,
		`x.toml:11: raft.election_timeout: "300ms" is not a range; try "300ms-600ms"`},
	{`two keys that make a range upside down`, `[zab]
max_notification_interval = "1ms"
`,
		`x.toml:11: zab.max_notification_interval: 1ms is less than min_notification_interval (200ms); use a longer time`},
	{`a longest write stall below the least`, `[network]
rto_max = "1ms"
`,
		`x.toml:11: network.rto_max: 1ms is less than rto_min (200ms); use a longer time`},
	{`a distribution upside down`, `[network]
delay = "uniform(6ms, 4ms)"
`,
		`x.toml:11: network.delay: "uniform(6ms, 4ms)" has its bounds in the wrong order; use "uniform(4ms, 6ms)"`},
	{`a distribution that does not exist`, `[network]
delay = "unifrom(4ms, 6ms)"
`,
		`x.toml:11: network.delay: "unifrom" is not a distribution; there are constant, uniform, normal, lognormal, exponential, pareto, samples`},
	{`a probability over 1`, `[network]
loss = 1.5
`,
		`x.toml:11: network.loss: 1.5 is not a probability; use a number from 0 to 1, for example 0.05`},
	{`a negative probability`, `[network]
loss = -0.1
`,
		`x.toml:11: network.loss: -0.1 is not a probability; use a number from 0 to 1, for example 0.05`},
	{`a probability that is no number`, `[network]
loss = nan
`,
		`x.toml:11: network.loss: NaN is not a number; try loss = 0.05`},
	{`a probability in percent`, `[network]
loss = "5%"
`,
		`x.toml:11: network.loss: "5%" is text, not a number; use loss = 0.05`},
	{`a network that loses everything`, `[network]
loss = 1
`,
		`x.toml:11: network.loss: 1 means that no packet arrives, and streams would retransmit forever; use a lower value, or a fault of kind partition`},
	{`a negative count`, `[zab]
sync_limit = -1
`,
		`x.toml:11: zab.sync_limit: -1 is too small; use 1 or more`},
	{`a broken count`, `[zab]
sync_limit = 1.5
`,
		`x.toml:11: zab.sync_limit: 1.5 is not a whole number; try sync_limit = 5`},
	{`a word that is none of the choices`, `[[case]]
name = "a"
timeouts = "mached"
`,
		`x.toml:12: case[0].timeouts: "mached" is not a valid value; use "given" or "matched" or "defaults"`},
	{`a warmup as long as the trial`, `[[case]]
name = "a"
limit = "1s"
`,
		`x.toml:12: case[0].limit: 1s is not greater than warmup (1s), so nothing would be measured; use a longer time`},
	{`a time-out that follows from another`, `[[case]]
name = "a"
timeouts = "matched"
"zab.tick" = "1s"
"cluster.voters" = 3
` + runSectionFor("zab"),
		`x.toml:13: case[0]."zab.tick": has no effect, because timeouts = "matched" sets it to 300ms; remove timeouts`},
	// Syntax.
	{`no TOML`, `x = = 1
`,
		`x.toml:10: cluster.x: is not valid TOML: expected value but found '=' instead; text and durations need quotes (warmup = "1s"), and each key may occur only once in its section`},
	{`a duration without quotes`, `x = 5ms
`,
		`x.toml:10: cluster.x: is not valid TOML: expected a top-level item to end with a newline, comment, or EOF, but got 'm' instead; text and durations need quotes (warmup = "1s"), and each key may occur only once in its section`},
	{`a section twice`, `[cluster]
voters = 3
`,
		`x.toml:10: cluster: is not valid TOML: Key 'cluster' has already been defined; text and durations need quotes (warmup = "1s"), and each key may occur only once in its section`},
	{`a text that does not end`, `x = "abc
`,
		`x.toml:10: cluster.x: is not valid TOML: strings cannot contain newlines; text and durations need quotes (warmup = "1s"), and each key may occur only once in its section`},
	{`a control character`, "\x1b[31m\n",
		`x.toml:10: is not valid TOML: TOML files cannot contain control characters: '0x1b'; text and durations need quotes (warmup = "1s"), and each key may occur only once in its section`},
	{`brackets without end`, `x = [[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[
`,
		`x.toml:10: has more than 32 nested brackets; remove some`},
}

func TestInvalidInputIsReportedWithLineKeyAndRemedy(t *testing.T) {
	for _, c := range slices.Concat(badSettings, badPlans, badRuns, badJoins, badOptions, badWorkloads, badRecovery, badSpellings, badRequests) {
		t.Run(c.name, func(t *testing.T) {
			_, err := Load([]string{writeScenario(t, minimalScenario+c.add)}, Options{})
			if err == nil {
				t.Fatal("no error")
			}
			if got := err.Error(); got != c.want {
				t.Errorf("got  %s\nwant %s", got, c.want)
			}
		})
	}
}
