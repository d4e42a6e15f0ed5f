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

// An availabilityMeter observes the service during a window of fixed length that begins at the first fault.
// It counts terms and leaders and measures the downtime. It also decides whether the cluster is stable at the
// end. In contrast, a failoverMeter stops at the first new leader.
type availabilityMeter struct {
	baseMeter
	cfg         *Config
	length      Time // length of the window; 0 disables the meter
	interval    Time // time between two writes of a probe; 0 without probes
	begun       bool
	ended       bool
	t0, end     Time
	epoch       uint64 // highest epoch of any server at t0
	terms       uint64 // increase of the highest epoch during the window
	leaderEpoch uint64 // highest epoch that has had an active leader
	leader      NodeID // the leader of that epoch
	changes     int    // number of new active leaders
	ackedAt     Time   // time of the last acknowledged write, or t0
	down        Time   // downtime, which is the sum of all gaps; see gapIntervals
	countLevel  bool   // whether the scenario asks for the column "level"
	targetKnown bool   // whether the field target has been set

	// target is the newest entry that any server had committed catchUpTime before the window's end. A later entry would
	// still be on its way to a healthy server. It may be zero.
	target protocols.EntryID

	latencies [recentWrites]Time // ring buffer with the latencies of the last acknowledged writes
	acked     int                // number of latencies that were recorded
	patience  Time               // a longer pause is a gap, whatever the usual latency is
	firstWait Time               // time until the first acknowledgement, if no latency was known before

	level int    // number of servers that have committed the target entry at the end
	round uint64 // highest election round that any server has begun

	lostQuorum bool // whether the window has ended in an outage from which the faults allow no recovery

	// These fields cover the last third of the window.
	lateChanges, lateAcks, lateRounds int
	lateBegun                         bool     // whether the last third has begun
	outside                           []NodeID // servers that were always running but never active
}

// gapIntervals defines a gap. A time without acknowledged writes is a gap if it lasts longer than this number
// of probe intervals. A working server answers its probe once per interval. If another server takes over, its
// first answer comes at most one interval later.
const gapIntervals = 2

// A slow system acknowledges writes in batches, although no write fails. So a gap must also be longer than
// twice the usual latency, which is the median of the last recentWrites writes. A time without
// acknowledgements that is longer than maxPatience is always a gap, unless the probes write less often.
const (
	recentWrites = 31
	maxPatience  = Time(1_000_000_000)
)

// A fault that slows a disk raises the usual latency, and would hide its own gaps. In such a trial, a latency that has grown
// since the first fault excuses pauses only up to slowDiskPatience. A slightly slower disk is still no outage.
const slowDiskPatience = Time(100_000_000)

// maxHiccup is the longest gap that is ordinary under a working leader. It allows for one TCP retransmission after 200 ms.
const maxHiccup = Time(250_000_000)

// catchUpTime is the time limit for a committed entry to reach every server.
const catchUpTime = Time(1_000_000_000)

// livelockThreshold defines a livelock, by counts in the last third of the window. The cluster is in a
// livelock if it has at least this many new leaders. It is also in a livelock if it has this many election
// rounds and no write succeeds. The threshold is above 1, because a single election may happen by chance.
const livelockThreshold = 2

func (m *availabilityMeter) reset(c *Config) bool {
	*m = availabilityMeter{cfg: c, length: c.Observe, interval: c.ProbeInterval, patience: maxPatience, outside: m.outside[:0]}
	m.countLevel = c.hasColumn("level")
	return m.length > 0
}

// begin opens the observation window, unless the window was opened before.
func (m *availabilityMeter) begin(now Time, servers int, v fault.View) {
	if m.begun {
		return
	}
	m.begun, m.t0, m.end, m.ackedAt = true, now, now+m.length, now
	m.epoch = maxEpoch(servers, v)
	if m.cfg.SlowsDisks {
		m.patience = min(max(2*cmp.Or(m.usualLatency(), m.cfg.WriteLatency), slowDiskPatience), maxPatience)
	}
}

// maxEpoch returns the highest epoch of any server that answers.
func maxEpoch(servers int, v fault.View) (epoch uint64) {
	for id := NodeID(1); int(id) <= servers; id++ {
		if s, ok := v.Status(id); ok {
			epoch = max(epoch, s.Epoch)
		}
	}
	return epoch
}

// nextStop returns the time at which poll must be called next. The result is t, unless the last third begins
// or the window ends before t. A point that poll has already handled is ignored.
func (m *availabilityMeter) nextStop(t Time) Time {
	switch {
	case !m.begun || m.ended:
		return t
	case !m.lateBegun:
		return min(t, m.lastThird())
	}
	return min(t, m.end)
}

// poll samples the status of the servers. It also closes the window if the window's end has been reached.
func (m *availabilityMeter) poll(now Time, servers int, v fault.View) {
	if lacksTarget := m.countLevel && !m.targetKnown; lacksTarget && m.begun && now >= m.end-catchUpTime {
		for id := NodeID(1); int(id) <= servers; id++ {
			if s, ok := v.Status(id); ok {
				m.targetKnown = true
				if m.target.Less(s.Committed) {
					m.target = s.Committed
				}
			}
		}
	}
	if m.begun && !m.ended && now >= m.lastThird() {
		m.updateOutside(servers, v)
	}
	if m.begun && !m.ended && now >= m.end {
		m.ended = true
		m.endsInOutage = m.isOutage(m.end - m.ackedAt)
		m.lostQuorum = m.endsInOutage && m.faults.Next() == 0 && !slices.ContainsFunc(m.members().Voters, m.reachesQuorum)
		m.closeGap(m.end)
		m.terms = max(maxEpoch(servers, v), m.epoch) - m.epoch
		for id := NodeID(1); int(id) <= servers; id++ {
			if s, ok := v.Status(id); ok && !s.Committed.Less(m.target) && m.members().IsMember(id) {
				m.level++
			}
		}
	}
}

// updateOutside removes a server from m.outside if the server is down or active.
func (m *availabilityMeter) updateOutside(servers int, v fault.View) {
	if !m.lateBegun {
		m.lateBegun = true
		for id := range servers {
			m.outside = append(m.outside, NodeID(id+1))
		}
	}
	m.outside = slices.DeleteFunc(m.outside, func(id NodeID) bool {
		s, ok := v.Status(id)
		return !ok || s.Active || !m.members().IsMember(id)
	})
}

// lastThird returns when the last third of the window begins.
func (m *availabilityMeter) lastThird() Time { return m.end - m.length/3 }

// inLastThird reports whether the given time is in the last third of the window.
func (m *availabilityMeter) inLastThird(now Time) bool { return now > m.lastThird() }

func (m *availabilityMeter) observe(now Time, node NodeID, e *protocols.Event) {
	watched := m.begun && !m.ended
	switch {
	case e.Kind == protocols.RoundBegan && e.Epoch > m.round && m.members().IsVoter(node):
		m.round = e.Epoch // a round counts once, even with several candidates
		if watched && m.inLastThird(now) {
			m.lateRounds++
		}
	case e.Kind == protocols.Activated && e.Epoch > m.leaderEpoch:
		m.leader, m.leaderEpoch = node, e.Epoch
		if watched {
			m.changes++
			if m.inLastThird(now) {
				m.lateChanges++
			}
		}
	}
}

func (m *availabilityMeter) onReply(now Time, r *bench.Reply) {
	if p := m.probes; p.owns(r.ID) {
		m.onProbe(now, r, p.dueAt(r.ID))
	}
}

// onProbe records the reply to a probe. due is the time of the write, or -1 if it is unknown.
func (m *availabilityMeter) onProbe(now Time, r *bench.Reply, due Time) {
	if m.ended || r.Outcome != bench.OK {
		return
	}
	if m.begun {
		m.closeGap(now)
		if m.inLastThird(now) {
			m.lateAcks++
		}
	}
	if due >= 0 {
		m.latencies[m.acked%recentWrites] = now - due
		m.acked++
	}
}

// closeGap adds the time since the last acknowledgement to the downtime, if that time is a gap.
func (m *availabilityMeter) closeGap(now Time) {
	if m.acked == 0 && m.firstWait == 0 {
		m.firstWait = now - m.ackedAt // the method report judges this time, when latencies are known
	} else {
		m.down += m.downtime(now - m.ackedAt)
	}
	m.ackedAt = now
}

// downtime returns d if a time of this length without acknowledgements is a gap. Otherwise it returns 0.
func (m *availabilityMeter) downtime(d Time) Time {
	if d > gapIntervals*m.interval && d > min(2*m.usualLatency(), m.patience) {
		return d
	}
	return 0
}

// isOutage reports whether the time since the last acknowledgement shows that the service is down, rather than that writes are
// in flight. Counting every gap would let jitter in one trial turn the mean of its cell into a bound.
func (m *availabilityMeter) isOutage(silence Time) bool {
	if m.interval == 0 || m.downtime(silence) == 0 {
		return false
	}
	lostLeader := m.leader != protocols.None && !m.reachesQuorum(m.leader)
	return lostLeader || silence > max(maxHiccup, 2*m.usualLatency())
}

func (m *availabilityMeter) reachesQuorum(id NodeID) bool {
	return m.faults.State.ReachesQuorum(id, nil)
}

// usualLatency returns the median latency of the recent writes, or 0 if there are none.
func (m *availabilityMeter) usualLatency() Time {
	sorted, n := m.latencies, min(m.acked, recentWrites)
	slices.Sort(sorted[:n])
	return sorted[n/2]
}

// report fills the meter's columns. In a trial without probes it omits the columns that depend on probes.
func (m *availabilityMeter) report(row *Row) {
	if !m.ended {
		m.reportBounds(row)
		lacks(row, states.Unfinished, "outside", "level", "settled")
		return
	}
	if m.faults.IsRolling() { // the sums would be too small
		m.reportBounds(row)
	} else {
		m.reportSums(row)
	}
	row.Outside = results.Number(len(m.outside))
	if m.countLevel {
		row.Level = results.Number(m.level)
	}
	if m.interval == 0 {
		return
	}
	switch isStuck := m.lateAcks == 0 || m.lostQuorum; {
	case m.lateChanges >= livelockThreshold, isStuck && m.lateRounds >= livelockThreshold:
		row.Settled = results.Livelock
	case isStuck:
		row.Settled = results.Deadlock
	case m.endsInOutage: // only a longer window can tell a failover from a deadlock
		lacks(row, states.Unfinished, "settled")
	default:
		row.Settled = results.Stable
	}
}

func (m *availabilityMeter) reportSums(row *Row) {
	row.Terms = results.Number(m.terms)
	row.LeaderChanges = results.Number(m.changes)
	if m.interval == 0 {
		return
	}
	down := m.down + m.downtime(m.firstWait)
	row.DownMS = Milliseconds(down)
	row.Up = 1 - results.Number(down)/results.Number(m.length)
}

// reportBounds records the sums of a trial that has ended too early.
func (m *availabilityMeter) reportBounds(row *Row) {
	atLeast(row, "terms", m.terms)
	atLeast(row, "leader_changes", m.changes)
	if m.interval > 0 {
		atLeast(row, "down_ms", Milliseconds(m.down))
		lacks(row, states.Unfinished, "up")
	}
}

// onFault opens the window.
func (m *availabilityMeter) onFault(now Time, _ *faultReport) { m.begin(now, m.cfg.Servers, m.view) }

// wake opens the window of a trial without faults when the warm-up ends.
func (m *availabilityMeter) wake(now Time) Time {
	if m.begun || m.cfg.HasFaults {
		return 0
	}
	if now < m.from {
		return m.from
	}
	m.begin(now, m.cfg.Servers, m.view)
	return 0
}
