package cli

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"raftzab/bench/run"
	"raftzab/internal/catalog"
)

// lineWidth is the maximum number of characters in a line of a run's output.
const lineWidth = 100

// A column is a table column with one text per row. An empty text means that there is no value.
type column struct {
	header   string
	texts    []string
	numbers  map[string][]float64 // values by system; set only for columns of measures
	required bool                 // the column is printed even if it needs a further table
}

func (c column) empty() bool {
	return !slices.ContainsFunc(c.texts, func(text string) bool { return text != "" })
}

// width returns the width of a column, including the two spaces after it.
func (c column) width() int {
	size := utf8.RuneCountInString(c.header)
	for _, text := range c.texts {
		size = max(size, utf8.RuneCountInString(text))
	}
	return size + 2
}

func tableWidth(columns []column) (size int) {
	for _, c := range columns {
		if !c.empty() {
			size += c.width()
		}
	}
	return size
}

// cellColumns returns the columns that identify cells: the system, and each property that differs between
// cells. If the argument all is true, it also returns the other properties that have a value.
func cellColumns(cells []*run.Cell, all bool) (names []column) {
	add := func(header string, value func(c *run.Cell) string) {
		name := column{header: header}
		for _, c := range cells {
			name.texts = append(name.texts, value(c))
		}
		differs := slices.ContainsFunc(name.texts, func(text string) bool { return text != name.texts[0] })
		if header == "system" || differs || all && !name.empty() {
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

// printTable prints the name columns and as many data columns as fit in a line. Earlier data columns have
// priority. Required columns that remain follow in further tables. If the argument all is true, all remaining
// columns do.
func printTable(out io.Writer, names, data []column, all bool) {
	data = slices.DeleteFunc(slices.Clone(data), column.empty)
	for len(data) > 0 {
		shown, rest, free := slices.Clone(names), []column(nil), lineWidth+2-tableWidth(names)
		for _, c := range data {
			if size := c.width(); size <= free {
				shown, free = append(shown, c), free-size
			} else {
				rest = append(rest, c)
			}
		}
		if len(rest) == len(data) { // no column fits, so print the first one anyway
			shown, rest = append(shown, data[0]), data[1:]
		}
		lines := make([]string, 1+len(data[0].texts))
		for _, c := range shown {
			size := c.width()
			for i, text := range append([]string{c.header}, c.texts...) {
				lines[i] += fmt.Sprintf("%-*s", size, cmp.Or(text, "-"))
			}
		}
		for _, line := range lines {
			fmt.Fprintln(out, strings.TrimRight(line, " "))
		}
		data = rest
		if !all {
			data = slices.DeleteFunc(data, func(c column) bool { return !c.required })
		}
		if !all && len(data) == 0 {
			return
		}
		fmt.Fprintln(out)
	}
}

// printWrapped prints a text, wrapped at lineWidth.
func printWrapped(out io.Writer, text string) { printIndented(out, "", "  ", text) }

// printHanging prints a label and a text. Further lines of the text begin below its first word.
func printHanging(out io.Writer, label, text string) {
	printIndented(out, label, strings.Repeat(" ", utf8.RuneCountInString(label)), text)
}

// printIndented prints a text, wrapped at lineWidth. The first line begins with line, and the others with indent.
func printIndented(out io.Writer, line, indent, text string) {
	for i, word := range strings.Fields(text) {
		switch {
		case i == 0:
			line += word
		case utf8.RuneCountInString(line+" "+word) > lineWidth:
			fmt.Fprintln(out, line)
			line = indent + word
		default:
			line += " " + word
		}
	}
	fmt.Fprintln(out, strings.TrimRight(line, " "))
}
