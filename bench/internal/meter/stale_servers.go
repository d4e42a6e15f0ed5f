package meter

import (
	"raftzab/bench/check"
	"raftzab/bench/workload"
	"raftzab/internal/column/states"
	"raftzab/internal/episode"
	"raftzab/internal/settings"
	"raftzab/protocols"
)

// A staleServerMeter finds the servers whose reads still become older when the measured period ends. The age of such reads
// depends on the length of the trial, so it is only a lower bound. The meter uses only the replies to clients.
type staleServerMeter struct {
	observe  Time
	usualAge Time // reads up to this age also occur at a healthy server
	sawOld   bool // whether a read was older
	servers  []readServer
}

// A readServer describes the reads that one server has answered.
type readServer struct {
	reads    int
	lastRead Time
	role     protocols.Role // at the last read
	gap      staleGap       // zero unless the server is behind

	// These ages are from before the second half of observe.
	closedAge Time // greatest age in a gap that has closed
	steadyAge Time // greatest age that was usual, or that two closed gaps have reached
}

// A staleGap lasts from an unusually old read until a read shows that the server has caught up.
type staleGap struct {
	key      uint32        // of the latest write that an old read has missed
	missed   check.ReadLag // of that read
	age      Time          // of the stalest read
	earlyAge Time          // the same, before the second half of observe
}

func (m *staleServerMeter) reset(c *Config) {
	*m = staleServerMeter{observe: c.Observe, usualAge: settings.UsualStaleness(c.Observe, c.Timeout), servers: m.servers[:0]}
}

// record counts an answered read. The end of the measured period is 0 until it is known.
func (m *staleServerMeter) record(o *workload.Operation, lag check.ReadLag, end Time) {
	for int(o.Node) >= len(m.servers) {
		m.servers = append(m.servers, readServer{})
	}
	s := &m.servers[o.Node]
	s.reads++
	s.lastRead = o.End
	s.role = o.Role
	g := &s.gap
	isEarly := end == 0 || o.Start < end-m.observe/2
	if lag.Age <= m.usualAge {
		if isEarly {
			s.steadyAge = max(s.steadyAge, lag.Age)
		}
		if g.age > 0 && g.isClosedBy(o, lag) {
			s.closeGap()
		}
		return
	}
	m.sawOld = true
	if lag.NewestAt > g.missed.NewestAt {
		g.key = o.Key
		g.missed = lag
	}
	g.age = max(g.age, lag.Age)
	if isEarly {
		g.earlyAge = g.age
	}
}

func (s *readServer) closeGap() {
	s.steadyAge = max(s.steadyAge, min(s.closedAge, s.gap.earlyAge))
	s.closedAge = max(s.closedAge, s.gap.earlyAge)
	s.gap = staleGap{}
}

// ageGrows reports whether the reads have become older in the second half of observe. A steady lag can open and close
// gaps all the time, so a new gap alone shows no growth.
func (s *readServer) ageGrows() bool {
	return s.gap.age > max(s.gap.earlyAge+s.gap.earlyAge/10, s.steadyAge+s.steadyAge/2)
}

// isClosedBy reports whether a read has returned the missed write, or a later one.
func (g *staleGap) isClosedBy(o *workload.Operation, lag check.ReadLag) bool {
	if o.Key == g.key {
		return o.Version >= g.missed.Newest
	}
	return lag.Versions == 0 && lag.NewestAt >= g.missed.NewestAt
}

// fallingBehind reports whether a server still answers with older and older values at the end of the period, and
// whether such a server has another role than leader.
func (m *staleServerMeter) fallingBehind(from, to Time) (server, follower bool) {
	for _, s := range m.servers {
		if !s.ageGrows() {
			continue
		}
		betweenReads := (to - from) / Time(s.reads)
		if stillAnswers := to-s.lastRead <= max(m.observe/20, 5*betweenReads); stillAnswers {
			server = true
			follower = follower || s.role != protocols.Leader
		}
	}
	return server, follower
}

// A stalestRead is the read of t_max_ms. Its period lasts from the acknowledgement of the first write that it missed.
type stalestRead struct {
	episode.Interval
	episode.Read
}

// onRead receives each answered read of the measured period.
func (m *Load) onRead(o *workload.Operation, lag check.ReadLag) {
	if lag.Age > m.stalest.Length() {
		m.stalest = stalestRead{episode.Interval{From: o.Start - lag.Age, To: o.Start},
			episode.Read{Server: o.Node, Role: o.Role, Key: o.Key, Missed: lag.Versions, Applied: o.At}}
	}
	m.behind.record(o, lag, m.to)
	m.disruption.onRead(o, lag)
	m.staleTime.recordMissed(o, lag.Versions)
}

// reportStaleTimes fills the stale time, and marks the columns that were still growing as lower bounds.
func (m *Load) reportStaleTimes(row *Row) {
	server, follower := m.behind.fallingBehind(m.start(), m.to)
	if m.faultAt != never && m.trial.hasColumn("stale_reads", "oldest_read_ms") {
		m.disruption.report(row, !server && m.faults.Next() == 0 && !m.faults.IsRolling())
	}
	isDisrupted := follower || (m.behind.sawOld && m.trial.HasFaults)
	row.StaleTime = m.staleTime.mean(m.to-m.start(), isDisrupted)
	if m.staleTime.hasFewReads() {
		lacks(row, states.FewReads, "stale_time_ms")
	}
	if follower && row.StaleTime >= 0 {
		atLeast(row, "stale_time_ms", row.StaleTime)
	}
	if !server {
		return
	}
	atLeast(row, "k_max", row.VersionsMost)
	atLeast(row, "t_max_ms", row.TimeMost)
	if row.TimeP99 > 0 {
		atLeast(row, "t_p99_ms", row.TimeP99)
	}
}
