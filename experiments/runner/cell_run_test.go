package runner

import (
	"testing"

	"raftzab/experiments/scenario"
	"raftzab/internal/column/states"
	"raftzab/internal/results"
)

const lagOfHashicorp = `observe = "1s"
columns = ["apply_lag_mean_ms"]
run = [{mode = "sim", systems = ["hashicorp", "raft"], trials = 1}]
cluster.voters = 3
workload = {clients = 1, rate = 2}`

func TestAColumnThatCannotBeMeasuredGetsItsReasonOnce(t *testing.T) {
	const reason = "apply_lag_mean_ms:needs_own_simulator"
	s, err := scenario.LoadText("x.toml", []byte(lagOfHashicorp), scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	c := cellRun{unmeasured: scenario.ReasonsIn(s, &s.Cells[0])}
	for before, want := range map[string]string{
		states.Complete:   reason,
		"k_max>=3":        "k_max>=3 " + reason,
		reason:            reason, // a kept trial
		"trial:no_leader": "trial:no_leader",
	} {
		rows := []results.Trial{results.NewTrial()}
		rows[0].States = before
		c.explain(rows)
		if rows[0].States != want {
			t.Errorf("%q becomes %q, want %q", before, rows[0].States, want)
		}
	}
}

// manifestOf returns the manifest of a run before its first trial.
func manifestOf(t *testing.T, text string) results.Manifest {
	t.Helper()
	s, err := scenario.LoadText("x.toml", []byte(text), scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	m := results.Manifest{Schema: results.Schema, Scenario: s.Name, Text: text, Seed: s.Seed}
	for i := range s.Cells {
		c, _ := scenario.StoredCell(&s.Cells[i])
		m.Cells = append(m.Cells, c)
	}
	return m
}

func TestARepeatedRunHasOnlyTheReasonsOfItsManifest(t *testing.T) {
	for _, unmeasured := range [][]string{nil, {"apply_lag_mean_ms"}} {
		m := manifestOf(t, lagOfHashicorp)
		m.Unmeasured = unmeasured
		s, err := scenario.FromResults(&results.Data{Manifest: m})
		if err != nil {
			t.Fatal(err)
		}
		if got := scenario.ReasonsIn(s, &s.Cells[0]); len(got) != len(unmeasured) {
			t.Errorf("with %v in the manifest, the rows get %v", unmeasured, got)
		}
	}
}
