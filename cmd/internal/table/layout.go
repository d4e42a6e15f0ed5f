package table

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"raftzab/internal/text/terminal"
)

// A section has the rows of one measure. All sections share the columns of one table.
type section struct {
	heading string
	rows    []row
}

// A row has the texts of one measure in one cell.
type row struct {
	cell          int // position in the columns of names
	trials, value string
	difference    difference
	base          string // the name of the row from which it differs
	isOpen        bool   // the value is not exactly known
	isNone        bool   // the value says that no trial has the event, and names the number of trials
	alsoFor       []int  // further cells that have the same value
}

// nameIn returns the row's text in a column of names.
func (r row) nameIn(c terminal.Column) string {
	if slices.ContainsFunc(r.alsoFor, func(i int) bool { return c.Texts[i] != c.Texts[r.cell] }) {
		return "all"
	}
	return c.Texts[r.cell]
}

// printSections prints a table. If its lines are too long, a system that all rows share moves above the table. The first cases
// and swept keys can also leave their columns. Their values then stand in further rows.
func printSections(out io.Writer, names []terminal.Column, sections []section) {
	first := 0
	for first < len(names) && (names[first].Header == "system" || names[first].Header == "mode") {
		first++
	}
	best, leastCost := formatSections(names, nil, sections)
	if first > 0 && first < len(names) && leastCost > len(best) && len(slices.Compact(slices.Clone(names[0].Texts))) == 1 {
		fmt.Fprintln(out, names[0].Header+": "+names[0].Texts[0])
		printSections(out, names[1:], sections)
		return
	}
	for _, kept := range [][]terminal.Column{names, withShortKeys(names)} {
		for end := first; end <= len(names); end++ {
			if lines, cost := formatSections(slices.Concat(kept[:first], kept[end:]), names[first:end], sections); cost < leastCost {
				best, leastCost = lines, cost
			}
		}
	}
	for _, line := range best {
		fmt.Fprintln(out, line)
	}
}

// withShortKeys drops the section from the swept protocol options, whose values are usually narrower than their keys.
func withShortKeys(names []terminal.Column) []terminal.Column {
	short := slices.Clone(names)
	for i, c := range names {
		if strings.HasPrefix(c.Header, "raft.") || strings.HasPrefix(c.Header, "zab.") {
			short[i].Header = shortKey(c.Header)
		}
	}
	return short
}

func shortKey(key string) string { return key[strings.LastIndex(key, ".")+1:] }

// formatSections returns the lines of a table. A difference that does not fit stands below its row. The cost is the number of
// lines, plus a penalty for such rows, and a high one for lines that are still too long.
func formatSections(names, moved []terminal.Column, sections []section) (lines []string, cost int) {
	texts := tableTexts(names, sections)
	widths := make([]int, len(texts[0])-1)
	for _, cells := range texts {
		for j := range widths {
			widths[j] = max(widths[j], terminal.Widest(cells[j:j+1]))
		}
	}
	addNext := func() {
		line := "  "
		for j, width := range widths {
			line += fmt.Sprintf("%-*s  ", width, texts[0][j])
		}
		last := texts[0][len(widths)]
		if whole := strings.TrimRight(line+last, " "); terminal.Widest([]string{whole}) <= terminal.Width {
			lines = append(lines, whole)
		} else {
			lines = append(lines, strings.TrimRight(line, " "))
			for _, part := range terminal.Wrap("", "", last, terminal.Width) {
				lines = append(lines, fmt.Sprintf("%*s", terminal.Width, part))
			}
			cost += 2 + 100*max(0, terminal.Widest([]string{line})-2-terminal.Width)
		}
		texts = texts[1:]
	}
	if len(texts) > 1 {
		addNext()
	}
	for k, s := range sections {
		if k == 0 || s.heading != sections[k-1].heading { // a figure can have one measure for each case
			lines = append(lines, terminal.Wrap("", "    ", s.heading, terminal.Width)...)
		}
		previous := ""
		for _, r := range s.rows {
			if label := labelOf(moved, r); label != previous {
				lines = append(lines, terminal.Wrap(" ", "    ", cmp.Or(label, "any setting")+":", terminal.Width)...)
				previous = label
			}
			addNext()
		}
	}
	return lines, cost + len(lines)
}

// tableTexts returns the texts of the header and of all rows. If all rows have the same base, only the header names it.
func tableTexts(names []terminal.Column, sections []section) [][]string {
	var rows []row
	var bases []string
	for _, s := range sections {
		rows = append(rows, s.rows...)
	}
	for _, r := range rows {
		if r.difference.finding != "" && !slices.Contains(bases, r.base) {
			bases = append(bases, r.base)
		}
	}
	var header []string
	for _, c := range names {
		header = append(header, c.Header)
	}
	switch len(bases) {
	case 0:
		header = append(header, "n", "value", "")
	case 1:
		header = append(header, "n", "value", "compared with "+bases[0])
	default:
		header = append(header, "n", "value", "comparison")
	}
	all := [][]string{header}
	for _, r := range rows {
		var texts []string
		for _, c := range names {
			texts = append(texts, cmp.Or(r.nameIn(c), "-"))
		}
		if len(bases) == 1 {
			r.base = ""
		}
		all = append(all, append(texts, cmp.Or(r.trials, "-"), r.value, r.difference.text(r.base)))
	}
	return all
}

// labelOf names the values that a row has in some columns.
func labelOf(columns []terminal.Column, r row) string {
	var parts []string
	for _, c := range columns {
		if text := r.nameIn(c); text != "" {
			parts = append(parts, c.Header+" "+text)
		}
	}
	return strings.Join(parts, ", ")
}
