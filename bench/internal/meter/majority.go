package meter

import (
	"slices"

	"raftzab/internal/column"
)

// A majorityMeter adds up the time in which the faults leave no server with a majority. No protocol can serve then, so
// this part of an election or an outage is the scenario's own.
type majorityMeter struct {
	baseMeter
	changesMembers bool
	isLost         bool
	isStale        bool // isLost can be wrong although no fault has come
	since, total   Time
}

func (m *majorityMeter) reset(c *Config) bool {
	*m = majorityMeter{isStale: true, changesMembers: c.ChangesMembers}
	return c.hasColumn(column.NoMajority)
}

func (m *majorityMeter) onFault(now Time, _ *faultReport) { m.update(now) }

// wake notices a majority that is missing from the start, or that a membership change has moved.
func (m *majorityMeter) wake(now Time) Time {
	if m.isStale {
		m.update(now)
	}
	return 0
}

func (m *majorityMeter) update(now Time) {
	if m.isLost {
		m.total += now - m.since
	}
	m.since, m.isStale = now, m.changesMembers
	m.isLost = !slices.ContainsFunc(m.members().Voters, func(id NodeID) bool { return m.faults.State.ReachesQuorum(id, nil) })
}

func (m *majorityMeter) report(row *Row) {
	m.update(m.now)
	if m.isLost {
		atLeast(row, column.NoMajority, Milliseconds(m.total))
	} else {
		row.NoMajority = Milliseconds(m.total)
	}
}
