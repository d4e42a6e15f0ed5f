package meter

import (
	"raftzab/bench"
	"raftzab/bench/check"
	"raftzab/bench/workload"
	"raftzab/internal/kv"
	"raftzab/internal/results"
)

// A disruptionMeter measures the stale reads from the first fault until the recovery. A healthy follower serves stale reads too,
// so a count over the whole trial would grow with the healthy time around the fault.
//
// The recovery is the last sign of a fault that clients can see: the first write that succeeds after the last fault or repair, a
// failed request, or a read that is older than a timeout. A read counts if it has missed a write from before the recovery, so
// the catch-up of a server belongs to the fault.
type disruptionMeter struct {
	timeout Time // 0 if it is unknown

	lastFault   Time // 0 before the first fault
	hasServed   bool // whether a write has succeeded that was sent after lastFault
	recoveredAt Time // the last sign so far

	counted staleReads // these have missed a write from before recoveredAt
	later   staleReads // the others, which count only if another sign follows
}

type staleReads struct {
	count  int
	oldest Time
}

func (s *staleReads) add(o staleReads) { *s = staleReads{s.count + o.count, max(s.oldest, o.oldest)} }

func (m *disruptionMeter) onFault(now Time) {
	m.lastFault, m.hasServed = now, false
	m.extendTo(now)
}

func (m *disruptionMeter) extendTo(now Time) {
	m.recoveredAt = max(m.recoveredAt, now)
	m.counted.add(m.later)
	m.later = staleReads{}
}

// record receives each finished operation.
func (m *disruptionMeter) record(o *workload.Operation) {
	switch {
	case m.lastFault == 0:
	case o.Outcome != bench.OK:
		m.extendTo(o.End)
	case o.Op == kv.Put && !m.hasServed && o.Start >= m.lastFault:
		m.hasServed = true
		m.extendTo(o.End)
	}
}

// onRead receives each answered read.
func (m *disruptionMeter) onRead(o *workload.Operation, lag check.ReadLag) {
	if m.lastFault == 0 || lag.Versions == 0 {
		return
	}
	if m.timeout > 0 && lag.Age > m.timeout {
		m.extendTo(o.End)
	}
	if read := (staleReads{1, lag.Age}); o.Start-lag.Age <= m.recoveredAt {
		m.counted.add(read)
	} else {
		m.later.add(read)
	}
}

// report fills the meter's columns. They are lower bounds if the disruption outlasts the trial.
func (m *disruptionMeter) report(row *Row, isOver bool) {
	row.StaleReads, row.OldestRead = results.Number(m.counted.count), Milliseconds(m.counted.oldest)
	if !isOver {
		atLeast(row, "stale_reads", row.StaleReads)
		atLeast(row, "oldest_read_ms", row.OldestRead)
	}
}
