package marks

import (
	"cmp"
	"image/color"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"raftzab/analysis/estimate"
	"raftzab/analysis/verdict"
	"raftzab/internal/text/number"
	"raftzab/plots/figure"
)

// The series of a histogram lie over each other as outlines. Bars side by side would not span their bins, and the colours of
// transparent areas would mix into one that no series has. So only a single series is filled.

func (b *builder) histogram() bool {
	p := b.chart
	var heights []float64
	modes, unbinned := map[string]bool{}, 0.0
	p.forEachSeries(func(s *figure.Series) {
		modes[s.Mode] = true
		for _, x := range s.Points {
			heights = append(heights, leastOf(x.Values[0]))
		}
		v := s.Points[0].Values[0]
		unbinned = max(unbinned, v.Failed, float64(s.Sample.Censored())/float64(max(v.N, 1)))
	})
	if unbinned > 0 {
		which := map[bool]string{false: "censored trials", true: "failed requests"}[p.panels[0].Series[0].Steps != nil]
		p.notes = append(p.notes, "not in any bar: "+which+" (up to "+number.Share(unbinned)+")")
	}
	_, yLimits := p.f.Limits()
	p.reportUnbinned()
	p.reportHidden(yLimits, heights)
	if p.f.YScale == "log" { // An empty bin has no bar.
		heights = slices.DeleteFunc(heights, func(y float64) bool { return y == 0 })
	}
	ys := scaleWithin(heights, cmp.Or(p.f.YScale, "linear"), yLimits).asFraction().withPadding(0, 0.06)
	if ys.log {
		ys = ys.withPadding(0.1, 0)
	}
	if estimate.SaysPercent(p.f.YLabel) {
		ys.per = percent
	}
	legend := p.legend(func(s *figure.Series) (line, mark bool, mode string) { return true, false, s.Mode })
	if len(modes) > 1 {
		legend = append(legend, anyLineKey("simulated"), lineKey("real", draw.LineStyle{Color: tintColor(darkGrey, 0.6), Width: 6}))
	}
	xName := p.binScale(0).label(p.axisName(), p.f.XLabel)
	g := p.grid(legend, xName, cmp.Or(p.f.YLabel, p.fractionName()), p.panelHeight())
	b.drawing = p.toDrawing(&g, leastPanelHeight, func(i int) *plot.Plot {
		pl, xs := newPanel(), p.binScale(i)
		xs.applyTo(&pl.X, g.tileWidth()-30)
		ys.applyTo(&pl.Y, 0)
		pl.Add(p.shading(xs), gridLines(false, true), plotterFunc(func(c draw.Canvas, pl *plot.Plot) {
			x, y := pl.Transforms(&c)
			at := func(a, b float64) vg.Point { return vg.Point{X: x(xs.position(a)), Y: y(ys.position(b))} }
			p.drawBins(c, p.panels[i].Series, len(modes) > 1, at)
		}))
		return pl
	})
	return true
}

// binScale returns the horizontal axis of panel i.
func (p *chart) binScale(i int) scale {
	panel := &p.panels[i]
	bins := panel.Series[0].Points
	ends := []float64{bins[0].Bin[0], bins[len(bins)-1].Bin[1]}
	limits, _ := p.f.Limits()
	s := scale{log: panel.LogBins, low: ends[0], high: ends[1]}.within(limits).withPadding(0.02, 0.02)
	if panel.WholeBins && len(bins) <= 12 {
		for _, x := range bins {
			s.ticks = append(s.ticks, x.X)
		}
	}
	s.per = p.unitOfValues(panel, p.f.XLabel, []float64{bins[0].X, ends[1]})
	return s
}

// reportUnbinned counts the trials beyond the outer bins, or the stored buckets of requests.
func (p *chart) reportUnbinned() {
	limits, _ := p.f.Limits()
	var values []float64
	p.forEachSeries(func(s *figure.Series) {
		values = append(values, s.Sample...)
		for _, step := range s.Steps {
			values = append(values, step.Value)
		}
	})
	if edges := p.f.Bins; len(edges) > 1 {
		p.countHidden(values, -1, edges[0], "the first edge of bins", "to the left")
		p.countHidden(values, 1, edges[len(edges)-1], "the last edge of bins", "to the right")
	}
	p.reportHidden(limits, values)
}

// drawBins draws the series of a panel. Beside simulated data, real ones have a wider outline.
func (p *chart) drawBins(c draw.Canvas, all []figure.Series, bothModes bool, at transform) {
	var curves []curve
	for _, s := range all {
		style := styleOf(&s, p.systems)
		ink := style.line.Color.(color.RGBA)
		var outlines [][]vg.Point
		hasBar := func(v verdict.Value) bool { return leastOf(v) > 0 } // Empty bins would only thicken the axis.
		for _, bars := range runsOf(s.Points, hasBar) {
			outline := []vg.Point{at(bars[0].Bin[0], 0)}
			for _, x := range bars {
				left, right := at(x.Bin[0], leastOf(x.Values[0])), at(x.Bin[1], leastOf(x.Values[0]))
				outline = append(outline, left, right)
				if gap := min(0.3, (right.X-left.X)/10); len(all) == 1 {
					fillBox(c, color.NRGBA{ink.R, ink.G, ink.B, 0x50}, left.X+gap, right.X-gap, at(0, 0).Y, left.Y)
				}
			}
			outlines = append(outlines, append(outline, at(bars[len(bars)-1].Bin[1], 0)))
		}
		style.line.Width = 1.2
		if bothModes && s.Mode == "live" {
			style.line = rangeLine(ink)
		}
		curves = append(curves, curve{style.line, outlines})
	}
	p.drawCurves(c, curves)
}
