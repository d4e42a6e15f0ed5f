package warning

import (
	"slices"
	"time"

	"raftzab/analysis"
	"raftzab/internal/fault"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// A note says how to read a number that is right. Unlike a warning, it can follow from the defaults, because it states how a
// system behaves or how a column is defined.
var notes = []*kind{severalFailovers, leaderServed, unmeasuredElection, backoff, scheduledWait, successor, spares,
	twoRuns, noCosts,
	unchosen(writers, func(a, b *cell) bool { return a.Forwards() != b.Forwards() }),
	unchosen(firstLeader, func(a, _ *cell) bool { return settings.Asymmetry(a.Settings) != "" }),
	unchosen(sessions, func(_, _ *cell) bool { return true }),
}

// unchosen returns the note for a part of systemsDiffer that no default could make equal, as with a leader that cannot be placed.
func unchosen(part *kind, matters func(a, b *cell) bool) *kind {
	note := *part
	note.differ = func(a, b *cell, column string) bool { return matters(a, b) && !part.differ(a, b, column) }
	note.sentence = func(g groups) string { return "By default, these systems differ in " + part.sentence(g) }
	return &note
}

// successor concerns the leader after a failover. Only cluster.shuffle draws it alike for all systems.
var successor = &kind{
	columns: allColumns,
	class: func(c *cell) string {
		switch {
		case !c.placesLeader() || !c.hasVoterFault(mayHitLeader) || !settings.PlacesDiffer(c.Settings):
			return ""
		case !c.hasVoterFault(mayDepose) && !c.hasRow(hasElected):
			return ""
		case c.isZab() && !c.Cluster.Shuffle:
			return "usually has the highest ID"
		}
		return "can be any server"
	},
	differ: always,
	sentence: func(g groups) string {
		return "Network links differ between servers, and the next leader " + g.String()
	},
}

var spares = &kind{
	columns: staleness.and(visibility, named("join_ms", "change_ms", "changing_ms")),
	class: func(c *cell) string {
		switch {
		case !c.addsRunningSpare():
			return ""
		case c.isZab():
			return "already has the log"
		}
		return "starts empty"
	},
	differ:   always,
	sentence: func(g groups) string { return "A newly added server " + g.String() },
}

func (c *cell) addsRunningSpare() bool {
	members, running := c.Cluster.Voters+c.Cluster.Observers, c.Cluster.Spare
	for _, id := range c.Cluster.Absent {
		if int(id) > members {
			running--
		}
	}
	return running > 0 && c.hasFault(fault.Add)
}

var scheduledWait = &kind{
	columns: named("change_ms", "follow_ms", "recover_ms", "join_ms"),
	class:   where(func(c *cell) bool { return len(c.Faults) > 1 }),
	affects: func(c *cell, column string) bool {
		return c.hasRow(func(t *results.Trial) bool { return c.scheduledMS(t, column) > analysis.RangeOf(t, column).Low/10 })
	},
	sentence: says("The recovery time starts at the first of several repairs or changes, so it includes the scheduled pause between them"),
}

// scheduledMS returns the part of a time that had passed when the last repair or change within it was due.
func (c *cell) scheduledMS(t *results.Trial, column string) (ms float64) {
	if column == "change_ms" {
		return float64(t.ChangeMS - t.ChangingMS)
	}
	hasChoice := c.countFaults(func(f settings.FaultSpec) bool { return f.Measure }) > 0
	var starts, repairs []time.Duration
	for _, f := range c.Faults {
		ends := f.For > 0 && f.Kind.Has(fault.Stops|fault.Deposes) && !f.Kind.Has(fault.Repeats)
		if !ends && !isRepair(f) {
			continue
		}
		at := mean(&f.At) + time.Duration(f.For)
		repairs = append(repairs, at)
		canStart := f.Kind != fault.Add
		if column == "join_ms" {
			canStart = f.Kind.Has(fault.Stops) || settings.StartsServer(f)
		}
		if canStart && (!hasChoice || f.Measure || f.Kind.Has(fault.Repairs)) {
			starts = append(starts, at)
		}
	}
	if starts == nil {
		return 0
	}
	for _, at := range repairs {
		if pause := float64((at - slices.Min(starts)).Milliseconds()); pause <= analysis.RangeOf(t, column).Low {
			ms = max(ms, pause)
		}
	}
	return ms
}

var noCosts = &kind{
	columns: writeLatency.and(throughput),
	class:   where(func(c *cell) bool { return !c.hasCosts() && c.writesQuickly() }),
	affects: exceptFixedRate,
	sentence: func(g groups) string {
		if slices.ContainsFunc(g.all(), func(c *cell) bool { return len(settings.AmongVoters(c.Settings).Faults) > 0 }) {
			return "CPU time is not modelled, so writes that no fault delays may take several times as long on real servers"
		}
		return "CPU time is not modelled, so real writes may take several times as long on a network this fast"
	},
}
