package verdict

import (
	"slices"
	"strings"

	"raftzab/analysis"
	"raftzab/internal/column/states"
	"raftzab/internal/lists"
)

// absenceTexts has the words for the states in which a trial gives no value.
var absenceTexts = map[string]string{
	states.NoLeader:       "the first leader never came",
	states.NoFault:        "a fault was never injected",
	states.LeaderStayed:   "the leader stayed",
	states.NotBegun:       "the event that starts the measurement did not occur",
	states.SharedMessages: "reads and writes shared their messages",
	states.FewReads:       analysis.FewReadsReason,
	states.FewRequests:    "no trial has the 1,000 requests that a p99 needs",
}

// WhyAbsent returns the words for the reason of a state.
func WhyAbsent(reason string) string { return absenceTexts[reason] }

// emptySample explains why r selects no value in some cells, of whose trials withValue have one.
func (e *evaluation) emptySample(r *rowSelector, cells []*Cell, withValue int) error {
	err := &analysis.MissingError{Reason: "no trial is in " + r.String() + e.combinationText(), Cause: analysis.NoTrial}
	why := e.data.whyAbsent(r, cells...)
	lacksRequests := strings.Contains(r.String(), "_p99_ms")
	if withValue == 0 && why != "" {
		err = &analysis.MissingError{Reason: "all trials are left out, because " + why}
		lacksRequests = why == absenceTexts[states.FewRequests]
	}
	if lacksRequests {
		err.Cause = analysis.NoP99
	} else if withValue == 0 && why == analysis.FewReadsReason {
		err.Cause = analysis.FewReads
	}
	return err
}

// whyAbsent returns the recorded reasons why trials of some cells lack the columns of r, or "".
func (d *Data) whyAbsent(r *rowSelector, cells ...*Cell) string {
	var texts []string
	add := func(reason string) {
		if text := absenceTexts[reason]; text != "" {
			texts = lists.AppendNew(texts, text)
		}
	}
	for _, c := range cells {
		for t := range d.trialsOf(c).Rows.Groups() {
			add(t.LeftOut())
		}
		rows := d.rowsOf(c, r)
		measured := r.isMeasuredIn(rows)
		for t := range rows {
			for _, column := range r.columns {
				if !measured || analysis.RangeOf(t, column).IsAbsent() {
					add(t.State(column).Reason)
				}
			}
		}
	}
	slices.Sort(texts)
	return strings.Join(texts, ", or ")
}
