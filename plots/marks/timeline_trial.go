package marks

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"raftzab/analysis"
	"raftzab/internal/results"
	"raftzab/plots/figure"
)

// This file finds the trial that a timeline shows. If its rows are missing, the panel is left out with the reason, because
// another trial would contradict the figure's key.

// loadChosen fills the panel from the trial that the figure chooses among the trials of a cell. It returns why it cannot, or "".
func (p *timelinePanel) loadChosen(f *figure.Figure, d *results.Data, cell *analysis.Cell) (why string) {
	p.stalls = cell.Stalls()
	trial, ok := f.TrialAmong(p.stalls)
	if !ok {
		return "no trial has measured a write stall after a fault; use a trial number"
	}
	p.trial = trial
	if p.load(d) {
		return ""
	}
	isShown := func(t *results.Trial) bool { return t.Trial == p.trial }
	switch {
	case slices.ContainsFunc(d.Timeline, p.shows):
		return faultTooEarly
	case !cell.Rows.Has(isShown):
		return "these results do not contain it; run or merge all trials, or choose another trial"
	case !cell.Begun().Has(isShown):
		return "it ended before the fault; choose another trial"
	}
	return "its timeline was not recorded; to record it, use raftzab run on the scenario file that has this figure"
}

const faultTooEarly = "no fault begins after the first window; use a fault whose at is later than warmup plus probe.timeline"

// shows reports whether a row belongs to the panel's trial.
func (p *timelinePanel) shows(m results.Moment) bool {
	return m.Trial == p.trial && m.Mode == p.Mode && m.System == p.System && m.Case == p.cell.Case && slices.Equal(m.Swept, p.cell.Swept)
}

// lackingTrials returns one message for each reason, with the titles of the panels that it has removed.
func lackingTrials(f *figure.Figure, titlesByReason map[string][]string) (messages []string) {
	which := fmt.Sprintf("trial %v", f.Trial)
	if name, ok := f.Trial.(string); ok {
		which = "the " + name + " trial"
	}
	for _, why := range slices.Sorted(maps.Keys(titlesByReason)) {
		messages = append(messages, fmt.Sprintf("lacks %s of %s: %s", which, strings.Join(distinct(titlesByReason[why]), "; "), why))
	}
	return messages
}
