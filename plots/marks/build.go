package marks

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"raftzab/analysis"
	"raftzab/analysis/warning"
	"raftzab/internal/files/owned"
	"raftzab/internal/results"
	"raftzab/plots/caption"
	"raftzab/plots/figure"
)

// builders has the function of each mark. It draws a figure, and reports whether there were any data. A new mark also
// needs its name in package figure. Its sentences are in package caption.
var builders = map[string]func(*builder) (drawn bool, err error){
	figure.Line:       withPanels((*builder).line),
	figure.CDF:        withPanels((*builder).cdf),
	figure.Histogram:  withPanels((*builder).histogram),
	figure.Dots:       withPanels((*builder).dots),
	figure.Bar:        withPanels((*builder).bars),
	figure.Box:        withPanels((*builder).boxes),
	figure.Heatmap:    withPanels((*builder).heatmap),
	figure.Phases:     withPanels((*builder).phases),
	figure.Table:      withPanels((*builder).printTable),
	figure.Timeline:   (*builder).timeline,
	figure.Rate:       (*builder).rate,
	figure.Visibility: (*builder).visibility,
	figure.Map:        (*builder).partitionMap,
	figure.Boundary:   (*builder).boundary,
	figure.Effects:    (*builder).effects,
}

// A builder holds the input and the results of one figure.
type builder struct {
	*Request
	source *figure.Source
	f      *figure.Figure
	cells  []figure.Placed
	places []figure.Placed // like cells, but once for each role
	chart  *chart

	roleNotes []roleNote // of a rate figure by server

	missing []string // which values are missing, and why
	drawing drawing
	caption caption.Caption
	table   []byte // the numbers, as CSV
	tex     string // a table for LaTeX

	onlyCSV  bool   // The drawing is not needed.
	labelled []byte // a table as CSV, with labels instead of keys
}

// newBuilder returns the builder of a figure, and the sheet that collects the warnings of its numbers.
func (r *Request) newBuilder(s *figure.Source, f *figure.Figure) (*builder, *warning.Sheet, error) {
	f = s.Styled(f)
	if err := f.Validate(); err != nil {
		return nil, nil, err
	}
	places, err := s.Placed(f)
	if err != nil {
		return nil, nil, err
	}
	cells := eachOnce(places)
	if builders[f.Mark] == nil {
		return nil, nil, fmt.Errorf("%q is not a mark; raftzab manual figures lists them", f.Mark)
	}
	if !slices.ContainsFunc(cells, func(p figure.Placed) bool { return p.Cell.Mode != "conversation" }) {
		f.Intervals = new(false) // Scripts are deterministic.
	}
	s, sheet := s.WithWarnings(f, cells)
	b := &builder{Request: r, source: s, f: f, cells: cells, places: places, chart: newChart(f, nil)}
	b.chart.live = figure.MeasuredIn(s.Data, cells)
	b.chart.subject = caption.OnlySystem(cells)
	return b, sheet, nil
}

// buildFigure builds a figure and its CSV file. If there are no data, the result is nil, and a warning says why.
func (r *Request) buildFigure(s *figure.Source, f *figure.Figure) (*builder, error) {
	if !owned.IsName(f.Name) || strings.ContainsFunc(f.Name, unicode.IsControl) {
		return nil, errors.New("its name is a path; use letters, digits and hyphens")
	}
	b, err := r.buildDrawing(s, f)
	if b == nil {
		return nil, err
	}
	b.table, err = csvOf(s.Keyed(f))
	if err != nil {
		return nil, err
	}
	return b, nil
}

// buildDrawing is like buildFigure, but builds only what people read.
func (r *Request) buildDrawing(s *figure.Source, f *figure.Figure) (*builder, error) {
	ownFormulas := f.Formulas
	b, sheet, err := r.newBuilder(s, f)
	if err != nil {
		return nil, err
	}
	s, f, cells := b.source, b.f, b.cells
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
	b.chart.remarks.OpenEnds = b.chart.drawsOpenEnd()
	b.chart.remarks.Gaps = s.GapsOf(f)
	b.chart.remarks.OnlyFigure = r.hasOneFigure
	r.addNeeds(b.chart)
	b.chart.unmarked = append(b.chart.unmarked, s.Unplaced(f)...)
	b.drawing = b.drawing.withLines(b.chart.gapNotes())
	subject := caption.Subject{Figure: f, Data: s.Data, Placed: cells, Panels: b.chart.panels, Source: s, Remarks: b.chart.remarks,
		Warnings: sheet.Warnings(), Notes: sheet.Notes()}
	b.chart.rehearse(b.drawing.withFooter(caption.Footer(subject)))
	subject.Remarks = b.chart.remarks
	b.caption = caption.Of(subject)
	r.warnings = append(r.warnings, sheet.Findings...)
	b.drawing = b.chart.sized(b.drawing.withFooter(b.caption.Footer))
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

// explainAbsence warns that a figure is not drawn. It is silent if the user has not asked for the figure, or if the scenario's
// quick tier has no cells for it.
func (b *builder) explainAbsence() {
	flags, foreseen := b.source.Data.Manifest.Flags, b.source.Foresee(b.f)
	if b.Warn == nil || b.isDefault || foreseen != nil && slices.Contains(flags, "--tier quick") {
		return
	}
	if b.missing == nil && b.source.Data.Run.Deferred > 0 && hasLiveCell(b.cells) { // the run says what did not fit
		return
	}
	why := "no trial has data for it"
	switch {
	case analysis.WasStopped(b.source.Data) && foreseen == nil:
		why, flags = "the run was interrupted before it had data", nil
	case b.missing != nil:
		why = strings.Join(b.missing, "; ")
	case b.source.Data.Run.LeftOut != nil && hasLiveCell(b.cells) && foreseen == nil:
		why, flags = "its real servers cannot run here", nil
	case foreseen != nil:
		why = foreseen[0].Key + ": " + foreseen[0].Text
	}
	if flags != nil && b.missing == nil {
		why += ". The flags of the run were " + strings.Join(flags, " ")
	}
	b.Warn([]string{fmt.Sprintf("figure %s is not drawn: %s", b.f.Name, why)})
}

// withPanels returns the function of a mark that shows the values of expressions.
func withPanels(mark func(*builder) (drawn bool)) func(*builder) (bool, error) {
	return func(b *builder) (bool, error) {
		numbers, err := b.source.Numbers(b.f)
		b.missing = numbers.Missing
		if err != nil || len(numbers.Panels) == 0 {
			return false, err
		}
		b.chart.remarks = caption.Remarks{Pooled: numbers.Pooled, Missing: numbers.Reasons, Unnamed: numbers.Unnamed}
		b.chart.leftOut = numbers.LeftOut
		if b.onlyCSV {
			b.chart.setPanels(numbers.Panels)
			b.table = b.chart.csv()
			return true, nil
		}
		for _, text := range numbers.Doubts {
			b.chart.warnf("%s", text)
		}
		b.chart.unmarked = numbers.Unmarked
		b.chart.setPanels(numbers.WithGaps)
		err = b.addPublished()
		if slices.Contains([]string{figure.Line, figure.Dots, figure.Bar}, b.f.Mark) {
			b.chart.hideIntervals()
		}
		if b.chart.published == nil {
			b.splitCrowdedPanel()
		}
		if b.f.Mark == figure.Line || b.f.Mark == figure.Dots {
			b.chart.hideCoveredTrials()
		}
		return err == nil && mark(b), err
	}
}

func (b *builder) line() bool {
	if !b.chart.hasPositions() {
		return false
	}
	b.findCrossings()
	b.drawing = drawLines(b.chart)
	return true
}

func (b *builder) cdf() bool {
	b.drawing = drawCDFs(b.chart)
	return true
}

func (b *builder) dots() bool {
	b.drawing = drawDots(b.chart)
	return true
}

func (b *builder) phases() bool {
	b.drawing = drawPhases(b.chart)
	return true
}

func (b *builder) timeline() (drawn bool, err error) {
	b.drawing, drawn = b.drawTimeline()
	if !drawn && b.missing == nil && b.cells != nil && len(b.source.Data.Timeline) > 0 {
		b.missing = []string{faultTooEarly}
	}
	return drawn, nil
}

func (b *builder) visibility() (drawn bool, err error) {
	b.drawing, b.chart.remarks.Reads, drawn = b.drawVisibility()
	if drawn {
		b.table = b.chart.longTable()
	}
	return drawn, nil
}

func (b *builder) partitionMap() (drawn bool, err error) {
	b.drawing, b.table, err = buildMap(b.chart, b.source)
	if !b.onlyCSV {
		b.chart.unmarked = b.source.MapGaps(*b.f)
	}
	return b.table != nil, err
}
