package figure

import (
	"slices"

	"raftzab/bench/verdict"
	"raftzab/internal/analysis"
	"raftzab/internal/analysis/difference"
	"raftzab/internal/analysis/expression"
	"raftzab/internal/settings"
	"raftzab/results"
)

// This file applies package difference to heat maps, so that they show no difference that the terminal denies.

// rivalsOf returns the two sides of a measure that compares one statistic, or nil.
func rivalsOf(m *verdict.Measure) []verdict.Operand {
	o := m.Operands()
	second := slices.IndexFunc(o, func(x verdict.Operand) bool { return x.Text != o[0].Text })
	isThird := func(x verdict.Operand) bool { return x.Text != o[0].Text && x.Text != o[second].Text }
	if second < 0 || slices.ContainsFunc(o, isThird) || o[0].Statistic != o[second].Statistic || neutralOf(m) == nil {
		return nil
	}
	return []verdict.Operand{o[0], o[second]}
}

// judge compares the two sides of a point.
func (m *measurer) judge(point *Point, p placement) {
	rivals := rivalsOf(m.numbers[0].Measure)
	if rivals == nil {
		return
	}
	a, okA := m.s.sideOf(rivals[0], *p.series)
	b, okB := m.s.sideOf(rivals[1], *p.series)
	if !okA || !okB {
		return
	}
	measure := expression.Parse(rivals[0].Statistic)
	r := difference.Compare(measure, a, b)
	point.Tied = r.NearlyEqual || r.Finding == difference.None || r.Finding == difference.NotCompared
}

// sideOf evaluates one operand in the place of a series.
func (s *Source) sideOf(o verdict.Operand, series verdict.Series) (difference.Side, bool) {
	series.Settings = slices.DeleteFunc(slices.Clone(series.Settings), func(x results.Setting) bool { return o.Fixed[x.Key] != "" })
	i := slices.IndexFunc(s.scope.Cells, func(c verdict.Cell) bool {
		differs := func(x results.Setting) bool {
			return !slices.Contains([]string{"", x.Value}, dimensionValue(&c, x.Key))
		}
		isSystem := o.Fixed["system"] != "" || c.System == series.System
		return isSystem && reads(o, &c) && series.Where(&c) && !slices.ContainsFunc(series.Settings, differs)
	})
	measure, err := s.compile(o.Text)
	if i < 0 || err != nil {
		return difference.Side{}, false
	}
	v, err := measure.Value(s.rows, &series, 0)
	cell := &s.scope.Cells[i]
	return difference.Side{Value: v, Cell: analysis.ID(*cell), Settings: settings.Of(s.cells[cell].Settings)}, err == nil
}

// nameWinners words the ends of the colour scale. One legend serves all cells, so each difference must be a fair win.
func (m *measurer) nameWinners(panels []Panel) {
	if m.f.Mark != Heatmap {
		return
	}
	for i := range panels {
		panels[i].Winners = m.s.winnersOf(m.f, m.numbers[0].Measure, false)
	}
}
