package figure

import (
	"slices"
	"strconv"
	"strings"

	"raftzab/analysis"
	"raftzab/analysis/verdict"
	"raftzab/internal/column"
	"raftzab/internal/lists"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// Facts describes the features of a scenario that select its default figures.
type Facts struct {
	Probed  bool // Probing clients write continuously ([probe]).
	Clients bool // Workload clients read and write ([workload]).
	Regions bool // The servers are placed in named regions.

	// Each of these fields is true if at least one cell has the feature.
	observed   bool // The key observe is set.
	faults     bool // Faults occur while workload clients work.
	waits      bool // The trials have the column longest_wait_ms, also those that a run has kept.
	writes     bool // Workload clients write.
	staleReads bool // Workload clients write, and read in a mode that can return an old value.
	ownWrites  bool // The key columns has own_write_missed.
	windows    bool // The key workload.window is set.
	timeline   bool // The key probe.timeline is set.
	preVotes   bool // A pre-vote has failed.
	firstVote  bool // The first election is measured, and then the running cluster.

	failover    bool   // The write stall is the failover time, because the only fault of every cell kills the leader.
	elections   cases  // Elections are measured, with their rounds.
	speed       string // Selects the cells whose throughput and latencies mean something; see whereCPUIsKnown.
	staleWindow cases  // The staleness window is measured without a fault.
}

// cases says which cases of a scenario have a feature.
type cases struct {
	some  bool
	where string // selects them; "" if all cases have the feature
}

func casesWith(d *results.Data, has func(*results.Cell, *settings.Settings) bool) cases {
	var all, conditions []string
	for i := range d.Manifest.Cells {
		c := &d.Manifest.Cells[i]
		all = lists.AppendNew(all, c.Case)
		if has(c, settings.Of(c.Settings)) {
			conditions = lists.AppendNew(conditions, "case == "+strconv.Quote(c.Case))
		}
	}
	if len(conditions) == len(all) {
		return cases{some: all != nil}
	}
	return cases{conditions != nil, strings.Join(conditions, " || ")}
}

// FactsOf returns the facts of the scenario that produced d.
func FactsOf(d *results.Data) (f Facts) {
	for _, c := range d.Manifest.Cells {
		s := settings.Of(c.Settings)
		w := s.Workload
		f.Probed = f.Probed || s.Probe.Interval > 0
		f.Clients = f.Clients || w.Clients > 0
		f.Regions = f.Regions || s.Cluster.Regions != nil
		f.observed = f.observed || s.Observe > 0
		f.faults = f.faults || w.Clients > 0 && len(s.Faults) > 0
		f.writes = f.writes || w.Clients > 0 && w.Reads < 1
		f.staleReads = f.staleReads || w.Reads > 0 && w.Reads < 1 && w.ReadMode != "readindex"
		f.ownWrites = f.ownWrites || slices.Contains(s.Columns, "own_write_missed")
		f.firstVote = f.firstVote || s.Observe > 0 && settings.IsUndisturbed(s)
		f.windows = f.windows || w.Window > 0
		f.timeline = f.timeline || s.Probe.Timeline > 0
		f.waits = f.waits || s.Probe.Interval > 0 && len(s.Faults) > 0
	}
	elected := map[string]bool{} // by case; the leader can survive every fault, and a declared program shows no elections
	for i := range d.Trials {
		t := &d.Trials[i]
		elected[t.Case] = elected[t.Case] || !analysis.RangeOf(t, "rounds").IsAbsent()
	}
	f.elections = casesWith(d, func(c *results.Cell, s *settings.Settings) bool {
		return settings.StudiesElection(s) && (d.Trials == nil || elected[c.Case])
	})
	f.staleWindow = casesWith(d, func(c *results.Cell, s *settings.Settings) bool {
		return len(s.Faults) == 0 && slices.Contains(slices.Concat(s.Columns, c.DefaultColumns), column.StalenessWindow)
	})
	f.speed = whereCPUIsKnown(d.Manifest.Cells)
	f.preVotes = slices.ContainsFunc(d.Trials, func(t results.Trial) bool { return t.FailedPreVotes > 0 })
	isKeptWithoutWait := func(t results.Trial) bool { return t.Mode == "live" && t.OutageMS >= 0 && !analysis.HasWait(&t) }
	f.waits = f.waits && slices.Contains(d.Manifest.Added, analysis.LongestWait) && !slices.ContainsFunc(d.Trials, isKeptWithoutWait)
	hasOtherStall := func(c results.Cell) bool { return !settings.OnlyKillsLeader(settings.Of(c.Settings)) }
	keepsFigures := d.Manifest.Format > 0 && d.Manifest.Format < results.Format30
	f.failover = f.waits && !keepsFigures && !slices.ContainsFunc(d.Manifest.Cells, hasOtherStall)
	return f
}

// maxTimeSeries is the largest number of cells for which Default draws a time series of each cell.
const maxTimeSeries = 6

// Default returns the figures for a scenario that declares no figures, the most important first. A sweep is
// drawn as a line against the swept key. Cases are drawn as rows of dots, and a single cell as a distribution.
func Default(s verdict.Scope, facts Facts) (all []Figure) {
	addIf := func(wanted bool, name, title, column string) {
		if wanted {
			all = append(all, withDefaultMark(s, Figure{Name: name, Title: title}, column))
		}
	}
	addSpeedIf := func(wanted bool, name, title, column string) {
		if wanted && facts.speed != noCell {
			all = append(all, withDefaultMark(s, Figure{Name: name, Title: title, Where: facts.speed}, column))
		}
	}
	if key := partitionKey(s); key != "" && s.Watched && facts.Probed {
		all = append(all, defaultMap(s))
		if countValues(s, key) > maxPartitionRows {
			return all
		}
	}
	addIf(facts.failover, "outage", "Failover time", "outage_ms")
	addIf(facts.waits && !facts.failover, "outage", "Longest write stall", analysis.LongestWait)
	latency := withDefaultMark(s, Figure{Name: "election-latency", Title: "Election latency"}, "elect_ms")
	if s.Watched {
		latency.Where = facts.elections.where
	}
	if facts.elections.some || !s.Watched {
		all = append(all, latency)
	}
	if facts.elections.some {
		all = append(all, defaultRounds(s, facts))
	}
	if facts.staleWindow.some && facts.staleReads {
		window := Figure{Name: "staleness-window", Title: "Staleness window", Where: facts.staleWindow.where}
		all = append(all, withStatistic(s, window, "mean("+column.StalenessWindow+")"))
	}
	if !s.Watched || facts.firstVote { // some trials end with an election
		addIf(facts.Probed && !facts.waits, "outage", "Failover time", "outage_ms")
		phases := withDefaultMark(s, Figure{Name: "election-phases", Title: "Election phases"}, "elect_ms")
		phases.Mark, phases.Y, phases.Measures = Phases, "", []string{"detect_ms", "vote_ms", "activate_ms"}
		all = append(all, phases)
		if facts.Regions {
			all = append(all, Figure{Name: "regions", Title: "Election latency by the new leader's region", Mark: Dots, X: "leader", Y: "median(elect_ms)"})
		}
	}
	reads := facts.Clients && s.Reads
	writes := facts.writes || facts.Clients && !s.Reads
	disrupted := facts.faults || !facts.Clients && (s.Watched || facts.observed)
	addIf(disrupted && facts.Probed, "availability", "Write availability", "up")
	addIf(facts.faults && writes, "failed-writes", "Writes that failed", "writes_failed")
	addIf(facts.faults && facts.staleReads, "stalest-read", "Maximum staleness", "t_max_ms")
	addIf(facts.faults && reads, "failed-reads", "Reads that failed", "reads_failed")
	addIf(disrupted, "leader-changes", "Leader changes", "leader_changes")
	addSpeedIf(reads, "read-latency", "Read latency", "read_p50_ms")
	addIf(facts.staleReads, "staleness", "Stale reads", "stale")
	addIf(facts.ownWrites, "own-writes", "Reads that miss the client's own write", "own_write_missed")
	addSpeedIf(facts.Clients, "throughput", "Throughput", "throughput_ops_s")
	addSpeedIf(writes, "latency", "Write latency", "commit_p50_ms")
	if facts.windows && len(s.Cells) <= maxTimeSeries {
		all = append(all, Figure{Name: "throughput-over-time", Title: "Operations per second", Mark: Rate})
	}
	if facts.timeline && len(s.Cells) <= maxTimeSeries {
		all = append(all, Figure{Name: "timeline", Title: "Leaders and writes over time", Mark: Timeline})
	}
	return all
}

// defaultRounds shows how often an election needs a second round, and beside it the failed pre-votes that replace such rounds.
func defaultRounds(s verdict.Scope, facts Facts) Figure {
	f := Figure{Name: "election-rounds", Title: "Elections needing more than one round", Where: facts.elections.where}
	f = withStatistic(s, f, "share(rounds > 1)")
	label := "elections needing more than one round (%)"
	if facts.preVotes {
		f.Y, f.Measures, label = "", []string{f.Y, "share(failed_prevotes > 0)"}, "elections (%)"
	}
	if f.Mark == Line { // Unlike the key labels, a style leaves the keys of the CSV file alone.
		f.YLabel = label
	} else {
		f.XLabel = label
	}
	return f
}

// withStatistic is like withDefaultMark, for a number that has no distribution worth drawing.
func withStatistic(s verdict.Scope, f Figure, y string) Figure {
	f = withDefaultMark(s, f, "")
	f.Y = y
	if f.Mark == CDF || f.Mark == Line && getsDefaultRowsOfStatistic(cellsIn(s), f.X) {
		f.Mark = Dots
	}
	return f
}

// withDefaultMark returns f with settings that plot one column of the trial data. It chooses the mark and the
// axes according to what the scenario varies.
func withDefaultMark(s verdict.Scope, f Figure, column string) Figure {
	cells, keys := cellsIn(s), sweptKeys(s)
	dimensions := varyingDimensions(cells, keys)
	count := func(key string) int { return distinctValues(cells, key) }
	f.Mark, f.Y = CDF, column
	for _, key := range keys {
		hasAxis := isNumericKey(cells, key) && !getsDefaultRows(cells, key)
		if slices.Contains(dimensions, key) && hasAxis && (f.X == "" || count(key) > count(f.X)) {
			f.Mark, f.X, f.Y = Line, key, "median("+column+")"
		}
	}
	if f.X == "" && len(dimensions) > 0 && !slices.Equal(dimensions, []string{"system"}) &&
		!slices.Equal(dimensions, []string{"system", "mode"}) {
		f.Mark, f.Y = Dots, "median("+column+")"
	}
	if f.Mark != CDF && results.ColumnOf(column).Unit == "" { // The median of a share or a count is mostly 0 or 1.
		f.Y = "mean(" + column + ")"
	}
	for _, key := range append([]string{"case"}, keys...) { // Use panels to limit the series per plot.
		if f.Mark == Line && f.Panel == "" && key != f.X && slices.Contains(dimensions, key) && count(key) <= 9 {
			f.Panel = key
		}
	}
	if f.Mark == Line && sharedPosition(cells, f.X) != "" {
		f.Mark = Dots
	}
	return f
}
