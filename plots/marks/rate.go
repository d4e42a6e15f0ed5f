package marks

import (
	"image/color"
	"slices"
	"strings"
	"time"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"raftzab/plots/figure"
	"raftzab/results"
)

// A course is how many operations a second a cell served, over time.
type course struct {
	figure.Placed
	trials int
	step   float64   // s from value to value
	values []float64 // means over the trials
	faults []faultMark
}

// least is the time, in seconds, over which operations are counted: in a shorter one there
// are so few that their number jumps.
const least = 0.05

// courseOf counts the operations of a cell; false: there are none.
func courseOf(d *results.Data, of figure.Placed) (c course, ok bool) {
	width, err := time.ParseDuration(settingsOf(of.Cell)["workload.window"])
	if err != nil {
		return c, false
	}
	together := max(1, int(least/width.Seconds()+1e-9))
	c = course{Placed: of, step: float64(together) * width.Seconds()}
	last, i := -1, 0
	for k := range d.Windows {
		w := &d.Windows[k]
		if w.Mode != of.Cell.Mode || w.System != of.Cell.System || w.Case != of.Cell.Case ||
			!slices.Equal(w.Swept, of.Cell.Swept) {
			continue
		}
		if w.Trial != last {
			c.trials, last, i = c.trials+1, w.Trial, 0
		}
		if i/together == len(c.values) {
			c.values = append(c.values, 0)
		}
		c.values[i/together] += float64(w.Reads+w.Writes) / c.step
		i++
		if c.trials == 1 && w.Faults != "" {
			c.faults = append(c.faults, faultMark{float64(w.At) / 1000, several(w.Faults)})
		}
	}
	for i := range c.values {
		c.values[i] /= float64(c.trials)
	}
	if len(c.values) > 1 {
		c.values = c.values[:len(c.values)-1] // the last is cut short
	}
	return c, c.trials > 0
}

// drawRates draws operations per second over time; live and simulated runs of a system
// share a panel. Trials gets how many there are.
func drawRates(d *results.Data, cells []figure.Placed, trials trialCount) (drawing, bool) {
	var panels [][]course
	top, end := 0.0, 0.0
	for _, of := range cells {
		c, ok := courseOf(d, of)
		if !ok {
			continue
		}
		shares := func(p []course) bool { return p[0].Cell.System == c.Cell.System && p[0].Panel == c.Panel }
		at := slices.IndexFunc(panels, shares)
		if at < 0 {
			at, panels = len(panels), append(panels, nil)
		}
		panels[at] = append(panels[at], c)
		trials.add(c.Cell.Mode, c.trials)
		top, end = max(top, slices.Max(c.values)), max(end, float64(len(c.values))*c.step)
	}
	if len(panels) == 0 {
		return drawing{}, false
	}
	p := &picture{panels: make([]figure.Panel, len(panels))}
	for i, courses := range panels {
		p.panels[i].Title = figure.SystemName(courses[0].Cell.System)
	}
	sample := func(live bool) func(draw.Canvas, vg.Length, vg.Length, vg.Length) {
		return func(c draw.Canvas, left, right, y vg.Length) {
			c.StrokeLine2(courseLine(darkGrey, live), left, y, right, y)
		}
	}
	var legend []entry
	if len(trials) > 1 { // both modes
		legend = []entry{{"real processes", 16, sample(true)}, {"simulated", 16, sample(false)}}
	}
	g := gridOf(p.titles(), legend, "time (s)", "operations per second", 1.35*vg.Inch)
	xs, ys := scale{high: end}, scale{high: top}.padded(0, 0.15)
	return g.drawing(func(i int) *plot.Plot {
		pl := newPanel()
		xs.apply(&pl.X, g.tileWidth()-30)
		ys.apply(&pl.Y, 0)
		pl.Add(gridLines(false, true), painter(func(c draw.Canvas, pl *plot.Plot) {
			x, y := pl.Transforms(&c)
			markFaults(c, x, panels[i][0].faults)
			for _, o := range panels[i] {
				var line []vg.Point
				for k, v := range o.values {
					line = append(line, vg.Point{X: x((float64(k) + 0.5) * o.step), Y: y(v)})
				}
				c.StrokeLines(courseLine(lookOf(&o.Series, nil).line.Color, o.Cell.Mode == "live"), line)
			}
		}))
		return pl
	}), true
}

// markFaults draws a line where faults strike or end, with their names where these fit.
func markFaults(c draw.Canvas, x func(float64) vg.Length, faults []faultMark) {
	label := textStyle(small, black, 0, -1)
	free := c.Min.X
	for _, f := range faults {
		at := x(f.At)
		c.StrokeLine2(draw.LineStyle{Color: black, Width: 0.6, Dashes: []vg.Length{2, 1.5}}, at, c.Min.Y, at, c.Max.Y)
		if at+1 >= free && at+label.Width(f.Label) < c.Max.X+6 {
			c.FillText(label, vg.Point{X: at + 2, Y: c.Max.Y}, f.Label)
			free = at + 2 + label.Width(f.Label)
		}
	}
}

// courseLine is thick where the data are live.
func courseLine(c color.Color, live bool) draw.LineStyle {
	if live {
		return draw.LineStyle{Color: c, Width: 1.2}
	}
	return draw.LineStyle{Color: c, Width: 0.8, Dashes: []vg.Length{3, 1.5}}
}

// several names each kind of fault once.
func several(faults string) string {
	return strings.Join(slices.Compact(strings.Fields(faults)), " ")
}
