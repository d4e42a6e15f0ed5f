package cli

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"raftzab/bench/run"
	"raftzab/internal/system/catalog"
)

// lineWidth is the maximum number of characters in a line of a run's output.
const lineWidth = 100

// A column is a table column with one text per row. An empty text means that there is no value.
type column struct {
	header     string
	texts      []string
	expression string // set only for columns of measures
	required   bool   // the column is printed even if it needs a further table
	attached   bool   // the column stays beside the previous one
}

func (c column) empty() bool {
	return !slices.ContainsFunc(c.texts, func(text string) bool { return text != "" })
}

// headerLines wraps the header into at most three lines, if it is wider than the texts. An expression stays whole.
func (c column) headerLines() []string {
	const narrowest, maxLines = 18, 3
	if c.header == c.expression {
		return []string{c.header}
	}
	for width := max(narrowest, widest(c.texts)); ; width++ {
		if lines := wrap("", "", c.header, width); len(lines) <= maxLines {
			return lines
		}
	}
}

// width returns the width of a column, including the two spaces after it.
func (c column) width() int { return max(widest(c.headerLines()), widest(c.texts)) + 2 }

func widest(texts []string) (size int) {
	for _, text := range texts {
		size = max(size, utf8.RuneCountInString(text))
	}
	return size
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
// columns do. It returns the data columns that it has printed.
func printTable(out io.Writer, names, data []column, all bool) (printed []column) {
	var groups [][]column // columns that stay together
	for _, c := range data {
		switch last := len(groups) - 1; {
		case c.empty():
		case c.attached && last >= 0:
			groups[last] = append(groups[last], c)
		default:
			groups = append(groups, []column{c})
		}
	}
	for len(groups) > 0 {
		shown, rest := slices.Concat(names, groups[0]), [][]column(nil) // the first group is printed even if it does not fit
		for _, g := range groups[1:] {
			switch {
			case rest == nil && tableWidth(shown)+tableWidth(g) <= lineWidth+2:
				shown = append(shown, g...)
			case all || g[0].required:
				rest = append(rest, g)
			}
		}
		printColumns(out, shown)
		printed = append(printed, shown[len(names):]...)
		if all || rest != nil {
			fmt.Fprintln(out)
		}
		groups = rest
	}
	return printed
}

// printColumns prints columns side by side. All headers end in the same line.
func printColumns(out io.Writer, columns []column) {
	height := 0
	for _, c := range columns {
		height = max(height, len(c.headerLines()))
	}
	lines := make([]string, height+len(columns[0].texts))
	for _, c := range columns {
		header, size := c.headerLines(), c.width()
		texts := append(make([]string, height-len(header)), header...)
		for _, text := range c.texts {
			texts = append(texts, cmp.Or(text, "-"))
		}
		for i, text := range texts {
			lines[i] += fmt.Sprintf("%-*s", size, text)
		}
	}
	for _, line := range lines {
		fmt.Fprintln(out, strings.TrimRight(line, " "))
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
	fmt.Fprintln(out, strings.Join(wrap(line, indent, text, lineWidth), "\n"))
}

func wrap(line, indent, text string, width int) (lines []string) {
	for i, word := range strings.Fields(text) {
		switch {
		case i == 0:
			line += word
		case utf8.RuneCountInString(line+" "+word) > width:
			lines, line = append(lines, line), indent+word
		default:
			line += " " + word
		}
	}
	return append(lines, strings.TrimRight(line, " "))
}
