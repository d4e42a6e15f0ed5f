package paper

import (
	"strings"

	"raftzab/analysis/warning"
	"raftzab/internal/results"
	"raftzab/plots/contents"
	"raftzab/plots/figure"
)

// findWarnings adds the warnings of the statistics of each cell, and of the verdicts. If the figures are those of an earlier
// version, it also completes their captions.
func (s *scenario) findWarnings(dir string, d *results.Data, stats [][]stat, isOld bool) {
	source := figure.NewSource(d, figure.File{})
	finder := source.Warnings()
	if s.incomplete { // the statistics are those of the summary file
		finder = finder.ForStored()
	}
	for i := range stats {
		for j := range stats[i] {
			x := &stats[i][j]
			found := finder.Of(warning.IDOf(&d.Manifest.Cells[i]), x.warning, x.measure)
			if names := found.Names(); names != nil {
				x.values = append(x.values, macroValue{"warnings", strings.Join(names, " ")})
			}
		}
	}
	s.violations = finder.OfViolations().Warnings()
	for _, v := range s.verdicts() {
		s.verdictWarnings = append(s.verdictWarnings, finder.ForStored().OfVerdicts(v).Warnings())
	}
	declared := contents.DeclaredFigures(dir, s.data)
	for _, f := range s.figures {
		f.caption = source.CompleteCaption(f.caption, f.name, declared, isOld)
	}
}

// warningsOfVerdict returns the sentences that follow verdict i.
func (s *scenario) warningsOfVerdict(i int) (text string) {
	for _, w := range s.verdictWarnings[i] {
		text += " " + asTeX(w.Sentence()) + "."
	}
	return text
}
