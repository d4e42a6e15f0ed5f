package meter

import (
	"raftzab/internal/column/states"
	"raftzab/internal/fault"
	"raftzab/internal/machine/reuse"
	"raftzab/internal/results"
	"raftzab/protocols"
)

// A raftCounter counts terms, votes and pre-votes. It also follows the events outside a measurement, because the winner may
// have become a candidate before the fault.
type raftCounter struct {
	plainCounter
	campaigns      campaignLog
	tallies        []voteTally // indexed by NodeID
	failedPreVotes int         // of the new leader; valid once it is active
}

// A voteTally counts the votes that one candidate has received.
type voteTally struct {
	term        uint64 // the highest term in which it has received a vote
	votes       int    // received since term last rose
	whenElected int    // votes at its last victory before a new leader was active; stop clears it
}

func (c *raftCounter) reset(m *failoverMeter) {
	c.m = m
	c.campaigns.reset(m.members, m.faults, len(m.nodes)-1)
	c.tallies = reuse.Zeroed(c.tallies, len(m.nodes))
}

// stop keeps the counts of votes, because an election can span two measurements.
func (c *raftCounter) stop() {
	for i := range c.tallies {
		c.tallies[i].whenElected = 0
	}
}

func (c *raftCounter) begin(fault.View) { c.campaigns.begin() }

func (c *raftCounter) observe(node NodeID, ev protocols.Event, v fault.View) {
	c.countVotes(node, &ev)
	candidate := c.campaigns.observe(node, &ev, v)
	// A lagging server can campaign in a term that is already decided.
	if isDecided := c.m.oldLeader != protocols.None && ev.Epoch <= c.m.oldEpoch; isDecided || !c.m.inProgress() {
		return
	}
	if candidate != protocols.None {
		c.m.findOrAddRound(ev.Epoch).addCandidate(candidate)
	} else if ev.Kind == protocols.RoundBegan {
		c.m.findOrAddRound(ev.Epoch).lone |= 1 << node
	}
}

func (c *raftCounter) countVotes(node NodeID, ev *protocols.Event) {
	switch ev.Kind {
	case protocols.VoteCast:
		t := &c.tallies[ev.Peer]
		if t.term < ev.Epoch {
			t.term, t.votes = ev.Epoch, 0
		}
		t.votes++
	case protocols.Elected:
		if c.m.winner == 0 { // the winner can win a later election too
			c.tallies[node].whenElected = c.tallies[node].votes
		}
	}
}

func (c *raftCounter) finish(fault.View) { c.failedPreVotes = c.campaigns.failedPreVotes(c.m.winner) }

func (c *raftCounter) count(row *Row, last uint64) {
	c.plainCounter.count(row, last)
	if reportsOnlyTerms := !c.campaigns.sawRound; reportsOnlyTerms && last > c.m.oldEpoch {
		row.Rounds = results.Number(last - c.m.oldEpoch)
	}
}

func (c *raftCounter) report(row *Row, _ bool) {
	row.WinnerVotes, row.Refused = results.Number(c.tallies[c.m.winner].whenElected), results.Number(c.m.refused)
	c.count(row, c.winningRound())
	if c.showsPreVotes() {
		row.FailedPreVotes = results.Number(c.failedPreVotes)
	}
}

func (c *raftCounter) reportBounds(row *Row, roundsMayFall bool) {
	c.m.reportLeastRounds(row, roundsMayFall)
	atLeast(row, "votes_refused", c.m.refused)
	lacks(row, states.Unfinished, "winner_votes")
	if c.showsPreVotes() {
		lacks(row, states.Unfinished, "failed_prevotes")
	}
}

// showsPreVotes reports false for a registered system that uses PreVote, but has no event for it.
func (c *raftCounter) showsPreVotes() bool {
	return !c.m.system.MayHidePreVotes || c.campaigns.sawPreVote
}
