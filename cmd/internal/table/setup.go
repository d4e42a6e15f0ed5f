package table

import (
	"slices"
	"strings"

	"raftzab/bench/run"
	"raftzab/experiments/runner"
	"raftzab/internal/text/terminal"
)

// setupLines states the conditions of all cells, as far as they fit into two lines.
func (s *summary) setupLines() (lines []string) {
	const most = 2
	var cells []run.Cell
	for _, c := range s.Cells {
		cells = append(cells, *c.Spec)
	}
	clauses := runner.Describe(s.Scenario, cells).Heading(s.Warnings.Hosts())
	for n := len(clauses); n > 0; n-- {
		kept := slices.Clone(clauses[:n])
		if n < len(clauses) {
			kept = append(kept, "more in raftzab check")
		}
		lines = fill(kept)
		if len(lines) > most || terminal.Widest(lines) > terminal.Width {
			lines = terminal.Wrap("", "", strings.Join(kept, "; "), terminal.Width)
		}
		if len(lines) <= most {
			break
		}
	}
	return lines
}

// fill joins clauses, and breaks lines only between them.
func fill(clauses []string) []string {
	lines := []string{clauses[0]}
	for _, clause := range clauses[1:] {
		last := &lines[len(lines)-1]
		if longer := *last + "; " + clause; terminal.Widest([]string{longer}) <= terminal.Width {
			*last = longer
		} else {
			lines = append(lines, clause)
		}
	}
	return lines
}
