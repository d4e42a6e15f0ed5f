package marks

import (
	"fmt"
	"slices"
	"strings"

	"raftzab/internal/system/catalog"
	"raftzab/internal/text/escape"
	"raftzab/internal/text/number"
	"raftzab/internal/text/tabular"
	"raftzab/plots/figure"
	"raftzab/results"
)

// builders has the function of each mark. It draws a figure, adds its sentences to the caption, and reports whether there
// were any data. A new mark also needs its name in package figure.
var builders = map[string]func(*builder) (drawn bool, err error){
	figure.Line:       withPanels((*builder).line),
	figure.CDF:        withPanels((*builder).cdf),
	figure.Dots:       withPanels((*builder).dots),
	figure.Bar:        withPanels((*builder).bars),
	figure.Box:        withPanels((*builder).boxes),
	figure.Heatmap:    withPanels((*builder).heatmap),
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

	missing []string // which values are missing, and why
	drawing drawing
	caption caption
	table   []byte // the numbers, as CSV
	tex     string // a table for LaTeX
}

// buildFigure builds a figure. The drawing of a table is empty. If there are no data, the result is nil, and a warning says why.
func (r *Request) buildFigure(s *figure.Source, f *figure.Figure) (*builder, error) {
	ownFormulas := f.Formulas
	f = s.Styled(f)
	if err := f.Validate(); err != nil {
		return nil, err
	}
	cells, err := s.Placed(f)
	if err != nil {
		return nil, err
	}
	cells = eachOnce(cells)
	if builders[f.Mark] == nil {
		return nil, fmt.Errorf("%q is not a mark; raftzab manual figures lists them", f.Mark)
	}
	b := &builder{Request: r, source: s, f: f, cells: cells, live: figure.MeasuredIn(s.Data, cells), chart: newChart(f, nil)}
	b.caption.addIntro(f, cells)
	b.caption.addDifferences(f, cells)
	b.caption.addShortWarmups(s.Data, cells)
	b.caption.addf("%s", figure.SpeedNote(append([]string{f.Y}, f.Measures...), b.live))
	drawn, err := builders[f.Mark](b)
	if err != nil {
		return nil, err
	}
	if !drawn {
		b.explainAbsence()
		return nil, nil
	}
	for _, text := range b.missing {
		if !r.isDefault {
			b.chart.warnf("%s", text)
		}
	}
	b.caption.addDrawing(b.chart)
	b.drawing = b.chart.sized(b.drawing.withFooter(b.addOrigin()))
	b.drawing.formulas = f.Formulas
	b.chart.checkFormulas(b.drawing, ownFormulas)
	if r.Warn != nil {
		r.Warn(b.chart.warnings)
	}
	return b, nil
}

// eachOnce returns the first place of each cell. A cell can have a place for each region, role or leader.
func eachOnce(places []figure.Placed) (first []figure.Placed) {
	seen := map[*results.Cell]bool{}
	for _, p := range places {
		if !seen[p.Cell] {
			first, seen[p.Cell] = append(first, p), true
		}
	}
	return first
}

func hasLiveCell(cells []figure.Placed) bool {
	return slices.ContainsFunc(cells, func(p figure.Placed) bool { return p.Cell.Mode == "live" })
}

// explainAbsence warns that a figure is not drawn. It is silent if the scenario's quick tier has no cells for the figure.
func (b *builder) explainAbsence() {
	flags, foreseen := b.source.Data.Manifest.Flags, b.source.Foresee(b.f)
	if b.Warn == nil || foreseen != nil && slices.Contains(flags, "--tier quick") {
		return
	}
	if b.missing == nil && b.source.Data.Run.Deferred > 0 && hasLiveCell(b.cells) { // the run says what did not fit
		return
	}
	why := "no trial has data for it"
	switch {
	case b.source.Data.Manifest.Interrupted && b.source.Data.Run.Deferred == 0 && foreseen == nil:
		why, flags = "the run was interrupted before it had data", nil
	case b.missing != nil:
		why = strings.Join(b.missing, "; ")
	case foreseen != nil:
		why = foreseen[0].Key + ": " + foreseen[0].Text
	}
	if flags != nil && b.missing == nil {
		why += ". The flags of the run were " + strings.Join(flags, " ")
	}
	b.Warn([]string{fmt.Sprintf("figure %s is not drawn: %s", b.f.Name, why)})
}

// addOrigin adds to the caption what was measured, and under which disturbances. It returns the footer.
func (b *builder) addOrigin() string {
	disturbed := figure.DisturbedNote(b.cells)
	b.caption.addf("%s", disturbed)
	b.caption.addLeftOut(b.source.Data, b.cells)
	b.caption.addSaturation(b.source.Data, b.cells)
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
		numbers, err := b.source.Numbers(b.f)
		b.missing = numbers.Missing
		if err != nil || len(numbers.Panels) == 0 {
			return false, err
		}
		if numbers.Pooled != nil {
			b.chart.notes = append(b.chart.notes, "Each value pools the trials of all values of "+strings.Join(numbers.Pooled, " and "))
		}
		b.chart.setPanels(numbers.Panels)
		b.chart.live = b.live
		published, err := b.readCrosses(b.chart, b.f)
		b.table = b.chart.longTable()
		return err == nil && mark(b, published), err
	}
}

const (
	filledOrHollow = "Filled points: real processes; hollow: simulated"
	linesOrPoints  = "Lines: simulated; points: real processes"
)

func (b *builder) line(published []cross) bool {
	if !b.chart.hasPositions() {
		return false
	}
	t := tallyOf(b.chart, false)
	b.caption.addStatistics(b.chart, t, wording{statistics: t.withIntervals(), bothModes: linesOrPoints, arrows: t.arrowsMean()})
	if along := b.chart.panels[0].Along; along != "" {
		b.caption.addf("The points of a line differ in the %s", nameOfKey(along))
	}
	b.drawing = drawLines(b.chart, published)
	return true
}

func (b *builder) cdf(published []cross) bool {
	t := tallyOf(b.chart, false)
	what := "Cumulative distributions"
	if b.f.Tail {
		what = "Complementary cumulative distributions"
	}
	b.caption.addStatistics(b.chart, t, wording{statistics: what + ", n = " + t.sizes(), bothModes: filledOrHollow})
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
	b.caption.addStatistics(b.chart, t, wording{statistics: t.withIntervals()})
	rows := b.chart.wideTable()
	b.table, b.tex = escape.CSV(rows), tabular.TeX(rows)
	return true
}

func (b *builder) timeline() (drawn bool, err error) {
	b.drawing, drawn = drawTimeline(b.chart, b.source.Data, b.cells)
	if !drawn && b.cells != nil && len(b.source.Data.Timeline) > 0 {
		b.missing = []string{"no fault begins after the first window; write a fault whose at is later than warmup plus probe.timeline"}
	}
	b.caption.addf("One trial each. Upper strips: whose leadership a server accepts; lower strips: the answers to its clients' writes, at the time of sending")
	b.caption.addf("A split cell had two answers")
	return drawn, nil
}

func (b *builder) visibility() (drawn bool, err error) {
	var reads int
	b.drawing, reads, drawn = drawVisibility(b.chart, b.source.Data, b.cells)
	b.caption.addf("%s reads of followers; whiskers are 95 %% intervals", number.Count(reads))
	return drawn, nil
}

func (b *builder) partitionMap() (drawn bool, err error) {
	b.chart.live = b.live
	b.drawing, b.table, err = buildMap(b.chart, b.source, &b.caption)
	return b.table != nil, err
}
