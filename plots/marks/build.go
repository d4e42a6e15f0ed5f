package marks

import (
	"fmt"
	"slices"
	"strings"

	"raftzab/internal/system/catalog"
	"raftzab/plots/figure"
)

// builders has the function of each mark. It draws a figure, adds its sentences to the caption, and reports whether there
// were any data. A new mark also needs its name in package figure.
var builders = map[string]func(*builder) (drawn bool, err error){
	figure.Line:       withPanels((*builder).line),
	figure.CDF:        withPanels((*builder).cdf),
	figure.Dots:       withPanels((*builder).dots),
	figure.Phases:     withPanels((*builder).phases),
	figure.Table:      withPanels((*builder).wideTable),
	figure.Timeline:   (*builder).timeline,
	figure.Rate:       (*builder).rate,
	figure.Visibility: (*builder).visibility,
	figure.Map:        (*builder).partitionMap,
}

// A builder holds the input and the results of one figure.
type builder struct {
	*Request
	source *figure.Source
	f      *figure.Figure
	cells  []figure.Placed
	live   []figure.Measured
	chart  *chart

	drawing drawing
	caption caption
	table   []byte
}

// buildFigure returns the drawing, the caption and the CSV numbers of a figure. The drawing of a table is empty.
func (r *Request) buildFigure(s *figure.Source, f *figure.Figure) (d drawing, text string, table []byte, err error) {
	ownFormulas := f.Formulas
	f = s.Styled(f)
	if err := f.Validate(); err != nil {
		return d, "", nil, err
	}
	cells, err := s.Placed(f)
	if err != nil {
		return d, "", nil, err
	}
	if builders[f.Mark] == nil {
		return d, "", nil, fmt.Errorf("%q is not a mark; raftzab manual figures lists them", f.Mark)
	}
	b := &builder{Request: r, source: s, f: f, cells: cells, live: figure.MeasuredIn(s.Data, cells), chart: newChart(f, nil)}
	b.caption.addIntro(f, cells)
	b.caption.addDifferences(f, cells)
	b.caption.addShortWarmups(s.Data, cells)
	b.caption.addf("%s", figure.SpeedNote(append([]string{f.Y}, f.Measures...), b.live))
	if drawn, err := builders[f.Mark](b); !drawn || err != nil {
		return d, "", nil, err
	}
	b.caption.addDrawing(b.chart)
	d = b.chart.sized(b.drawing.withFooter(b.addOrigin()))
	d.formulas = f.Formulas
	b.chart.checkFormulas(d, ownFormulas)
	if r.Warn != nil {
		r.Warn(b.chart.warnings)
	}
	return d, b.caption.String(), b.table, nil
}

// addOrigin adds to the caption what was measured, and under which disturbances. It returns the footer.
func (b *builder) addOrigin() string {
	disturbed := figure.DisturbedNote(b.cells)
	b.caption.addf("%s", disturbed)
	b.caption.addLeftOut(b.source.Data, b.cells)
	versions := figure.Versions(b.live)
	if versions != "" {
		b.caption.addf("Measured: %s", versions)
	}
	footer := versions
	if i := slices.IndexFunc(b.cells, func(p figure.Placed) bool { return catalog.IsModel(p.Cell.System, p.Cell.Mode) }); i >= 0 {
		model := catalog.Of(b.cells[i].Cell.System)
		b.caption.addf("%s", catalog.ModelNote(model.Name))
		footer = strings.TrimPrefix(fmt.Sprintf("%s; %s model, with costs from %s", versions, model.Title, model.Sim.ModelMachine), "; ")
	}
	if b.f.Footer != nil && !*b.f.Footer {
		footer = ""
	}
	if disturbed != "" {
		footer = strings.TrimSuffix(disturbedSign+": other work on the machine disturbed trials; "+footer, "; ")
	}
	return footer
}

// withPanels returns the function of a mark that shows the values of expressions.
func withPanels(mark func(b *builder, published []cross) (drawn bool)) func(*builder) (bool, error) {
	return func(b *builder) (bool, error) {
		panels, err := b.source.Panels(b.f)
		if err != nil || len(panels) == 0 {
			return false, err
		}
		b.chart.setPanels(panels)
		b.chart.live = b.live
		published, err := b.readCrosses(b.chart, b.f)
		b.table = b.chart.longTable()
		return err == nil && mark(b, published), err
	}
}

const filledOrHollow = "Filled marks: real processes; hollow: simulated"

func (b *builder) line(published []cross) bool {
	if !b.chart.hasPositions() {
		return false
	}
	t := tallyOf(b.chart, false)
	w := wording{statistics: t.withIntervals(), bothModes: "Lines: simulated; marks: real processes, moved sideways",
		arrows: "Arrows: not reached within the time limit in most trials"}
	if t.words == "means" {
		w.arrows = "Arrows: the mean is unknown, because a trial reached the time limit"
	}
	b.caption.addStatistics(b.chart, t, w)
	b.drawing = drawLines(b.chart, published)
	return true
}

func (b *builder) cdf(published []cross) bool {
	t := tallyOf(b.chart, false)
	b.caption.addStatistics(b.chart, t, wording{statistics: "Cumulative distributions, n = " + t.trials.String(), bothModes: filledOrHollow})
	b.drawing = drawCDFs(b.chart, published)
	return true
}

func (b *builder) dots([]cross) bool {
	t := tallyOf(b.chart, false)
	b.caption.addStatistics(b.chart, t, wording{statistics: t.withIntervals(), bothModes: filledOrHollow})
	b.drawing = drawDots(b.chart)
	return true
}

func (b *builder) phases([]cross) bool {
	t := tallyOf(b.chart, true)
	means := fmt.Sprintf("Means of %s elections, with 95 %% intervals of the sum", t.trials)
	b.caption.addStatistics(b.chart, t, wording{statistics: means, censored: " and are left out"})
	b.drawing = drawPhases(b.chart)
	return true
}

func (b *builder) wideTable([]cross) bool {
	t := tallyOf(b.chart, false)
	b.caption.addStatistics(b.chart, t, wording{statistics: t.plain()})
	b.table = b.chart.wideTable()
	return true
}

func (b *builder) timeline() (drawn bool, err error) {
	b.drawing, drawn = drawTimeline(b.chart, b.source.Data, b.cells)
	if !drawn && b.cells != nil && len(b.source.Data.Timeline) > 0 && b.Warn != nil {
		b.chart.warnf("is not drawn, because no fault begins after the first window; write a fault whose at is later than warmup plus probe.timeline")
		b.Warn(b.chart.warnings)
	}
	b.caption.addf("One trial each. Upper strips: whose leadership a server accepts; lower strips: the answers to its clients' writes, at the time of sending")
	b.caption.addf("A split cell had two answers")
	return drawn, nil
}

func (b *builder) rate() (drawn bool, err error) {
	trials := trialCount{}
	b.drawing, drawn = drawRates(b.chart, b.source.Data, b.cells, trials)
	b.caption.addf("Means of %s trials", trials)
	return drawn, nil
}

func (b *builder) visibility() (drawn bool, err error) {
	var reads int
	b.drawing, reads, drawn = drawVisibility(b.chart, b.source.Data, b.cells)
	b.caption.addf("%s reads of followers; whiskers are 95 %% intervals", formatCount(reads))
	return drawn, nil
}

func (b *builder) partitionMap() (drawn bool, err error) {
	b.chart.live = b.live
	b.drawing, b.table, err = buildMap(b.chart, b.source, &b.caption)
	return b.table != nil, err
}
