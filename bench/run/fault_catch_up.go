package run

import (
	"raftzab/bench/fault"
	"raftzab/protocols"
)

// A catchUpWatch tells when all running members have caught up: they have all that the leader had committed a moment ago. A
// member that serves need not have caught up. In hashicorp/raft it gets heartbeats for up to 10 s before it gets entries
// again.
type catchUpWatch struct {
	target    protocols.EntryID
	sampledAt Time // 0 before the first call
}

// isReached is called repeatedly until it reports true.
func (w *catchUpWatch) isReached(now Time, members *protocols.Members, v fault.View) bool {
	leader := fault.LeaderOf(members, v)
	if leader == protocols.None {
		return false
	}
	if w.sampledAt == 0 || now-w.sampledAt > catchUpTime {
		status, _ := v.Status(leader)
		w.target, w.sampledAt = status.Committed, now
	}
	for _, id := range members.All() {
		if status, up := v.Status(id); up && (!status.Active || status.Committed.Less(w.target)) {
			return false
		}
	}
	return true
}
