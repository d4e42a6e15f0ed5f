package run

import (
	"slices"

	"raftzab/bench"
	"raftzab/bench/fault"
	"raftzab/protocols"
	"raftzab/results"
)

// A recoveryMeter measures how a cluster recovers after the first repair: a heal, a restart or a resume. Its
// t0 is the time of that repair.
type recoveryMeter struct {
	enabled    bool
	servers    int
	separated  []NodeID // servers that the faults before t0 stopped or cut off
	t0         Time
	firstSeq   []uint32 // by server: sequence number of the first probe write after t0
	followedAt Time     // when all servers first served under one leader
	servedAt   Time     // when a probe write sent after t0 first succeeded
	votes      int      // votes of the separated servers until followedAt
	messages   int      // election messages to and from the separated servers until followedAt
}

// recoveryColumns are the columns that a recoveryMeter fills.
var recoveryColumns = []string{"follow_ms", "recover_ms", "follow_votes", "follow_messages"}

// recoveryEvents are the events that a recoveryMeter needs.
var recoveryEvents = protocols.Events(protocols.VoteCast)

// recoveryPoll is the time between two checks whether all servers follow one leader.
const recoveryPoll = Time(1_000_000)

func (m *recoveryMeter) reset(s *Settings) {
	*m = recoveryMeter{enabled: s.hasColumn(recoveryColumns...), servers: s.members(), separated: m.separated[:0], firstSeq: m.firstSeq[:0]}
}

// onFault records the separated servers, and starts the measurement at the first repair.
func (m *recoveryMeter) onFault(now Time, f fault.Fault, leader NodeID, p *prober) {
	if !m.enabled || m.t0 != 0 {
		return
	}
	if f.Kind != fault.Heal && f.Kind != fault.Restart && f.Kind != fault.Resume {
		m.separated = append(m.separated, separated(f, leader)...)
		return
	}
	m.t0 = now
	for _, seq := range p.seq {
		m.firstSeq = append(m.firstSeq, seq+1)
	}
}

// wake checks whether all servers serve under one leader. It returns when to check again, or 0 if they do.
func (m *recoveryMeter) wake(now Time, v fault.View) Time {
	var leader NodeID
	for id := NodeID(1); int(id) <= m.servers; id++ {
		s, ok := v.Status(id)
		if id == 1 {
			leader = s.Leader
		}
		if !ok || !s.Active || s.Leader == protocols.None || s.Leader != leader {
			return now + recoveryPoll
		}
	}
	m.followedAt = now
	return 0
}

func (m *recoveryMeter) reply(now Time, r *bench.Reply) {
	if m.enabled && m.t0 != 0 && m.servedAt == 0 && r.Outcome == bench.OK && r.ID.Seq >= m.firstSeq[r.ID.Session] {
		m.servedAt = now
	}
}

// inProgress reports whether the recovery has begun and has not ended. Messages and votes count only then.
func (m *recoveryMeter) inProgress() bool { return m.enabled && m.t0 != 0 && m.followedAt == 0 }

func (m *recoveryMeter) observe(node NodeID, e *protocols.Event) {
	if m.inProgress() && e.Kind == protocols.VoteCast && slices.Contains(m.separated, node) {
		m.votes++
	}
}

func (m *recoveryMeter) sent(from, to NodeID) {
	if slices.Contains(m.separated, from) || slices.Contains(m.separated, to) {
		m.messages++
	}
}

// done reports whether all servers follow one leader and, in a probed trial, a write has succeeded.
func (m *recoveryMeter) done(probed bool) bool {
	return m.followedAt != 0 && (m.servedAt != 0 || !probed)
}

// report fills the meter's columns. It omits votes and messages unless seesMessages is set.
func (m *recoveryMeter) report(row *results.Trial, seesMessages bool) {
	if !m.enabled || m.t0 == 0 {
		return
	}
	if m.servedAt != 0 {
		row.RecoverMS = milliseconds(m.servedAt - m.t0)
	}
	if m.followedAt == 0 {
		return
	}
	row.FollowMS = milliseconds(m.followedAt - m.t0)
	if seesMessages && len(m.separated) > 0 {
		row.FollowVotes, row.FollowMessages = results.Number(m.votes), results.Number(m.messages)
	}
}
