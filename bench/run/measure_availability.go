package run

import (
	"slices"

	"raftzab/bench"
	"raftzab/protocols"
	"raftzab/results"
)

// A window watches a service for a stated time from the first fault on, whatever
// comes of it, where an election is watched only until it has a winner. It asks
// how many terms and leaders there were, how long nobody was served, and whether
// things have settled when it ends.
type availabilityMeter struct {
	length      Time // 0: none is asked for
	interval    Time // between two writes of a client; 0: nobody writes
	begun       bool
	ended       bool
	t0, end     Time
	epoch       uint64            // the greatest that any server had at t0
	terms       uint64            // so many more at the end
	leaderEpoch uint64            // the greatest epoch whose leader has been active
	changes     int               // new active leaders
	ackedAt     Time              // when a write was last acknowledged, or t0
	down        Time              // the sum of all gaps
	countLevel  bool              // level is
	targetKnown bool              // mark is known:
	target      protocols.EntryID // the farthest that was known to be committed, shortly before the end; zero: nothing
	level       int               // servers that know so much at the end
	round       uint64            // the greatest that a server has begun

	// Of the last third.
	lateChanges, lateAcks, lateRounds int
	lateBegun                         bool     // it has begun
	outside                           []NodeID // servers that have run since then, and have not served
}

// A gap is a time without acknowledgements that is longer than two intervals: a
// client whose server serves it is answered once in an interval, and its first
// answer from another server comes an interval later at most.
const gapIntervals = 2

// spread is how long what is committed has to reach every server.
const catchUpTime = Time(1_000_000_000)

// restless is how many new leaders, or rounds of voting that serve nobody, in the
// last third of a window say that things do not settle. One may be an accident
// that is over.
const livelockThreshold = 2

func (m *availabilityMeter) reset(s *Settings) {
	*m = availabilityMeter{length: s.Observe.Time(), interval: s.Probe.Interval.Time(), countLevel: slices.Contains(s.Columns, "level"), outside: m.outside[:0]}
}

// begin marks the first fault, which is about to strike.
func (m *availabilityMeter) begin(now Time, servers int, v bench.System) {
	if m.length == 0 || m.begun {
		return
	}
	m.begun, m.t0, m.end, m.ackedAt = true, now, now+m.length, now
	m.epoch = maxEpoch(servers, v)
}

// greatest is the greatest epoch that a server which answers is in.
func maxEpoch(servers int, v bench.System) (epoch uint64) {
	for id := NodeID(1); int(id) <= servers; id++ {
		if s, ok := v.Status(id); ok {
			epoch = max(epoch, s.Epoch)
		}
	}
	return epoch
}

// until is when the last third begins or the window ends, if that is before t.
func (m *availabilityMeter) nextStop(t Time) Time {
	switch {
	case !m.begun || m.ended:
		return t
	case !m.lateBegun:
		return min(t, m.lastThird())
	}
	return min(t, m.end)
}

// look ends the window if it is time.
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

// lookOutside keeps those servers in outside that still run and do not serve.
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

// lastThird is when that begins.
func (m *availabilityMeter) lastThird() Time { return m.end - m.length/3 }

// late reports whether now is in the last third.
func (m *availabilityMeter) late(now Time) bool { return now > m.lastThird() }

func (m *availabilityMeter) observe(now Time, e *protocols.Event) {
	watched := m.begun && !m.ended
	switch {
	case e.Kind == protocols.RoundBegan && e.Epoch > m.round: // several servers may stand in one
		if m.round = e.Epoch; watched && m.late(now) {
			m.lateRounds++
		}
	case e.Kind == protocols.Activated && e.Epoch > m.leaderEpoch:
		if m.leaderEpoch = e.Epoch; watched {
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

// pass takes in that nothing was acknowledged from the last time up to now.
func (m *availabilityMeter) closeGap(now Time) {
	if d := now - m.ackedAt; d > gapIntervals*m.interval {
		m.down += d
	}
	m.ackedAt = now
}

// report fills the row. What clients would tell is left out where there are none.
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

// watch begins the time that the service is watched for.
func (h *trialHandler) beginObserving(now Time) {
	if h.availability.begin(now, h.cell.Settings.members(), h.sys); h.availability.begun && h.load != nil {
		h.load.end(h.availability.end)
	}
}

// calm begins that time where nothing goes wrong, when the warm-up is over, and
// says when to be called for it.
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
