package table

import (
	"io"
	"slices"

	"raftzab/analysis/warning"
	"raftzab/internal/text/number"
	"raftzab/internal/text/terminal"
)

// recordWarnings adds the numbers of the page to the warnings of the measurement.
func (p *page) recordWarnings() {
	finder := p.Warnings.Finder()
	for _, at := range p.used {
		if v := at.q.readings[at.cell].Value; v != nil {
			p.Warnings.Add(v.Findings)
		} else if hasNames(at.q.column()) { // other words stand in the place of a number
			p.Warnings.Add(finder.Of(p.Cells[at.cell].ID, "", warning.ColumnsIn(at.q.expression)...).Recovered())
		}
	}
	for _, c := range p.Cells {
		if len(c.Spec.Settings.Faults) > 0 && c.Rows.Has(hasNoElection) || c.Rows.Has(warning.MissesElection) {
			p.Warnings.Add(finder.Of(c.ID, "", "leader_stayed")) // it can be the only result of a cell
		}
	}
}

// PrintWarnings prints each warning after a label such as "warning", with its sign if that was printed.
func PrintWarnings(out io.Writer, label string, all []warning.Warning, signed []string) {
	for _, w := range all {
		sign := ""
		if slices.Contains(signed, w.Name) {
			sign = number.Signs(w.Name)
		}
		terminal.PrintWrapped(out, label+": "+sign+" "+w.String())
	}
}
