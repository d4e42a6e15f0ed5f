package meter

import (
	"slices"

	"raftzab/internal/fault"
	"raftzab/internal/results"
	"raftzab/protocols"
)

// A recoveryMeter measures how a cluster recovers after the first repair. A repair is a heal, a restart or a
// resume. For this meter, t0 is the time of the first repair.
type recoveryMeter struct {
	baseMeter
	cfg        *Config
	enabled    bool
	separated  []NodeID // servers that were stopped or cut off before t0
	t0         Time
	committed  protocols.EntryID // the last entry that any server knew to be committed at t0
	followedAt Time              // time when all servers were first active under one leader, and had that entry
	servedAt   Time              // time of the first success of a write sent after t0
	votes      int               // number of votes that the separated servers cast during recovery
	messages   int               // number of their election messages, sent or received, during recovery
}

// recoveryColumns are the columns that a recoveryMeter fills.
var recoveryColumns = []string{"follow_ms", "recover_ms", "follow_votes", "follow_messages"}

// recoveryPoll is the interval at which a recoveryMeter checks whether all servers follow one leader.
const recoveryPoll = Time(1_000_000)

func (m *recoveryMeter) reset(c *Config) bool {
	*m = recoveryMeter{cfg: c, enabled: c.hasColumn(recoveryColumns...), separated: m.separated[:0]}
	return m.enabled
}

// onFault records which servers a fault stops or cuts off. If the fault is the first repair, onFault starts
// the measurement.
func (m *recoveryMeter) onFault(now Time, f *faultReport) {
	if now > m.t0 { // a fault that has waited for all servers would hide their recovery from the next poll
		m.wake(now)
	}
	if f.incidental || m.t0 != 0 {
		return
	}
	if !f.Kind.Has(fault.Repairs) {
		m.separated = append(m.separated, separatedServers(f.Fault, f.leader)...)
		return
	}
	m.t0 = now
	for _, id := range m.members().All() {
		if s, ok := m.view.Status(id); ok && m.isBefore(m.committed, s.Committed) {
			m.committed = s.Committed
		}
	}
}

// isBefore compares two committed entries. Raft's products report their present term, and not that of the entry.
func (m *recoveryMeter) isBefore(a, b protocols.EntryID) bool {
	if m.cfg.Protocol == "raft" {
		return a.Index < b.Index
	}
	return a.Less(b)
}

// wake checks whether all servers are active, have the same leader and have caught up. If so, it returns 0. Otherwise it
// returns the time of the next check.
func (m *recoveryMeter) wake(now Time) Time {
	if !m.inProgress() {
		return 0
	}
	var leader NodeID
	for i, id := range m.members().All() {
		s, ok := m.view.Status(id)
		if i == 0 {
			leader = s.Leader
		}
		serves := ok && s.Active && s.Leader != protocols.None
		if !serves || s.Leader != leader || m.isBefore(s.Committed, m.committed) {
			return now + recoveryPoll
		}
	}
	m.followedAt = now
	return 0
}

func (m *recoveryMeter) onWrite(w ack) {
	if m.t0 != 0 && m.servedAt == 0 && w.sent >= m.t0 {
		m.servedAt = w.at
	}
}

// inProgress reports whether the recovery has begun and has not ended. The meter counts messages and votes
// only during the recovery.
func (m *recoveryMeter) inProgress() bool { return m.t0 != 0 && m.followedAt == 0 }

func (m *recoveryMeter) observe(_ Time, node NodeID, e *protocols.Event) {
	if m.inProgress() && e.Kind == protocols.VoteCast && slices.Contains(m.separated, node) {
		m.votes++
	}
}

func (m *recoveryMeter) onSent(from, to NodeID) {
	if slices.Contains(m.separated, from) || slices.Contains(m.separated, to) {
		m.messages++
	}
}

// hasRecovered reports whether all servers follow one leader. In a trial with writers, a write must also have
// succeeded.
func (m *recoveryMeter) hasRecovered() bool {
	return m.followedAt != 0 && (m.servedAt != 0 || !m.cfg.HasWriters)
}

// report fills the meter's columns.
func (m *recoveryMeter) report(row *Row) {
	if m.t0 == 0 {
		m.lacksStart(row, "follow_ms")
		if m.cfg.HasWriters {
			m.lacksStart(row, "recover_ms")
		}
		if m.cfg.showsMessages() {
			m.lacksStart(row, "follow_votes", "follow_messages")
		}
		return
	}
	if m.cfg.HasWriters { // otherwise the only write is the one that makes a disk fail
		m.reportTime(row, "recover_ms", &row.RecoverMS, m.t0, m.servedAt)
	}
	m.reportTime(row, "follow_ms", &row.FollowMS, m.t0, m.followedAt)
	switch {
	case !m.cfg.showsMessages() || len(m.separated) == 0:
	case m.followedAt == 0:
		atLeast(row, "follow_votes", m.votes)
		atLeast(row, "follow_messages", m.messages)
	default:
		row.FollowVotes = results.Number(m.votes)
		row.FollowMessages = results.Number(m.messages)
	}
}
