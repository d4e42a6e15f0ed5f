package meter

import (
	"cmp"
	"slices"

	"raftzab/bench"
	"raftzab/internal/column/states"
	"raftzab/internal/fault"
	"raftzab/internal/results"
	"raftzab/protocols"
)

// SplitBrain measures two competing writes to one key during a partition. Introductions to Raft often show this
// experiment. The minority's write goes to the old leader, one probe interval after the split. The majority's write goes
// to the new leader as soon as the new leader is active.
//
// Meanwhile one client per voter reads the key from its server. The version of a key is the number of writes
// to it. So the version shows whether the minority's write took effect, even if the write was never
// acknowledged.
type SplitBrain struct {
	baseMeter
	voters   int
	interval Time

	// caughtUp records for each server whether its last read after the heal returned the majority's write.
	caughtUp []bool

	splitAt, healedAt Time

	// firstSeq and lastSeq hold each probe's range of sequence numbers between the split and the
	// heal. For a server on the majority's side, firstSeq is 0.
	firstSeq, lastSeq []uint32

	outcomes           [bench.Unknown + 1]int
	minority, majority CompetingWrite

	// version is the highest version that any read returned. versionBefore is the same for the reads before the split.
	versionBefore, version uint64

	caughtUpAt Time // when all servers had returned the majority's write
}

// A CompetingWrite is the write of the minority or of the majority.
type CompetingWrite struct {
	id                protocols.RequestID
	Server            NodeID
	sentAt, repliedAt Time
	outcome           bench.Outcome
}

// SplitBrainKey is a key that no other client writes.
const SplitBrainKey = 0

// splitBrainColumns are the columns that SplitBrain fills.
var splitBrainColumns = []string{"minority_write", "minority_write_ms", "majority_write_ms", "minority_kept", "level_ms",
	"minority_acknowledged", "minority_refused", "minority_unknown", "minority_unanswered"}

func (m *SplitBrain) reset(c *Config) bool {
	m.voters = 0
	if c.ProbeInterval == 0 || !c.hasColumn(splitBrainColumns...) {
		return false
	}
	n := c.Voters + 1
	*m = SplitBrain{voters: c.Voters, interval: c.ProbeInterval,
		caughtUp: make([]bool, n), firstSeq: make([]uint32, n), lastSeq: make([]uint32, n)}
	return true
}

// NeedsClients reports whether the trial has this measurement, and has not completed it.
func (m *SplitBrain) NeedsClients() bool { return m.voters > 0 && m.caughtUpAt == 0 }

// DueWrites returns the writes that the clients must send now. The new leader is None until there is one.
func (m *SplitBrain) DueWrites(now Time, newLeader NodeID) (due []*CompetingWrite) {
	if m.splitAt == 0 {
		return nil
	}
	if m.minority.sentAt == 0 && now >= m.splitAt+m.interval {
		due = append(due, &m.minority)
	}
	w := &m.majority
	wasRefused := w.repliedAt != 0 && w.outcome == bench.Refused
	if newLeader != protocols.None && (w.sentAt == 0 || wasRefused) {
		w.Server = newLeader
		due = append(due, w)
	}
	return due
}

// OnSent records the request of the write.
func (w *CompetingWrite) OnSent(now Time, id protocols.RequestID) {
	*w = CompetingWrite{Server: w.Server, id: id, sentAt: now}
}

// onFault records the first split and the heal that ends it.
func (m *SplitBrain) onFault(now Time, f *faultReport) {
	splitsOffLeader := f.hitsLeader && f.Kind.Has(fault.Splits)
	switch p := m.probes; {
	case f.incidental:
	case m.splitAt == 0 && splitsOffLeader:
		m.splitAt, m.minority.Server = now, f.leader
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

// onReply handles the reply to a competing write or to a probe.
func (m *SplitBrain) onReply(now Time, a *bench.Reply) {
	if s, seq := a.ID.Session, a.ID.Seq; int(s) <= m.voters {
		isOfMinority := m.firstSeq[s] != 0
		sentDuringSplit := seq >= m.firstSeq[s] && (m.healedAt == 0 || seq <= m.lastSeq[s])
		if isOfMinority && sentDuringSplit {
			m.outcomes[a.Outcome]++
		}
		return
	}
	for _, w := range []*CompetingWrite{&m.minority, &m.majority} {
		if a.ID == w.id {
			w.repliedAt, w.outcome = now, a.Outcome
			return
		}
	}
}

// OnRead records the result of a successful read from server id.
func (m *SplitBrain) OnRead(now Time, id NodeID, a *bench.Reply) {
	if m.splitAt == 0 {
		m.versionBefore = max(m.versionBefore, a.Version)
	}
	m.version = max(m.version, a.Version)
	if m.healedAt == 0 || m.majority.repliedAt == 0 {
		return
	}
	m.caughtUp[id] = a.Value == ValueOf(m.majority.id)
	if m.caughtUpAt == 0 && !slices.Contains(m.caughtUp[1:], false) {
		m.caughtUpAt = now
	}
}

// isDone reports whether the measurement is complete or will never start.
func (m *SplitBrain) isDone(noMoreFaults bool) bool {
	return m.caughtUpAt != 0 || m.splitAt == 0 && noMoreFaults
}

// report fills the meter's columns.
func (m *SplitBrain) report(row *Row) {
	if m.splitAt == 0 {
		m.lacksStart(row, splitBrainColumns...)
		return
	}
	row.MinorityWrite = results.Unanswered
	if w := &m.minority; w.repliedAt != 0 {
		row.MinorityWrite, row.MinorityTook = outcomeNames[w.outcome], Milliseconds(w.repliedAt-w.sentAt)
	} else if m.caughtUpAt == 0 {
		lacks(row, states.Unfinished, "minority_write")
		atLeast(row, "minority_write_ms", Milliseconds(m.now-cmp.Or(w.sentAt, m.now)))
	}
	if w := &m.majority; w.repliedAt != 0 && w.outcome == bench.OK {
		row.MajorityTook = Milliseconds(w.repliedAt - m.splitAt)
	} else if m.caughtUpAt == 0 {
		atLeast(row, "majority_write_ms", Milliseconds(m.now-m.splitAt))
	}
	if m.healedAt == 0 {
		m.lacksStart(row, "level_ms", "minority_kept",
			"minority_acknowledged", "minority_refused", "minority_unknown", "minority_unanswered")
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
	m.reportTime(row, "level_ms", &row.LevelMS, m.healedAt, m.caughtUpAt)
	if m.caughtUpAt == 0 {
		lacks(row, states.Unfinished, "minority_kept")
		return
	}
	// The key was written twice at most. A greater difference means that the versions of the system do not
	// count the writes of a key. Consul uses positions in its log.
	if writes := m.version - m.versionBefore; writes == 1 || writes == 2 {
		row.MinorityKept = results.Number(writes - 1)
	}
}

// outcomeNames maps the outcome of a request to its name in the results.
var outcomeNames = [...]string{bench.OK: results.Acknowledged, bench.Refused: results.Refused, bench.Unknown: results.Unknown}
