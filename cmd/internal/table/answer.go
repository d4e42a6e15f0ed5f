package table

import (
	"slices"
	"strings"

	"raftzab/experiments/runner"
	"raftzab/experiments/scenario"
	"raftzab/internal/text/escape"
	"raftzab/internal/text/terminal"
	"raftzab/plots/question"
)

// questionOf returns nil if the results have no rows, or neither a sweep nor a goal.
func questionOf(m *runner.Measurement) *question.Question {
	if m.Data == nil || m.Scenario.SweptKeys == nil && m.Scenario.Goal == "" {
		return nil
	}
	rows := *m.Data
	if m.Scenario.Goal != "" || m.Scenario.HasRanges { // other answers repeat numbers of the table
		rows.Warnings = m.Warnings
	}
	return question.Of(scenario.Source(m.Scenario).WithRows(&rows))
}

// addAnswer asks a list about the main quantities of the table. A plan has fixed those of a range.
func (s *summary) addAnswer(q *question.Question) {
	if q == nil {
		return
	}
	if q.Ranges == nil {
		var main []string
		for i, x := range s.quantities {
			if i == 0 || x.rank <= asked {
				main = append(main, x.expression)
			}
		}
		q.Ask(main[:min(len(main), mostEssential+1)]...)
	} else {
		s.leadWith(q.Decisive())
	}
	s.answer = q.Answer(s.Verbose)
	for i, c := range s.Cells {
		isSame := func(p question.Point) bool { return p.Key() == c.Key() }
		s.staysShown[i] = s.staysShown[i] || slices.ContainsFunc(s.answer.Cells, isSame)
	}
}

// leadWith puts the quantities of the answer first.
func (s *summary) leadWith(statistics []string) {
	for _, text := range slices.Backward(statistics) {
		x := newMeasure(text) // its rank is essential
		s.add(x)
		if i := slices.IndexFunc(s.quantities, func(q *quantity) bool { return q.expression == x.expression }); i > 0 {
			s.quantities = slices.Concat(s.quantities[i:i+1], s.quantities[:i], s.quantities[i+1:])
		}
	}
}

// Answer returns the lines of the answer alone, if a scenario has a range or a goal.
func Answer(m *runner.Measurement) []string {
	if q := questionOf(m); q != nil && (q.Ranges != nil || q.Goal != nil) {
		return linesOf(q.Answer(false).Above)
	}
	return nil
}

// linesOf ends with an empty line, unless there are no blocks.
func linesOf(blocks []question.Block) (lines []string) {
	for i, b := range blocks {
		lines = append(lines, wrap(escape.Line(b.Sentence))...)
		var columns []box
		for _, c := range b.Table {
			texts := []string{escape.Line(c.Header)}
			for _, text := range c.Texts {
				texts = append(texts, escape.Line(text))
			}
			columns = append(columns, texts)
		}
		for _, line := range beside(3, columns...) {
			lines = append(lines, strings.TrimRight("  "+line, " "))
		}
		for _, note := range b.Notes {
			lines = append(lines, terminal.Wrap("  ", "    ", escape.Line(note), terminal.Width)...)
		}
		if b.Table != nil || i == len(blocks)-1 {
			lines = append(lines, "")
		}
	}
	return lines
}
