package table

import (
	"regexp"
	"strings"
	"testing"

	"raftzab/internal/text/terminal"
)

func TestTheHeadingStatesTheConditions(t *testing.T) {
	for _, c := range []struct{ systems, keys, want, unwanted string }{
		{raftAndZab, crash, "3 servers, 4-6 ms apart; at 2-2.5 s, the leader crashes; timeout 1-2 s (Raft) and 1.5 s (Zab)",
			"heartbeat"},
		{"'etcd-server'", crash, "timeout 1-2 s etcd model with PreVote and CheckQuorum", "heartbeat"},
		{raftAndZab, crash + "raft.heartbeats = 2", "heartbeat every 500 ms (Raft)", "Zab 150"},
		{raftAndZab, "", "first election, then observed for 30 s", "operations/s"},
		{raftAndZab, crash + "sweep = {'network.delay' = ['1ms', '2ms']}", "3 servers; at", "apart"},
		{"'raft'", crash + "sweep = {'raft.prevote' = [false, true]}", "Raft without CheckQuorum", "PreVote"},
		{raftAndZab, crash + "sweep = {'raft.election_timeout' = ['1s-2s', '2s-4s', '3s-6s']}",
			"timeout 1-2, 2-4 or 3-6 s (Raft) and 1.5, 3 or 4.5 s (Zab)", "heartbeat"},
		{"'raft'", crash + "node = [{id = [1]}]; sweep = {'node[0].election_timeout' = ['1s-1.1s', '1s-1.5s']}",
			"timeout 1-2 s except on server 1", "heartbeat"},
		{"'raft'", "fault = [{kind = 'isolate', target = 'leader'}]", "so a leader without a majority stays", "Zab"},
		{"'raft'", "fault = [{kind = 'rolling-restart'}]", "without PreVote, CheckQuorum or handover", "majority"},
		{"'raft'", "fault = [{kind = 'isolate', target = 'follower'}]", "without PreVote or CheckQuorum", "majority"},
		{raftAndZab, crash + "link = [{from = [1], to = [2], delay = '30ms'}]", "initial leader drawn in each trial", "majority"},
		{raftAndZab, "observe = '100ms'; workload.clients = 2", "equal CPU costs", "operations/s"},
		{"'zab'", "observe = '100ms'; workload.clients = 2", "closed loop", "CPU"},
		{"'zab'", crash + "workload.rate = 10", "writers at the leader", "CPU"},
		{"'zab'", "observe = '100ms'; workload = {reads = 0.9}",
			"10 clients 0.2 ms away, 1,000 operations/s, 90% local reads", "PreVote"},
	} {
		text := printCells("", simulate(t, 1, 1, c.systems, c.keys)...)
		heading, _, _ := strings.Cut(text, "simulated")
		if !strings.Contains(flat(heading), c.want) || strings.Contains(heading, c.unwanted) {
			t.Errorf("%s: want %q without %q, got%s", c.keys, c.want, c.unwanted, heading)
		}
	}
}

func TestALongHeadingTakesMoreLines(t *testing.T) {
	cells := simulate(t, 1, 1, "'raft', 'zab', 'etcd', 'etcd-server', 'zookeeper'",
		"etcd.prevote = true; workload.rate = 10; "+crash)
	lines := newSummary(newEstimator(measurementOf("", cells...)), Options{}).setupLines()
	if terminal.Widest(lines) > terminal.Width {
		t.Errorf("want lines of at most %d columns, got %q", terminal.Width, lines)
	}
	wantText(t, strings.Join(lines, " "), "1.5 s", "10 s", "1-2 s", "10 operations/s", "request timeout 1 s")
}

func TestUnequalTimeoutsGetARowAndARemedy(t *testing.T) {
	const withEtcd, withZooKeeper = "'raft', 'etcd-server'", "'raft', 'zookeeper'"
	for _, c := range []struct{ systems, keys, row string }{
		{withZooKeeper, "", "timeout 1-2 s 10 s"},
		{raftAndZab, "zab.tick = '1s'", "timeout 1-2 s 5 s"},
		{withZooKeeper, "raft.election_timeout = '1s-2s'", ""},
		{raftAndZab, "", ""},
		{withEtcd, "", ""},
		{"'raft'", "sweep = {'raft.election_timeout' = ['1s-2s', '2s-4s']}", ""},
	} {
		text := printCells("", simulate(t, 1, 6, c.systems, crash+c.keys)...)
		row := flat(regexp.MustCompile(`(?m)^timeout  .*`).FindString(text))
		if row != c.row || strings.Contains(flat(text), howToMatch) != (c.row != "") {
			t.Errorf("%s: want the row %q, and the remedy only with a row, got%s", c.keys, c.row, text)
		}
	}
}

func TestTheTableSaysWhatLimitsTheThroughput(t *testing.T) {
	const fast = "network.delay = '100us'; workload.clients = 32; "
	for _, c := range []struct{ keys, y, want, unwanted string }{
		{"workload.clients = 4", "", "the clients limit the throughput; to saturate the servers, raise workload.clients", noCPU},
		{"workload.clients = 4; cpu.costs = 'given'", "", "median write latency (ms) " + noCPU, "clients limit"},
		{"workload.rate = 500", "mean(throughput_ops_s)", "raise workload.rate", noCPU},
		{fast, "", "operations per second 10", "limit"},
		{fast + "cpu.costs = 'given'", "", "operations per second " + noCPU, "clients limit"},
	} {
		figure := ""
		if c.y != "" {
			figure = figureOf(c.y)
		}
		text := flat(printCells(figure, simulate(t, 1, 3, "'raft'", "observe = '500ms'; "+c.keys)...))
		if !strings.Contains(text, c.want) || strings.Contains(text, c.unwanted) {
			t.Errorf("%s: want %q without %q, got %s", c.keys, c.want, c.unwanted, text)
		}
	}
}

func TestALostMajorityGetsNoAdviceOnTheLimit(t *testing.T) {
	for _, second := range []string{"follower", "random"} {
		keys := "fault = [{kind = 'crash', target = 'node:1'}, {kind = 'crash', target = '" + second + "'}]"
		text := printCells("", simulate(t, 1, 12, raftAndZab, keys)...)
		if !strings.Contains(flat(text), "no majority") || strings.Contains(text, "limit") {
			t.Errorf("want the lost majority and no advice, got%s", text)
		}
	}
}
