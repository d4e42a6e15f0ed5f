package scenario

import (
	"testing"

	"raftzab/internal/random"
)

// Durations may have spaces before the unit. They may also have dashes, because word processors turn hyphens
// into dashes.
func TestDurationsAsPeopleWriteThem(t *testing.T) {
	for _, c := range []struct{ value, want string }{
		{"150ms-300ms", "150ms-300ms"},
		{"150ms–300ms", "150ms-300ms"},
		{"150ms — 300ms", "150ms-300ms"},
		{"150 ms – 300 ms", "150ms-300ms"},
		{"150\u00a0ms\u2009\u2013\u2009300\u202fms", "150ms-300ms"},
		{"150-300 ms", "150ms-300ms"},
		{"0.15–0.3s", "150ms-300ms"},
	} {
		s := load(t, minimalScenario+"[raft]\nelection_timeout = \""+c.value+"\"\n", Options{})
		if got := s.Cells[0].Settings.Raft.ElectionTimeout.String(); got != c.want {
			t.Errorf("%q is read as %s", c.value, got)
		}
	}
	for _, value := range []string{"1500ms", "1500 ms", " 1.5 s ", "1500\u00a0ms"} {
		if got := load(t, minimalScenario+"[probe]\ninterval = \""+value+"\"\n", Options{}).Cells[0].Settings.Probe.Interval.String(); got != "1.5s" {
			t.Errorf("%q is read as %s", value, got)
		}
	}
	want := random.Distribution{}
	if err := want.UnmarshalText([]byte("uniform(4ms, 6ms)")); err != nil {
		t.Fatal(err)
	}
	for _, value := range []string{"uniform(4 ms, 6 ms)", "uniform( 4 ms , 6 ms )"} {
		if got := load(t, minimalScenario+"[network]\ndelay = \""+value+"\"\n", Options{}).Cells[0].Settings.Network.Delay; got != want {
			t.Errorf("%q is read as %s", value, got)
		}
	}
}

// Figures and comparisons read swept values, so each value must have only one spelling. A spelling that
// earlier versions accepted stays unchanged, because stored results contain that spelling.
func TestSweptDurationsHaveOneSpelling(t *testing.T) {
	s := load(t, minimalScenario+`[quick]
"raft.election_timeout" = ["150 ms–300 ms"]
[sweep]
"raft.election_timeout" = ["150 ms–300 ms", "200ms - 400ms"]
`, Options{Tier: Quick})
	if got := s.Cells[0].Swept[0].Value; got != "150ms-300ms" || len(s.Cells) != 1 {
		t.Errorf("the quick tier has %d cells, the first with %q", len(s.Cells), got)
	}
	s = load(t, minimalScenario+"[sweep]\n\"raft.election_timeout\" = [\"200ms - 400ms\"]\n", Options{})
	if got := s.Cells[0].Swept[0].Value; got != "200ms - 400ms" {
		t.Errorf("the value has become %q", got)
	}
	s = load(t, minimalScenario, Options{Set: []string{"network.delay=5 ms"}})
	if got := s.Cells[0].Settings.Network.Delay.String(); got != "constant(5ms)" {
		t.Errorf("--set reads %q", got)
	}
}

var badSpellings = []invalidCase{
	{`a range with a dash, upside down`, `[raft]
election_timeout = "300 ms–150 ms"
`,
		`x.toml:11: raft.election_timeout: "300 ms–150 ms" has its bounds in the wrong order; use "150ms-300ms"`},
	{`a number in two parts`, `[probe]
interval = "1 0ms"
`,
		`x.toml:11: probe.interval: "1 0ms" is not a duration; try "10ms"`},
	{`a probability in quotes`, `[network]
loss = "0.01"
`,
		`x.toml:11: network.loss: "0.01" is text, not a number; use loss = 0.01`},
	{`another probability in percent`, `[network]
loss = "0.7 %"
`,
		`x.toml:11: network.loss: "0.7 %" is text, not a number; use loss = 0.007`},
	{`a probability with a decimal comma`, `[network]
loss = "0,02"
`,
		`x.toml:11: network.loss: "0,02" is text, not a number; use loss = 0.02`},
	{`a word for a probability`, `[network]
loss = "little"
`,
		`x.toml:11: network.loss: "little" is text, not a number; try loss = 0.05`},
	{`whole numbers that are none`, `[zab]
sync_limit = "7"
init_limit = 8.0
`,
		`x.toml:11: zab.sync_limit: "7" is text, not a whole number; use sync_limit = 7
x.toml:12: zab.init_limit: 8 has a decimal point, but must be a whole number; use init_limit = 8`},
	{`a truth in quotes`, `[raft]
prevote = "True"
`,
		`x.toml:11: raft.prevote: "True" is text; use prevote = true`},
	{`a quoted number for a server`, `[[link]]
from = 2
to = "3"
loss = 0.1
`,
		`x.toml:12: link[0].to: "3" is not a list; use to = [3]`},
	{`a key that only resembles others`, `[network]
flavour = "5ms"
`,
		`x.toml:11: network.flavour: unknown key; [network] has the keys delay, loss, channel, duplicate, reorder, bandwidth, rtt, rto_min, rto_max`},
	{`a key that a distribution replaces`, `[network]
jitter = "1ms"
`,
		`x.toml:11: network.jitter: unknown key; use network.delay, with the jitter in a distribution, for example delay = "uniform(4ms, 6ms)"`},
	{`a key that is near in its section, and nearer elsewhere`, `[network]
rto_mn = "1ms"
`,
		`x.toml:11: network.rto_mn: unknown key; the closest match is network.rto_min`},
	{`a key of the top that resembles none`, `flavour = 1
`,
		`x.toml:10: cluster.flavour: unknown key; [cluster] has the keys voters, observers, spare, behind, absent, regions, leader, shuffle, leader_first, snapshot_entries`},
	{`a section that resembles none`, `[flavour]
x = 1
`,
		`x.toml:10: flavour: unknown key; raftzab keys lists all keys`},
}
