package marks

import (
	"math"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"raftzab/plots/figure"
)

// steps is how many of a distribution are drawn.
const steps = 400

// few is up to how many values each has a marker.
const few = 40

// drawCDFs draws the share of trials up to each value. A curve with censored trials goes
// on at its height to the edge.
func drawCDFs(p *picture, published []cross) drawing {
	var values []float64
	p.each(func(s *figure.Series) {
		values = append(values, s.Sample[0], s.Sample.Quantile(0.999))
		if n := len(s.Sample) - s.Sample.Censored(); n > 0 {
			values = append(values, s.Sample[n-1])
		}
	})
	for _, r := range published {
		values = append(values, r.x)
	}
	how := p.f.XScale
	xs := scaleOf(values, how)
	if xs.zero {
		xs.low = xs.high / 1e4
	}
	xs = xs.padded(0.02, 0.03)
	if !xs.log {
		xs.low = 0
	}
	ys := scale{high: 1}.padded(0, 0.02)
	g := gridOf(p.titles(), p.legend(lineAndMark), p.panels[0].Axis, "share of trials", p.height())
	return g.drawing(func(i int) *plot.Plot {
		pl := newPanel()
		xs.apply(&pl.X, g.tileWidth()-30)
		ys.apply(&pl.Y, 0)
		pl.Add(gridLines(true, true), painter(func(c draw.Canvas, pl *plot.Plot) {
			x, y := pl.Transforms(&c)
			at := func(a, b float64) vg.Point { return vg.Point{X: x(xs.at(a)), Y: y(b)} }
			for j := range p.panels[i].Series {
				p.curve(c, &p.panels[i].Series[j], at)
			}
			for _, r := range published {
				r.draw(c, at(r.x, r.y))
			}
		}))
		return pl
	})
}

// curve draws one distribution in steps.
func (p *picture) curve(c draw.Canvas, s *figure.Series, at func(x, y float64) vg.Point) {
	style := lookOf(s, p.systems)
	n, all := len(s.Sample)-s.Sample.Censored(), float64(len(s.Sample))
	shown := min(n, steps)
	var line, corners []vg.Point
	before := 0.0
	for i := range shown {
		k := int(math.Round(float64(i) * float64(n-1) / float64(max(shown-1, 1))))
		share := float64(k+1) / all
		line = append(line, at(s.Sample[k], before), at(s.Sample[k], share))
		corners, before = append(corners, at(s.Sample[k], share)), share
	}
	if len(line) > 0 {
		line = append(line, vg.Point{X: c.Max.X, Y: line[len(line)-1].Y})
	}
	c.StrokeLines(style.line, line)
	for i, corner := range corners {
		if shown <= few || marked(i, shown, s.Variant+slices.Index(shapes, style.marker.shape)) {
			style.marker.draw(c, corner)
		}
	}
}

// marked reports whether a step of a large sample has a marker: three have, a little apart
// from series to series.
func marked(i, n, series int) bool {
	for _, q := range []float64{0.2, 0.45, 0.7} {
		if i == int((q+0.04*float64(series%5))*float64(n)) {
			return true
		}
	}
	return false
}
