package warning

import (
	"reflect"
	"slices"
	"strings"
	"time"

	"raftzab/internal/catalog"
	"raftzab/internal/fault"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/text/number"
	"raftzab/internal/text/prose"
)

var systemsDiffer = &kind{
	name: "systems-differ",
	when: "Compared systems differ in a setting that affects the column: their timeouts by 20% or more, where clients write, " +
		"the first leader among unlike servers, monotonic reads, the cap on TCP's back-off, or a key that only one `[[run]]` sets.",
	parts: []*kind{timeouts, writers, firstLeader, sessions, retransmission, keysOfRuns},
	join: func(keys []string) string {
		return "The systems differ in " + prose.List(Union(nil, strings.Split(strings.Join(keys, keySeparator), keySeparator)))
	},
	remedy: "Unless that is the question, give them the same values",
}

// keySeparator separates the keys in the sentence of one part.
const keySeparator = "\n"

// mayBeUnequal reports whether the user has overridden the default that would make some keys equal. Where no default can do
// that, the difference belongs to the systems.
func (c *cell) mayBeUnequal(keys ...string) bool {
	return c.chose(keys...) || c.wroteConditions("given")
}

var timeouts = &kind{
	columns: allColumns,
	key:     "timeouts",
	class: func(c *cell) string {
		switch low, high := c.timeout(); {
		case low == 0, c.Timeouts == "defaults":
			return ""
		case len(c.Nodes) > 0 && (c.Timeouts == "matched" || !c.mayBeUnequal()): // matching ignores the timeouts of single servers
			return ""
		case low == high:
			return number.Duration(low)
		default:
			return number.Span(number.Duration(low), number.Duration(high))
		}
	},
	differ: func(a, b *cell, _ string) bool {
		if a.Case != b.Case && !a.waitsForDefaultTick() && !b.waitsForDefaultTick() { // each case has chosen its timeouts
			return false
		}
		lowA, highA := a.timeout()
		lowB, highB := b.timeout()
		return float64(max(lowA+highA, lowB+highB)) >= timeoutFactor*float64(min(lowA+highA, lowB+highB))
	},
	affects: func(c *cell, column string) bool {
		if len(c.Faults) == 0 && c.Observe > 0 {
			return settings.AtWorst(settings.AmongVoters(c.Settings)).Network.Loss > 0 && stability.has(column)
		}
		return len(c.Faults) == 0 || slices.ContainsFunc(c.Faults, mayHitLeader)
	},
	sentence: func(g groups) string {
		if len(g) > 3 {
			return "their timeouts"
		}
		return "their timeouts (" + g.String() + ")"
	},
}

// timeoutFactor is the ratio of two timeouts from which they count as different.
const timeoutFactor = 1.2

// waitsForDefaultTick reports whether a fault makes Zab wait for ZooKeeper's long default timeout.
func (c *cell) waitsForDefaultTick() bool {
	return c.isZab() && time.Duration(c.Zab.Tick) == catalog.Of("zab").Defaults.Tick && c.countFaults(c.waitsForTimeout) > 0
}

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
			return Servers["leader"]
		case c.writersPlace() == "leader": // a follower that forwards writes never redirects a client
			return Servers["any"]
		}
		return Servers[c.writersPlace()]
	},
	differ: func(a, b *cell, _ string) bool {
		keys := []string{"writers.attach", "workload.attach", "workload.stay", "workload.find_leader"}
		return a.Forwards() != b.Forwards() && (a.mayBeUnequal(keys...) || b.mayBeUnequal(keys...))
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

// Servers describes each value of the key attach in words.
var Servers = map[string]string{
	"any": "all servers", "leader": "the leader", "followers": "all followers", "observers": "all observers",
	"nearest": "the nearest server", "nearest-follower": "the nearest follower", "nearest-observer": "the nearest observer",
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
		isChosen := a.mayBeUnequal("zab.first_leader") || b.mayBeUnequal("zab.first_leader")
		return isChosen && (isOfReaders || settings.Asymmetry(a.Settings) != "")
	},
	sentence: func(g groups) string { return "the first leader (" + g.String() + ")" },
}

// leaderRule says how a cell gets its leader. It returns "" if the scenario has chosen one for all systems, or cannot do so.
func (c *cell) leaderRule() string {
	switch {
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
		return a.mayBeUnequal("workload.monotonic", "clients.library") || b.mayBeUnequal("workload.monotonic", "clients.library")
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
				keys = Union(keys, differingKeys(a, b))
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
			keys = Union(keys, []string{key})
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
