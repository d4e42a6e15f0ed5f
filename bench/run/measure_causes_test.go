package run_test

import (
	"math"
	"testing"

	"raftzab/internal/column/states"
)

const (
	busyClients = "observe = '20ms'\ncolumns = ['read_messages', 'write_messages']\nnetwork.delay = 'uniform(1ms, 2ms)'\n" +
		"workload.clients = 32\nworkload.reads = 0.9\n"
	batchCosts = "cpu = {request = '280us', entry = '5us', io = '450us'}\n"
)

func TestTheMessagesOfABatchCountForItsWrites(t *testing.T) {
	r := runFaults(t, "zab", 1, busyClients+batchCosts+"workload.attach = 'leader'")[0]
	if r.ReadMessages != 0 || !(math.Abs(float64(r.WriteMessages)-6) < 0.1) {
		t.Errorf("a local read has %v messages and a write %v, want 0 and 6", r.ReadMessages, r.WriteMessages)
	}
}

func TestMessagesThatReadsAndWritesShareCountForNeither(t *testing.T) {
	for _, costs := range []string{"", batchCosts} {
		r := runFaults(t, "zab", 1, busyClients+costs+"workload.attach = 'followers'\nworkload.read_mode = 'sync'")[0]
		if !isEmpty(r.ReadMessages) || r.State("write_messages").Reason != states.SharedMessages {
			t.Errorf("with %q a sync has %v messages and a write %v, want no values", costs, r.ReadMessages, r.WriteMessages)
		}
	}
}

func TestATransferIsNoTimeout(t *testing.T) {
	const timers = "columns = ['timer_min_ms']\n"
	for keys, fault := range map[string]string{
		timers + "cluster.leader = 'node:2'": `{at = "2s", kind = "crash", target = "leader"}`,
		timers:                               `{at = "2s", kind = "transfer", target = "follower"}`,
	} {
		for _, r := range runFaults(t, "raft", 5, keys, fault) {
			if !(r.TimerLeast >= 150) {
				t.Errorf("with %q and %s the shortest timeout is %v ms, want at least 150 ms", keys, fault, r.TimerLeast)
			}
		}
	}
}

func TestARestartThatTheLeaderSurvivedCausesNoLaterFailover(t *testing.T) {
	for _, r := range runFaults(t, "zab", 10, "observe = '2s'\ncluster.leader = 'node:1'",
		`{at = "2s", kind = "crash", target = "node:2"}`,
		`{at = "2.2s", kind = "crash", target = "node:1", ready = true}`,
		`{at = "uniform(2.4s, 2.5s)", kind = "restart", target = "node:2", measure = true}`) {
		if !isEmpty(r.Cause) {
			t.Errorf("trial %d counts a failover of %v ms from the restart, want none", r.Trial, r.ElectMS)
		}
	}
}
