package describe

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftzab/internal/lists"
	"raftzab/internal/settings"
	"raftzab/internal/text/prose"
)

// A dimension is "system", "mode", "case" or a swept key.

var modes = map[string]string{"sim": "simulated", "live": "live", "conversation": "scripted"}

func (c *cell) coordinate(dimension string) string {
	switch dimension {
	case "system":
		if c.Own != nil { // titles need not be unique
			return c.System
		}
		if c.System == c.Protocol() { // the bare name would also mean the protocol
			return "our " + c.Title()
		}
		return c.Title()
	case "mode":
		return cmp.Or(modes[c.Mode], c.Mode)
	case "case":
		return c.Case
	}
	if c.sweepsAllPartitions(dimension) {
		return "all"
	}
	return c.swept(dimension)
}

func (c *cell) sweepsAllPartitions(key string) bool {
	return strings.HasSuffix(key, ".groups") && c.written["sweep."+key] == "all" && c.written["run.sweep."+key] == nil
}

func (c *cell) position(dimensions []string) (text string) {
	for _, d := range dimensions {
		text += c.coordinate(d) + "\x00"
	}
	return text
}

func (s *Setup) sweptKeys() (keys []string) {
	for _, c := range s.cells {
		for _, x := range c.Swept {
			keys = lists.AppendNew(keys, x.Key)
		}
	}
	return keys
}

func (s *Setup) dimensions() []string {
	return append([]string{"system", "mode", "case"}, s.sweptKeys()...)
}

func coordinates(cells []*cell, dimension string) []string {
	return lists.Distinct(cells, func(c *cell) string { return c.coordinate(dimension) })
}

// sweptValues lists the values of a swept key in some cells.
func sweptValues(cells []*cell, key, conjunction string) string {
	values := distinct(cells, func(c *cell) string { return c.swept(key) })
	if len(values) >= mostValues && slices.ContainsFunc(cells, func(c *cell) bool { return c.sweepsAllPartitions(key) }) {
		return fmt.Sprintf("all %d partial partitions", len(values))
	}
	values = distinct(values, func(value string) string { return format(key, value) })
	if strings.Contains(strings.Join(values, ""), " and ") {
		return strings.Join(values, " / ")
	}
	return list(values, conjunction)
}

// A variant is a text, and the cells for which it holds. The scope is "" if it holds for all.
type variant struct{ text, scope string }

// variants groups cells by a text, and names each group with as few dimensions as tell the groups apart.
func (s *Setup) variants(cells []*cell, textOf func(*cell) string) (all []variant) {
	texts, groups := lists.GroupBy(cells, textOf)
	if len(texts) == 1 {
		return []variant{{text: texts[0]}}
	}
	needed := s.dimensions()
	if separates([]string{"mode"}, groups) {
		needed = []string{"mode"}
	}
	for i := len(needed) - 1; i >= 0; i-- {
		if fewer := slices.Delete(slices.Clone(needed), i, i+1); separates(fewer, groups) {
			needed = fewer
		}
	}
	for _, text := range texts {
		scopes := distinct(boxes(groups[text], needed), func(box []*cell) string { return scopeOf(box, cells, needed) })
		all = append(all, variant{text, cmp.Or(strings.Join(scopes, "; "), "elsewhere")})
	}
	return all
}

func separates(dimensions []string, groups map[string][]*cell) bool {
	seen := map[string]string{}
	for text, cells := range groups {
		for _, c := range cells {
			at := c.position(dimensions)
			if other, ok := seen[at]; ok && other != text {
				return false
			}
			seen[at] = text
		}
	}
	return true
}

// boxes divides cells into groups that each contain all combinations of their coordinates.
func boxes(cells []*cell, dimensions []string) (all [][]*cell) {
	for _, c := range cells {
		all = append(all, []*cell{c})
	}
	for _, along := range slices.Backward(dimensions) {
		sides, groups := lists.GroupBy(all, func(box []*cell) (side string) {
			for _, d := range dimensions {
				if d != along {
					side += fmt.Sprintf("%q", slices.Sorted(slices.Values(coordinates(box, d))))
				}
			}
			return side
		})
		all = nil
		for _, side := range sides {
			all = append(all, slices.Concat(groups[side]...))
		}
	}
	return all
}

// scopeOf names the coordinates of a box in those dimensions in which it does not span all cells.
func scopeOf(box, all []*cell, dimensions []string) string {
	var parts []string
	for _, d := range dimensions {
		coordinate := func(c *cell) string { return c.coordinate(d) }
		switch values := distinct(box, coordinate); {
		case len(values) == len(distinct(all, coordinate)):
		case len(values) == 0:
			parts = append(parts, d+" not varied")
		case d == "system", d == "mode":
			parts = append(parts, list(values, "and"))
		case d == "case" && len(values) == 1:
			parts = append(parts, "case "+values[0])
		case d == "case":
			parts = append(parts, "cases "+list(values, "and"))
		case slices.Contains(coordinates(box, d), ""):
			parts = append(parts, d+" = "+sweptValues(box, d, "or")+" or not varied")
		default:
			parts = append(parts, d+" = "+sweptValues(box, d, "or"))
		}
	}
	return strings.Join(parts, ", ")
}

// bySystem words a key with the values that each system has in some cells, as in "timeout 1-2 s (Raft) and 1.5 s (Zab)". The
// text of a cell is "" if it has no value. Systems need no names if all have the same values.
func (s *Setup) bySystem(key string, cells []*cell, textOf func(*cell) string) string {
	having := slices.DeleteFunc(slices.Clone(cells), func(c *cell) bool { return textOf(c) == "" })
	if len(having) == 0 {
		return ""
	}
	titles, cellsOf := lists.GroupBy(having, (*cell).Title)
	values, systems := lists.GroupBy(titles, func(title string) string { return span(distinct(cellsOf[title], textOf)) })
	others, mode := s.cells, ""
	isOtherMode := func(c *cell) bool { return c.Mode != having[0].Mode }
	isTwin := func(c *cell) bool { return isOtherMode(c) && cellsOf[c.Title()] != nil }
	if !slices.ContainsFunc(having, isOtherMode) && slices.ContainsFunc(others, isTwin) {
		others, mode = slices.DeleteFunc(slices.Clone(others), isOtherMode), onlyInMode[having[0].Mode]
	}
	text, named := settings.WordsOf(key).With(values[0]), "("+strings.Join(titles, ", ")+")"
	if len(values) > 1 {
		text = settings.WordsOf(key).With(prose.List(distinct(values, func(value string) string {
			return value + " (" + strings.Join(systems[value], ", ") + ")"
		})))
	}
	if len(values) > 1 || len(titles) == len(distinct(others, (*cell).Title)) {
		named = ""
	}
	if slices.ContainsFunc(others, func(c *cell) bool { return cellsOf[c.Title()] != nil && c.applies(key) && textOf(c) == "" }) {
		text += " " + inSomeCells
	}
	return join(" ", text, mode, named)
}

var onlyInMode = map[string]string{"sim": "in simulation", "live": "on real servers"}

const inSomeCells = "in some cells"
