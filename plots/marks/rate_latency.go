package marks

import (
	"image/color"
	"math"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"raftzab/bench/verdict"
	"raftzab/plots/figure"
)

// A timeCurve is one measure of a cell over time.
type timeCurve struct {
	label  string
	points []figure.Point
}

// curvesOf returns what a rate figure shows of a cell.
func (b *builder) curvesOf(of figure.Placed, r *rate) (curves []timeCurve, err error) {
	cell := of.Cell
	if !b.f.ShowsLatencyOverTime() {
		return []timeCurve{{b.source.Words().Throughput, r.points}}, nil
	}
	if math.IsNaN(float64(r.windows[0][0].WritesFailed)) {
		b.missing = []string{"the run did not record latencies over time; run the scenario with this figure"}
		b.lacks(of, "")
		return nil, nil
	}
	latencies, err := b.source.LatencyOverTime(b.f, cell, r.windows)
	for _, l := range latencies {
		if !slices.ContainsFunc(l.Values, func(v verdict.Value) bool { return v.Requests > 0 }) {
			b.missing = append(b.missing, "lacks "+l.Label+" for a cell of "+cell.Title()+": it has no such requests")
			b.lacks(of, l.Label)
			continue
		}
		curve := timeCurve{label: l.Label}
		for k, v := range l.Values {
			curve.points = append(curve.points, figure.Point{X: r.start + (float64(k)+0.5)*r.width, Values: []verdict.Value{v}})
		}
		curves = append(curves, curve)
	}
	return curves, err
}

// applyRateScale sets the vertical axis for a measure. Its top has room for the labels of faults, and for failures.
func (p *chart) applyRateScale(a *plot.Axis, measure string) scale {
	_, limits := p.f.Limits()
	if !p.f.ShowsLatencyOverTime() {
		s := scale{high: max(slices.Max(p.allValues()), 1)}.within(limits).withPadding(0, 0.2)
		s.applyTo(a, 0)
		return s
	}
	var values []float64
	for i := range p.panels {
		if p.panels[i].Axis == measure {
			values = append(values, p.valuesOf(&p.panels[i])...)
		}
	}
	s := scaleWithin(values, p.f.YScale, limits).withPadding(0, 0.2)
	s.seconds = secondsLabel.MatchString(p.f.YLabel)
	if s.log {
		s = s.withPadding(0.08, 0)
	}
	s.applyTo(a, 0)
	if p.hasValue(isBeyondAll) && !s.cutHigh { // This part has no ticks, because failures have no latency.
		a.Max += 0.3 * (a.Max - a.Min)
		s.cutHigh = true // A band can extend into it.
	}
	return s
}

// drawFailures marks the windows whose value falls on a failed request. Series k has its own row above the curves.
func drawFailures(c draw.Canvas, points []figure.Point, ink color.Color, k int, at transform) {
	const size = 4
	for _, x := range points {
		place := vg.Point{X: at(x.X, 0).X, Y: c.Max.Y - small - size*vg.Length(k+1)}
		if isBeyondAll(x.Values[0]) && isInside(c, place) {
			drawFailure(c, ink, place)
		}
	}
}

func drawFailure(c draw.Canvas, ink color.Color, at vg.Point) {
	for _, arm := range []vg.Point{rising.Scale(1.5), falling.Scale(1.5)} {
		c.StrokeLines(draw.LineStyle{Color: ink, Width: 0.7}, []vg.Point{at.Sub(arm), at.Add(arm)})
	}
}
