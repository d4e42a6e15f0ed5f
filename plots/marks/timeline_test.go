package marks

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"raftzab/internal/column/states"
	"raftzab/internal/results"
	"raftzab/internal/testenv/rowtest"
)

const fiveCrashes = `observe = "2s"
run = [{mode = "sim", systems = ["raft"], trials = 5}]
cluster.voters = 3
probe = {interval = "50ms", timeline = "100ms"}
fault = [{at = "2s", kind = "crash", target = "leader"}]
`

// withMarkedTrials returns results in which each trial has a timeline, with a fault whose label is "fault0", "fault1" and so on.
func withMarkedTrials(t *testing.T, stalls ...results.Number) *results.Data {
	d := measured(t, fiveCrashes)
	first := d.Timeline
	d.Timeline = nil
	for i, ms := range stalls {
		rowtest.Change(&d.Trials, i, func(row *results.Trial) { row.LongestWait, row.States = ms, states.Complete })
		for _, m := range first {
			m.Trial = i
			if m.Faults != "" {
				m.Faults = fmt.Sprint("fault", i)
			}
			d.Timeline = append(d.Timeline, m)
		}
	}
	return d
}

func TestATimelineShowsTheTrialThatItsCaptionRanks(t *testing.T) {
	d := withMarkedTrials(t, 200, 400, 12000, 300, 500)
	for key, want := range map[string]struct{ label, caption string }{
		"":                   {"fault0", "trial 0, 200 ms, rank 5 of 5 (median trial 400 ms, worst 12 s)"},
		", trial = 3":        {"fault3", "trial 3, 300 ms, rank 4 of 5 (median trial 400 ms, worst 12 s)"},
		", trial = 'median'": {"fault1", "trial 1, 400 ms, rank 3 of 5 (worst 12 s)"},
		", trial = 'worst'":  {"fault2", "trial 2, 12 s, rank 1 of 5 (median trial 400 ms)"},
	} {
		b, _ := build(t, d, fiveCrashes+"figure = [{name = 'f', mark = 'timeline'"+key+"}]")
		if labels := regexp.MustCompile(`fault\d`).FindAllString(textOf(b), -1); !slices.Equal(labels, []string{want.label}) {
			t.Errorf("with %q, the figure has the faults %q, want %s", key, labels, want.label)
		}
		if !strings.Contains(b.caption.Text, want.caption) {
			t.Errorf("with %q, the caption is %q, want %q in it", key, b.caption.Text, want.caption)
		}
	}
}

func TestACaptionSaysThatCensoredTrialsLeaveTheRanksOpen(t *testing.T) {
	d := withMarkedTrials(t, 200, results.None, 900, 200, 500)
	var list states.List
	list.AddBound("longest_wait_ms", 1999)
	rowtest.Change(&d.Trials, 1, func(row *results.Trial) { row.States = list.String() })
	b, _ := build(t, d, fiveCrashes+"figure = [{name = 'f', mark = 'timeline'}]")
	for _, want := range []string{"tied for ranks 4-5 of 5", "worst ≥ 1.99 s, 1 censored", "ranked by their lower bounds"} {
		if !strings.Contains(b.caption.Text, want) {
			t.Errorf("the caption is %q, want %q in it", b.caption.Text, want)
		}
	}
}

func TestNoOtherTrialStandsInForAMissingTimeline(t *testing.T) {
	d := withMarkedTrials(t, 200, 400, 12000, 300, 500)
	d.Timeline = slices.DeleteFunc(d.Timeline, func(m results.Moment) bool { return m.Trial == 2 })
	for trial, remedy := range map[string]string{"'worst'": "use raftzab run", "2": "use raftzab run", "7": "choose another trial"} {
		b, warnings := build(t, d, fiveCrashes+"figure = [{name = 'f', mark = 'timeline', trial = "+trial+"}]")
		if b != nil || !strings.Contains(warnings, remedy) {
			t.Errorf("trial = %s is drawn: %t, with the warnings %q; want no figure, and %q", trial, b != nil, warnings, remedy)
		}
	}
}

func TestTheLegendOfATimelineHasTwoLinesAndOnlyServersHaveNumbers(t *testing.T) {
	d := measured(t, fiveCrashes)
	for i := range d.Timeline {
		m := &d.Timeline[i]
		m.Leader, m.Acknowledged, m.Refused, m.Unknown, m.Unanswered = results.Number(m.Server), 1, 1, 1, 1
		switch window := i / 3; {
		case window == 8:
			m.Faults = "partition [[1] [2 3]]" // Server 1 then has late writes.
		case window > 8 && window%3 == 0:
			m.Faults = fmt.Sprintf("link delay constant(%dms)", 100*window)
		}
	}
	for _, style := range []string{"", ", width = 'page'", ", width = '229.5pt'", ", width = '229.5pt', font_size = 9", ", width = '70mm'"} {
		b, _ := build(t, d, fiveCrashes+"figure = [{name = 'f', mark = 'timeline'"+style+"}]")
		g := b.chart.grid(b.drawing.legend, "", "", 0)
		if lines := g.legendLines(); len(lines) > 2 || len(g.legend) < 3+outcomeKinds {
			t.Errorf("with %q, the legend has %d entries in %d lines, want all outcomes in 2", style, len(g.legend), len(lines))
		}
		text := strings.Join(styledFigure{drawing: b.drawing}.texts(), "|")
		if !strings.Contains(text, "|D|") || !strings.Contains(text, "A = partition") || regexp.MustCompile(`\d =`).MatchString(text) {
			t.Errorf("with %q, the texts are %q, want letters for the faults", style, text)
		}
		if !strings.Contains(text+b.caption.Text, "without a quorum") {
			t.Errorf("with %q, nothing explains the late writes", style)
		}
	}
}
