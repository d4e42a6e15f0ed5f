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
	if isOld && s.incomplete {
		finder = finder.ForStored()
	}
	sheet := finder.Sheet()
	for i := range stats {
		for j := range stats[i] {
			x := &stats[i][j]
			if names := sheet.Add(warning.IDOf(&d.Manifest.Cells[i]), x.warning, x.measure); names != nil {
				x.values = append(x.values, macroValue{"warnings", strings.Join(names, " ")})
			}
		}
	}
	s.warnings, s.tableNotes = sheet.Warnings(), sheet.NoteSentences()
	for _, v := range s.verdicts() {
		ofVerdict := finder.ForStored().Sheet()
		ofVerdict.AddVerdicts(v)
		s.verdictWarnings = append(s.verdictWarnings, ofVerdict.Warnings())
	}
	s.violations = finder.Violations()
	declared := contents.DeclaredFigures(dir, s.data)
	for _, f := range s.figures {
		f.caption = source.WithViolations(f.caption, f.name, declared)
		if isOld {
			f.caption = source.CompleteCaption(f.caption, f.name, declared)
		}
	}
}

// warningsOfVerdict returns the sentences that follow verdict i.
func (s *scenario) warningsOfVerdict(i int) (text string) {
	for _, w := range s.verdictWarnings[i] {
		text += " " + asTeX(w.Sentence()) + "."
	}
	return text
}
