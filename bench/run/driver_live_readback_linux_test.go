package run

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"raftzab/bench/internal/pool"
	"raftzab/internal/fault"
	"raftzab/internal/random"
	"raftzab/internal/settings"
	"raftzab/internal/testenv/need"
)

// bootWorker boots the servers of a cell and returns their worker. The servers stop when the test ends.
func bootWorker(t *testing.T, c *Cell) (worker, *liveWorker) {
	t.Helper()
	system, err := Lookup(c.System)
	if err != nil {
		t.Fatal(err)
	}
	NeedSystem(t, c)
	system.Complete(&c.Settings)
	c.stats = &liveStats{}
	w, err := system.boot(t.Context(), system, c, pool.Placement{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { w.close() })
	if e, ok := w.(*zookeeperWorker); ok {
		return w, &e.liveWorker
	}
	return w, w.(*liveWorker)
}

// The test starts the servers with one scenario. Then it compares the reported configuration with a different
// scenario, and expects an error.
func TestProductsReportTheirVotersAndTimeouts(t *testing.T) {
	need.Slow(t)
	for system, want := range map[string]string{
		"hashicorp":     "ElectionTimeout 1s instead of 2s",
		"etcd-server":   "election-timeout 900ms instead of 1.95s",
		"consul-server": "ElectionTimeout 1s instead of 2s",
		"zookeeper":     "tickTime 250 instead of 500",
	} {
		t.Run(system, func(t *testing.T) {
			c := liveCell(system, 1000*ms)
			c.Loopback, c.Settings.Raft.Heartbeat = true, 150*ms
			_, w := bootWorker(t, c)
			if err := w.waitVerified(); err != nil {
				t.Fatal(err)
			}
			s := &c.Settings
			s.Cluster, s.Raft.ElectionTimeout, s.Zab.Tick = settings.Cluster{Voters: 2, Observers: 1}, settings.Range{Min: 2000 * ms, Max: 4000 * ms}, 500*ms
			err := w.waitVerified()
			for _, want := range []string{want, "voters [1 2 3] instead of [1 2]", "observers [] instead of [3]"} {
				if !errors.Is(err, errOtherCluster) || !strings.Contains(err.Error(), want) {
					t.Errorf("the error lacks %q: %v", want, err)
				}
			}
		})
	}
}

// A JVM flag from the environment fails the trial, unless zab.jvm contains the same flag.
func TestATrialWithAnotherTimeoutOfZooKeeperFails(t *testing.T) {
	need.Slow(t)
	const flag = "-Dzookeeper.fastleader.minNotificationInterval=100"
	t.Setenv("JAVA_TOOL_OPTIONS", flag)
	c := liveCell("zookeeper", 1000*ms)
	c.Loopback, c.Settings.Cluster.Observers = true, 1
	w, p := bootWorker(t, c)
	if _, _, _, err := w.runTrial(0); !errors.Is(err, errOtherCluster) || !strings.Contains(err.Error(), "minNotificationInterval 100 instead of 200") {
		t.Errorf("the trial ends with %v", err)
	}
	c.Settings.Zab.JVM = []string{flag}
	if err := p.waitVerified(); err != nil || !slices.Equal(c.stats.reported.Observers, []NodeID{4}) {
		t.Errorf("the servers report %v: %v", c.stats.reported, err)
	}
}

// The test turns on Consul's cleanup of dead servers, which is Consul's default. Consul then removes the
// crashed voter during the trial, so the trial must fail.
func TestATrialFailsIfConsulRemovesAVoter(t *testing.T) {
	need.Slow(t)
	c := liveCell("consul-server", 1000*ms)
	c.Settings.Faults = []settings.FaultSpec{{At: random.Always(second), Kind: fault.Crash, Target: fault.Target{Who: fault.Follower}}}
	c.Loopback, c.Settings.Observe, c.Settings.Limit = true, 25_000*ms, 60_000*ms
	_, w := bootWorker(t, c)
	if _, err := w.runOnce(0); err != nil {
		t.Fatalf("without cleanup: %v", err)
	}
	if err := w.waitVerified(); err != nil {
		t.Fatal(err)
	}
	conn, err := w.network.Inside(1, 8500, 5*time.Second)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	const body = `{"CleanupDeadServers":true,"LastContactThreshold":"200ms","MaxTrailingLogs":250,"ServerStabilizationTime":"10s"}`
	fmt.Fprintf(conn, "PUT /v1/operator/autopilot/configuration HTTP/1.0\r\nContent-Length: %d\r\n\r\n%s", len(body), body)
	if answer, err := io.ReadAll(conn); err != nil || !strings.Contains(string(answer), "200 OK") {
		t.Fatalf("Consul answers %s (%v)", answer, err)
	}
	_, err = w.runOnce(1)
	t.Log(err)
	if !errors.Is(err, errOtherCluster) {
		t.Errorf("with cleanup the trial ends with %v", err)
	}
}
