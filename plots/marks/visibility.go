package marks

import (
	"cmp"
	"slices"
	"strconv"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"raftzab/bench/metric"
	"raftzab/plots/figure"
	"raftzab/results"
)

// A visible is the chance that a read of a follower sees a write, by the time since the
// write's acknowledgement.
type visible struct {
	figure.Placed
	reads int
	curve metric.Curve
	drawn []metric.Curve // from resampled batches, for intervals
}

// enough is how many reads must be in a range of times for a point of a curve.
const enough = 100

// A tally is what the rows of one range of times add up to, by batch of trials.
type tally struct {
	from, to  float64
	seen, not []int
}

// sum adds batches up, each so many times.
func (x *tally) sum(times []int) (seen, not int) {
	for i, t := range times {
		seen, not = seen+t*x.seen[i], not+t*x.not[i]
	}
	return seen, not
}

// visibleOf makes the curve of a cell from its rows; false: it has too few reads.
func visibleOf(d *results.Data, of figure.Placed) (v visible, ok bool) {
	batches, err := strconv.Atoi(settingsOf(of.Cell)["workload.batches"])
	if err != nil {
		return v, false
	}
	var all []tally
	for i := range d.Visible {
		r := &d.Visible[i]
		if r.Role != "follower" || r.Source != "read" || r.Mode != of.Cell.Mode || r.System != of.Cell.System ||
			r.Case != of.Cell.Case || !slices.Equal(r.Swept, of.Cell.Swept) {
			continue
		}
		to := func(x tally, to float64) int { return cmp.Compare(x.to, to) }
		at, found := slices.BinarySearchFunc(all, float64(r.To), to)
		if !found {
			row := tally{float64(r.From), float64(r.To), make([]int, batches), make([]int, batches)}
			all = slices.Insert(all, at, row)
		}
		all[at].seen[r.Batch] += r.Visible
		all[at].not[r.Batch] += r.Invisible
	}
	v, once := visible{Placed: of}, slices.Repeat([]int{1}, batches)
	all = pooled(all, once)
	for _, x := range all {
		seen, not := x.sum(once)
		v.reads += seen + not
	}
	if v.reads < enough {
		return v, false
	}
	v.curve = curveOf(all, once)
	metric.Clusters(batches, d.Manifest.Seed, func(times []int) { v.drawn = append(v.drawn, curveOf(all, times)) })
	return v, true
}

// pooled joins ranges of times with the next ones until there are enough reads in each.
func pooled(all []tally, once []int) (joined []tally) {
	for i, x := range all {
		if last := len(joined) - 1; last >= 0 {
			if seen, not := joined[last].sum(once); seen+not < enough || i == len(all)-1 {
				joined[last].to = x.to
				for b := range x.seen {
					joined[last].seen[b] += x.seen[b]
					joined[last].not[b] += x.not[b]
				}
				continue
			}
		}
		joined = append(joined, x)
	}
	return joined
}

// curveOf is the ascending curve of greatest likelihood: each read is one look whether the
// write is there, in the middle of its range.
func curveOf(all []tally, times []int) metric.Curve {
	var looks []metric.Look
	for i := range all {
		seen, not := all[i].sum(times)
		looks = append(looks, metric.Look{At: (all[i].from + all[i].to) / 2, Over: seen, Of: seen + not})
	}
	return metric.CurrentStatus(looks)
}

// soonest is what the left edge stands for, in ms: 0 is there.
const soonest = 0.05

// drawVisible draws the curves of all cells; reads is how many are behind them.
func drawVisible(d *results.Data, f *figure.Figure, cells []figure.Placed) (picture drawing, reads int, ok bool) {
	var curves []visible
	last := 1.0
	for _, of := range cells {
		if v, ok := visibleOf(d, of); ok {
			curves, reads = append(curves, v), reads+v.reads
			for _, x := range v.curve {
				if x.Share < 0.9995 {
					last = max(last, x.At)
				}
			}
		}
	}
	if len(curves) == 0 {
		return drawing{}, 0, false
	}
	one := figure.Panel{}
	for _, v := range curves {
		one.Series = append(one.Series, v.Series)
	}
	p := pictureOf(f, []figure.Panel{one})
	xs, ys := scale{log: true, low: soonest, high: 1.3 * last, zero: true}, scale{high: 1.02}
	const axis = "time from the acknowledgement to the read (ms)"
	g := gridOf(p.titles(), p.legend(lineAndMark), axis, "reads that see the write", 1.85*vg.Inch)
	return g.drawing(func(int) *plot.Plot {
		pl := newPanel()
		xs.apply(&pl.X, g.tileWidth()-30)
		ys.apply(&pl.Y, 0)
		pl.Add(gridLines(true, true), painter(func(c draw.Canvas, pl *plot.Plot) {
			x, y := pl.Transforms(&c)
			for i := range curves {
				at := func(at, share float64) vg.Point { return vg.Point{X: x(xs.at(at)), Y: y(share)} }
				curves[i].draw(c, lookOf(&curves[i].Series, p.systems), i, at)
			}
		}))
		return pl
	}), reads, true
}

// draw draws the steps; every third has a marker and its interval, those of different
// curves apart.
func (v *visible) draw(c draw.Canvas, style look, nth int, at func(x, share float64) vg.Point) {
	var line []vg.Point
	for i, p := range v.curve {
		if i > 0 {
			line = append(line, at(p.At, v.curve[i-1].Share))
		}
		line = append(line, at(p.At, p.Share))
	}
	c.StrokeLines(style.line, append(line, vg.Point{X: c.Max.X, Y: line[len(line)-1].Y}))
	for i := nth % 3; i < len(v.curve); i += 3 {
		var values []float64
		for _, o := range v.drawn {
			values = append(values, o.At(v.curve[i].At))
		}
		s := metric.NewSample(values)
		whisker(
			c,
			draw.LineStyle{Color: style.line.Color, Width: 0.6},
			at(v.curve[i].At, s.Quantile(0.025)),
			at(v.curve[i].At, s.Quantile(0.975)),
		)
		style.marker.draw(c, at(v.curve[i].At, v.curve[i].Share))
	}
}
