package meter

import (
	"slices"

	"raftzab/internal/column"
)

// A majorityMeter adds up the time in which the faults leave no server with a majority. No protocol can serve then, so
// this part of an election or an outage is the scenario's own.
type majorityMeter struct {
	baseMeter
	isLost       bool
	since, total Time
}

func (m *majorityMeter) reset(c *Config) bool {
	*m = majorityMeter{}
	return c.hasColumn(column.NoMajority)
}

func (m *majorityMeter) onFault(now Time, _ *faultReport) { m.wake(now) }

// wake also notices a majority that is missing from the start, or that a membership change has moved.
func (m *majorityMeter) wake(now Time) Time {
	if m.isLost {
		m.total += now - m.since
	}
	m.since = now
	m.isLost = !slices.ContainsFunc(m.members().Voters, func(id NodeID) bool { return m.faults.State.ReachesQuorum(id, nil) })
	return 0
}

func (m *majorityMeter) report(row *Row) {
	m.wake(m.now)
	if m.isLost {
		atLeast(row, column.NoMajority, Milliseconds(m.total))
	} else {
		row.NoMajority = Milliseconds(m.total)
	}
}
