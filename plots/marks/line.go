package marks

import (
	"math"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"raftzab/internal/catalog"
	"raftzab/plots/figure"
)

// A lineChart plots series against a swept key. Series normally have both lines and markers. In a chart with
// simulated and live series, simulated series are lines and live series are markers.
//
// If a series has theoretical values, its line shows the theory instead of the data. But if other lines in
// the chart show data, the theoretical values get a separate dotted line.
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
	return lineChart{p, sim && live, with && (without || sim && live)}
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

// A transform maps data coordinates to a point on the canvas.
type transform func(x, y float64) vg.Point

func drawLines(p *chart, published []cross) drawing {
	var places []float64
	p.forEachSeries(func(s *figure.Series) {
		for _, x := range s.Points {
			if !s.Constant {
				places = append(places, x.X)
			}
		}
	})
	l := newLineChart(p)
	g := gridOf(p.panelTitles(), l.legend(), p.panels[0].XAxis, p.axisName(), p.panelHeight())
	xs := scaleOf(places, p.f.XScale)
	if !xs.log {
		xs.low = slices.Min(places)
	}
	xs = xs.withPadding(0.04, 0.04)
	if !xs.zero {
		slices.Sort(places)
		xs.ticks = slices.Compact(places)
	}
	return g.toDrawing(func(i int) *plot.Plot {
		pl := newPanel()
		ys := scaleOf(p.axisValues(i), p.f.YScale).withPadding(0, 0.06)
		if ys.log || l.mixed { // Keep the axis from hiding a marker.
			ys = ys.withPadding(0.04, 0)
		}
		xs.applyTo(&pl.X, g.tileWidth()-30)
		ys.applyTo(&pl.Y, 0)
		pl.Add(gridLines(false, true), plotterFunc(func(c draw.Canvas, pl *plot.Plot) {
			x, y := pl.Transforms(&c)
			at := func(a, b float64) vg.Point { return vg.Point{X: x(xs.position(a)), Y: y(ys.position(b))} }
			l.drawPanel(c, p.panels[i].Series, at)
			for _, r := range published {
				r.draw(c, at(r.x, r.y))
			}
		}))
		return pl
	})
}

var theoryLine = draw.LineStyle{Color: black, Width: 0.9, Dashes: []vg.Length{1, 1.5}}

// legend returns the entries for the series, the theory line and the pale lines.
func (l lineChart) legend() []legendEntry {
	entries := l.chart.legend(func(s *figure.Series) (line, mark bool, mode string) {
		switch {
		case !l.mixed || s.Constant:
			return true, !s.Constant, s.Mode
		case s.Mode == "live" || len(s.Points) == 1:
			return false, true, s.Mode
		}
		return true, l.hasCounterpart(s, "live"), "live"
	})
	stroke := func(style draw.LineStyle) func(c draw.Canvas, left, right, y vg.Length) {
		return func(c draw.Canvas, left, right, y vg.Length) { c.StrokeLine2(style, left, y, right, y) }
	}
	if l.separateTheory {
		entries = append(entries, legendEntry{"theory" + l.theorySuffix(), 22, stroke(theoryLine)})
	}
	pale := false
	l.forEachSeries(func(s *figure.Series) { pale = pale || s.Unforwarded })
	if pale {
		entries = append(entries, legendEntry{"pale: cannot forward, so writer still at leader", 22, stroke(draw.LineStyle{Color: tintColor(catalog.Blue, 0.6), Width: 1.4})})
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

// isLineOnly reports whether a series is drawn as a line without markers.
func (l lineChart) isLineOnly(s *figure.Series) bool {
	return l.mixed && s.Mode == "sim" && len(s.Points) > 1 && s.Points[0].Trials == nil
}

// drawPanel draws the series of one panel. It draws bands first and markers last, so that nothing hides the
// data.
func (l lineChart) drawPanel(c draw.Canvas, all []figure.Series, at transform) {
	for i := range all {
		if l.isLineOnly(&all[i]) {
			l.drawBand(c, &all[i], at)
		}
	}
	if !l.mixed {
		for i := range all {
			l.drawLine(c, &all[i], at)
			l.drawMarkers(c, &all[i], at, 0, widestLane)
		}
		l.drawTheory(c, all, at)
		return
	}
	for i := range all {
		l.drawLine(c, &all[i], at)
	}
	l.drawTheory(c, all, at)
	live, width := liveLanes(c, all, at)
	for i := range all {
		shift := vg.Length(0)
		if k := slices.Index(live, i); k >= 0 {
			shift = (vg.Length(k) - vg.Length(len(live)-1)/2) * width
		}
		l.drawMarkers(c, &all[i], at, shift, width)
	}
}

// drawTheory draws the theoretical values if they have a separate dotted line.
func (l lineChart) drawTheory(c draw.Canvas, all []figure.Series, at transform) {
	for i := range all {
		if s := &all[i]; l.separateTheory && hasTheory(s) && !l.hasCounterpart(s, "sim") {
			c.StrokeLines(theoryLine, theoryPoints(s, at))
		}
	}
}

// A lane is the horizontal space for the marker of one series at one x value. A lane normally has the width
// markLane. It has the width widestLane if single trials are shown too.
const (
	markLane   = 3.6
	widestLane = 6.5
)

// liveLanes returns the indexes of the live series and the distance between their markers at one x value. The
// distance is small enough that all markers stay inside the panel, and that markers of different x values do
// not mix.
func liveLanes(c draw.Canvas, all []figure.Series, at transform) (live []int, width vg.Length) {
	var places []vg.Length
	width = markLane
	for i := range all {
		if s := &all[i]; s.Mode == "live" && !s.Constant {
			live = append(live, i)
			for _, x := range s.Points {
				places = append(places, at(x.X, 0).X)
				if x.Trials != nil {
					width = widestLane
				}
			}
		}
	}
	slices.Sort(places)
	places = slices.Compact(places)
	for i, x := range places {
		room := 2 * min(x-c.Min.X, c.Max.X-x)
		if i > 0 {
			room = min(room, 0.7*(x-places[i-1]))
		}
		width = min(width, room/vg.Length(len(live)))
	}
	return live, width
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

// drawBand draws the confidence intervals of a series as a shaded band.
func (l lineChart) drawBand(c draw.Canvas, s *figure.Series, at transform) {
	var low, high []vg.Point
	for _, x := range s.Points {
		if v := x.Values[0]; isFinite(v) && v.Interval != nil {
			low, high = append(low, at(x.X, v.Interval.Low)), append(high, at(x.X, v.Interval.High))
		}
	}
	slices.Reverse(high)
	c.FillPolygon(tintColor(styleOf(s, l.systems).line.Color, 0.85), append(low, high...))
}

// drawLine draws the line of a series. It draws nothing for a series that is shown only as markers.
func (l lineChart) drawLine(c draw.Canvas, s *figure.Series, at transform) {
	style := styleOf(s, l.systems).line
	var line []vg.Point
	for _, x := range s.Points {
		if v := x.Values[0]; isFinite(v) {
			line = append(line, at(x.X, v.X))
		}
	}
	switch {
	case s.Constant && len(line) > 0:
		c.StrokeLine2(style, c.Min.X, line[0].Y, c.Max.X, line[0].Y)
	case hasTheory(s) && !l.separateTheory:
		c.StrokeLines(style, theoryPoints(s, at))
	case !l.mixed || s.Mode == "sim":
		c.StrokeLines(style, line)
	}
}

// drawMarkers draws the markers of a series. The argument shift moves the markers sideways. The argument lane
// is the width over which the dots of single trials are spread.
func (l lineChart) drawMarkers(c draw.Canvas, s *figure.Series, at transform, shift, lane vg.Length) {
	style := styleOf(s, l.systems)
	moved := func(x, y float64) vg.Point { return at(x, y).Add(vg.Point{X: shift}) }
	for _, x := range s.Points {
		v := x.Values[0]
		if math.IsInf(v.X, 1) { // More than half of the trials are censored.
			top := vg.Point{X: moved(x.X, 0).X, Y: c.Max.Y}
			c.StrokeLine2(draw.LineStyle{Color: style.line.Color, Width: 1}, top.X, top.Y-7, top.X, top.Y)
			marker{style.line.Color, triangleUp, true}.draw(c, vg.Point{X: top.X, Y: top.Y - 2})
			continue
		}
		if s.Constant || l.isLineOnly(s) || !isFinite(v) {
			continue
		}
		if v.Interval != nil && !math.IsInf(v.Interval.High, 0) {
			low, high := moved(x.X, v.Interval.Low), moved(x.X, v.Interval.High)
			if high.Y-low.Y > 4 { // Omit a short interval, because the marker would hide it.
				drawErrorBar(c, draw.LineStyle{Color: style.line.Color, Width: 0.6}, low, high)
			}
		}
		for i, y := range x.Trials {
			style.marker.drawTrial(c, moved(x.X, y).Add(vg.Point{X: jitter(i, len(x.Trials), 0.9*lane)}))
		}
		style.marker.draw(c, moved(x.X, v.X))
	}
}
