package warning

import (
	"raftzab/internal/column"
	"raftzab/internal/column/states"
	"raftzab/internal/fault"
	"raftzab/internal/model/faultstate"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/text/prose"
)

// These notes say which election a trial has measured.

var severalFailovers = &kind{
	columns:  family(column.Election).and(named("outage_ms")),
	class:    where(func(c *cell) bool { return c.rivalFaults() > 1 }),
	sentence: says("Several faults can depose the leader, and the measured election follows the first one that does"),
}

// rivalFaults counts the faults from which a failover can count. It returns 0 if the scenario has chosen one.
func (c *cell) rivalFaults() (n int) {
	var spans []faultstate.Span
	for _, f := range c.Faults {
		if f.Measure {
			return 0
		}
		spans = append(spans, faultstate.SpanOf(f.Kind, f.Fail, f.Drift, f.At.Least(), f.For.Time()))
	}
	for i, inBackground := range faultstate.InBackground(spans, nil) {
		if !inBackground && c.canEndLeadership(c.Faults[i]) {
			n++
		}
	}
	return n
}

// canEndLeadership reports whether a fault can hit the leader, or take away its majority.
func (c *cell) canEndLeadership(f settings.FaultSpec) bool {
	spares := func(t fault.Target) bool { return t.Who == fault.Follower && c.Cluster.Voters > 2 }
	switch {
	case f.Kind == fault.Add:
		return f.Target.Who == fault.Leader
	case c.SparesVoters(f), isRepair(f):
		return false
	case isKind(f, fault.Partition, fault.Clock):
		return f.Target.Who != fault.Spare
	}
	return !spares(f.Target) && !spares(f.From) && !spares(f.To) || f.From.Who == fault.Leader || f.To.Who == fault.Leader
}

var unmeasuredElection = &kind{
	columns: failover.and(named("leader_stayed")),
	class:   where(func(c *cell) bool { return c.hasRow(MissesElection) }),
	count:   trialsWith(MissesElection),
	counted: func(_ groups, n int) string {
		return "In " + prose.Counted(n, "trial") +
			", the leader was replaced too long after a fault, so the election was not measured"
	},
}

// MissesElection reports whether a trial replaced its leader without measuring the election.
func MissesElection(t *results.Trial) bool {
	if t.LeaderStayed != 0 {
		return false
	}
	_, reason := states.Find(t.States, states.Election)
	return reason == states.NotBegun
}

var twoRuns = &kind{
	columns:  family(column.Election),
	class:    where(func(c *cell) bool { return c.RanTwice }),
	sentence: says("In this earlier version, each simulated trial ran with and without probes, and an election can be from either run"),
}
