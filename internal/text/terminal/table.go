package terminal

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
)

// A Column is a table column with one text per row. An empty text means that there is no value.
type Column struct {
	Header   string
	Texts    []string
	Name     string // optional, for the caller; a header that equals the name is not wrapped
	Required bool   // the column is printed even if it needs a further table
	Attached bool   // the column stays beside the previous one
}

// Empty reports whether no row has a value.
func (c Column) Empty() bool {
	return !slices.ContainsFunc(c.Texts, func(text string) bool { return text != "" })
}

// headerLines wraps the header into at most three lines, if it is wider than the texts. A name stays whole.
func (c Column) headerLines() []string {
	const narrowest, maxLines = 18, 3
	if c.Header == c.Name {
		return []string{c.Header}
	}
	for width := max(narrowest, Widest(c.Texts)); ; width++ {
		if lines := Wrap("", "", c.Header, width); len(lines) <= maxLines {
			return lines
		}
	}
}

// Width returns the width of a column, including the two spaces after it.
func (c Column) Width() int { return max(Widest(c.headerLines()), Widest(c.Texts)) + 2 }

// TableWidth returns the width of the columns that are not empty.
func TableWidth(columns []Column) (size int) {
	for _, c := range columns {
		if !c.Empty() {
			size += c.Width()
		}
	}
	return size
}

// PrintTable prints the name columns and as many data columns as fit in a line. Earlier data columns have
// priority. Required columns that remain follow in further tables. If the argument all is true, all remaining
// columns do. It returns the data columns that it has printed.
func PrintTable(out io.Writer, names, data []Column, all bool) (printed []Column) {
	var groups [][]Column // columns that stay together
	for _, c := range data {
		switch last := len(groups) - 1; {
		case c.Empty():
		case c.Attached && last >= 0:
			groups[last] = append(groups[last], c)
		default:
			groups = append(groups, []Column{c})
		}
	}
	for len(groups) > 0 {
		shown := slices.Concat(names, groups[0]) // the first group is printed even if it does not fit
		var rest [][]Column
		for _, g := range groups[1:] {
			switch {
			case rest == nil && TableWidth(shown)+TableWidth(g) <= Width+2:
				shown = append(shown, g...)
			case all || g[0].Required:
				rest = append(rest, g)
			}
		}
		PrintColumns(out, shown)
		printed = append(printed, shown[len(names):]...)
		if all || rest != nil {
			fmt.Fprintln(out)
		}
		groups = rest
	}
	return printed
}

// PrintColumns prints columns side by side. All headers end in the same line.
func PrintColumns(out io.Writer, columns []Column) {
	height := 0
	for _, c := range columns {
		height = max(height, len(c.headerLines()))
	}
	lines := make([]string, height+len(columns[0].Texts))
	for _, c := range columns {
		header, size := c.headerLines(), c.Width()
		texts := append(make([]string, height-len(header)), header...)
		for _, text := range c.Texts {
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
