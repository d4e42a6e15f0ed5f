package warning

import (
	"slices"

	"raftzab/bench/fault"
	"raftzab/internal/column/states"
	"raftzab/internal/settings"
	"raftzab/results"
)

// These warnings concern elections that begin before their fault, or long after it.

var earlyCandidate = &kind{
	name:    "early-candidate",
	when:    "An earlier fault cut links, and a server was already a candidate when the leader failed.",
	columns: named("detect_ms", "vote_ms"),
	class:   where(func(c *cell) bool { return c.hasRow(c.hasEarlyCandidate) }),
	sentence: says("A previously partitioned server was already a candidate at the fault, so failure " +
		"detection counts as voting time"),
	remedy: "Use elect_ms, which includes both phases",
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

var unmeasuredElection = &kind{
	name:    "unmeasured-election",
	when:    "The leader was replaced after it seemed to have survived the faults, for example because its removal had to wait for a majority. Applies only if `longest_wait_ms` was not recorded.",
	columns: failover.and(named("leader_stayed")),
	class:   where(func(c *cell) bool { return !c.trials.HasWaits() && c.hasRow(MissesElection) }),
	count:   trialsWith(MissesElection),
	counted: func(_ groups, n int) string {
		return "In " + trials(n) + ", the leader was replaced too long after a fault, so the election was not measured"
	},
	remedy: "Set the observe and probe.interval keys, and read longest_wait_ms. If a server was removed, also check change_ms",
}

// MissesElection reports whether a trial replaced its leader without measuring the election.
func MissesElection(t *results.Trial) bool {
	if t.LeaderStayed != 0 {
		return false
	}
	_, reason := states.Find(t.States, states.Election)
	return reason == states.NotBegun
}
