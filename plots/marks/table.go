package marks

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"raftzab/analysis"
	"raftzab/analysis/expression"
	"raftzab/internal/text/escape"
	"raftzab/internal/text/printable"
)

// printTable makes the forms of a table that people read: its labelled rows, the LaTeX code and an image that looks like it.
func (b *builder) printTable() bool {
	const allDigits = 12 // A column can have more decimals than the CSV file gives to its large numbers.
	p := b.chart
	spread := p.spreadAcross()
	exact := spread.wideTable(allDigits)
	if j := slices.Index(exact[0], "mode"); j >= len(spread.panels[0].Parts) {
		for _, row := range exact[1:] {
			row[j] = cmp.Or(b.source.LabelOf(b.f, "mode", row[j]), row[j])
		}
	}
	cells := printable.Aligned(exact, printable.Layout{
		Columns: len(spread.panels[0].Parts), Measures: len(p.panels[0].Parts), Digits: p.f.Digits, Intervals: p.f.ShowsIntervals(),
	})
	spans := p.spans()
	if quantity := b.sharedQuantity(); quantity != "" {
		spans = []printable.Span{{Title: quantity, Columns: len(spread.panels[0].Parts)}}
	}
	p.remarks.Unsigned = printable.CommonWarnings(exact)
	b.labelled, b.tex = escape.CSV(spread.wideTable(csvDigits)), printable.TeX(cells, spans...)
	b.drawing = drawTable(cells, spans)
	p.hideIntervals()
	return true
}

// sharedQuantity returns what all columns of a table measure, if their headings only tell them apart. Otherwise it returns "".
// That is so for one measure across a key, and for labelled measures that apply one statistic to one column.
func (b *builder) sharedQuantity() string {
	first := &b.chart.panels[0]
	if first.Columns != nil && len(first.Parts) == 1 {
		return first.Parts[0]
	}
	if first.Columns != nil || len(first.Parts) < 2 || b.f.Labels == nil {
		return ""
	}
	quantityOf := func(text string) [2]string {
		s := expression.Parse(text).Statistic()
		if s.Name == "share" {
			return [2]string{s.Name, append(s.Of.Columns(), "")[0]}
		}
		if !s.Summarizes() || s.Column == "" {
			return [2]string{}
		}
		return [2]string{s.Name, s.Column}
	}
	shared := quantityOf(first.Expressions[0])
	if shared[0] == "" || slices.ContainsFunc(first.Expressions, func(text string) bool { return quantityOf(text) != shared }) {
		return ""
	}
	switch {
	case shared[0] != "share":
		return analysis.Label(shared[1])
	case strings.Contains(strings.ToLower(b.f.Title), "fraction"): // Such a title also says which trials count.
		return b.f.Title
	}
	return "fraction of trials"
}

// These are sizes in the image of a table.
const (
	tableGap    = 9  // between two columns
	tableLine   = 11 // of numbers
	detailsLine = 9  // of the intervals below them
	headingRoom = 60 // A longer heading gets several lines, unless its column is wider.
)

// drawTable draws a table, or its first page if it has several.
func drawTable(cells [][]printable.Cell, spans []printable.Span) drawing {
	page := printable.Pages(cells)[0]
	first, headings := printable.BelowSpans(page[0], spans)
	edges := columnEdges(headings, page[1:], first, spans)
	width := edges[len(headings)] - tableGap + margin
	var steps []func(c draw.Canvas) // They draw from the top, because the height is not yet known.
	var y vg.Length = margin
	write := func(style text.Style, x, y vg.Length, s string) {
		steps = append(steps, func(c draw.Canvas) { c.FillText(style, vg.Point{X: x, Y: c.Max.Y - y}, s) })
	}
	rule := func(from, to, y, thickness vg.Length) {
		style := draw.LineStyle{Color: black, Width: thickness}
		steps = append(steps, func(c draw.Canvas) { c.StrokeLine2(style, from, c.Max.Y-y, to, c.Max.Y-y) })
	}
	inColumn := func(style text.Style, j int, y vg.Length, s string) {
		x := edges[j]
		if headings[j].IsNumber {
			x, style.XAlign = edges[j+1]-tableGap, text.XRight
		}
		write(style, x, y, s)
	}
	rule(margin, width-margin, y, 0.8)
	for _, s := range spans {
		from, to := edges[first], edges[first+s.Columns]-tableGap
		write(xNameStyle, (from+to)/2, margin+tableLine, s.Title)
		y = margin + tableLine + 3
		rule(from, to, y, 0.4)
		first += s.Columns
	}
	var tallest vg.Length
	for j := range headings {
		headings[j].Text = wrapped(titleStyle, headings[j].Text, edges[j+1]-edges[j]-tableGap+0.01)
		tallest = max(tallest, extraHeight(titleStyle, headings[j].Text))
	}
	y += tableLine + tallest
	for j, heading := range headings {
		inColumn(titleStyle, j, y, heading.Text)
	}
	y += 3
	rule(margin, width-margin, y, 0.4)
	for _, row := range page[1:] {
		y += tableLine
		for j, cell := range row {
			inColumn(titleStyle, j, y, escape.Line(cell.Text))
			inColumn(footerStyle, j, y+detailsLine, cell.Details())
		}
		if printable.HasDetails(row) {
			y += detailsLine
		}
	}
	y += 4
	rule(margin, width-margin, y, 0.8)
	d := drawing{width: width, height: y + margin, draw: func(c draw.Canvas) {
		c.SetColor(white)
		c.Fill(c.Rectangle.Path())
		for _, step := range steps {
			step(c)
		}
	}}
	if len(page) < len(cells) {
		return d.withFooter(fmt.Sprintf("only the first %d of %d rows: the CSV file has all", len(page)-1, len(cells)-1))
	}
	return d
}

// columnEdges returns the left edge of each column, and of a further one. The spans begin at the column first.
func columnEdges(headings []printable.Cell, rows [][]printable.Cell, first int, spans []printable.Span) []vg.Length {
	widths := make([]vg.Length, len(headings))
	for j, heading := range headings {
		widths[j] = titleStyle.Width(columnLabels{width: headingRoom, wholeWords: true}.wrap(heading.Text))
		for _, row := range rows {
			widths[j] = max(widths[j], titleStyle.Width(escape.Line(row[j].Text)), footerStyle.Width(row[j].Details()))
		}
	}
	for _, s := range spans {
		for range s.Columns {
			widths[first] = max(widths[first], (titleStyle.Width(s.Title)+tableGap)/vg.Length(s.Columns)-tableGap)
			first++
		}
	}
	edges := []vg.Length{margin}
	for j, width := range widths {
		edges = append(edges, edges[j]+width+tableGap)
	}
	return edges
}
