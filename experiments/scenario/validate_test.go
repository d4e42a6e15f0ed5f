package scenario

import (
	"strings"
	"testing"
)

// loadKeys loads a scenario with the given keys, which are separated by semicolons. Unless the keys say otherwise,
// the scenario simulates five voters of raft.
func loadKeys(t *testing.T, keys string) ([]*Scenario, error) {
	t.Helper()
	text := "title = 't'; question = 'q?'; seed = 1; " + keys
	if !strings.Contains(keys, "cluster.voters") {
		text += "; cluster.voters = 5"
	}
	if !strings.Contains(keys, "run =") {
		text += "; " + runOf("sim", "raft")
	}
	return Load([]string{writeScenario(t, strings.ReplaceAll(text, "; ", "\n")+"\n")}, Options{})
}

func runOf(mode, system string) string {
	return "run = [{mode = '" + mode + "', systems = ['" + system + "'], trials = 10}]"
}

// faultsOf returns the key "fault" with one section for each argument.
func faultsOf(faults ...string) string { return "fault = [{" + strings.Join(faults, "}, {") + "}]" }

// A border is a scenario with a gap, which is written as §. The two values for the gap lie on the two sides of one
// rule, as near to each other as possible.
type border struct {
	keys         string
	quiet, noted string // only the second value gets the message
	message      string // a part of it
}

func (b border) with(value string) string { return strings.ReplaceAll(b.keys, "§", value) }

// checkRefusals checks that the first value of each border is accepted, and that the second is refused.
func checkRefusals(t *testing.T, borders []border) {
	t.Helper()
	for _, b := range borders {
		if _, err := loadKeys(t, b.with(b.quiet)); err != nil {
			t.Errorf("%s\nerror = %v, want none", b.with(b.quiet), err)
		}
		if _, err := loadKeys(t, b.with(b.noted)); err == nil || !strings.Contains(err.Error(), b.message) {
			t.Errorf("%s\nerror = %v, want one with %q", b.with(b.noted), err, b.message)
		}
	}
}

const (
	crashOfLeader = "at = '2s', kind = 'crash', target = 'leader'"
	withClients   = "observe = '5s'; workload.clients = 1; "
	withProbes    = "probe.interval = '20ms'; "
)

func TestValuesAreAcceptedUpToTheirLimits(t *testing.T) {
	zab, crash := runOf("sim", "zab")+"; ", faultsOf(crashOfLeader)+"; "
	checkRefusals(t, []border{
		{"limit = '3s'; warmup = '§'", "2999ms", "3s", "is not less than limit"},
		{"limit = '§'", "1001ms", "1s", "is not greater than warmup"},
		{"network.loss = §", "0.999", "1", "no packet arrives"},
		{"network.rto_max = '§'", "200ms", "199ms", "is less than rto_min"},
		{"network.bandwidth = §", "1000", "999", "is not a bandwidth"},
		{"network.bandwidth = §", "0", "1", "is not a bandwidth"},
		{"network.duplicate = §", "0", "0.001", "has no effect on streams"},
		{"raft.check_quorum = true; raft.clock_drift = §", "0.999", "1", "not a possible clock drift"},
		{"raft.check_quorum = true; raft.clock_drift = §", "0", "-0.001", "not a possible clock drift"},
		{"node = [{id = [1], clock_drift = §}]", "0.999", "1", "not a possible clock drift"},
		{"node = [{id = [1], clock_drift = §}]", "-0.999", "-1", "not a possible clock drift"},
		{"node = [{id = [§], term = 1}]", "5", "6", "there is no server 6"},
		{"cluster.observers = 1; cluster.spare = 1; node = [{id = [§], term = 1}]", "7", "8", "there is no server 8"},
		{"link = [{from = [1], to = [2], loss = §}]", "0.999", "1", "no packet arrives"},
		{"link = [{from = [1], to = [2], bandwidth = §}]", "1000", "999", "is not a bandwidth"},
		{"link = [{from = [1], to = [§], loss = 0.1}]", "5", "6", "there is no server 6"},
		{"link = [{from = [§], to = [1], loss = 0.1}]", "5", "6", "there is no server 6"},
		{runOf("live", "raft") + "; cpu.quota = §", "0.1", "0.099", "is below the minimum"},
		{zab + "zab.min_notification_interval = '1s'; zab.max_notification_interval = '§'", "1s", "999ms", "is less than min_notification"},
		{zab + "zab.max_notification_interval = '§'", "201ms", "200ms", "is not greater than finalize_wait"},
		{"cluster.leader = 'node:§'", "5", "6", "names no voter"},
		{"cluster.leader = §", "5", "6", "names no voter"},
		{"cluster.observers = 1; cluster.leader = 'node:§'", "5", "6", "names no voter"},
		{"cluster.absent = [5]; cluster.leader = 'node:§'", "4", "5", "names no voter"},
		{"cluster.leader = '§'", "random", "follower", "is a role"},
		{"cluster.leader = 'node:1'; cluster.absent = [§]", "4, 5", "3, 4, 5", "needs a running majority"},
		{zab + "cluster.leader = 'node:1'§", "", "; zab.first_leader = 'random'", "both choose the first leader"},
		{runOf("live", "zab") + "; cluster.leader = 'node:1'; cluster.voters = §", "3", "2", "three or more voters"},
		{zab + "zab.first_leader = 'node:§'", "5", "6", "is not one voter"},
		{zab + "zab.first_leader = 'random'; cluster.voters = §", "3", "2", "needs three or more voters"},
		{crash + "cluster.behind = §", "2", "3", "is too many"},
		{crash + "cluster.voters = 4; cluster.behind = §", "1", "2", "is too many"},
		{runOf("live", "raft") + "; cluster.absent = [§]", "4, 5", "3, 4, 5", "leaves no majority"},
		{runOf("live", "raft") + "; cluster.voters = 4; cluster.absent = [§]", "4", "3, 4", "leaves no majority"},
		{runOf("live", "raft") + "; cluster.observers = 1; cluster.absent = [3, 4, §]", "6", "5", "leaves no majority"},
		{crash + "limit = '7s'; observe = '§'", "5s", "5001ms", "after the trial's time limit"},
		{crash + "columns = ['§']", "failed_prevotes", "system", "is not a valid value"},
		{crash + "columns = ['level']; observe = '§'", "1001ms", "1s", "level needs observe to be longer than 1s"},
		{withClients + "limit = '§'", "7s", "6999ms", "clients wait up to 1s longer"},
		{withClients + "workload.timeout = '2s'; limit = '§'", "8s", "6s", "clients wait up to 2s longer"},
		{withClients + "workload.rate = §", "1000000", "1000001", "is not a valid rate"},
		{withClients + "workload.rate = §", "0.5", "-0.5", "is not a valid rate"},
		{"workload.write_rate = §", "0.5", "0", "write_rate: is not a valid rate"},
		{"workload.write_rate = 1; workload.read_rate = §", "0", "-0.5", "is not a valid rate"},
		{"workload.write_rate = 1; workload.read_rate = §", "999999", "1000000", "is not a valid rate"},
		{runOf("sim", "hashicorp") + "; raft.leader_lease_timeout = '§'", "1s", "1001ms", "needs a lease from 5ms"},
		{runOf("sim", "hashicorp") + "; raft.leader_lease_timeout = '§'", "5ms", "4ms", "needs a lease from 5ms"},
		{"workload.clients = 1; observe = '§'", "1ms", "0s", "leaves no time for the clients"},
		{withClients + "workload.skew = §", "10", "10.001", "not a valid Zipf exponent"},
		{withClients + "workload.skew = §", "0", "-0.001", "not a valid Zipf exponent"},
		{withClients + "workload.visibility_batches = 10; workload.reads = §", "0.001", "0", "needs reads"},
		{withClients + "workload.attach = 'observers'; cluster.observers = §", "1", "0", "there are no observers"},
		{"observe = '5s'; request = [{at = '§', to = 'leader', write = 1}]", "5999ms", "6s", "after the observe period"},
		{"observe = '5s'; request = [{at = '2s', to = 'node:§', write = 1}]", "5", "6", "there is no server 6"},
		{"observe = '5s'; request = [{at = '2s', to = 'leader', write = 1}, {at = '3s', to = 'leader', write = §}]", "2", "1", "is also written"},
	})
}

// Each rule that excludes several settings is checked with each of them alone.
func TestSettingsThatExcludeEachOtherAreRefusedOnlyTogether(t *testing.T) {
	crash := faultsOf(crashOfLeader) + "; "
	split := faultsOf("at = '2s', kind = 'isolate', target = 'leader', for = '2s'") + "; "
	const regions = "cluster.regions = ['a', 'a', 'b', 'b', 'c']; network.delay = '5ms'"
	checkRefusals(t, []border{
		{crash + "cluster.leader_first = §; cluster.absent = [5]", "false", "true", "cannot be combined with absent or regions"},
		{crash + "cluster.leader_first = §; " + regions, "false", "true", "cannot be combined with absent or regions"},
		{crash + "cluster.leader_first = true§", "", "; " + regions, "cannot be combined with absent or regions"},
		{crash + "cluster.absent = [5]; cluster.behind = §", "0", "1", "need all servers"},
		{crash + withClients + "cluster.behind = §", "0", "1", "would make the logs equal"},
		{runOf("sim", "zab") + "; zab.first_leader = 'random'§", "", "; cluster.absent = [5]", "no server in cluster.absent"},
		{split + "columns = ['overlap_ms']§", "", "; observe = '5s'", "overlap_ms cannot be combined with observe"},
		{split + withProbes + "columns = ['minority_write']§", "", "; observe = '5s'", "minority_write cannot be combined"},
		{split + withProbes + "columns = ['majority_write_ms']; cluster.behind = §", "0", "1", "majority_write_ms cannot be combined"},
		{split + "columns = ['level_ms']; probe.interval = '§'", "1ms", "0s", "needs probes"},
		{"probe.timeline = '1ms'; probe.interval = '§'", "1ms", "0s", "needs probes"},
		{withProbes + "columns = ['join_ms']; " + faultsOf(crashOfLeader+"§"), ", for = '1ms'", "", "needs a fault that starts a server"},
		{"columns = ['follow_ms']; " + faultsOf(crashOfLeader+"§"), ", for = '1ms'", "", "needs a fault that repairs"},
		{"columns = ['roles']; " + faultsOf("at = '2s', kind = 'partition', groups = [[1], [2, 3]]§"), ", target = 'leader'", "", "roles needs a partition"},
		{withClients + "columns = ['stale_time_ms']; workload.reads = 0.5; workload.rate = §", "1", "0", "needs reads at random times"},
		{withClients + "columns = ['stale_time_ms']; workload.reads = 0.5; workload.rate = 1; workload.arrivals = '§'", "poisson", "constant", "needs reads at random times"},
		{withClients + "workload.arrivals = 'constant'; workload.rate = §", "1", "0", "applies only to an open loop"},
		{withClients + "workload.stay = true; workload.attach = '§'", "any", "followers", "cannot be combined with workload.stay"},
		{withClients + "workload.reads = 0.5; workload.read_mode = 'readindex'; readers.attach = '§'", "leader", "followers", "served only by the leader"},
		{withClients + "workload.reads = 0.5; workload.read_mode = 'leader'; §.attach = 'followers'", "writers", "readers", "served only by the leader"},
		{"network.reorder = 0.1; network.channel = '§'", "datagram", "stream", "has no effect on streams"},
		{"node = [{id = [1], term = 1}, {id = [§], term = 1}]", "2", "1", "already has a [[node]]"},
		{"link = [{from = [§], to = [1], loss = 0.1}]", "1, 2", "1", "is also the sender"},
	})
}
