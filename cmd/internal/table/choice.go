package table

import (
	"cmp"
	"slices"

	"raftzab/analysis"
	"raftzab/experiments/runner"
	"raftzab/internal/column"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// A rank says where a quantity stands, and how long a table may be to show it.
type rank int

const (
	essential rank = iota // our three quantities, what clients notice of a fault, and the first figure's
	asked                 // by the key columns, or by another figure
	ofRequests
	ofEvents
	detail // shown only in a short table
)

// A usual measure needs no request. It is shown if the trials have it, and its condition holds in some cell.
type usual struct {
	rank       rank
	expression string // a bare column stands for its mean
	condition  func(runner.Cell) bool
}

var usualMeasures = []usual{
	{essential, "outage_ms", hasFailover},
	{essential, "elect_ms", nil},
	{essential, "share(rounds > 1)", nil},
	{essential, analysis.LongestWait, hasOtherStall},
	{essential, column.Survival, outlivesFault},
	{essential, column.StalenessWindow, nil},
	{essential, "t_max_ms", nil},
	{essential, "share(settled != 'stable')", hasTrial(isUnstable)},
	{essential, "leader_changes", hasOtherChanges},
	{essential, "share(leader_stayed == 0)", sometimesKeepsLeader},
	{ofRequests, throughput, func(c runner.Cell) bool { return settings.HasClosedLoop(&c.Spec.Settings) }},
	{ofRequests, "median(read_latency_ms)", nil},
	{ofRequests, "quantile(read_latency_ms, 0.99)", nil},
	{ofRequests, "median(write_latency_ms)", nil},
	{ofRequests, "quantile(write_latency_ms, 0.99)", nil},
	{ofEvents, "down_ms", hasOtherDowntime},
	{ofEvents, "stale", isAboveZero("stale")},
	{ofEvents, "reads_failed", isAboveZero("reads_failed")},
	{ofEvents, "writes_failed", isAboveZero("writes_failed")},
	{detail, "share(split_votes > 0)", hasTrial(func(t *results.Trial) bool { return t.Rounds > 1 && t.SplitVotes == 0 })},
	{detail, "share(failed_prevotes > 0)", isAboveZero("failed_prevotes")},
	{detail, "leader", hasUnequalServers},
}

// chooseQuantities fills the table. A statistic that a figure asks for takes the place of the usual one of its subject.
func (s *summary) chooseQuantities() {
	wanted := s.askedMeasures()
	for _, u := range usualMeasures {
		x := newMeasure(u.expression)
		x.rank, x.place, x.isUsual = u.rank, u.rank, true
		i := slices.IndexFunc(wanted, func(o measure) bool { return o.subject() == x.subject() })
		switch {
		case i >= 0:
			wanted[i].rank, wanted[i].place, wanted[i].selects = min(x.rank, wanted[i].rank), x.place, nil
			s.add(wanted[i])
		case u.condition == nil || slices.ContainsFunc(s.Cells, u.condition):
			s.add(x)
		}
	}
	s.quantities = append(s.quantities, s.replies()...)
	for _, x := range wanted {
		x.place = asked
		s.add(x)
	}
	if s.Verbose {
		for _, text := range verboseMeasures {
			x := newMeasure(text)
			x.rank, x.place, x.isUsual = asked, detail, true
			s.add(x)
		}
	}
	slices.SortStableFunc(s.quantities, func(a, b *quantity) int { return cmp.Compare(a.place, b.place) })
}

// askedMeasures returns the statistics of the figures, and the usual one for each other subject that the scenario names.
func (s *summary) askedMeasures() (all []measure) {
	var named []measure
	for i, f := range s.file.Figures {
		for _, x := range figureMeasures(f, s.scope) {
			x.rank = min(rank(i), asked)
			if x.namesOnlySubject {
				named = append(named, x)
			} else {
				all = append(all, x)
			}
		}
	}
	for _, name := range requestedColumns(s.Scenario) {
		x := newMeasure(name)
		x.rank, named = asked, append(named, x)
	}
	for _, x := range named {
		if i := slices.IndexFunc(all, func(o measure) bool { return o.subject() == x.subject() }); i >= 0 {
			x = all[i].withPlaceOf(x)
		}
		all = append(all, x)
	}
	return all
}

// add adds a measure, if some cell has it. If the table has it already, that quantity takes its rank and its cells.
func (s *summary) add(x measure) {
	q := s.estimate(x)
	if q == nil {
		return
	}
	i := slices.IndexFunc(s.quantities, func(o *quantity) bool { return o.expression == q.expression })
	if i < 0 {
		s.quantities = append(s.quantities, q)
		return
	}
	known := s.quantities[i]
	known.rank = min(known.rank, q.rank)
	for cell, r := range known.readings {
		known.readings[cell] = cmp.Or(r, q.readings[cell])
	}
}

func (s *summary) shows(name string) bool {
	return slices.ContainsFunc(s.quantities, func(q *quantity) bool { return slices.Contains(q.tree().Columns(), name) })
}

// count counts the matching trials of a cell in which the fault began.
func count(c runner.Cell, match func(*results.Trial) bool) int {
	return len(slices.DeleteFunc(c.Begun(), func(t *results.Trial) bool { return !match(t) }))
}

func hasTrial(match func(*results.Trial) bool) func(runner.Cell) bool {
	return func(c runner.Cell) bool { return count(c, match) > 0 }
}

func isAboveZero(name string) func(runner.Cell) bool {
	return hasTrial(func(t *results.Trial) bool { return t.State(name).Low > 0 })
}

func isUnstable(t *results.Trial) bool { return t.Settled != "" && t.Settled != results.Stable }
func hasFault(c runner.Cell) bool      { return len(c.Spec.Settings.Faults) > 0 }

func hasFailover(c runner.Cell) bool {
	return hasFault(c) && count(c, func(t *results.Trial) bool { return t.LeaderStayed != 1 }) > 0
}

// hasOtherStall reports whether the failover time misses the longest write stall of some trial.
func hasOtherStall(c runner.Cell) bool {
	return !settings.OnlyKillsLeader(&c.Spec.Settings) && count(c, func(t *results.Trial) bool {
		isFailover := analysis.RangeOf(t, analysis.LongestWait).Low <= 1.2*analysis.RangeOf(t, "outage_ms").Low
		return !isFailover || t.LeaderStayed == 1 || analysis.EndsWithoutMajority(t)
	}) > 0
}

// outlivesFault reports whether an old leader has committed for a noticeable part of an election's length.
func outlivesFault(c runner.Cell) bool {
	return count(c, func(t *results.Trial) bool { return t.SurvivalMS > t.ElectMS/10 }) > 0
}

// hasOtherChanges reports whether the election latency leaves open how often the leader changed.
func hasOtherChanges(c runner.Cell) bool {
	isIdle := !hasFault(c) && c.Spec.Settings.Workload.Clients == 0
	return isIdle || count(c, func(t *results.Trial) bool { return t.LeaderChanges > 1 || t.LeaderChanges > 0 && !hasFault(c) }) > 0
}

func sometimesKeepsLeader(c runner.Cell) bool {
	return count(c, func(t *results.Trial) bool { return t.LeaderStayed == 0 }) > 0 &&
		count(c, func(t *results.Trial) bool { return t.LeaderStayed == 1 }) > 0
}

// hasOtherDowntime reports whether the longest stall misses most of a trial's downtime, as it does with many short outages.
func hasOtherDowntime(c runner.Cell) bool {
	return count(c, func(t *results.Trial) bool {
		return t.DownMS > 0 && (!hasFault(c) || float64(t.DownMS) > 2*analysis.RangeOf(t, analysis.LongestWait).Low)
	}) > 0
}

// hasUnequalServers reports whether the scenario gives some servers a better chance to win.
func hasUnequalServers(c runner.Cell) bool {
	x := &c.Spec.Settings
	return settings.PlacesDiffer(x) || len(x.Nodes) > 0 || !x.Cluster.StartsWithMajority()
}
