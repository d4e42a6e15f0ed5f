package clitest

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"raftzab/internal/results"
	public "raftzab/results"
)

// Load loads a results folder, which must give no warning.
func Load(t testing.TB, dir string) *public.Data {
	t.Helper()
	data, err := public.Load(dir)
	if err != nil {
		t.Fatal(err)
	}
	if len(data.Warnings) > 0 {
		t.Fatalf("loading %s gave the warnings %q, want none", dir, data.Warnings)
	}
	return data
}

// CheckTrials compares each field in a trials file of a release with the value in the loaded row.
func CheckTrials(t testing.TB, text []byte, trials []results.Trial) {
	t.Helper()
	CheckRows(t, "the file of trials", text, StoredRows(trials), (*results.Trial).Value)
}

// StoredRows returns the loaded rows of trials. A trial that ran twice has two.
func StoredRows(trials []results.Trial) (rows []results.Trial) {
	for i := range trials {
		for _, row := range trials[i].AsStored() {
			rows = append(rows, *row)
		}
	}
	return rows
}

// CheckRows compares each field in the text of a CSV file with the value in the loaded row.
func CheckRows[Row any](t testing.TB, file string, text []byte, rows []Row, value func(*Row, string) any) {
	t.Helper()
	lines := ParseCSV(t, file, text)
	header, stored := lines[0], lines[1:]
	mode, system := stored[0][slices.Index(header, "mode")], stored[0][slices.Index(header, "system")]
	first := slices.IndexFunc(rows, func(row Row) bool { // files are read one after the other
		return value(&row, "mode") == mode && value(&row, "system") == system
	})
	if first < 0 || len(rows)-first < len(stored) {
		t.Errorf("%s: the %d loaded rows lack rows of %s %s, want %d of them", file, len(rows), mode, system, len(stored))
		return
	}
	for n, line := range stored {
		for j, name := range header {
			loaded := value(&rows[first+n], name)
			got := fmt.Sprint(loaded)
			var x results.Number
			number, ok := loaded.(results.Number)
			if ok && json.Unmarshal([]byte(line[j]), &x) == nil && x == number || got == line[j] || got == "NaN" && line[j] == "" {
				continue
			}
			t.Errorf("%s, line %d: %s is loaded as %q, want %q", file, n+2, name, got, line[j])
			return
		}
	}
}

// ParseCSV returns the lines of a CSV file, which must have a header and a row.
func ParseCSV(t testing.TB, file string, text []byte) [][]string {
	t.Helper()
	lines, err := csv.NewReader(bytes.NewReader(text)).ReadAll()
	if err != nil || len(lines) < 2 {
		t.Fatalf("%s has %d lines and the error %v, want a header and at least 1 row", file, len(lines), err)
	}
	return lines
}
