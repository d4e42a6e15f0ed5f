package cli

import (
	"slices"

	"raftzab/bench/run"
	"raftzab/internal/system/catalog"
	"raftzab/internal/text/terminal"
)

// cellColumns returns the columns that identify cells: the system, and each property that differs between
// cells. If the argument all is true, it also returns the other properties that have a value.
func cellColumns(cells []*run.Cell, all bool) (names []terminal.Column) {
	add := func(header string, value func(c *run.Cell) string) {
		name := terminal.Column{Header: header}
		for _, c := range cells {
			name.Texts = append(name.Texts, value(c))
		}
		differs := slices.ContainsFunc(name.Texts, func(text string) bool { return text != name.Texts[0] })
		if header == "system" || differs || all && !name.Empty() {
			names = append(names, name)
		}
	}
	add("system", func(c *run.Cell) string { return catalog.NameIn(c.System, string(c.Mode)) })
	add("mode", func(c *run.Cell) string { return string(c.Mode) })
	add("case", func(c *run.Cell) string { return c.Case })
	for i, swept := range cells[0].Swept {
		add(swept.Key, func(c *run.Cell) string { return c.Swept[i].Value })
	}
	return names
}
