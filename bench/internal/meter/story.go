package meter

import (
	"slices"

	"raftzab/protocols"
)

// A story says when the faults of a trial have had all their consequences. It fills no column.
//
// The cluster has recovered if no fault is to come, it has a leader, and a write has succeeded since the last fault. But a
// server may still return and depose that leader, or its timer may be about to expire. So the story is over only when all servers
// that reach the leader have followed it for a whole timeout.
type story struct {
	baseMeter
	cfg *Config

	lastFault Time
	hasServed bool // whether a write has succeeded that was sent after the last fault

	epoch     uint64 // of the leader that all have followed since calmSince
	calmSince Time   // 0 while a server does not follow
	giveUpAt  Time   // 0 while a majority is possible
}

// hopelessTimeouts is how long a cluster without a majority is watched. By then, each server has noticed it.
const hopelessTimeouts = 4

func (m *story) reset(c *Config) bool {
	*m = story{cfg: c}
	return c.AwaitsRecovery
}

func (m *story) onFault(now Time, _ *faultReport) {
	m.lastFault, m.hasServed, m.calmSince = now, false, 0
}

func (m *story) onWrite(w ack) { m.hasServed = m.hasServed || w.sent >= m.lastFault }

func (m *story) poll(now Time) {
	m.watch(now)
	m.isOver = m.calmSince != 0 && now-m.calmSince >= m.cfg.Timeout
}

func (m *story) watch(now Time) {
	if m.faults.Next() != 0 || m.faults.IsChanging() {
		m.calmSince = 0
		return
	}
	reachesQuorum := func(id NodeID) bool { return m.faults.State.ReachesQuorum(id, nil) }
	if m.giveUpAt == 0 && !slices.ContainsFunc(m.members().Voters, reachesQuorum) {
		m.giveUpAt = now + hopelessTimeouts*m.cfg.Timeout
	}
	leader := m.currentLeader()
	if leader == protocols.None || !reachesQuorum(leader) || m.cfg.HasWriters && !m.hasServed {
		m.calmSince = 0
		return
	}
	switch status, _ := m.view.Status(leader); {
	case !m.allFollow(leader):
		m.calmSince = 0
	case m.calmSince == 0 || status.Epoch != m.epoch:
		m.calmSince, m.epoch = now, status.Epoch
	}
}

func (m *story) allFollow(leader NodeID) bool {
	return !slices.ContainsFunc(m.members().All(), func(id NodeID) bool {
		status, up := m.view.Status(id)
		return m.faults.State.Connected(leader, id, nil) && !(up && status.Active && status.Leader == leader)
	})
}
