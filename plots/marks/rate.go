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

// A rateSeries holds the operations per second of a cell over time.
type rateSeries struct {
	figure.Placed
	trials int
	step   float64   // seconds between two values
	values []float64 // means over the trials
	faults []faultMark
}

// minRateWindow is the target length in seconds of the time windows in which operations are counted. Shorter
// windows hold so few operations that the curve is noisy.
const minRateWindow = 0.05

// rateSeriesOf computes the operation rate of a cell. The result ok is false if the cell has no data.
func rateSeriesOf(d *results.Data, of figure.Placed) (c rateSeries, ok bool) {
	width, err := time.ParseDuration(settingsOf(of.Cell)["workload.window"])
	if err != nil {
		return c, false
	}
	perValue := max(1, int(minRateWindow/width.Seconds()+1e-9))
	c = rateSeries{Placed: of, step: float64(perValue) * width.Seconds()}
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
		if i/perValue == len(c.values) {
			c.values = append(c.values, 0)
		}
		c.values[i/perValue] += float64(w.Reads+w.Writes) / c.step
		i++
		if c.trials == 1 && w.Faults != "" {
			c.faults = append(c.faults, faultMark{float64(w.At) / 1000, compactFaults(w.Faults)})
		}
	}
	for i := range c.values {
		c.values[i] /= float64(c.trials)
	}
	if len(c.values) > 1 {
		c.values = c.values[:len(c.values)-1] // Drop the last window, which is incomplete.
	}
	return c, c.trials > 0
}

// drawRates draws operations per second over time. Live and simulated runs of a system share a panel. The
// function records the number of trials of each cell in the argument trials.
func drawRates(d *results.Data, cells []figure.Placed, trials trialCount) (drawing, bool) {
	var panels [][]rateSeries
	top, end := 0.0, 0.0
	title := func(s rateSeries) string { return s.Cell.Title() }
	for _, of := range cells {
		c, ok := rateSeriesOf(d, of)
		if !ok {
			continue
		}
		shares := func(p []rateSeries) bool { return title(p[0]) == title(c) && p[0].Panel == c.Panel }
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
	p := &chart{panels: make([]figure.Panel, len(panels))}
	for i, series := range panels {
		p.panels[i].Title = title(series[0])
	}
	sample := func(live bool) func(draw.Canvas, vg.Length, vg.Length, vg.Length) {
		return func(c draw.Canvas, left, right, y vg.Length) {
			c.StrokeLine2(rateLineStyle(darkGrey, live), left, y, right, y)
		}
	}
	var legend []legendEntry
	if len(trials) > 1 { // There are live and simulated trials.
		legend = []legendEntry{{"real processes", 16, sample(true)}, {"simulated", 16, sample(false)}}
	}
	g := gridOf(p.panelTitles(), legend, "time (s)", "operations per second", 1.35*vg.Inch)
	xs, ys := scale{high: end}, scale{high: top}.withPadding(0, 0.15)
	return g.toDrawing(func(i int) *plot.Plot {
		pl := newPanel()
		xs.applyTo(&pl.X, g.tileWidth()-30)
		ys.applyTo(&pl.Y, 0)
		pl.Add(gridLines(false, true), plotterFunc(func(c draw.Canvas, pl *plot.Plot) {
			x, y := pl.Transforms(&c)
			markFaults(c, x, panels[i][0].faults)
			for _, o := range panels[i] {
				var line []vg.Point
				for k, v := range o.values {
					line = append(line, vg.Point{X: x((float64(k) + 0.5) * o.step), Y: y(v)})
				}
				c.StrokeLines(rateLineStyle(styleOf(&o.Series, nil).line.Color, o.Cell.Mode == "live"), line)
			}
		}))
		return pl
	}), true
}

// markFaults draws a vertical line wherever a fault starts or ends. It labels the line if the label fits.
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

// rateLineStyle returns a thick solid line for live data and a thin dashed line for simulated data.
func rateLineStyle(c color.Color, live bool) draw.LineStyle {
	if live {
		return draw.LineStyle{Color: c, Width: 1.2}
	}
	return draw.LineStyle{Color: c, Width: 0.8, Dashes: []vg.Length{3, 1.5}}
}

// compactFaults removes consecutive repetitions from a space-separated list of faults.
func compactFaults(faults string) string {
	return strings.Join(slices.Compact(strings.Fields(faults)), " ")
}
