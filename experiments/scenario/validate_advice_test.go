package scenario

import (
	"strings"
	"testing"

	"raftzab/analysis/warning"
)

// checkRemarks checks that both values of each border are accepted, and that only the second gets the advice, warning or note.
func checkRemarks(t *testing.T, borders []border) {
	t.Helper()
	for _, b := range borders {
		for value, want := range map[string]bool{b.quiet: false, b.noted: true} {
			all, err := loadKeys(t, b.with(value))
			if err != nil {
				t.Errorf("%s\nerror = %v, want none", b.with(value), err)
				continue
			}
			remarks := all[0].Advice().Error() + all[0].Warnings().Error() + notesOf(all[0])
			if strings.Contains(remarks, b.message) != want {
				t.Errorf("%s\nremarks = %q, want %q in them: %t", b.with(value), remarks, b.message, want)
			}
		}
	}
}

// notesOf returns the notes on elections and writes that follow from the settings.
func notesOf(s *Scenario) string {
	found := warning.In(s.withoutTrials()).OfAll("elect_ms", "commit_p50_ms")
	return strings.Join(found.NoteSentences(), " ")
}

// Raft's shortest timeout is 150 ms, its heartbeat interval is 75 ms, and a round trip takes 10 ms, unless a row says otherwise.
func TestAdviceOnATimeoutBeginsWhereTheTimeoutIsTooShort(t *testing.T) {
	const (
		trip, late, lost = "a round trip to a majority takes", "can be late by", "a lost packet delays"
		lossy            = "network.loss = 0.01; "
	)
	zab := runOf("sim", "zab") + "; zab.tick = '100ms'; zab.sync_limit = 2; "
	etcd := runOf("live", "etcd-server") + "; raft.election_timeout = '1s-2s'; raft.heartbeat = '§'"
	borders := []border{
		{"network.delay = '§'", "75ms", "76ms", trip},
		{"cluster.voters = §; network.delay = '76ms'", "1", "2", trip},
		{zab + "network.delay = '§'", "100ms", "101ms", trip},
		{"network.delay = '60ms'; node = [{id = [2], election_timeout = '§-300ms'}]", "120ms", "119ms", trip},
		{"network.delay = '§'; node = [{id = [1, 2, 3, 4, 5], election_timeout = '1s-2s'}]", "500ms", "501ms", trip},
		// Server 1 needs two of the four others for a majority.
		{"link = [{from = [1], to = [§], both = true, delay = '76ms'}]", "2, 3", "2, 3, 4", trip},
		{"link = [{from = [1], to = [2, 3, 4], both = §, delay = '76ms'}]", "false", "true", trip},
		{"link = [{from = [1], to = [2, 3, 4], delay = '§'}]", "145ms", "146ms", trip},
		{"network.delay = 'uniform(10ms, §)'", "85ms", "87ms", late},
		{zab + "network.delay = 'uniform(10ms, §)'", "160ms", "162ms", late},
		// The next heartbeat reveals the loss, and the repair takes a round trip.
		{lossy + "raft.heartbeat = '§'", "70ms", "71ms", lost},
		{lossy + "network.rto_min = '§'", "65ms", "66ms", lost},
		{"link = [{from = [1], to = [2], loss = §}]", "0", "0.01", lost},
		{"cluster.observers = 1; link = [{from = [1], to = [§], loss = 0.01}]", "6", "2", lost},
		{faultsOf("at = '2s', kind = 'link', from = '§', delay = '200ms'"), "follower", "leader", trip},
		{"link = [{from = [1], to = [2], delay = 'uniform(10ms, §)'}]", "80ms", "90ms", late},
		{etcd, "125ms", "124ms", "counts time in heartbeats"},
		{etcd, "99ms", "101ms", "counts time in heartbeats"}, // rounding must be able to cost a tenth
	}
	for i := range borders {
		borders[i].keys += "; timeouts = 'given'; raft.heartbeats = 2"
		if !strings.Contains(borders[i].keys, "raft.election_timeout") {
			borders[i].keys += "; raft.election_timeout = '150ms-300ms'"
		}
	}
	checkRemarks(t, borders)
}

func TestAdviceOnSeveralFailoversCountsOnlyFaultsThatCanEndALeadership(t *testing.T) {
	const several = "can depose the leader"
	after := func(second string) string {
		return "cluster.observers = 1; " + faultsOf(crashOfLeader, "at = '3s', "+second)
	}
	checkRemarks(t, []border{
		{after("kind = 'pause', target = '§'"), "follower", "leader", several},
		{after("kind = 'pause', target = '§'"), "observer", "random", several},
		{after("kind = 'pause', target = 'node:§'"), "6", "5", several},
		{after("kind = 'pause', target = 'follower'") + "; cluster.voters = §", "3", "2", several},
		{after("kind = 'clock', skew = '1s', target = '§'"), "observer", "follower", several},
		{after("kind = 'clock', skew = '1s', target = 'node:§'"), "6", "5", several},
		{after("kind = 'cut', from = 'follower', to = '§'"), "node:1", "leader", several},
		{after("kind = 'cut', from = '§', to = 'follower'"), "node:1", "leader", several},
		{after("kind = 'add', role = 'observer', target = '§'"), "follower", "leader", several},
		{after("kind = 'pause', target = 'leader', measure = §"), "true", "false", several},
	})
}

func TestRemarksOnTheModelAndTheClientsNeedAllTheirConditions(t *testing.T) {
	const fast, acknowledgements = "CPU time is not modelled", "delayed TCP acknowledgements"
	const withoutCosts = withClients + "cpu.costs = 'given'; "
	temporary := faultsOf("at = '2s', kind = '§', target = 'leader', for = '1s'")
	checkRemarks(t, []border{
		{withoutCosts + "network.delay = '§'", "1ms", "999us", fast},
		{withoutCosts + "network.delay = '100us'; workload.reads = §", "1", "0.999", fast},
		{withoutCosts + "network.delay = '100us'§", "; cpu.message = '1us'", "", fast},
		{withoutCosts + "network.delay = '100us'; network.channel = '§'", "datagram", "stream", fast},
		{withoutCosts + "network.delay = '100us'; cluster.voters = §", "1", "2", fast},
		{"columns = ['follow_ms']; " + temporary, "pause", "isolate", acknowledgements},
		{withProbes + "columns = ['recover_ms']; " + temporary, "crash", "cut", acknowledgements},
		{withClients + "readers.attach = 'followers'; workload.reads = §", "0.001", "0", "has no effect without reads"},
		{withClients + "readers.attach = 'followers'; sweep.'workload.reads' = [§]", "0, 0.5", "0", "has no effect without reads"},
		{withClients + "writers.attach = '§'", "leader", "followers", "does not forward writes"},
		{withClients + "workload.reads = 0.5; readers.attach = '§'", "any", "nearest", "the readers have no location"},
	})
}

// Server 4 is far from the others. The clients are in its region.
func TestClientsThatPassANearerServerGetAWarning(t *testing.T) {
	const (
		passes  = "some readers bypass a nearer server"
		regions = withClients + "workload.reads = 0.5; cluster.voters = 4; cluster.regions = ['a', 'a', 'a', 'b']; "
		far     = regions + "link = [{from = [4], to = [1, 2, 3], both = true, delay = '40ms'}]; "
	)
	checkRemarks(t, []border{
		{far + "readers.region = 'b'; readers.attach = '§'", "nearest", "any", passes},
		{far + "readers.region = 'b'; workload.attach = '§'", "leader", "followers", passes},
		{far + "readers.region = 'b'; readers.attach = 'any'; workload.stay = §", "true", "false", passes},
		{far + "clients.region = 'b'; readers.attach = 'any'§", "; readers.delay = '1ms'", "", passes},
		{far + "readers.attach = 'any'§", "", "; readers.region = 'b'", passes},
	})
}

func TestAnAddedServerWithoutReadersGetsAWarning(t *testing.T) {
	const unread = "no client reads from the added server"
	add := func(role string) string {
		return withClients + "cluster.spare = 1; " + faultsOf("at = '2s', kind = 'add', target = 'spare', role = '"+role+"'") + "; "
	}
	const fixed = "workload.rebalance = false; "
	checkRemarks(t, []border{
		{add("voter") + "workload.reads = 0.5; workload.rebalance = §", "true", "false", unread},
		{add("voter") + fixed + "workload.reads = §", "0", "0.5", unread},
		{add("observer") + "workload.reads = 0.5; readers.attach = '§'", "any", "followers", unread},
		{add("voter") + fixed + "workload.reads = 0.5; readers.attach = '§'", "leader", "followers", unread},
		{add("observer") + fixed + "workload.reads = 0.5; readers.attach = '§'", "observers", "any", unread},
		{add("observer") + fixed + "workload.reads = 0.5; readers.attach = 'observers'; cluster.observers = §", "0", "1", unread},
		{add("observer") + "workload.reads = 0.5; §", "readers.attach = 'observers'", "workload.stay = true", "clients with stay = true never move"},
	})
}

func TestAFaultFromAllServersNeedsReceivers(t *testing.T) {
	const link = "cluster.voters = 3; fault = [{at = '5s', kind = 'link', delay = '9ms', §}]"
	checkRemarks(t, []border{
		{link, "from = [1, 2]", "from = [1, 2, 3]", "selects no link"},
		{link, "from = [1, 2, 3], to = [1, 2, 3]", "from = [3, 2, 1]", "selects no link"},
	})
}

func TestAnErrorProposesABoundThatCoversTheDrifts(t *testing.T) {
	_, err := loadKeys(t, "raft.clock_drift = 0; workload.read_mode = 'lease'; node = [{id = [1], clock_drift = -0.05}]")
	if want := "clock_drift = 0.05"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("error = %v, want %q in it", err, want)
	}
}
