package meter

import (
	"cmp"

	"raftzab/internal/trial/states"
	"raftzab/protocols"
	"raftzab/results"
)

// reportFailover fills the columns of the running measurement.
func (c *causeTracker) reportFailover(row *results.Trial) {
	c.failover.report(row, c.cfg.showsMessages())
	if c.cfg.Probed && c.outage.ended {
		row.OutageMS = Milliseconds(c.outage.length)
	}
	if c.open && c.failover.winner != 0 {
		row.Cause = results.Number(c.suspect.owner)
	}
}

// report overwrites a row with the columns of the failover that counts.
func (c *causeTracker) report(row *results.Trial) {
	if c.hasBackgroundRow && !c.failover.begun {
		*row = c.backgroundRow
		row.LeaderStayed = 0
		if c.cfg.Probed && c.awaitsWrite() {
			atLeast(row, "outage_ms", Milliseconds(c.now-c.backgroundSince))
		}
		return
	}
	*row = results.NewTrial()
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
	} else {
		lacks(row, states.NotBegun, states.Election)
	}
}

// reportUnfinished records the states of those parts of the running measurement that have not ended.
func (c *causeTracker) reportUnfinished(row *results.Trial) {
	m := c.failover
	if m.winner == 0 {
		m.reportBounds(row, c.now)
	}
	if c.cfg.Probed && c.outage.begun && !c.outage.ended {
		atLeast(row, "outage_ms", Milliseconds(c.now-m.t0))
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
