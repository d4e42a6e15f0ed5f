package conclusion

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"raftzab/analysis"
	"raftzab/analysis/estimate"
	"raftzab/analysis/headline"
	"raftzab/analysis/published"
	"raftzab/analysis/warning"
	"raftzab/internal/results"
	"raftzab/internal/text/number"
	"raftzab/internal/text/terminal"
	"raftzab/plots/figure"
)

// A Question has the numbers of the first figure of a main scenario, or of its counterpart on loopback.
type Question struct {
	Panels   []Panel
	Warnings []warning.Warning // without that of disturbed trials, which have their sign
}

// QuestionOf returns the numbers of results with their rows. It returns nil if these are of another scenario, if their run was
// interrupted, or if they lack the numbers.
func QuestionOf(d *results.Data) *Question {
	name := d.Manifest.Scenario
	if analysis.WasStopped(d) || !headline.Is(name) && !headline.IsOnLoopback(name) {
		return nil
	}
	file, err := figure.Read(d.Manifest.Effective())
	if err != nil || len(file.Figures) == 0 {
		return nil
	}
	f := &file.Figures[0]
	source := figure.NewSource(d, file)
	cells, err := source.Placed(f)
	if err != nil {
		return nil
	}
	source, sheet := source.WithWarnings(f, cells)
	panels, err := source.Panels(f)
	if err != nil || len(panels) == 0 {
		return nil
	}
	if f.Mark == figure.Dots { // each system has its own row there, but all have the same setting
		for _, series := range panels[0].Series {
			series.Points[0].X = 0
		}
	}
	isDisturbed := func(w warning.Warning) bool { return w.Name == warning.Disturbed }
	q := &Question{Warnings: slices.DeleteFunc(sheet.Warnings(), isDisturbed)}
	for _, p := range panels {
		q.Panels = append(q.Panels, Panel{Panel: p, scenario: name, declared: f})
	}
	return q
}

// PrintReal prints a table that has the real servers beside the simulation, at one setting of each panel.
func (q *Question) PrintReal(out io.Writer) {
	var table strings.Builder
	systemsRow().print(&table)
	anyHasFew := false
	for i := range q.Panels {
		p := &q.Panels[i]
		terminal.PrintWrapped(&table, p.Heading()+"; "+p.setting())
		p.simulatedRow().print(&table)
		p.realRow().print(&table)
		if slices.ContainsFunc(headline.Systems, func(system string) bool { return isFew(p.shown(system, live)) }) {
			p.publishedRow(live).print(&table)
			anyHasFew = true
		}
	}
	fmt.Fprint(out, &table)
	if anyHasFew {
		fmt.Fprintln(out, "Fewer than six trials are shown individually. The reference row was measured on real servers on another machine.")
	}
	if strings.Contains(table.String(), number.DisturbedSign) {
		fmt.Fprintln(out, number.DisturbedNote)
	}
}

// The modes of a series.
const (
	simulated = "sim"
	live      = "live"
)

// A Panel is one panel of a Question.
type Panel struct {
	figure.Panel
	scenario string
	declared *figure.Figure
}

// Heading says what the numbers are.
func (p *Panel) Heading() string {
	heading := analysis.LabelledHeading(p.declared.Y, p.Axis)
	if !p.Milliseconds && !estimate.SaysPercent(heading) {
		heading += " (%)"
	}
	return strings.TrimSuffix(capital(heading)+": "+p.Title, ": ")
}

func capital(text string) string {
	first := min(1, len(text))
	return strings.ToUpper(text[:first]) + text[first:]
}

// Positions returns the sorted values on the horizontal axis that have points of a mode.
func (p *Panel) Positions(mode string) (all []float64) {
	for _, series := range p.Series {
		for _, point := range series.Points {
			if series.Mode == mode {
				all = append(all, point.X)
			}
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// RealPosition returns the middle position at which this run has real servers, or else the published results have.
func (p *Panel) RealPosition() float64 {
	all := p.Positions(live)
	if all == nil {
		all = slices.DeleteFunc(p.Positions(simulated), func(x float64) bool {
			_, ok := p.published("raft", live, x)
			return !ok
		})
	}
	if len(all) == 0 {
		return 0
	}
	return all[len(all)/2]
}

// setting names the RealPosition.
func (p *Panel) setting() string {
	switch x := p.RealPosition(); p.declared.X {
	case "raft.election_timeout":
		return fmt.Sprintf("timeout %s-%s ms", number.Format(x), number.Format(2*x))
	case "network.delay":
		return fmt.Sprintf("one-way delay %s ms", number.Format(x))
	}
	return "on loopback"
}

// Point returns the point of a system in a mode at a position, or nil.
func (p *Panel) Point(system, mode string, x float64) *figure.Point {
	for _, series := range p.Series {
		for i, point := range series.Points {
			if series.System == system && series.Mode == mode && point.X == x {
				return &series.Points[i]
			}
		}
	}
	return nil
}

// shown returns the point at the RealPosition, or nil.
func (p *Panel) shown(system, mode string) *figure.Point {
	return p.Point(system, mode, p.RealPosition())
}

func (p *Panel) published(system, mode string, x float64) (published.Point, bool) {
	return published.At(published.Place{Scenario: p.scenario, Panel: p.Title, System: figure.SystemName(system), Mode: mode, X: x})
}
