package marks

import (
	"fmt"
	"math"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"raftzab/bench/verdict"
	"raftzab/plots/figure"
)

// A picture is panels on their way to a drawing.
type picture struct {
	f       *figure.Figure
	panels  []figure.Panel
	systems []string
	live    []figure.Measured
}

func pictureOf(f *figure.Figure, panels []figure.Panel) *picture {
	p := &picture{f: f, panels: panels}
	p.each(func(s *figure.Series) {
		if !slices.Contains(p.systems, s.System) {
			p.systems = append(p.systems, s.System)
		}
	})
	return p
}

func (p *picture) each(what func(s *figure.Series)) {
	for i := range p.panels {
		for j := range p.panels[i].Series {
			what(&p.panels[i].Series[j])
		}
	}
}

// titles are those of the panels, with letters where there are several.
func (p *picture) titles() []string {
	titles := make([]string, len(p.panels))
	for i := range p.panels {
		if titles[i] = p.panels[i].Title; len(p.panels) > 1 {
			titles[i] = fmt.Sprintf("(%c) %s", 'a'+i, titles[i])
		}
	}
	return titles
}

// twin reports whether the picture has a series in another mode too.
func (p *picture) twin(s *figure.Series, mode string) (is bool) {
	p.each(func(o *figure.Series) {
		is = is || s.Mode != mode && o.Mode == mode && o.System == s.System && o.Key == s.Key
	})
	return is
}

// A sampler says how the legend shows a series: with a line, with a mark, and with the mark of which mode.
type sampler func(s *figure.Series) (line, mark bool, mode string)

func lineAndMark(s *figure.Series) (line, mark bool, mode string) { return true, true, s.Mode }
func onlyMark(s *figure.Series) (line, mark bool, mode string)    { return false, true, s.Mode }

// legend has an entry for each series, if there is more than one. A live series shares the entry of the
// same one simulated: captions say which marks are real.
func (p *picture) legend(sample sampler) (entries []entry) {
	p.each(func(s *figure.Series) {
		if p.twin(s, "sim") && s.Label != "real" || slices.ContainsFunc(entries, func(e entry) bool { return e.text == s.Label }) {
			return
		}
		style := lookOf(s, p.systems)
		line, mark, mode := sample(s)
		style.marker.filled = mode == "live"
		if s.Label == "real" || s.Label == "simulated" { // of any system
			style.line.Color = darkGrey
			style.marker = marker{darkGrey, circle, s.Mode == "live"}
		}
		width := vg.Length(8)
		if line {
			width = 22
		}
		entries = append(entries, entry{s.Label, width, func(c draw.Canvas, left, right, y vg.Length) {
			if line {
				c.StrokeLine2(style.line, left, y, right, y)
			}
			if mark {
				style.marker.draw(c, vg.Point{X: (left + right) / 2, Y: y})
			}
		}})
	})
	if len(entries) < 2 {
		return nil
	}
	return entries
}

// height is that of a panel with curves: less where two are one below the other.
func (p *picture) height() vg.Length {
	if len(p.panels) == 2 {
		return 1.5 * vg.Inch
	}
	return 1.85 * vg.Inch
}

// axisName is that of all panels; empty where they measure different things, which their
// titles then say.
func (p *picture) axisName() string {
	for _, o := range p.panels {
		if o.Axis != p.panels[0].Axis {
			return ""
		}
	}
	return p.panels[0].Axis
}

// numbers are all that stand on the axis of panel i: those of all panels that measure the
// same, so that these can be compared.
func (p *picture) numbers(i int) (all []float64) {
	for _, o := range p.panels {
		if o.Axis != p.panels[i].Axis {
			continue
		}
		for _, s := range o.Series {
			for _, x := range s.Points {
				v := x.Values[len(x.Values)-1] // of phases the sum
				all = append(append(all, v.X), x.Trials...)
				if v.Interval != nil {
					all = append(all, v.Interval.Low, v.Interval.High)
				}
				if x.Expected != nil {
					all = append(all, *x.Expected)
				}
			}
		}
	}
	return all
}

// whisker draws an interval from one point to the other, with tips.
func whisker(c draw.Canvas, style draw.LineStyle, from, to vg.Point) {
	const tip = 1.8
	c.StrokeLine2(style, from.X, from.Y, to.X, to.Y)
	for _, at := range []vg.Point{from, to} {
		if from.Y == to.Y {
			c.StrokeLine2(style, at.X, at.Y-tip, at.X, at.Y+tip)
		} else {
			c.StrokeLine2(style, at.X-tip, at.Y, at.X+tip, at.Y)
		}
	}
}

// spread returns how far the i-th of n single trials stands from the middle of a lane. Trials come in
// ascending order, so neighbours go to different sides.
func spread(i, n int, lane vg.Length) vg.Length {
	side := vg.Length(1 - 2*(i%2))
	return side * lane / 2 * vg.Length(i/2+1) / vg.Length((n+1)/2)
}

// known reports whether a number has a place: one among the censored has none.
func known(v verdict.Value) bool { return !math.IsNaN(v.X) && !math.IsInf(v.X, 0) }

// A painter is a plotter made of a function.
type painter func(c draw.Canvas, p *plot.Plot)

func (f painter) Plot(c draw.Canvas, p *plot.Plot) { f(c, p) }
