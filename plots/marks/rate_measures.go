package marks

import (
	"cmp"
	"image/color"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"raftzab/analysis/expression"
	"raftzab/analysis/verdict"
	"raftzab/internal/column"
	"raftzab/internal/metric"
	"raftzab/internal/settings"
	"raftzab/plots/figure"
)

// panelsOf returns a panel for each measure that a rate figure shows of a cell.
func (b *builder) panelsOf(of figure.Placed, r *rate) (panels []figure.Panel, err error) {
	if !b.f.ShowsMeasuresOverTime() {
		of.Series.Points = r.points
		return []figure.Panel{{Axis: b.source.Words().Throughput, Series: []figure.Series{of.Series}}}, nil
	}
	if b.f.ShowsServersOverTime() {
		return b.serverPanelsOf(of, r)
	}
	curves, err := b.source.OverTime(b.f, of.Cell, r.windows)
	for i, c := range curves {
		k := panelFor(&panels, c)
		if c.Missing != "" {
			b.lacksCurve(of, c)
			continue
		}
		if slices.Contains(expression.Parse(c.Expression).Columns(), "t_max_ms") {
			panels[k].Bound = settings.Milliseconds(settings.Of(of.Cell.Settings).Raft.MaxStale)
		}
		series := of.Series
		if slices.Contains(b.f.By, "measure") {
			series = asMeasure(series, c, i, len(curves), b.joinsCells())
		}
		series.Points, series.Scattered = b.pointsOf(c, r), c.Requests != nil
		panels[k].Series = append(panels[k].Series, series)
	}
	return panels, err
}

// panelFor returns the position of a curve's panel, which it adds unless the curve can share one.
func panelFor(panels *[]figure.Panel, c figure.Curve) int {
	axis := cmp.Or(c.SharedAxis, c.Label)
	k := slices.IndexFunc(*panels, func(p figure.Panel) bool { return c.SharedAxis != "" && p.Axis == axis })
	if k >= 0 {
		return k
	}
	*panels = append(*panels, figure.Panel{Axis: axis, Expressions: []string{c.Expression}, Shares: []bool{c.IsShare},
		Milliseconds: c.Milliseconds})
	return len(*panels) - 1
}

func (b *builder) lacksCurve(of figure.Placed, c figure.Curve) {
	b.missing = distinct(append(b.missing, "lacks "+c.Label+" for "+of.Cell.Title()+": "+c.Missing))
	b.lacks(of, c.Label)
}

func (b *builder) pointsOf(c figure.Curve, r *rate) (points []figure.Point) {
	for k, v := range c.Values {
		// If six trials have no stale read, the interval says that 39% of further trials could have one. That band would
		// cover the healthy times, so only the CSV file has it.
		if c.Unanimous[k] && v.Interval != nil && !b.onlyCSV {
			v.Interval, b.chart.remarks.Unanimous = &metric.Interval{Low: v.X, High: v.X}, true
		}
		points = append(points, figure.Point{X: r.start + (float64(k)+0.5)*r.width, Values: []verdict.Value{v}})
		if c.Requests != nil {
			points[k].Trials = c.Requests[k]
		}
	}
	return points
}

// asMeasure makes a series the variant for measure i of n.
func asMeasure(s figure.Series, c figure.Curve, i, n int, keepsLabel bool) figure.Series {
	s.Expression = c.Expression
	return asVariant(s, c.Label, i, n, keepsLabel)
}

// asVariant gives curve i of n its own label and look, because it can share a panel with the others.
func asVariant(s figure.Series, label string, i, n int, keepsLabel bool) figure.Series {
	if keepsLabel {
		s.Label += ": "
	} else { // The title names the series, and each variant looks the same in all panels.
		s.Label, s.Key = "", ""
		s.Variant, s.Variants = 0, 1
	}
	s.Label += label
	s.Key += label
	s.OnlyMode = false
	s.Variant = s.Variant*n + i
	s.Variants *= n
	s.Varied = true
	s.Rank = append(slices.Clip(s.Rank), i)
	return s
}

// applyRateScale sets the vertical axis of a panel, which all panels of its measure share. Its top has room for the labels
// of faults, and for failures.
func (p *chart) applyRateScale(a *plot.Axis, panel *figure.Panel, hasFaults bool) scale {
	_, limits := p.f.Limits()
	if !p.f.ShowsMeasuresOverTime() {
		s := scale{high: max(slices.Max(p.allValues()), 1)}.within(limits).withPadding(0, 0.2)
		s.applyTo(a, 0)
		return s
	}
	var values []float64
	for i := range p.panels {
		if p.panels[i].Axis == panel.Axis {
			values = append(values, p.valuesOf(&p.panels[i])...)
		}
	}
	kind := p.f.YScale
	isLatency := column.NamesRequests(panel.Expressions[0])
	if !isLatency {
		kind = cmp.Or(kind, "linear")
	}
	headroom := 0.2
	if !isLatency { // Its bands are drawn in full, and would run into the labels.
		headroom = 0.35
	}
	s := scaleWithin(values, kind, limits)
	if panel.Shares[0] {
		s = s.asFraction()
	}
	if !hasFaults {
		headroom = 0.06
	}
	s = s.withPadding(0, headroom)
	s.per = p.unitOfValues(panel, p.f.YLabel, nil)
	if s.log {
		s = s.withPadding(0.08, 0)
	}
	s.applyTo(a, 0)
	if isLatency && p.hasValue(isBeyondAll) {
		p.addRowOfFailures(a, len(panel.Series))
	}
	return s
}

const failedTick = "failed"

// addRowOfFailures extends an axis by a part without numbers, because failures have no latency. Its last tick is the first row.
func (p *chart) addRowOfFailures(a *plot.Axis, series int) {
	length, perSeries := a.Max-a.Min, 0.05
	if p.stacks != nil { // Its panels are low.
		perSeries = 0.12
	}
	row := plot.Tick{Value: a.Max + 0.15*length, Label: failedTick}
	a.Tick.Marker = append(a.Tick.Marker.(plot.ConstantTicks), row)
	a.Max = row.Value + (0.22+perSeries*float64(series))*length
}

// drawRequests draws a dot for each latency in each window. Dots that touch become one stroke, which keeps the files small.
func drawRequests(c draw.Canvas, points []figure.Point, ink color.Color, at transform) {
	const size = 1.2
	for _, x := range points {
		var dots [][]vg.Point
		for _, latency := range x.Trials {
			from, to := at(x.X, latency).Sub(plumb.Scale(size/2)), at(x.X, latency).Add(plumb.Scale(size/2))
			if last := len(dots) - 1; last >= 0 && from.Y <= dots[last][1].Y {
				dots[last][1] = to
			} else {
				dots = append(dots, []vg.Point{from, to})
			}
		}
		c.StrokeLines(draw.LineStyle{Color: ink, Width: size}, c.ClipLinesXY(dots...)...)
	}
}

// drawFailures marks the windows whose value falls on a failed request. Series k has its own row above the curves.
func drawFailures(c draw.Canvas, pl *plot.Plot, points []figure.Point, ink color.Color, k int) {
	const size = 4
	toX, toY := pl.Transforms(&c)
	ticks := pl.Y.Tick.Marker.(plot.ConstantTicks)
	free := c.Min.X // The crosses of short windows would merge into a bar.
	for _, x := range points {
		place := vg.Point{X: toX(x.X), Y: toY(ticks[len(ticks)-1].Value) + size*vg.Length(k)}
		if isBeyondAll(x.Values[0]) && isInside(c, place) && place.X >= free {
			drawFailure(c, ink, place)
			free = place.X + size
		}
	}
}

func drawFailure(c draw.Canvas, ink color.Color, at vg.Point) {
	for _, arm := range []vg.Point{rising.Scale(1.5), falling.Scale(1.5)} {
		c.StrokeLines(draw.LineStyle{Color: ink, Width: 0.7}, []vg.Point{at.Sub(arm), at.Add(arm)})
	}
}
