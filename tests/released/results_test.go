package released_test

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"raftzab/bench/run"
	"raftzab/experiments/scenario"
	"raftzab/internal/results"
	"raftzab/internal/testenv/need"
	"raftzab/tests/clitest"
)

func TestReleasedResultsLoadCompletely(t *testing.T) {
	need.Slow(t)
	skipImages(t)
	eachRelease(t, func(t *testing.T, r release) {
		dir := r.copyFolder(t, "results")
		stored := r.matchingFiles(t, "results/*/manifest.json")
		if len(stored) != r.folders {
			t.Fatalf("%d folders of results, want %d", len(stored), r.folders)
		}
		for _, original := range stored {
			name := filepath.Base(filepath.Dir(original))
			t.Run(name, func(t *testing.T) {
				folder := filepath.Join(dir, name)
				if r.loadFolder(t, folder) == nil {
					return
				}
				r.checkConfirmation(t, folder)
				r.checkRedraw(t, folder, r.matchingFiles(t, "results/"+name+"/figures/*"))
				r.checkNames(t, "results/"+name, folder)
				if name != "failing" { // its only trial violated safety, so it has no figure and no notes
					r.checkStoredNotes(t, filepath.Dir(original), folder)
				}
				compare := []string{"compare", folder, folder, "--format", "csv"}
				if r.measures[name] != "" {
					compare = append(compare, "--measures", r.measures[name])
				}
				r.checkRatios(t, r.mustStillRun(t, compare...))
				r.mustStillRun(t, "verdicts", folder)
			})
		}
		t.Chdir(t.TempDir())
		r.mustStillRun(t, "report", dir, "--out", ".")
		claims := string(clitest.Read(t, "CLAIMS.md"))
		if !strings.Contains(claims, "Another server always leads after the fault.") {
			r.reportBreak(t, "the report lacks a claim that the results judge:\n%s", claims)
		}
	})
}

// checkStoredNotes checks that redrawn results list the notes that the release stored. Today's notes could be false for them.
func (r release) checkStoredNotes(t *testing.T, original, redrawn string) {
	t.Helper()
	d, err := results.Describe(original)
	if err != nil {
		t.Fatal(err)
	}
	rows, err := csv.NewReader(bytes.NewReader(clitest.Read(t, filepath.Join(redrawn, "figures", "notes.csv")))).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	stored, listed := map[string]bool{}, map[string]bool{}
	for _, c := range d.Manifest.Cells {
		for _, note := range c.Notes {
			stored[c.System+": "+note] = true
		}
	}
	for _, row := range rows {
		if row[0] == "difference" {
			listed[row[1]+": "+row[2]] = true
		}
	}
	if !maps.Equal(listed, stored) {
		r.reportBreak(t, "notes.csv lists %q, want %q", slices.Sorted(maps.Keys(listed)), slices.Sorted(maps.Keys(stored)))
	}
}

// loadFolder loads a folder with all its rows and settings. It returns nil if the folder does not load.
func (r release) loadFolder(t *testing.T, folder string) *results.Data {
	t.Helper()
	d, err := results.Load(folder)
	if err != nil {
		r.reportBreak(t, "%v", err)
		return nil
	}
	rows := 0
	for _, f := range d.Files() {
		rows += f.Rows
		path := filepath.Join(folder, f.Name)
		switch {
		case strings.HasPrefix(f.Name, "trials-"):
			clitest.CheckTrials(t, clitest.Read(t, path), d.Trials.List())
		case strings.HasPrefix(f.Name, "replaced-"):
			clitest.CheckRows(t, f.Name, clitest.Read(t, path), d.Replaced, (*results.Trial).Value)
		case strings.HasPrefix(f.Name, "latencies-"):
			clitest.CheckRows(t, f.Name, clitest.Read(t, path), d.Latencies, columnValue)
		case strings.HasPrefix(f.Name, "histograms-"):
			clitest.CheckRows(t, f.Name, clitest.Read(t, path), d.Visible, columnValue)
		case strings.HasPrefix(f.Name, "regions-"):
			clitest.CheckRows(t, f.Name, clitest.Read(t, path), d.Regions, (*results.Region).Value)
		}
	}
	got := len(clitest.StoredRows(d.Trials.List())) + len(d.Reads) + len(d.Regions) + len(d.Windows) + len(d.Timeline) + len(d.Visible) +
		len(d.Latencies) + len(d.Replaced) + len(d.Episodes)
	if got != rows || rows == 0 || len(d.Warnings) > 0 {
		r.reportBreak(t, "%d rows of %d, warnings %q", got, rows, d.Warnings)
	}
	r.checkLoadedFields(t, filepath.Join(folder, "manifest.json"), d.Manifest)
	r.checkLoadedFields(t, filepath.Join(folder, "run.json"), d.Run)
	r.checkSettings(t, d)
	return d
}

// checkLoadedFields compares a JSON file with the value that was loaded from the file.
func (r release) checkLoadedFields(t *testing.T, path string, loaded any) {
	t.Helper()
	text, err := json.Marshal(loaded)
	if err != nil {
		t.Fatal(err)
	}
	change := firstDifference("", treeOfJSON(t, clitest.Read(t, path)), treeOfJSON(t, text))
	if change != "" {
		r.reportBreak(t, "%s: %s", filepath.Base(path), change)
	}
}

// checkConfirmation loads confirmation.json, if the folder has one.
func (r release) checkConfirmation(t *testing.T, folder string) {
	t.Helper()
	path := filepath.Join(folder, "confirmation.json")
	_, err := os.Stat(path)
	if errors.Is(err, fs.ErrNotExist) {
		return
	}
	c, err := results.ReadConfirmation(folder)
	if err != nil {
		r.reportBreak(t, "%v", err)
		return
	}
	r.checkLoadedFields(t, path, c)
}

// checkRedraw runs the plot command. The command must write the stored figures and the rows of the summary
// again.
func (r release) checkRedraw(t *testing.T, folder string, figures []string) {
	t.Helper()
	before, err := results.ReadSummaries(folder)
	if err != nil {
		r.reportBreak(t, "%v", err)
	}
	written := strings.Split(r.mustStillRun(t, "plot", folder), "\n")
	for _, stored := range figures {
		path := filepath.Join(folder, "figures", filepath.Base(stored))
		switch {
		case filepath.Base(stored) == "figures.toml": // this file is an input of the plot command, not a figure
			if !bytes.Equal(clitest.Read(t, path), clitest.Read(t, stored)) {
				r.reportBreak(t, "plot has changed %s", path)
			}
		case !slices.Contains(written, path):
			r.reportBreak(t, "plot does not write %s", path)
		}
	}
	after, err := results.ReadSummaries(folder)
	if err != nil {
		t.Error(err)
	}
	for _, b := range before {
		if !slices.ContainsFunc(after, func(a results.Summary) bool {
			return a.Case == b.Case && a.Mode == b.Mode && a.System == b.System && a.Measure == b.Measure && slices.Equal(a.Swept, b.Swept)
		}) {
			r.reportBreak(t, "the summary has no %s of %s %s %s %v", b.Measure, b.Mode, b.System, b.Case, b.Swept)
		}
	}
}

// checkSettings loads the scenario of stored results. Its cells must have the stored settings, including the defaults.
func (r release) checkSettings(t *testing.T, d *results.Data) {
	t.Helper()
	s, err := scenario.FromResults(d)
	if err != nil {
		r.reportBreak(t, "%v", err)
		return
	}
	for _, was := range d.Manifest.Cells {
		i := slices.IndexFunc(s.Cells, func(c run.Cell) bool {
			return string(c.Mode) == was.Mode && c.Case == was.Case && c.System == was.System && slices.Equal(c.Swept, was.Swept)
		})
		if i < 0 {
			r.reportBreak(t, "the scenario has no cell %s %s %s %v", was.Mode, was.System, was.Case, was.Swept)
			continue
		}
		text, err := json.Marshal(s.Cells[i].Settings)
		if err != nil {
			t.Fatal(err)
		}
		var before, now any
		if err := errors.Join(json.Unmarshal(was.Settings, &before), json.Unmarshal(text, &now)); err != nil {
			t.Fatal(err)
		}
		change := firstDifference("", before, now)
		if change != "" {
			r.reportBreak(t, "settings of %s: %s", &s.Cells[i], change)
		}
	}
}

// firstDifference names the first value that differs between before and now. It ignores new fields.
func firstDifference(at string, before, now any) string {
	if old, ok := before.(map[string]any); ok {
		fields, _ := now.(map[string]any)
		for _, name := range slices.Sorted(maps.Keys(old)) {
			change := firstDifference(at+"."+name, old[name], fields[name])
			if change != "" {
				return change
			}
		}
		return ""
	}
	if old, ok := before.([]any); ok {
		list, _ := now.([]any)
		if len(list) == len(old) {
			for i := range old {
				change := firstDifference(fmt.Sprintf("%s[%d]", at, i), old[i], list[i])
				if change != "" {
					return change
				}
			}
			return ""
		}
	}
	a, b := fmt.Sprint(before), fmt.Sprint(now)
	if a != b {
		return fmt.Sprintf("%s was %s and is %s", strings.TrimPrefix(at, "."), a, b)
	}
	return ""
}

// checkRatios checks a comparison of a folder with itself.
func (r release) checkRatios(t *testing.T, table string) {
	t.Helper()
	lines, err := csv.NewReader(strings.NewReader(table)).ReadAll()
	if err != nil || len(lines) < 2 {
		r.reportBreak(t, "compare prints\n%s", table)
		return
	}
	ratio := slices.Index(lines[0], "B / A")
	for _, line := range lines[1:] {
		if ratio < 0 || line[ratio] != "1" && line[ratio] != "" { // the ratio is empty if both medians are 0
			r.reportBreak(t, "compared with itself: %q", line)
		}
	}
}

// The current program must complete a run that a release left unfinished.
func TestReleasedInterruptedRunIsCompleted(t *testing.T) {
	need.Slow(t)
	t.Parallel()
	eachRelease(t, func(t *testing.T, r release) {
		dir := r.copyFolder(t, "results")
		clitest.Read(t, filepath.Join(dir, "interrupted", "journal.jsonl"))
		scenario := r.path(t, "scenarios/interrupted.toml")
		if _, err := os.Stat(scenario); err != nil {
			scenario = oldest.path(t, "scenarios/interrupted.toml")
		}
		r.mustStillRun(t, r.upgraded("run", scenario, "--out", dir)...)
		d := clitest.Load(t, filepath.Join(dir, "interrupted"))
		if len(d.Trials) != 200 || d.Manifest.Interrupted {
			r.reportBreak(t, "%d trials of 200, interrupted %t", len(d.Trials), d.Manifest.Interrupted)
		}
	})
}

// Merging runs no trial, so the merged folder has exactly the stored rows.
func TestReleasedShardsAreMerged(t *testing.T) {
	need.Slow(t)
	t.Parallel()
	eachReleaseWith(t, func(r release) bool { return r.shards }, func(t *testing.T, r release) {
		dir, out := r.copyFolder(t, "shards"), t.TempDir()
		shards := []string{filepath.Join(dir, "1"), filepath.Join(dir, "2")}
		var want []string
		for _, shard := range shards {
			d := r.loadFolder(t, shard)
			if d == nil {
				return
			}
			want = append(want, describeRows(d)...)
		}
		r.mustStillRun(t, "merge", shards[0], shards[1], "--out", out)
		got := describeRows(clitest.Load(t, filepath.Join(out, "shards")).Data)
		slices.Sort(want)
		slices.Sort(got)
		if !slices.Equal(got, want) {
			r.reportBreak(t, "the merge has %d rows, want the same %d rows as the shards", len(got), len(want))
		}
	})
}

// describeRows returns a text for each trial, each row by region and each histogram of latencies.
func describeRows(d *results.Data) (rows []string) {
	for _, trial := range d.Trials.List() {
		rows = append(rows, fmt.Sprintf("%+v", trial))
	}
	for _, region := range d.Regions {
		rows = append(rows, fmt.Sprintf("%+v", region))
	}
	for _, histogram := range d.Latencies {
		rows = append(rows, fmt.Sprintf("%+v", histogram))
	}
	return rows
}

// The times of a new run may differ, but the scenario must lead to the same number of voters.
func TestReleasedScenarioChangesTheMembers(t *testing.T) {
	need.Slow(t)
	eachReleaseWith(t, func(r release) bool { return r.members }, func(t *testing.T, r release) {
		describe := func(folder string) (trials []string) {
			for _, trial := range clitest.Load(t, folder).Trials {
				trials = append(trials, fmt.Sprintf("%s: %s with %v voters", trial.System, trial.Outcome, trial.Value("members")))
			}
			return trials
		}
		out := t.TempDir()
		r.mustStillRun(t, "run", r.path(t, "scenarios/members.toml"), "--out", out)
		got, want := describe(filepath.Join(out, "members")), describe(r.path(t, "results/members"))
		if len(want) == 0 || !slices.Equal(got, want) {
			r.reportBreak(t, "the trials of members.toml end as %q, want %q", got, want)
		}
	})
}

// A new run must write the file of rows by region with the same name and columns.
func TestReleasedRowsByRegionAreWritten(t *testing.T) {
	need.Slow(t)
	eachReleaseWith(t, func(r release) bool { return r.regions > 0 }, func(t *testing.T, r release) {
		const file = "regions/regions-sim-zab.csv"
		stored, out := r.path(t, "results/"+file), t.TempDir()
		rows := len(clitest.ParseCSV(t, stored, clitest.Read(t, stored))) - 1
		if rows != r.regions {
			t.Fatalf("%s has %d rows, want %d", stored, rows, r.regions)
		}
		r.mustStillRun(t, "run", r.path(t, "scenarios/regions.toml"), "--out", out)
		r.checkColumns(t, stored, filepath.Join(out, file))
	})
}

// checkColumns checks that a new CSV file has all columns of a stored one.
func (r release) checkColumns(t *testing.T, stored, written string) {
	t.Helper()
	clitest.ParseCSV(t, written, clitest.Read(t, written)) // the file must have a row
	now := headingsOf(t, written)
	for _, name := range headingsOf(t, stored) {
		if !slices.Contains(now, name) {
			r.reportBreak(t, "%s has the columns %q, want also %q", written, now, name)
		}
	}
}
