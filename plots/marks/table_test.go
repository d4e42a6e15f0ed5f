package marks

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"gonum.org/v1/plot/vg"

	"raftzab/internal/results"
	"raftzab/internal/testenv/rowtest"
	"raftzab/internal/text/printable"
	"raftzab/plots/figure"
)

func TestATableHasTheDigitsThatItsKeysAskFor(t *testing.T) {
	for keys, want := range map[string]string{
		"":                  "Raft & 13.0 ",
		"digits = 2":        "Raft & 13.00 ",
		"digits = [0]":      "Zab & 88 ",
		"intervals = false": "Zab & 88.1 \\\\\n\\hline",
	} {
		f := mustDrawStyled(t, figure.Table, keys, func(d *results.Data) {
			setKnownLatencies(d)
			for _, row := range rowtest.Edit(&d.Trials) {
				if row.CommitP50 == 88 {
					row.CommitP50 = results.Number(85.6 + float64(row.Trial))
				}
			}
		})
		if !strings.Contains(f.tex, want) || !strings.Contains(f.table, ",88.1,") || !strings.Contains(f.table, ",85.6,") {
			t.Errorf("%q: want %q in the table, and the whole estimate in its CSV file:\n%s\n%s", keys, want, f.tex, f.table)
		}
		hasIntervals, number := keys != "intervals = false", strings.Fields(want)[2]
		if strings.Contains(f.caption, "intervals") != hasIntervals || !slices.Contains(f.texts(), number) {
			t.Errorf("%q: want %s in the image, and intervals in the caption: %t; got %s", keys, number, hasIntervals, f.caption)
		}
	}
}

func TestAnEventThatNoTrialHasIsNone(t *testing.T) {
	d := measured(t, loadBase+"mark = 'dots'\ny = 'mean(votes)'")
	for _, row := range rowtest.Edit(&d.Trials) {
		row.Stale, row.DownMS = 0, 0
	}
	for keys, want := range map[string]bool{
		"mark = 'dots'\ny = 'mean(stale)'":       true,
		"mark = 'dots'\ny = '100 * mean(stale)'": true,
		"mark = 'dots'\ny = 'mean(down_ms)'":     true,
		"mark = 'table'\ny = 'share(stale > 0)'": true,
		"mark = 'dots'\ny = 'share(stale > 0)'":  false, // this axis shows trials, so it has their bound
		"mark = 'table'\ny = 'median(stale)'":    false,
	} {
		b, _ := build(t, d, loadBase+keys)
		texts := strings.Join(styledFigure{drawing: b.drawing}.texts(), " ")
		if strings.Contains(texts, "none in ") != want || want && b.chart.panels[0].Series[0].Points[0].Values[0].Interval != nil {
			t.Errorf("%q: texts = %q, want \"none\" instead of an interval: %t", keys, texts, want)
		}
		if strings.Contains(keys, "(stale") && !strings.Contains(keys, "median") && !strings.Contains(string(b.table), ",0,0,") {
			t.Errorf("%q: the CSV file lacks the interval:\n%s", keys, b.table)
		}
	}
}

func TestATableNamesTheQuantityThatItsColumnsShare(t *testing.T) {
	d := measured(t, loadBase+"mark = 'rate'")
	const labels = "\nlabels = ['a', 'b']"
	for keys, want := range map[string]string{
		"y = 'mean(elect_ms)'\nacross = 'system'":                                                  "election latency (ms)",
		"measures = ['mean(raft.elect_ms)', 'mean(zab.elect_ms)']" + labels:                        "election latency (ms)",
		"measures = ['share(leader == 1)', 'share(leader == 2)']" + labels:                         "fraction of trials",
		"measures = ['share(leader == 1)', 'share(leader == 2)']\ntitle = 'Fraction won'" + labels: "Fraction won",
		"measures = ['mean(writes)', 'mean(elect_ms)']" + labels:                                   "",
	} {
		b, _ := build(t, d, loadBase+"mark = 'table'\n"+keys)
		if want == "" && strings.Contains(b.tex, "multicolumn") {
			t.Errorf("%q: different quantities have one title:\n%s", keys, b.tex)
		}
		texts := styledFigure{drawing: b.drawing}.texts()
		if want != "" && !(strings.Contains(b.tex, want) && strings.Contains(strings.Join(texts, " "), want)) {
			t.Errorf("%q: want %q in the image and in LaTeX, got %q and\n%s", keys, want, texts, b.tex)
		}
	}
}

func TestAWarningAboutAllValuesOfATableHasNoAsterisk(t *testing.T) {
	f := mustDrawStyled(t, figure.Table, "", setKnownLatencies)
	texts := strings.Join(f.texts(), " ")
	if strings.Contains(f.tex+f.caption+texts, "*") || !strings.Contains(texts, "a warning about all values") {
		t.Errorf("want a note instead of asterisks:\n%s\n%s\n%s", f.tex, f.caption, texts)
	}
	if !strings.Contains(f.caption, "differ in where clients write") || !strings.Contains(f.table, "systems-differ") {
		t.Errorf("the caption or the CSV file lacks the warning:\n%s\n%s", f.caption, f.table)
	}
}

func TestTheImageOfATableFitsAPage(t *testing.T) {
	cells := [][]printable.Cell{{{}, {Text: "value"}}}
	for i := range 300 {
		cells = append(cells, []printable.Cell{{Text: fmt.Sprint("row ", i)}, {Text: "1"}})
	}
	d := drawTable(cells, nil)
	texts := strings.Join(styledFigure{drawing: d}.texts(), " ")
	if d.height > 9*vg.Inch || !strings.Contains(texts, "300") {
		t.Errorf("the image is %v points tall, or does not say that it omits rows: %s", d.height, texts)
	}
}
