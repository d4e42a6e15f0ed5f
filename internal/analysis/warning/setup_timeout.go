package warning

import (
	"slices"
	"time"

	"raftzab/bench/fault"
	"raftzab/internal/settings"
	"raftzab/results"
)

var clientTimeout = &kind{
	name:     ClientTimeout,
	when:     "The leader loses power, pauses or is isolated, and its clients wait more than twice as long as the servers need to replace it.",
	columns:  throughput.and(named("t_max_ms", "k_max")),
	key:      "workload.timeout",
	class:    where((*cell).waitsForClientTimeout),
	sentence: says("The results depend on the request timeout, because clients stay with the old leader until it expires"),
	affects: func(c *cell, column string) bool { // only an isolated leader answers reads meanwhile
		return throughput.has(column) || c.hasFault(fault.Isolate)
	},
	remedy: "Use a shorter workload.timeout",
}

// waitsForClientTimeout reports whether clients still wait for a silent leader long after it was replaced.
func (c *cell) waitsForClientTimeout() bool {
	w := &c.Workload
	movesAfterTimeout := !w.Stay && !c.Clients.IsStock() // a library has its own timeouts
	if c.Observe == 0 || !movesAfterTimeout || c.sweeps("timeout") || !c.writesAtLeader() {
		return false
	}
	_, replacement := c.timeout()
	if replacement == 0 {
		return false
	}
	if c.isZab() {
		replacement += time.Duration(c.Zab.FinalizeWait)
	}
	wait := time.Duration(w.Timeout)
	return wait > 2*replacement && slices.ContainsFunc(c.Faults, func(f settings.FaultSpec) bool {
		silencesLeader := isKind(f, fault.PowerOff, fault.Pause, fault.Isolate) && f.Target.Who == fault.Leader
		return silencesLeader && (f.For == 0 || time.Duration(f.For) > 2*replacement)
	})
}

// writesAtLeader reports whether some writers are connected to the leader.
func (c *cell) writesAtLeader() bool {
	return c.writes() && (!c.Forwards() || c.writersPlace() == "leader" || c.writersPlace() == "any")
}

var abandonedRequests = &kind{
	name:     AbandonedRequests,
	when:     "A pause, a slow link or a slow disk can delay requests beyond `workload.timeout`. At least 1% fail, although the leader survives.",
	columns:  throughput.and(named("writes_failed", "reads_failed")),
	class:    where((*cell).abandonsRequests),
	sentence: says("Clients abandon requests that are merely delayed, so throughput and failures depend on the request timeout"),
	remedy:   "Rerun with a longer workload.timeout and compare the results",
}

// abandonsRequests reports whether requests have failed that could have succeeded with more patient clients.
func (c *cell) abandonsRequests() bool {
	wait := time.Duration(c.Workload.Timeout)
	if wait == 0 || c.Clients.IsStock() || c.sweeps("timeout") || c.expectsRefusals() {
		return false
	}
	isSlow := func(f settings.FaultSpec) bool { // A request can need a round trip, or wait for the previous fsync.
		return 2*max(mean(f.Delay), mean(f.Fsync)) >= wait
	}
	isPause := func(f settings.FaultSpec) bool { return f.Kind == fault.Pause }
	if c.countFaults(isSlow) == 0 && settings.LongestFault(c.Settings, isPause) < wait {
		return false
	}
	return c.failedShare() >= relevantFailures && c.hasRow(func(t *results.Trial) bool {
		return t.LeaderChanges == 0 && (t.WritesFailed > 0 || t.ReadsFailed > 0)
	})
}
