package cli

import (
	"slices"
	"strings"
	"testing"
)

func TestTheShellCompletesNamesOfAScenario(t *testing.T) {
	writeSmallFile(t, smallScenario)
	for _, c := range []struct {
		args []string
		want string
	}{
		{[]string{"run", "sm"}, "small.toml"},
		{[]string{"check", "election-l"}, "election-latency"},
		{[]string{"replay", "hop"}, "hops"},
		{[]string{"run", "--systems", "zo"}, "zookeeper"},
		{[]string{"run", "--systems", "raft,z"}, "raft,zab raft,zookeeper"},
		{[]string{"replay", "--system", "e"}, "etcd"},
		{[]string{"swarm", "--system", ""}, "raft zab"},
		{[]string{"run", "small.toml", "--case", ""}, "crash power-off"},
		{[]string{"check", "election-latency", "--case", "power"}, "power-off"},
		{[]string{"run", "--set", "network.l"}, "network.loss="},
		{[]string{"run", "--set", "fault[0].k"}, "fault[0].kind="},
	} {
		lines := strings.Split(mustRun(t, append([]string{"__complete"}, c.args...)...), "\n")
		lines = lines[:slices.IndexFunc(lines, func(line string) bool { return strings.HasPrefix(line, ":") })]
		if got := strings.Join(lines, " "); got != c.want {
			t.Errorf("%q is completed to %q, want %q", c.args, got, c.want)
		}
	}
}
