package marks

import (
	"image/color"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"raftzab/analysis/verdict"
	"raftzab/internal/text/number"
	"raftzab/plots/caption"
	"raftzab/plots/figure"
)

// A key is a legend entry that explains a kind of mark, and not a series. Keys are grey.

var keyLine = draw.LineStyle{Color: darkGrey, Width: 0.8}

// markKey returns a key whose picture is drawn around one point.
func markKey(text string, width vg.Length, mark func(c draw.Canvas, at vg.Point)) legendEntry {
	return legendEntry{text, width, func(c draw.Canvas, left, right, y vg.Length) { mark(c, vg.Point{X: (left + right) / 2, Y: y}) }}
}

// lineKey returns a key whose picture is a line.
func lineKey(text string, style draw.LineStyle) legendEntry {
	return legendEntry{text, 14, func(c draw.Canvas, left, right, y vg.Length) { c.StrokeLine2(style, left, y, right, y) }}
}

// anyLineKey returns a key with a solid and a dashed line, because each series has its own dashes.
func anyLineKey(text string) legendEntry {
	dashed := keyLine
	dashed.Dashes = []vg.Length{4, 1}
	return legendEntry{text, 14, func(c draw.Canvas, left, right, y vg.Length) {
		c.StrokeLine2(keyLine, left, y+1.5, right, y+1.5)
		c.StrokeLine2(dashed, left, y-1.5, right, y-1.5)
	}}
}

// fillKey returns the key for filled or for hollow markers. It shows two shapes, so that it resembles no system.
func fillKey(text string, filled bool) legendEntry {
	return markKey(text, 11, func(c draw.Canvas, at vg.Point) {
		marker{color: darkGrey, shape: circle, filled: filled}.draw(c, at.Add(vg.Point{X: -3}))
		marker{color: darkGrey, shape: square, filled: filled}.draw(c, at.Add(vg.Point{X: 3}))
	})
}

// keys returns the keys for the marks that the chart shows.
func (p *chart) keys() (keys []legendEntry) {
	var sim, live, named, singles, ranges, bounds bool
	for i := range p.panels {
		for _, s := range p.panels[i].Series {
			sim, live, named = sim || s.Mode == "sim", live || s.Mode == "live", named || s.OnlyMode
			for _, x := range s.Points {
				singles, bounds = singles || len(x.Trials) > 0 && !s.Scattered, bounds || isBound(x.Values[0], p.valueScale(i))
				ranges = ranges || len(x.Trials) > 0 && x.Values[0].Interval == nil && p.f.Mark == figure.Dots
			}
		}
	}
	switch {
	case !sim || !live || named:
	case p.f.Mark == figure.Line && p.hasLines():
		keys = append(keys, anyLineKey("simulated"), fillKey("real", true))
	case p.isHatched():
		keys = append(keys, barFill{ink: darkGrey}.entry("simulated"), barFill{ink: darkGrey, solid: true}.entry("real"))
	default:
		keys = append(keys, fillKey("simulated", false), fillKey("real", true))
	}
	if singles {
		keys = append(keys, markKey("single trial", 3, marker{color: darkGrey}.drawTrial))
	}
	if ranges {
		keys = append(keys, lineKey("range of trials", rangeLine(darkGrey)))
	}
	if p.f.Band != nil && p.f.Mark != figure.Box {
		keys = append(keys, lineKey(caption.Band(p.f), draw.LineStyle{Color: lightGrey, Width: 5}))
	}
	if bounds && !p.isHatched() && p.f.Mark != figure.Visibility {
		direction := vg.Point{X: -1}
		if p.f.Mark == figure.Line {
			direction = vg.Point{Y: -1}
		}
		keys = append(keys, markKey("none seen: upper bound", 7, func(c draw.Canvas, at vg.Point) {
			drawBound(c, darkGrey, at.Sub(direction.Scale(arrowLength/2)), direction)
		}))
	}
	if p.f.ShowsMeasuresOverTime() { // It draws no open ends.
		return keys
	}
	keys = slices.Concat(keys, p.openEndKeys(), p.openKeys())
	if p.isUpright() && p.hasValue(isBeyondAll) {
		text := "beyond the time limit"
		if p.hasFailedRequests() || p.hasValue(isFailed) {
			text = "failed requests"
		}
		keys = append(keys, censoredKey(text, tintColor(black, 0.6)))
	}
	if p.published != nil {
		keys = append(keys, markKey("published", 6, cross{color: darkGrey}.draw))
	}
	return keys
}

// hasFailedRequests reports whether some of the requests behind a point have failed.
func (p *chart) hasFailedRequests() bool {
	return p.hasValue(func(v verdict.Value) bool { return v.Requests > 0 && v.Failed > 0 })
}

// censoredKey returns a legend entry whose picture is the arrow of a censored value.
func censoredKey(text string, ink color.Color) legendEntry {
	return markKey(text, 5, func(c draw.Canvas, at vg.Point) { drawCensored(c, ink, at.Add(vg.Point{Y: 3.5})) })
}

// drawCensored draws the arrow for a value that is greater than all numbers.
func drawCensored(c draw.Canvas, ink color.Color, tip vg.Point) {
	c.StrokeLine2(draw.LineStyle{Color: ink, Width: 1}, tip.X, tip.Y-7, tip.X, tip.Y)
	marker{color: ink, shape: triangleUp, filled: true}.draw(c, vg.Point{X: tip.X, Y: tip.Y - 2})
}

// signsOf returns the signs that warn of the values of a point. The footer explains them.
func signsOf(x figure.Point) (signs string) {
	if x.Disturbed > 0 {
		signs = caption.DisturbedSign
	}
	if slices.ContainsFunc(x.Values, func(v verdict.Value) bool { return v.NotRecovered > 0 }) {
		signs += number.NotRecoveredSign
	}
	return signs
}

// withSign appends the sign of disturbed trials to the label of a series, if the series has such trials.
func withSign(label string, s *figure.Series) string {
	if s.Disturbed > 0 {
		return label + " (" + caption.DisturbedSign + ")"
	}
	return label
}

// drawSigns draws the signs of a point beside its marker.
func drawSigns(c draw.Canvas, signs string, at vg.Point) {
	if signs != "" && isInside(c, at) {
		c.FillText(rowStyle, vg.Point{X: min(at.X+3, c.Max.X-rowStyle.Width(signs)), Y: at.Y + 3}, signs)
	}
}
