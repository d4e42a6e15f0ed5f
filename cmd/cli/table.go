package cli

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"raftzab/bench/run"
)

// width is how many characters a line of a run's output has at most.
const width = 100

// A column of a table has one text for each row; an empty text means that there is no value.
type column struct {
	head    string
	texts   []string
	numbers map[string][]float64 // by system, if the texts are numbers of cells
}

func (c column) empty() bool {
	return !slices.ContainsFunc(c.texts, func(text string) bool { return text != "" })
}

// size is the width of a column with the space after it.
func (c column) size() int {
	size := utf8.RuneCountInString(c.head)
	for _, text := range c.texts {
		size = max(size, utf8.RuneCountInString(text))
	}
	return size + 2
}

func sizeOf(columns []column) (size int) {
	for _, c := range columns {
		if !c.empty() {
			size += c.size()
		}
	}
	return size
}

// cellNames returns the columns that tell cells apart: the system, and whatever is not the same in
// all cells. With all, it also returns the others.
func cellNames(cells []*run.Cell, all bool) (names []column) {
	add := func(head string, of func(c *run.Cell) string) {
		name := column{head: head}
		for _, c := range cells {
			name.texts = append(name.texts, of(c))
		}
		differs := slices.ContainsFunc(name.texts, func(text string) bool { return text != name.texts[0] })
		if head == "system" || differs || all && !name.empty() {
			names = append(names, name)
		}
	}
	add("system", func(c *run.Cell) string { return c.System })
	add("mode", func(c *run.Cell) string { return string(c.Mode) })
	add("case", func(c *run.Cell) string { return c.Case })
	for i, swept := range cells[0].Swept {
		add(swept.Key, func(c *run.Cell) string { return c.Swept[i].Value })
	}
	return names
}

// printTable writes the names of the rows and as many columns of data as fit, the first ones first.
// With all, the other columns follow in further tables.
func printTable(out io.Writer, names, data []column, all bool) {
	data = slices.DeleteFunc(slices.Clone(data), column.empty)
	for len(data) > 0 {
		shown, rest, room := slices.Clone(names), []column(nil), width+2-sizeOf(names)
		for _, c := range data {
			if size := c.size(); size <= room {
				shown, room = append(shown, c), room-size
			} else {
				rest = append(rest, c)
			}
		}
		if len(rest) == len(data) { // each of them is too wide
			shown, rest = append(shown, data[0]), data[1:]
		}
		lines := make([]string, 1+len(data[0].texts))
		for _, c := range shown {
			size := c.size()
			for i, text := range append([]string{c.head}, c.texts...) {
				lines[i] += fmt.Sprintf("%-*s", size, cmp.Or(text, "-"))
			}
		}
		for _, line := range lines {
			fmt.Fprintln(out, strings.TrimRight(line, " "))
		}
		if data = rest; !all {
			return
		}
		fmt.Fprintln(out)
	}
}

// printWrapped writes a text in lines that fit.
func printWrapped(out io.Writer, text string) {
	line := ""
	for i, word := range strings.Fields(text) {
		switch {
		case i == 0:
			line = word
		case utf8.RuneCountInString(line+" "+word) > width:
			fmt.Fprintln(out, line)
			line = "  " + word
		default:
			line += " " + word
		}
	}
	fmt.Fprintln(out, line)
}
