// Package tabular prepares the CSV file of a table for print: the numbers of a column have the same decimals, and each has
// its interval beside it.
package tabular

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"raftzab/internal/text/escape"
)

// The columns with the ends of an interval have the heading of their number, and one of these suffixes.
const (
	Low  = ", low"
	High = ", high"
)

// A number with unfinished or left-out trials has further columns, with these suffixes.
const (
	AtLeast  = ", at least"
	AtMost   = ", at most"
	Trials   = ", n"
	Censored = ", censored"
	LeftOut  = ", left out"
)

// BeyondLimit stands for a time that is longer than all others.
const BeyondLimit = "> limit"

// Failed stands for a latency that falls on a failed request.
const Failed = "failed"

// A Cell has a number and its interval, or a text.
type Cell struct {
	Text, Interval string
	Trials         string // how many trials are open or left out, if any
	IsNumber       bool   // also true for the heading of a column with numbers
}

// Cells returns the cells of a table. The first row has the headings, and columns without one have the labels of the rows.
func Cells(rows [][]string) [][]Cell {
	cells := make([][]Cell, len(rows))
	if len(rows) == 0 {
		return nil
	}
	column := func(j int) (texts []string) {
		for _, row := range rows[1:] {
			if j >= 0 && j < len(row) {
				texts = append(texts, row[j])
			} else {
				texts = append(texts, "")
			}
		}
		return texts
	}
	headings := slices.Clone(rows[0])
	used := make([]bool, len(headings))
	take := func(heading string, after int) []string { // Several columns can have one heading.
		for j := after + 1; j < len(headings); j++ {
			if headings[j] == heading && !used[j] {
				used[j] = true
				return column(j)
			}
		}
		return column(-1)
	}
	for j, heading := range headings {
		if used[j] {
			continue
		}
		values, lows, highs := column(j), take(heading+Low, j), take(heading+High, j)
		trials, censored, leftOut := column(-1), column(-1), column(-1)
		hasBounds := slices.Contains(headings, heading+AtLeast)
		if hasBounds {
			take(heading+AtLeast, j) // The text of the number has both bounds.
			take(heading+AtMost, j)
			trials, censored, leftOut = take(heading+Trials, j), take(heading+Censored, j), take(heading+LeftOut, j)
		}
		digits, isNumber := decimals(values)
		isNumber = (isNumber || hasBounds) && heading != ""
		cells[0] = append(cells[0], Cell{Text: heading, IsNumber: isNumber})
		for i, value := range values {
			if value == Failed { // Such a value is not open.
				censored[i] = ""
			}
			cell := Cell{Text: value, Trials: describeTrials(trials[i], censored[i], leftOut[i]), IsNumber: isNumber}
			isOpen := hasBounds && rounded(value, 0, "") == ""
			if isNumber {
				cell.Text = rounded(value, digits, value)
			}
			if isNumber && !isOpen && lows[i]+highs[i] != "" && (lows[i] != value || highs[i] != value) {
				cell.Interval = "[" + rounded(lows[i], digits, "?") + ", " + rounded(highs[i], digits, "?") + "]"
			}
			cells[i+1] = append(cells[i+1], cell)
		}
	}
	return cells
}

// describeTrials returns a text such as "(3 of 20 open, 2 left out)", or "".
func describeTrials(n, censored, leftOut string) string {
	var parts []string
	if censored != "" && censored != "0" {
		parts = append(parts, censored+" of "+n+" open")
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

// details returns what follows the number.
func (c Cell) details() string { return strings.TrimSpace(c.Interval + " " + c.Trials) }

// decimals returns the number of decimals that gives all numbers three significant digits, or the smallest two if it is far below the largest. Whole
// numbers get none. It also reports whether the texts are numbers, or stand for missing ones.
func decimals(texts []string) (n int, ok bool) {
	least, most, whole := math.Inf(1), 0.0, true
	ok = true
	for _, text := range texts {
		x, err := strconv.ParseFloat(text, 64)
		if err != nil || math.IsNaN(x) || math.IsInf(x, 0) {
			ok = ok && (text == "" || text == BeyondLimit || text == Failed)
			continue
		}
		whole = whole && x == math.Trunc(x)
		if x != 0 {
			least, most = min(least, math.Abs(x)), max(most, math.Abs(x))
		}
	}
	if whole {
		return 0, ok
	}
	magnitude := func(x float64) int { return int(math.Floor(math.Log10(x))) }
	const mostDecimals = 9
	return min(mostDecimals, max(0, 2-max(magnitude(least), magnitude(most)-1), 1-magnitude(least))), ok
}

// rounded returns a number with the given decimals, or the fallback if the text is no number.
func rounded(text string, decimals int, fallback string) string {
	x, err := strconv.ParseFloat(text, 64)
	if err != nil {
		return fallback
	}
	return strconv.FormatFloat(x, 'f', decimals, 64)
}

// Texts returns the cells of a table as texts, with each interval after its number.
func Texts(rows [][]string) (texts [][]string) {
	for _, row := range Cells(rows) {
		var line []string
		for _, cell := range row {
			line = append(line, strings.TrimSpace(cell.Text+" "+cell.details()))
		}
		texts = append(texts, line)
	}
	return texts
}

// TeX returns a tabular environment that needs no package. Intervals stand below their numbers, and long headings have
// several lines, which keeps the table narrow.
func TeX(rows [][]string) string {
	cells := Cells(rows)
	var alignment string
	var headings []string
	for _, cell := range cells[0] {
		side := "l"
		if cell.IsNumber {
			side = "r"
		}
		alignment += side
		headings = append(headings, stacked(cell.Text, side))
	}
	var b strings.Builder
	line := func(texts []string) { fmt.Fprintf(&b, "{}%s \\\\\n", strings.Join(texts, " & ")) } // The braces keep \\ from reading a [ or a *.
	fmt.Fprintf(&b, "\\footnotesize\\setlength{\\tabcolsep}{3pt}%%\n\\begin{tabular}{@{}%s@{}}\n\\hline\n", alignment)
	line(headings)
	b.WriteString("\\hline\n")
	for i, row := range cells[1:] {
		var texts, intervals []string
		for j, cell := range row {
			if i > 0 && j+1 < len(row) && cells[0][j+1].Text == "" && slices.Equal(row[:j+1], cells[i][:j+1]) {
				cell.Text = "" // The label of a group stands only in its first row.
			}
			if cell.IsNumber && cell.Text == "" {
				cell.Text = "–"
			}
			texts = append(texts, escape.TeX(cell.Text))
			intervals = append(intervals, `\scriptsize `+escape.TeX(cell.details()))
		}
		line(texts)
		if slices.ContainsFunc(row, func(c Cell) bool { return c.details() != "" }) {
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
