package table

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	"raftzab/analysis"
	"raftzab/analysis/difference"
	"raftzab/bench/run"
	"raftzab/experiments/runner"
	"raftzab/experiments/scenario"
	"raftzab/internal/catalog"
	"raftzab/internal/column"
	"raftzab/internal/lists"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/text/terminal"
)

// noteLines returns all that stands below the table.
func (p *page) noteLines() (lines []string) {
	most := 3 // lines of a note
	if p.Verbose {
		most = math.MaxInt32
	} else if p.isThinned() {
		most = 2
	}
	for i, n := range p.notes {
		lines = append(lines, n.lines(superscript(i+1)+" ", most)...)
	}
	for _, n := range p.counts {
		lines = append(lines, n.lines("", most)...)
	}
	for _, text := range slices.Concat(p.conditions, p.legend(), p.explanations) {
		lines = append(lines, wrap(text)...)
	}
	return lines
}

// legend explains the signs that the page has.
func (p *page) legend() (texts []string) {
	explain := func(texts *[]string, x symbol, text string) {
		if p.symbols&x != 0 {
			*texts = append(*texts, text)
		}
	}
	var signs []string
	explain(&signs, intervals, "±, [ ]: 95% interval.")
	explain(&signs, noneSeen, "0/n: none in n trials.")
	explain(&signs, ties, noDifference+": no difference shown.")
	explain(&signs, percentagePoints, points+": percentage points.")
	if !p.Verbose {
		signs = append(signs, "All numbers: --verbose")
	}
	if signs != nil {
		texts = append(texts, strings.Join(signs, " "))
	}
	if slices.Min(p.stated) < results.LeastForInterval {
		texts = append(texts, fmt.Sprintf("fewer than %d trials give no interval, and are not compared", results.LeastForInterval))
	}
	explain(&texts, noStall, "≤: no stall was longer than the gaps between the writes of a healthy cluster can be")
	explain(&texts, lostQuorum, noRecovery+": the faults left no majority running and connected")
	explain(&texts, tooFewReads, analysis.FewReads.Lack()+": "+analysis.FewReadsReason)
	explain(&texts, censoredTrials, "censored: trials that ended before the measurement did, or whose value is a failed request")
	explain(&texts, timeBounds, `≥, "to", unknown: bounds, as the trials ended first (censored); a longer limit or observe may help`)
	if p.symbols&timeBounds == 0 {
		explain(&texts, quorumBounds, `≥, "to", unknown: bounds, as the faults left some trials no majority`)
	}
	for _, c := range results.Columns {
		if p.Verbose && p.shows(c.Name) {
			texts = append(texts, c.Name+": "+c.Doc)
		}
	}
	return texts
}

// countNotes returns a note for each way in which trials did not go as planned.
func (s *summary) countNotes() (all []*note) {
	total := func(c runner.Cell) int { return c.Trials() + c.Failed }
	add := func(text string, count func(runner.Cell) int) {
		n := &note{text: text}
		for i, c := range s.Cells {
			if k := count(c); k > 0 {
				n.add(fmt.Sprintf("%d of %d", k, total(c)), s.nameOf(i))
			}
		}
		if n.details != nil {
			all = append(all, n)
		}
	}
	add("trials that violated an invariant, included above", func(c runner.Cell) int {
		return c.Count(func(t *results.Trial) bool { return t.Outcome == results.Violated })
	})
	add("trials that failed with an error, such as a server exiting, excluded above", func(c runner.Cell) int { return c.Failed })
	add("trials with no leader before the fault or workload began, excluded above", func(c runner.Cell) int {
		noLeader, _ := c.LeftOut()
		return noLeader
	})
	add("trials with no fault, excluded above (check the fault's target, or raise the limit setting)", func(c runner.Cell) int {
		_, noFault := c.LeftOut()
		return noFault
	})
	if s.quantities == nil && all == nil {
		add("trials that measured nothing (add a fault or a workload)", total)
	}
	total = func(c runner.Cell) int { return c.Counted() }
	add("trials in which a running server neither led nor followed in the last third of observe time", func(c runner.Cell) int {
		return count(c, func(t *results.Trial) bool { return t.Outside > 0 })
	})
	return all
}

// conditionNotes names the keys in which compared cells differ although the table does not show them.
func (s *summary) conditionNotes() (texts []string) {
	side := func(i int) difference.Side {
		return difference.Side{Cell: s.Cells[i].ID, Settings: &s.Cells[i].Spec.Settings}
	}
	for _, g := range s.grids {
		var keys []string
		for cell, base := range g.comparisons() {
			keys = lists.AppendNew(keys, difference.OtherConditions(side(cell), side(base))...)
		}
		switch list := strings.Join(keys, ", "); {
		case keys == nil, g.across.key == systemKey: // systems that differ get a warning
		case g.across.key != caseKey:
			texts = lists.AppendNew(texts, g.across.key+" also changes "+list)
		case len(keys) > 1: // a single key is what the cases stand for
			texts = lists.AppendNew(texts, "the cases differ in "+list)
		}
	}
	return texts
}

// quantityNotes says what the headings leave open.
func (s *summary) quantityNotes() (texts []string) {
	if s.BuiltIn {
		return nil
	}
	add := func(text string, applies bool) {
		if applies {
			texts = lists.AppendNew(texts, text)
		}
	}
	add(howToMatch, s.timeoutsDiffer())
	add("staleness window: how long followers return the old value after a write is acknowledged",
		s.shows(column.StalenessWindow) && !s.Verbose)
	add("stale reads and the oldest value read count from the first fault until the recovery", s.shows(column.StaleReads))
	add("each further round followed a split vote", s.shows("rounds") && !s.shows("split_votes") && onlySplitVotes(s.Cells))
	for _, c := range s.Cells {
		x := &c.Spec.Settings
		add(`percentiles depend on the healthy time around a fault; to see one, use columns = ["commit_p99_ms"]`,
			x.Workload.Clients > 0 && !settings.IsSteady(x) && !s.Verbose && !slices.ContainsFunc(s.quantities, (*quantity).isOfSpeed))
		add("without a fault, the election is the first one after all servers start",
			s.shows("elect_ms") && !hasFault(c) && settings.StudiesElection(x))
		add(`a surviving leader may have been unable to commit; to measure that, use probe.interval = "20ms"`, staysUntested(c))

		hasStaleRead := c.Rows.Has(func(t *results.Trial) bool { return t.Stale > 0 })
		why := scenario.WhyUnmeasured(c.Spec, column.StalenessWindow)
		add("the staleness window "+why, why != "" && hasStaleRead && !hasFault(c) && !slices.Contains(x.Columns, column.StalenessWindow))
	}
	return texts
}

// onlySplitVotes reports whether some election needed further rounds, and split votes caused all of these.
func onlySplitVotes(cells []runner.Cell) bool {
	has := func(match func(*results.Trial) bool) bool { return slices.ContainsFunc(cells, hasTrial(match)) }
	return has(func(t *results.Trial) bool { return t.Rounds > 1 }) &&
		!has(func(t *results.Trial) bool { return t.Rounds > 1 && t.SplitVotes != t.Rounds-1 })
}

// staysUntested reports whether a leader has outlasted a fault during which no client tried to write.
func staysUntested(c runner.Cell) bool {
	x := &c.Spec.Settings
	hasClients := x.Probe.Interval > 0 || x.Workload.Clients > 0 || len(x.Requests) > 0
	hitsVoters := len(settings.AmongVoters(x).Faults) > 0
	return !hasClients && hitsVoters && c.Rows.Has(func(t *results.Trial) bool { return t.LeaderStayed == 1 })
}

// printSkipped names the systems that lack a setting of some cells, in one line.
func printSkipped(out io.Writer, skipped []results.Skipped) {
	var names []string
	for _, k := range skipped {
		name := catalog.TerminalName(k.System, k.Mode)
		if k.Mode == string(run.Live) {
			name = "live " + name
		}
		if k.Case != "" {
			name += " in " + k.Case
		}
		names = lists.AppendNew(names, name)
	}
	for n := len(names); n > 0; n-- {
		list := strings.Join(names[:n], ", ")
		if n < len(names) {
			list += fmt.Sprintf(" and %d more", len(names)-n)
		}
		if line := "some cells skipped for lack of a setting (see raftzab check): " + list; len(line) <= terminal.Width || n == 1 {
			terminal.PrintWrapped(out, line)
			return
		}
	}
}

// modelNotes returns a note for each simulated model of a product.
func modelNotes(cells []runner.Cell) (texts []string) {
	for _, s := range catalog.All() {
		var models []*settings.Settings
		for _, c := range cells {
			if c.System == s.Name && catalog.IsModel(c.System, c.Mode) {
				models = append(models, &c.Spec.Settings)
			}
		}
		if models != nil {
			texts = append(texts, catalog.ModelNote(s.Name)+settings.CoresNote(s.Name, "simulated server", models...))
		}
	}
	return texts
}
