package marks

import (
	"slices"
	"strings"
	"testing"
)

func TestStackedBarsMergeTheirSmallestParts(t *testing.T) {
	const scenario = opening + "columns = ['messages_by_type']\n" + elections +
		"[[figure]]\nname = 'types'\nmark = 'phases'\nx = 'system'\ny = 'messages_by_type'\n"
	d := measured(t, scenario)
	cell := &d.Manifest.Cells[0]
	for _, row := range d.Trials.List() {
		for _, c := range row.Counters {
			cell.TypeColumns = append(cell.TypeColumns, c.Column)
		}
	}
	merged, _ := build(t, d, scenario+"rename = { 'request vote' = 'votes', notification = 'votes' }\norder = ['notification', 'request vote']")
	if first := merged.chart.groupParts()[0]; first.name != "votes" || len(first.parts) != 2 {
		t.Errorf("the first segment is %+v, want both parts with the label votes", first)
	}
	for keys, want := range map[string]string{"": "notification", "colors = { uptodate = 'red' }": "uptodate"} {
		b, _ := build(t, d, scenario+keys)
		texts, merged := styledFigure{drawing: b.drawing}.texts(), b.chart.remarks.OtherParts
		parts := b.chart.panels[0].Parts
		shown := slices.DeleteFunc(slices.Clone(parts), func(name string) bool { return !slices.Contains(texts, name) })
		if len(shown) != mostFills-1 || !slices.Contains(shown, want) || !slices.Contains(texts, "other") {
			t.Errorf("%q: the legend has %q, want %d fills with %q and \"other\"", keys, shown, mostFills, want)
		}
		if len(shown)+len(merged) != len(parts) {
			t.Errorf("%q: %q and %q are not all of %q", keys, shown, merged, parts)
		}
		for _, name := range merged {
			if !strings.Contains(b.caption.Text, name) || !strings.Contains(string(b.table), ","+name+",") {
				t.Errorf("%q: the caption or the CSV file lacks %q", keys, name)
			}
		}
	}
}
