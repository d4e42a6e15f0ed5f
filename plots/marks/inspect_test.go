package marks

import (
	"fmt"
	"strings"
	"testing"

	"raftzab/internal/results"
	"raftzab/internal/testenv/rowtest"
	"raftzab/plots/figure"
)

func TestALegendThatCoversALineHasAWarning(t *testing.T) {
	flat := func(d *results.Data) {
		for _, row := range rowtest.Edit(&d.Trials) {
			row.CommitP50 = 93
		}
	}
	for place, want := range map[string]bool{"top left": true, "top right": true, "bottom left": false, "top": false} {
		f := mustDrawStyled(t, figure.Line, fmt.Sprintf("legend = %q\ny_min = 0\ny_max = 100", place), flat)
		if got := strings.Contains(fmt.Sprint(f.warnings), "covers data"); got != want {
			t.Errorf("%s: the warnings are %q", place, f.warnings)
		}
	}
}

func TestPGFHasTheFormulas(t *testing.T) {
	f := mustDrawStyled(t, figure.Line, "y_label = 'Tf in $'\nformulas = { Tf = 'T_f', Tg = 'T_g' }")
	if pgf, _ := f.render("pgf"); !strings.Contains(string(pgf), `{$T_f$ in \$}`) {
		t.Error("the label has no formula")
	}
	if len(f.warnings) != 1 || !strings.Contains(f.warnings[0], `"Tg"`) {
		t.Errorf("the warnings are %q", f.warnings)
	}
	if _, err := drawStyled(t, figure.Line, `formulas = { Tf = '\input{x}' }`); err == nil {
		t.Error("a command that reads a file is accepted")
	}
}

func TestPanelsStandSideBySide(t *testing.T) {
	for _, mark := range []string{figure.Line, figure.Dots, figure.CDF} {
		for _, width := range []string{"", `width = "column"`} {
			drawn := mustDrawStyled(t, mark, "panel = 'system'\npanels_per_row = 2\n"+width).record()
			var heights []int
			for _, x := range drawn.texts {
				if strings.HasPrefix(x.text, "(a)") || strings.HasPrefix(x.text, "(b)") {
					heights = append(heights, int(x.box.Min.Y))
				}
			}
			if wrong := drawn.overlappingTexts(); len(heights) != 2 || heights[0] != heights[1] || wrong != nil {
				t.Errorf("%s, %s: the titles are at %v; %q", mark, width, heights, wrong)
			}
		}
	}
}
