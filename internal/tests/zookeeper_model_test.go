package tests

import (
	"encoding/json"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"raftzab/bench/fault"
	"raftzab/bench/metric"
	"raftzab/bench/random"
	"raftzab/bench/run"
	"raftzab/bench/verdict"
	"raftzab/internal/files/owned"
	"raftzab/internal/study/analysis"
	"raftzab/results"
)

const (
	modelPage = "docs/reference/zookeeper-model.md"
	modelSum  = "internal/tests/zookeeper_model.sum" // the fingerprint with which the whole test last passed
)

// TestZooKeeperModel simulates each stored live cell of ZooKeeper that has a single fault, and compares the
// means. It generates the last two sections of modelPage. All trials run only if the fingerprint has changed;
// make golden then stores the new one.
func TestZooKeeperModel(t *testing.T) {
	if testing.Short() {
		t.Skip("simulates about 60 cells")
	}
	t.Chdir(root)
	if stored, _ := os.ReadFile(modelSum); string(stored) == modelFingerprint(t) && !*update {
		return
	}
	fitted, tested := compareModel(t, 200)
	if tested.met < len(tested.rows)*9/10 {
		t.Errorf("only %d of %d cells that were not fitted meet the goal", tested.met, len(tested.rows))
	}
	const heading = "## Cells that were not fitted\n\n"
	text := string(read(t, modelPage))
	intro, _, _ := strings.Cut(text, heading)
	switch updated := intro + heading + tested.String() + "\n## Fitted cells\n\n" + fitted.String(); {
	case updated == text:
	case *update:
		if err := os.WriteFile(modelPage, []byte(updated), 0o644); err != nil {
			t.Fatal(err)
		}
	default:
		reportDifferences(t, modelPage, text, updated)
	}
	if *update && !t.Failed() {
		if err := os.WriteFile(modelSum, []byte(modelFingerprint(t)), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// modelFingerprint returns a checksum of the live means, the first simulated trials, the page and this test.
func modelFingerprint(t *testing.T) string {
	fitted, tested := compareModel(t, 4)
	return owned.Sum(fmt.Append(nil, fitted.rows, tested.rows, read(t, modelPage), read(t, "internal/tests/zookeeper_model_test.go"))) + "\n"
}

// compareModel compares each live cell with the given number of simulated trials.
func compareModel(t *testing.T, trials int) (fitted, tested modelTable) {
	files, err := filepath.Glob("results/reference/*/trials-live-zookeeper.csv")
	if err != nil || len(files) == 0 {
		t.Fatal("no stored trials of ZooKeeper", err)
	}
	for _, file := range files {
		d := loadLiveZooKeeper(t, filepath.Dir(file))
		for i, live := range analysis.Cells(d) {
			c := &d.Manifest.Cells[i]
			var s run.Settings
			if err := json.Unmarshal(c.Settings, &s); err != nil {
				t.Fatal(err)
			}
			if len(s.Faults) != 1 || s.Faults[0].Kind == fault.Chaotic || len(live.Sample("elect_ms").Sample) == 0 {
				continue
			}
			table, name := &tested, []string{d.Manifest.Scenario, c.Case}
			if isFitted(&s) {
				table = &fitted
			}
			for _, swept := range c.Swept {
				if swept.Key != "cluster.voters" {
					name = append(name, swept.Value)
				}
			}
			label := strings.Join(slices.DeleteFunc(name, func(part string) bool { return part == "" }), ", ")
			table.add(t, fmt.Sprintf("%s | %d", label, s.Cluster.Voters),
				live, simulateLike(t, "zookeeper", c, s, trials), simulateLike(t, "zab", c, s, trials))
		}
	}
	return fitted, tested
}

// A modelTable compares live cells with the model, and with the simulated Zab.
type modelTable struct {
	rows        []string
	met, zabMet int // number of cells in which the model and Zab meet the goal
}

func (m *modelTable) add(t *testing.T, label string, live, model, zab *analysis.Cell) {
	row := fmt.Sprintf("| %s | %d |", label, len(live.Rows))
	modelMeets, zabMeets := true, true
	for _, column := range []string{"elect_ms", "outage_ms"} {
		x := live.ProbedSample(column)
		if len(x.Sample) == 0 {
			row += " | | |"
			continue
		}
		mean, interval := x.Mean(), metric.Interval{Low: math.NaN(), High: math.NaN()}
		row += fmt.Sprintf(" %.0f", mean)
		if len(x.Sample) >= results.LeastForInterval {
			interval = meanInterval(t, live, column)
			row += fmt.Sprintf(" (%.0f-%.0f)", interval.Low, interval.High)
		}
		meets := func(y float64) bool { return math.Abs(y/mean-1) <= 0.2 || interval.Contains(y) }
		ofModel, ofZab := model.ProbedSample(column).Mean(), zab.ProbedSample(column).Mean()
		text := fmt.Sprintf("%.0f (%+d %%)", ofModel, int(math.Round(100*(ofModel/mean-1))))
		if !meets(ofModel) {
			text, modelMeets = "**"+text+"**", false
		}
		zabMeets = zabMeets && meets(ofZab)
		row += strings.Replace(fmt.Sprintf(" | %s | %.0f |", text, ofZab), "NaN", "no leader", 1)
	}
	m.rows = append(m.rows, row+"\n")
	if modelMeets {
		m.met++
	}
	if zabMeets {
		m.zabMet++
	}
}

// meanInterval returns the interval that figures show for the mean of a live cell. All reference results have seed 1.
func meanInterval(t *testing.T, live *analysis.Cell, column string) metric.Interval {
	var rows verdict.Data
	for _, row := range live.Rows {
		rows.Add(*row)
	}
	m, err := verdict.CompileMeasure("mean("+column+")", verdict.Scope{Cells: []verdict.Cell{verdict.Cell(live.ID)}})
	if err != nil {
		t.Fatal(err)
	}
	v, err := m.Value(&rows, &verdict.Series{System: live.System}, 1)
	if err != nil {
		t.Fatal(err)
	}
	return *v.Interval
}

func (m *modelTable) String() string {
	return fmt.Sprintf("The model meets the goal in %d of %d cells. The simulated Zab meets it in %d.\n\n", m.met, len(m.rows), m.zabMet) +
		"| cell | voters | n | new leader, live | model | Zab | write succeeds, live | model | Zab |\n|---|---|---|---|---|---|---|---|---|\n" + strings.Join(m.rows, "")
}

// isFitted reports whether the model's costs come from a cell with these settings.
func isFitted(s *run.Settings) bool {
	return s.Faults[0].Kind == fault.Crash && s.Cluster.Voters == 3 && s.Network.Loss == 0 && s.Network.Delay.Mean() <= run.Time(5*time.Millisecond)
}

// loadLiveZooKeeper returns the live cells of ZooKeeper in a results folder, and their trials.
func loadLiveZooKeeper(t *testing.T, dir string) *results.Data {
	d, err := results.Describe(dir)
	if err != nil {
		t.Fatal(err)
	}
	if err := d.Read(dir, []results.File{{Name: "trials-live-zookeeper.csv"}}); err != nil {
		t.Fatal(err)
	}
	d.Manifest.Cells = slices.DeleteFunc(d.Manifest.Cells, func(c results.Cell) bool { return c.Mode != "live" || c.System != "zookeeper" })
	return d
}

// simulateLike simulates a system with the settings of a live cell.
func simulateLike(t *testing.T, system string, live *results.Cell, s run.Settings, trials int) *analysis.Cell {
	// The disk and the loopback interface have the times that zab-phases/run.json reports.
	s.Disk.Fsync = random.Distribution{Shape: random.Lognormal, A: run.Time(200 * time.Microsecond), Sigma: 0.4}
	if !live.Switch {
		s.Network.Delay = random.Always(run.Time(15 * time.Microsecond))
	}
	// A live trial begins with a leader. Simulated servers first elect one, so everything comes later.
	const later = run.Duration(3 * time.Second)
	s.Faults = slices.Clone(s.Faults)
	s.Warmup, s.Limit = s.Warmup+later, s.Limit+later
	s.Faults[0].At.A += later.Time()
	s.Faults[0].At.B += later.Time()

	var cell analysis.Cell
	sum, err := run.Run(t.Context(), &run.Cell{Mode: run.Sim, System: system, Trials: trials, Seed: 1, Settings: s}, run.Options{Ended: func(_ int, r *run.TrialResult) {
		for _, row := range r.Rows {
			cell.Add(&row)
		}
	}})
	if err != nil || len(sum.Breaches) > 0 {
		t.Fatal(err, sum.Breaches)
	}
	return &cell
}
