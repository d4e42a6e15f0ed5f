package figure

import (
	"slices"

	"raftzab/analysis"
	"raftzab/analysis/difference"
	"raftzab/analysis/expression"
	"raftzab/analysis/verdict"
	"raftzab/internal/lists"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/text/prose"
)

// This file applies package difference to heat maps, so that they show no difference that the terminal denies.

// comparedIn returns the two sides of a measure that compares one statistic, or nil.
func comparedIn(m *verdict.Measure) []verdict.Operand {
	o := m.Operands()
	second := slices.IndexFunc(o, func(x verdict.Operand) bool { return x.Text != o[0].Text })
	isThird := func(x verdict.Operand) bool { return x.Text != o[0].Text && x.Text != o[second].Text }
	if second < 0 || slices.ContainsFunc(o, isThird) || o[0].Statistic != o[second].Statistic || neutralOf(m) == nil {
		return nil
	}
	return []verdict.Operand{o[0], o[second]}
}

// compareSides compares the two sides of a point, and notes the facts that can make their difference mislead.
func (m *measurer) compareSides(point *Point, p placement) {
	operands := comparedIn(m.numbers[0].Measure)
	var sides []difference.Side
	var facts []string
	for _, o := range operands {
		cells := m.s.cellsOf(o, *p.series)
		x, err := m.s.compile(o.Text)
		if cells == nil || err != nil {
			return
		}
		series := withoutFixed(*p.series, o)
		v, err := x.Value(m.s.rows, &series, 0)
		if err != nil {
			return
		}
		side := difference.Side{Value: v, Cell: analysis.ID(*cells[0]), Settings: settings.Of(m.s.cells[cells[0]].Settings)}
		sides = append(sides, side)
		for _, doubt := range side.Doubts(expression.Parse(o.Statistic), m.s.trials[cells[0]].Rows) {
			if doubt.Detail != "" { // It is a finding in the trials of this side.
				doubt.Reason += " (" + m.s.operandName(m.f, o, m.numbers[0].comparison.keys) + ")"
			}
			facts = append(facts, doubt.Reason)
		}
	}
	if sides == nil {
		return
	}
	r := difference.Compare(expression.Parse(operands[0].Statistic), sides[0], sides[1])
	point.Tied = r.NearlyEqual || r.Finding == difference.None || r.Finding == difference.NotCompared
	if keys := difference.OtherConditions(sides[0], sides[1]); keys != nil {
		facts = append(facts, "the compared cells differ in "+prose.List(keys))
	}
	for _, fact := range facts {
		m.facts = lists.AppendNew(m.facts, fact)
	}
}

// withoutFixed returns a series without the settings that an operand names itself.
func withoutFixed(series verdict.Series, o verdict.Operand) verdict.Series {
	series.Settings = slices.DeleteFunc(slices.Clone(series.Settings), func(x results.Setting) bool { return o.Fixed[x.Key] != "" })
	return series
}

// cellsOf returns the cells that an operand reads in the place of a series.
func (s *Source) cellsOf(o verdict.Operand, series verdict.Series) (cells []*verdict.Cell) {
	series = withoutFixed(series, o)
	for i := range s.scope.Cells {
		c := &s.scope.Cells[i]
		differs := func(x results.Setting) bool {
			return !slices.Contains([]string{"", x.Value}, dimensionValue(c, x.Key))
		}
		isSystem := o.Fixed["system"] != "" || c.System == series.System
		if isSystem && reads(o, c) && !slices.ContainsFunc(series.Settings, differs) && series.Where(c) {
			cells = append(cells, c)
		}
	}
	return cells
}
