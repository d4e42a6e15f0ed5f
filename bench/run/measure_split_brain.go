package run

import (
	"slices"

	"raftzab/bench"
	"raftzab/bench/fault"
	"raftzab/bench/kv"
	"raftzab/protocols"
	"raftzab/results"
)

// A splitBrainMeter sends two competing writes to one key during a partition. Introductions to Raft often
// show this experiment. The minority's write goes to the old leader, one probe interval after the split. The
// majority's write goes to the new leader as soon as the new leader is active.
//
// Meanwhile one client per voter reads the key from its server. The version of a key is the number of writes
// to it. So the version shows whether the minority's write took effect, even if the write was never
// acknowledged.
type splitBrainMeter struct {
	baseMeter
	voters   int
	interval Time

	// The field seq holds the last sequence number of the meter's client at each server. The sessions of
	// these clients are numbered after the sessions of the probes.
	seq []uint32

	// The field pendingRead holds the sequence number of the read in flight to each server, or 0.
	pendingRead []uint32

	// The field caughtUp records for each server whether its last read after the heal returned the majority's
	// write.
	caughtUp []bool

	next Time // when to read again

	splitAt, healedAt Time

	// The fields firstSeq and lastSeq hold each probe's range of sequence numbers between the split and the
	// heal. For a server on the majority's side, firstSeq is 0.
	firstSeq, lastSeq []uint32

	outcomes           [bench.Unknown + 1]int
	minority, majority competingWrite

	// The field version is the highest version that any read returned. The field versionBefore is the same
	// for the reads before the split.
	versionBefore, version uint64

	caughtUpAt Time // when all servers had returned the majority's write
}

// A competingWrite is the write of the minority or of the majority.
type competingWrite struct {
	id                protocols.RequestID
	node              NodeID
	sentAt, repliedAt Time
	outcome           bench.Outcome
}

// splitBrainKey is a key that no other client writes.
const splitBrainKey = 0

// splitBrainColumns are the columns that a splitBrainMeter fills.
var splitBrainColumns = []string{"minority_write", "minority_write_ms", "majority_write_ms", "minority_kept", "level_ms",
	"minority_acknowledged", "minority_refused", "minority_unknown", "minority_unanswered"}

func (m *splitBrainMeter) reset(h *trialHandler) bool {
	s := &h.cell.Settings
	if !h.probed || !s.hasColumn(splitBrainColumns...) {
		return false
	}
	n := s.Cluster.Voters
	if len(m.seq) != n+1 {
		m.seq = make([]uint32, n+1)
	}
	*m = splitBrainMeter{voters: n, interval: s.Probe.Interval.Time(), seq: m.seq}
	m.pendingRead, m.caughtUp, m.firstSeq, m.lastSeq = make([]uint32, n+1), make([]bool, n+1), make([]uint32, n+1), make([]uint32, n+1)
	return true
}

// resetSequences restarts the sequence numbers. Call it only for new servers.
func (m *splitBrainMeter) resetSequences() { clear(m.seq) }

// onFault records the first split and the heal that ends it.
func (m *splitBrainMeter) onFault(now Time, f *faultReport) {
	switch p := &m.trial.probes; {
	case f.incidental:
	case m.splitAt == 0 && f.hitsLeader && (f.Kind == fault.Partition || f.Kind == fault.Isolate):
		m.splitAt, m.minority.node = now, f.leader
		for _, id := range leaderSide(f.Fault, f.leader) {
			if int(id) <= m.voters { // observers have no probe
				m.firstSeq[id] = p.seq[id] + 1
			}
		}
	case m.splitAt != 0 && m.healedAt == 0 && f.Kind == fault.Heal:
		m.healedAt = now
		copy(m.lastSeq, p.seq)
	}
}

// wake submits the reads and writes that are due. It returns the time of its next call.
func (m *splitBrainMeter) wake(now Time) Time {
	if m.caughtUpAt != 0 {
		return 0
	}
	if now < m.next {
		return m.next
	}
	m.next = now + m.interval
	if w := &m.minority; m.splitAt != 0 && w.sentAt == 0 && now >= m.splitAt+m.interval {
		m.write(now, w)
	}
	if w := &m.majority; m.trial.failover.winner != 0 && m.splitAt != 0 && (w.sentAt == 0 || w.repliedAt != 0 && w.outcome == bench.Refused) {
		w.node = m.trial.failover.winner
		m.write(now, w)
	}
	for id := NodeID(1); int(id) <= m.voters; id++ {
		if m.pendingRead[id] == 0 {
			m.pendingRead[id] = m.submit(now, id, kv.Get).Seq
		}
	}
	return m.next
}

func (m *splitBrainMeter) write(now Time, w *competingWrite) {
	w.id, w.sentAt, w.repliedAt = m.submit(now, w.node, kv.Put), now, 0
}

func (m *splitBrainMeter) submit(now Time, id NodeID, op uint8) protocols.RequestID {
	m.seq[id]++
	q := protocols.RequestID{Session: uint32(m.voters) + uint32(id), Seq: m.seq[id]}
	m.trial.submit(now, id, bench.Request{Command: protocols.Command{ID: q, Key: splitBrainKey, Op: op, Size: 8, Value: valueOf(q)}})
	return q
}

// onReply handles the reply to a request of the meter or of a probe.
func (m *splitBrainMeter) onReply(now Time, a *bench.Reply) {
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

// onRead records the result of a successful read from server id.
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

// isDone reports whether the measurement is complete or will never start.
func (m *splitBrainMeter) isDone(noMoreFaults bool) bool {
	return m.caughtUpAt != 0 || m.splitAt == 0 && noMoreFaults
}

// report fills the meter's columns.
func (m *splitBrainMeter) report(row *results.Trial) {
	if m.splitAt == 0 {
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
	if m.caughtUpAt == 0 {
		return
	}
	row.LevelMS = milliseconds(m.caughtUpAt - m.healedAt)
	// The key was written twice at most. A greater difference means that the versions of the system do not
	// count the writes of a key. Consul uses positions in its log.
	if writes := m.version - m.versionBefore; writes == 1 || writes == 2 {
		row.MinorityKept = results.Number(writes - 1)
	}
}

// outcomeNames maps the outcome of a request to its name in the results.
var outcomeNames = [...]string{bench.OK: results.Acknowledged, bench.Refused: results.Refused, bench.Unknown: results.Unknown}
