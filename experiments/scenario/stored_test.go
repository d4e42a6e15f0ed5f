package scenario

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"raftzab"
	"raftzab/analysis/verdict"
	"raftzab/bench/run"
	"raftzab/internal/results"
	"raftzab/internal/testenv/need"
)

// resultsOf returns what a reader gets of the manifest of a run.
func resultsOf(t *testing.T, s *Scenario, o Options) *results.Data {
	t.Helper()
	m := s.withoutTrials().Manifest
	m.Scenario, m.Text, m.Tables, m.Seed, m.Flags = s.Name, string(s.Text), s.Tables, s.Seed, FlagsOf(o)
	text, err := json.Marshal(m)
	d := &results.Data{}
	if err != nil || json.Unmarshal(text, &d.Manifest) != nil {
		t.Fatalf("storing %s: %v", s.Name, err)
	}
	return d
}

// This fails for a field of run.Cell or of the settings that the manifest does not record exactly.
func TestAManifestDescribesEachCellCompletely(t *testing.T) {
	need.Slow(t)
	all, err := Load(raftzab.ScenarioNames(), Options{})
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range all {
		stored, err := FromResults(resultsOf(t, s, Options{}))
		if err != nil || len(stored.Cells) != len(s.Cells) {
			t.Fatalf("%s does not load with all its cells: %v", s.Name, err)
		}
		for i, want := range s.Cells {
			got := stored.Cells[i]
			got.File, got.Ignored, got.StoredNotes = want.File, want.Ignored, nil
			if !reflect.DeepEqual(got, want) {
				t.Errorf("the stored cell is\n%+v, want\n%+v", got, want)
				break
			}
		}
	}
}

const sweptTimeout = `claims = ["R3"]
run = [{mode = "sim", systems = ["raft", "zab"], trials = 6}]
cluster.voters = 3
case = [{name = "a"}, {name = "b", network.loss = 0.1}, {name = "raft-only", raft.heartbeat = "20ms"}]
sweep."raft.election_timeout" = ["100ms-200ms", "400ms-800ms"]
verdict = [{claim = "R3", says = "Zab elects.", n = 6, holds = "median(zab.elect_ms) > 0"}]
`

// A text that lacks a key of its run is what a changed default looks like.
func TestStoredCellsAndRulesDoNotDependOnDefaults(t *testing.T) {
	for _, c := range []struct{ then, now string }{
		{"timeouts = 'given'", "timeouts = 'matched'"},
		{"timeouts = 'matched'", "timeouts = 'given'"},
		{"network.delay = '1ms'", "network.delay = '9ms'"},
		{"warmup = '2s'", ""},
		{"", "limit = 'not valid'"},
	} {
		ran := load(t, c.then+"\n"+sweptTimeout, Options{})
		d := resultsOf(t, ran, Options{})
		d.Manifest.Text = c.now + "\n" + sweptTimeout
		s, err := FromResults(d)
		if err != nil {
			t.Fatalf("%+v does not load: %v", c, err)
		}
		if got, want := s.withoutTrials().Manifest.Cells, ran.withoutTrials().Manifest.Cells; !reflect.DeepEqual(got, want) {
			t.Errorf("%+v: the cells are\n%+v, want\n%+v", c, got, want)
		}
		if got := verdictOn(s, ran.Cells); got.Verdict != results.Holds || got.Numbers[0].N != verdictOn(ran, ran.Cells).Numbers[0].N {
			t.Errorf("%+v: the verdict is %+v, want that of the run", c, got)
		}
	}
}

func TestStoredRulesMissTheCellsThatDidNotRun(t *testing.T) {
	for name, o := range map[string]Options{"flag": {Case: "a"}, "interruption": {}} {
		ran := load(t, sweptTimeout, Options{Case: "a"})
		d := resultsOf(t, ran, o)
		d.Manifest.Interrupted = name == "interruption"
		s, err := FromResults(d)
		if err != nil {
			t.Fatal(err)
		}
		if v := verdictOn(s, ran.Cells); v.Verdict != results.NotMeasured || !strings.Contains(v.Reason, "zab sim b") {
			t.Errorf("%s: the verdict is %+v, want that it lacks the case b", name, v)
		}
	}
}

// verdictOn judges the first rule of a scenario, with equal rows for all trials of some cells.
func verdictOn(s *Scenario, cells []run.Cell) results.Verdict {
	d := (&Scenario{Cells: cells}).withoutTrials()
	for _, c := range cells {
		for i := range c.Trials {
			row := results.NewTrial()
			row.Mode, row.Case, row.System, row.Swept = string(c.Mode), c.Case, c.System, c.Swept
			row.Trial, row.Outcome, row.ElectMS = i, results.OK, 100
			d.Trials.Add(&row)
		}
	}
	return s.Rules[0].Judge(verdict.DataOf(d), 1)
}
