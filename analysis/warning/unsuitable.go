package warning

import (
	"slices"

	"raftzab/internal/catalog"
	"raftzab/internal/fault"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

var unsuitableColumn = &kind{
	name: "unsuitable-column",
	when: "A column does not measure what its name suggests: `stale_time_ms` without reads at followers, `own_write_missed` with " +
		"two sessions, `bytes` across systems, or `detect_ms` or `vote_ms` after an earlier partition.",
	parts:  []*kind{briefFollowerReads, noStaleTime, separateSessions, messageSizes, earlyCandidate},
	join:   after("A column does not suit this scenario"),
	remedy: "Use another column",
}

var briefFollowerReads = &kind{
	columns:  named("stale_time_ms"),
	class:    where(func(c *cell) bool { return c.readsAtLeader() && c.hasRow(hasPositiveStaleTime) }),
	sentence: says("only deposed leaders served follower reads, so the staleness window does not measure how long stale reads persisted, whereas t_max_ms does"),
}

// readsAtLeader reports whether all reads go to the leader of a healthy cluster.
func (c *cell) readsAtLeader() bool {
	return c.Cluster.Servers() == 1 || c.Workload.ReadMode == "leader" || c.readersPlace() == "leader"
}

var noStaleTime = &kind{
	columns: named("stale_time_ms"),
	class: where(func(c *cell) bool {
		hasReads := c.hasRow(func(t *results.Trial) bool { return t.Reads > 0 })
		return hasReads && !c.hasClearedStaleTime() && !c.hasRow(func(t *results.Trial) bool { return t.StaleTime >= 0 })
	}),
	sentence: says("the staleness window is undefined because no follower or observer served a read of a written key, whereas t_max_ms includes the reads at leaders"),
}

// hasClearedStaleTime reports whether the correction consul-versions has removed the values.
func (c *cell) hasClearedStaleTime() bool { return c.System == "consul-server" && c.corrections < 2 }

var separateSessions = &kind{
	columns: named("own_write_missed"),
	key:     "columns",
	class: where(func(c *cell) bool {
		w := &c.Workload
		misses := c.hasRow(func(t *results.Trial) bool { return t.OwnWriteMissed > 0 })
		promisesOrder := c.isZab() || settings.IsTrue(w.Monotonic)
		usesTwoServers := w.ReadMode == "local" && !w.Stay && !c.Clients.IsStock()
		return promisesOrder && usesTwoServers && misses
	}),
	sentence: says("clients read and write in separate sessions, so a missed write does not violate read-your-writes"),
}

var messageSizes = &kind{
	columns: named("bytes", "bytes_by_type", "write_bytes", "write_bytes_by_type"),
	class: func(c *cell) string {
		switch {
		case results.ColumnOf("bytes").WhyNotIn(c.System, !c.isSimulated(), false) != "":
			return ""
		case catalog.RunsEtcdRaft(c.System) || c.System == "hashicorp":
			return "fixed header"
		case c.Own != nil && c.Own.Protocol != "raft" && c.Own.Protocol != "zab":
			return c.System
		}
		return c.Protocol()
	},
	sentence: says("message sizes are modelled differently for each system, so only message counts are comparable"),
	differ:   always,
}

var earlyCandidate = &kind{
	columns:  named("detect_ms", "vote_ms"),
	class:    where(func(c *cell) bool { return c.hasRow(c.hasEarlyCandidate) }),
	sentence: says("a previously partitioned server was already a candidate at the fault, so failure detection counts as voting time, whereas elect_ms includes both"),
}

func (c *cell) hasEarlyCandidate(t *results.Trial) bool {
	cause, hasCause := c.causeOf(t)
	if t.DetectMS != 0 || !hasCause || c.countsFromRepair(t) {
		return false
	}
	return slices.ContainsFunc(c.Faults, func(f settings.FaultSpec) bool {
		mayCut := cutsLinks(f) || f.Kind == fault.Flapping || addsLoss(f)
		return mayCut && mean(&f.At) < mean(&cause.At)
	})
}
