package zookeeper

import "raftzab/protocols"

// Hindrances explains the duration of an election, based on the servers' logs. It holds the time of each step
// and the number of retries. The time of a step that did not occur is zero.
type Hindrances struct {
	Noticed   protocols.Time // when the first server saw its connection to the leader close
	Listening protocols.Time // when the elected leader began to accept connections
	Connected protocols.Time // when the last learner before Quorum connected to the leader
	Quorum    protocols.Time // when a quorum had acknowledged NEWLEADER
	Refused   int            // dials before the leader listened; each is retried after 100 ms
	Unheard   []int          // per voter, its votes that were ignored because the receiver still had the old leader
}

// Mark resets the hindrances and starts recording them.
func (e *Ensemble) Mark() { e.hindrances = Hindrances{Unheard: make([]int, e.cfg.Voters+1)} }

// Hindered returns the hindrances recorded since Mark.
func (e *Ensemble) Hindered() Hindrances { return e.hindrances }

// Retries returns the number of refused connections since Mark, and the number of ignored votes per voter.
func (e *Ensemble) Retries() (connections int, votes []int) {
	return e.hindrances.Refused, e.hindrances.Unheard
}

// recordHindrance updates the hindrances from a log record. It must run before the record is applied to the
// server's view.
func (e *Ensemble) recordHindrance(x inboxEvent) {
	h, v := &e.hindrances, &x.incarnation.view
	switch {
	case h.Unheard == nil: // Mark has not been called
	case !x.incarnation.server.voter: // observers do not take part in elections
	case x.record.kind == lost && h.Noticed == 0:
		h.Noticed = x.at
	case x.record.kind == stateChanged && x.record.state == "leading - discovery":
		h.Listening = x.at
	case x.record.kind == connected && h.Quorum == 0:
		h.Connected = x.at
	case x.record.kind == quorum:
		h.Quorum = x.at
	case x.record.kind == refused:
		h.Refused++
	case x.record.kind == notified && !x.record.counted && x.record.from != v.id && int(x.record.from) < len(h.Unheard) && e.hasOldLeader(v):
		h.Unheard[x.record.from]++
	}
}

// hasOldLeader reports whether a server that ignored a vote still had the old leader. This is the case if its
// leader is down or links are cut. It is also the case if the server is looking but has not voted yet,
// because two of its threads log in arbitrary order.
func (e *Ensemble) hasOldLeader(v *view) bool {
	if v.looking {
		return v.vote == protocols.None
	}
	return v.leader != protocols.None && (e.linksCut || !e.servers[v.leader-1].current.running())
}
