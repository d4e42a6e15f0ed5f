package meter

import (
	"cmp"

	"raftzab/internal/column"
	"raftzab/internal/column/states"
	"raftzab/internal/results"
	"raftzab/protocols"
)

// reportFailover fills the columns of the running measurement.
func (c *causeTracker) reportFailover(row *Row) {
	c.failover.report(row, c.cfg.showsMessages())
	c.failover.reportTypes(row, c.cfg)
	if c.cfg.HasWriters && c.outage.ended {
		row.OutageMS = Milliseconds(c.outage.to - c.outage.from)
	}
	if m := c.failover; c.cfg.HasWriters && m.winner != 0 && m.oldLeader != protocols.None {
		row.SurvivalMS = Milliseconds(m.t0 - m.faultAt)
	}
	if c.open && c.failover.winner != 0 {
		row.Cause = results.Number(c.suspect.owner)
	}
}

// report overwrites a row with the columns of the failover that counts.
func (c *causeTracker) report(row *Row) {
	c.timeOutage()
	c.reportCause(row)
	switch {
	case row.LeaderStayed == 1:
	case c.outlook.causeMayChange:
		forget(row, states.Election)
		reopen(row, c.columns()...)
	case !c.outlook.leaderMaySurvive:
	case c.cfg.HasWriters: // its next write would move the beginning of the election
		reopen(row, append(c.failover.columns(), "outage_ms")...)
	case c.failover.detectedAt == 0: // a bound would describe an election that may never begin
		reopen(row, c.failover.columns()...)
	}
}

// columns returns the columns that a failover can have in this trial.
func (c *causeTracker) columns() []string {
	names := append(c.failover.columns(), "cause", "overlap_ms")
	if c.cfg.HasWriters {
		names = append(names, "outage_ms", column.Survival)
	}
	if c.cfg.ShowsAnnouncements {
		names = append(names, "paper_ms")
	}
	return names
}

// reportCause is like report, but assumes that no other fault will count.
func (c *causeTracker) reportCause(row *Row) {
	if c.hasBackgroundRow && !c.failover.begun {
		*row = c.backgroundRow
		row.LeaderStayed = 0
		if c.cfg.HasWriters && c.awaitsWrite() {
			atLeast(row, "outage_ms", Milliseconds(c.now-c.backgroundSince))
		}
		return
	}
	*row = NewRow()
	switch {
	case c.firstEpoch == 0:
	case c.epoch > c.firstEpoch:
		row.LeaderStayed = 0
	case !c.failover.begun && c.leads:
		row.LeaderStayed = 1
	default:
		lacks(row, states.Unfinished, "leader_stayed")
	}
	if c.failover.begun {
		c.reportFailover(row)
		c.reportUnfinished(row)
		return
	}
	c.hits().report(row, c.now)
	if row.LeaderStayed == 1 {
		lacks(row, states.LeaderStayed, states.Election)
		if c.cfg.HasWriters && !c.hits().begun {
			lacks(row, states.LeaderStayed, "outage_ms")
		}
	} else {
		lacks(row, states.NotBegun, states.Election)
	}
}

// reportUnfinished records the states of those parts of the running measurement that have not ended.
func (c *causeTracker) reportUnfinished(row *Row) {
	m := c.failover
	if m.winner == 0 {
		m.reportBounds(row, c.now, c.roundsMayFall())
	}
	if m.winner == 0 && c.open {
		lacks(row, states.Unfinished, "cause")
	}
	if c.cfg.HasWriters && c.outage.begun && !c.outage.ended {
		atLeast(row, "outage_ms", Milliseconds(c.now-m.t0))
	}
	if c.cfg.HasWriters && m.winner == 0 && m.oldLeader != protocols.None {
		atLeast(row, column.Survival, Milliseconds(m.t0-m.faultAt))
	}
	if c.cfg.ShowsAnnouncements && !m.allHeard {
		atLeast(row, "paper_ms", Milliseconds(cmp.Or(m.heard.at, c.now)-m.t0))
	}
	switch {
	case m.oldCrashed || m.oldLeader == protocols.None || !c.cfg.hasColumn("overlap_ms"):
	case m.winner == 0:
		lacks(row, states.Unfinished, "overlap_ms")
	case m.steppedDownAt == 0:
		atLeast(row, "overlap_ms", Milliseconds(c.now-m.activeAt))
	}
}
