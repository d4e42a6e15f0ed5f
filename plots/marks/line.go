package marks

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"raftzab/analysis/estimate"
	"raftzab/internal/catalog"
	"raftzab/plots/figure"
	"raftzab/plots/question"
)

// A lineChart plots series against a swept key. Series normally have both lines and markers. In a chart with
// simulated and live series, simulated series are lines and live series are markers.
//
// If a series has theoretical values, its line shows the theory instead of the data. But if other lines in
// the chart show data, the theoretical values get a separate dotted line below the data.
type lineChart struct {
	*chart
	mixed          bool // The chart has both simulated and live series.
	separateTheory bool
}

func newLineChart(p *chart) lineChart {
	var sim, live, with, without bool
	p.forEachSeries(func(s *figure.Series) {
		sim, live = sim || s.Mode == "sim", live || s.Mode == "live"
		with, without = with || hasTheory(s), without || !hasTheory(s)
	})
	return lineChart{chart: p, mixed: sim && live, separateTheory: with && (without || sim && live)}
}

func hasTheory(s *figure.Series) bool {
	return slices.ContainsFunc(s.Points, func(x figure.Point) bool { return x.Expected != nil })
}

// hasPositions reports whether some series depends on the key of the horizontal axis. The others are horizontal
// lines, which give the axis no range.
func (p *chart) hasPositions() (has bool) {
	p.forEachSeries(func(s *figure.Series) { has = has || !s.Constant })
	return has
}

// hasMeasuredX reports whether the horizontal axis shows a measurement.
func (p *chart) hasMeasuredX() (has bool) {
	p.forEachSeries(func(s *figure.Series) { has = has || s.Points[0].MeasuredX != nil })
	return has
}

// hasLines reports whether a line figure is more than a scatter plot of single points.
func (p *chart) hasLines() (has bool) {
	p.forEachSeries(func(s *figure.Series) { has = has || s.Constant || len(s.Points) > 1 })
	return has
}

// A transform maps data coordinates to a point on the canvas.
type transform func(x, y float64) vg.Point

// lineScale returns the horizontal axis of a line figure, and its label. Swept values get ticks.
func (p *chart) lineScale() (xs scale, label string) {
	var places, ends []float64
	p.forEachSeries(func(s *figure.Series) {
		for _, x := range s.Points {
			if !s.Constant {
				places = append(places, x.X)
			}
			if v := x.MeasuredX; v != nil && v.Interval != nil {
				ends = append(ends, v.Interval.Low, v.Interval.High)
			}
		}
	})
	limits, _ := p.f.Limits()
	p.reportHidden(limits, places)
	measured := p.hasMeasuredX()
	hasOwnTicks := !measured && !p.hasRange && limits.Min == nil && limits.Max == nil
	for _, x := range p.published {
		hasOwnTicks = hasOwnTicks && (x.x == math.Round(x.x) || slices.Contains(places, x.x))
		places = append(places, x.x)
	}
	kind, _ := p.f.Scales()
	if p.hasRange && question.IsWide(slices.Min(places), slices.Max(places)) {
		kind = cmp.Or(kind, "log")
	}
	xs = scaleWithin(places, kind, limits)
	for _, x := range ends {
		xs = xs.including(x)
	}
	if !xs.log && !xs.cutLow && !measured && slices.Min(places) < xs.high {
		xs.low = slices.Min(places)
	}
	xs = xs.withPadding(0.04, 0.04)
	if hasOwnTicks && !xs.zero {
		xs.ticks = commonPlaces(places, xs)
	}
	name, isShare := p.panels[0].XAxis, p.panels[0].XIsShare
	if isShare && !measured { // Captions and legends also give these settings in per cent.
		name += " (%)"
	}
	switch {
	case isShare && estimate.SaysPercent(cmp.Or(p.f.XLabel, name)):
		xs.per = percent
	case strings.HasSuffix(name, "(ms)"):
		xs.per = tickUnitOf(name, p.f.XLabel, places)
	}
	return xs, xs.label(name, p.f.XLabel)
}

func drawLines(p *chart) drawing {
	xs, xName := p.lineScale()
	_, limits := p.f.Limits()
	p.reportHidden(limits, p.allValues())
	l := newLineChart(p)
	legend := slices.Concat(l.legend(), p.keys(), p.crossingKeys())
	g := p.grid(legend, xName, p.valueScale(0).label(p.axisName(), p.f.YLabel), p.panelHeight())
	return p.toDrawing(&g, leastPanelHeight, func(i int) *plot.Plot {
		pl := newPanel()
		ys := p.valueScale(i).withPadding(0, 0.06)
		if ys.log || l.mixed || slices.Min(p.valuesOf(&p.panels[i])) < ys.low+0.02*(ys.high-ys.low) { // Keep the axis from hiding a marker.
			ys = ys.withPadding(0.06, 0)
		}
		if slices.Contains(p.valuesOf(&p.panels[i]), math.Inf(1)) || p.hasValue(hasOneBound) { // Leave room for the arrows.
			ys = ys.withPadding(0, 0.1)
		}
		ys.cutLow = ys.cutLow || ys.log && !ys.zero // Intervals and theoretical values can leave the panel.
		xs.applyTo(&pl.X, g.tileWidth()-30)
		ys.applyTo(&pl.Y, 0)
		pl.Add(p.shading(xs), gridLines(false, true), p.drawCrossings(i, xs, ys))
		pl.Add(axisBreaks(xs, ys), neutralLine(&p.panels[i], ys), plotterFunc(func(c draw.Canvas, pl *plot.Plot) {
			x, y := pl.Transforms(&c)
			at := func(a, b float64) vg.Point { return vg.Point{X: x(xs.position(a)), Y: y(ys.position(b))} }
			l.drawPanel(c, p.panels[i].Series, at, ys)
			p.drawPublished(c, i, at)
		}))
		return pl
	})
}

// commonPlaces returns the distinct places in rising order. Of two places that nearly coincide, it keeps the one
// that more points have. It returns nil if there are too many places for ticks.
func commonPlaces(places []float64, xs scale) (ticks []float64) {
	points := map[float64]int{}
	for _, x := range places {
		points[x]++
	}
	near := 0.04 * (xs.position(xs.high) - xs.position(xs.low))
	distinct := slices.Sorted(maps.Keys(points))
	if len(distinct) > maxMarkers {
		return nil
	}
	for _, x := range distinct {
		if !slices.ContainsFunc(distinct, func(o float64) bool { return points[o] > points[x] && math.Abs(xs.position(o)-xs.position(x)) < near }) {
			ticks = append(ticks, x)
		}
	}
	return ticks
}

// theoryLine is wider than the line of a series, so that both are visible where they agree.
var theoryLine = draw.LineStyle{Color: blend(white, black, 0.35), Width: 2.8, Dashes: []vg.Length{2, 1.5}}

// legend returns the entries for the series, the theory line and the pale lines.
func (l lineChart) legend() []legendEntry {
	entries := l.chart.legend(func(s *figure.Series) (line, mark bool, mode string) {
		switch {
		case !l.mixed || s.Constant:
			return l.hasLines(), !s.Constant && !l.isLineOnly(s), s.Mode
		case s.Mode == "live" || len(s.Points) == 1:
			return false, true, s.Mode
		}
		return true, l.hasCounterpart(s, "live"), "live"
	})
	if l.separateTheory {
		entries = append(entries, lineKey("theory"+l.theorySuffix(), theoryLine))
	} else if slices.ContainsFunc(l.panels[0].Series, func(s figure.Series) bool { return hasTheory(&s) }) {
		entries = append(entries, anyLineKey("lines: theory"))
	}
	pale := false
	l.forEachSeries(func(s *figure.Series) { pale = pale || s.Unforwarded })
	if pale {
		entries = append(entries, lineKey("pale: cannot forward, so writer still at leader", draw.LineStyle{Color: tintColor(catalog.Blue, 0.6), Width: 1.4}))
	}
	return entries
}

// theorySuffix returns the end of the legend text for the theory line, for example " for Raft". It returns ""
// if several systems have theoretical values.
func (l lineChart) theorySuffix() string {
	var systems []string
	l.forEachSeries(func(s *figure.Series) {
		if hasTheory(s) && !slices.Contains(systems, s.System) {
			systems = append(systems, s.System)
		}
	})
	if len(systems) > 1 {
		return ""
	}
	return " for " + figure.SystemName(systems[0])
}

// maxMarkers is the number of points above which the markers of a series would hide each other.
const maxMarkers = 60

// isLineOnly reports whether a series is drawn as a line without markers.
func (l lineChart) isLineOnly(s *figure.Series) bool {
	dense := !l.mixed && len(s.Points) > maxMarkers && s.Points[0].Expected == nil
	return (dense || l.mixed && s.Mode == "sim") && len(s.Points) > 1 && s.Points[0].Trials == nil
}

// isMarksOnly reports whether a series is drawn without a line.
func (l lineChart) isMarksOnly(s *figure.Series) bool {
	return !s.Constant && (len(s.Points) == 1 || l.mixed && s.Mode == "live")
}

// drawPanel draws the series of one panel. It draws the theory first and markers last, so that nothing hides the
// data.
func (l lineChart) drawPanel(c draw.Canvas, all []figure.Series, at transform, ys scale) {
	l.drawTheory(c, all, at)
	for i := range all {
		l.drawBands(c, &all[i], at)
	}
	var curves []curve
	for i := range all {
		curves = append(curves, curve{styleOf(&all[i], l.systems).line, l.lineOf(c, &all[i], at, ys)})
	}
	if slices.ContainsFunc(all, func(s figure.Series) bool { return s.Constant || l.isLineOnly(&s) }) {
		l.drawCurves(c, curves)
	} else { // The markers already show which lines coincide.
		for _, x := range curves {
			for _, part := range x.parts {
				strokeInside(c, x.style, part)
			}
		}
	}
	var offsets pointOffsets
	if !l.hasRange { // Markers beside their place would contradict the crossing.
		offsets = l.offsetsOf(c, all, at, ys)
	}
	l.remarks.MovedMarkers = l.remarks.MovedMarkers || len(offsets) > 0
	var signed []signedPoint
	for i := range all {
		for _, x := range l.drawMarkers(c, &all[i], at, ys, offsets) {
			isNear := func(o signedPoint) bool {
				d := o.Sub(x.Point)
				return o.signs == x.signs && max(d.X, -d.X) < 4 && max(d.Y, -d.Y) < normal
			}
			if !slices.ContainsFunc(signed, isNear) { // Overlapping markers share a sign.
				signed = append(signed, x)
				drawSigns(c, x.signs, x.Point)
			}
		}
	}
}

// A signedPoint is the place of a marker that has signs.
type signedPoint struct {
	vg.Point
	signs string
}

// drawTheory draws the theoretical values if they have a separate line.
func (l lineChart) drawTheory(c draw.Canvas, all []figure.Series, at transform) {
	for i := range all {
		if s := &all[i]; l.separateTheory && hasTheory(s) && !l.hasCounterpart(s, "sim") {
			strokeInside(c, theoryLine, theoryPoints(s, at))
		}
	}
}

// theoryPoints returns the theoretical values of a series as canvas points.
func theoryPoints(s *figure.Series, at transform) (line []vg.Point) {
	for _, x := range s.Points {
		if x.Expected != nil {
			line = append(line, at(x.X, *x.Expected))
		}
	}
	return line
}

// drawBands shades the range between the percentiles that the key band asks for. Without that key, it shades the
// confidence intervals of a series that has no markers.
func (l lineChart) drawBands(c draw.Canvas, s *figure.Series, at transform) {
	var low, high []vg.Point
	for _, x := range s.Points {
		ends := bandOf(x)
		if v := x.Values[0]; l.f.Band == nil && l.isLineOnly(s) && isFinite(v) && v.Interval != nil {
			ends = []float64{v.Interval.Low, v.Interval.High}
		}
		if ends != nil {
			low, high = append(low, at(x.X, ends[0])), append(high, at(x.X, ends[1]))
		}
	}
	fill := styleOf(s, l.systems).bandFill()
	switch {
	case low == nil:
	case s.Constant:
		fillBox(c, fill, c.Min.X, c.Max.X, low[0].Y, high[0].Y)
	case !l.isMarksOnly(s):
		slices.Reverse(high)
		c.FillPolygon(fill, c.ClipPolygonXY(append(low, high...)))
	}
}

// lineOf returns the parts of the line of a series, or nil if the series has only markers. It draws a thin guide across the gaps.
func (l lineChart) lineOf(c draw.Canvas, s *figure.Series, at transform, ys scale) [][]vg.Point {
	var line, guide []vg.Point // The guide also leads through the bounds of open values.
	var earlier [][]vg.Point   // An open value ends a line.
	for _, x := range s.Points {
		v := x.Values[0]
		if isOpen(v) {
			earlier = append(earlier, line)
			line = nil
		}
		y := placesOf(v)[0]
		if math.IsNaN(y) || math.IsInf(y, 0) || (y <= 0 && ys.log) { // A logarithmic axis has no slope toward 0.
			continue
		}
		guide = append(guide, at(x.X, y))
		if !isOpen(v) {
			line = append(line, at(x.X, y))
		}
	}
	switch {
	case s.Constant && len(line) > 0:
		return [][]vg.Point{{{X: c.Min.X, Y: line[0].Y}, {X: c.Max.X, Y: line[0].Y}}}
	case hasTheory(s) && !l.separateTheory:
		return [][]vg.Point{theoryPoints(s, at)}
	case l.mixed && s.Mode != "sim":
		return nil
	case earlier != nil:
		strokeInside(c, rangeLine(styleOf(s, l.systems).line.Color), guide)
	}
	return append(earlier, line)
}

// isOffLine reports whether the line of a series may not show point k: a zero on a logarithmic axis, or a point between gaps.
func isOffLine(s *figure.Series, k int, ys scale) bool {
	joins := func(k int) bool {
		return k >= 0 && k < len(s.Points) && isFinite(s.Points[k].Values[0]) && (!ys.log || s.Points[k].Values[0].X > 0)
	}
	return !joins(k) || !s.Constant && !joins(k-1) && !joins(k+1)
}

// drawMarkers draws the markers of a series, and returns those that have signs.
func (l lineChart) drawMarkers(c draw.Canvas, s *figure.Series, place transform, ys scale,
	offsets pointOffsets) (signed []signedPoint) {
	style := styleOf(s, l.systems)
	whisker := draw.LineStyle{Color: style.line.Color, Width: 0.6}
	for k, x := range s.Points {
		v, offset, c := x.Values[0], vg.Point{X: offsets[&s.Points[k]]}, c
		at := func(x, y float64) vg.Point { return place(x, y).Add(offset) }
		if isInside(c, vg.Point{X: place(x.X, 0).X, Y: c.Min.Y}) { // Its marks can spread beyond an end of the axis.
			c = draw.Crop(c, -widestOffset-trialsWidth, widestOffset+trialsWidth, 0, 0)
		}
		centre := at(x.X, v.X)
		if band := bandOf(x); band != nil && l.isMarksOnly(s) {
			fillBox(c, style.bandFill(), centre.X-2.5, centre.X+2.5, at(x.X, band[0]).Y, at(x.X, band[1]).Y)
		}
		if s.Constant {
			centre.X = c.Center().X
		}
		spread := vg.Length(trialsWidth)
		if x.MeasuredX != nil {
			spread = 0
		}
		column := centre.X
		inColumn := func(y float64) vg.Point { return vg.Point{X: column, Y: at(x.X, y).Y} }
		switch {
		case math.IsNaN(v.X):
			continue
		case isOpen(v):
			centre = style.marker.drawOpen(c, v, inColumn, plumb)
		case isBeyondAll(v):
			centre.Y = c.Max.Y
			if isInside(c, centre) {
				drawCensored(c, style.line.Color, centre)
			}
		case isBound(v, ys):
			centre.Y = at(x.X, v.Interval.High).Y
			if isInside(c, centre) {
				drawBound(c, style.line.Color, centre, vg.Point{Y: -1})
			}
		case !isInside(c, centre):
			style.marker.drawValue(c, centre)
		case !s.Constant && !l.isLineOnly(s), isOffLine(s, k, ys):
			drawInterval(c, whisker, v, inColumn, markerSpan)
			if x.MeasuredX != nil {
				drawInterval(c, whisker, *x.MeasuredX, func(x float64) vg.Point { return at(x, v.X) }, markerSpan)
			}
			for i, y := range x.Trials {
				style.marker.drawTrial(c, at(x.X, y).Add(vg.Point{X: jitter(i, len(x.Trials), spread)}))
			}
			style.marker.draw(c, centre)
		case s.Constant || hasOpenEnd(v):
			drawInterval(c, whisker, v, inColumn, markerSpan)
		}
		if signs := signsOf(x); signs != "" {
			signed = append(signed, signedPoint{centre, signs})
		}
	}
	return signed
}
