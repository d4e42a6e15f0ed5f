package marks

import (
	"cmp"
	"image/color"
	"maps"
	"slices"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"raftzab/analysis"
	"raftzab/analysis/confidence"
	"raftzab/analysis/verdict"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/plots/canvas"
	"raftzab/plots/figure"
)

// A rate figure shows operations per second or other measures over the time of the scenario. Without the key by, each series
// has its own panels, which its live and simulated trials share.

// A stack has one panel for each measure of the same series. A panel stays empty if they all lack its measure.
type stack struct {
	id     [3]string
	title  string
	panels []figure.Panel
	faults []faultMark
}

func (b *builder) rate() (drawn bool, err error) {
	var stacks []stack
	for _, of := range b.cells {
		r := rateOf(b.source.Data, of.Cell)
		if r.points == nil {
			b.lacks(of, "")
			continue
		}
		panels, err := b.panelsOf(of, &r)
		if err != nil {
			return false, err
		}
		if !slices.ContainsFunc(panels, hasSeries) {
			continue
		}
		s := stack{[3]string{of.Panel, of.Cell.Title(), of.Series.Key}, withSign(of.Title, &of.Series), panels, mergeFaults(r.faults, nil)}
		if b.f.ShowsServersOverTime() { // A real server and the simulated one with its ID can have different roles.
			s.id[1], s.title = s.id[1]+of.Cell.Mode, withSign(b.titleWithMode(of), &of.Series)
		}
		if b.joinsCells() {
			s.id, s.title = [3]string{of.Panel}, of.Panel
		}
		if i := slices.IndexFunc(stacks, func(o stack) bool { return o.id == s.id }); i >= 0 {
			stacks[i].merge(s)
		} else {
			stacks = append(stacks, s)
		}
		b.chart.remarks.FaultsDiffer = b.chart.remarks.FaultsDiffer || r.faultsDiffer
	}
	if stacks == nil {
		return false, nil
	}
	b.chart.notes = append(b.chart.notes, b.roleLines()...)
	faults := b.chart.setStacks(stacks)
	b.table = b.chart.longTable()
	if !b.onlyCSV {
		b.drawing = b.chart.drawRates(faults)
	}
	return true, nil
}

// joinsCells reports whether the key by puts the series of several cells into one stack.
func (b *builder) joinsCells() bool {
	if b.f.ShowsServersOverTime() {
		return slices.ContainsFunc(b.f.By, func(key string) bool { return key != "server" && key != "measure" })
	}
	return b.f.By != nil && !slices.Equal(b.f.By, []string{"measure"})
}

func hasSeries(p figure.Panel) bool { return p.Series != nil }

func (s *stack) merge(o stack) {
	if len(o.title) > len(s.title) { // A title with the sign is the longer one.
		s.title = o.title
	}
	for i := range s.panels {
		if s.panels[i].Bound != o.panels[i].Bound {
			s.panels[i].Bound = 0
		}
		s.panels[i].Series = append(s.panels[i].Series, o.panels[i].Series...)
	}
	s.faults = mergeFaults(s.faults, o.faults)
}

// setStacks sets the panels of the chart, and returns the faults of each. The measures stand above each other, unless the
// style has one label for all of them or arranges the panels itself.
func (p *chart) setStacks(stacks []stack) (faults [][]faultMark) {
	hasSeveral := len(stacks[0].panels) > 1
	isStacked := hasSeveral && p.f.YLabel == "" && p.f.PerRow == nil
	var panels []figure.Panel
	for _, s := range stacks {
		for _, panel := range s.panels {
			panel.Title = s.title
			if hasSeveral {
				panel.Title = strings.TrimPrefix(s.title+": "+panel.Axis, ": ")
			}
			if isStacked || hasSeries(panel) {
				panels, faults = append(panels, panel), append(faults, slices.Clone(s.faults))
			}
		}
		if isStacked {
			p.stacks = append(p.stacks, figure.Panel{Title: s.title})
		}
	}
	p.setPanels(panels)
	return faults
}

// A rate holds the operations per second of a cell over time.
type rate struct {
	points       []figure.Point // X is the middle of a window, in seconds
	faults       []faultMark    // of the first trial
	faultsDiffer bool           // Other trials have them in other windows.

	windows      [][]*results.Window // for each time, the rows of the trials
	casts        []cast              // of each trial
	start, width float64             // of the first window, in seconds
}

// minRateWindow is the target length in seconds of the time windows in which operations are counted. Shorter
// windows hold so few operations that the curve is noisy.
const minRateWindow = 0.05

// rateOf computes the operation rate of a cell. It has no points if the cell has no data.
func rateOf(d *results.Data, cell *results.Cell) (r rate) {
	s := settings.Of(cell.Settings)
	width, start, limit := secondsOf(s.Workload.Window), secondsOf(s.Warmup), secondsOf(s.Limit)
	if width == 0 {
		return r
	}
	r.start, r.width = start, width
	trials := map[int][]*results.Window{}
	for i := range d.Windows {
		if w := &d.Windows[i]; w.Mode == cell.Mode && w.System == cell.System && w.Case == cell.Case && slices.Equal(w.Swept, cell.Swept) {
			if limit > 0 && start+float64(w.At)/1000 >= limit { // After a late fault, a stored file can have rows beyond the end.
				continue
			}
			trials[w.Trial] = append(trials[w.Trial], w)
		}
	}
	perPoint := max(1, int(minRateWindow/width+1e-9))
	step := float64(perPoint) * width
	var values [][]confidence.Cluster // by point, the rate of each trial
	numbers := slices.Sorted(maps.Keys(trials))
	measured := analysis.CellOf(d, cell)
	units := measured.UnitsOf(numbers)
	throughputs := map[int]float64{}
	for t := range measured.Rows.All() {
		throughputs[t.Trial] = float64(t.Throughput)
	}
	for n, trial := range numbers {
		var faults []faultMark
		for k, w := range trials[trial] {
			if w.Faults != "" {
				faults = append(faults, faultMark{At: start + float64(w.At)/1000, Label: w.Faults})
			}
			if k == len(r.windows) {
				r.windows = append(r.windows, nil)
			}
			r.windows[k] = append(r.windows[k], w)
		}
		for k, perSecond := range ratesOf(trials[trial], perPoint, step, throughputs[trial]) {
			if k == len(values) {
				values = append(values, nil)
			}
			values[k] = append(values[k], confidence.Cluster{ID: units[n], Sum: perSecond, Count: 1})
		}
		if n == 0 {
			r.faults = faults
		}
		r.faultsDiffer = r.faultsDiffer || !slices.Equal(faults, r.faults)
		r.casts = append(r.casts, castOf(trials[trial]))
	}
	for k := range values {
		v := verdict.Value{N: len(values[k])}
		sample := confidence.Merge(values[k])
		v.X, _ = sample.Mean()
		if v.N >= results.LeastForInterval {
			v.Interval = new(confidence.Mean(sample, confidence.NonNegative))
		}
		r.points = append(r.points, figure.Point{X: start + (float64(k)+0.5)*step, Values: []verdict.Value{v}})
	}
	r.faults = describeFaults(r.faults, s.Faults, width)
	return r
}

// ratesOf returns the operations per second of one trial, for points that each have perPoint windows and last step seconds.
// The trial can end at any time within its last point, so that point is left out. A single point has the trial's throughput.
func ratesOf(windows []*results.Window, perPoint int, step, throughput float64) (rates []float64) {
	if len(windows) <= perPoint {
		return []float64{throughput}
	}
	for point := range slices.Chunk(windows, perPoint) {
		operations := 0
		for _, w := range point {
			operations += w.Reads + w.Writes
		}
		rates = append(rates, float64(operations)/step)
	}
	return rates[:len(rates)-1]
}

// drawRates draws the panels of a rate figure, each with its faults.
func (p *chart) drawRates(faults [][]faultMark) drawing {
	var times []float64
	modes, points := map[string]bool{}, 0
	p.forEachSeries(func(s *figure.Series) {
		modes[s.Mode], points = true, cmp.Or(points, len(s.Points))
		for _, x := range s.Points {
			times = append(times, x.X)
		}
	})
	titled := p.panels
	if p.stacks != nil {
		titled = p.stacks
	}
	if len(titled) == 1 && titled[0].Title == p.subject { // A single panel needs no title, and the footer names the system.
		titled[0].Title, p.remarks.System = "", p.subject
	}
	var legend []legendEntry
	if p.f.By != nil {
		legend = append(p.legend(lineAndMark), p.keys()...)
	} else if len(modes) > 1 || p.f.Legend != "" {
		for _, mode := range slices.Sorted(maps.Keys(modes)) {
			legend = append(legend, lineKey(map[string]string{"live": "real processes", "sim": "simulated"}[mode], rateLineStyle(darkGrey, mode == "sim" && len(modes) > 1)))
		}
	}
	xLimits, yLimits := p.f.Limits()
	p.reportHidden(xLimits, times)
	p.reportHidden(yLimits, p.allValues())
	halfWindow := (slices.Max(times) - slices.Min(times)) / float64(max(1, points-1)) / 2
	halfWindow = cmp.Or(halfWindow, minRateWindow)
	xs := p.timeScale(slices.Min(times)-halfWindow, slices.Max(times)+3*halfWindow)
	if p.hasValue(isBeyondAll) {
		legend = append(legend, markKey("failed requests", 5, func(c draw.Canvas, at vg.Point) { drawFailure(c, darkGrey, at) }))
	}
	if slices.ContainsFunc(p.panels, func(x figure.Panel) bool { return x.Bound > 0 }) {
		legend = append(legend, lineKey("bound on contact", goalLine))
	}
	const axisRoom = 45
	spans := make([][]faultMark, len(faults)) // also of faults that begin before the axis
	for i := range faults {
		spans[i] = slices.DeleteFunc(slices.Clone(faults[i]), func(f faultMark) bool {
			return f.Lasts == 0 || f.At >= xs.high || f.At+f.Lasts <= xs.low
		})
		p.remarks.FaultSpans = p.remarks.FaultSpans || len(spans[i]) > 0
	}
	if p.remarks.FaultSpans {
		legend = append(legend, lineKey("during a fault", draw.LineStyle{Color: paleGrey, Width: 7}))
	}
	legend = append(legend, p.labelFaults(faults, xs, p.panelWidth(legend)-axisRoom)...)
	height := 1.35 * vg.Inch
	if p.stacks != nil {
		height = 1.05 * vg.Inch
	} else if p.f.By != nil {
		height = p.panelHeight()
	}
	g := p.grid(legend, cmp.Or(p.f.XLabel, "time (s)"), cmp.Or(p.f.YLabel, p.axisName()), height)
	return p.toDrawing(&g, leastPanelHeight, func(i int) *plot.Plot {
		pl := newPanel()
		xs.applyTo(&pl.X, g.tileWidth()-30)
		ys := p.applyRateScale(&pl.Y, &p.panels[i], len(slices.Concat(faults...)) > 0)
		pl.Add(plotterFunc(func(c draw.Canvas, pl *plot.Plot) {
			x, y := pl.Transforms(&c)
			for _, f := range spans[i] {
				fillBox(c, paleGrey, x(f.At), x(f.At+f.Lasts), c.Min.Y, c.Max.Y)
			}
			gridLines(false, true).Plot(c, pl)
			series := slices.SortedStableFunc(slices.Values(p.panels[i].Series), func(a, b figure.Series) int { return cmp.Compare(a.Mode, b.Mode) })
			at := func(a, b float64) vg.Point { return vg.Point{X: x(a), Y: y(ys.position(b))} }
			if bound := p.panels[i].Bound; bound > 0 {
				strokeInside(c, goalLine, []vg.Point{at(xs.low, bound), at(xs.high, bound)})
			}
			below := c // Above it is the row of failures.
			below.Max.Y = y(ys.position(ys.high))
			var curves []curve
			for k := range series {
				curves = append(curves, p.rateCurve(below, &series[k], len(modes) > 1, at))
			}
			p.drawCurves(below, curves)
			for k := range series {
				p.markRate(below, &series[k], k, at)
				if p.hasValue(isBeyondAll) {
					drawFailures(c, pl, series[k].Points, styleOf(&series[k], p.systems).line.Color, k)
				}
			}
			marks := slices.Clone(faults[i])
			if above := g.panelAbove(i); above >= 0 && slices.Equal(marks, faults[above]) {
				for k := range marks { // The panel above has the same labels.
					marks[k].Label = ""
				}
			}
			markFaults(c, x, marks)
		}))
		return pl
	})
}

// rateCurve draws the intervals of a series, and returns its curve.
func (p *chart) rateCurve(c draw.Canvas, s *figure.Series, bothModes bool, at transform) curve {
	style := styleOf(s, p.systems)
	for _, points := range runsOf(s.Points, p.hasBand) {
		var low, high []vg.Point
		for _, x := range points {
			low = append(low, at(x.X, x.Values[0].Interval.Low))
			high = append(high, at(x.X, x.Values[0].Interval.High))
		}
		slices.Reverse(high)
		c.FillPolygon(style.bandFill(), c.ClipPolygonXY(append(canvas.Thinned(low), canvas.Thinned(high)...)))
	}
	if p.f.By == nil {
		ink := style.line.Color
		if p.hasCounterpart(s, "live") { // The simulated line lies on the live one.
			ink = black
		}
		style.line = rateLineStyle(ink, bothModes && s.Mode == "sim")
	}
	if s.Scattered {
		return curve{style: style.line}
	}
	return curve{style.line, linesOf(s, at)}
}

// linesOf returns the places of the values of a series, with a line for each stretch between two gaps.
func linesOf(s *figure.Series, at transform) (lines [][]vg.Point) {
	for _, points := range runsOf(s.Points, isFinite) {
		var line []vg.Point
		for _, x := range points {
			line = append(line, at(x.X, x.Values[0].X))
		}
		lines = append(lines, line)
	}
	return lines
}

// markRate draws the markers of series number k of a panel.
func (p *chart) markRate(c draw.Canvas, s *figure.Series, k int, at transform) {
	style := styleOf(s, p.systems)
	if s.Scattered {
		drawRequests(c, s.Points, style.line.Color, at)
		return
	}
	var all []vg.Point
	for _, line := range linesOf(s, at) {
		if len(line) == 1 {
			style.marker.drawTrial(c, line[0])
		}
		all = append(all, line...)
	}
	if p.f.By == nil || all == nil {
		return
	}
	const markers = 4
	for i := range markers {
		if at := all[len(all)*(5*i+1+k%4)/(5*markers)]; isInside(c, at) {
			style.marker.draw(c, at)
		}
	}
}

// runsOf returns the runs of consecutive points whose values meet a condition.
func runsOf(points []figure.Point, meets func(verdict.Value) bool) (runs [][]figure.Point) {
	from := 0
	for to := range len(points) + 1 {
		if to < len(points) && meets(points[to].Values[0]) {
			continue
		}
		if to > from {
			runs = append(runs, points[from:to])
		}
		from = to + 1
	}
	return runs
}

// hasBand reports whether the interval of a value is drawn. Those of measures are often open, and would fill the panel.
func (p *chart) hasBand(v verdict.Value) bool {
	return isFinite(v) && v.Interval != nil && !(hasOpenEnd(v) && p.f.ShowsMeasuresOverTime())
}

// rateLineStyle returns a solid line, or the thin dashed one of a simulation beside live data.
func rateLineStyle(c color.Color, dashed bool) draw.LineStyle {
	if dashed {
		return draw.LineStyle{Color: c, Width: 0.8, Dashes: []vg.Length{3, 1.5}}
	}
	return draw.LineStyle{Color: c, Width: 1.2}
}
