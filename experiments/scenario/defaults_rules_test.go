package scenario

import (
	"cmp"
	"encoding/json"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"raftzab/bench/run"
	"raftzab/internal/model/partition"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// A defaultRule says which value a key has in each cell of a scenario. "-" stands for no value.
type defaultRule struct{ name, keys, key, want string }

const (
	leaderCrash  = "fault = [{kind = 'crash', target = 'leader'}]; "
	followerBack = "fault = [{kind = 'crash', target = 'follower', for = '2s'}]; "
	twoCrashes   = "fault = [{kind = 'crash', target = 'leader', for = '3s'}, {kind = 'crash', target = 'leader'}]; "
	shortTimeout = "raft.election_timeout = '150ms-300ms'; "
	addsServer   = "cluster.spare = 1; fault = [{kind = 'add', target = 'spare', role = 'voter'}]; "
	racks        = "cluster.regions = ['a', 'a', 'b']; fault = [{kind = 'power-off', target = 'b'}]; "
	readers      = "workload.reads = 0.5; "
	farRegion    = "cluster.regions = ['a', 'a', 'b']; link = [{from = 'a', to = 'b', both = true, delay = '9ms'}]; "
	blackBox     = "system = [{name = 'mine', client = 'maelstrom', command = ['node', '§']}]; "
)

func simulated(systems ...string) string { return "run = [" + runIn("sim", systems...) + "]; " }
func live(systems ...string) string      { return "run = [" + runIn("live", systems...) + "]; " }

func runIn(mode string, systems ...string) string {
	return "{mode = '" + mode + "', systems = ['" + strings.Join(systems, "', '") + "']}"
}

func programWith(argument string) string { return strings.Replace(blackBox, "§", argument, 1) }

// The key "timeout" stands for the time for which the cell's system waits for a silent leader.
var timeoutRules = []defaultRule{
	{"each system has its own", simulated("raft", "zab", "hashicorp", "zookeeper"), "timeout", "1s-2s 1.5s 1s-2s 10s"},
	{"also with Consul", live("raft", "consul-server") + leaderCrash, "timeout", "1s-2s 5s-10s"},
	{"a product alone has its own", simulated("etcd-server"), "timeout", "1s-2s"},
	{"so has Zab", simulated("zab"), "timeout", "1.5s"},
	{"all follow a written timeout", simulated("raft", "etcd", "zab", "zookeeper") + shortTimeout, "timeout",
		"150ms-300ms 150ms-300ms 225ms 225ms"},
	{"Raft ignores a tick", "zab.tick = '100ms'", "timeout", "1s-2s 500ms"},
	{"and a swept sync_limit", "sweep.'zab.sync_limit' = [3, 6]", "timeout", "1s-2s 900ms 1.8s"},
	{"two written timeouts stay", "raft.election_timeout = '1s-2s'; zab.tick = '1s'", "timeout", "1s-2s 5s"},
	{"a product's section changes no other system", simulated("raft", "etcd", "zab") + "etcd.election_timeout = '2s-4s'",
		"timeout", "1s-2s 2s-4s 1.5s"},
	{"a run does not change another",
		"run = [{systems = ['raft'], set = {raft.election_timeout = '2s-4s'}}, {systems = ['zab']}]", "timeout", "2s-4s 1.5s"},
	{"a case does not change another", "case = [{name = 'a'}, {name = 'b', raft.election_timeout = '2s-4s'}]",
		"timeout", "1s-2s 1.5s 2s-4s 3s"},
	{"a run that omits the swept timeout has the default", "sweep.'raft.election_timeout' = ['2s-4s', '3s-6s']; " +
		"run = [{systems = ['raft']}, {systems = ['zab'], sweep = {'raft.election_timeout' = []}}]",
		"timeout", "2s-4s 3s-6s 1.5s"},
	{"the network does not count", simulated("raft") + "sweep.'network.delay' = ['1ms', '900ms']", "timeout", "1s-2s 1s-2s"},
	{"nor does the disk", "disk.fsync = '800ms'", "timeout", "1s-2s 1.5s"},
	{"as shipped", simulated("raft", "zab", "zookeeper") + "timeouts = 'defaults'", "timeout", "1s-2s 1.5s 10s"},
	{"matched to Raft's own", simulated("zookeeper") + "timeouts = 'matched'", "timeout", "1.5s"},
	{"swept conditions",
		simulated("zab") + "sweep = {conditions = ['equal', 'given'], 'raft.election_timeout' = ['2s-4s', '4s-8s']}",
		"timeout", "3s 6s 1.5s 1.5s"},
	{"swept timeouts", simulated("zookeeper") + "sweep.timeouts = ['given', 'matched', 'defaults']", "timeout", "10s 1.5s 10s"},
	{"a placeholder gets the timeout", live("mine", "zab") + programWith("{{election_min_ms}}") + leaderCrash + shortTimeout,
		"timeout", "150ms-300ms 225ms"},
	{"whole seconds for a program", live("mine") + programWith("{{election_min_s}}") + leaderCrash, "timeout", "1s-2s"},
	{"whole milliseconds for ZooKeeper", simulated("zab", "zookeeper") + "raft.election_timeout = '125ms-250ms'", "zab.tick", "37.5ms 38ms"},
	{"hashicorp/raft has its own lease", simulated("raft", "hashicorp"), "raft.leader_lease_timeout", "- 500ms"},
	{"which fits into the timeout", simulated("hashicorp") + shortTimeout, "raft.leader_lease_timeout", "150ms"},
	{"a swept lease is only for it", simulated("raft", "hashicorp") + "sweep.'raft.leader_lease_timeout' = ['200ms', '1s']",
		"raft.leader_lease_timeout", "- 200ms 1s"},
	{"ten heartbeats", simulated("raft") + "sweep.'raft.election_timeout' = ['150ms-300ms', '1s-2s']", "raft.heartbeat", "15ms 100ms"},
	{"a heartbeat that suits each server", simulated("raft") + "node = [{id = [1], election_timeout = '10ms-20ms'}]", "raft.heartbeat", "1ms"},
	{"etcd counts ticks if it can", simulated("etcd") + "sweep.'raft.election_timeout' = ['1s-2s', '1s-3s']", "raft.ticks", "true -"},
	{"one back-off for both modes", "run = [{systems = ['zab']}, " + runIn("live", "zab") + "]; " + leaderCrash, "network.rto_max", "2m0s 2m0s"},
	{"a live run leaves the model its cores", "run = [{systems = ['zookeeper']}, " + runIn("live", "zookeeper") + "]; " + leaderCrash,
		"zab.shared_cores", "false -"},
	{"time to synchronize, unless a product runs as shipped", simulated("raft", "zab", "zookeeper") + followerBack +
		"workload.value_size = 10000; network.bandwidth = 1e8", "zab.init_limit", "10 22 10"},
}

var storyRules = []defaultRule{
	{"one voter for each region", "network.delay = '5ms'; " +
		"cluster = {regions = ['a', 'b', 'c', 'd', 'e', 'f', 'g'], observers = 1, spare = 1}", "cluster.voters", "5 5"},
	{"the servers of a region are near", farRegion, "network.delay", "constant(200µs) constant(200µs)"},
	{"unless regions only fail together", racks, "network.delay", "uniform(4ms, 6ms) uniform(4ms, 6ms)"},
	{"a fault follows the warm-up", leaderCrash + "warmup = '5s'", "fault[0].at", "uniform(6s, 7s) uniform(6s, 7s)"},
	{"a second fault waits for the recovery", simulated("etcd") + twoCrashes, "fault[1].at", "uniform(13s, 14s)"},
	{"a failover gets probes", leaderCrash, "probe.interval", "10ms 10ms"},
	{"they begin with the fault", leaderCrash, "probe.from", "fault fault"},
	{"a written interval begins with the warm-up", leaderCrash + "probe.interval = '10ms'", "probe.from", "- -"},
	{"other faults get probes", followerBack, "probe.interval", "10ms 10ms"},
	{"each cell decides", leaderCrash + "sweep.'workload.reads' = [0.5, 1]", "probe.interval", "- - 10ms 10ms"},
	{"an isolated leader can cause a later stall", "probe.interval = '10ms'; fault = [{kind = 'isolate', target = 'leader'}]", "await_recovery", "true true"},
	{"a trial waits for a server that returns", followerBack, "await_recovery", "true true"},
	{"a workload replaces probes", followerBack + readers, "probe.interval", "- -"},
	{"earlier probes would level the logs", simulated("raft") + "cluster.behind = 1; " + twoCrashes, "probe.from", "fault"},
	{"a column adds no probes", followerBack + readers + "columns = ['join_ms']", "probe.interval", "- -"},
	{"a library gets probes", live("etcd-server") + leaderCrash + "clients.library = 'stock'", "probe.interval", "10ms"},
	{"one election needs no period", leaderCrash, "observe", "- -"},
	{"each cell has its own period", followerBack + readers + "sweep.'fault[0].for' = ['1s', '10s']",
		"observe", "15s 15s 30s 30s"},
	{"a cluster without faults is observed", "cluster.voters = 3", "observe", "30s 30s"},
	{"as long as the limit allows", "limit = '10s'", "observe", "9s 9s"},
	{"a written limit shortens it", simulated("etcd") + leaderCrash + readers + "limit = '10s'", "observe", "6s"},
	{"the limit grows", simulated("raft") + "fault = [{kind = 'crash', target = 'leader', at = '100s'}]", "limit", "1m48s"},
}

var clientRules = []defaultRule{
	{"reads that a follower forwards go to any server", simulated("raft", "etcd-server") + readers + "workload.read_mode = 'readindex'", "readers.attach", "- any"},
	{"an open loop", readers, "workload.rate", "1000 1000"},
	{"written clients wait for replies", "workload.clients = 3", "workload.rate", "- -"},
	{"clients are near", readers, "clients.delay", "constant(200µs) constant(200µs)"},
	{"unless the servers are nearer", readers + "network.delay = '100us'", "clients.delay", "- -"},
	{"or they have a region", farRegion + "workload.rate = 10; clients.region = 'b'", "clients.delay", "- -"},
	{"writers use the leader", readers, "writers.attach", "leader leader"},
	{"unless all clients are placed", readers + "workload.attach = 'any'", "writers.attach", "- -"},
	{"Zab's sessions are like Raft's", readers, "workload.monotonic", "false false"},
	{"also without Raft", simulated("zab") + readers, "workload.monotonic", "false"},
	{"a product keeps its sessions", simulated("raft", "zookeeper") + readers, "workload.monotonic", "false true"},
	{"clients only write", "workload.rate = 10", "workload.reads", "0 0"},
	{"a read mode asks for reads", simulated("zab") + "workload.read_mode = 'sync'", "workload.reads", "0.5"},
	{"so do readers", "readers.attach = 'followers'", "workload.reads", "0.5 0.5"},
	{"a lease gets a bound on the drift", simulated("raft") + "workload.read_mode = 'lease'", "raft.clock_drift", "0.01"},
	{"the bound ignores the drifts", simulated("raft") + "workload.read_mode = 'lease'\nnode = [{id = [1], clock_drift = -0.05}]",
		"raft.clock_drift", "0.01"},
	{"a region of idle clients asks for a workload", simulated("raft") +
		"cluster.regions = ['a', 'a', 'a']\nclients.region = 'a'", "workload.clients", "10"},
	{"and CheckQuorum", simulated("raft") + "sweep.'workload.read_mode' = ['local', 'lease']", "raft.check_quorum", "false true"},
	{"two rates add up", "workload = {read_rate = 300, write_rate = 100}", "workload.rate", "400 400"},
	{"and give the share of reads", "workload = {read_rate = 300, write_rate = 100}", "workload.reads", "0.75 0.75"},
	{"a read rate leaves the writes", "workload = {rate = 100, reads = 0.25, read_rate = 5}", "workload.rate", "80 80"},
	{"a write rate leaves the reads", "workload = {rate = 100, reads = 0.25, write_rate = 5}", "workload.rate", "30 30"},
	{"a write rate opens the loop", "workload = {clients = 3, write_rate = 5}", "workload.rate", "5 5"},
	{"a new server gets readers", simulated("raft") + readers + addsServer, "workload.rebalance", "true"},
	{"other cells lack the key", simulated("raft") + readers + followerBack, "workload.rebalance", "-"},
	{"readers return", readers + followerBack, "workload.return", "true true"},
	{"clients leave a dead server", readers + followerBack, "workload.leave_dead", "true true"},
	{"also with a timeout", readers + followerBack + "workload.timeout = '2s'", "workload.leave_dead", "true true"},
	{"a closed loop has a warm JVM", live("zookeeper") + "workload.clients = 3", "zab.jvm_warmup", "1m0s"},
}

var costRules = []defaultRule{
	{"a closed loop has costs", simulated("raft", "zab", "etcd", "etcd-server", "zookeeper") + "workload.clients = 3", "cpu.io", "45µs 45µs 45µs 45µs 45µs"},
	{"and their fsync", "workload.clients = 3", "disk.fsync", "constant(500µs) constant(500µs)"},
	{"so has an open loop", readers, "cpu.io", "45µs 45µs"},
	{"but not a cell without a workload", followerBack, "cpu.io", "- -"},
	{"one cost brings the others", "cpu.request = '9us'", "cpu.io", "45µs 45µs"},
	{"only if the system accepts them", simulated("raft", "hashicorp") + "workload.clients = 3", "cpu.io", "45µs -"},
	{"a quota limits them", simulated("raft") + "workload.clients = 3; sweep.'cpu.quota' = [0.5, 1.0]", "cpu.quota", "0.5 1"},
}

var placementRules = []defaultRule{
	{"equal servers elect their leader", leaderCrash, "cluster.leader", "- -"},
	{"unequal ones get a drawn leader", leaderCrash + farRegion, "cluster.leader", "random random"},
	{"also if a fault names one", "fault = [{kind = 'crash', target = 'node:1'}]", "cluster.leader", "random random"},
	{"also without a comparison", simulated("zab") + leaderCrash + farRegion, "cluster.leader", "random"},
	{"a number names a server", leaderCrash + "cluster.leader = 1", "cluster.leader", "node:1 node:1"},
	{"no leader is drawn if the first election is measured", farRegion, "cluster.leader", "- -"},
	{"nor if a system cannot be steered", live("raft", "zab") + leaderCrash + farRegion + "cluster.absent = [2]",
		"cluster.leader", "random -"},
	{"nor if Zab's is chosen", leaderCrash + farRegion + "sweep.'zab.first_leader' = ['node:1']", "cluster.leader", "random -"},
	{"as it is for all partitions",
		"fault = [{kind = 'partition', target = 'leader'}]; sweep.'fault[0].groups' = 'all'; " + farRegion,
		"cluster.leader", "random - random - random - random -"},
	{"regions get a drawn order", leaderCrash + farRegion, "cluster.shuffle", "- true"},
	{"unless a server is named", "fault = [{kind = 'crash', target = 'node:1'}]; " + farRegion, "cluster.shuffle", "- -"},
}

var defaultRules = slices.Concat(timeoutRules, storyRules, clientRules, costRules, placementRules)

func loadLines(keys string, o Options) (*Scenario, error) {
	return LoadText("x.toml", []byte(strings.ReplaceAll(keys, "; ", "\n")), o)
}

func cellsOf(t *testing.T, keys string, o Options) []run.Cell {
	t.Helper()
	s, err := loadLines(keys, o)
	if err != nil {
		t.Fatalf("%s\nwith %+v: %v", keys, o, err)
	}
	return s.Cells
}

// inEffect returns the settings that affect the system of a cell.
func inEffect(c *run.Cell) *settings.Settings {
	if s := lookupSystem(c.System); s != nil {
		return settings.InEffect(&c.Settings, s.Protocol)
	}
	return settings.InEffect(&c.Settings, c.Settings.Declared.Facts().Protocol)
}

func valuesOf(s *settings.Settings) map[string]any {
	text, _ := json.Marshal(s)
	return settings.Values(text)
}

func valueText(c *run.Cell, key string) string {
	switch s := inEffect(c); {
	case key != "timeout":
		return fmt.Sprint(cmp.Or(valuesOf(&c.Settings)[key], "-"))
	case s.Zab.Tick > 0:
		return settings.ZabTimeout(&s.Zab).String()
	}
	return c.Settings.Raft.ElectionTimeout.String()
}

func TestDefaultsFollowTheirRules(t *testing.T) {
	for _, r := range defaultRules {
		t.Run(r.name, func(t *testing.T) {
			s, err := loadLines(r.keys, Options{})
			if err != nil {
				t.Fatal(err)
			}
			var got []string
			for i := range s.Cells {
				got = append(got, valueText(&s.Cells[i], r.key))
			}
			if got := strings.Join(got, " "); got != r.want {
				t.Errorf("%s\n%s = %s, want %s", r.keys, r.key, got, r.want)
			}
			if w := s.Warnings(); len(w) > 0 {
				t.Errorf("%s\nwarnings = %v, want none", r.keys, w)
			}
		})
	}
}

func TestAWrittenKeyAlwaysWins(t *testing.T) {
	for key, value := range map[string]string{
		"raft.election_timeout": "400ms-800ms", "raft.heartbeat": "7ms", "zab.tick": "70ms", "zab.init_limit": "2",
		"fault[0].at": "constant(4s)", "observe": "7s", "limit": "50s", "probe.interval": "30ms", "cluster.leader": "node:2",
		"workload.clients": "4", "workload.rate": "50", "workload.monotonic": "true", "writers.attach": "any",
		"clients.delay": "constant(3ms)", "cpu.io": "9µs", "disk.fsync": "constant(0s)", "await_recovery": "true",
	} {
		keys := simulated("etcd", "zab") + leaderCrash + farRegion
		if key != "await_recovery" {
			keys += readers + "workload.clients = 20"
		}
		for _, c := range cellsOf(t, keys, Options{Set: []string{key + "=" + value}}) {
			if got := valueText(&c, key); got != value {
				t.Errorf("%s of %s = %s, want %s", key, &c, got, value)
			}
		}
	}
}

// The command that replays a trial selects its cell with these flags.
func TestSelectionNeverChangesACell(t *testing.T) {
	for _, r := range defaultRules {
		for _, c := range cellsOf(t, r.keys, Options{}) {
			o := Options{Mode: string(c.Mode), Case: c.Case, Systems: []string{c.System}, Tier: Quick}
			for _, w := range c.Swept {
				if w.Value != "" && w.Value != results.OmittedValue {
					o.Set = append(o.Set, w.Key+"="+w.Value)
				}
			}
			isSame := func(d run.Cell) bool { return d.Trials == c.Trials && reflect.DeepEqual(inEffect(&d), inEffect(&c)) }
			if !slices.ContainsFunc(cellsOf(t, r.keys, o), isSame) {
				t.Errorf("%s\n%s changes with %+v", r.keys, &c, o)
			}
		}
	}
}

func TestWritingOutTheAssumedKeysGivesTheSameCell(t *testing.T) {
	for _, r := range defaultRules {
		if regexp.MustCompile(`sweep|case =|system =`).MatchString(r.keys) { // flags would replace these, or cannot repeat them
			continue
		}
		for _, c := range cellsOf(t, r.keys, Options{}) {
			o := Options{Mode: string(c.Mode), Case: c.Case, Systems: []string{c.System}}
			values := valuesOf(inEffect(&c))
			for key, value := range values {
				if x, isNumber := value.(float64); isNumber {
					value = strconv.FormatFloat(x, 'f', -1, 64)
				}
				_, isList := value.([]any)
				endsRequest := key == "workload.reads" // the written read mode would ask for reads
				if text := fmt.Sprint(value); !isList && (!settings.IsZero(text) || text == "false" || endsRequest) {
					o.Set = append(o.Set, key+"="+text)
				}
			}
			if got := cellsOf(t, r.keys, o); !reflect.DeepEqual(inEffect(&got[0]), inEffect(&c)) {
				t.Errorf("%s\n%s has the settings\n%v, but with them written out\n%v", r.keys, &c, valuesOf(inEffect(&c)), valuesOf(inEffect(&got[0])))
			}
		}
	}
}

func TestErrorsNameOnlyWrittenKeys(t *testing.T) {
	for keys, want := range map[string]string{
		leaderCrash + "limit = '2s'":                                                      "limit",
		readers + "limit = '1500ms'":                                                      "limit",
		twoCrashes + "observe = '2s'":                                                     "observe",
		twoCrashes + readers + "limit = '6s'":                                             "limit",
		"observe = '100s'; workload.reads = 2":                                            "workload.reads",
		"probe.timeline = '9ms'; network.los = 0":                                         "network.los",
		leaderCrash + "columns = ['votes']; x = 1":                                        "x",
		"workload.clients = 1; link = [{from = [1], to = [9], delay = '1ms'}]":            "link[0].to[0]",
		readers + farRegion + "fault = [{kind = 'crash', target = 'node:9'}]":             "fault[0].target",
		readers + "fault = [{kind = 'crash', target = 'leader', at = 'exponential(9s)'}]": "fault[0].at",
		readers + farRegion + "cluster.voters = 2":                                        "cluster.regions link[0].to[0]",
	} {
		_, err := loadLines(keys, Options{})
		problems, _ := err.(Problems)
		var got []string
		for _, p := range problems {
			got = append(got, p.Key)
		}
		if strings.Join(slices.Compact(got), " ") != want {
			t.Errorf("%s\nerror = %v, want one for %s", keys, err, want)
		}
	}
}

func TestAllPartitionsCoverTheDefaultVoters(t *testing.T) {
	const keys = "fault = [{kind = 'partition', target = 'leader'}]; sweep.'fault[0].groups' = 'all'; network.delay = '5ms'; " +
		"case = [{name = 'three'}, {name = 'four', cluster.voters = 4}, {name = 'five', cluster.regions = ['a', 'b', 'c', 'd', 'e']}]"
	for name, voters := range map[string]int{"three": 3, "four": 4, "five": 5} {
		if got, want := len(cellsOf(t, keys, Options{Case: name, Systems: []string{"raft"}})), len(partition.All(voters)); got != want {
			t.Errorf("the case %s has %d cells, want %d", name, got, want)
		}
	}
}

func TestRunsInheritSystemsAndTrialsFromTheTop(t *testing.T) {
	const top = "systems = ['hashicorp']; trials = 7; "
	for keys, want := range map[string]string{
		top: "sim hashicorp 7",
		top + "run = [{trials = 2}, {systems = ['zab']}, {mode = 'live'}]": "sim hashicorp 2, sim zab 7, live hashicorp 7",
	} {
		var got []string
		for _, c := range cellsOf(t, keys, Options{}) {
			got = append(got, fmt.Sprint(c.Mode, " ", c.System, " ", c.Trials))
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("%s\ncells = %q, want %s", keys, got, want)
		}
	}
}

func TestTheQuickTierHasAtMostTheDefaultTrials(t *testing.T) {
	if got := cellsOf(t, "run = [{quick = 50}]; "+readers, Options{Tier: Quick})[0].Trials; got != 20 {
		t.Errorf("trials = %d, want 20", got)
	}
}

func TestASweepOfReadModesRunsThoseThatEachSystemHas(t *testing.T) {
	all, err := loadKeys(t, simulated("etcd", "zookeeper")+readers+"sweep.'workload.read_mode' = ['readindex', 'sync']")
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, c := range all[0].Cells {
		got = append(got, c.System+" "+c.Settings.Workload.ReadMode)
	}
	if want := []string{"etcd readindex", "zookeeper sync"}; !slices.Equal(got, want) || len(all[0].Skipped()) != 2 {
		t.Errorf("the cells are %q without %v, want %q", got, all[0].Skipped(), want)
	}
}

func TestTheTargetAllIsEveryVoterAndObserver(t *testing.T) {
	all, err := loadKeys(t, "cluster.voters = 3; cluster.observers = 1; fault = [{kind = 'power-off', target = 'all', for = '1s'}]")
	if err != nil {
		t.Fatal(err)
	}
	if got := all[0].Cells[0].Settings.Faults[0].Target.String(); got != "nodes:1,2,3,4" {
		t.Errorf("the target is %s", got)
	}
}
