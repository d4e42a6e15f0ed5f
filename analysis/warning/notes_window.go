package warning

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"raftzab/internal/fault"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// defaultWindows has the default of raft.window for each system that sends one message per write.
var defaultWindows = map[string]int{"raft": 64, "etcd": 512}

var windows = &kind{
	columns: writeLatency.and(throughput, staleness),
	class: func(c *cell) string {
		switch {
		case c.isZab():
			return "unlimited"
		case c.window() > 0:
			return fmt.Sprint(c.window())
		}
		return ""
	},
	differ: func(a, b *cell, column string) bool {
		if staleness.has(column) {
			return a.starvesFollower() || b.starvesFollower()
		}
		return a.fillsWindow() || b.fillsWindow()
	},
	affects: exceptFixedRate,
	sentence: func(g groups) string {
		return "The limit on in-flight messages per follower differs (" + g.String() + "), so writes can queue at the leader"
	},
}

// window returns the cell's window, or 0 if it has none or the scenario sweeps it.
func (c *cell) window() int {
	if c.sweeps("window") || defaultWindows[c.System] == 0 {
		return 0
	}
	return cmp.Or(c.Raft.Window, defaultWindows[c.System])
}

// fillsWindow estimates by Little's law whether one message for each write would fill the window.
func (c *cell) fillsWindow() bool {
	wait := c.slowestRoundTrip() + mean(&c.Disk.Fsync)*3/2 // half of the previous fsync remains
	if c.window() == 0 || c.Cluster.Voters < 2 || wait < shortRoundTrip {
		return false
	}
	writes := c.writesIn(wait)
	if c.Workload.Rate == 0 {
		writes = min(writes, float64(c.Workload.Clients))
	}
	return writes > float64(c.window())
}

// starvesFollower reports whether a link or a fault delays a follower's acknowledgements until its window is full. The follower
// then receives no new entries, but still serves reads.
func (c *cell) starvesFollower() bool {
	if c.window() == 0 || c.Workload.ReadMode != "local" || c.readersPlace() == "leader" {
		return false
	}
	if c.writesIn(2*settings.LongestDelay(c.Settings)) > float64(c.window()) {
		return true
	}
	return slices.ContainsFunc(c.Faults, func(f settings.FaultSpec) bool {
		wait := mean(f.Delay)
		if f.Both {
			wait *= 2
		}
		if c.System == "raft" { // a follower of etcd/raft waits for its disk whatever the window is
			wait = max(wait, mean(f.Fsync)*3/2)
		}
		if f.For > 0 {
			wait = min(wait, time.Duration(f.For))
		}
		return f.Target.Who != fault.Leader && c.writesIn(wait) > float64(c.window())
	})
}

func (c *cell) writesIn(period time.Duration) float64 {
	rate := cmp.Or(c.Workload.Rate, c.meanOf(func(t *results.Trial) results.Number { return t.Throughput }))
	return rate * (1 - c.Workload.Reads) * period.Seconds()
}
