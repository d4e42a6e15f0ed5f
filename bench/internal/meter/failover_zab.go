package meter

import (
	"math/bits"

	"raftzab/internal/column/states"
	"raftzab/internal/fault"
	"raftzab/internal/results"
)

// A zabCounter counts the rounds of Fast Leader Election, and the retries that delay it. Each round that a server begins
// has a candidate, because a server that is cut off stays in its round.
type zabCounter struct {
	plainCounter
	retries electionRetries
}

func (c *zabCounter) stop()               { c.retries.reset(len(c.m.nodes) - 1) }
func (c *zabCounter) begin(v fault.View)  { c.retries.begin(v) }
func (c *zabCounter) finish(v fault.View) { c.retries.finish(v) }

// canCampaign excludes observers, which look for a leader too.
func (c *zabCounter) canCampaign(id NodeID) bool { return c.m.members.IsVoter(id) }

// isBetter compares (epoch, zxid, ID).
func (c *zabCounter) isBetter(rival NodeID) bool {
	s, w := &c.m.nodes[rival].status, &c.m.nodes[c.m.winner].status
	if s.Epoch != w.Epoch {
		return s.Epoch > w.Epoch
	}
	if s.Last != w.Last {
		return w.Last.Less(s.Last)
	}
	return rival > c.m.winner
}

// isStray is true for a round with few votes, because a server counts its rounds from 1 after each start.
func (c *zabCounter) isStray(r *round) bool { return bits.OnesCount32(r.voters) < c.m.electionQuorum() }

func (c *zabCounter) roundOf(id NodeID) uint64 {
	if c.m.faults.IsDown(id) { // it forgets its round
		return 0
	}
	return c.m.nodes[id].round
}

func (c *zabCounter) winningRound() uint64 { return c.m.nodes[c.m.winner].wonRound }

func (c *zabCounter) report(row *Row, seesMessages bool) {
	if w := &c.m.nodes[c.m.winner]; w.electedAt != 0 || w.wonRound != 0 { // a single voter can win at time 0
		c.count(row, w.wonRound)
	}
	if c.mayDesignate() {
		row.Rounds = 0
	}
	if seesMessages {
		row.WaitRestarts = results.Number(c.m.waitRestarts)
	}
	c.retries.report(row, c.m.winner, seesMessages)
}

func (c *zabCounter) reportBounds(row *Row, roundsMayFall bool) {
	c.m.reportLeastRounds(row, roundsMayFall || c.mayDesignate())
	if c.m.system.showsMessages() {
		atLeast(row, "finalize_restarts", c.m.waitRestarts)
	}
	atLeast(row, "connect_retries", c.retries.refused)
	lacks(row, states.Unfinished, "votes_unheard")
}

// mayDesignate reports whether a removed leader can have named its successor, which needs no round.
func (c *zabCounter) mayDesignate() bool {
	wasRemoved := c.m.oldLeader != 0 && !c.m.members.IsVoter(c.m.oldLeader)
	return wasRemoved && c.m.votes == 0
}

func (c *zabCounter) retriesOfWinner() (connections, votes int) {
	return c.retries.refused, c.retries.unheard[c.m.winner]
}
