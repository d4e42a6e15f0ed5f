package warning

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"raftzab/bench/random"
	"raftzab/internal/analysis"
	"raftzab/internal/catalog"
	"raftzab/internal/catalog/effective"
	"raftzab/internal/scenario/stored"
	"raftzab/results"
)

// A cell has all that the conditions can know of a cell.
type cell struct {
	*results.Cell
	stored.Settings
	data     *results.Data
	trials   *analysis.Cell // has no rows before the run, or if the data files are missing
	replaced []results.Trial
	origin   results.Origin
	parsed   map[distributionKey]random.Distribution // shared by all cells

	latencies []*results.Latencies
	stalled   map[string]float64 // results of stalledShare

	corrections int              // how many its program had; see correction.number
	classes     map[*kind]string // has only the warnings that apply; nil until it is needed
}

// classOf returns the result of k.class.
func (c *cell) classOf(k *kind) string {
	if c.classes == nil {
		c.classes = map[*kind]string{}
		for _, k := range list {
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
		return slices.Contains(c.Columns, name)
	case column.Group == "counters":
		return c.isSimulated() && c.Own != nil && slices.Contains(c.Own.Counters, name)
	case writeLatency.has(name):
		return c.writes()
	case readLatency.has(name), staleness.has(name), column.Name == "":
		return c.Workload.Reads > 0
	case column.Group == "workload":
		return c.Workload.Clients > 0
	case column.Group == "observe":
		return c.Observe != ""
	case column.Probes:
		return !c.isSimulated() || duration(c.Probe.Interval) > 0 || c.Workload.Clients > 0
	}
	return true
}

func (c *cell) isSimulated() bool { return c.Mode == "sim" }
func (c *cell) isZab() bool       { return c.Protocol() == "zab" }
func (c *cell) writes() bool      { return c.Workload.Clients > 0 && c.Workload.Reads < 1 }
func (c *cell) hasRows() bool     { return len(c.trials.Rows) > 0 }

// hasRow reports whether a trial meets a condition.
func (c *cell) hasRow(match func(*results.Trial) bool) bool {
	return slices.ContainsFunc(c.trials.Rows, match)
}

// hasFault reports whether the cell has a fault of one of the kinds.
func (c *cell) hasFault(kinds ...string) bool {
	return slices.ContainsFunc(c.Faults, func(f stored.Fault) bool { return slices.Contains(kinds, f.Kind) })
}

// hasBatchCosts reports whether simulated servers pay for their work in batches.
func (c *cell) hasBatchCosts() bool {
	return duration(c.CPU.Request)+duration(c.CPU.Entry)+duration(c.CPU.IO)+duration(c.CPU.Syscall)+duration(c.CPU.Kilobyte) > 0
}

func (c *cell) hasCosts() bool { return c.hasBatchCosts() || duration(c.CPU.Message) > 0 }

// writersPlace returns the value of attach for the writers.
func (c *cell) writersPlace() string { return cmp.Or(c.Writers.Attach, c.Workload.Attach) }

// sweeps reports whether the cell has a swept key with this last part.
func (c *cell) sweeps(name string) bool {
	return slices.ContainsFunc(c.Swept, func(s results.Setting) bool { return strings.HasSuffix(s.Key, "."+name) })
}

// timeout returns the range of the time for which a follower waits for a silent leader. It is 0 if it is unknown.
func (c *cell) timeout() (low, high time.Duration) {
	switch {
	case c.Uses("zab.tick"):
		low = duration(c.Zab.Tick) * time.Duration(c.Zab.SyncLimit)
		return low, low
	case !c.Uses("raft.election_timeout"):
		return 0, 0
	}
	from, to, _ := strings.Cut(c.Raft.ElectionTimeout, "-")
	if catalog.Of(c.System).Heartbeat == catalog.HeartbeatTicks {
		return effective.EtcdTimeout(duration(from), duration(c.Raft.Heartbeat))
	}
	return duration(from), duration(to)
}

// mayLoseLeader reports whether a fault of the cell can end a leadership.
func (c *cell) mayLoseLeader() bool { return slices.ContainsFunc(c.Faults, mayDepose) }

// mayHitLeader reports whether a fault can end a leadership, or needs a timeout to be noticed.
func mayHitLeader(f stored.Fault) bool {
	isNoticedAtOnce := f.Kind == "crash" || f.Kind == "stop" || f.Kind == "remove"
	return !isRepair(f) && !(isNoticedAtOnce && sparesLeader(f))
}

func mayDepose(f stored.Fault) bool { return !isRepair(f) && !sparesLeader(f) }

func isRepair(f stored.Fault) bool {
	return slices.Contains([]string{"start", "add", "restart", "resume", "heal"}, f.Kind)
}

func sparesLeader(f stored.Fault) bool {
	return f.Kind != "transfer" && slices.Contains([]string{"follower", "observer", "spare", "down"}, f.Target)
}

func cutsLinks(f stored.Fault) bool {
	return f.Kind == "partition" || f.Kind == "isolate" || f.Kind == "cut"
}

// longestFault returns for how long one of the matching faults lasts at most. It leaves out those that are never repaired.
func (c *cell) longestFault(match func(stored.Fault) bool) (longest time.Duration) {
	for _, f := range c.Faults {
		if !match(f) {
			continue
		}
		longest = max(longest, duration(f.For))
		for _, later := range c.Faults {
			if duration(f.For) == 0 && isRepair(later) {
				longest = max(longest, c.mean(later.At)-c.mean(f.At))
			}
		}
	}
	return longest
}

// losesPackets reports whether a link between servers loses packets at some time.
func (c *cell) losesPackets() bool {
	loss := c.Network.Loss
	for _, l := range c.Links {
		loss += l.Loss
	}
	for _, f := range c.Faults {
		loss += f.Loss
	}
	return loss > 0
}

// duration returns 0 for a text that is no duration.
func duration(text string) time.Duration {
	d, _ := time.ParseDuration(text)
	return d
}

func (c *cell) countFaults(match func(stored.Fault) bool) (n int) {
	for _, f := range c.Faults {
		if match(f) {
			n++
		}
	}
	return n
}
