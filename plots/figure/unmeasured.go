package figure

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"raftzab/analysis"
	"raftzab/analysis/expression"
	"raftzab/analysis/verdict"
	"raftzab/internal/catalog"
	"raftzab/internal/catalog/declared"
	"raftzab/internal/column"
	"raftzab/internal/lists"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// Unmeasured names the columns of a figure that some of its systems cannot have in their mode. It reads no trials.
func (s *Source) Unmeasured(f *Figure) (problems []Problem) {
	s.eachExpression(f, func(key, text string, cells []*verdict.Cell) {
		for _, why := range s.unmeasured(s.operandsOf(text), cells) {
			problems = append(problems, Problem{key, why})
		}
	})
	return problems
}

// eachExpression visits what a figure measures, with the cells in which it does so.
func (s *Source) eachExpression(f *Figure, visit func(key, text string, cells []*verdict.Cell)) {
	for _, group := range f.groups() {
		l, err := s.layoutOf(f, group)
		if err != nil {
			return
		}
		for _, i := range group {
			visit(f.keyOf(i), f.Expressions()[i], l.cells)
		}
		if f.measuresX() {
			visit("x", f.X, l.cells)
		}
	}
}

// UnmeasuredInRule is like Unmeasured, for an expression of a rule.
func (s *Source) UnmeasuredInRule(text string) []string {
	cells := cellsIn(s.scope)
	isLacking := func(name string) bool {
		return slices.ContainsFunc(cells, func(c *verdict.Cell) bool { return s.whyUnmeasured(c, name) != "" })
	}
	if !slices.ContainsFunc(columnsIn(text), isLacking) { // most rules need not be compiled again
		return nil
	}
	alternatives := s.operandsOf(strings.ReplaceAll(text, "||", "&&")) // an evaluation skips what follows ||
	return s.unmeasured(slices.Concat(s.operandsOf(text), alternatives), cells)
}

func columnsIn(text string) []string {
	return slices.DeleteFunc(expression.Parse(text).Columns(), func(name string) bool { return !results.ColumnOf(name).Numeric })
}

func (s *Source) unmeasured(operands []verdict.Operand, cells []*verdict.Cell) (sentences []string) {
	for _, o := range operands {
		for _, name := range columnsIn(o.Statistic) {
			var all gaps
			for _, c := range cells {
				if why := s.whyUnmeasured(c, name); why != "" && reads(o, c) && !s.isNamedAtColumns(c, name) {
					all.add(name, c.Mode+" "+c.System, errors.New(why))
				}
			}
			for _, text := range all.sentences() {
				sentences = lists.AppendNew(sentences, text)
			}
		}
	}
	return sentences
}

// missingCounter returns why the system of a placement cannot have a counter that a quantity needs, or nil.
func (m *measurer) missingCounter(x *quantity, p placement) error {
	for _, o := range m.s.operandsOf(x.text) {
		system := cmp.Or(o.Fixed["system"], p.system)
		mode := cmp.Or(o.Fixed["mode"], p.mode)
		i := slices.IndexFunc(m.s.scope.Cells, func(c verdict.Cell) bool { return c.System == system && c.Mode == mode })
		for _, name := range columnsIn(o.Statistic) {
			if i < 0 || results.ColumnOf(name).Group != "counters" {
				continue
			}
			if why := m.s.whyUnmeasured(&m.s.scope.Cells[i], name); why != "" {
				return errors.New(why)
			}
		}
	}
	return nil
}

// reads reports whether a cell has all values that an operand names.
func reads(o verdict.Operand, c *verdict.Cell) bool { return analysis.ID(*c).Has(o.Fixed) }

func (s *Source) whyUnmeasured(c *verdict.Cell, column string) string {
	return whyUnmeasuredIn(s.cells[c], column)
}

func whyUnmeasuredIn(c *results.Cell, column string) string {
	if results.ColumnOf(column).Group == "counters" {
		switch own := c.Own; {
		case own == nil || !slices.Contains(own.Counters, column):
			return "the system does not declare this counter"
		case c.Mode == "live":
			return "only simulated trials have counters"
		}
	}
	whole := results.ColumnOf(cmp.Or(results.ColumnOf(column).PartOf, column))
	isDeclared := !catalog.BuiltIn(c.System) && settings.Of(c.Settings).Declared != nil
	return whole.WhyNotIn(c.System, c.Mode == "live", isDeclared)
}

// isNamedAtColumns reports whether the scenario already has a warning at its key columns, if a cell lacks a column.
func (s *Source) isNamedAtColumns(c *verdict.Cell, column string) bool {
	x := settings.Of(s.cells[c].Settings)
	return slices.Contains(x.Columns, column) || (x.Declared != nil && results.ColumnOf(column).Group == "columns")
}

// namesUnmeasured reports whether an expression has a column of which the run has already said why it stays empty.
func (s *Source) namesUnmeasured(expression string) bool {
	return slices.ContainsFunc(columnsIn(expression), func(name string) bool {
		return slices.Contains(s.Data.Manifest.Unmeasured, name)
	})
}

// Void returns the columns of a figure that none of its cells can measure. It reads no trials.
func (s *Source) Void(f *Figure) (problems []Problem) {
	s.eachExpression(f, func(key, text string, cells []*verdict.Cell) {
		for _, why := range s.void(text, cells) {
			problems = append(problems, Problem{key, why})
		}
	})
	return problems
}

// VoidInRule is like Void, for an expression of a rule.
func (s *Source) VoidInRule(text string) []string { return s.void(text, cellsIn(s.scope)) }

func (s *Source) void(text string, cells []*verdict.Cell) (sentences []string) {
	for _, name := range expression.Parse(text).Columns() {
		var needs []*column.Need
		for _, c := range cells {
			x := settings.Of(s.cells[c].Settings)
			in := column.Cell{Settings: x, System: declared.FactsOf(c.System, x.Declared), Live: c.Mode == "live", Loopback: s.cells[c].OnLoopback()}
			needs = append(needs, results.ColumnOf(name).Lacking(&in))
		}
		if len(needs) > 0 && !slices.Contains(needs, nil) {
			sentences = append(sentences, "no cell measures "+name+": "+needs[0].Text())
		}
	}
	return sentences
}
