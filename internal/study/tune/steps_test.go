package tune

import (
	"strings"
	"testing"
	"time"
)

// During each round, the shortest timeout of any server must span several heartbeats of any other.
func TestEachStepSuitsTheServersOfTheStepBefore(t *testing.T) {
	for _, start := range [][2]string{
		{"etcd", "etcd-arg: []"}, {"etcd", "--election-timeout=200 --heartbeat-interval=20"}, {"etcd", "--election-timeout=50000 --heartbeat-interval=9999"},
		{"zookeeper", "tickTime=2000"}, {"zookeeper", "tickTime=100"}, {"zookeeper", "tickTime=3000\nsyncLimit=2"},
	} {
		c := mustRead(t, "for", start[0], "config", file(t, start[1]))
		if n := len(c.settings()); n < 2 {
			t.Errorf("%q: %d candidates, want one besides the present setting", start, n)
		}
		for _, target := range c.settings() {
			from := c.present.setting
			for _, to := range c.route(target) {
				if min(from.timeout, to.timeout) < 4*max(from.heartbeat, to.heartbeat) {
					t.Errorf("%s: %+v follows %+v", start[0], to, from)
				}
				from = to
			}
			if from != target {
				t.Errorf("%s: the steps to %+v end at %+v", start[0], target, from)
			}
		}
	}
}

func linesFor(c *conditions, timeout time.Duration) string {
	_, lines := c.lines(c.withTimeout(timeout))
	return strings.Join(lines, "\n")
}

func TestALongerTimeoutKeepsTheTickOfSessions(t *testing.T) {
	c := mustRead(t, "for", "zookeeper", "config", "testdata/short-sessions.cfg")
	if got := linesFor(c, 7*time.Second); got != "tickTime=200\nsyncLimit=35\ninitLimit=100" {
		t.Errorf("lines for a timeout of 7 s = %q, want tickTime 200, syncLimit 35 and initLimit 100", got)
	}
}

func TestPreVoteIsPrintedOrFollowsTheVersion(t *testing.T) {
	mustContain(t, linesFor(mustRead(t), time.Second), "--pre-vote=true")
	page := file(t, "wal_fsync_seconds_bucket{le=\"0.1\"} 9\netcd_server_version{server_version=\"3.4.23\"} 1\n")
	for _, c := range []*conditions{mustRead(t, "fsync", page), mustRead(t, "config", file(t, "image: x/etcd:3.4.13-0\nargs: [--data-dir=d]"))} {
		mustContain(t, c.inputs, "pre-vote is off", "3.4")
		mustContain(t, string(newPlan(c).faultsScenario()), "prevote = false")
	}
}

func TestOtherTimesThatFollowTheTimeoutAreNamed(t *testing.T) {
	c := mustRead(t)
	mustContain(t, c.sideEffects(c.withTimeout(5*time.Second)), "lease will last 8 s (now 2 s)", "15 s (now 7 s)", "15 s (now 3 s)")
	c = mustRead(t, "for", "zookeeper")
	mustContain(t, c.sideEffects(c.withTimeout(time.Second)), "quorumCnxnTimeoutMs=10000")
}

// Each file has a heartbeat of 500 ms and a timeout of 5 s, or leaves these values to the defaults of k3s.
func TestLinesHaveTheFormOfTheFile(t *testing.T) {
	const kubeadm = "kind: InitConfiguration\n---\nkind: ClusterConfiguration\netcd:\n  local:\n    extraArgs:\n"
	for text, want := range map[string]string{
		"cluster-init: true":                     "etcd-arg:\n  - \"heartbeat-interval=500\"\n  - \"election-timeout=7000\"",
		"etcd-arg:\n- --election-timeout=5000":   "etcd-arg:\n- \"heartbeat-interval=500\"",
		`etcd-arg: ["election-timeout=5000"]`:    `"election-timeout=7000",`,
		"> etcd-arg:\n>   - quota-backend-bytes": "etcd-arg:\n  - \"heartbeat-interval=500\"",

		"ExecStart=/bin/k3s \\\n server \\\n '--etcd-arg' \\\n 'election-timeout=5000'":         "--etcd-arg=election-timeout=7000",
		"[Service]\nEnvironment=\"ETCD_ELECTION_TIMEOUT=5000\" ETCD_HEARTBEAT_INTERVAL=500":     `Environment="ETCD_ELECTION_TIMEOUT=7000"`,
		"export ETCD_ELECTION_TIMEOUT=5000\nexport ETCD_HEARTBEAT_INTERVAL=500":                 "export ETCD_ELECTION_TIMEOUT=7000",
		`{"election-timeout": 5000, "heartbeat-interval": 500}`:                                 `"election-timeout": 7000,`,
		"name: the election-timeout 9\nelection-timeout:\n  5000\nheartbeat-interval: 500":      "\nelection-timeout: 7000",
		"environment:\n  ETCD_ELECTION_TIMEOUT: 5000\n  ETCD_HEARTBEAT_INTERVAL: 500":           `  ETCD_ELECTION_TIMEOUT: "7000"`,
		"command:\n  - --election-timeout=5000\n  - --heartbeat-interval=500":                   "\n  - --election-timeout=7000",
		"args:\n- |\n  exec etcd --election-timeout 5000 \\\n  --heartbeat-interval=500 # a: b": "\n--election-timeout=7000",

		kubeadm + "      election-timeout: '5000'\n      heartbeat-interval: '500'\napiVersion: kubeadm.k8s.io/v1beta3": "" +
			"    extraArgs:\n      heartbeat-interval: \"500\"",
		kubeadm + "    - {value: '5000', name: election-timeout}\n    - {name: heartbeat-interval, value: '500'}\napiVersion: kubeadm.k8s.io/v1beta4": "" +
			"    extraArgs:\n    - name: heartbeat-interval\n      value: \"500\"",
	} {
		c := mustRead(t, "config", file(t, text))
		if c.present.setting != k3s.defaults || c.warnings != nil {
			t.Errorf("%s\nis read as %+v, with %q", text, c.present.setting, c.warnings)
		}
		mustContain(t, linesFor(c, 7*time.Second), want)
	}
}
