package warning

import (
	"reflect"
	"slices"
	"strings"

	"raftzab/internal/catalog"
	"raftzab/internal/fault"
	"raftzab/internal/lists"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/text/number"
	"raftzab/internal/text/prose"
)

var systemsDiffer = &kind{
	name: "systems-differ",
	when: "Compared systems differ in a setting that affects the column: where clients write, " +
		"the first leader among unlike servers, monotonic reads, the cap on TCP's back-off, or a key that only one `[[run]]` sets.",
	parts: []*kind{writers, firstLeader, sessions, retransmission, keysOfRuns},
	join: func(keys []string) string {
		return "The systems differ in " + prose.List(lists.Unique(strings.Split(strings.Join(keys, keySeparator), keySeparator)))
	},
	remedy: "Unless that is the question, give them the same values",
}

// keySeparator separates the keys in the sentence of one part.
const keySeparator = "\n"

var writers = &kind{
	columns: ofWriters,
	key:     "writers.attach",
	class: func(c *cell) string {
		w := &c.Workload
		knowsLeader := c.writersPlace() == "leader" && w.FindLeader != "asked"
		switch {
		case !c.writes() || c.Cluster.Voters+c.Cluster.Observers == 1:
			return ""
		case !c.Forwards() && w.Stay:
			return "all servers without forwarding"
		case !c.Forwards(), !w.Stay && (knowsLeader || w.FindLeader == "each"):
			return settings.AttachInWords("leader")
		case c.writersPlace() == "leader": // a follower that forwards writes never redirects a client
			return settings.AttachInWords("any")
		}
		return settings.AttachInWords(c.writersPlace())
	},
	differ: func(a, b *cell, _ string) bool {
		return a.Forwards() != b.Forwards() && (a.couldWriteAtLeader() || b.couldWriteAtLeader())
	},
	affects:  dependsOnWriters,
	sentence: func(g groups) string { return "where clients write (" + g.String() + ")" },
	remedyFor: func(g groups) string {
		if slices.ContainsFunc(g.all(), func(c *cell) bool { return c.Workload.Stay || c.writersPlace() == "leader" }) {
			return ""
		}
		return `Unless that is the question, give them the same values, such as writers.attach = "leader"`
	},
}

// couldWriteAtLeader reports whether the writers of a cell use other servers although nothing requires it. A declared program may
// hide its leader, and a client that looks for its own writes must stay at its server.
func (c *cell) couldWriteAtLeader() bool {
	w := &c.Workload
	atLeader := c.writersPlace() == "leader" && !w.Stay && (w.FindLeader == "" || w.FindLeader == "known")
	return !atLeader && c.Declared == nil && !slices.Contains(c.Columns, "own_write_missed")
}

var ofWriters = writeLatency.and(throughput, staleness, visibility, resume, named("write_hops", "write_messages", "writes_failed"), writeTraffic)

// dependsOnWriters excludes a throughput that equals the rate wherever the writers are.
func dependsOnWriters(c *cell, column string) bool {
	hasNoLimit := c.isSimulated() && !c.hasCosts()
	losesNoRequest := len(c.Faults) == 0 && !c.Workload.Stay
	keepsRate := c.Workload.Rate > 0 && hasNoLimit && losesNoRequest
	return !keepsRate || !throughput.has(column)
}

// DependsOnWriters reports whether the servers that get the writes matter for a column of a cell.
func DependsOnWriters(m *results.Cell, column string) bool {
	c := &cell{Cell: m, Settings: settings.Of(m.Settings)}
	return c.writes() && c.Forwards() && c.Cluster.Servers() > 1 && ofWriters.has(wholeOf(column)) && dependsOnWriters(c, column)
}

var firstLeader = &kind{
	columns: allColumns,
	key:     "cluster.leader",
	class: func(c *cell) string {
		if settings.Asymmetry(c.Settings) == "" && !settings.HasUnevenReaders(c.Settings) {
			return ""
		}
		return c.leaderRule()
	},
	differ: func(a, b *cell, column string) bool {
		isOfReaders := column == "stale" || column == "own_write_missed" // reads at the leader are never stale
		return (a.couldPlaceLeader() || b.couldPlaceLeader()) && (isOfReaders || settings.Asymmetry(a.Settings) != "")
	},
	sentence: func(g groups) string { return "the first leader (" + g.String() + ")" },
}

// couldPlaceLeader reports whether only the scenario keeps a cell from having a first leader that is drawn in each trial.
func (c *cell) couldPlaceLeader() bool {
	if c.isZab() && c.Zab.FirstLeader.Who != fault.Nobody {
		return true
	}
	keepsLeader := c.isZab() && !c.isSimulated() && settings.WhyLiveZabKeepsLeader(&c.Cluster, c.OnLoopback()) != ""
	return !keepsLeader && !settings.ArrangesFirstElection(c.Settings, c.Protocol())
}

// leaderRule says how a cell gets its leader. It returns "" if the scenario has chosen one for all systems, or cannot do so.
func (c *cell) leaderRule() string {
	switch {
	case c.placesLeader() && c.Cluster.Leader.Who == fault.Random:
	case c.placesLeader() || c.Cluster.Voters == 1 || c.Declared != nil || settings.MeasuresFirstElection(c.Settings):
		return ""
	case c.isZab() && c.Zab.FirstLeader.Who != fault.Nobody:
		return c.Zab.FirstLeader.String()
	case c.isZab() && !c.Cluster.Shuffle:
		return "usually the highest ID"
	case c.Mode == "live" && c.corrections < newClusters:
		return "that of the previous trial"
	}
	return "any server"
}

var sessions = &kind{
	columns: staleness.and(named("reads_failed", "monotonic_violations")),
	key:     "workload.monotonic",
	class:   (*cell).sessionRule,
	differ: func(a, b *cell, _ string) bool {
		return a.addsMonotonic() || b.addsMonotonic()
	},
	sentence: func(g groups) string { return "monotonic reads (" + g.String() + ")" },
}

// sessionRule says whether reads are monotonic. It returns "" if no reader changes its server.
func (c *cell) sessionRule() string {
	w := &c.Workload
	changesServer := !w.Stay && slices.ContainsFunc(c.Faults, movesClients)
	switch {
	case w.Reads == 0 || w.ReadMode != "local" || !changesServer:
		return ""
	case settings.IsTrue(w.Monotonic) || c.ignoresMonotonic():
		return "on"
	}
	return "off"
}

// addsMonotonic reports whether a cell enables monotonic sessions in a system that does not ship with them.
func (c *cell) addsMonotonic() bool {
	isProductsOwn := c.isZab() && (c.Declared != nil || catalog.RunsZooKeeper(c.System))
	return settings.IsTrue(c.Workload.Monotonic) && !isProductsOwn
}

func (c *cell) ignoresMonotonic() bool { return !c.isSimulated() && catalog.RunsZooKeeper(c.System) }

func movesClients(f settings.FaultSpec) bool { return f.Kind != fault.Start && f.Kind != fault.Add }

var retransmission = &kind{
	columns: recovery.and(named("down_ms", "up", "outside", "settled")),
	key:     "network.rto_max",
	class: func(c *cell) string {
		if c.Network.Channel == settings.Datagram || settings.LongestFault(c.Settings, cutsLinks) == 0 {
			return ""
		}
		return number.Duration(c.effectiveCap())
	},
	differ: func(a, b *cell, _ string) bool {
		x, y := a.rtoMax(), b.rtoMax()
		return a.Mode != b.Mode && x != y && settings.LongestFault(a.Settings, cutsLinks) > min(x, y)*3/2
	},
	sentence: says("network.rto_max"),
}

// keysOfRuns concerns the keys that a [[run]] sets for its own systems.
var keysOfRuns = &kind{
	columns: allColumns,
	key:     "run",
	class:   func(c *cell) string { return c.System },
	differ:  func(a, b *cell, _ string) bool { return differingKeys(a, b) != nil },
	sentence: func(g groups) string {
		var keys []string
		for _, a := range g.all() {
			for _, b := range otherSystems(a.scenario, a) {
				keys = lists.AppendNew(keys, differingKeys(a, b)...)
			}
		}
		return strings.Join(keys, keySeparator)
	},
}

// differingKeys returns the keys that the runs of two cells set, and whose values differ.
func differingKeys(a, b *cell) (keys []string) {
	if a.Mode != b.Mode || a.Case != b.Case {
		return nil
	}
	for _, key := range slices.Concat(a.keysOfRun(), b.keysOfRun()) {
		if !reflect.DeepEqual(a.value(key), b.value(key)) {
			keys = lists.AppendNew(keys, key)
		}
	}
	return keys
}

const light, productInGo = "light", "Go"

var lightServers = &kind{
	name:    "light-servers",
	when:    "raftzab's own live servers are compared with a production system, which does more work per request.",
	columns: speed,
	key:     "run",
	remedy:  "Compare each system only with itself",
	class: func(c *cell) string {
		live := catalog.Of(c.System).Live
		switch {
		case c.Mode != "live":
			return ""
		case isLight(c):
			return light
		case live != nil && live.Runtime == catalog.GoProgram:
			return productInGo
		}
		return "other"
	},
	differ: func(a, b *cell, _ string) bool { return isLight(a) != isLight(b) },
	sentence: func(g groups) string {
		text := "The " + g.names(light) + " processes do less work than the others: they keep no values in memory"
		if g.cells(productInGo) != nil {
			text += ", and run with GOGC=400 instead of 100"
		}
		return text
	},
}

// isLight reports whether the live servers of a cell are nodes of raftzab.
func isLight(c *cell) bool {
	live := catalog.Of(c.System).Live
	isRegistered := c.Own != nil && c.Own.Program != ""
	return isRegistered || live != nil && live.Runtime == catalog.OwnProgram
}
