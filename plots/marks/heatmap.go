package marks

import (
	"cmp"
	"image/color"
	"math"
	"slices"
	"strconv"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"raftzab/analysis/verdict"
	"raftzab/internal/catalog"
	"raftzab/internal/text/number"
	"raftzab/plots/figure"
)

// A heat map has a row for each series, from the bottom upwards. Each cell shows its value, so the map can be read in grey.

func (b *builder) heatmap() bool {
	p := b.chart
	if i := slices.IndexFunc(p.panels, hasUndecided); i >= 0 {
		p.remarks.Undecided = printedNumber(&p.panels[i], *p.panels[i].Neutral)
	}
	b.drawing = p.drawHeatmap()
	return true
}

// isUndecided reports whether the trials do not show that a ratio differs from its neutral value.
func isUndecided(x figure.Point, neutral *float64) bool {
	v := x.Values[0]
	return neutral != nil && isFinite(v) && (x.Tied || v.Interval == nil || v.Interval.Contains(*neutral))
}

func hasUndecided(panel figure.Panel) bool {
	return slices.ContainsFunc(lanesOf(&panel, false), func(l lane) bool { return isUndecided(l.x, panel.Neutral) })
}

// A colorScale maps values to colours. With a neutral value it is white there, and equally dark at both ends.
type colorScale struct {
	scale
	neutral   *float64
	low, high color.RGBA
}

// colorScaleOf returns the colours of panel i. Panels with the same measure share them.
func (p *chart) colorScaleOf(i int) colorScale {
	panel := &p.panels[i]
	var values []float64
	for j := range p.panels {
		if p.panels[j].Axis == panel.Axis {
			for _, l := range lanesOf(&p.panels[j], false) {
				values = append(values, l.x.Values[0].X) // Bounds get no colour.
			}
		}
	}
	_, limits := p.f.Limits()
	kind, low, high := p.f.YScale, white, catalog.Blue
	if n := panel.Neutral; n != nil {
		low, high = catalog.Blue, catalog.Vermilion
		if *n > 0 && !slices.ContainsFunc(values, func(v float64) bool { return v < 0 }) {
			kind = cmp.Or(kind, "log")
		}
		kind = cmp.Or(kind, "linear")
		values = append(values, *n+0.25*cmp.Or(*n, 1)) // Small differences stay pale.
	}
	s := colorScale{scaleWithin(values, kind, limits), panel.Neutral, *cmp.Or(panel.PartColors[0], &low), *cmp.Or(panel.PartColors[1], &high)}
	if n := s.neutral; n != nil {
		reach := max(math.Abs(s.distance(*n, s.scale.low)), math.Abs(s.distance(*n, s.scale.high)))
		if !s.cutLow {
			s.scale.low = s.moved(*n, -reach)
		}
		if !s.cutHigh {
			s.scale.high = s.moved(*n, reach)
		}
	}
	return s
}

// distance returns the distance between two values on the scale, and moved is its inverse.
func (s colorScale) distance(from, to float64) float64 {
	if s.log {
		return math.Log(to / from)
	}
	return to - from
}

func (s colorScale) moved(from, distance float64) float64 {
	if s.log {
		return from * math.Exp(distance)
	}
	return from + distance
}

func (s colorScale) colorOf(v float64) color.RGBA {
	const darkest = 0.85 // keeps the numbers readable
	v = min(max(v, s.scale.low), s.scale.high)
	share := func(from, end float64) float64 {
		if from == end {
			return 0
		}
		return darkest * min(max(s.distance(from, v)/s.distance(from, end), 0), 1)
	}
	switch {
	case s.neutral == nil:
		return blend(s.low, s.high, share(s.scale.low, s.scale.high))
	case v < *s.neutral:
		return blend(white, s.low, share(*s.neutral, s.scale.low))
	}
	return blend(white, s.high, share(*s.neutral, s.scale.high))
}

// legend returns entries for the ends and the middle of the scale.
func (s colorScale) legend(panel *figure.Panel) (entries []legendEntry) {
	middle := *cmp.Or(s.neutral, new(s.moved(s.scale.low, s.distance(s.scale.low, s.scale.high)/2)))
	for _, v := range []float64{s.scale.low, middle, s.scale.high} {
		label := printedNumber(panel, v)
		switch {
		case panel.Winners[0] == "":
		case v < middle:
			label += ": " + panel.Winners[0]
		case v > middle:
			label += ": " + panel.Winners[1]
		}
		entries = append(entries, legendEntry{label, 12, func(c draw.Canvas, left, right, y vg.Length) {
			fillBox(c, gridGrey, left-0.5, right+0.5, y-4, y+4)
			fillBox(c, s.colorOf(v), left, right, y-3.5, y+3.5)
		}})
	}
	return entries
}

// shortNumber formats a number with three significant digits, or two if it is below 1.
func shortNumber(x float64) string {
	if math.Abs(x) < 1 {
		return number.Field(x, 2)
	}
	return number.Grouped(number.Format(x))
}

// heatDecimals returns the number of decimals in all cells that show a measure. It gives the largest value at most four digits.
func (p *chart) heatDecimals(measure string) int {
	needed, largest := 0, 0.0
	for _, panel := range p.panels {
		for _, l := range lanesOf(&panel, false) {
			if v := inUnitOf(measure, &panel, 0, l.x.Values[0]); panel.Axis == measure && isFinite(v) {
				_, decimals, _ := strings.Cut(shortNumber(v.X), ".")
				needed, largest = max(needed, len(decimals)), max(largest, math.Abs(v.X))
			}
		}
	}
	return int(max(0, min(float64(needed), 3-math.Floor(math.Log10(largest)))))
}

// fixedNumber formats a number with the given decimals, or with more if rounding would distort it.
func fixedNumber(x float64, decimals int) string {
	if x == 0 {
		return "0"
	}
	label := strconv.FormatFloat(x, 'f', decimals, 64)
	if math.Abs(number.Parse(label)-x) <= 0.05*math.Abs(x) {
		return number.Grouped(label)
	}
	return shortNumber(x)
}

// heatText returns the text of a cell.
func heatText(x figure.Point, panel *figure.Panel, decimals int) string {
	v := inUnitOf(panel.Axis, panel, 0, x.Values[0])
	label := fixedNumber(v.X, decimals)
	switch {
	case isOpen(v) && panel.Neutral != nil: // A bound would suggest a direction.
		label = number.Unknown
	case isOpen(v), isBeyondAll(v):
		label = tableText(v)
	case isUndecided(x, panel.Neutral):
		label = "(" + label + ")"
	}
	return label + signsOf(x)
}

// openGrey fills a cell whose value is open.
var openGrey = blend(white, black, 0.25)

// heatRowHeight is the height of a row of cells.
const heatRowHeight = 17

func (p *chart) drawHeatmap() drawing {
	var legend []legendEntry
	if p.axisName() != "" && p.hasValue(func(v verdict.Value) bool { return !isOpen(v) }) {
		legend = p.colorScaleOf(0).legend(&p.panels[0])
	}
	legend = append(legend, p.gapKeys()...)
	namedOnce := len(p.panels) > 2 && p.axisName() != "" && p.f.Legend == "" // Narrow panels have no room to repeat the measure.
	if namedOnce {
		legend = slices.Insert(legend, 0, markKey(p.axisName()+":", 0, func(draw.Canvas, vg.Point) {}))
	}
	var rows int
	var decimals []int
	var names []string
	var labelWidth, cellsWidth vg.Length
	for i := range p.panels {
		panel := &p.panels[i]
		decimals = append(decimals, p.heatDecimals(panel.Axis))
		rows = max(rows, len(panel.Series))
		for _, l := range lanesOf(panel, false) {
			names = append(names, l.s.Label)
			labelWidth = max(labelWidth, min(rowStyle.Width(l.s.Label), labelShare*oneColumn))
			cellsWidth = max(cellsWidth, vg.Length(len(panel.Rows))*(rowStyle.Width(heatText(l.x, panel, decimals[i]))+2))
		}
	}
	const axisRoom = 22
	if p.f.Width == "" && labelWidth+cellsWidth+axisRoom > oneColumn {
		p.f.Width = "page"
	}
	g := p.grid(legend, cmp.Or(p.f.XLabel, p.panels[0].XAxis), cmp.Or(p.f.YLabel, p.panels[0].SeriesAxis), 0)
	for i, panel := range p.panels { // No axis names the numbers.
		if namedOnce {
			break
		}
		if p.axisName() != "" && panel.Title != "" {
			g.titles[i] += ": "
		}
		g.titles[i] += p.axisName()
	}
	if labelWidth+cellsWidth+axisRoom > g.tileWidth() && p.f.PerRow == nil {
		g.columns, g.rows = 1, len(p.panels)
	}
	showsValues := labelWidth+cellsWidth+axisRoom <= g.tileWidth()
	if !showsValues {
		p.remarks.OnlyColors = true
		p.warnf("its cells are too narrow for their values, which only the CSV file has; use a larger width, or exchange x and by")
	}
	labels := p.columnLabels(g.tileWidth() - labelWidth - axisRoom)
	p.reportSkipped(labels)
	leastRow, below := tallestOf(names, labelWidth+1)+1, axisHeight+labels.extraHeight
	g.row = vg.Length(max(rows, 3))*max(heatRowHeight, leastRow) + below
	return p.toDrawing(&g, vg.Length(rows)*leastRow+below, func(i int) *plot.Plot {
		panel, colors, pl := &p.panels[i], p.colorScaleOf(i), newPanel()
		var names []string
		for _, s := range panel.Series {
			names = append(names, s.Label)
		}
		labels.applyTo(&pl.X, panel.Rows)
		columnLabels{width: labelWidth + 1}.applyTo(&pl.Y, names)
		for _, axis := range []*plot.Axis{&pl.X, &pl.Y} {
			axis.LineStyle.Width, axis.Tick.Length = 0, 0
		}
		pl.X.Padding = 1
		pl.Add(plotterFunc(func(c draw.Canvas, pl *plot.Plot) {
			x, y := pl.Transforms(&c)
			fillBox(c, gridGrey, c.Min.X, c.Max.X, c.Min.Y, c.Max.Y) // It shows between the cells, and where a value is missing.
			for row, s := range panel.Series {
				for _, point := range s.Points {
					if point.Empty {
						cross{color: darkGrey}.draw(c, vg.Point{X: x(point.X), Y: y(float64(row))})
						continue
					}
					const gap = 0.4
					fill, r := colors.colorOf(point.Values[0].X), float64(row)
					if isOpen(point.Values[0]) {
						fill = openGrey
					}
					fillBox(c, fill, x(point.X-0.5)+gap, x(point.X+0.5)-gap, y(r-0.5)+gap, y(r+0.5)-gap)
					if showsValues {
						label := heatText(point, panel, decimals[i])
						c.FillText(textStyle(small, inkOn(fill), text.XCenter, text.YCenter), vg.Point{X: x(point.X), Y: y(r) + 1}, label)
					}
				}
			}
		}))
		return pl
	})
}

// inkOn returns the colour of text on a background.
func inkOn(background color.Color) color.Color {
	if color.GrayModel.Convert(background).(color.Gray).Y < 128 {
		return white
	}
	return black
}
