package warning

import (
	"slices"
	"testing"

	"raftzab/internal/results"
)

func TestOldTrialsAreOutdatedOnlyIfTheyCanShowTheError(t *testing.T) {
	type trial = results.Trial
	const clients = `{"Observe": "4s", "Columns": ["stale_time_ms"], "Workload": {"Clients": 3, "Reads": 0.5, "ReadMode": "leader"}}`
	for _, x := range []struct {
		name            string
		affected, sound trial
	}{
		{"long-staleness", trial{TimeMost: 3000}, trial{TimeMost: 30}},
		{"deposed-reads", trial{StaleTime: 1, LeaderChanges: 1}, trial{StaleTime: 1}},
		{"candidate-lag", trial{LagP5: 1, Outside: 1}, trial{LagP5: 1}},
		{"cut-period", trial{Throughput: 9, Outcome: results.Censored}, trial{Throughput: 9, Outcome: results.OK}},
	} {
		isOutdated := func(row trial, known int) bool {
			c := results.Cell{Mode: "sim", System: "raft", Settings: []byte(clients)}
			row.Mode = c.Mode
			row.System = c.System
			row.Leader = 1
			d := &results.Data{Manifest: results.Manifest{Cells: []results.Cell{c}}, Run: results.Run{Corrections: known}, Trials: results.RowsOf(row)}
			return slices.Contains(In(d).Outdated(IDOf(&c)), x.name)
		}
		if !isOutdated(x.affected, results.Format13) || isOutdated(x.sound, results.Format13) || isOutdated(x.affected, results.Format) {
			t.Errorf("%s must apply only to the affected trial of an earlier version", x.name)
		}
	}
}
