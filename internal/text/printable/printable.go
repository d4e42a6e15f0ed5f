// Package printable prepares the CSV file of a table for print: each number is rounded, and has its interval beside it.
package printable

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"raftzab/internal/text/escape"
	"raftzab/internal/text/number"
	"raftzab/internal/text/prose"
)

// The columns with the ends of an interval have the heading of their number, and one of these suffixes.
const (
	Low      = ", low"
	High     = ", high"
	OpenEnds = ", open ends" // "low", "high" or "both"; only if some interval has an open end
)

// A number with unfinished or left-out trials has further columns, with these suffixes.
const (
	AtLeast  = ", at least"
	AtMost   = ", at most"
	Trials   = ", n"
	Censored = ", censored"
	LeftOut  = ", left out"
)

// aliases is the heading of an empty column that a stored file can have. The columns after it repeat values under other
// headings, and are not printed.
const aliases = "aliases:"

// WithoutAliases returns the columns before "aliases:".
func WithoutAliases(rows [][]string) (printed [][]string) {
	end := aliasesAt(rows)
	for _, row := range rows {
		if end >= 0 && end < len(row) {
			row = row[:end]
		}
		printed = append(printed, row)
	}
	return printed
}

// aliasesAt returns the position of the column "aliases:", or -1. A column with that label from a user has values or bounds.
func aliasesAt(rows [][]string) int {
	for j := 0; len(rows) > 0 && j < len(rows[0]); j++ {
		hasValue := func(row []string) bool { return j < len(row) && row[j] != "" }
		if rows[0][j] == aliases && !slices.ContainsFunc(rows[1:], hasValue) && !slices.Contains(rows[0][j:], aliases+AtLeast) {
			return j
		}
	}
	return -1
}

// Warnings is the suffix of the column with the names of a number's warnings.
const Warnings = ", warnings"

// NoneIn is the suffix of the column with the number of trials, if none of them has the event. The table then prints None.
const NoneIn, None = ", none in", "none"

// InTrials returns the words that follow None.
func InTrials(n int) string { return "in " + prose.Counted(n, "trial") }

// BeyondLimit stands for a time that is longer than all others.
const BeyondLimit = "> limit"

// Failed stands for a latency that falls on a failed request.
const Failed = "failed"

// A Cell has a number and its interval, or a text.
type Cell struct {
	Text, Interval string
	Trials         string // how many trials are open or left out, if any
	Signs          string // of the warnings
	IsNumber       bool   // also true for the heading of a column with numbers

	exact *number.Estimate // nil unless Text is one number
}

// Parse returns the estimate that some fields of a CSV file hold.
func Parse(value, low, high, openEnds string) number.Estimate {
	e := number.Estimate{Value: number.Parse(value)}
	if low+high+openEnds != "" {
		e.Interval = &number.Range{Low: number.Parse(low), High: number.Parse(high)}
	}
	return e
}

// A group has the positions of the columns that describe one number, by their suffixes. That of the value is "".
type group map[string]int

func groupsOf(headings []string) (groups []group) {
	used := make([]bool, len(headings))
	for j, heading := range headings {
		if used[j] {
			continue
		}
		suffixes := []string{Low, High, OpenEnds, Warnings, NoneIn}
		if slices.Contains(headings, heading+AtLeast) {
			suffixes = append(suffixes, AtLeast, AtMost, Trials, Censored, LeftOut)
		}
		g := group{"": j}
		for _, suffix := range suffixes {
			for k := j + 1; k < len(headings); k++ {
				if headings[k] == heading+suffix && !used[k] { // Several columns can have one heading.
					used[k] = true
					g[suffix] = k
					break
				}
			}
		}
		groups = append(groups, g)
	}
	return groups
}

func (g group) field(row []string, suffix string) string {
	if j, ok := g[suffix]; ok && j < len(row) {
		return row[j]
	}
	return ""
}

func (g group) estimate(row []string) number.Estimate {
	return Parse(g.field(row, ""), g.field(row, Low), g.field(row, High), g.field(row, OpenEnds))
}

// hasNumbers reports whether the values are numbers, or stand for missing ones.
func (g group) hasNumbers(rows [][]string) bool {
	isText := func(row []string) bool {
		return !g.estimate(row).IsExact() && !slices.Contains([]string{"", BeyondLimit, Failed}, g.field(row, ""))
	}
	_, hasBounds := g[AtLeast]
	return g.field(rows[0], "") != "" && (hasBounds || !slices.ContainsFunc(rows[1:], isText))
}

// Rounded returns the rows of a table, with the values and ends as [Cells] prints them.
func Rounded(rows [][]string) (rounded [][]string) {
	for _, row := range rows {
		rounded = append(rounded, slices.Clone(row))
	}
	for _, g := range groupsOf(rows[0]) {
		if g.hasNumbers(rows) {
			for _, row := range rounded[1:] {
				g.round(row)
			}
		}
	}
	return rounded
}

func (g group) round(row []string) {
	e := g.estimate(row)
	t := e.Texts()
	for suffix, text := range map[string]string{"": t.Value, Low: t.Low, High: t.High} {
		if j, ok := g[suffix]; ok && j < len(row) && e.IsExact() {
			row[j] = text
		}
	}
}

// Cells returns the cells of a table. The first row has the headings, and columns without one have the labels of the rows.
func Cells(rows [][]string) [][]Cell {
	if len(rows) == 0 {
		return nil
	}
	rows = WithoutAliases(rows)
	cells, common := make([][]Cell, len(rows)), CommonWarnings(rows)
	for _, g := range groupsOf(rows[0]) {
		isNumber := g.hasNumbers(rows)
		cells[0] = append(cells[0], Cell{Text: g.field(rows[0], ""), IsNumber: isNumber})
		for i, row := range rows[1:] {
			cells[i+1] = append(cells[i+1], g.cell(row, isNumber, common))
		}
	}
	return cells
}

// CommonWarnings returns the warnings that all numbers of a table have, if it has several. They get no asterisk, which would
// single out no number and hide the warnings that do. Warnings with a sign of their own keep it.
func CommonWarnings(rows [][]string) (common []string) {
	rows = WithoutAliases(rows)
	numbers := 0
	for _, g := range groupsOf(rows[0]) {
		_, isWarned := g[Warnings]
		if !isWarned && !g.hasNumbers(rows) {
			continue
		}
		for _, row := range rows[1:] {
			if g.field(row, "") == "" {
				continue
			}
			names := strings.Fields(g.field(row, Warnings))
			if numbers == 0 {
				common = names
			}
			common = slices.DeleteFunc(common, func(name string) bool { return !slices.Contains(names, name) })
			numbers++
		}
	}
	if numbers < 2 {
		return nil
	}
	return slices.DeleteFunc(common, func(name string) bool { return number.Signs(name) != "*" })
}

func (g group) cell(row []string, isNumber bool, commonWarnings []string) Cell {
	cell := Cell{Text: g.field(row, ""), IsNumber: isNumber}
	isCommon := func(name string) bool { return slices.Contains(commonWarnings, name) }
	cell.Signs = number.Signs(slices.DeleteFunc(strings.Fields(g.field(row, Warnings)), isCommon)...)
	censored := g.field(row, Censored)
	if cell.Text == Failed { // Such a value is not open.
		censored = ""
	}
	cell.Trials = describeTrials(g.field(row, Trials), censored, g.field(row, LeftOut))
	if e := g.estimate(row); isNumber && e.IsExact() {
		t := e.Texts()
		cell.Text = t.Value
		cell.Interval = t.Brackets()
		cell.exact = &e
	}
	if n, err := strconv.Atoi(g.field(row, NoneIn)); err == nil {
		cell.Text, cell.Interval = None, InTrials(n)
		cell.exact = nil
	}
	return cell
}

// describeTrials returns a text such as "(3 of 20 censored, 2 left out)", or "".
func describeTrials(n, censored, leftOut string) string {
	var parts []string
	if censored != "" && censored != "0" {
		parts = append(parts, censored+" of "+n+" censored")
	}
	if leftOut != "" && leftOut != "0" {
		if parts == nil {
			parts = append(parts, "n = "+n)
		}
		parts = append(parts, leftOut+" left out")
	}
	if parts == nil {
		return ""
	}
	return "(" + strings.Join(parts, ", ") + ")"
}

// Details returns what follows the number.
func (c Cell) Details() string { return strings.TrimSpace(c.Interval+" "+c.Trials) + c.Signs }

// Texts returns the cells of a table as texts, with each interval after its number.
func Texts(rows [][]string) (texts [][]string) {
	for _, row := range Cells(rows) {
		var line []string
		for _, cell := range row {
			line = append(line, strings.TrimSpace(cell.Text+" "+cell.Details()))
		}
		texts = append(texts, line)
	}
	return texts
}

// linesPerPage is the number of lines of a table that fit on a page, with its headings and a caption.
const linesPerPage = 48

// Pages splits a long table into parts with their own headings. The label of a group stands only in its first row on each page.
func Pages(cells [][]Cell) [][][]Cell {
	pages, lines := [][][]Cell{{cells[0]}}, 0
	for i, row := range cells[1:] {
		if lines >= linesPerPage {
			pages, lines = append(pages, [][]Cell{cells[0]}), 0
		}
		shown := slices.Clone(row)
		for j, cell := range row {
			if lines > 0 && j+1 < len(row) && cells[0][j+1].Text == "" && slices.Equal(row[:j+1], cells[i][:j+1]) {
				shown[j].Text = ""
			}
			if cell.IsNumber && cell.Text == "" {
				shown[j].Text = "–"
			}
			if cell.Interval+cell.Trials == "" { // Signs alone need no second line.
				shown[j].Text, shown[j].Signs = shown[j].Text+cell.Signs, ""
			}
		}
		pages[len(pages)-1] = append(pages[len(pages)-1], shown)
		lines++
		if HasDetails(shown) {
			lines++
		}
	}
	return pages
}

// TeX returns a table that needs no package. A page can end between two of its [Pages].
func TeX(cells [][]Cell, spans ...Span) string {
	var parts []string
	for _, page := range Pages(cells) {
		parts = append(parts, tabularOf(page, spans))
	}
	return "\\footnotesize\\setlength{\\tabcolsep}{3pt}%\n" + strings.Join(parts, "\\par\\medskip\n")
}

// HasDetails reports whether a row needs a second line.
func HasDetails(row []Cell) bool {
	return slices.ContainsFunc(row, func(c Cell) bool { return c.Details() != "" })
}

// tabularOf returns a tabular environment. Intervals stand below their numbers, and long headings have
// several lines, which keeps the table narrow.
func tabularOf(cells [][]Cell, spans []Span) string {
	upper, lower := splitHeadings(cells[0], spans)
	var alignment string
	var headings []string
	for _, cell := range lower {
		side := "l"
		if cell.IsNumber {
			side = "r"
		}
		alignment += side
		headings = append(headings, stacked(cell.Text, side))
	}
	var b strings.Builder
	line := func(texts []string) { fmt.Fprintf(&b, "{}%s \\\\\n", strings.Join(texts, " & ")) } // The braces keep \\ from reading a [ or a *.
	fmt.Fprintf(&b, "\\begin{tabular}{@{}%s@{}}\n\\hline\n", alignment)
	b.WriteString(upper)
	line(headings)
	b.WriteString("\\hline\n")
	for _, row := range cells[1:] {
		var texts, intervals []string
		for _, cell := range row {
			texts = append(texts, escape.TeX(cell.Text))
			intervals = append(intervals, `\scriptsize `+escape.TeX(cell.Details()))
		}
		line(texts)
		if HasDetails(row) {
			line(intervals)
		}
	}
	b.WriteString("\\hline\n\\end{tabular}")
	return b.String()
}

// stacked returns a heading in short lines.
func stacked(heading, side string) string {
	const width = 14 // characters
	var lines []string
	for word := range strings.FieldsSeq(heading) {
		if last := len(lines) - 1; last >= 0 && len(lines[last])+len(word) < width {
			lines[last] += " " + word
		} else {
			lines = append(lines, word)
		}
	}
	if len(lines) < 2 {
		return escape.TeX(heading)
	}
	for i := range lines {
		lines[i] = "{}" + escape.TeX(lines[i])
	}
	return fmt.Sprintf(`\begin{tabular}[b]{@{}%s@{}}%s\end{tabular}`, side, strings.Join(lines, `\\`))
}
