package marks

import (
	"cmp"
	"math"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"raftzab/analysis/estimate"
	"raftzab/internal/column/latency"
	"raftzab/internal/metric"
	"raftzab/internal/text/number"
	"raftzab/plots/figure"
)

// maxSteps is the maximum number of steps drawn for a distribution.
const maxSteps = 400

// maxMarkedSteps is the largest number of steps for which every step gets a marker.
const maxMarkedSteps = 15

// stepsOf returns the distribution function of a series, in at most about maxSteps steps for a sample of trials.
func (p *chart) stepsOf(s *figure.Series) (steps []latency.Step) {
	n := len(s.Sample) - s.Sample.Censored()
	shown := min(n, maxSteps)
	var ranks []int
	for i := range shown {
		ranks = append(ranks, int(math.Round(float64(i)*float64(n-1)/float64(max(shown-1, 1)))))
	}
	for larger := 1; p.f.Tail && larger < n; larger += 1 + larger/50 { // A logarithmic axis shows each of the last trials.
		ranks = append(ranks, n-1-larger)
	}
	slices.Sort(ranks)
	for _, k := range slices.Compact(ranks) {
		steps = append(steps, latency.Step{Value: s.Sample[k], Share: float64(k+1) / float64(len(s.Sample))})
	}
	return append(steps, s.Steps...)
}

// heightOf returns what the vertical axis shows for a share.
func (p *chart) heightOf(share float64) float64 {
	if p.f.Tail {
		return 1 - share
	}
	return share
}

// drawCDFs draws the cumulative distribution of each series. A curve with failed requests stays below 1, and continues
// horizontally to the right edge. From the smallest bound of an unfinished trial on, a curve becomes an area.
func drawCDFs(p *chart) drawing {
	var values, all, shares []float64
	yName := p.fractionName()
	xLimits, yLimits := p.f.Limits()
	hasLimits := cmp.Or(xLimits.Min, xLimits.Max, yLimits.Min, yLimits.Max) != nil
	p.forEachSeries(func(s *figure.Series) {
		measured := s.Sample[:len(s.Sample)-s.Sample.Censored()]
		for i, x := range measured {
			isEnd := i == 0 || measured[i-1] <= 0 && x > 0 || i >= len(measured)-2 // the scales need no others
			if isEnd || hasLimits {
				all, shares = append(all, x), append(shares, p.heightOf(float64(i+1)/float64(len(s.Sample))))
			}
		}
		for _, step := range s.Steps {
			all, shares = append(all, step.Value), append(shares, p.heightOf(step.Share))
		}
		if steps := p.stepsOf(s); steps != nil {
			values = append(values, steps[0].Value, steps[len(steps)-1].Value)
		} else if bound := smallestBound(s); bound > 0 {
			values = append(values, bound, 1.1*bound)
		}
	})
	if positive := slices.DeleteFunc(slices.Clone(all), func(x float64) bool { return x <= 0 }); len(positive) > 0 {
		values = append(values, slices.Min(positive)) // A logarithmic axis must reach it, even if the first value is 0.
	}
	for _, r := range p.published {
		values = append(values, r.x)
	}
	p.reportHidden(xLimits, all)
	p.reportHidden(yLimits, slices.DeleteFunc(slices.Clone(shares), func(share float64) bool { return share == 0 }))
	kind, _ := p.f.Scales()
	xs := scaleWithin(values, kind, xLimits)
	below := 0.0
	if xs.log {
		below = 0.02
	}
	xs = xs.withPadding(below, 0.03)
	xs.per = p.unitOfValues(&p.panels[0], p.f.XLabel, values)
	ys := scale{high: 1}.within(yLimits).withPadding(0, 0.02)
	if p.f.Tail {
		for _, r := range p.published {
			shares = append(shares, min(p.heightOf(r.y), 1))
		}
		shares = slices.DeleteFunc(shares, func(share float64) bool { return share <= 0 })
		ys, yName = scaleWithin(append(shares, 0.1, 1), "log", yLimits).withPadding(0.04, 0.02), yName+" above the value"
		ys.cutLow = true
	}
	if estimate.SaysPercent(p.f.YLabel) {
		ys.per = percent
	}
	p.forEachSeries(func(s *figure.Series) { p.remarks.OpenShares = p.remarks.OpenShares || smallestBound(s) < xs.high })
	legend := append(p.legend(lineAndMark), p.keys()...)
	g := p.grid(legend, xs.label(p.axisName(), p.f.XLabel), cmp.Or(p.f.YLabel, yName), p.panelHeight())
	return p.toDrawing(&g, leastPanelHeight, func(i int) *plot.Plot {
		pl := newPanel()
		xs.applyTo(&pl.X, g.tileWidth()-30)
		ys.applyTo(&pl.Y, 0)
		pl.Add(p.shading(xs), gridLines(true, true), axisBreaks(xs, ys), plotterFunc(func(c draw.Canvas, pl *plot.Plot) {
			x, y := pl.Transforms(&c)
			at := func(a, b float64) vg.Point { return vg.Point{X: x(xs.position(a)), Y: y(ys.position(p.heightOf(b)))} }
			for j := range p.panels[i].Series {
				if s := &p.panels[i].Series[j]; smallestBound(s) < xs.high {
					p.drawOpenShares(c, s, at)
				}
			}
			p.drawDistributions(c, p.panels[i].Series, at)
			p.drawPublished(c, i, at)
		}))
		return pl
	})
}

// fractionName returns the label of a distribution's vertical axis.
func (p *chart) fractionName() string {
	if p.panels[0].Series[0].Steps != nil {
		return "fraction of requests"
	}
	return "fraction of trials"
}

// drawDistributions draws the curves of a panel, and then their markers.
func (p *chart) drawDistributions(c draw.Canvas, all []figure.Series, at transform) {
	curves, corners := make([]curve, len(all)), make([][]vg.Point, len(all))
	for k := range all {
		curves[k], corners[k] = p.stepFunction(c, &all[k], at)
	}
	p.drawCurves(c, curves)
	for k, marked := range corners {
		if all[k].Quantiles[0.5].NotRecovered > 0 && marked != nil { // not in the legend, which all panels share
			drawSigns(c, number.NotRecoveredSign, marked[len(marked)-1].Sub(vg.Point{Y: 7}))
		}
		if len(marked) > maxMarkedSteps || all[k].Steps != nil && marked != nil {
			marked = sparseMarkers(c, marked, k, len(all))
		}
		for _, corner := range marked {
			if isInside(c, corner) {
				styleOf(&all[k], p.systems).marker.draw(c, corner)
			}
		}
	}
}

// stepFunction returns the curve of a distribution, and the corners that can have a marker.
func (p *chart) stepFunction(c draw.Canvas, s *figure.Series, at transform) (_ curve, corners []vg.Point) {
	steps := p.stepsOf(s)
	var line []vg.Point
	before := 0.0
	for i, step := range steps {
		if s.Steps == nil || i == 0 || step.Value > steps[i-1].Value*(1+4*latency.Resolution) { // Adjacent buckets of a histogram get no step.
			line = append(line, at(step.Value, before))
		}
		line = append(line, at(step.Value, step.Share))
		if isMeasuredStep(s, step) {
			corners = append(corners, at(step.Value, step.Share))
		}
		before = step.Share
	}
	if line == nil { // All trials are censored, so the curve stays at 0.
		line = []vg.Point{{X: c.Min.X, Y: at(0, 0).Y}}
	}
	last := line[len(line)-1]
	known := c
	if bound := smallestBound(s); !math.IsInf(bound, 1) {
		known.Max.X = nearestInside(c, at(bound, 0)).X
	}
	line = append(line, vg.Point{X: max(c.Max.X, last.X), Y: last.Y})
	return curve{styleOf(s, p.systems).line, known.ClipLinesXY(line)}, corners
}

// isMeasuredStep reports whether a step is the value of a trial, and not only its upper bound. An exact value is among
// both the lower and the upper bounds.
func isMeasuredStep(s *figure.Series, step latency.Step) bool {
	if s.Lower == nil {
		return true
	}
	rank := int(math.Round(step.Share*float64(len(s.Sample)))) - 1
	firstUpper, _ := slices.BinarySearch(s.Sample, step.Value)
	firstLower, _ := slices.BinarySearch(s.Lower, step.Value)
	i := firstLower + rank - firstUpper
	return i < len(s.Lower) && s.Lower[i] == step.Value
}

// smallestBound returns the value up to which the distribution of a series is known. It is +Inf if no trial is unfinished.
func smallestBound(s *figure.Series) float64 {
	for i, least := range s.Lower {
		if least < s.Sample[i] {
			return least
		}
	}
	return math.Inf(1)
}

// drawOpenShares shades the area in which the curve of a series with unfinished trials can lie.
func (p *chart) drawOpenShares(c draw.Canvas, s *figure.Series, at transform) {
	from := smallestBound(s)
	edge := func(sample metric.Sample) (line []vg.Point) {
		add := func(x, share float64) { line = append(line, nearestInside(c, at(x, share))) }
		below, _ := slices.BinarySearch(sample, from)
		share := float64(below) / float64(len(sample))
		add(from, share)
		for _, step := range p.stepsOf(&figure.Series{Sample: sample}) {
			if step.Value >= from {
				add(step.Value, share)
				share = step.Share
				add(step.Value, share)
			}
		}
		add(math.Inf(1), share)
		return line
	}
	style, least, most := styleOf(s, p.systems), edge(s.Sample), edge(s.Lower)
	slices.Reverse(most)
	c.FillPolygon(style.bandFill(), slices.Concat(least, most))
	c.StrokeLines(rangeLine(style.line.Color), least, most)
}

// sparseMarkers returns the few corners of a long curve that get a marker. The curve is number k of n, which take turns.
func sparseMarkers(c draw.Canvas, corners []vg.Point, k, n int) (marked []vg.Point) {
	from, to := nearestInside(c, corners[0]).Y, nearestInside(c, corners[len(corners)-1]).Y
	each := min(max(12/n, 1), 3)
	for turn := range each {
		y := from + (0.1+0.8*(vg.Length(turn*n+k)+0.5)/vg.Length(each*n))*(to-from)
		marked = append(marked, slices.MinFunc(corners, func(a, b vg.Point) int { return cmp.Compare(max(a.Y-y, y-a.Y), max(b.Y-y, y-b.Y)) }))
	}
	return marked
}
