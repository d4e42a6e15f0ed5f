package caption

import (
	"strings"
	"testing"

	"raftzab/bench/verdict"
	"raftzab/internal/analysis"
	"raftzab/plots/figure"
	"raftzab/results"
)

// captionOf returns the caption of a figure with one estimate of simulated Raft.
func captionOf(mark string, v verdict.Value, remarks Remarks) Caption {
	series := figure.Series{System: "raft", Mode: "sim", Points: []figure.Point{{Values: []verdict.Value{v}}}}
	return Of(Subject{
		Figure:  &figure.Figure{Name: "f", Title: "Elections", Mark: mark, Y: "median(elect_ms)"},
		Data:    &results.Data{},
		Panels:  []figure.Panel{{Series: []figure.Series{series}}},
		Remarks: remarks,
	})
}

// Three of ten elections are censored.
func TestCaptionsSayWhichTrialsAreMissingAndWhichAreSimulated(t *testing.T) {
	for _, mark := range []string{figure.Phases, figure.Dots} {
		c := captionOf(mark, verdict.Value{N: 10, Censored: 3}, Remarks{})
		for _, want := range []string{"Up to 30 % of trials ended before the measurement was complete", " simulated"} {
			if !strings.Contains(c.Text, want) {
				t.Errorf("%s: %q is not in %s", mark, want, c.Text)
			}
		}
	}
}

func TestRemarksFollowTheStatistics(t *testing.T) {
	c := captionOf(figure.Line, verdict.Value{N: 1000}, Remarks{Pooled: []string{"case"}, Hidden: []string{"3 above"}})
	const want = "Elections. Medians, n = 1,000 simulated trials. " +
		"Each value pools the trials of all values of case. Values beyond the axes: 3 above.\n"
	if c.Text != want || c.Footer != "" {
		t.Errorf("caption = %q, want only the text %q", c, want)
	}
}

func TestCaptionsNameCellsWithOnlyLeftOutTrials(t *testing.T) {
	cell := &analysis.Cell{ID: analysis.ID{Mode: "sim", System: "zab", Case: "far"}}
	cell.Add(&results.Trial{States: "trial:no_leader"})
	var c draft
	c.addLeftOutTrials(&tally{}, []*analysis.Cell{cell})
	if want := "All trials are left out for Zab, far."; !strings.Contains(c.String(), want) {
		t.Errorf("the caption lacks %q: %s", want, c.String())
	}
}
