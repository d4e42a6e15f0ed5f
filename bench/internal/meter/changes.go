package meter

import (
	"cmp"
	"slices"
	"strings"

	"raftzab/results"
)

// Changes measures the changes of the members that an operator asks for.
type Changes struct {
	baseMeter
	firstAt, committedAt Time
	refused              int
	reasons              []string // of the refusals, without repetitions
}

// ChangeColumns are the columns that Changes fills.
var ChangeColumns = []string{"change_ms", "changes_refused", "members"}

func (m *Changes) reset(c *Config) bool {
	*m = Changes{}
	return c.ChangesMembers || c.hasColumn(ChangeColumns...)
}

// OnBegin records that a change has begun.
func (m *Changes) OnBegin(now Time) { m.firstAt = cmp.Or(m.firstAt, now) }

// OnCommit records that the commit of a change was acknowledged.
func (m *Changes) OnCommit(now Time) { m.committedAt = now }

// OnRefusal records that a change was finally refused.
func (m *Changes) OnRefusal(reason string) {
	m.refused++
	if !slices.Contains(m.reasons, reason) {
		m.reasons = append(m.reasons, reason)
	}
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
}
