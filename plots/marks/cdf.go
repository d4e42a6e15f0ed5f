package marks

import (
	"cmp"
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
	var values, all, shares []float64
	p.forEachSeries(func(s *figure.Series) {
		finished := s.Sample[:len(s.Sample)-s.Sample.Censored()]
		if len(finished) > 0 {
			values, all = append(values, finished[0], finished[len(finished)-1]), append(all, finished...)
		}
		for i := range finished {
			shares = append(shares, float64(i+1)/float64(len(s.Sample)))
		}
	})
	for _, r := range published {
		values = append(values, r.x)
	}
	xLimits, yLimits := p.f.Limits()
	p.reportHidden(xLimits, all)
	p.reportHidden(yLimits, shares)
	kind, _ := p.f.Scales()
	xs := scaleWithin(values, kind, xLimits)
	if xs.zero {
		xs.low = xs.high / 1e4
	}
	below := 0.0
	if xs.log {
		below = 0.02
	}
	xs = xs.withPadding(below, 0.03)
	xs.seconds = p.panels[0].Milliseconds && inSeconds(p.panels[0].Axis, p.f.XLabel, values)
	ys := scale{high: 1}.within(yLimits).withPadding(0, 0.02)
	legend := append(p.legend(lineAndMark), p.keys(published)...)
	g := p.grid(legend, xs.label(p.panels[0].Axis, p.f.XLabel), cmp.Or(p.f.YLabel, "share of trials"), p.panelHeight())
	return p.toDrawing(&g, leastPanelHeight, func(i int) *plot.Plot {
		pl := newPanel()
		xs.applyTo(&pl.X, g.tileWidth()-30)
		ys.applyTo(&pl.Y, 0)
		pl.Add(p.shading(xs), gridLines(true, true), axisBreaks(xs, ys), plotterFunc(func(c draw.Canvas, pl *plot.Plot) {
			x, y := pl.Transforms(&c)
			at := func(a, b float64) vg.Point { return vg.Point{X: x(xs.position(a)), Y: y(ys.position(b))} }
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
	if line == nil { // All trials are censored, so the curve stays at 0.
		line = []vg.Point{{X: c.Min.X, Y: at(0, 0).Y}}
		corners = []vg.Point{{X: c.Center().X, Y: line[0].Y}}
	}
	last := line[len(line)-1]
	strokeInside(c, style.line, append(line, vg.Point{X: max(c.Max.X, last.X), Y: last.Y}))
	for i, corner := range corners {
		if isInside(c, corner) && (shown <= maxMarkedSteps || hasMarker(i, shown, s.Variant+slices.Index(shapes, style.marker.shape))) {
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
