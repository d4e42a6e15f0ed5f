package describe

import (
	"fmt"
	"slices"
	"strings"

	"raftzab/internal/lists"
	"raftzab/internal/settings"
)

// A Note is a row of notes.csv.
type Note struct{ Topic, Of, Text string }

// Notes lists the value of every key, including defaults, followed by the design and the faults in words.
func (s *Setup) Notes() (all []Note) {
	for _, key := range slices.Sorted(slices.Values(s.keys())) {
		// Zeros are grouped by themselves, so that they do not change the column "of" of the rows that scripts already read.
		users := slices.DeleteFunc(slices.Clone(s.cells), func(c *cell) bool { return !c.Uses(key) })
		all = append(all, notesOf(key, users, false)...)
		all = append(all, notesOf(key, s.cellsWith(key), true)...)
	}
	for _, row := range slices.Concat(s.design(), s.rowsOf("faults", s.exactFaults), s.linkFaultRows()) {
		all = append(all, Note{"design", row.What, row.Is})
	}
	return all
}

// groupings name the cells of a note, from coarse to fine.
var groupings = []func(*cell) string{
	func(*cell) string { return "all" },
	func(c *cell) string { return c.System },
	func(c *cell) string { return c.Case },
	func(c *cell) string { return join(" ", c.Case, c.System, c.Mode) },
	(*cell).point,
	func(c *cell) string { return join(" ", c.System, c.point()) },
	func(c *cell) string { return join(" ", c.Case, c.System, c.Mode, c.point()) },
}

func (c *cell) point() (text string) {
	for _, x := range c.Swept {
		if x.Value != "" {
			text = join(" ", text, x.Key+"="+x.Value)
		}
	}
	return text
}

// notesOf returns the zero or non-zero values of a key, in the first grouping whose groups each have one value.
func notesOf(key string, cells []*cell, zeros bool) (all []Note) {
	lines := map[*cell]string{}
	for _, c := range cells {
		name, value := key, fmt.Sprint(c.values[key])
		if parameter, ok := strings.CutPrefix(key, "params."); ok { // a scenario has these in a section named after the system
			name = c.System + "." + parameter
		}
		if c.values[key] != nil && settings.IsZero(value) == zeros && !c.followsSweep(key) {
			lines[c] = name + " = " + value
		}
	}
	for _, groupOf := range groupings {
		names, groups := lists.GroupBy(cells, groupOf)
		if slices.ContainsFunc(cells, func(c *cell) bool { return lines[c] != lines[groups[groupOf(c)][0]] }) {
			continue
		}
		for _, name := range names {
			if line := lines[groups[name][0]]; line != "" {
				all = append(all, Note{"setting", name, line})
			}
		}
		break
	}
	return all
}
