package meter

import (
	"raftzab/internal/episode"
	"raftzab/internal/fault"
	"raftzab/protocols"
)

// A roundCounter is the part of a failoverMeter that depends on the protocol.
type roundCounter interface {
	reset(m *failoverMeter) // before a trial
	stop()                  // after reset, and when a measurement is discarded
	begin(v fault.View)     // at t0
	finish(v fault.View)    // when the new leader is active

	// observe gets all events, before the meter does. A pointer would escape through the interface, and each event would allocate.
	observe(node NodeID, ev protocols.Event, v fault.View)
	onSent(from, to NodeID, kind uint8, v fault.View) // gets the messages of an election in progress

	canCampaign(id NodeID) bool // whether a server with the role Candidate can start an election
	isBetter(rival NodeID) bool // whether a server was more up to date than the winner
	isStray(r *round) bool      // whether a round belongs to another election
	roundOf(id NodeID) uint64   // the lowest round in which a server can still vote

	winningRound() uint64
	retriesOfWinner() (connections, votes int)

	count(row *Row, last uint64)               // fills the columns that count rounds; the new leader has won last
	report(row *Row, seesMessages bool)        // fills the protocol's columns of an election that has a winner
	reportBounds(row *Row, roundsMayFall bool) // records their states for one that has none
}

// counters holds a counter of each type, so that a trial reuses their memory.
type counters struct {
	raft  raftCounter
	zab   zabCounter
	plain plainCounter
}

func (c *counters) of(protocol string) roundCounter {
	switch protocol {
	case "raft":
		return &c.raft
	case "zab":
		return &c.zab
	}
	return &c.plain
}

// A plainCounter serves a protocol that is neither Raft nor Zab. It follows the rounds for episodes, but fills no column.
// The other counters embed it.
type plainCounter struct{ m *failoverMeter }

func (c *plainCounter) reset(m *failoverMeter) { c.m = m }
func (c *plainCounter) stop()                  {}
func (c *plainCounter) begin(fault.View)       {}
func (c *plainCounter) finish(fault.View)      {}

func (c *plainCounter) observe(node NodeID, ev protocols.Event, _ fault.View) {
	if ev.Kind == protocols.RoundBegan && c.m.inProgress() {
		c.m.findOrAddRound(ev.Epoch).addCandidate(node)
	}
}

func (c *plainCounter) onSent(NodeID, NodeID, uint8, fault.View) {}

func (c *plainCounter) canCampaign(NodeID) bool  { return true }
func (c *plainCounter) isStray(*round) bool      { return false }
func (c *plainCounter) roundOf(id NodeID) uint64 { return c.m.nodes[id].round }

func (c *plainCounter) isBetter(rival NodeID) bool {
	return c.m.nodes[c.m.winner].status.Last.Less(c.m.nodes[rival].status.Last)
}

func (c *plainCounter) winningRound() uint64                      { return c.m.newEpoch }
func (c *plainCounter) retriesOfWinner() (connections, votes int) { return 0, 0 }

func (c *plainCounter) count(row *Row, last uint64) {
	row.Rounds = 1
	row.SplitVotes = 0
	row.RefusedRounds = 0
	for i := range c.m.rounds {
		r := &c.m.rounds[i]
		if !c.m.countsBefore(r, last) {
			continue
		}
		row.Rounds++
		switch r.outcome() {
		case episode.Split:
			row.SplitVotes++
		case episode.Refused:
			row.RefusedRounds++
		}
	}
	row.SplitRounds = row.SplitVotes + row.RefusedRounds
}

func (c *plainCounter) report(*Row, bool)       {}
func (c *plainCounter) reportBounds(*Row, bool) {}
