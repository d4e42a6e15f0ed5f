package table

import (
	"regexp"
	"strings"
	"testing"

	"raftzab/experiments/scenario"
)

func TestTheThreeQuantitiesLeadTheTable(t *testing.T) {
	const (
		far       = "network.delay = 'uniform(40ms, 60ms)'; "
		probes    = "probe.interval = '20ms'; "
		isolation = "fault = [{at = 'uniform(2s, 2.5s)', kind = 'isolate', target = 'leader'}]; "
		workload  = jitter + "observe = '1s'; workload = {clients = 3, keys = 2, "
		reads     = workload + "reads = 0.5, rate = 200}; "
		quick     = "raft.election_timeout = '150ms-300ms'; " // for an election within the observed time

		election = `\w+ election latency.*\n.*more than one round.*\n(  \(%\)\n)?`
		failover = `^mean failover time.*\n` + election
		window   = `mean staleness window.*\n`
	)
	for name, c := range map[string]struct{ keys, y, want, unwanted string }{
		"a crash":            {far + crash, "", failover, "time to|pre-vote|split vote"},
		"the first election": {far, "", "^" + election + "(?s).*first one after", ""},
		"failed pre-votes": {far + crash + probes + "raft.prevote = true; raft.election_timeout = '150ms-300ms'; " +
			"sweep = {'cluster.voters' = [7]}", "", failover + "(?s).*failed pre-vote", ""},
		"a leader that stops": {far + crash + probes, "", failover, "stall|survival"},
		"a leader that runs on": {far + isolation + probes + "observe = '2s'", "",
			`^mean failover time.*\n.*end unstable.*\n` + election, "stall|survival"},
		"a follower that stops": {far + "fault = [{kind = 'crash', target = 'follower'}]", "",
			"longest write stall", "failover|survival"},
		"rejected candidates": {jitter + quick + probes + "observe = '4s'; " +
			"fault = [{at = '2s', kind = 'isolate', target = 'follower', for = '2s'}]", "",
			`^mean failover time.*\n.*longest write stall(?s).*one round.*for more, use columns = .*"survival_ms", "split_votes"`, ""},
		"another figure":      {far + crash, "mean(votes)", failover + "mean votes", ""},
		"a figure of a phase": {crash, "mean(detect_ms)", failover + "mean time to detect", ""},
		"reads at followers":  {reads, "", "^" + window, "election|needs"},
		"reads and a figure":  {reads, "median(read_p50_ms)", "^" + window + "stale reads.*\\nmedian read latency", ""},
		"a requested column":  {reads + "columns = ['read_hops']", "mean(stale)", "hops per read", "also shows"},
		"reads under a fault": {reads + quick + crash, "",
			`^mean failover time.*\n.*oldest value read.*\n.*stale reads.*\n.*failed reads.*\n.*failed writes`, "window|p99 |%\\)"},
		"reads at the leader":         {workload + "reads = 0.5, rate = 200, attach = 'leader'}", "", "read latency", "window"},
		"reads in a closed loop":      {workload + "reads = 0.5}", "", "window needs reads at random times", "mean staleness"},
		"reads without writes":        {workload + "reads = 1, rate = 200}", "", "^median read latency", "window|stale reads"},
		"reads of keys never written": {jitter + "observe = '1s'; workload = {clients = 3, keys = 10000, reads = 0.5, rate = 10}", "", "^mean staleness window.* too few reads", "window.* 0 "},
	} {
		figure := ""
		if c.y != "" {
			figure = figureOf(c.y)
		}
		text := printCells(figure, simulate(t, 1, 12, raftAndZab, c.keys)...)
		got := text[regexp.MustCompile(`  Δ.*\n`).FindStringIndex(text)[1]:]
		if !regexp.MustCompile(c.want).MatchString(got) || c.unwanted != "" && regexp.MustCompile(c.unwanted).MatchString(got) {
			t.Errorf("%s: want %q without %q, got\n%s", name, c.want, c.unwanted, got)
		}
	}
}

func TestTheTableLeavesOutThePauseBetweenChanges(t *testing.T) {
	const changes = "network.delay = '5ms'; clients.near = false; probe.interval = '0s'; cluster.leader = 'node:1'; " +
		"fault = [{at = '2s', kind = 'remove', target = 'node:2'}, {at = '5s', kind = 'add', target = 'node:2'}]; "
	got := printCells("", simulate(t, 1, 1, "'raft'", changes)...)
	if !regexp.MustCompile(`reconfiguring \(ms\) +40\n`).MatchString(got) || strings.Contains(got, "first to last") {
		t.Errorf("want only the two changes of 20 ms each, got\n%s", got)
	}
}

func TestANamedChangeTimeStaysInTheTable(t *testing.T) {
	const text = "run = [{mode = 'sim', systems = ['raft'], trials = 1}]\ncluster.voters = 3\ncolumns = ['change_ms']\n" +
		"fault = [{at = '2s', kind = 'remove', target = 'follower'}]"
	s, err := scenario.LoadText("test.toml", []byte(text), scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if got := strings.Join(requestedColumns(s), " "); !strings.HasPrefix(got, "changing_ms change_ms ") {
		t.Errorf("the table shows %s, want both times", got)
	}
}

func TestTheTableNamesTheWinner(t *testing.T) {
	const keys = "cluster.leader = 'node:3'; columns = ['leader']; " + crash
	wantText(t, printCells("", simulate(t, 1, 6, "'zab'", keys)...), "new leader server 2 in 100%")
	const regions = jitter + "cluster.regions = ['a', 'Tokyo', 'c']; cluster.shuffle = false"
	wantText(t, printCells(figureOf("mean(leader)"), simulate(t, 1, 6, "'zab'", keys+regions)...), "new leader Tokyo in 100%")
}

func TestTheTableShowsTheReplyToEachRequest(t *testing.T) {
	const keys = "cluster.leader = 'node:1'; fault = [{at = '2s', kind = 'isolate', target = 'leader'}]; request = [" +
		"{at = '4s', to = 'leader', write = 2}, {at = '1.5s', to = 'leader', read = 'local'}, {at = '2.01s', to = 'node:1', write = 1}, " +
		"{at = '1.6s', to = 'node:2', write = 3}, {at = '5s', to = 'leader', read = 'local'}, {at = '3s', to = 'node:1', read = 'local'}]"
	wantText(t, printCells("", simulate(t, 1, 6, "'raft'", keys)...), "local read at 3s (node:1) no value in 100%", "write of 2 at 4s (leader) acknowledged in 100%",
		"local read at 1.5s (leader) no value in 100%", "write of 1 at 2.01s (node:1) no reply in 100%",
		"write of 3 at 1.6s (node:2) rejected in 100%", "local read at 5s (leader) value 2 in 100%")
}

func TestRequestsShowTheirMedianAndTheirTailOnce(t *testing.T) {
	const keys = "observe = '2s'; workload = {clients = 6, rate = 1000, reads = 0.5, read_mode = 'sync'}; cpu.costs = 'given'; " +
		"fault = [{at = '2s', kind = 'link', from = 'leader', to = 'follower', delay = '200ms'}]"
	text := printCells(figureOf("median(read_p50_ms)"), simulate(t, 1, 6, "'zab'", keys)...)
	want := regexp.MustCompile(`median read latency \(ms\) 1?\d\b.* p99 read latency \(ms\) \d{3} .* median write latency .* p99 write latency`)
	if !want.MatchString(flat(text)) || strings.Count(text, "median read") != 1 {
		t.Errorf("want %s and one median, got%s", want, text)
	}
}

func TestFewReadsGiveNoStaleness(t *testing.T) {
	for seed := range 6 {
		text := printCells("", simulate(t, seed+1, 20, "'raft'", "observe = '10s'; workload = {clients = 2, rate = 2, reads = 0.5}")...)
		wantText(t, text, "staleness window (ms) too few reads", "raise workload.rate")
	}
	text := printCells("", simulate(t, 1, 6, "'raft'", "observe = '1s'; workload = {rate = 500, reads = 0.5, keys = 1, read_mode = 'readindex'}")...)
	wantText(t, text, "stale reads (%) 0/6 ")
}

func TestNCountsTrialsAndNotTheirRoles(t *testing.T) {
	cells := simulate(t, 1, 8, "'raft'", "observe = '500ms'; workload = {clients = 6, rate = 200, reads = 0.5, attach = 'any'}")
	wantText(t, printCells(figureOf("mean(by_role.stale)"), cells...), "simulated, 8 trials slowest", "by_role")
}
