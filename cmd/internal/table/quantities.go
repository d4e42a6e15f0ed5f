package table

import (
	"cmp"
	"io"
	"slices"

	"raftzab/bench/run"
	"raftzab/bench/verdict"
	"raftzab/internal/column"
	"raftzab/internal/scenario"
	"raftzab/internal/settings"
	"raftzab/internal/study/runner"
	"raftzab/internal/text/terminal"
	"raftzab/results"
)

// Election latency, split votes and read staleness are what raftzab exists to measure, so they lead every table that has them.

func (s *summary) addElection() {
	s.addDefault(measuresOf(false, "median(elect_ms)")[0])
	s.addDefault(percentage("share(rounds > 1)", "elections needing more than one round (%)"))
	if s.anyTrial(func(t *results.Trial) bool { return t.FailedPreVotes > 0 }) { // PreVote turns many second rounds into these
		s.addDefault(percentage("share(failed_prevotes > 0)", "elections with a failed pre-vote (%)"))
	}
	if slices.ContainsFunc(s.Cells, rarelySplits) {
		s.addDefault(percentage("share(split_votes > 0)", "elections with a split vote (%)"))
	}
	startsInTurn := func(c *run.Cell) bool { return c.Mode == run.Sim && !c.Settings.Cluster.StartsWithMajority() }
	if slices.ContainsFunc(s.specs, startsInTurn) { // the order of the starts decides the election
		s.add(measure{expression: "leader", heading: "leading server"})
	}
}

// rarelySplits reports whether most elections with several rounds had no split vote. Their candidates were rejected instead,
// as a server with an old log is when it returns from a partition.
func rarelySplits(c runner.Cell) bool {
	rejected := c.Count(func(t *results.Trial) bool { return t.Rounds > 1 && t.SplitVotes == 0 })
	return rejected > c.Count(func(t *results.Trial) bool { return t.SplitVotes > 0 })
}

// whyNoValue returns the text of a row that lacks a measure which others have.
func whyNoValue(x measure, c runner.Cell) string {
	stayed := c.Count(func(t *results.Trial) bool { return t.LeaderStayed == 1 })
	if results.ColumnOf(x.column()).Family == column.Election && stayed > 0 && stayed == c.Trials() {
		return "no election"
	}
	return "no value"
}

// addStaleness adds the staleness window. Under a fault that mean falls with the length of the healthy time, so the maximum
// replaces it.
func (s *summary) addStaleness() {
	var healthy, faulty bool
	for i, atFollowers := range s.readsAtFollowers() {
		if len(s.specs[i].Settings.Faults) == 0 {
			healthy = healthy || atFollowers
		} else { // a deposed leader can be stale too
			faulty = faulty || atFollowers || s.Cells[i].Count(hasStaleRead) > 0
		}
	}
	s.addIf(healthy, "mean("+column.StalenessWindow+")")
	s.addIf(faulty, stalestRead)
	s.addIf(faulty && s.anyTrial(hasFailedRead), failedReads) // a server that rejects reads is never stale
}

// readsAtFollowers reports for each row whether followers or observers have answered reads.
func (s *summary) readsAtFollowers() []bool {
	answered := make([]bool, len(s.specs))
	x := measuresOf(true, `sum(where(by_role.reads, role != "leader"))`)[0]
	if compiled, err := verdict.CompileMeasure(x.expression, s.scope); err == nil {
		for i, v := range s.estimates(x, compiled) {
			answered[i] = v != nil && v.X > 0
		}
	}
	return answered
}

// printQuantityNotes says what the headings of the three quantities leave open.
func (s *summary) printQuantityNotes(out io.Writer) {
	if s.BuiltIn {
		return
	}
	if s.shows("elect_ms") && s.anyCell(func(c *run.Settings) bool { return len(c.Faults) == 0 && settings.StudiesElection(c) }) {
		terminal.PrintWrapped(out, "without a fault, the election is the first one after all servers start")
	}
	if s.shows(column.StalenessWindow) && !s.Verbose {
		terminal.PrintWrapped(out, "staleness window: how long followers return the old value after a write is acknowledged")
	}
	s.printWindowNeeds(out)
}

// printWindowNeeds says what the staleness window needs, in the cells that lack it although their followers answered reads.
func (s *summary) printWindowNeeds(out io.Writer) {
	var needs []string
	for i, atFollowers := range s.readsAtFollowers() {
		c := s.Cells[i]
		isRequested := slices.Contains(c.Spec.Settings.Columns, column.StalenessWindow) // a warning explains its absence
		if !atFollowers || isRequested || len(c.Spec.Settings.Faults) > 0 || c.Sample(column.StalenessWindow).N() > 0 {
			continue
		}
		need := cmp.Or(scenario.WhyUnmeasured(c.Spec, column.StalenessWindow),
			"needs reads of keys that are written; use fewer keys in [workload]")
		if !slices.Contains(needs, need) {
			needs = append(needs, need)
			terminal.PrintWrapped(out, "the staleness window "+need)
		}
	}
}

func hasFailedRead(t *results.Trial) bool { return t.ReadsFailed > 0 }
