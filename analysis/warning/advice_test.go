package warning_test

import (
	"strings"
	"testing"
)

const (
	fast     = writes + "network.delay = '100us'; cpu.costs = 'given'; "
	learner  = "cluster.voters = 3; cluster.observers = 1; "
	patient  = "raft.election_timeout = '5s-10s'; workload.timeout = '10s'; "
	etcdOnly = "run = [{mode = 'sim', systems = ['etcd'], trials = 2}]; "
)

func slowLink(keys string) string { return "fault = [{at = '1s', kind = 'link', " + keys + "}]; " }

func TestAWarningJudgesTheLinksAndServersThatMatter(t *testing.T) {
	t.Parallel()
	const far = "raft.election_timeout = '5s-10s'; cluster.regions = ['a', 'a', 'b']; " +
		"cluster.leader = 'node:1'; clients.region = 'b'; workload.timeout = '1s'; "
	cutOff := func(target string) string {
		return learner + "observe = '3s'; fault = [{at = '1s', for = '2900ms', " + target + "}]; "
	}
	for _, c := range []struct{ text, column, keys, with, without string }{
		{"CPU time is not modelled", "commit_p50_ms", raft + fast + patient + slowLink("delay = '300ms', from = '§'"), "follower", "leader"},
		{"CPU time is not modelled", "commit_p50_ms", raft + fast + patient + slowLink("delay = '300ms', for = '§'"), "1ms", "2s"},
		{"CPU time is not modelled", "commit_p50_ms", raft + fast + fault("disk", "§", "fsync = '20ms'") + "workload.from = 'fault'; ",
			"follower", "majority"},
		{"CPU time is not modelled", "commit_p50_ms", raft + fast + "clients.delay = '§'; ", "200us", "40ms"},
		{"short-request-timeout", "writes_failed", raft + writes + far +
			"link = [{from = 'a', to = 'b', both = true, delay = '§'}]; ", "600ms", "60ms"},
		{"too few latencies", "throughput_ops_s", raft + writes + patient + slowLink("delay = '§'"), "400ms", "1ms"},
		{"short-trial", "leader_changes", raft + cutOff("kind = 'isolate', target = '§'"), "follower", "observer"},
		{"short-trial", "leader_changes", raft + cutOff("kind = 'partition', groups = §"),
			"[[1, 2, 4], [2, 3]]", "[[1, 2, 3], [4]]"},
	} {
		for value, want := range map[string]bool{c.with: true, c.without: false} {
			keys := strings.ReplaceAll(c.keys, "§", value)
			if got := strings.Contains(printed(finderOf(t, keys), c.column), c.text); got != want {
				t.Errorf("%s\nhas %s: %t, want %t", keys, c.text, got, want)
			}
		}
	}
}
