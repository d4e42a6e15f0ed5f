package released_test

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"raftzab/internal/results"
	"raftzab/internal/testenv/need"
	"raftzab/tests/clitest"
	"raftzab/tests/stored"
)

// Stored histograms must give the same quantiles, and a new run must write files with the same names and columns.
func TestReleasedHistogramsKeepTheirMeaning(t *testing.T) {
	need.Slow(t)
	t.Parallel()
	eachReleaseWith(t, func(r release) bool { return len(r.histograms) > 0 }, func(t *testing.T, r release) {
		stored := r.path(t, "results/requests")
		redrawn := r.copyFolder(t, "results/requests")
		r.mustStillRun(t, "plot", redrawn)
		const figure = "figures/latency.csv"
		got := columnIn(t, filepath.Join(redrawn, figure), "value")
		want := columnIn(t, filepath.Join(stored, figure), "value")
		if !slices.Equal(got, want) {
			r.reportBreak(t, "the stored histograms give the latencies %q, want %q", got, want)
		}

		out := t.TempDir()
		r.mustStillRun(t, "run", r.path(t, "scenarios/requests.toml"), "--out", out)
		for _, name := range r.histograms {
			r.checkColumns(t, filepath.Join(stored, name), filepath.Join(out, "requests", name))
		}
	})
}

// A run that keeps the live trials must also keep their replaced attempts, and must not count these as trials.
func TestReleasedReplacedAttemptsStay(t *testing.T) {
	need.Slow(t)
	eachReleaseWith(t, func(r release) bool { return r.replaced > 0 }, func(t *testing.T, r release) {
		before := clitest.Load(t, r.path(t, "results/live"))
		if len(before.Replaced) != r.replaced {
			r.reportBreak(t, "%d replaced attempts are loaded, want %d", len(before.Replaced), r.replaced)
		}
		dir := r.copyFolder(t, "results")
		r.mustStillRun(t, "run", r.path(t, "scenarios/live.toml"), "--keep-live", "--force", "--out", dir,
			"--set", "conditions=given", "--set", "raft.heartbeats=2", // the upgrade guide's keys for the former defaults
			"--set", "timeouts=given", "--set", "raft.election_timeout=150ms-300ms", "--set", "zab.tick=2s", "--set", "probe.interval=0s")
		after := clitest.Load(t, filepath.Join(dir, "live"))
		if fmt.Sprint(after.Replaced) != fmt.Sprint(before.Replaced) || len(after.Trials) != len(before.Trials) {
			r.reportBreak(t, "run --keep-live leaves %d trials and %d replaced attempts, want the stored %d and %d, unchanged",
				len(after.Trials), len(after.Replaced), len(before.Trials), len(before.Replaced))
		}
	})
}

// headingsOf returns the first line of a CSV file.
func headingsOf(t *testing.T, path string) []string {
	t.Helper()
	headings, err := csv.NewReader(bytes.NewReader(clitest.Read(t, path))).Read()
	if err != nil {
		t.Fatalf("%s has no headings: %v", path, err)
	}
	return headings
}

// columnIn returns the values in one column of a CSV file.
func columnIn(t *testing.T, path, heading string) (values []string) {
	t.Helper()
	lines := clitest.ParseCSV(t, path, clitest.Read(t, path))
	index := slices.Index(lines[0], heading)
	if index < 0 {
		t.Fatalf("%s has no column %s", path, heading)
	}
	for _, line := range lines[1:] {
		values = append(values, line[index])
	}
	return values
}

// columnValue returns the value of a column, for the kinds of rows that have no method Value.
func columnValue[Row any](row *Row, column string) any {
	for field, value := range reflect.ValueOf(row).Elem().Fields() {
		if field.Tag.Get("csv") == column {
			return value.Interface()
		}
		swept, _ := value.Interface().([]results.Setting)
		for _, setting := range swept {
			if setting.Key == column {
				return setting.Value
			}
		}
	}
	return nil
}

// New columns must not keep verify and data from reproducing the files of a release.
func TestReleasedResultsAreVerifiedAndRestored(t *testing.T) {
	need.Slow(t)
	t.Parallel()
	eachReleaseWith(t, func(r release) bool { return len(r.unchanged) > 0 }, func(t *testing.T, r release) {
		for _, name := range r.unchanged {
			dir := r.copyFolder(t, "results/"+name)
			if _, isCorrected := r.verify(t, dir); isCorrected {
				continue
			}
			file := filepath.Join(dir, "trials-sim-raft.csv")
			want := clitest.Read(t, file)
			if err := os.Remove(file); err != nil {
				t.Fatal(err)
			}
			r.mustStillRun(t, "data", dir)
			if !bytes.Equal(clitest.Read(t, file), want) {
				r.reportBreak(t, "raftzab data writes another %s", file)
			}
		}
	})
}

// verify requires that raftzab verify reproduces a folder, unless the simulator of version 2.0 draws more for its cells. Then
// verify must say so, and the cells must give the stored events without those draws.
func (r release) verify(t *testing.T, dir string) (out string, isCorrected bool) {
	t.Helper()
	isCorrected = stored.WantEvents(t, dir)
	if !isCorrected {
		return r.mustStillRun(t, "verify", "--all", dir), false
	}
	_, out, errs := clitest.Run(t, "verify", "--all", dir)
	if !strings.Contains(errs, "are intact") || !strings.Contains(errs, "version 2.0 corrected") || strings.Contains(errs, "other cells") {
		r.reportBreak(t, "verify does not find the files intact, with the corrections of version 2.0 as the only change:\n%s", errs)
	}
	return out, true
}

// States, messages by type, counters and latencies by window must keep their meaning. A reader that ignored a state would
// still load every row, but it would turn a bound into an exact number. So the test compares the numbers of figures.
func TestReleasedRowsGiveTheSameNumbers(t *testing.T) {
	need.Slow(t)
	t.Parallel()
	eachReleaseWith(t, func(r release) bool { return len(r.redrawn) > 0 }, func(t *testing.T, r release) {
		for _, name := range r.redrawn {
			stored, dir := r.path(t, name), r.copyFolder(t, path.Dir(path.Dir(name)))
			redrawn := filepath.Join(dir, "figures", path.Base(name))
			if err := os.Remove(redrawn); err != nil {
				t.Fatal(err)
			}
			r.mustStillRun(t, withFormerFigure(t, name, "plot", dir)...)
			headings := headingsOf(t, stored)
			copies := slices.Index(headings, "aliases:") // the columns after it repeat numbers under former headings
			for i, heading := range headings {
				if mayChange.MatchString(heading) || copies >= 0 && i >= copies && heading != "mode" {
					continue
				}
				if got, want := columnIn(t, redrawn, heading), columnIn(t, stored, heading); !slices.Equal(got, want) {
					r.reportBreak(t, "%s: the column %q has %q, want %q", name, heading, got, want)
				}
			}
		}
	})
}

// formerFigures has the upgrade guide's declarations for the stored default figures that showed medians.
var formerFigures = map[string]string{
	"results/ticks/figures/election-latency.csv": `figure = [{name = "election-latency", mark = "line", y = "median(elect_ms)"}]`,
}

// withFormerFigure adds the upgrade step of a stored figure to a command, if there is one.
func withFormerFigure(t *testing.T, name string, args ...string) []string {
	if formerFigures[name] == "" {
		return args
	}
	file := filepath.Join(t.TempDir(), "figure.toml")
	if err := os.WriteFile(file, []byte(formerFigures[name]), 0o644); err != nil {
		t.Fatal(err)
	}
	return append(args, "--scenario", file)
}

// mayChange matches the headings of labels, intervals and warnings. A later version may improve these.
var mayChange = regexp.MustCompile(`^(|panel|series|measure)$|\b(low|high|warnings)$`)

// A run with deferred trials has the mark "interrupted" in its manifest, but it is a result. Commands that skip an interrupted
// run must not skip this one. TestReleasedResultsLoadCompletely also opens the folder.
func TestReleasedRunWithABudgetIsAResult(t *testing.T) {
	need.Slow(t)
	eachReleaseWith(t, func(r release) bool { return r.deferred > 0 }, func(t *testing.T, r release) {
		dir := r.copyFolder(t, "results/live")
		if got := clitest.Load(t, dir).Run.Deferred; got != r.deferred {
			r.reportBreak(t, "%d trials are deferred, want %d", got, r.deferred)
		}
		if out, _ := r.verify(t, dir); !strings.Contains(out, "trials-sim-zab.csv") {
			r.reportBreak(t, "verify does not compare the simulated trials:\n%s", out)
		}
		r.mustStillRun(t, "plot", dir)
		if notes := string(clitest.Read(t, filepath.Join(dir, "figures", "notes.csv"))); !strings.Contains(notes, fmt.Sprint("budget: ", r.deferred)) {
			r.reportBreak(t, "the notes of the figures do not count the deferred trials:\n%s", notes)
		}
	})
}

// The verify command takes the unmeasured columns from the stored manifest, so only a new run shows whether they are
// still detected. TestReleasedResultsAreVerifiedAndRestored checks the reasons in the rows.
func TestReleasedUnmeasuredColumnsAreListed(t *testing.T) {
	need.Slow(t)
	eachReleaseWith(t, func(r release) bool { return len(r.unmeasured) > 0 }, func(t *testing.T, r release) {
		out := t.TempDir()
		r.mustStillRun(t, r.upgraded("run", r.path(t, "scenarios/unmeasured.toml"), "--out", out)...)
		for _, dir := range []string{r.path(t, "results/unmeasured"), filepath.Join(out, "unmeasured")} {
			if got := clitest.Load(t, dir).Manifest.Unmeasured; !slices.Equal(got, r.unmeasured) {
				r.reportBreak(t, "%s lists the unmeasured columns %q, want %q", dir, got, r.unmeasured)
			}
		}
	})
}
