package figure

import (
	"slices"
	"strings"

	"raftzab/analysis"
	"raftzab/analysis/warning"
)

// WithWarnings returns a Source for the figure with the given cells, and the sheet that collects the warnings of its numbers.
func (s *Source) WithWarnings(f *Figure, cells []Placed) (*Source, *warning.Sheet) {
	rows, own := *s.rows, *s
	own.rows = &rows
	rows.Warnings = s.Warnings().Among(idsOf(cells)).Sheet()
	rows.Warnings.Add(rows.Warnings.Finder().OfViolations())
	if f.hasOwnData() {
		rows.Warnings.Add(rows.Warnings.Finder().OfAll(f.Columns()...))
	}
	return &own, rows.Warnings
}

// Warnings returns the finder of the warnings of all cells.
func (s *Source) Warnings() *warning.Finder { return s.rows.Warnings.Finder() }

// CompleteCaption adds the safety violations that a stored caption lacks. If isOutdated is set, the caption is from a version
// without warnings, and gets all of them. The argument declared has the stored figures.
func (s *Source) CompleteCaption(caption, name string, declared []Figure, isOutdated bool) string {
	i := slices.IndexFunc(declared, func(f Figure) bool { return f.Name == name })
	if i < 0 {
		return caption
	}
	cells, err := s.Placed(&declared[i])
	if err != nil {
		return caption
	}
	finder := s.Warnings().ForStored().Among(idsOf(cells))
	found := finder.OfViolations()
	if isOutdated {
		found = append(found, finder.OfAll(declared[i].Columns()...)...)
	}
	has := func(text string) bool { return strings.Contains(strings.ToLower(caption), strings.ToLower(text)) }
	for _, w := range found.Warnings() {
		if !has(w.Text) && !has(strings.ReplaceAll(w.Text, " %", "%")) {
			caption = strings.TrimSpace(caption) + " " + w.Sentence() + "."
		}
	}
	return caption
}

// shownColumns has the columns that stand for the marks without expressions.
var shownColumns = map[string]string{Rate: "throughput_ops_s", Visibility: "visible_p50_ms", Timeline: "leader_changes"}

// Columns returns the columns that a figure shows.
func (f *Figure) Columns() []string {
	if f.ShowsMeasuresOverTime() {
		return warning.ColumnsIn(f.Expressions()...)
	}
	return warning.ColumnsIn(slices.Concat(f.Expressions(), []string{f.X, shownColumns[f.Mark]})...)
}

func idsOf(cells []Placed) (ids []analysis.ID) {
	for _, p := range cells {
		ids = append(ids, warning.IDOf(p.Cell))
	}
	return ids
}
