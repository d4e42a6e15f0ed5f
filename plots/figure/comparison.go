package figure

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftzab/analysis/verdict"
	"raftzab/internal/catalog"
	"raftzab/internal/lists"
	"raftzab/internal/results"
)

// A comparison says which systems, modes, cases and swept values the expressions of a panel name. The figure must not show
// their numbers under any other name. For a dimension such as the system, there are three possibilities:
//
//	median(raft.elect_ms)                         one value: the other series are left out
//	median(raft.elect_ms) / median(zab.elect_ms)  several values: the expression spans the dimension, and is drawn once
//	median(elect_ms) / median(zab.elect_ms)       each series is compared with one value
type comparison struct {
	named    map[string][]string // for each dimension that all operands name, their distinct values
	keys     []string            // the dimensions in which the operands differ
	relative []string            // those of them that cannot be pooled
	formula  string              // the expression in names, as in "Raft / Zab", if it is alone and spans a dimension
	text     string              // the expression behind formula

	// A swept key can apply to only some of the compared systems. This has its values, which the others are drawn at too.
	swept map[string][]string
}

// operandsOf returns the operands of an expression. Figure.Check reports an invalid one.
func (s *Source) operandsOf(text string) []verdict.Operand {
	if m, err := s.compile(text); err == nil {
		return m.Operands()
	}
	return nil
}

// comparisonOf returns the comparison of some expressions of f.
func (s *Source) comparisonOf(f *Figure, group []int) comparison {
	var operands []verdict.Operand
	for _, i := range group {
		operands = append(operands, s.operandsOf(f.Expressions()[i])...)
	}
	if f.measuresX() {
		operands = append(operands, s.operandsOf(f.X)...)
	}
	c := s.compare(operands)
	c.relative = c.keys
	if f.Mark == Table { // each of its columns can compare another dimension, and pool the rest
		c.relative = nil
		for _, i := range group {
			own := s.compare(s.operandsOf(f.Expressions()[i]))
			c.relative = append(c.relative, slices.DeleteFunc(own.keys, own.spans)...)
		}
	}
	if len(group) == 1 && slices.ContainsFunc(c.keys, c.spans) {
		c.text = f.Expressions()[group[0]]
		c.formula = s.inNames(f, c.text, c.keys)
	}
	return c
}

func (s *Source) compare(operands []verdict.Operand) comparison {
	c := comparison{named: map[string][]string{}, swept: map[string][]string{}}
	for _, key := range s.dimensions() {
		var values []string
		for _, o := range operands {
			if s.applies(key, o.Fixed["system"]) && !slices.Contains(values, o.Fixed[key]) {
				values = append(values, o.Fixed[key])
			}
		}
		if len(values) > 1 {
			c.keys = append(c.keys, key)
		}
		if values != nil && !slices.Contains(values, "") {
			c.named[key] = values
		}
	}
	if !c.compares("system") {
		return c
	}
	modes := map[string][]string{} // the named systems in each mode
	for i := range s.scope.Cells {
		cell := &s.scope.Cells[i]
		system := dimensionValue(cell, "system")
		if !slices.ContainsFunc(operands, func(o verdict.Operand) bool { return o.Fixed["system"] == system }) {
			continue
		}
		modes[cell.Mode] = lists.AppendNew(modes[cell.Mode], system)
		for _, x := range cell.Swept {
			if x.Value != "" && c.shows(cell) {
				c.swept[x.Key] = lists.AppendNew(c.swept[x.Key], x.Value)
			}
		}
	}
	if n := len(c.named["system"]); c.spans("system") && len(modes["sim"]) < n && len(modes["live"]) < n { // No mode has all of them.
		c.named["mode"] = []string{"sim", "live"}
		c.keys = lists.AppendNew(c.keys, "mode")
	}
	return c
}

// dimensions returns the keys in which cells can differ.
func (s *Source) dimensions() []string {
	return append([]string{"system", "mode", "case"}, sweptKeys(s.scope)...)
}

// applies reports whether the cells of a system have values in a dimension. The empty name stands for any system.
func (s *Source) applies(key, system string) bool {
	return system == "" || key == "case" || slices.ContainsFunc(s.scope.Cells, func(c verdict.Cell) bool {
		return dimensionValue(&c, "system") == system && dimensionValue(&c, key) != ""
	})
}

// compares reports whether the operands differ in a dimension.
func (c comparison) compares(key string) bool { return slices.Contains(c.keys, key) }

// spans reports whether the operands name several values of a dimension, and none depends on the series.
func (c comparison) spans(key string) bool { return len(c.named[key]) > 1 }

// shows reports whether a cell has the values that all operands name.
func (c comparison) shows(cell *verdict.Cell) bool {
	for key, values := range c.named {
		value := dimensionValue(cell, key)
		if !slices.Contains(values, value) && (value != "" || !c.compares("system")) {
			return false
		}
	}
	return true
}

// inPlaceOf returns the cell other, with the values of the cell shown in all compared dimensions. The key where is tested on
// the result. So it can hide a baseline with which the other series are still compared.
func (c comparison) inPlaceOf(shown, other *verdict.Cell) *verdict.Cell {
	if c.keys == nil {
		return other
	}
	result := *other
	result.Swept = slices.Clone(other.Swept)
	if c.compares("system") {
		result.System = shown.System
	}
	if c.compares("mode") {
		result.Mode = shown.Mode
	}
	if c.compares("case") {
		result.Case = shown.Case
	}
	for i, x := range result.Swept {
		if c.compares(x.Key) || x.Value == "" {
			result.Swept[i] = results.Setting{Key: x.Key, Value: dimensionValue(shown, x.Key)}
		}
	}
	return &result
}

// inNames returns an expression in which each operand is replaced by its values in the given dimensions.
func (s *Source) inNames(f *Figure, text string, keys []string) string {
	m, err := s.compile(text)
	if err != nil {
		return text
	}
	var pairs []string
	for _, o := range m.Operands() {
		pairs = append(pairs, o.Text, s.operandName(f, o, keys))
	}
	return strings.NewReplacer(pairs...).Replace(m.Formula())
}

// operandName returns the labels of the values that an operand names in the given dimensions.
func (s *Source) operandName(f *Figure, o verdict.Operand, keys []string) string {
	var labels []string
	for _, key := range keys {
		if value := o.Fixed[key]; value != "" {
			labels = append(labels, f.labelOf(s.termOf(f, key, value)))
		}
	}
	if labels == nil && keys != nil {
		dimension := cmp.Or(map[string]string{"system": "system", "mode": "mode", "case": "case"}[keys[0]], "setting")
		return fmt.Sprintf(s.Words().Each, dimension)
	}
	if len(labels) > 1 {
		return labels[0] + " (" + strings.Join(labels[1:], ", ") + ")"
	}
	return strings.Join(labels, "")
}

// isOfOther reports whether an expression names one value of a shown dimension, and the placement has another.
func (p *placement) isOfOther(c comparison, l *layout) bool {
	own := append(slices.Clone(p.series.Settings), results.Setting{Key: "system", Value: catalog.NameIn(p.system, p.mode)})
	return slices.ContainsFunc(own, func(x results.Setting) bool {
		return len(c.named[x.Key]) == 1 && c.named[x.Key][0] != x.Value && !l.comparison.spans(x.Key)
	})
}
