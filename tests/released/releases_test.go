package released_test

import (
	"time"

	"raftzab/tests/released"
)

// A release is a published commit, with its archive in tests/released. The fields count the contents of
// the archive, so that a test fails if a file is lost.
type release struct {
	commit   string
	dir      string            // the folder with the unpacked archive; see unpack
	files    int               // number of files in the folder and its subfolders
	folders  int               // number of folders in results
	measures map[string]string // the measures to compare, by folder of results, if the folder has no default measure
	stories  int
	traced   []string // the scenario and the flags of the stored traces
	shards   bool     // the folder has shards/1 and shards/2
	earlier  int      // number of folders in results/styled/earlier
	lists    int      // number of lists of own files in results and its subfolders
	tunings  []tuning
	members  bool // results/members has changes of the members
	regions  int  // number of rows by region in results/regions
	evidence int  // number of folders with evidence, in found and results/failing
	logs     bool // the folder has logs.zip

	unchanged  []string // the folders in results that no later correction touches
	histograms []string // the files with histograms in results/requests
	replaced   int      // number of replaced attempts in results/live

	redrawn  []string // CSV files of figures, whose numbers must follow from the stored rows
	deferred int      // number of live trials in results/live that did not fit into the time budget

	unmeasured []string // the requested columns that some cells of results/unmeasured cannot measure
	builtIn    int      // number of scenarios in builtin.zip

	repeated []string      // the directories in results whose scenarios run again, to compare the files
	relayCap time.Duration // the back-off cap of the live cells in results/live and shards, which ran on the relay
	hosts    []string      // the hosts of results/hosts
}

var releases = []release{
	{
		commit:  released.Oldest,
		files:   55,
		folders: 5,
		stories: 1,
		traced:  []string{"elections.toml", "--case", "crash", "--set", "cluster.voters=3", "--trial", "1", "--from", "500ms"},
	},
	{
		commit:  "34056ce",
		files:   94,
		folders: 5,
		stories: 7,
		traced:  []string{"requests.toml", "--from", "1s"},
		shards:  true,
	},
	{
		commit:  "25e9ba1",
		files:   123,
		folders: 5,
		stories: 2,
		traced:  []string{"early.toml", "--from", "1s"},
		shards:  true,
		earlier: 2,
		lists:   8,
		tunings: []tuning{
			{"etcd", "--config etcd.yml --ping ping.txt --fsync metrics.txt"},
			{"zookeeper", "--config zoo.cfg --rtt regions.csv --regions west,west,east --fsync fio.json"},
		},
	},
	{
		commit:   "c936e2ac",
		files:    189,
		folders:  8,
		measures: map[string]string{"interrupted": "change_ms"},
		stories:  3,
		traced:   []string{"members.toml", "--from", "1s", "--set", formerTimeout},
		shards:   true,
		earlier:  1,
		lists:    10,
		tunings:  []tuning{{"etcd", "--config etcd.yml --ping ping.txt --pauses 20ms --pauses-complete --elections 6/day --max-elections 2/month"}},
		members:  true,
		regions:  8,
		evidence: 4,
		logs:     true,
	},
	{
		commit:     "1148e9b3",
		files:      191,
		unchanged:  []string{"elections", "partitions", "requests", "stop"},
		folders:    6,
		traced:     []string{"stop.toml", "--from", "1s"},
		shards:     true,
		lists:      6,
		tunings:    []tuning{{"etcd", "--config etcd.yml --ping ping.txt --pauses 20ms --max-failover 20s"}},
		histograms: []string{"latencies-sim-zab.csv", "histograms-sim-zab.csv"},
		replaced:   8,
	},
	{
		commit:    "e18a3ee7",
		files:     122,
		unchanged: []string{"states", "types", "windows"},
		folders:   5,
		traced:    []string{"types.toml", "--case", "election", "--from", "1s"},
		shards:    true,
		lists:     5,
		redrawn: []string{
			"results/states/figures/states.csv",
			"results/types/figures/election.csv",
			"results/types/figures/writes.csv",
			"results/windows/figures/latency.csv",
			"results/live/figures/medians.csv",
			"counters/results/figures/received.csv",
		},
		deferred: 19,
	},
	{
		commit:     "ad20e78b",
		files:      89,
		unchanged:  []string{"unmeasured"},
		folders:    4,
		traced:     []string{"unmeasured.toml", "--from", "1s", "--set", `columns=["winner_votes"]`},
		shards:     true,
		lists:      4,
		redrawn:    []string{"results/unmeasured/figures/medians.csv"},
		unmeasured: []string{"wire_packets", "winner_votes"},
		builtIn:    93,
	},
	{
		commit:    "eec07d98",
		files:     188,
		unchanged: []string{"crash", "followers", "loaded", "timeline", "windows"},
		folders:   7,
		shards:    true,
		redrawn: []string{
			"results/crash/figures/outage.csv",
			"results/followers/figures/staleness.csv",
			"results/loaded/figures/throughput-over-time.csv",
			"results/windows/figures/latency.csv",
			"results/windows/figures/rate.csv",
		},
		builtIn:  4,
		repeated: []string{"crash", "followers", "loaded", "timeline", "windows"},
		relayCap: 2 * time.Second,
	},
	{
		commit:    "d14f1d53",
		files:     153,
		unchanged: []string{"changes", "defaults", "series", "verdicts"},
		folders:   7,
		measures:  map[string]string{"defaults": "stale_time_ms"},
		redrawn: []string{
			"results/changes/figures/defaults.csv",
			"results/defaults/figures/staleness-window.csv",
			"results/series/figures/requests.csv",
			"results/series/figures/staleness.csv",
			"counters/results/figures/received.csv",
		},
		builtIn:  6,
		repeated: []string{"changes", "defaults", "rounds", "series", "verdicts"},
	},
	{
		commit:    "e9ac6aa2",
		files:     535,
		unchanged: []string{"defaults", "equal", "flags", "kinds", "labels", "plain", "samples", "servers"},
		folders:   14,
		traced:    []string{"servers.toml", "--from", "1s", "--set", formerTimeout},
		shards:    true,
		tunings:   []tuning{{"etcd", "--config etcd.yml --ping ping.txt --fsync metrics.txt --pauses 20ms --pauses-complete --elections 6/day"}},
		redrawn: []string{
			"results/equal/figures/histogram.csv",
			"results/equal/figures/medians.csv",
			"results/flags/figures/medians.csv",
			"results/hosts/figures/medians.csv",
			"results/labels/figures/ratio.csv",
			"results/servers/figures/behind.csv",
			"results/servers/figures/majority.csv",
			"counters/results/figures/resets.csv",
		},
		builtIn:  1,
		repeated: []string{"equal", "kinds", "labels", "servers"},
		hosts:    []string{"h1", "h2", "h3"},
	},
	{
		commit:    "b91508b1",
		files:     205,
		unchanged: []string{"first", "periods", "regions", "ticks"},
		folders:   7,
		shards:    true,
		redrawn: []string{
			"results/live/figures/medians.csv",
			"results/periods/figures/failed-writes.csv",
			"results/products/figures/outage.csv",
			"results/ticks/figures/election-latency.csv",
		},
	},
}

// formerTimeout is the upgrade guide's key for scenarios whose faults are too short for today's default timeout.
const formerTimeout = "raft.election_timeout=150ms-300ms"

// upgraded adds the upgrade guide's flag to a command, if the release has scenarios that name a column which no cell measures.
func (r release) upgraded(args ...string) []string {
	if len(r.unmeasured) > 0 {
		return append(args, "--mode", "sim")
	}
	return args
}
