package marks

import (
	"cmp"
	"fmt"
	"image/color"
	"maps"
	"math"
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
			c.faults = append(c.faults, faultMark{At: float64(w.At) / 1000, Label: w.Faults})
		}
	}
	for i := range c.values {
		c.values[i] /= float64(c.trials)
	}
	if len(c.values) > 1 {
		c.values = c.values[:len(c.values)-1] // Drop the last window, which is incomplete.
	}
	c.faults = describeFaults(c.faults, settingsOf(of.Cell))
	return c, c.trials > 0
}

// drawRates draws operations per second over time. Live and simulated runs of a series share a panel. The
// function records the number of trials of each cell in the argument trials.
func drawRates(p *chart, d *results.Data, cells []figure.Placed, trials trialCount) (drawing, bool) {
	var panels [][]rateSeries
	var times, rates []float64
	end := 0.0
	for _, of := range cells {
		c, ok := rateSeriesOf(d, of)
		if !ok {
			continue
		}
		shares := func(o []rateSeries) bool {
			return o[0].Cell.Title() == c.Cell.Title() && o[0].Panel == c.Panel && o[0].Series.Key == c.Series.Key
		}
		at := slices.IndexFunc(panels, shares)
		if at < 0 {
			at, panels = len(panels), append(panels, nil)
			p.panels = append(p.panels, figure.Panel{Title: of.Title})
		}
		panels[at] = append(panels[at], c)
		p.panels[at].Title = withSign(p.panels[at].Title, &c.Series)
		trials.add(c.Cell.Mode, c.trials)
		for k, v := range c.values {
			times, rates = append(times, c.timeOf(k)), append(rates, v)
		}
		end = max(end, float64(len(c.values))*c.step)
	}
	if len(panels) == 0 {
		return drawing{}, false
	}
	var legend []legendEntry
	if len(trials) > 1 || p.f.Legend != "" {
		for _, mode := range slices.Sorted(maps.Keys(trials)) {
			legend = append(legend, lineKey(map[string]string{"live": "real processes", "sim": "simulated"}[mode], rateLineStyle(darkGrey, mode == "live")))
		}
	}
	xLimits, yLimits := p.f.Limits()
	p.reportHidden(xLimits, times)
	p.reportHidden(yLimits, rates)
	xs, ys := scale{high: end}.within(xLimits), scale{high: max(slices.Max(rates), 1)}.within(yLimits).withPadding(0, 0.15)
	g := p.grid(legend, cmp.Or(p.f.XLabel, "time (s)"), cmp.Or(p.f.YLabel, "operations per second"), 1.35*vg.Inch)
	return p.toDrawing(&g, leastPanelHeight, func(i int) *plot.Plot {
		pl := newPanel()
		xs.applyTo(&pl.X, g.tileWidth()-30)
		ys.applyTo(&pl.Y, 0)
		pl.Add(plotterFunc(func(c draw.Canvas, pl *plot.Plot) {
			x, y := pl.Transforms(&c)
			for _, f := range panels[i][0].faults {
				fillBox(c, paleGrey, x(f.At), x(f.At+f.Lasts), c.Min.Y, c.Max.Y)
			}
			gridLines(false, true).Plot(c, pl)
			for _, o := range slices.SortedStableFunc(slices.Values(panels[i]), func(a, b rateSeries) int { return cmp.Compare(a.Cell.Mode, b.Cell.Mode) }) {
				ink := styleOf(&o.Series, nil).line.Color
				if o.Cell.Mode == "sim" && len(panels[i]) > 1 { // The simulated line is black, and lies on the live one.
					ink = black
				}
				var line []vg.Point
				for k, v := range o.values {
					line = append(line, vg.Point{X: x(o.timeOf(k)), Y: y(v)})
				}
				strokeInside(c, rateLineStyle(ink, o.Cell.Mode == "live"), line)
			}
			faults := slices.Clone(panels[i][0].faults)
			if i >= g.columns && slices.EqualFunc(faults, panels[i-g.columns][0].faults, func(a, b faultMark) bool { return a.Label == b.Label }) {
				for k := range faults { // The panel above has the same labels.
					faults[k].Label = ""
				}
			}
			markFaults(c, x, faults)
		}))
		return pl
	}), true
}

// timeOf returns the time in seconds at the middle of window k.
func (r *rateSeries) timeOf(k int) float64 { return (float64(k) + 0.5) * r.step }

// markFaults draws a vertical line at each fault. It labels the line if the label fits.
func markFaults(c draw.Canvas, x func(float64) vg.Length, faults []faultMark) {
	label := textStyle(small, black, 0, -1)
	free := c.Min.X
	for _, f := range faults {
		at := x(f.At)
		strokeInside(c, draw.LineStyle{Color: black, Width: 0.6, Dashes: []vg.Length{2, 1.5}}, []vg.Point{{X: at, Y: c.Min.Y}, {X: at, Y: c.Max.Y}})
		if at+1 >= free && at+label.Width(f.Label) < c.Max.X {
			c.FillText(label, vg.Point{X: at + 2, Y: c.Max.Y}, f.Label)
			free = at + 2 + label.Width(f.Label)
		}
	}
}

// describeFaults adds the targets and durations from the settings to the faults of a trial. The labels of the given
// marks list what began or ended in a window. The end of a fault with a known duration gets no mark of its own.
func describeFaults(marks []faultMark, settings map[string]string) (described []faultMark) {
	const tolerance = 0.1                                  // seconds
	warmup := figure.Size(cmp.Or(settings["warmup"], "0")) // The time axis begins after the warm-up.
	for _, m := range marks {
		words := strings.Fields(m.Label)
		var targets []string
		for i := 0; settings[fmt.Sprintf("fault[%d].kind", i)] != ""; i++ {
			key := func(name string) string { return settings[fmt.Sprintf("fault[%d].%s", i, name)] }
			if key("kind") == words[0] && math.Abs((figure.Size(key("at"))-warmup)/1000-m.At) < tolerance {
				targets, m.Lasts = append(targets, key("target")), figure.Size(cmp.Or(key("for"), "0"))/1000
			}
		}
		ends := func(o faultMark) bool { return o.Lasts > 0 && math.Abs(o.At+o.Lasts-m.At) < tolerance }
		m.Label = strings.Join(slices.Compact(words), " ")
		switch n := len(targets); {
		case n == 0 && slices.ContainsFunc(described, ends):
			continue
		case n == 1 && targets[0] != "":
			m.Label += ": " + targets[0]
		case n > 1 && !slices.ContainsFunc(targets, func(t string) bool { return t != "follower" }):
			m.Label += fmt.Sprintf(": %d followers", n)
		}
		described = append(described, m)
	}
	return described
}

// rateLineStyle returns a thick solid line for live data and a thin dashed line for simulated data.
func rateLineStyle(c color.Color, live bool) draw.LineStyle {
	if live {
		return draw.LineStyle{Color: c, Width: 1.2}
	}
	return draw.LineStyle{Color: c, Width: 0.6, Dashes: []vg.Length{3, 1.5}}
}
