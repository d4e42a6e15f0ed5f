package table

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	"raftzab/analysis/verdict"
	"raftzab/experiments/runner"
	"raftzab/experiments/scenario"
	"raftzab/internal/results"
	"raftzab/plots/figure"
	"raftzab/plots/question"
)

// Options are the options of [PrintSummary].
type Options struct {
	Verbose bool // print all measures and rows, with whole intervals, expressions and descriptions
	BuiltIn bool // the scenario is ours, so its reader needs no advice on writing it
}

// PrintSummary prints the results table of a scenario. It adds the printed numbers to m.Warnings, and returns the names of the
// warnings whose signs it has printed.
func PrintSummary(out io.Writer, m *runner.Measurement, o Options) (signed []string) {
	printHeading(out, m.Scenario)
	defer printSkipped(out, m.Scenario.Skipped())
	if len(m.Cells) == 0 {
		return nil
	}
	s := newSummary(newEstimator(m), o)
	q := questionOf(m)
	if q != nil && len(q.Ranges) > 1 && !o.Verbose { // these cells form no grid
		lines := slices.Concat(linesOf(q.Answer(false).Above), s.setupLines(), []string{q.Sizes() + "; --verbose shows them"})
		fmt.Fprintln(out, strings.Join(lines, "\n"))
		return nil
	}
	s.chooseQuantities()
	s.addAnswer(q)
	p := s.print(out)
	p.recordWarnings()
	return p.signed
}

// A summary has all that the table can show.
type summary struct {
	Options
	*estimator
	file       figure.File
	dimensions []*dimension
	grids      []*grid
	quantities []*quantity
	unseen     []results.Column // usual events that no trial has
	surplus    []results.Column // usual quantities beyond mostUsual
	stated     []int            // by cell: the number of trials that the title states
	answer     question.Answer
	staysShown []bool               // by cell: a long table keeps its row
	affectedBy map[string][]reading // by column; see affected

	// These notes are the same on every page.
	counts                          []*note
	setup, conditions, explanations []string
}

func newSummary(e *estimator, o Options) *summary {
	s := &summary{Options: o, estimator: e, affectedBy: map[string][]reading{}}
	s.file, _ = figure.Read(string(scenario.Effective(e.Scenario))) // the scenario has been checked
	s.dimensions = dimensionsOf(e.Cells, s.file.Cases)
	s.grids = gridsOf(e.Cells, s.dimensions)
	for _, c := range e.Cells {
		s.staysShown = append(s.staysShown, isStuck(c))
	}
	return s
}

func (s *summary) print(out io.Writer) *page {
	s.countTrials()
	s.mergeEqualQuantities()
	s.addGuarantees()
	s.addTimeouts()
	s.setup, s.counts, s.conditions = s.setupLines(), s.countNotes(), s.conditionNotes()
	s.explanations = slices.Concat(s.throughputNotes(), s.quantityNotes(), modelNotes(s.Cells))
	p := s.fit()
	fmt.Fprintln(out, strings.Join(slices.Concat(linesOf(s.answer.Above), p.lines), "\n"))
	if s.answer.Below != nil {
		fmt.Fprintln(out, "\n"+strings.Join(linesOf(s.answer.Below), "\n"))
	}
	return p
}

// countTrials finds the n that the title states for each column: the most that one of its cells has.
func (s *summary) countTrials() {
	s.stated = make([]int, len(s.Cells))
	for _, g := range s.grids {
		for _, cells := range g.columns {
			n := 0
			for _, i := range cells {
				n = max(n, s.Cells[i].Counted())
				for _, q := range s.quantities {
					n = max(n, cmp.Or(q.readings[i].Value, new(verdict.Value)).N)
				}
			}
			for _, i := range cells {
				s.stated[i] = n
			}
		}
	}
}

// mergeEqualQuantities joins the headings of times that are the same in all cells, as failover time and the longest stall are after
// a crash. It also tells apart different quantities that have one heading.
func (s *summary) mergeEqualQuantities() {
	if s.Verbose {
		for _, q := range s.quantities {
			if !hasNames(q.column()) {
				q.heading, q.inPercent = q.expression, false
			}
		}
		return
	}
	var all []*quantity
	for _, q := range s.quantities {
		if i := slices.IndexFunc(all, q.repeats); i >= 0 {
			all[i].heading += " = " + q.heading
			continue
		}
		if slices.ContainsFunc(all, func(o *quantity) bool { return slices.Contains(strings.Split(o.heading, " = "), q.heading) }) {
			q.heading += ", " + q.column()
		}
		all = append(all, q)
	}
	s.quantities = all
}

// repeats reports whether two times are equal wherever one has a value, and are not merely all 0.
func (q *quantity) repeats(o *quantity) (isPositive bool) {
	if q.tree().Unit() != "ms" || o.tree().Unit() != "ms" || q.tree().Function() != o.tree().Function() {
		return false
	}
	for i, a := range q.readings {
		b := o.readings[i]
		if (a.Value == nil) != (b.Value == nil) || a.Value != nil && (math.IsInf(a.X, 0) || a.X != b.X || a.N != b.N) {
			return false
		}
		isPositive = isPositive || a.Value != nil && a.X > 0
	}
	return isPositive
}
