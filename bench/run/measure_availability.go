package run

import (
	"slices"

	"raftzab/bench"
	"raftzab/protocols"
	"raftzab/results"
)

// An availabilityMeter observes the service during a window of fixed length, from the first fault on. It
// counts terms and leaders and measures the downtime. It also decides whether the cluster is stable at the
// end. A failoverMeter, in contrast, stops at the first new leader.
type availabilityMeter struct {
	length      Time // length of the window; 0 disables the meter
	interval    Time // time between two writes of a probe; 0 without probes
	begun       bool
	ended       bool
	t0, end     Time
	epoch       uint64            // highest epoch of any server at t0
	terms       uint64            // increase of the highest epoch during the window
	leaderEpoch uint64            // highest epoch that has had an active leader
	changes     int               // number of new active leaders
	ackedAt     Time              // time of the last acknowledged write, or t0
	down        Time              // downtime: the sum of all gaps
	countLevel  bool              // the scenario asks for the column level
	targetKnown bool              // target has been set
	target      protocols.EntryID // newest committed entry at catchUpTime before the end; may be zero
	level       int               // number of servers that have committed target at the end
	round       uint64            // highest election round that any server has begun

	// These fields cover the last third of the window.
	lateChanges, lateAcks, lateRounds int
	lateBegun                         bool     // the last third has begun
	outside                           []NodeID // servers that ran all the time but never served
}

// A gap is a time without acknowledgements that is longer than gapIntervals probe intervals. A working server
// answers its probe once per interval. The first answer from another server comes at most one interval later.
const gapIntervals = 2

// catchUpTime is the time that a committed entry has to reach every server.
const catchUpTime = Time(1_000_000_000)

// livelockThreshold is the number of new leaders in the last third that indicates a livelock. The same number
// of election rounds does too, if no write succeeds. A single one may be a passing accident.
const livelockThreshold = 2

func (m *availabilityMeter) reset(s *Settings) {
	*m = availabilityMeter{length: s.Observe.Time(), interval: s.Probe.Interval.Time(), countLevel: slices.Contains(s.Columns, "level"), outside: m.outside[:0]}
}

// begin opens the window, unless it has begun already. The handler calls it just before a fault.
func (m *availabilityMeter) begin(now Time, servers int, v bench.System) {
	if m.length == 0 || m.begun {
		return
	}
	m.begun, m.t0, m.end, m.ackedAt = true, now, now+m.length, now
	m.epoch = maxEpoch(servers, v)
}

// maxEpoch returns the highest epoch of any server that answers.
func maxEpoch(servers int, v bench.System) (epoch uint64) {
	for id := NodeID(1); int(id) <= servers; id++ {
		if s, ok := v.Status(id); ok {
			epoch = max(epoch, s.Epoch)
		}
	}
	return epoch
}

// nextStop returns the earliest of t, the start of the last third and the end of the window. It ignores the
// points that poll has handled.
func (m *availabilityMeter) nextStop(t Time) Time {
	switch {
	case !m.begun || m.ended:
		return t
	case !m.lateBegun:
		return min(t, m.lastThird())
	}
	return min(t, m.end)
}

// poll samples the servers' status, and closes the window when its time is over.
func (m *availabilityMeter) poll(now Time, servers int, v bench.System) {
	if m.countLevel && m.begun && !m.targetKnown && now >= m.end-catchUpTime {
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
		m.closeGap(m.end)
		m.terms = max(maxEpoch(servers, v), m.epoch) - m.epoch
		for id := NodeID(1); int(id) <= servers; id++ {
			if s, ok := v.Status(id); ok && !s.Committed.Less(m.target) {
				m.level++
			}
		}
	}
}

// updateOutside removes from m.outside the servers that are down or serve.
func (m *availabilityMeter) updateOutside(servers int, v bench.System) {
	if !m.lateBegun {
		m.lateBegun = true
		for id := range servers {
			m.outside = append(m.outside, NodeID(id+1))
		}
	}
	m.outside = slices.DeleteFunc(m.outside, func(id NodeID) bool {
		s, ok := v.Status(id)
		return !ok || s.Active
	})
}

// lastThird returns when the last third of the window begins.
func (m *availabilityMeter) lastThird() Time { return m.end - m.length/3 }

// late reports whether now is in the last third of the window.
func (m *availabilityMeter) late(now Time) bool { return now > m.lastThird() }

func (m *availabilityMeter) observe(now Time, e *protocols.Event) {
	watched := m.begun && !m.ended
	switch {
	case e.Kind == protocols.RoundBegan && e.Epoch > m.round: // count a round once, even with several candidates
		m.round = e.Epoch
		if watched && m.late(now) {
			m.lateRounds++
		}
	case e.Kind == protocols.Activated && e.Epoch > m.leaderEpoch:
		m.leaderEpoch = e.Epoch
		if watched {
			m.changes++
			if m.late(now) {
				m.lateChanges++
			}
		}
	}
}

func (m *availabilityMeter) reply(now Time, r *bench.Reply) {
	if m.begun && !m.ended && r.Outcome == bench.OK {
		m.closeGap(now)
		if m.late(now) {
			m.lateAcks++
		}
	}
}

// closeGap adds the time since the last acknowledgement to the downtime, if that time is a gap.
func (m *availabilityMeter) closeGap(now Time) {
	if d := now - m.ackedAt; d > gapIntervals*m.interval {
		m.down += d
	}
	m.ackedAt = now
}

// report fills the meter's columns. Without probes it omits the columns that need them.
func (m *availabilityMeter) report(row *results.Trial) {
	if !m.ended {
		return
	}
	row.Terms, row.LeaderChanges, row.Outside = results.Number(m.terms), results.Number(m.changes), results.Number(len(m.outside))
	if m.countLevel {
		row.Level = results.Number(m.level)
	}
	if m.interval == 0 {
		return
	}
	row.DownMS, row.Up = milliseconds(m.down), 1-results.Number(m.down)/results.Number(m.length)
	switch {
	case m.lateChanges >= livelockThreshold, m.lateAcks == 0 && m.lateRounds >= livelockThreshold:
		row.Settled = results.Livelock
	case m.lateAcks == 0:
		row.Settled = results.Deadlock
	default:
		row.Settled = results.Stable
	}
}

// beginObserving opens the availability window. The workload ends when the window does.
func (h *trialHandler) beginObserving(now Time) {
	h.availability.begin(now, h.cell.Settings.members(), h.sys)
	if h.availability.begun && h.load != nil {
		h.load.end(h.availability.end)
	}
}

// observeAfterWarmup opens the availability window at the end of the warm-up, in a trial without faults. It
// returns when to call it again, or 0.
func (h *trialHandler) observeAfterWarmup(now Time) Time {
	s := &h.cell.Settings
	if len(s.Faults) > 0 || h.availability.begun {
		return 0
	}
	at := h.base + s.Warmup.Time()
	if now >= at {
		h.beginObserving(now)
		return 0
	}
	return at
}
