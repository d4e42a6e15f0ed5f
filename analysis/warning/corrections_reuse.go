package warning

import (
	"math"
	"slices"
	"time"

	"raftzab/analysis"
	"raftzab/internal/catalog"
	"raftzab/internal/catalog/declared"
	"raftzab/internal/column/loss"
	"raftzab/internal/fault"
	"raftzab/internal/model/tcp"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// This file finds the stored cells in which a leftover of internal/settings/reuse.go was large enough to matter.

func inheritedState(c *cell) bool {
	alternates := func(column string) bool { return c.trials.CompareOddWithEven(column) != "" }
	return followedFaults(c) && (inheritedLeader(c) || inheritedWindow(c) || inheritedTimeouts(c) || inheritedLog(c) ||
		inheritedSessions(c) || slices.ContainsFunc(analysis.MainTimes, alternates))
}

func sharesStart(t *results.Trial) bool { return t.Boot < results.Number(t.Trial) }

// followedFaults reports whether a live trial ran on servers that had been through faults, perhaps only in a warm-up trial.
func followedFaults(c *cell) bool {
	if c.Mode != "live" || len(c.Faults) == 0 || settings.NeedsUnusedServers(c.Settings) {
		return false
	}
	hadWarmup := (c.runsJVMs() || settings.HasClosedLoop(c.Settings)) && !loss.IsCounted(c.Columns)
	return hadWarmup || c.hasRow(sharesStart)
}

func (c *cell) facts() *catalog.System { return declared.FactsOf(c.System, c.Declared) }

func (c *cell) runsJVMs() bool { return c.facts().Live != nil && c.facts().Live.Runtime == catalog.JVM }

func inheritedLeader(c *cell) bool {
	if c.System == "mixed" && settings.Asymmetry(c.Settings) == "" { // our servers have the highest IDs, and are all alike
		isJVM := func(t *results.Trial) bool {
			return t.Leader > 0 && int(t.Leader) <= c.Cluster.Voters-max(1, c.Zab.Ours)
		}
		return settings.LeaderDrifts(c.Settings, c.facts()) && c.hasRow(isJVM)
	}
	return settings.LeaderDrifts(c.Settings, c.facts()) && c.hasRow(hasElected)
}

// inheritedWindow reports whether a connection can have survived a fault, with enough traffic for its window to matter. A window
// that has collapsed grows by one segment per round trip, where a new one doubles.
func inheritedWindow(c *cell) bool {
	spares := func(f settings.FaultSpec) bool { // the processes, and so their connections
		wasReset := f.Kind == fault.Link && (c.corrections >= resetLinks || !c.Switch)
		return !f.Kind.Has(fault.Stops|fault.Repairs|fault.Instant) && f.Kind != fault.Clock && f.Kind != fault.Rolling && !wasReset
	}
	closedAll := c.runsJVMs() && !c.hasRow(hasStayed) // ZooKeeper does that in an election
	if closedAll || c.countFaults(spares) == 0 {
		return false
	}
	roundTrip, length := 2*settings.LongestDelay(c.Settings), settings.LongestFault(c.Settings, spares)
	segmentsIn := func(d time.Duration) float64 {
		return max(1, c.writeRate()*d.Seconds()) * float64(c.Workload.ValueSize) / tcp.MSS
	}
	slowsWrites := segmentsIn(roundTrip) > 2 && segmentsIn(roundTrip)*roundTrip.Seconds() > settings.ClientLead.Seconds()
	backlog := segmentsIn(length)
	slowStart := time.Duration(tcp.SlowStart(int(min(backlog*tcp.MSS, math.MaxInt32/4)), tcp.Time(roundTrip)))
	longer := time.Duration(math.Sqrt(2*backlog)*float64(roundTrip)) - slowStart
	return slowsWrites || length > 0 && slowStart > 0 && longer > length/20
}

// inheritedBackoff reports whether idle connections from earlier trials decided when the servers found each other after a cut.
// Zab's servers find each other by their votes, and then connect anew.
func inheritedBackoff(c *cell) bool {
	return followedFaults(c) && !c.isZab() && settings.LongestFault(c.Settings, cutsLinks) > 0
}

// inheritedSessions reports whether clients can have used an old connection to a silent server, where a new one would have
// failed. A paused server's kernel accepts connections, but only a running ZooKeeper grants a session.
func inheritedSessions(c *cell) bool {
	areAllAtLeader := (c.Workload.Reads == 0 || c.readersPlace() == "leader") && (!c.writes() || c.writersPlace() == "leader")
	if c.Workload.Clients == 0 || c.Clients.IsStock() || areAllAtLeader {
		return false
	}
	return c.hasFault(fault.PowerOff) || c.runsJVMs() && c.hasFault(fault.Pause) && c.hasRow(hasElected)
}

func hasElected(t *results.Trial) bool { return !hasStayed(t) }

// inheritedTimeouts reports whether etcd can have kept long election timeouts, which survive a silence that ends the short ones.
func inheritedTimeouts(c *cell) bool {
	shortest, longest := c.timeout()
	isClose := func(f settings.FaultSpec) bool {
		return f.Kind.Has(fault.Deposes) && c.lengthOf(f) > shortest/2 && c.lengthOf(f) < longest
	}
	return c.facts().Heartbeat == catalog.HeartbeatTicks && c.hasRow(hasStayed) && c.countFaults(isClose) > 0
}

// inheritedLog reports whether the logs of earlier trials had gaps, or were long enough to slow the servers that read them.
func inheritedLog(c *cell) bool {
	if loss.IsCounted(c.Columns) {
		return c.runsJVMs() && c.hasRow(func(t *results.Trial) bool { return t.WritesLost > 0 })
	}
	earlier := map[results.Number]int{}
	for t := range c.trials.Rows.All() {
		if settings.OutgrowsLog(c.Settings, earlier[t.Boot]) {
			return c.runsJVMs() || restarts(c)
		}
		earlier[t.Boot] += max(0, int(t.Writes))
	}
	return false
}
