package caption

import (
	"strings"
	"testing"

	"raftzab/analysis"
	"raftzab/analysis/verdict"
	"raftzab/analysis/warning"
	"raftzab/internal/results"
	"raftzab/plots/figure"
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

// draftOf returns an empty caption for a figure of one cell.
func draftOf(y string, cells ...results.Cell) *draft {
	s := Subject{Figure: &figure.Figure{Y: y}, Data: &results.Data{}}
	for i := range cells {
		s.Placed = append(s.Placed, figure.Placed{Cell: &cells[i]})
	}
	return newDraft(s)
}

// Three of ten elections are censored.
func TestCaptionsSayWhichTrialsAreMissingAndWhichAreSimulated(t *testing.T) {
	for _, mark := range []string{figure.Phases, figure.Dots} {
		c := captionOf(mark, verdict.Value{N: 10, Censored: 3}, Remarks{})
		for _, want := range []string{"Up to 30% of the trials ended before the measurement was complete", " simulated"} {
			if !strings.Contains(c.Text, want) {
				t.Errorf("%s: %q is not in %s", mark, want, c.Text)
			}
		}
	}
}

func TestRemarksFollowTheStatistics(t *testing.T) {
	c := captionOf(figure.Line, verdict.Value{N: 1000}, Remarks{Pooled: []string{"case"}, Hidden: []string{"3 above"}})
	const want = "Elections. The election is the first one after the servers start. Medians, n = 1,000 simulated trials. " +
		"Trials are pooled regardless of case. Some values lie beyond the axes (3 above).\n"
	if c.Text != want || c.Footer != "simulated" {
		t.Errorf("caption = %q, want the footer \"simulated\" and the text %q", c, want)
	}
}

func TestCaptionsNameEachStatistic(t *testing.T) {
	f := &figure.Figure{Measures: []string{"n(up)", "sum(writes)", "median(up)"}}
	if got, want := statisticsOf(f), "totals and medians"; got != want {
		t.Errorf("the statistics are %q, want %q", got, want)
	}
}

func TestCaptionsNameCellsWithOnlyLeftOutTrials(t *testing.T) {
	cell := &analysis.Cell{ID: analysis.ID{Mode: "sim", System: "zab", Case: "far"}}
	cell.Add(&results.Trial{States: "trial:no_leader"})
	c := draft{Subject: Subject{Figure: &figure.Figure{}, Source: figure.NewSource(&results.Data{}, figure.File{})}}
	c.addLeftOutTrials(&tally{}, []*analysis.Cell{cell})
	if want := "No trials remain for Zab, far."; !strings.Contains(c.String(), want) {
		t.Errorf("the caption lacks %q: %s", want, c.String())
	}
}

func TestACountOfTrialsReplacesTheScopeOfAWarning(t *testing.T) {
	for trials, want := range map[int]string{0: "In some configurations, 9 runs failed", 9: "A total of 9 runs failed"} {
		w := warning.Warning{Text: "9 runs failed", Trials: trials, Partly: true}
		got := draftOf("", results.Cell{System: "raft"}).sentenceOf(w)
		if got != want {
			t.Errorf("the sentence is %q, want %q", got, want)
		}
	}
}

func TestAWarningHasTheLabelsOfTheFigure(t *testing.T) {
	file := figure.File{Cases: []figure.Case{{Name: "nocache", Label: "no write cache"}}}
	c := draft{Subject: Subject{Figure: &figure.Figure{}, Source: figure.NewSource(&results.Data{}, file)}}
	only := []warning.Selection{
		{Key: "case", Values: []string{"nocache"}},
		{Key: "cluster.voters", Values: []string{"5", "9", "13"}},
	}
	got := c.sentenceOf(warning.Warning{Text: "The mean of k_max is low", Only: only})
	const want = "In the case “no write cache” with 5, 9 or 13 servers, the mean of maximum staleness (versions) is low"
	if got != want {
		t.Errorf("the sentence is %q, want %q", got, want)
	}
}
