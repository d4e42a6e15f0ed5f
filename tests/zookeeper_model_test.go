package tests

import (
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"raftzab/analysis"
	"raftzab/analysis/verdict"
	"raftzab/bench/run"
	"raftzab/internal/column/states"
	"raftzab/internal/fault"
	"raftzab/internal/files/owned"
	"raftzab/internal/metric"
	"raftzab/internal/random"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/testenv/need"
)

const (
	modelPage = "results/reference/zookeeper-model.md"
	modelSum  = "tests/zookeeper_model.sum" // the fingerprint with which the whole test last passed
)

// TestZooKeeperModel simulates each stored live cell of ZooKeeper that has a single fault, and compares the
// means. It generates the last two sections of modelPage. All trials run only if the fingerprint has changed;
// make golden then stores the new one.
func TestZooKeeperModel(t *testing.T) {
	need.Slow(t)
	t.Chdir(root)
	if stored, _ := os.ReadFile(modelSum); string(stored) == modelFingerprint(t) && !*update {
		return
	}
	fitted, tested := compareModel(t, 200)
	if model, baseline := tested.score(); model <= baseline {
		t.Errorf("the model meets the goal in %d cells, but Zab plus a constant in %d", model, baseline)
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
	return owned.Sum(fmt.Append(nil, fitted.String(), tested.String(), read(t, modelPage), read(t, "tests/zookeeper_model_test.go"))) + "\n"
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
			var s settings.Settings
			if err := json.Unmarshal(c.Settings, &s); err != nil {
				t.Fatal(err)
			}
			if len(s.Faults) != 1 || slices.Contains([]fault.Kind{fault.Chaotic, fault.Remove, fault.Rolling}, s.Faults[0].Kind) {
				continue
			}
			if slices.Contains(s.Columns, "out_of_memory_ms") { // the model has no heap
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
			table.add(t, fmt.Sprintf("%s | %d | %d", label, s.Cluster.Voters, live.Trials()),
				live, simulateLike(t, "zookeeper", c, s, trials), simulateLike(t, "zab", c, s, trials), trials/10)
		}
	}
	return fitted, tested
}

// baselineOffsetMS makes a baseline model from our Zab. A test that the baseline passes shows little.
const baselineOffsetMS = 225

// A modelComparison has the live value of one quantity in one cell, and its two predictions. A missing value is NaN.
type modelComparison struct {
	live, model, baseline float64
	tolerance             float64
	interval              metric.Interval // of the live value
}

func (c modelComparison) accepts(x float64) bool {
	return math.IsNaN(c.live) || math.Abs(x-c.live) <= c.tolerance || c.interval.Contains(x)
}

func (c modelComparison) String() string {
	live := fmt.Sprintf("%.0f", c.live)
	if !math.IsNaN(c.interval.Low) {
		live += fmt.Sprintf(" (%.0f-%.0f)", c.interval.Low, c.interval.High)
	}
	prediction := func(x float64) string {
		if c.accepts(x) {
			return fmt.Sprintf("%.0f", x)
		}
		return fmt.Sprintf("**%.0f**", x)
	}
	return strings.ReplaceAll(live+" | "+prediction(c.model)+" | "+prediction(c.baseline), "NaN", "none")
}

type modelRow struct {
	label                    string
	leader, election, outage modelComparison
	perfect                  float64 // the chance that a perfect model meets the goal
}

// A modelTable has a row for each live cell.
type modelTable []modelRow

func (m *modelTable) add(t *testing.T, label string, live, model, zab *analysis.Cell, resamples int) {
	row := compareCell(t, live, model, zab)
	row.label = label
	random := rand.New(rand.NewPCG(1, 1))
	for range resamples { // A perfect model predicts the live trials, and is judged by another sample of them.
		other := &analysis.Cell{ID: live.ID}
		for i := range live.Trials() {
			drawn := *live.Rows.At(random.IntN(live.Trials()))
			drawn.Trial, drawn.Boot = i, results.Number(i)
			other.Add(&drawn)
		}
		if met, _ := (modelTable{compareCell(t, other, live, zab)}).score(); met == 1 {
			row.perfect += 1 / float64(resamples)
		}
	}
	*m = append(*m, row)
}

func compareCell(t *testing.T, live, model, zab *analysis.Cell) modelRow {
	compare := func(expression string, value func(*results.Trial) results.Number) modelComparison {
		mean, n := meanOf(live, value)
		ofModel, _ := meanOf(model, value)
		ofZab, _ := meanOf(zab, value)
		c := modelComparison{mean, ofModel, ofZab + baselineOffsetMS, 0.2 * mean, analysis.NoInterval}
		if n >= results.LeastForInterval {
			c.interval = meanInterval(t, live, expression, value)
		}
		return c
	}
	return modelRow{
		leader: modelComparison{percentWithLeader(live), percentWithLeader(model), percentWithLeader(zab), 20, analysis.NoInterval},
		// A sum of phases gets the interval of a time, whereas that of elect_ms - detect_ms could reach below zero.
		election: compare("vote_ms + activate_ms", func(r *results.Trial) results.Number { return r.VoteMS + r.ActivateMS }),
		outage:   compare("outage_ms", func(r *results.Trial) results.Number { return r.OutageMS }),
	}
}

// meanOf returns the mean of the trials that have a value, and their number.
func meanOf(c *analysis.Cell, value func(*results.Trial) results.Number) (mean float64, n int) {
	sum := 0.0
	for _, r := range c.Begun().List() {
		if x := float64(value(&r)); !math.IsNaN(x) {
			sum, n = sum+x, n+1
		}
	}
	return sum / float64(n), n
}

// percentWithLeader returns the share of trials in which the leader stayed or was replaced.
func percentWithLeader(c *analysis.Cell) float64 {
	percent, _ := meanOf(c, func(r *results.Trial) results.Number {
		if r.ElectMS >= 0 || r.LeaderStayed == 1 || r.Settled == results.Stable {
			return 100
		}
		return 0
	})
	return percent
}

// score returns the number of cells in which the model and its baseline meet the goal for all quantities.
func (m modelTable) score() (model, baseline int) {
	for _, r := range m {
		all := []modelComparison{r.leader, r.election, r.outage}
		if !slices.ContainsFunc(all, func(c modelComparison) bool { return !c.accepts(c.model) }) {
			model++
		}
		if !slices.ContainsFunc(all, func(c modelComparison) bool { return !c.accepts(c.baseline) }) {
			baseline++
		}
	}
	return model, baseline
}

// meanInterval returns the interval that figures show for the mean of a live cell. All reference results have seed 1.
func meanInterval(t *testing.T, live *analysis.Cell, expression string, value func(*results.Trial) results.Number) metric.Interval {
	var rows verdict.Data
	for _, row := range live.Rows.List() {
		if math.IsNaN(float64(value(&row))) { // the share of the trials with a leader is compared separately
			row.States = states.Complete
		}
		rows.Add(row)
	}
	m, err := verdict.CompileMeasure("mean("+expression+")", verdict.Scope{Cells: []verdict.Cell{verdict.Cell(live.ID)}})
	if err != nil {
		t.Fatal(err)
	}
	v, err := m.Value(&rows, &verdict.Series{System: live.System}, 1)
	if err != nil {
		t.Fatal(err)
	}
	if v.Interval.Low < 0 {
		t.Errorf("the interval of mean(%s) in %v is %v, but a time cannot be negative", expression, live.ID, *v.Interval)
	}
	return *v.Interval
}

func (m modelTable) String() string {
	model, baseline := m.score()
	perfect := 0.0
	for _, r := range m {
		perfect += r.perfect
	}
	text := fmt.Sprintf("The model meets the goal in %d of %d cells. The baseline meets it in %d, "+
		"and a perfect model would meet it in about %.0f.\n\n", model, len(m), baseline, perfect) +
		"| cell | voters | n | with a leader, % | model | baseline | election, ms | model | baseline " +
		"| failover, ms | model | baseline |\n" +
		strings.Repeat("|---", 12) + "|\n"
	for _, r := range m {
		text += fmt.Sprintf("| %s | %v | %v | %v |\n", r.label, r.leader, r.election, r.outage)
	}
	return text
}

// isFitted reports whether the model's costs come from a cell with these settings.
func isFitted(s *settings.Settings) bool {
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
func simulateLike(t *testing.T, system string, live *results.Cell, s settings.Settings, trials int) *analysis.Cell {
	// The disk and the loopback interface have the times that zab-phases/run.json reports.
	s.Disk.Fsync = random.Distribution{Shape: random.Lognormal, A: run.Time(200 * time.Microsecond), Sigma: 0.4}
	if !live.Switch {
		s.Network.Delay = random.Always(run.Time(15 * time.Microsecond))
	}
	// A live trial begins with a leader. Simulated servers first elect one, so everything comes later.
	const later = settings.Duration(3 * time.Second)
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
		t.Fatalf("the simulation of %s has error %v and violations %v, want neither", system, err, sum.Breaches)
	}
	return &cell
}
