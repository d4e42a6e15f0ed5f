package zookeeper

import "raftzab/protocols"

// Hindrances records what delayed an election, according to the servers' logs. It holds the time of each step
// and the number of retries. The time is zero if the step did not occur.
type Hindrances struct {
	Noticed   protocols.Time // time at which the first server saw its connection to the leader close
	Listening protocols.Time // time at which the elected leader began to accept connections
	Connected protocols.Time // time of the last connection to the leader before it had a quorum
	Quorum    protocols.Time // time at which a quorum had acknowledged NEWLEADER
	// Refused is the number of connection attempts that failed because the leader was not listening yet. A
	// learner retries after 100 ms.
	Refused int
	// Unheard counts ignored votes, and is indexed by the sender's ID. A receiver ignores a vote while it
	// still follows the old leader.
	Unheard []int
}

// Mark starts a new recording of Hindrances and discards the previous one.
func (e *Ensemble) Mark() { e.hindrances = Hindrances{Unheard: make([]int, e.cfg.Voters+1)} }

// Hindered returns the Hindrances recorded since the last call of Mark.
func (e *Ensemble) Hindered() Hindrances { return e.hindrances }

// Retries returns the number of refused connections and the number of ignored votes per voter. Both count
// from the last call of Mark.
func (e *Ensemble) Retries() (connections int, votes []int) {
	return e.hindrances.Refused, e.hindrances.Unheard
}

// recordHindrance updates e.hindrances from a log record. It must run before the record is applied to the
// server's view.
func (e *Ensemble) recordHindrance(x inboxEvent) {
	h, v := &e.hindrances, &x.incarnation.view
	switch {
	case h.Unheard == nil: // Mark has not been called
	case !x.incarnation.server.voter: // observers do not take part in elections
	case x.record.kind == kindLeaderLost && h.Noticed == 0:
		h.Noticed = x.at
	case x.record.kind == kindStateChange && x.record.state == "leading - discovery":
		h.Listening = x.at
	case x.record.kind == kindConnected && h.Quorum == 0:
		h.Connected = x.at
	case x.record.kind == kindQuorum:
		h.Quorum = x.at
	case x.record.kind == kindRefused:
		h.Refused++
	case x.record.kind == kindNotification && !x.record.counted && x.record.from != v.id && int(x.record.from) < len(h.Unheard) && e.hasOldLeader(v):
		h.Unheard[x.record.from]++
	}
}

// hasOldLeader reports whether a server ignored a vote because it still followed the old leader. A server
// that is not looking counts if its leader is down or links are cut. A looking server counts if it has not
// voted yet. It may have ignored the vote before it began to look, because its threads log in arbitrary
// order.
func (e *Ensemble) hasOldLeader(v *view) bool {
	if v.looking {
		return v.vote == protocols.None
	}
	return v.leader != protocols.None && (e.linksCut || !e.servers[v.leader-1].current.isRunning())
}
