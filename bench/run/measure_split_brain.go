package run

import (
	"slices"

	"raftzab/bench"
	"raftzab/bench/fault"
	"raftzab/bench/kv"
	"raftzab/protocols"
	"raftzab/results"
)

// Rivals are two writes to one key while the network is split, as in every
// introduction to Raft: the minority's to the old leader, one probe interval after
// the split, and the majority's to the new leader as soon as it is active. All the
// while a client of each server reads the key there, wherever that leads. So a write
// of the minority that comes through is seen, though nobody acknowledged it: in the
// versions of the key, which count its writes.
type splitBrainMeter struct {
	enabled     bool
	voters      int
	interval    Time
	seq         []uint32 // by server: of a session behind the probes'
	pendingRead []uint32 // by server: the read that is under way; 0: none
	caughtUp    []bool   // by server: it has returned the majority's write since the heal
	next        Time     // when to read again

	splitAt, healedAt      Time
	firstSeq, lastSeq      []uint32 // by server on the small side: probes from the split to the heal; first 0: on the other side
	outcomes               [bench.Unknown + 1]int
	minority, majority     competingWrite
	versionBefore, version uint64 // the key's versions: before the split, and the greatest that was read
	caughtUpAt             Time   // when the last server had returned the majority's write
}

// A rivalWrite is one of the two.
type competingWrite struct {
	id                protocols.RequestID
	node              NodeID
	sentAt, repliedAt Time
	outcome           bench.Outcome
}

// rivalKey is a key that nobody else writes.
const splitBrainKey = 0

// ofRivals are the columns that a trial with rivals fills.
var splitBrainColumns = []string{"minority_write", "minority_write_ms", "majority_write_ms", "minority_kept", "level_ms",
	"minority_acknowledged", "minority_refused", "minority_unknown", "minority_unanswered"}

func (m *splitBrainMeter) reset(s *Settings, probed bool) {
	n := s.Cluster.Voters
	if len(m.seq) != n+1 {
		m.seq = make([]uint32, n+1)
	}
	*m = splitBrainMeter{enabled: probed && s.hasColumn(splitBrainColumns...), voters: n, interval: s.Probe.Interval.Time(), seq: m.seq}
	if m.enabled {
		m.pendingRead, m.caughtUp, m.firstSeq, m.lastSeq = make([]uint32, n+1), make([]bool, n+1), make([]uint32, n+1), make([]uint32, n+1)
	}
}

// restart begins numbering anew, where a trial has servers of its own.
func (m *splitBrainMeter) resetSequences() { clear(m.seq) }

// struck takes in that a fault strikes: the split, or its end.
func (m *splitBrainMeter) onFault(now Time, f fault.Fault, leader NodeID, p *prober) {
	switch {
	case !m.enabled:
	case m.splitAt == 0 && (f.Kind == fault.Partition || f.Kind == fault.Isolate):
		m.splitAt, m.minority.node = now, leader
		for _, id := range leaderSide(f, leader) {
			m.firstSeq[id] = p.seq[id] + 1
		}
	case m.splitAt != 0 && m.healedAt == 0 && f.Kind == fault.Heal:
		m.healedAt = now
		copy(m.lastSeq, p.seq)
	}
}

// wake reads and writes what is due and returns when to be called again.
func (m *splitBrainMeter) wake(now Time, h *trialHandler) Time {
	if m.caughtUpAt != 0 {
		return 0
	}
	if now < m.next {
		return m.next
	}
	m.next = now + m.interval
	if w := &m.minority; m.splitAt != 0 && w.sentAt == 0 && now >= m.splitAt+m.interval {
		m.write(now, w, h)
	}
	if w := &m.majority; h.failover.activeAt != 0 && m.splitAt != 0 && (w.sentAt == 0 || w.repliedAt != 0 && w.outcome == bench.Refused) {
		w.node = h.failover.winner
		m.write(now, w, h)
	}
	for id := NodeID(1); int(id) <= m.voters; id++ {
		if m.pendingRead[id] == 0 {
			m.pendingRead[id] = m.submit(now, id, kv.Get, h).Seq
		}
	}
	return m.next
}

func (m *splitBrainMeter) write(now Time, w *competingWrite, h *trialHandler) {
	w.id, w.sentAt, w.repliedAt = m.submit(now, w.node, kv.Put, h), now, 0
}

func (m *splitBrainMeter) submit(now Time, id NodeID, op uint8, h *trialHandler) protocols.RequestID {
	m.seq[id]++
	q := protocols.RequestID{Session: uint32(m.voters) + uint32(id), Seq: m.seq[id]}
	h.submit(now, id, bench.Request{Command: protocols.Command{ID: q, Key: splitBrainKey, Op: op, Size: 8, Value: valueOf(q)}})
	return q
}

// reply takes in what a client is told, a probe's too.
func (m *splitBrainMeter) reply(now Time, a *bench.Reply) {
	if s, seq := a.ID.Session, a.ID.Seq; int(s) <= m.voters {
		if m.firstSeq[s] != 0 && seq >= m.firstSeq[s] && (m.healedAt == 0 || seq <= m.lastSeq[s]) {
			m.outcomes[a.Outcome]++
		}
		return
	}
	for _, w := range []*competingWrite{&m.minority, &m.majority} {
		if a.ID == w.id {
			w.repliedAt, w.outcome = now, a.Outcome
			return
		}
	}
	if id := NodeID(int(a.ID.Session) - m.voters); m.pendingRead[id] == a.ID.Seq {
		m.pendingRead[id] = 0
		if a.Outcome == bench.OK {
			m.onRead(now, id, a)
		}
	}
}

// read takes in what a server has returned.
func (m *splitBrainMeter) onRead(now Time, id NodeID, a *bench.Reply) {
	if m.splitAt == 0 {
		m.versionBefore = max(m.versionBefore, a.Version)
	}
	m.version = max(m.version, a.Version)
	if m.healedAt == 0 || m.majority.repliedAt == 0 {
		return
	}
	m.caughtUp[id] = a.Value == valueOf(m.majority.id)
	if m.caughtUpAt == 0 && !slices.Contains(m.caughtUp[1:], false) {
		m.caughtUpAt = now
	}
}

// over reports whether there is nothing to wait for; rest: no fault is to come.
func (m *splitBrainMeter) done(noMoreFaults bool) bool {
	return !m.enabled || m.caughtUpAt != 0 || m.splitAt == 0 && noMoreFaults
}

// report fills the row.
func (m *splitBrainMeter) report(row *results.Trial) {
	if !m.enabled || m.splitAt == 0 {
		return
	}
	row.MinorityWrite = results.Unanswered
	if w := &m.minority; w.repliedAt != 0 {
		row.MinorityWrite, row.MinorityTook = outcomeNames[w.outcome], milliseconds(w.repliedAt-w.sentAt)
	}
	if w := &m.majority; w.repliedAt != 0 && w.outcome == bench.OK {
		row.MajorityTook = milliseconds(w.repliedAt - m.splitAt)
	}
	if m.healedAt == 0 {
		return
	}
	sent := 0
	for id, first := range m.firstSeq {
		if first != 0 {
			sent += int(m.lastSeq[id] - first + 1)
		}
	}
	ok, refused, unknown := m.outcomes[bench.OK], m.outcomes[bench.Refused], m.outcomes[bench.Unknown]
	row.MinorityAcks, row.MinorityRefuse, row.MinorityOpen = results.Number(ok), results.Number(refused), results.Number(unknown)
	row.MinorityMute = results.Number(sent - ok - refused - unknown)
	if m.caughtUpAt != 0 {
		row.LevelMS, row.MinorityKept = milliseconds(m.caughtUpAt-m.healedAt), results.Number(m.version-m.versionBefore-1)
	}
}

// outcomes are what clients are told, in words.
var outcomeNames = [...]string{bench.OK: results.Acknowledged, bench.Refused: results.Refused, bench.Unknown: results.Unknown}
