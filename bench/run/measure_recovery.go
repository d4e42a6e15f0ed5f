package run

import (
	"slices"

	"raftzab/bench"
	"raftzab/bench/fault"
	"raftzab/protocols"
	"raftzab/results"
)

// A healing is how a cluster comes together again, from the first fault that mends
// another: the end of a cut, a server that starts or goes on.
type recoveryMeter struct {
	enabled    bool
	servers    int
	separated  []NodeID // whom the first fault took away, where it says whom
	t0         Time
	firstSeq   []uint32 // by server: the first probe that was submitted after t0
	followedAt Time     // when all servers first served under one leader
	servedAt   Time     // when such a probe was first acknowledged
	votes      int      // up to followed, by those who were away
	messages   int      // that elect, to and from them
}

// ofHealing are the columns that it fills.
var recoveryColumns = []string{"follow_ms", "recover_ms", "follow_votes", "follow_messages"}

// healingEvents is what it listens to.
var recoveryEvents = protocols.Events(protocols.VoteCast)

// glance is how often it looks whether all servers follow.
const recoveryPoll = Time(1_000_000)

func (m *recoveryMeter) reset(s *Settings) {
	*m = recoveryMeter{enabled: s.hasColumn(recoveryColumns...), servers: s.members(), separated: m.separated[:0], firstSeq: m.firstSeq[:0]}
}

// struck takes in that a fault strikes.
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

// wake looks whether all servers serve under one leader, and says when to look again.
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

// under reports whether messages and votes count.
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

// over reports whether there is nothing to wait for; probed: somebody writes.
func (m *recoveryMeter) done(probed bool) bool {
	return m.followedAt != 0 && (m.servedAt != 0 || !probed)
}

// report fills the row; inside says whether messages could be seen.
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
