package marks

import (
	"encoding/csv"
	"slices"
	"strings"
	"testing"

	"raftzab/internal/results"
	"raftzab/internal/testenv/rowtest"
	"raftzab/plots/figure"
)

// runLive turns the cells of one system into live cells.
func runLive(system string) func(*results.Data) {
	return func(d *results.Data) {
		for i, c := range d.Manifest.Cells {
			if c.System == system {
				d.Manifest.Cells[i].Mode = "live"
			}
		}
		for _, row := range rowtest.Edit(&d.Trials) {
			if row.System == system {
				row.Mode = "live"
			}
		}
	}
}

func readTable(t *testing.T, f styledFigure) [][]string {
	t.Helper()
	rows, err := csv.NewReader(strings.NewReader(f.table)).ReadAll()
	if err != nil || len(rows) != 5 {
		t.Fatalf("table = %q (error: %v), want a header and a row for each of four cells", f.table, err)
	}
	return rows
}

// A reader must be able to tell measured numbers from simulated ones.
func TestATableWithBothModesNamesTheModeOfEachNumber(t *testing.T) {
	for _, mark := range []string{figure.Table, figure.Dots} {
		rows := readTable(t, mustDrawStyled(t, mark, "", setKnownLatencies, runLive("zab")))
		column := slices.Index(rows[0], "mode")
		if column < 0 {
			t.Fatalf("%s: header = %q, want a column for the mode", mark, rows[0])
		}
		for value, mode := range map[string]string{"13": "sim", "62": "sim", "37": "live", "88": "live"} {
			if !slices.ContainsFunc(rows, func(row []string) bool { return slices.Contains(row, value) && row[column] == mode }) {
				t.Errorf("%s: rows = %q, want one with the value %s and the mode %s", mark, rows, value, mode)
			}
		}
	}
}

func TestAWideTableWithOneModeHasNoColumnForIt(t *testing.T) {
	if header := readTable(t, mustDrawStyled(t, figure.Table, ""))[0]; slices.Contains(header, "mode") {
		t.Errorf("header = %q, want no column for the mode", header)
	}
}
