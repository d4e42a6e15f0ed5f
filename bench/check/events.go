package check

import "raftzab/protocols"

var (
	raftEvents = protocols.Events(protocols.RoleChanged, protocols.VoteCast, protocols.Elected, protocols.CommitAdvanced)
	zabEvents  = protocols.Events(protocols.PhaseEntered, protocols.Activated, protocols.Proposed)
)

// Listen returns the events that Observe needs.
func (c *Invariants) Listen() protocols.EventSet {
	if c.protocol == Zab {
		return zabEvents
	}
	return raftEvents
}

// Observe checks an event that a replica emits.
func (c *Invariants) Observe(now protocols.Time, id protocols.NodeID, e *protocols.Event) {
	if c.first != nil || c.protocol == Other {
		return
	}
	if c.protocol == Zab {
		c.observeZab(now, id, e)
		return
	}
	switch n := c.nodeRecord(id); e.Kind {
	case protocols.RoleChanged:
		n.leaderTerm = 0
		if e.Role == protocols.Leader {
			n.leaderTerm = e.Epoch
			c.checkLeader(now, id, e.Epoch, "leads term")
		}
	case protocols.Elected:
		c.checkLeader(now, id, e.Epoch, "is elected in term")
		c.checkComplete(LeaderCompleteness, now, id, e.Epoch, "is elected in term")
		c.checkVotesDurable(now, id, e.Epoch)
	case protocols.VoteCast:
		// This check compares only the votes since the node's last boot. A vote that was lost in a crash
		// before it became durable was never sent. The method checkRegisters compares votes across restarts.
		if e.Epoch == n.votedIn && e.Peer != n.votedFor {
			c.fail(VoteOnce, now, id, "it votes for %d in term %d, and has voted for %d", e.Peer, e.Epoch, n.votedFor)
		}
		n.votedIn, n.votedFor = e.Epoch, e.Peer
	case protocols.CommitAdvanced:
		if n.leaderTerm != 0 && e.At.Epoch != n.leaderTerm {
			c.fail(CommitOwnTerm, now, id, "as leader of term %d it commits up to entry %v of an earlier term, by counting replicas", n.leaderTerm, e.At)
		}
	}
}

// checkLeader checks that node id is a voter and the only leader of epoch e. After a restart, the same server
// counts as a second leader, because a crashed leader must not win its term again.
func (c *Invariants) checkLeader(now protocols.Time, id protocols.NodeID, e uint64, what string) {
	x := c.epochRecord(now, id, e)
	if x == nil {
		return
	}
	if x.leader != id && !c.mayLead(id) {
		c.fail(ElectionSafety, now, id, "it %s %d, and is no voter: there are the %v", what, e, c.Quorums(id)[0])
		return
	}
	incarnation := c.nodeRecord(id).incarnation
	if x.leader == protocols.None {
		x.leader, x.incarnation, x.at = id, incarnation, now
	} else if x.leader != id || x.incarnation != incarnation {
		c.fail(ElectionSafety, now, id, "it %s %d, which node %d has led since %v (its life %d, here life %d)", what, e, x.leader, duration(x.at), x.incarnation, incarnation)
	}
}
