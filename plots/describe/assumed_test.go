package describe

import (
	"slices"
	"strings"
	"testing"

	"raftzab/internal/results"
)

func TestOnlyUnwrittenKeysAreAssumed(t *testing.T) {
	const crash = "fault = [{kind = 'crash', target = 'leader'}]\nworkload.reads = 1\n" // so that probes write
	for _, c := range []struct{ text, want, unwanted string }{
		{"", `# raft.election_timeout = "1s-2s" for our Raft`, "cluster.voters"},
		{"", "\nhashicorp.election_timeout = \"1s-2s\"\n", "\nraft.election_timeout"},
		{"hashicorp.prevote = false", "\nraft.prevote = false\n", "prevote = true"},
		{"fault = [{kind = 'crash', target = 'leader', at = '2s'}, {kind = 'crash', target = 'leader'}]", "fault[1].at = ", "fault[0]"},
		{crash, "\n# probe.interval = \"10ms\"\nprobe.from = \"fault\"\n", "warmup"},
		{crash + "probe.interval = '10ms'", "probe.leader_only", "probe.from"},
		{crash + "case = [{name = 'a'}, {name = 'b', 'workload.reads' = 0.5}]", `# probe.from = "fault" for`, "\nprobe.from"},
		{"network.delay = '100ms'", `# warmup = "2s"`, "\nwarmup"},
		{"sweep.'raft.election_timeout' = ['1s-2s', '2s-4s', '3s-6s', '4s-8s']",
			`# zab.tick = "300ms" and 3 other values, such as "1.2s"`, "election_timeout"},
	} {
		got := strings.Join(setupOf(t, c.text).Assumed(), "\n")
		if !strings.Contains(got, c.want) || strings.Contains(got, c.unwanted) {
			t.Errorf("%s: want %q without %q, got\n%s", c.text, c.want, c.unwanted, got)
		}
	}
}

func TestTheHeadingSaysWhenProbesBegin(t *testing.T) {
	for keys, want := range map[string]string{
		"workload.reads = 1":      "probes write every 10 ms from the first fault",
		"probe.interval = '10ms'": "probes write every 10 ms",
	} {
		if got := setupOf(t, keys+"\nfault = [{kind = 'crash', target = 'leader'}]").Heading(nil); !slices.Contains(got, want) {
			t.Errorf("%s: no %q in %q", keys, want, got)
		}
	}
}

func TestChangesNameOnlyKeysWithAnEffect(t *testing.T) {
	cells := func(settings string) []results.Cell {
		return []results.Cell{{Mode: "sim", System: "raft", Settings: []byte(settings)}}
	}
	before := cells(`{"Raft": {"Heartbeat": "75ms", "PreVote": false}, "Zab": {"Tick": "2s"}}`)
	after := cells(`{"Timeouts": "matched", "AwaitRecovery": true, "Raft": {"Heartbeat": "15ms"}, "Zab": {"Tick": "45ms"}}`)
	if got, want := Changes(before, after), "raft.heartbeat 75ms -> 15ms, await_recovery false -> true"; got != want {
		t.Errorf("Changes = %q, want %q", got, want)
	}
	if got := Changes(after, after); got != "" {
		t.Errorf("equal cells have the changes %q", got)
	}
}
