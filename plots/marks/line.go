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

// A lines is a picture whose series stand over what is varied, to scale. Series have lines and marks.
// But where simulated and live series meet, the simulated ones are lines, and the live ones marks.
// What theory expects is a line: that of the series, or a dotted one if other lines are data.
type lines struct {
	*picture
	mixed       bool // it has simulated and live series
	theoryApart bool
}

func linesOf(p *picture) lines {
	var sim, live, with, without bool
	p.each(func(s *figure.Series) {
		sim, live = sim || s.Mode == "sim", live || s.Mode == "live"
		with, without = with || hasTheory(s), without || !hasTheory(s)
	})
	return lines{p, sim && live, with && (without || sim && live)}
}

func hasTheory(s *figure.Series) bool {
	return slices.ContainsFunc(s.Points, func(x figure.Point) bool { return x.Expected != nil })
}

// A placer turns a pair of values into a point of the canvas.
type placer func(x, y float64) vg.Point

func drawLines(p *picture, published []cross) drawing {
	var places []float64
	p.each(func(s *figure.Series) {
		for _, x := range s.Points {
			if !s.Constant {
				places = append(places, x.X)
			}
		}
	})
	l := linesOf(p)
	g := gridOf(p.titles(), l.legend(), p.panels[0].XAxis, p.axisName(), p.height())
	xs := scaleOf(places, p.f.XScale)
	if !xs.log {
		xs.low = slices.Min(places)
	}
	xs = xs.padded(0.04, 0.04)
	if !xs.zero {
		slices.Sort(places)
		xs.marks = slices.Compact(places)
	}
	return g.drawing(func(i int) *plot.Plot {
		pl := newPanel()
		ys := scaleOf(p.numbers(i), p.f.YScale).padded(0, 0.06)
		if ys.log || l.mixed { // so that the axis hides no mark
			ys = ys.padded(0.04, 0)
		}
		xs.apply(&pl.X, g.tileWidth()-30)
		ys.apply(&pl.Y, 0)
		pl.Add(gridLines(false, true), painter(func(c draw.Canvas, pl *plot.Plot) {
			x, y := pl.Transforms(&c)
			at := func(a, b float64) vg.Point { return vg.Point{X: x(xs.at(a)), Y: y(ys.at(b))} }
			l.panel(c, p.panels[i].Series, at)
			for _, r := range published {
				r.draw(c, at(r.x, r.y))
			}
		}))
		return pl
	})
}

var theoryLine = draw.LineStyle{Color: black, Width: 0.9, Dashes: []vg.Length{1, 1.5}}

// legend has the series, and what other lines mean.
func (l lines) legend() []entry {
	entries := l.picture.legend(func(s *figure.Series) (line, mark bool, mode string) {
		switch {
		case !l.mixed || s.Constant:
			return true, !s.Constant, s.Mode
		case s.Mode == "live" || len(s.Points) == 1:
			return false, true, s.Mode
		}
		return true, l.twin(s, "live"), "live"
	})
	stroke := func(style draw.LineStyle) func(c draw.Canvas, left, right, y vg.Length) {
		return func(c draw.Canvas, left, right, y vg.Length) { c.StrokeLine2(style, left, y, right, y) }
	}
	if l.theoryApart {
		entries = append(entries, entry{"theory" + l.theoryOf(), 22, stroke(theoryLine)})
	}
	pale := false
	l.each(func(s *figure.Series) { pale = pale || s.Unforwarded })
	if pale {
		entries = append(entries, entry{"pale: cannot forward, so writer still at leader", 22, stroke(draw.LineStyle{Color: tint(catalog.Blue, 0.6), Width: 1.4})})
	}
	return entries
}

// theoryOf names the system that theory is about, if there is only one.
func (l lines) theoryOf() string {
	var systems []string
	l.each(func(s *figure.Series) {
		if hasTheory(s) && !slices.Contains(systems, s.System) {
			systems = append(systems, s.System)
		}
	})
	if len(systems) > 1 {
		return ""
	}
	return " for " + figure.SystemName(systems[0])
}

// isBare reports whether a series is a line without marks.
func (l lines) isBare(s *figure.Series) bool {
	return l.mixed && s.Mode == "sim" && len(s.Points) > 1 && s.Points[0].Trials == nil
}

// panel draws series: first all that must not hide data, and last the marks.
func (l lines) panel(c draw.Canvas, all []figure.Series, at placer) {
	for i := range all {
		if l.isBare(&all[i]) {
			l.band(c, &all[i], at)
		}
	}
	if !l.mixed {
		for i := range all {
			l.line(c, &all[i], at)
			l.marks(c, &all[i], at, 0, widestLane)
		}
		l.theory(c, all, at)
		return
	}
	for i := range all {
		l.line(c, &all[i], at)
	}
	l.theory(c, all, at)
	live, width := lanesOfLive(c, all, at)
	for i := range all {
		shift := vg.Length(0)
		if k := slices.Index(live, i); k >= 0 {
			shift = (vg.Length(k) - vg.Length(len(live)-1)/2) * width
		}
		l.marks(c, &all[i], at, shift, width)
	}
}

// theory draws what theory expects, if that is not the line of the series.
func (l lines) theory(c draw.Canvas, all []figure.Series, at placer) {
	for i := range all {
		if s := &all[i]; l.theoryApart && hasTheory(s) && !l.twin(s, "sim") {
			c.StrokeLines(theoryLine, expected(s, at))
		}
	}
}

// Widths of the lane in which a series has its mark at one value: alone, and with its single trials.
const (
	markLane   = 3.6
	widestLane = 6.5
)

// lanesOfLive returns the indexes of the live series, and how far apart their marks stand at one value.
// The marks of two values stay apart, and inside the panel.
func lanesOfLive(c draw.Canvas, all []figure.Series, at placer) (live []int, width vg.Length) {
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

// expected is the line of theory.
func expected(s *figure.Series, at placer) (line []vg.Point) {
	for _, x := range s.Points {
		if x.Expected != nil {
			line = append(line, at(x.X, *x.Expected))
		}
	}
	return line
}

// band draws the intervals of a line.
func (l lines) band(c draw.Canvas, s *figure.Series, at placer) {
	var low, high []vg.Point
	for _, x := range s.Points {
		if v := x.Values[0]; known(v) && v.Interval != nil {
			low, high = append(low, at(x.X, v.Interval.Low)), append(high, at(x.X, v.Interval.High))
		}
	}
	slices.Reverse(high)
	c.FillPolygon(tint(lookOf(s, l.systems).line.Color, 0.85), append(low, high...))
}

// line draws the line of a series, if it has one.
func (l lines) line(c draw.Canvas, s *figure.Series, at placer) {
	style := lookOf(s, l.systems).line
	var line []vg.Point
	for _, x := range s.Points {
		if v := x.Values[0]; known(v) {
			line = append(line, at(x.X, v.X))
		}
	}
	switch {
	case s.Constant && len(line) > 0:
		c.StrokeLine2(style, c.Min.X, line[0].Y, c.Max.X, line[0].Y)
	case hasTheory(s) && !l.theoryApart:
		c.StrokeLines(style, expected(s, at))
	case !l.mixed || s.Mode == "sim":
		c.StrokeLines(style, line)
	}
}

// marks draws the marks of a series, moved sideways by shift. Single trials spread over a lane.
func (l lines) marks(c draw.Canvas, s *figure.Series, at placer, shift, lane vg.Length) {
	style := lookOf(s, l.systems)
	moved := func(x, y float64) vg.Point { return at(x, y).Add(vg.Point{X: shift}) }
	for _, x := range s.Points {
		v := x.Values[0]
		if math.IsInf(v.X, 1) { // more than half of the trials are censored
			top := vg.Point{X: moved(x.X, 0).X, Y: c.Max.Y}
			c.StrokeLine2(draw.LineStyle{Color: style.line.Color, Width: 1}, top.X, top.Y-7, top.X, top.Y)
			marker{style.line.Color, triangleUp, true}.draw(c, vg.Point{X: top.X, Y: top.Y - 2})
			continue
		}
		if s.Constant || l.isBare(s) || !known(v) {
			continue
		}
		if v.Interval != nil && !math.IsInf(v.Interval.High, 0) {
			low, high := moved(x.X, v.Interval.Low), moved(x.X, v.Interval.High)
			if high.Y-low.Y > 4 { // else the marker hides it
				whisker(c, draw.LineStyle{Color: style.line.Color, Width: 0.6}, low, high)
			}
		}
		for i, y := range x.Trials {
			style.marker.trial(c, moved(x.X, y).Add(vg.Point{X: spread(i, len(x.Trials), 0.9*lane)}))
		}
		style.marker.draw(c, moved(x.X, v.X))
	}
}
