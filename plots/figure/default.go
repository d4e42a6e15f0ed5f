package figure

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"

	"raftzab/analysis"
	"raftzab/analysis/outline"
	"raftzab/analysis/verdict"
	"raftzab/internal/column"
	"raftzab/internal/lists"
	"raftzab/internal/metric"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// Facts describes the features of a scenario that select its default figures.
type Facts struct {
	Probed  bool // Probing clients write continuously ([probe]).
	Clients bool // Workload clients read and write ([workload]).
	Regions bool // The servers are placed in named regions.

	// Each of these fields is true if at least one cell has the feature.
	observed    bool // The key observe is set.
	faults      bool // Faults occur while workload clients work.
	waits       bool // The trials have the column longest_wait_ms, also those that a run has kept.
	writes      bool // Workload clients write.
	staleReads  bool // Workload clients write, and read in a mode that can return an old value.
	windows     bool // The key workload.window is set.
	timeline    bool // The key probe.timeline is set.
	keepsLeader bool // The leader has stayed in all trials, so that outage_ms is no failover time.
	preVotes    bool // A pre-vote has failed.
	hasTail     bool // The trials suffice for a p99.
	firstVote   bool // The first election is measured, and then the running cluster.

	failover    bool   // The write stall is the failover time, because each cell only kills a leader that had no probes.
	elections   cases  // Elections are measured, with their rounds.
	speed       string // Selects the cells whose throughput and latencies mean something; see whereCPUIsKnown.
	staleWindow cases  // The staleness window is measured without a fault.

	asked []string // The optional columns that the scenario names, and those of the harm that a fault does.
	data  *results.Data

	question outline.Question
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
	f.question = outline.QuestionOf(&d.Manifest)
	if f.question.Ranges != nil { // The plan has chosen its quantity before any trial.
		d = &results.Data{Manifest: d.Manifest}
	}
	f.data = d
	for _, c := range d.Manifest.Cells {
		s := settings.Of(c.Settings)
		w := s.Workload
		f.hasTail = f.hasTail || metric.Supports(c.Trials, 0.99)
		f.Probed = f.Probed || s.Probe.Interval > 0
		f.Clients = f.Clients || w.Clients > 0
		f.Regions = f.Regions || s.Cluster.Regions != nil
		f.observed = f.observed || s.Observe > 0
		f.faults = f.faults || w.Clients > 0 && len(s.Faults) > 0
		f.writes = f.writes || w.Clients > 0 && w.Reads < 1
		f.staleReads = f.staleReads || w.Reads > 0 && w.Reads < 1 && w.ReadMode != "readindex"
		for _, name := range slices.Concat(s.Columns, c.DefaultColumns) {
			x := results.ColumnOf(name)
			// Each membership change implies change_ms, which can consist mostly of the scenario's own pauses.
			isNamed := slices.Contains(s.Columns, name) && name != "change_ms" || name == column.Changing
			if x.Group == "columns" && x.Numeric && (isNamed || x.Rank > 0 && x.Bursts) {
				f.asked = lists.AppendNew(f.asked, name)
			}
		}
		f.firstVote = f.firstVote || s.Observe > 0 && settings.IsUndisturbed(s)
		f.windows = f.windows || w.Window > 0
		f.timeline = f.timeline || s.Probe.Timeline > 0
		f.waits = f.waits || settings.HasWriters(s) && len(s.Faults) > 0
	}
	f.keepsLeader = slices.ContainsFunc(analysis.Cells(d), func(c *analysis.Cell) bool {
		return c.Trials() > 0 && !c.Rows.Has(func(t *results.Trial) bool { return t.LeaderStayed != 1 })
	})
	elected := map[string]bool{} // by case; the leader can survive every fault, and a declared program shows no elections
	for t, group := range d.Trials.Groups() {
		elected[t.Case] = elected[t.Case] || analysis.Measures(group, "rounds")
	}
	f.elections = casesWith(d, func(c *results.Cell, s *settings.Settings) bool {
		return settings.StudiesElection(s) && (d.Trials.Len() == 0 || elected[c.Case])
	})
	f.staleWindow = casesWith(d, func(c *results.Cell, s *settings.Settings) bool {
		return len(s.Faults) == 0 && slices.Contains(slices.Concat(s.Columns, c.DefaultColumns), column.StalenessWindow)
	})
	f.speed = whereCPUIsKnown(d.Manifest.Cells)
	f.preVotes = d.Trials.Has(func(t *results.Trial) bool { return t.FailedPreVotes > 0 })
	isKeptWithoutWait := func(t *results.Trial) bool { return t.Mode == "live" && t.OutageMS >= 0 && !analysis.HasWait(t) }
	f.waits = f.waits && slices.Contains(d.Manifest.Added, analysis.LongestWait) && !d.Trials.Has(isKeptWithoutWait)
	hasOtherStall := func(c results.Cell) bool {
		s := settings.Of(c.Settings)
		return !settings.OnlyKillsLeader(s) || s.Probe.Interval > 0 && s.Probe.From != settings.FromFault
	}
	f.failover = f.waits && !slices.ContainsFunc(d.Manifest.Cells, hasOtherStall)
	return f
}

// maxTimeSeries is the largest number of cells for which Default draws a time series of each cell.
const maxTimeSeries = 6

// A defaultFigure shows one column.
type defaultFigure struct {
	Figure
	column results.Column
}

// Default returns the figures for a scenario that declares no figures, the most important first. Each shows the statistic of its
// column. A sweep is drawn as a line against the swept key, cases as rows of dots, and a single cell as a distribution.
func Default(s verdict.Scope, facts Facts) []Figure {
	return facts.forQuestion(s, facts.usualFigures(s))
}

func (facts Facts) usualFigures(s verdict.Scope) (all []Figure) {
	if key := partitionKey(s); key != "" && s.Watched && facts.Probed {
		all = append(all, defaultMap(s))
		if countValues(s, key) > maxPartitionRows {
			return all
		}
	}
	figures := facts.figuresOfColumns(s)
	rank := func(f defaultFigure) int { return cmp.Or(f.column.Rank, math.MaxInt32) }
	slices.SortStableFunc(figures, func(a, b defaultFigure) int { return rank(a) - rank(b) })
	for i, f := range figures {
		f.Tail = i == 0 && f.Mark == CDF && facts.hasTail
		all = append(all, f.Figure)
	}
	if !s.Watched || facts.firstVote { // some trials end with an election
		phases := withDefaultMark(s, Figure{Name: "election-phases", Title: "Election phases"}, "", "")
		phases.Mark, phases.Y, phases.Measures = Phases, "", []string{"detect_ms", "vote_ms", "activate_ms"}
		all = append(all, phases)
		if facts.Regions {
			all = append(all, Figure{Name: "regions", Title: "Election latency by the new leader's region", Mark: Dots, X: "leader",
				Y: results.ColumnOf("elect_ms").Statistic})
		}
	}
	if facts.windows && len(s.Cells) <= maxTimeSeries {
		all = append(all, Figure{Name: "throughput-over-time", Title: "Operations per second", Mark: Rate})
	}
	if facts.timeline && len(s.Cells) <= maxTimeSeries {
		all = append(all, Figure{Name: "timeline", Title: "Leaders and writes over time", Mark: Timeline})
	}
	return all
}

// figuresOfColumns returns a figure for each column that says something about the scenario.
func (facts Facts) figuresOfColumns(s verdict.Scope) (all []defaultFigure) {
	addIf := func(wanted bool, name, title, column, where string) {
		isNew := !slices.ContainsFunc(all, func(f defaultFigure) bool { return f.column.Name == column })
		if wanted && isNew && where != noCell {
			f := withDefaultMark(s, Figure{Name: name, Title: title, Where: where}, column, facts.data.StatisticOf(column))
			if column == "rounds" {
				f = withPreVotes(f, facts.preVotes)
			}
			all = append(all, defaultFigure{f, results.ColumnOf(column)})
		}
	}
	reads := facts.Clients && s.Reads
	writes := facts.writes || facts.Clients && !s.Reads
	disrupted := facts.faults || !facts.Clients && (s.Watched || facts.observed)
	endsWithElection := !s.Watched || facts.firstVote
	addIf(facts.failover || facts.Probed && !facts.waits && endsWithElection, "outage", "Failover time", column.Outage, "")
	addIf(facts.waits && !facts.failover, "outage", "Longest write stall", analysis.LongestWait, "")
	addIf(facts.waits && facts.elections.some && !facts.keepsLeader, "failover", "Failover time", column.Outage, facts.elections.where)
	addIf(!s.Watched, "election-latency", "Election latency", "elect_ms", "")
	addIf(facts.elections.some, "election-latency", "Election latency", "elect_ms", facts.elections.where)
	addIf(facts.elections.some, "election-rounds", "Elections needing more than one round", "rounds", facts.elections.where)
	addIf(facts.staleWindow.some && facts.staleReads, "staleness-window", "Staleness window", column.StalenessWindow, facts.staleWindow.where)
	addIf(disrupted && facts.Probed, "availability", "Write availability", "up", "")
	addIf(facts.faults && writes, "failed-writes", "Writes that failed", "writes_failed", "")
	addIf(facts.faults && facts.staleReads, "stalest-read", "Maximum staleness", "t_max_ms", "")
	addIf(facts.faults && reads, "failed-reads", "Reads that failed", "reads_failed", "")
	addIf(disrupted, "leader-changes", "Leader changes", "leader_changes", "")
	addIf(reads, "read-latency", "Read latency", "read_p50_ms", facts.speed)
	addIf(facts.staleReads, "staleness", "Stale reads", "stale", "")
	addIf(slices.Contains(facts.asked, "own_write_missed"), "own-writes", "Reads that miss the client's own write", "own_write_missed", "")
	addIf(facts.Clients, "throughput", "Throughput", "throughput_ops_s", facts.speed)
	addIf(writes, "latency", "Write latency", "commit_p50_ms", facts.speed)
	for _, name := range facts.asked {
		c := results.ColumnOf(name)
		title := strings.ToUpper(c.Label[:1]) + strings.TrimSuffix(c.Label[1:], " ("+c.Unit+")")
		addIf(c.Family != column.Staleness || facts.staleReads, strings.ReplaceAll(strings.TrimSuffix(name, "_ms"), "_", "-"), title, name, "")
	}
	return all
}

// withPreVotes labels the figure of second rounds, and adds the failed pre-votes that replace such rounds.
func withPreVotes(f Figure, haveFailed bool) Figure {
	label := results.ColumnOf("rounds").Heading + " (%)"
	if haveFailed {
		f.Y, f.Measures, label = "", []string{f.Y, results.ColumnOf("failed_prevotes").Statistic}, "elections (%)"
	}
	if f.Mark == Line { // Unlike the key labels, a style leaves the keys of the CSV file alone.
		f.YLabel = label
	} else {
		f.XLabel = label
	}
	return f
}

// withDefaultMark returns f with settings that plot the statistic of a column, or its distribution. It chooses the mark and the
// axes according to what the scenario varies.
func withDefaultMark(s verdict.Scope, f Figure, name, statistic string) Figure {
	cells, keys := cellsIn(s), sweptKeys(s)
	dimensions := varyingDimensions(cells, keys)
	count := func(key string) int { return distinctValues(cells, key) }
	f.Mark, f.Y = Dots, statistic
	for _, key := range keys {
		if slices.Contains(dimensions, key) && isNumericKey(cells, key) && (f.X == "" || count(key) > count(f.X)) {
			f.Mark, f.X = Line, key
		}
	}
	hasDistribution := !strings.HasPrefix(statistic, "share(") && name != column.StalenessWindow // a trial's window is mostly noise
	hasOneSetting := dimensions == nil || slices.Equal(dimensions, []string{"system"}) || slices.Equal(dimensions, []string{"system", "mode"})
	if hasDistribution && hasOneSetting {
		f.Mark, f.Y = CDF, name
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
