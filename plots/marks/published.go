package marks

import (
	"errors"
	"fmt"
	"image/color"
	"io/fs"
	"math"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"raftzab/internal/lists"
	tables "raftzab/internal/measured"
	"raftzab/plots/figure"
)

// A cross is a value from a publication. The figure shows it as a cross.
type cross struct {
	x, y   float64
	color  color.Color
	panel  int
	series *figure.Series
}

func (x cross) draw(c draw.Canvas, at vg.Point) {
	const arm = 2.6
	if !isInside(c, at) {
		return
	}
	style := draw.LineStyle{Color: x.color, Width: 1.1}
	c.StrokeLine2(style, at.X-arm, at.Y-arm, at.X+arm, at.Y+arm)
	c.StrokeLine2(style, at.X-arm, at.Y+arm, at.X+arm, at.Y-arm)
}

// drawPublished draws the crosses of panel i.
func (p *chart) drawPublished(c draw.Canvas, i int, at transform) {
	for _, x := range p.published {
		if x.panel == i {
			p.drawCross(c, x, at(x.x, x.y))
		}
	}
}

// drawCross draws a published value, or records that the axes have no room for it.
func (p *chart) drawCross(c draw.Canvas, x cross, at vg.Point) {
	x.draw(c, at)
	if value := [2]float64{x.x, x.y}; !isInside(c, at) && !slices.Contains(p.remarks.PublishedBeyond, value) {
		p.remarks.PublishedBeyond = append(p.remarks.PublishedBeyond, value)
	}
}

// addPublished gives each published value a cross in the panels that have its series. With several measures, the values
// belong to the first. A missing file is not an error.
func (b *builder) addPublished() error {
	text, isCopy, err := b.readPublished(b.f)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("published values: %w", err)
	}
	values, err := b.source.ReadPublished(b.f, text, isCopy)
	p := b.chart
	if isCopy { // otherwise the scenario's check has shown them
		for _, text := range values.Warnings {
			p.warnf("%s", text)
		}
	}
	for _, v := range values.Points {
		before := len(p.published)
		for i := range p.panels {
			for j := range p.panels[i].Series {
				s := &p.panels[i].Series[j]
				// In a shared panel, the key of a series includes its measure.
				isFirst := b.f.Y != "" || s.Expression != "" || p.panels[i].Expressions[0] == b.f.Measures[0]
				if x := p.placeOf(v, s); isFirst && s.PublishedName() == v.Series && !math.IsNaN(x) {
					p.published = append(p.published, cross{x, v.Y, styleOf(s, p.systems).line.Color, i, s})
				}
			}
		}
		if len(p.published) == before {
			p.remarks.PublishedOfOthers++
		}
	}
	return err
}

// placeOf returns the Point.X of a published value in a series, or NaN if the series lacks its row.
func (p *chart) placeOf(v tables.Point, s *figure.Series) float64 {
	if p.f.Mark != figure.Dots {
		return v.X
	}
	if i := slices.IndexFunc(s.Points, func(x figure.Point) bool { return x.Row == v.Row }); i >= 0 {
		return s.Points[i].X
	}
	return math.NaN()
}

// undrawnValues returns a warning for each file of published values that has lines for which no figure has a place.
func (r *Request) undrawnValues(source *figure.Source, figures []figure.Figure) (warnings []string) {
	files, byFile := lists.GroupBy(figures, func(f figure.Figure) string { return f.Published })
	for _, file := range files {
		var all []figure.Published
		for _, f := range byFile[file] {
			if text, isCopy, err := r.readPublished(&f); err == nil { // drawing reports the errors
				values, _ := source.ReadPublished(&f, text, isCopy)
				all = append(all, values)
			}
		}
		if text := figure.Undrawn(file, all); text != "" {
			warnings = append(warnings, text)
		}
	}
	return warnings
}
