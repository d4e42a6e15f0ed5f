package marks

import (
	"math"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"raftzab/plots/figure"
)

// maxSteps is the maximum number of steps drawn for a distribution.
const maxSteps = 400

// maxMarkedSteps is the largest number of steps for which every step gets a marker.
const maxMarkedSteps = 40

// drawCDFs draws the cumulative distribution of each series. A curve with censored trials stays below 1 and
// continues horizontally to the right edge.
func drawCDFs(p *chart, published []cross) drawing {
	var values []float64
	p.forEachSeries(func(s *figure.Series) {
		values = append(values, s.Sample[0], s.Sample.Quantile(0.999))
		if n := len(s.Sample) - s.Sample.Censored(); n > 0 {
			values = append(values, s.Sample[n-1])
		}
	})
	for _, r := range published {
		values = append(values, r.x)
	}
	kind := p.f.XScale
	xs := scaleOf(values, kind)
	if xs.zero {
		xs.low = xs.high / 1e4
	}
	xs = xs.withPadding(0.02, 0.03)
	if !xs.log {
		xs.low = 0
	}
	ys := scale{high: 1}.withPadding(0, 0.02)
	g := gridOf(p.panelTitles(), p.legend(lineAndMark), p.panels[0].Axis, "share of trials", p.panelHeight())
	return g.toDrawing(func(i int) *plot.Plot {
		pl := newPanel()
		xs.applyTo(&pl.X, g.tileWidth()-30)
		ys.applyTo(&pl.Y, 0)
		pl.Add(gridLines(true, true), plotterFunc(func(c draw.Canvas, pl *plot.Plot) {
			x, y := pl.Transforms(&c)
			at := func(a, b float64) vg.Point { return vg.Point{X: x(xs.position(a)), Y: y(b)} }
			for j := range p.panels[i].Series {
				p.drawCDF(c, &p.panels[i].Series[j], at)
			}
			for _, r := range published {
				r.draw(c, at(r.x, r.y))
			}
		}))
		return pl
	})
}

// drawCDF draws one distribution as a step function.
func (p *chart) drawCDF(c draw.Canvas, s *figure.Series, at func(x, y float64) vg.Point) {
	style := styleOf(s, p.systems)
	n, all := len(s.Sample)-s.Sample.Censored(), float64(len(s.Sample))
	shown := min(n, maxSteps)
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
		if shown <= maxMarkedSteps || hasMarker(i, shown, s.Variant+slices.Index(shapes, style.marker.shape)) {
			style.marker.draw(c, corner)
		}
	}
}

// hasMarker reports whether step i gets a marker in a large sample with n steps. Only three steps get a
// marker. The positions of the markers differ slightly between series.
func hasMarker(i, n, series int) bool {
	for _, q := range []float64{0.2, 0.45, 0.7} {
		if i == int((q+0.04*float64(series%5))*float64(n)) {
			return true
		}
	}
	return false
}
