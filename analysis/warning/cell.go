package warning

import (
	"slices"
	"strings"
	"time"

	"raftzab/analysis"
	"raftzab/internal/catalog"
	"raftzab/internal/fault"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// A cell has all that the conditions can know of a cell.
type cell struct {
	*results.Cell
	*settings.Settings
	data     *results.Data
	scenario *Finder        // has all cells of the results, whichever an output shows
	position int            // in the manifest
	trials   *analysis.Cell // has no rows before the run, or if the data files are missing
	replaced []results.Trial
	origin   results.Origin

	violations []results.Breach // those in run.json

	writing func() writing

	// These are nil until they are needed.
	written, values map[string]any
	runKeys         []string

	unreadable    error // names the first setting whose value is unknown
	hasSparseFile bool  // see measured.Samples.Sparse

	latencies []*results.Latencies
	stalled   map[string]float64 // results of stalledShare

	corrections int              // how many its program had; see correction.number
	classes     map[*kind]string // has only the warnings that apply; nil until it is needed
}

// classOf returns the result of k.class. An output asks for each of its numbers, so the cell evaluates all conditions only once.
func (c *cell) classOf(k *kind) string {
	if c.classes == nil {
		c.classes = map[*kind]string{}
		for _, k := range conditions {
			if k.class == nil || c.Mode == "conversation" {
				continue
			}
			if class := k.class(c); class != "" {
				c.classes[k] = class
			}
		}
	}
	return c.classes[k]
}

// mayHave reports false for a column that the settings of the cell rule out.
func (c *cell) mayHave(name string) bool {
	switch column := results.ColumnOf(name); {
	case column.Group == "columns":
		return slices.Contains(c.Columns, name) || slices.Contains(c.DefaultColumns, name)
	case column.Group == "counters":
		return c.isSimulated() && c.Own != nil && slices.Contains(c.Own.Counters, name)
	case writeLatency.has(name):
		return c.writes()
	case readLatency.has(name), staleness.has(name), column.Name == "":
		return c.Workload.Reads > 0
	case column.Group == "workload":
		return c.Workload.Clients > 0
	case column.Group == "probes":
		return settings.HasWriters(c.Settings) && len(c.Faults) > 0 && (!c.hasRows() || c.trials.HasWaits())
	case column.Group == "observe":
		return c.Observe > 0
	case column.Probes:
		return !c.isSimulated() || c.Probe.Interval > 0 || c.Workload.Clients > 0
	}
	return true
}

func (c *cell) isSimulated() bool { return c.Mode == "sim" }
func (c *cell) isZab() bool       { return c.Protocol() == "zab" }
func (c *cell) writes() bool      { return c.Workload.Clients > 0 && c.Workload.Reads < 1 }
func (c *cell) hasRows() bool     { return c.trials.Rows.Len() > 0 }

func (c *cell) hasCosts() bool       { return settings.HasCosts(&c.CPU) }
func (c *cell) hasBatchCosts() bool  { return settings.WorksInBatches(&c.CPU) }
func (c *cell) writersPlace() string { return settings.WritersAttach(c.Settings) }
func (c *cell) readersPlace() string { return settings.ReadersAttach(c.Settings) }
func (c *cell) placesLeader() bool   { return c.Cluster.Leader.Who != fault.Nobody }

// hasRow reports whether a trial meets a condition.
func (c *cell) hasRow(match func(*results.Trial) bool) bool {
	return c.trials.Rows.Has(match)
}

// sweeps reports whether the cell has a swept key with this last part. A user who sweeps a key already knows that it matters.
func (c *cell) sweeps(name string) bool {
	return slices.ContainsFunc(c.Swept, func(s results.Setting) bool { return strings.HasSuffix(s.Key, "."+name) })
}

// timeout returns the range of the time for which a follower waits for a silent leader. It is 0 for a declared program that has
// its own timeouts.
func (c *cell) timeout() (low, high time.Duration) {
	switch {
	case !c.Uses("zab.tick") && !c.Uses("raft.election_timeout"):
		return 0, 0
	case settings.CountsTicks(catalog.Of(c.System), &c.Raft) && len(c.Nodes) == 0:
		return settings.EtcdTimeout(&c.Raft)
	}
	return settings.VoterTimeout(c.Settings, c.Protocol())
}

func (c *cell) isLive(system string) bool { return !c.isSimulated() && c.System == system }

// losesPackets reports whether a link between servers loses packets at some time.
func (c *cell) losesPackets() bool { return settings.AtWorst(c.Settings).Network.Loss > 0 }

// hasVoterFault reports whether a matching fault hits a server that can vote. No other fault can cause an election.
func (c *cell) hasVoterFault(match func(settings.FaultSpec) bool) bool {
	return slices.ContainsFunc(settings.AmongVoters(c.Settings).Faults, match)
}

// slowestRoundTrip returns the round trip from the leader to a majority when the links are at their slowest.
func (c *cell) slowestRoundTrip() time.Duration {
	roundTrip, _ := settings.SlowestQuorum(c.Settings)
	return roundTrip
}
