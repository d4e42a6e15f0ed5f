package results

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestLoadReturnsTheOtherFilesIfOneIsMissing(t *testing.T) {
	dir := t.TempDir()
	f, err := Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, system := range []string{"etcd", "raft", "zab"} {
		w, err := f.Trials("sim", system, swept)
		if err != nil {
			t.Fatal(err)
		}
		put(t, w, 0, exampleTrial(0))
	}
	if err := f.Finish(Manifest{}, Run{}); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"trials-sim-etcd.csv", "trials-sim-zab.csv"} {
		if err := os.Remove(filepath.Join(dir, name)); err != nil {
			t.Fatal(err)
		}
	}
	d, err := Load(dir)
	if !errors.Is(err, fs.ErrNotExist) || !strings.Contains(err.Error(), "trials-sim-etcd.csv") {
		t.Errorf("the error is %v", err)
	}
	if want := []string{"trials-sim-etcd.csv", "trials-sim-zab.csv"}; d == nil || !slices.Equal(d.Missing, want) || d.Trials.Len() != 1 {
		t.Errorf("got %+v; want one trial, and %q missing", d, want)
	}
}

func TestSummariesAreReadBackAndRemovedWithTheirData(t *testing.T) {
	dir := t.TempDir()
	writeRun(t, dir, "raft")
	rows := []Summary{
		{Case: "a, b", Mode: "sim", System: "raft", Swept: []Setting{{"network.loss", "0.5"}}, Measure: "elect_ms", N: 7, Censored: 1, Median: 1.5, Low: 1, High: None, P5: None, P95: None},
		{Case: "a, b", Mode: "sim", System: "zab", Swept: []Setting{{"network.loss", ""}}, Measure: "votes", N: 3, Median: 0, Low: None, High: None, P5: None, P95: None},
	}
	path, err := WriteSummaries(dir, rows)
	if err != nil {
		t.Fatal(err)
	}
	got, err := ReadSummaries(dir)
	if a, b := fmt.Sprint(got), fmt.Sprint(rows); err != nil || a != b {
		t.Errorf("got  %s, %v\nwant %s", a, err, b)
	}
	writeRun(t, dir, "raft")
	if _, err := ReadSummaries(dir); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("there are new data, and of the old summary is said %v", err)
	}
	if err := os.WriteFile(path, []byte("no gzip"), 0o666); err != nil {
		t.Fatal(err)
	}
	if _, err := ReadSummaries(dir); err == nil || !strings.Contains(err.Error(), "regenerate it: raftzab plot "+dir) {
		t.Errorf("of a broken one is said %v", err)
	}
}

func TestAFolderHasOneWriter(t *testing.T) {
	dir := t.TempDir()
	f, err := Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	for range 2 { // a refused Open must not release the lock
		_, err := Open(dir)
		var unwritable *UnwritableError
		if want := fmt.Sprintf("cannot write results into %s: process %d (", dir, os.Getpid()); !errors.As(err, &unwritable) || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
	f.Abandon()
	f, err = Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	if err := f.Finish(Manifest{}, Run{}); err != nil {
		t.Fatal(err)
	}
	lock, err := LockDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	lock.Release()
	if left, _ := filepath.Glob(filepath.Join(dir, "*"+partialSuffix)); len(left) > 0 {
		t.Errorf("left behind: %v", left)
	}
}

// removeColumn removes a column from a file.
func removeColumn(text, column string) string {
	var out strings.Builder
	at := -1
	for line := range strings.Lines(text) {
		fields := strings.Split(strings.TrimSuffix(line, "\n"), ",")
		if at < 0 {
			at = slices.Index(fields, column)
		}
		out.WriteString(strings.Join(slices.Delete(fields, at, at+1), ",") + "\n")
	}
	return out.String()
}

// A file of an earlier version lacks the newer columns.
func TestColumnsThatAFileLacksAreEmpty(t *testing.T) {
	const row = "test,crash,sim,raft,0,1ms,7,1,ok,false,150,0,1,151,,2,,,,,3,,\n"
	for _, column := range []string{"vote_ms", "detect_ms", "finalize_restarts"} {
		trials, err := ReadTrials("f", []byte(removeColumn(header+row, column)))
		if err != nil {
			t.Errorf("without %s: %v", column, err)
			continue
		}
		whole, err := ReadTrials("f", []byte(header+row))
		if err != nil {
			t.Fatal(err)
		}
		for _, name := range Header(swept) {
			got, want := fmt.Sprint(trials[0].Value(name)), fmt.Sprint(whole[0].Value(name))
			if name == column {
				want = "NaN"
			}
			if got != want {
				t.Errorf("without %s: %s is %s, want %s", column, name, got, want)
			}
		}
	}
	reads := strings.Join(ReadsHeader(), ",") + "\n" + "test,,sim,raft,1,7,follower,local,10,0,0,1.5,,2,,1,,0.5,0,0,0,4,0,1,\n"
	rows, err := read[Reads]("f", []byte(removeColumn(reads, "visible_p50_ms")))
	if err != nil || rows[0].VisibleP50 == rows[0].VisibleP50 || rows[0].Visible != 4 {
		t.Errorf("reads without visible_p50_ms: %+v, %v", rows, err)
	}
	for _, column := range []string{"system", "trial", "outcome"} { // these columns are required
		if _, err := ReadTrials("f", []byte(removeColumn(header+row, column))); err == nil || !strings.Contains(err.Error(), fmt.Sprintf("is not %q", column)) {
			t.Errorf("without %s: %v", column, err)
		}
	}
}

func TestUnknownSchemaIsRejectedWithARemedy(t *testing.T) {
	dir := t.TempDir()
	writeRun(t, dir, "raft")
	path := filepath.Join(dir, manifestName)
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(strings.Replace(string(text), `"schema": 1,`, `"schema": 2,`, 1)), 0o666); err != nil {
		t.Fatal(err)
	}
	want := path + " has schema 2, but this version of raftzab can read only schema 1: use the version that wrote it (commit c0ffee), or run the scenario again"
	if _, err := Load(dir); err == nil || err.Error() != want {
		t.Errorf("got  %v\nwant %s", err, want)
	}
}

func TestRowsOfUnknownCellsAreReported(t *testing.T) {
	d := Data{Manifest: Manifest{Cells: []Cell{{Mode: "sim", System: "zab"}}}, Trials: RowsOf([]Trial{{Mode: "sim", System: "zab"}, {Mode: "SIM", System: "zab"}, {Mode: "SIM", System: "zab"}}...)}
	d.warnUnknownCells()
	if len(d.Warnings) != 1 || !strings.Contains(d.Warnings[0], "2 rows") || !strings.Contains(d.Warnings[0], "zab SIM") {
		t.Errorf("warnings = %q, want one about 2 rows of zab SIM", d.Warnings)
	}
}
