package warning_test

import (
	"regexp"
	"strings"
	"testing"

	"raftzab/analysis/warning"
)

// A remedyCase is a scenario that raises a warning. The test applies each "key = value" of the printed remedy.
type remedyCase struct {
	name, keys string

	// sets has flags --set for a remedy without values. The remedy must name the first.
	sets []string
}

var remedyCases = []remedyCase{
	{"coordinated-omission", raft + "observe = '1s'; workload.clients = 2; " + fault("crash", "leader"), []string{"workload.rate=50"}},
	{name: "short-request-timeout", keys: raft + "observe = '70s'; workload = {clients = 3, rate = 5, timeout = '1s'}; " +
		"clients.delay = '600ms'; "},
	{name: "failed-requests", keys: raft + writes + "workload.timeout = '10ms'; "},
	{"short-trial", raft + "observe = '500ms'; workload.clients = 3; clients.delay = '200ms'; ", []string{"observe=21s"}},
	{"short-trial", raft + "limit = '34s'; raft.election_timeout = '10s-20s'; " +
		"fault = [{at = '25s', kind = 'isolate', target = 'leader', for = '8s'}]; probe.interval = '0s'; ", []string{"limit=120s"}},
	{"short-trial", raft + probes + "await_recovery = false; " + fault("pause", "leader", "for = '1s'"), []string{"observe=5s"}},
	{"growing-backlog", raft + "observe = '1s'; workload = {clients = 3, rate = 300, value_size = 1000, timeout = '10s'}; " +
		"network.bandwidth = 1.5e6; clients.delay = '1ms'; raft.election_timeout = '3s-4s'; ", []string{"workload.rate=50"}},
	{"unread-servers", zab + manyReads + "workload.return = false; " + fault("crash", "follower", "for = '500ms'"),
		[]string{"workload.stay=true"}},
	{name: "broken-lease", keys: raft + "observe = '1s'; network.delay = '2ms'; " +
		"raft = {election_timeout = '150ms-300ms', check_quorum = true, clock_drift = 0.01}; " +
		"workload = {clients = 4, rate = 400, reads = 0.8, keys = 1, read_mode = 'lease', timeout = '100ms'}; " +
		"fault = [{at = '2s', kind = 'clock', target = 'leader', drift = -0.9}, {at = '2s', kind = 'isolate', target = 'leader'}]; "},
	{"no-leader", raft + fault("crash", "leader") + "raft.election_timeout = '150ms-300ms'; network.delay = '200ms'; limit = '30s'; ",
		[]string{"raft.election_timeout=4s-8s"}},
	{"short-election-timeout", raft + "raft.election_timeout = '80ms-160ms'; network.delay = 'uniform(1ms, 90ms)'; ",
		[]string{"raft.election_timeout=1s-2s"}},
	{"short-election-timeout", "systems = ['hashicorp']; observe = '0s'; raft.election_timeout = '5s-10s'; network.delay = '300ms'; ",
		[]string{"raft.leader_lease_timeout=3s"}},
	{"rounded-timeout", etcdOnly + "raft.election_timeout = '150ms-300ms'; raft.heartbeat = '20ms'; ", []string{"raft.heartbeat=15ms"}},
	{"late-servers", raft + writes + "warmup = '100ms'; ", []string{"warmup=5s"}},
	{"late-servers", raft + "warmup = '100ms'; ", []string{"warmup=5s"}},
}

var assignment = regexp.MustCompile(`[\w.\[\]]+ = ("[^"]*"|\w+)`)

func TestEachRemedyRemovesItsWarningWithoutANewOne(t *testing.T) {
	for _, c := range remedyCases {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			before := warningsOf(finderOf(t, c.keys))
			w := find(before, c.name)
			if w == nil {
				t.Fatalf("the scenario has only the warnings %s", before)
			}
			for _, after := range c.follow(t, w.Remedy) {
				if after.Name == c.name || find(before, after.Name) == nil {
					t.Errorf("after the remedy %q, the scenario has the warning %s", w.Remedy, after)
				}
			}
		})
	}
}

// follow does what a remedy says, and returns the warnings that the scenario then has.
func (c remedyCase) follow(t *testing.T, remedy string) []warning.Warning {
	if c.sets == nil {
		return warningsOf(finderOf(t, c.keys, assignment.FindAllString(remedy, -1)...))
	}
	if key, _, _ := strings.Cut(c.sets[0], "="); !strings.Contains(remedy, key) {
		t.Errorf("the remedy %q does not name %s", remedy, key)
	}
	return warningsOf(finderOf(t, c.keys, c.sets...))
}
