package meter

import (
	"cmp"
	"strings"

	"raftzab/internal/column"
	"raftzab/internal/lists"
	"raftzab/internal/results"
)

// Changes measures the changes of the members that an operator asks for.
type Changes struct {
	baseMeter
	firstAt, committedAt Time
	timesSteps           bool // whether the trial has the column changing_ms
	pendingSince         Time // start of the current step
	pendingFor           Time // sum over the steps that have a result
	refused              int
	reasons              []string // of the refusals, without repetitions
}

// ChangeColumns are the columns that Changes fills.
var ChangeColumns = []string{"change_ms", "changes_refused", "members"}

func (m *Changes) reset(c *Config) bool {
	*m = Changes{timesSteps: c.hasColumn(column.Changing)}
	return c.ChangesMembers || c.hasColumn(ChangeColumns...) || m.timesSteps
}

// OnBegin records that a change has begun.
func (m *Changes) OnBegin(now Time) {
	m.firstAt = cmp.Or(m.firstAt, now)
	m.pendingSince = now
}

// OnCommit records that the commit of a change was acknowledged.
func (m *Changes) OnCommit(now Time) {
	m.committedAt = now
	m.endStep(now)
}

// endStep also starts the next step, because adding a voter can take two commits.
func (m *Changes) endStep(now Time) {
	m.pendingFor += now - m.pendingSince
	m.pendingSince = now
}

// OnRefusal records that a change was finally refused.
func (m *Changes) OnRefusal(now Time, reason string) {
	m.endStep(now)
	m.refused++
	m.reasons = lists.AppendNew(m.reasons, reason)
}

func (m *Changes) isDone(bool) bool { return !m.faults.IsChanging() && !m.faults.HasChangeLeft() }

func (m *Changes) report(row *Row) {
	row.ChangesRefused = results.Number(m.refused)
	row.Members = results.Number(len(m.members().Voters))
	row.Refusals = strings.Join(m.reasons, "; ")
	switch {
	case m.faults.IsChanging():
		row.Outcome = results.Censored
	case m.committedAt != 0:
		row.ChangeMS = Milliseconds(m.committedAt - m.firstAt)
	}
	if !m.isDone(false) { // if the remaining changes are refused, the time ends with the last commit
		atLeast(row, "change_ms", Milliseconds(cmp.Or(m.committedAt, m.now)-cmp.Or(m.firstAt, m.now)))
	}
	if m.timesSteps {
		m.reportPending(row)
	}
}

// reportPending fills changing_ms, which has a value in the same trials as change_ms.
func (m *Changes) reportPending(row *Row) {
	total := m.pendingFor
	if m.faults.IsChanging() {
		total += m.now - m.pendingSince
	} else if m.committedAt != 0 {
		row.ChangingMS = Milliseconds(total)
	}
	if !m.isDone(false) {
		atLeast(row, column.Changing, Milliseconds(total))
	}
}
