package summary

import (
	"slices"
	"testing"

	"raftzab/internal/results"
)

// The time to a new leader comes first, and its phases follow. The files of trials have another order.
func TestMeasuresHaveTheOrderOfSummaries(t *testing.T) {
	row := results.NewTrial()
	row.Mode, row.System, row.Outcome = "sim", "raft", results.OK
	row.DetectMS, row.VoteMS, row.ElectMS, row.Rounds, row.Messages, row.SplitVotes = 1, 2, 3, 4, 5, 6
	d := &results.Data{Trials: results.RowsOf(row)}
	d.Manifest.Cells = []results.Cell{{Mode: "sim", System: "raft"}}
	var got []string
	for _, s := range Of(d) {
		got = append(got, s.Measure)
	}
	if want := []string{"elect_ms", "detect_ms", "vote_ms", "rounds", "split_votes", "messages"}; !slices.Equal(got, want) {
		t.Errorf("measures = %q, want %q", got, want)
	}
}
