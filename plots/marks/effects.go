package marks

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"raftzab/internal/lists"
	"raftzab/internal/text/escape"
	"raftzab/plots/figure"
	"raftzab/plots/question"
)

func (b *builder) effects() (drawn bool, err error) {
	q, p := b.question(), b.chart
	order, groups := lists.GroupBy(q.Rankings(), func(r question.Ranking) [2]string { return [2]string{r.Statistic, r.At.Case} })
	if order == nil || len(groups[order[0]][0].Effects) == 0 {
		b.missing = []string{"it needs simulated trials and a sweep"}
		return false, nil
	}
	rows := [][]string{{"measure", "case", "system", "rank", "key", "from", "to", "value", "low", "high", "depends_on"}}
	var legend []legendEntry
	var systems []string
	for _, id := range order {
		title := q.QuantityScale(id[0]).Label() + ", " + q.PlaceName(question.Point{Case: id[1]})
		p.panels = append(p.panels, figure.Panel{Title: strings.TrimSuffix(title, ", ")})
		for _, r := range groups[id] {
			if !slices.Contains(systems, r.At.System) {
				systems = append(systems, r.At.System)
				name := q.PlaceName(question.Point{Mode: "sim", System: r.At.System})
				legend = append(legend, markKey(name, 8, effectStyle(r, systems).marker.draw))
			}
			for i, e := range r.Effects {
				row := []string{r.Statistic, r.At.Case, r.At.System, fmt.Sprint(i + 1), e.Key, e.From, e.To}
				row = append(row, plainFields(e.Value, e.Low, e.High)...)
				rows = append(rows, append(row, cmp.Or(e.Depends, new(question.Dependence)).Key))
			}
		}
	}
	b.table = escape.CSV(rows)
	keys := question.KeysOf(groups[order[0]])
	var ends []string
	for _, key := range keys {
		ends = append(ends, q.KeyName(key)+" "+q.Ends(key))
	}
	p.remarks.Answer = []string{"Each key changes over all values of the others: " + strings.Join(ends, ", "),
		"Bars: 95% intervals. A star: the effect depends strongly on another key, or turns round", q.Sizes()}
	height := vg.Length(len(keys))*max(rowHeight, small*vg.Length(len(systems))+2) + axisHeight
	g := p.grid(legend, cmp.Or(b.f.XLabel, "change from the first to the last value"), "", height)
	if len(order) == 3 && b.f.PerRow == nil { // The names of the keys need room.
		g.columns, g.rows, g.width = 1, 3, min(g.width, oneColumn/p.magnification())
	}
	b.drawing = p.toDrawing(&g, height, func(i int) *plot.Plot { return effectsPanel(q, groups[order[i]], systems, g.tileWidth()) })
	return true, nil
}

func effectStyle(r question.Ranking, systems []string) seriesStyle {
	if style, isBuiltIn := systemStyle(r.At.System); isBuiltIn {
		return style
	}
	return variantStyle(slices.Index(systems, r.At.System))
}

func effectsPanel(q *question.Question, rankings []question.Ranking, systems []string, width vg.Length) *plot.Plot {
	keys, pl := question.KeysOf(rankings), newPanel()
	slices.Reverse(keys)
	var names []string
	for _, key := range keys {
		names = append(names, q.KeyName(key))
	}
	values := []float64{0}
	for _, r := range rankings {
		for _, e := range r.Effects {
			values = append(values, e.Value, e.Low, e.High)
		}
	}
	xs := scaleOf(values, "linear").withPadding(0.05, 0.07)
	xs.per = 1 / q.QuantityScale(rankings[0].Statistic).Factor
	xs.applyTo(&pl.X, width*0.6)
	columnLabels{width: width * 0.45}.applyTo(&pl.Y, names)
	pl.Add(gridLines(true, false), plotterFunc(func(c draw.Canvas, pl *plot.Plot) {
		x, y := pl.Transforms(&c)
		c.StrokeLine2(crossingLine, x(0), c.Min.Y, x(0), c.Max.Y)
		for i, r := range rankings {
			style := effectStyle(r, systems)
			for _, e := range r.Effects {
				level := y(float64(slices.Index(keys, e.Key))) + small*(vg.Length(len(rankings)-1)/2-vg.Length(i))
				at := func(v float64) vg.Point { return vg.Point{X: x(xs.position(v)), Y: level} }
				if e.Why != "" {
					c.FillText(textStyle(small, style.line.Color, text.XRight, text.YCenter), vg.Point{X: c.Max.X, Y: level}, e.Why)
					continue
				}
				drawErrorBar(c, draw.LineStyle{Color: style.line.Color, Width: 0.6}, at(e.Low), at(e.High))
				style.marker.draw(c, at(e.Value))
				if e.Depends != nil || e.From == question.Inner || e.To == question.Inner {
					c.FillText(rowStyle, at(e.High).Add(vg.Point{X: 3}), "*")
				}
			}
		}
	}))
	return pl
}
