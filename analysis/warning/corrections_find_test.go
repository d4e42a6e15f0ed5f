package warning

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"raftzab/internal/results"
	"raftzab/tests/released"
)

func TestTheResultsOfEachReleaseTellTheirCorrections(t *testing.T) {
	for commit, want := range map[string]int{
		"506c419": results.Format10, "34056ce": results.Format10, "25e9ba1": results.Format11, "c936e2ac": results.Format12, "1148e9b3": results.Format13,
		"e18a3ee7": results.Format14, "ad20e78b": results.Format15, "eec07d98": results.Format16, "d14f1d53": results.Format17,
		"e9ac6aa2": results.Format18, "b91508b1": 21,
	} {
		dir := filepath.Join(released.Copy(t, commit, "results"), "live")
		corrections := func() int {
			d, err := results.Describe(dir)
			if err != nil {
				t.Fatal(err)
			}
			return In(d).cells[0].corrections
		}
		withRun := corrections()
		if err := os.Remove(filepath.Join(dir, "run.json")); err != nil {
			t.Fatal(err)
		}
		if withoutRun := corrections(); withRun != want || withoutRun != want {
			t.Errorf("%s has %d corrections, and %d without run.json; want %d", commit, withRun, withoutRun, want)
		}
	}
}

func TestNewResultsNeedNoCorrection(t *testing.T) {
	for _, x := range corrections {
		if x.number > results.Format {
			t.Errorf("%s has the number %d; raise results.Format to it", x.name, x.number)
		}
	}
}

func TestKeptTrialsKeepTheWarningsOfTheirVersion(t *testing.T) {
	c := results.Cell{Mode: "live", System: "hashicorp", Settings: []byte(`{"Faults": [{"Kind": "crash", "Target": "leader"}]}`)}
	for number, want := range map[int][]string{results.Format12: {"corrected-dependent-failovers"}, results.Format13: nil} {
		kept := results.CellRun{Mode: c.Mode, System: c.System, Origin: &results.Origin{Corrections: number}}
		d := &results.Data{
			Manifest: results.Manifest{Added: results.Added, Cells: []results.Cell{c}},
			Run:      results.Run{Corrections: results.Format, Cells: []results.CellRun{kept}},
		}
		if got := In(d).Of(IDOf(&c), "", "elect_ms").Names(); !slices.Equal(got, want) {
			t.Errorf("trials with %d corrections have the warnings %q, want %q", number, got, want)
		}
	}
}

// Any refused connection changed the model's times, so verify fails on these results even after a single crash.
func TestOldResultsOfTheZooKeeperModelNameTheirCorrection(t *testing.T) {
	for settings, want := range map[string]bool{
		`{"Faults": [{"Kind": "crash", "Target": "leader"}]}`:   true,
		`{"Faults": [{"Kind": "rolling-restart"}]}`:             true,
		`{"Cluster": {"Voters": 3, "Absent": [3]}}`:             true,
		`{"Faults": [{"Kind": "isolate", "Target": "leader"}]}`: false,
	} {
		c := results.Cell{Mode: "sim", System: "zookeeper", Settings: []byte(settings)}
		d := &results.Data{
			Manifest: results.Manifest{Added: results.Added, Cells: []results.Cell{c}},
			Run:      results.Run{Corrections: results.Format16},
		}
		if got := slices.Contains(In(d).Of(IDOf(&c), "", "elect_ms").Names(), "corrected-zookeeper-refusals"); got != want {
			t.Errorf("%s has the warning: %v, want %v", settings, got, want)
		}
	}
}
