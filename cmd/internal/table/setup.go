package table

import (
	"raftzab/bench/run"
	"raftzab/experiments/runner"
	"raftzab/internal/text/escape"
	"raftzab/internal/text/terminal"
)

// setupLines states the conditions of all cells. Only a clause that is longer than a line is broken.
func (s *summary) setupLines() (lines []string) {
	var cells []run.Cell
	for _, c := range s.Cells {
		cells = append(cells, *c.Spec)
	}
	for _, clause := range runner.Describe(s.Scenario, cells).Heading(s.Warnings.Hosts()) {
		clause = escape.Line(clause) // it can have the user's texts, such as the name of a file
		if last := len(lines) - 1; last >= 0 && terminal.Widest([]string{lines[last] + "; " + clause}) <= terminal.Width {
			lines[last] += "; " + clause
		} else {
			lines = append(lines, wrap(clause)...)
		}
	}
	return lines
}
