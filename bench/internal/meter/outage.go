package meter

import (
	"cmp"
	"slices"

	"raftzab/internal/results"
)

// An outageMeter measures the time without writes around an election. It begins with the fault, or with the last write that the old
// leader acknowledges after it. It ends with the first acknowledgement of a write that was sent after its beginning.
type outageMeter struct {
	begun, ended bool
	t0           Time  // time of the fault
	from, to     Time  // as of the last call of split
	acks         []ack // of recent writes that were sent after t0, in order
}

// lateEvents is how long a live server may take to report an election. Only then is it known which leader has acknowledged a write.
const lateEvents = Time(2_000_000_000)

// stop discards the measurement.
func (m *outageMeter) stop() { *m = outageMeter{acks: m.acks[:0]} }

func (m *outageMeter) begin(now Time) {
	*m = outageMeter{begun: true, t0: now, from: now, acks: m.acks[:0]}
}

func (m *outageMeter) onWrite(w ack) {
	if !m.begun || m.ended || w.sent < m.t0 { // an earlier write does not show that the service works
		return
	}
	if len(m.acks) == cap(m.acks) {
		recent, _ := slices.BinarySearchFunc(m.acks, w.at-lateEvents, func(x ack, at Time) int { return cmp.Compare(x.at, at) })
		m.acks = slices.Delete(m.acks, 0, max(0, recent-1))
		m.acks = slices.Grow(m.acks, len(m.acks))
	}
	m.acks = append(m.acks, w)
}

// split finds the outage, given the time up to which acknowledgements came from the old leader.
func (m *outageMeter) split(oldUntil Time) {
	m.from = m.t0
	for _, w := range m.acks {
		if w.at <= oldUntil {
			m.from = w.at
		} else if w.sent >= m.from {
			m.ended, m.to = true, w.at
			return
		}
	}
}

// A longestOutage measures the outage after each of several faults, and keeps the longest.
type longestOutage struct {
	begun bool
	open  []Time // times of the faults after which no write has succeeded yet, in order
	most  Time   // the longest outage that has ended
}

func (l *longestOutage) reset() { *l = longestOutage{open: l.open[:0]} }

func (l *longestOutage) begin(now Time) { l.begun, l.open = true, append(l.open, now) }

// onWrite records the acknowledgement of a write that was due at the given time.
func (l *longestOutage) onWrite(now, due Time) {
	if ended, _ := slices.BinarySearch(l.open, due+1); ended > 0 {
		l.most = max(l.most, now-l.open[0])
		l.open = slices.Delete(l.open, 0, ended)
	}
}

// longest returns the longest outage. It returns None if there was no fault, or if that outage has not ended.
func (l *longestOutage) longest(now Time) results.Number {
	if l.most == 0 || len(l.open) > 0 && now-l.open[0] > l.most {
		return results.None
	}
	return Milliseconds(l.most)
}

// least returns how long the longest outage is so far.
func (l *longestOutage) least(now Time) Time {
	if len(l.open) == 0 {
		return l.most
	}
	return max(l.most, now-l.open[0])
}

// report fills the column outage_ms of a trial whose leader has stayed.
func (l *longestOutage) report(row *Row, now Time) {
	row.OutageMS = l.longest(now)
	if len(l.open) > 0 {
		atLeast(row, "outage_ms", Milliseconds(l.least(now)))
	}
}
