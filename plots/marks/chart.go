package marks

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"raftzab/analysis"
	"raftzab/analysis/verdict"
	"raftzab/internal/catalog"
	"raftzab/internal/lists"
	"raftzab/plots/caption"
	"raftzab/plots/figure"
)

// A chart holds the panels of a figure before they are drawn.
type chart struct {
	f       *figure.Figure
	panels  []figure.Panel
	leftOut []figure.Panel // see figure.Numbers
	stacks  []figure.Panel // if consecutive panels stand above each other, the title of each such stack
	systems []string
	live    []figure.Measured
	subject string // the title of the system, if all cells have the same

	published []cross
	hasRange  bool            // The values of x are not the user's, so they get no ticks.
	crossings []crossingMarks // by panel, or nil

	unmarked []string // names of the missing values that have no cross
	notes    []string // what else the image leaves out

	none     map[*verdict.Value]bool // the values whose event no trial has, unless their bound is drawn
	sideways bool                    // Bars or boxes lie in rows.

	sharedLegend bool // The titles name the systems, whose variants look the same in all panels.

	scales        map[int]scale // results of valueScale
	hatched       [][2]string   // the system and the key of each series with a bar
	seriesEntries int           // number of legend entries before the keys
	legendAt      placedLegend
	spareHeight   vg.Length // how much lower the drawing can become
	remarks       caption.Remarks
	warnings      []string
}

func newChart(f *figure.Figure, panels []figure.Panel) *chart {
	p := &chart{f: f, scales: map[int]scale{}, none: map[*verdict.Value]bool{}}
	p.setPanels(panels)
	return p
}

func (p *chart) setPanels(panels []figure.Panel) {
	p.panels = panels
	p.forEachSeries(func(s *figure.Series) {
		p.systems = lists.AppendNew(p.systems, s.System)
	})
	if p.sharesLabels() {
		p.styleByKey()
	}
}

// sharesLabels reports whether variants of several systems have one label. This happens if the panels name the systems.
func (p *chart) sharesLabels() (shares bool) {
	systemOf := map[string]string{}
	p.forEachSeries(func(s *figure.Series) {
		other, seen := systemOf[s.Label]
		shares = shares || seen && s.Varied && other != s.System
		systemOf[s.Label] = s.System
	})
	return shares
}

// styleByKey gives the series the looks of one system's variants, so that one legend fits all panels.
func (p *chart) styleByKey() {
	var keys []string
	p.forEachSeries(func(s *figure.Series) {
		s.Variant = findOrAdd(&keys, s.Key, func(key string) bool { return key == s.Key })
		s.Varied = true
	})
	p.systems = p.systems[:1]
}

// warnf records that the figure differs from what its style asks for, or hides data.
func (p *chart) warnf(format string, args ...any) {
	p.warnings = append(p.warnings, fmt.Sprintf("figure %s: ", p.f.Name)+fmt.Sprintf(format, args...))
}

func (p *chart) forEachSeries(visit func(s *figure.Series)) {
	for i := range p.panels {
		for j := range p.panels[i].Series {
			visit(&p.panels[i].Series[j])
		}
	}
}

// panelTitles returns the panel titles. If there are several panels, each title starts with a letter, as in "(a)".
func (p *chart) panelTitles() []string {
	panels := p.panels
	if p.stacks != nil {
		panels = p.stacks
	}
	titles := make([]string, len(panels))
	for i := range panels {
		titles[i] = panels[i].Title
		if full := panels[i].FullAxis; full != "" {
			titles[i] = strings.Replace(titles[i], panels[i].Axis, full, 1)
		}
		if len(panels) > 1 {
			titles[i] = panelLetter(i, len(panels)) + " " + titles[i]
		}
	}
	return titles
}

// panelLetter returns the name of panel i of n, such as "(a)". If the letters are too few, it is a number.
func panelLetter(i, n int) string {
	if n > 'z'-'a'+1 {
		return fmt.Sprintf("(%d)", i+1)
	}
	return fmt.Sprintf("(%c)", 'a'+i)
}

// hasCounterpart reports whether the chart has a series with the same system and key as s in the given mode.
// It returns false if s itself has that mode. A model and its product are no counterparts.
func (p *chart) hasCounterpart(s *figure.Series, mode string) (is bool) {
	if catalog.IsModel(s.System, "sim") {
		return false
	}
	p.forEachSeries(func(o *figure.Series) {
		is = is || s.Mode != mode && o.Mode == mode && o.System == s.System && o.Key == s.Key
	})
	return is
}

// A legendSampler chooses how the legend shows a series. It returns whether to draw a line and whether to
// draw a marker. The third result is the mode (sim or live) that determines the look of the marker.
type legendSampler func(s *figure.Series) (line, mark bool, mode string)

func lineAndMark(s *figure.Series) (line, mark bool, mode string) { return true, true, s.Mode }
func onlyMark(s *figure.Series) (line, mark bool, mode string)    { return false, true, s.Mode }

// withShortLatency shortens the name of a latency. CSV files and the key rename keep the long name, but a legend has no room.
func withShortLatency(label string) string {
	for _, operation := range []string{"read", "write"} {
		long := " " + analysis.LatencyOfAll(operation)
		short := " " + operation + " latency"
		label = strings.NewReplacer(" of"+long, short, long, short).Replace(label)
	}
	return label
}

// legend returns one entry per series. A live series and its simulated counterpart share one entry. A single entry
// is left out, unless only the legend can name the system, other series are missing, or the style asks for it.
func (p *chart) legend(sample legendSampler) (entries []legendEntry) {
	var all []*figure.Series
	p.forEachSeries(func(s *figure.Series) { all = append(all, s) })
	slices.SortStableFunc(all, func(a, b *figure.Series) int { return slices.Compare(a.Rank, b.Rank) })
	looks, alike := map[string]string{}, "" // labels by look, and two labels with the same look
	for _, s := range all {
		label := withShortLatency(s.Label)
		for i := 0; p.sharedLegend && i < len(p.panels); i++ {
			label = strings.TrimPrefix(label, p.panels[i].Title+", ")
		}
		plain := label
		if s.Points == nil || s.Points[0].Bin != nil { // Points carry the sign themselves.
			label = withSign(label, s)
		}
		isListed := slices.ContainsFunc(entries, func(e legendEntry) bool { return e.text == label })
		if isListed || p.hasCounterpart(s, "sim") && !s.OnlyMode && label == plain {
			continue
		}
		style := styleOf(s, p.systems)
		line, mark, mode := sample(s)
		style.marker.filled = mode == "live"
		if s.OnlyMode && s.Color == nil && len(p.systems) > 1 { // Use grey, because the label names no system.
			style.line.Color = darkGrey
			style.marker = marker{color: darkGrey, shape: circle, filled: s.Mode == "live"}
		}
		if line && s.Points != nil && !slices.ContainsFunc(s.Points, func(x figure.Point) bool { return !isBeyondAll(x.Values[0]) }) {
			entries = append(entries, censoredKey(label, style.line.Color)) // The series has only arrows.
			continue
		}
		look := fmt.Sprint(style.marker, line, mark, style.line.Dashes)
		if p.isHatched() {
			look = fmt.Sprint(p.barFillOf(s))
		}
		if other, used := looks[look]; used && alike == "" {
			alike = fmt.Sprintf("%q and %q", other, label)
		}
		looks[look] = label
		if p.isHatched() {
			entries = append(entries, p.barFillOf(s).entry(label))
			continue
		}
		width := vg.Length(8)
		if line {
			width = 22
		}
		entries = append(entries, legendEntry{label, width, func(c draw.Canvas, left, right, y vg.Length) {
			if line {
				c.StrokeLine2(style.line, left, y, right, y)
			}
			if mark {
				style.marker.draw(c, vg.Point{X: (left + right) / 2, Y: y})
			}
		}})
	}
	if alike != "" {
		p.warnf("of its %d series some look the same, such as %s; divide them with panel or where, or set colors", len(entries), alike)
	}
	isNamed := p.namesSubject()
	if len(entries) < 2 && isNamed && p.f.Legend == "" && p.f.Rename == nil && p.unmarked == nil {
		return nil
	}
	if !isNamed && !slices.ContainsFunc(entries, func(e legendEntry) bool { return strings.Contains(e.text, p.subject) }) {
		p.remarks.System = p.subject
	}
	p.seriesEntries = len(entries)
	return entries
}

// namesSubject reports whether a text outside the legend names the only system, because an image is often copied without its
// caption. It is also true if there are several systems, or if the user has renamed the system or removed the legend.
func (p *chart) namesSubject() bool {
	texts := []string{p.f.XLabel, p.f.YLabel}
	for _, panel := range p.panels {
		texts = append(append(texts, panel.Title, panel.Axis, panel.XAxis), panel.Rows...)
	}
	isDecided := p.f.Legend == "none" || p.f.Rename[p.systems[0]]+p.f.Rename[p.subject] != ""
	return isDecided || strings.Contains(strings.Join(texts, " "), p.subject)
}

// isUpright reports whether the values of the chart are on its vertical axis.
func (p *chart) isUpright() bool {
	return p.f.Mark == figure.Line || p.isHatched()
}

// panelHeight returns the height of a panel with curves. Two stacked panels get less height each.
func (p *chart) panelHeight() vg.Length {
	if len(p.panels) == 2 {
		return 1.5 * vg.Inch
	}
	return 1.85 * vg.Inch
}

// shading returns the grey background of the range that the key shade sets on the horizontal axis.
func (p *chart) shading(xs scale) plotterFunc {
	return func(c draw.Canvas, pl *plot.Plot) {
		if x, _ := pl.Transforms(&c); p.f.Shade != nil {
			fillBox(c, paleGrey, x(xs.position(p.f.Shade[0])), x(xs.position(p.f.Shade[1])), c.Min.Y, c.Max.Y)
		}
	}
}

// axisBreaks returns the two slashes that separate the 0 of a logarithmic axis from the rest of that axis.
func axisBreaks(xs, ys scale) plotterFunc {
	return func(c draw.Canvas, _ *plot.Plot) {
		for i, s := range []scale{xs, ys} {
			if !s.log || !s.zero {
				continue
			}
			along, across := vg.Point{X: 1}, vg.Point{Y: 1}
			if i == 1 {
				along, across = across, along
			}
			half := along.Add(across.Scale(2.5))
			for _, distance := range []vg.Length{5, 7} {
				middle := c.Min.Add(along.Scale(distance))
				c.StrokeLines(draw.LineStyle{Color: black, Width: 0.5}, []vg.Point{middle.Sub(half), middle.Add(half)})
			}
		}
	}
}

// jitter returns the sideways offset of the dot for trial i of n. The argument lane is the width that the
// dots may use. Consecutive trials have similar values, so their dots are placed on opposite sides.
func jitter(i, n int, lane vg.Length) vg.Length {
	side := vg.Length(1 - 2*(i%2))
	return side * lane / 2 * vg.Length(i/2+1) / vg.Length((n+1)/2)
}

// isFinite reports whether v can be placed on an axis. It returns false for missing and censored values.
func isFinite(v verdict.Value) bool { return !math.IsNaN(v.X) && !math.IsInf(v.X, 0) }

// A plotterFunc adapts a function to the plot.Plotter interface.
type plotterFunc func(c draw.Canvas, p *plot.Plot)

func (f plotterFunc) Plot(c draw.Canvas, p *plot.Plot) { f(c, p) }
