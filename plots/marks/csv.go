package marks

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"raftzab/analysis/estimate"
	"raftzab/analysis/verdict"
	"raftzab/internal/text/escape"
	"raftzab/internal/text/number"
	"raftzab/internal/text/printable"
	"raftzab/plots/figure"
)

// longTable returns the numbers of a figure as CSV, with one row per number.
func (p *chart) longTable() []byte {
	head := []string{"panel", "series", "mode", "x", "measure", "value", "low", "high", "n", "censored"}
	measuredX := p.f.Mark == figure.Line && p.hasMeasuredX()
	if measuredX {
		head = append(head, "x_low", "x_high", cmp.Or(p.panels[0].Along, "swept"))
	}
	if p.f.Mark == figure.Histogram || p.f.Mark == figure.Visibility {
		head = append(head, "x_from", "x_to")
	}
	rows := [][]string{p.withVersion(nil, head...)}
	var values []verdict.Value
	expected, means := map[int]string{}, map[int]string{} // by position in values
	for _, panel := range slices.Concat(p.panels, p.leftOut) {
		for i := range panel.Series {
			s := &panel.Series[i]
			add := func(x, measure string, v verdict.Value, more ...string) {
				if p.f.Mark != figure.Histogram { // Its label is that of x.
					v = inUnitOf(panel.Axis, &panel, 0, v)
				}
				row := slices.Concat([]string{panel.Title, s.Label, s.Mode, x, measure, fieldsOf(v).Value}, endsOf(v), []string{strconv.Itoa(v.N), strconv.Itoa(v.Censored)}, more)
				rows = append(rows, p.withVersion(s, row...))
				values = append(values, v)
			}
			for _, q := range slices.Sorted(maps.Keys(s.Quantiles)) {
				if s.Mean != nil && q == 0.5 && p.f.Mark != figure.Histogram {
					means[len(values)] = fieldsOf(inUnitOf(panel.Axis, &panel, 0, *s.Mean)).Value
				}
				if p.f.Mark != figure.Histogram {
					add(panel.Axis, "p"+number.Setting(100*q), s.Quantiles[q])
				}
			}
			for _, x := range s.Points {
				at, more := number.Field(x.X, csvDigits), []string(nil)
				if panel.Rows != nil {
					at = panel.Rows[int(x.X)]
				}
				if measuredX {
					more = append(endsOf(*cmp.Or(x.MeasuredX, new(verdict.Value))), strings.TrimPrefix(x.Along, panel.Along+"="))
				}
				if x.Bin != nil {
					const digits = 7 // Narrow bins must keep distinct keys.
					at, more = number.Field(x.X, digits), []string{number.Field(x.Bin[0], digits), number.Field(x.Bin[1], digits)}
				}
				if x.Expected != nil {
					expected[len(values)] = fieldsOf(inUnitOf(panel.Axis, &panel, 0, verdict.Value{X: *x.Expected})).Value
				}
				for j, v := range x.Values {
					name := panel.Axis
					if p.f.Mark == figure.Histogram {
						name = "fraction by " + name
					} else if s.Scattered {
						name = "maximum " + name
					} else if j < len(panel.Parts) {
						name = panel.Parts[j]
					} else if panel.Parts != nil {
						name = "sum"
					}
					add(at, name, v, more...)
				}
				for j, y := range x.Band {
					v := x.Values[0]
					v.X, v.Bounds, v.Interval = y, x.BandBounds[j], nil
					add(at, panel.Axis+", p"+number.Setting(p.f.Band[j]), v, more...)
				}
			}
		}
	}
	if slices.ContainsFunc(values, func(v verdict.Value) bool { return isOpen(v) || v.LeftOut() > 0 }) {
		rows[0] = append(rows[0], "at_least", "at_most", "left_out")
		for i, v := range values {
			least, most := boundFields(v)
			rows[i+1] = append(rows[i+1], least, most, strconv.Itoa(v.LeftOut()))
		}
	}
	addColumn(rows, "open_ends", func(i int) string { return openEndsOf(values[i]) })
	addColumn(rows, "expected", func(i int) string { return expected[i] })
	addColumn(rows, "warnings", func(i int) string { return values[i].Warnings })
	addColumn(rows, "mean", func(i int) string { return means[i] })
	return escape.CSV(rows)
}

// addColumn appends a column to rows with a header, unless all its fields are empty.
func addColumn(rows [][]string, heading string, field func(i int) string) {
	fields := []string{heading}
	for i := range rows[1:] {
		fields = append(fields, field(i))
	}
	if strings.Join(fields[1:], "") == "" {
		return
	}
	for i := range rows {
		rows[i] = append(rows[i], fields[i])
	}
}

// boundFields returns the bounds of a value. They are empty unless it is open.
func boundFields(v verdict.Value) (least, most string) {
	if !isOpen(v) {
		return "", ""
	}
	return number.Ends(v.Bounds.Low, v.Bounds.High, csvDigits)
}

// isFailed reports whether a value falls on a failed request.
func isFailed(v verdict.Value) bool { return isBeyondAll(v) && (v.Failed > 0 || v.Censored > 0) }

// tableText returns the text of a value in a table.
func tableText(v verdict.Value) string {
	switch {
	case isOpen(v):
		return estimate.OfValue(v).String()
	case isFailed(v):
		return printable.Failed
	case isBeyondAll(v):
		return printable.BeyondLimit
	}
	return fieldsOf(v).Value
}

// csvDigits is the usual number of significant digits in the CSV file of a figure.
const csvDigits = 4

func fieldsOf(v verdict.Value) number.Texts { return estimate.OfValue(v).Fields(csvDigits) }

// endsOf returns the two ends of a value's interval. A missing or open end is empty.
func endsOf(v verdict.Value) []string {
	fields := fieldsOf(v)
	return []string{fields.Low, fields.High}
}

// openEndsOf names the open ends of an interval. Two empty fields alone would look like no interval.
func openEndsOf(v verdict.Value) string {
	switch fields := fieldsOf(v); {
	case !hasOpenEnd(v):
		return ""
	case fields.Low != "":
		return "high"
	case fields.High != "":
		return "low"
	}
	return "both"
}

// withVersion appends the product version of series s to a row. It appends nothing if the chart shows no live
// products. For the header row, s is nil.
func (p *chart) withVersion(s *figure.Series, row ...string) []string {
	switch {
	case figure.Products(p.live) == nil:
		return row
	case s == nil:
		return append(row, "version")
	}
	mayBeLive := s.Mode == "live" || p.f.Across == "mode"
	own := slices.DeleteFunc(slices.Clone(p.live), func(m figure.Measured) bool { return !mayBeLive || s.System != "" && m.System != s.System })
	return append(row, strings.Join(figure.Products(own), ", "))
}

// wideTable returns a table for human readers. The table has one column per measure, and its last columns have their
// intervals. Each row holds the values of one series in one row of a panel. Numbers have at least the given significant digits.
func (p *chart) wideTable(digits int) [][]string {
	var rows [][]string
	titled, several := len(p.panels) > 1, false
	modes, disturbed := map[string]bool{}, false
	p.forEachSeries(func(s *figure.Series) {
		if !s.OnlyMode { // Otherwise the label has the mode.
			modes[s.Mode] = true
		}
		disturbed = disturbed || s.Disturbed > 0
	})
	withFacts := func(row []string, mode, count string) []string {
		if len(modes) > 1 {
			row = append(row, mode)
		}
		if disturbed {
			row = append(row, count)
		}
		return row
	}
	withInterval := p.partsWith(func(v verdict.Value) bool { return v.Interval != nil })
	incomplete := p.partsWith(func(v verdict.Value) bool { return isOpen(v) || v.Censored+v.LeftOut() > 0 })
	openEnded := withEqualHeadings(p.partsWith(hasOpenEnd), p.panels[0].Parts)
	warned := withEqualHeadings(p.partsWith(func(v verdict.Value) bool { return v.Warnings != "" }), p.panels[0].Parts)
	incomplete = withEqualHeadings(incomplete, p.panels[0].Parts)
	var withNone []int
	for j := range p.panels[0].Expressions {
		if slices.Contains(p.partsWith(func(v verdict.Value) bool { return p.noneIn(j, v) != "" }), j) {
			withNone = append(withNone, j)
		}
	}
	withNone = withEqualHeadings(withNone, p.panels[0].Parts)
	for _, panel := range p.panels {
		for _, l := range lanesOf(&panel, false) {
			row := []string{panel.Title, cmp.Or(panel.Rows[int(l.x.X)], l.s.Label), l.s.Label}
			several = several || row[1] != row[2] && len(panel.Series) > 1
			titled = titled || panel.Title != p.panels[0].Title
			var values []verdict.Value
			for j, v := range l.x.Values {
				values = append(values, inUnitOf(panel.Parts[j], &panel, j, v))
				row = append(row, cmp.Or(estimate.OfValue(values[j]).Fields(digits).Value, tableText(values[j])))
			}
			row = withFacts(p.withVersion(l.s, row...), l.s.Mode, strconv.Itoa(l.x.Disturbed))
			for _, j := range withInterval {
				fields := estimate.OfValue(values[j]).Fields(digits)
				row = append(row, fields.Low, fields.High)
			}
			for _, j := range incomplete {
				v := values[j]
				least, most := boundFields(v)
				row = append(row, least, most, strconv.Itoa(v.N), strconv.Itoa(v.Censored), strconv.Itoa(v.LeftOut()))
			}
			for _, j := range openEnded {
				row = append(row, openEndsOf(values[j]))
			}
			for _, j := range warned {
				row = append(row, values[j].Warnings)
			}
			for _, j := range withNone {
				row = append(row, p.noneIn(j, values[j]))
			}
			rows = append(rows, row)
		}
	}
	var shown [][]string
	head := withFacts(p.withVersion(nil, append([]string{"", "", ""}, p.panels[0].Parts...)...), "mode", "disturbed trials (!)")
	for _, j := range withInterval {
		head = append(head, p.panels[0].Parts[j]+printable.Low, p.panels[0].Parts[j]+printable.High)
	}
	for _, j := range incomplete {
		for _, suffix := range []string{printable.AtLeast, printable.AtMost, printable.Trials, printable.Censored, printable.LeftOut} {
			head = append(head, p.panels[0].Parts[j]+suffix)
		}
	}
	for _, j := range openEnded {
		head = append(head, p.panels[0].Parts[j]+printable.OpenEnds)
	}
	for _, j := range warned {
		head = append(head, p.panels[0].Parts[j]+printable.Warnings)
	}
	for _, j := range withNone {
		head = append(head, p.panels[0].Parts[j]+printable.NoneIn)
	}
	for _, row := range append([][]string{head}, rows...) {
		if row[1] == row[2] {
			row[2] = ""
		}
		if !several {
			row = slices.Delete(row, 2, 3)
		}
		if !titled {
			row = row[1:]
		}
		shown = append(shown, row)
	}
	return shown
}

// noneIn returns the number of trials, if none of them has the event of measure j. Otherwise it returns "".
func (p *chart) noneIn(j int, v verdict.Value) string {
	if !estimate.NoneSeen(p.panels[0].Expressions[j], v) {
		return ""
	}
	return strconv.Itoa(v.N)
}

// withEqualHeadings adds the positions that share a heading with a given one. Package printable matches such columns by
// their order, so all of them need the further columns.
func withEqualHeadings(positions []int, headings []string) (all []int) {
	for j, heading := range headings {
		if slices.ContainsFunc(positions, func(k int) bool { return headings[k] == heading }) {
			all = append(all, j)
		}
	}
	return all
}

// partsWith returns the positions of the measures whose value satisfies a function in some row.
func (p *chart) partsWith(is func(verdict.Value) bool) (positions []int) {
	p.forEachSeries(func(s *figure.Series) {
		for _, x := range s.Points {
			for j, v := range x.Values {
				if is(v) && !slices.Contains(positions, j) {
					positions = append(positions, j)
				}
			}
		}
	})
	slices.Sort(positions)
	return positions
}
