package warning

import (
	"fmt"
	"slices"
	"strings"

	"raftzab/internal/column/loss"
	"raftzab/internal/results"
	"raftzab/internal/text/prose"
)

// Violated is the name of the warning about a safety violation, which precedes all others.
const Violated = "violated"

var violated = &kind{
	name:    Violated,
	when:    "A trial violated a [safety invariant](invariants.md).",
	columns: allColumns,
	class:   where(func(c *cell) bool { return c.trials.IsViolated() }),
	count:   func(c *cell) int { return c.trials.ViolatedTrials() },
	counted: func(g groups, n int) string {
		count := prose.Counted(n, "trial")
		if slices.ContainsFunc(g.all(), func(c *cell) bool { return !c.hasRow(isViolated) }) { // run.json has only examples
			count = "at least " + count
		}
		return fmt.Sprintf("Safety was violated in %s of %s", count, g.names(g[0].class))
	},
	remedy: "Read the proofs in run.json before you use these numbers",
}

func isViolated(t *results.Trial) bool { return t.Outcome == results.Violated }

// AddViolations records the violations of all cells. A violation can end a trial before it has any number to show.
func (s *Sheet) AddViolations() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, c := range s.finder.cells {
		if c.trials.IsViolated() {
			s.addViolation(c)
		}
	}
}

func (s *Sheet) addViolation(c *cell) {
	s.shown[c] = true
	s.record(violated, c, true, []string{"outcome"})
}

// Violations returns the one warning about the violations in the Finder's cells, if there are any.
func (f *Finder) Violations() []Warning {
	s := f.Sheet()
	for _, c := range f.cells {
		s.shown[c] = true // so that the warning says which cells it concerns
	}
	s.AddViolations()
	return s.Warnings()
}

func lostAtStop(c *cell) bool {
	return slices.ContainsFunc(c.violations, func(v results.Breach) bool { return strings.HasSuffix(v.What, loss.AtStop) })
}
