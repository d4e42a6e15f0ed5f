package marks

import (
	"encoding/json"
	"math"
	"math/rand/v2"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"sync"
	"testing"

	"raftzab/analysis/verdict"
	"raftzab/bench/run"
	"raftzab/experiments/scenario"
	"raftzab/internal/results"
	"raftzab/plots/figure"
)

// testScenarios returns all built-in scenarios and some that declare no figures.
func testScenarios(t *testing.T) []*scenario.Scenario {
	t.Helper()
	files, err := filepath.Glob("../../experiments/*.toml")
	if err != nil || len(files) == 0 {
		t.Fatalf("found no scenario in the folder experiments (error: %v)", err)
	}
	all, err := scenario.Load(files, scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range simpleScenarios {
		s, err := scenario.LoadText(name+".toml", []byte(opening+text), scenario.Options{})
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, s)
	}
	return all
}

const opening = "title = \"Test\"\nquestion = \"What?\"\nseed = 1\nlimit = \"60s\"\n"

const elections = `
[[run]]
mode = "sim"
systems = ["raft", "zab"]
trials = 10
[cluster]
voters = 5
[[fault]]
at = "2s"
kind = "power-off"
target = "leader"
`

// simpleScenarios holds simple scenarios like those that a new user writes.
var simpleScenarios = map[string]string{
	"timeout-sweep":   elections + "[sweep]\n\"raft.election_timeout\" = [\"150ms-300ms\", \"300ms-600ms\", \"1s-2s\"]\n",
	"loss-sweep":      elections + "[sweep]\n\"network.loss\" = [0.0, 0.01, 0.1]\n",
	"delay-sweep":     elections + "[sweep]\n\"network.delay\" = [\"constant(1ms)\", \"uniform(5ms, 15ms)\", \"constant(100ms)\"]\n",
	"heartbeat-sweep": elections + "[sweep]\n\"raft.heartbeat\" = [\"10ms\", \"50ms\"]\n",
	"tick-sweep":      elections + "[sweep]\n\"zab.tick\" = [\"50ms\", \"2s\"]\n",
	"fsync-sweep":     elections + "[sweep]\n\"disk.fsync\" = [\"constant(1ms)\", \"constant(10ms)\"]\n",
	"size-and-delay":  elections + "[sweep]\n\"cluster.voters\" = [3, 5, 7]\n\"network.delay\" = [\"constant(1ms)\", \"constant(10ms)\"]\n",
	"three-cases": elections + "[[case]]\nname = \"one\"\n\"network.loss\" = 0.0\n[[case]]\nname = \"two\"\n\"network.loss\" = 0.1\n" +
		"[[case]]\nname = \"three\"\n\"network.loss\" = 0.2\n",
	"single-cell":    elections,
	"clients-sweep":  "observe = \"2s\"\n" + elections + "[workload]\nclients = 10\nreads = 0.5\n[sweep]\n\"workload.clients\" = [1, 10, 100]\n",
	"follower-reads": "observe = \"2s\"\n" + elections + "[workload]\nclients = 10\nreads = 0.5\nattach = \"followers\"\n",
}

// syntheticResults returns plausible results for a scenario. Every column of each trial has a value.
func syntheticResults(t *testing.T, s *scenario.Scenario, trials int) *results.Data {
	t.Helper()
	d := &results.Data{Manifest: results.Manifest{Scenario: s.Name, Text: string(s.Text), Seed: 1, Commit: "0123456789abcdef"}}
	d.Run.Corrections = results.Format
	rng := rand.New(rand.NewPCG(1, 2))
	for _, c := range s.Cells {
		settings, err := json.Marshal(c.Settings)
		if err != nil {
			t.Fatal(err)
		}
		d.Manifest.Cells = append(d.Manifest.Cells, results.Cell{Trials: c.Trials, Mode: string(c.Mode), Case: c.Case, System: c.System, Swept: c.Swept, Settings: settings})
		level := 50 + 400*rng.Float64()
		for i := range trials {
			r := results.NewTrial()
			r.Scenario, r.Case, r.Mode, r.System, r.Swept, r.Trial, r.Probed, r.Outcome = s.Name, c.Case, string(c.Mode), c.System, c.Swept, i, true, results.OK
			r.Settled, r.MinorityWrite = results.Stable, results.Unknown
			v := reflect.ValueOf(&r).Elem()
			for k := range v.NumField() {
				if v.Field(k).Type() == reflect.TypeFor[results.Number]() {
					v.Field(k).SetFloat(level * (0.9 + 0.2*rng.Float64()))
				}
			}
			r.Leader, r.BestLeader, r.Up, r.Stale = results.Number(1+i%5), results.Number(i%2), results.Number(rng.Float64()), results.Number(rng.Float64()/10)
			r.Level, r.SplitRounds, r.LeaderChanges = 5, results.Number(i%2), results.Number(i%2)
			r.LateMS, r.RealLoss = 1, 0
			if i == 7 { // about one trial in ten
				r.Outcome, r.ElectMS, r.OutageMS, r.ActivateMS = results.Censored, results.None, results.None, results.None
				r.States = "elect_ms>=Inf outage_ms>=Inf activate_ms:unfinished"
			}
			d.Trials.Add(&r)
		}
		addSyntheticRows(d, s, &c, rng)
	}
	return d
}

// addSyntheticRows adds the rows of a cell's other data files.
func addSyntheticRows(d *results.Data, s *scenario.Scenario, c *run.Cell, rng *rand.Rand) {
	t := d.Trials.At(d.Trials.Len() - 1)
	for _, region := range slices.Compact(slices.Clone(c.Settings.Cluster.Regions)) {
		d.Regions = append(d.Regions, results.NewRegion(t, region))
	}
	if s.Windows() {
		for i := range 100 {
			w := results.NewWindow(t)
			w.At, w.Reads, w.Writes = results.Number(100*i), rng.IntN(50), rng.IntN(50)
			w.Length, w.DueReads = 100, results.Number(1+w.Reads)
			w.TimeMost = 10 * w.DueReads
			if i == 20 {
				w.Faults = "crash"
			}
			d.Windows = append(d.Windows, w)
		}
	}
	if c.Settings.Probe.Timeline > 0 {
		for i := range 40 {
			for server := 1; server <= c.Settings.Cluster.Voters; server++ {
				m := results.NewMoment(t)
				m.At, m.Server, m.Leader, m.Acknowledged, m.Refused = results.Number(50*i), server, 1, 3, 1
				m.Trial, m.Role = 0, "follower"
				if server == 1 {
					m.Role = "leader"
				}
				if i == 10 {
					m.Faults = "partition [1 2] [3 4 5]"
				}
				d.Timeline = append(d.Timeline, m)
			}
		}
	}
	for batch := range c.Settings.Workload.Batches {
		for i := range 8 {
			v := results.NewVisibility(t)
			v.Batch, v.Role, v.Source, v.From, v.To = batch, "follower", "read", results.Number(math.Pow(2, float64(i))-1), results.Number(math.Pow(2, float64(i+1))-1)
			v.Visible, v.Invisible = 10*i+1, 80-10*i
			d.Visible = append(d.Visible, v)
		}
	}
}

// A syntheticFigure is a figure of a scenario, drawn from synthetic results.
type syntheticFigure struct {
	name    string // scenario/figure
	drawing drawing
	caption string
	isTable bool
	builder *builder
}

// everyFigure returns all figures of all scenarios.
func everyFigure(t *testing.T) []syntheticFigure {
	t.Helper()
	once.Do(func() { figures = drawAll(t) })
	return figures
}

var (
	once    sync.Once
	figures []syntheticFigure
)

func drawAll(t *testing.T) (all []syntheticFigure) {
	t.Helper()
	for _, s := range testScenarios(t) {
		data := syntheticResults(t, s, 9)
		if regexp.MustCompile(`"mean\((elect|outage)_ms`).Match(s.Text) { // A censored trial would leave no mean to draw.
			data = syntheticResults(t, s, 7)
		}
		file, err := figure.Read(string(s.Text))
		if err != nil {
			t.Fatal(err)
		}
		source, r := figure.NewSource(data, file), Request{Dir: "../../experiments"}
		if file.Figures == nil {
			file.Figures = figure.Default(verdict.ScopeOf(data), figure.FactsOf(data))
		}
		if len(file.Figures) == 0 {
			t.Errorf("%s has no figure", s.Name)
		}
		for i := range file.Figures {
			name := s.Name + "/" + file.Figures[i].Name
			b, err := r.buildFigure(source, &file.Figures[i])
			if err != nil || b == nil {
				t.Errorf("%s is not drawn: %v", name, err)
				continue
			}
			all = append(all, syntheticFigure{name, b.drawing, b.caption.Text, b.tex != "", b})
		}
	}
	return all
}

// saveResults writes results into a folder as a run does, and returns the folder.
func saveResults(t *testing.T, d *results.Data) string {
	t.Helper()
	dir := t.TempDir()
	folder, err := results.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	var swept []string
	if len(d.Manifest.Cells) > 0 {
		for _, s := range d.Manifest.Cells[0].Swept {
			swept = append(swept, s.Key)
		}
	}
	writers, used := map[string]*results.Writer[results.Trial]{}, map[string]int{}
	for _, r := range d.Trials.List() {
		name := results.TrialsName(r.Mode, r.System)
		if writers[name] == nil {
			writers[name], err = folder.Trials(r.Mode, r.System, swept, append([]string{"states"}, results.ColumnsIn("workload")...)...)
			if err != nil {
				t.Fatal(err)
			}
		}
		if err := writers[name].Put(used[name], r); err != nil {
			t.Fatal(err)
		}
		used[name]++
	}
	if err := folder.Finish(d.Manifest, d.Run); err != nil {
		t.Fatal(err)
	}
	return dir
}
