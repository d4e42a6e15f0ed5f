package marks

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"raftzab/internal/text/escape"
	"raftzab/plots/figure"
)

// tableQuantiles lists the quantiles that a table reports for a distribution.
var tableQuantiles = []float64{0.05, 0.25, 0.5, 0.75, 0.95}

// longTable returns the numbers of a figure as CSV, with one row per number.
func (p *chart) longTable() []byte {
	rows := [][]string{p.withVersion(nil, "panel", "series", "mode", "x", "measure", "value", "low", "high", "n", "censored")}
	for _, panel := range p.panels {
		for i := range panel.Series {
			s := &panel.Series[i]
			if s.Sample != nil {
				for _, q := range tableQuantiles {
					rows = append(rows, p.withVersion(s,
						panel.Title, s.Label, s.Mode, panel.Axis, "p"+formatNumber(100*q), formatNumber(s.Sample.Quantile(q)), "", "",
						strconv.Itoa(len(s.Sample)), strconv.Itoa(s.Sample.Censored()),
					))
				}
			}
			for _, x := range s.Points {
				at := formatNumber(x.X)
				if panel.Rows != nil {
					at = panel.Rows[int(x.X)]
				}
				for j, v := range x.Values {
					name := panel.Axis
					if j < len(panel.Parts) {
						name = panel.Parts[j]
					} else if panel.Parts != nil {
						name = "sum"
					}
					low, high := "", ""
					if v.Interval != nil {
						low, high = formatNumber(v.Interval.Low), formatNumber(v.Interval.High)
					}
					rows = append(rows, p.withVersion(s,
						panel.Title, s.Label, s.Mode, at, name, formatNumber(v.X), low, high, strconv.Itoa(v.N), strconv.Itoa(v.Censored),
					))
				}
				for j, y := range x.Band {
					v, name := x.Values[0], panel.Axis+", p"+formatNumber(p.f.Band[j])
					rows = append(rows, p.withVersion(s, panel.Title, s.Label, s.Mode, at, name, formatNumber(y), "", "", strconv.Itoa(v.N), strconv.Itoa(v.Censored)))
				}
			}
		}
	}
	return escape.CSV(rows)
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
	own := slices.DeleteFunc(slices.Clone(p.live), func(m figure.Measured) bool { return s.Mode != "live" || m.System != s.System })
	return append(row, strings.Join(figure.Products(own), ", "))
}

// formatNumber formats x with four significant digits and never rounds away digits of the integer part. It
// returns "" for a missing or censored value.
func formatNumber(x float64) string {
	if math.IsNaN(x) || math.IsInf(x, 0) {
		return ""
	}
	if math.Abs(x) >= 1000 {
		return strconv.FormatFloat(math.Round(x), 'f', -1, 64)
	}
	text, _ := strconv.ParseFloat(strconv.FormatFloat(x, 'g', 4, 64), 64)
	return strconv.FormatFloat(text, 'f', -1, 64)
}

// wideTable returns a CSV table for human readers. The table has one column per measure. Each row holds the
// values of one series in one row of a panel.
func (p *chart) wideTable() []byte {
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
	for i := range p.panels {
		for _, l := range lanesOf(&p.panels[i], false) {
			row := []string{p.panels[i].Title, p.panels[i].Rows[int(l.x.X)], l.s.Label}
			several = several || row[1] != row[2] && len(p.panels[i].Series) > 1
			for _, v := range l.x.Values {
				if text := formatNumber(v.X); math.IsInf(v.X, 1) {
					row = append(row, "> limit")
				} else {
					row = append(row, text)
				}
			}
			rows = append(rows, withFacts(p.withVersion(l.s, row...), l.s.Mode, strconv.Itoa(l.x.Disturbed)))
		}
	}
	var shown [][]string
	head := withFacts(p.withVersion(nil, append([]string{"", "", ""}, p.panels[0].Parts...)...), "mode", "disturbed trials (!)")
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
	return escape.CSV(shown)
}
