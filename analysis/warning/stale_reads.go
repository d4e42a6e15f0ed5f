package warning

import (
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/text/prose"
)

// readAges has the columns that say how far the stale reads were behind.
var readAges = named("stale_time_ms", "k_max", "k_p99", "t_max_ms", "t_p99_ms")

var unreadServers = &kind{
	name:    "unread-servers",
	when:    "A server that a fault had affected could answer local reads, but its clients had left, or it never had any.",
	columns: staleness,
	class:   where(func(c *cell) bool { return c.hasRow(hasUnreadServer) }),
	count:   trialsWith(hasUnreadServer),
	counted: func(_ groups, n int) string {
		return "In " + prose.Counted(n, "trial") + ", a server had no readers after a fault affected it, " +
			"so the numbers may miss the stalest data"
	},
	remedy: "Set workload.stay = true instead of attach and find_leader, or add a new server as the only observer and read there",
}

func hasUnreadServer(t *results.Trial) bool { return t.UnreadServers != "" }

var brokenLease = &kind{
	name:    "broken-lease",
	when:    "Lease reads were stale, and a clock jumps or drifts by more than `raft.clock_drift`.",
	columns: staleness.and(throughput, named("reads_failed")), // it answers reads that would otherwise fail
	class: where(func(c *cell) bool {
		isStale := func(t *results.Trial) bool { return t.Stale > 0 }
		return c.Workload.ReadMode == "lease" && settings.ExceedsClockBound(c.Settings) && c.hasRow(isStale)
	}),
	sentence: says("A clock error breaks the lease, so lease reads can be stale without counting as violations"),
	remedy:   `Set workload.read_mode = "readindex", which needs no clock`,
}

// hasLongStaleness reports whether reads were stale for much of a trial.
func hasLongStaleness(c *cell) bool {
	observeMS := results.Number(settings.Milliseconds(c.Observe))
	return c.hasRow(func(t *results.Trial) bool { return t.TimeMost > observeMS/4 || t.StaleTime > observeMS })
}

// mayLagAsCandidate reports whether the cell measures the lag, and a server can have campaigned meanwhile.
func mayLagAsCandidate(c *cell) bool {
	return c.hasRow(func(t *results.Trial) bool {
		mayCampaign := len(c.Faults) > 0 || t.Outside > 0 || t.LeaderChanges > 0
		return t.LagP5 >= 0 && mayCampaign
	})
}

func hasPositiveStaleTime(t *results.Trial) bool { return t.StaleTime > 0 }

// mayCountDeposedLeader reports whether a few replies of a deposed leader can be all that a stale time consists of.
func mayCountDeposedLeader(c *cell) bool {
	return c.Workload.ReadMode != "local" && c.hasRow(func(t *results.Trial) bool { return t.StaleTime > 0 && t.LeaderChanges > 0 })
}
