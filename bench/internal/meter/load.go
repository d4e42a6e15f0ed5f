package meter

import (
	"math"
	"time"

	"raftzab/bench"
	"raftzab/bench/check"
	"raftzab/bench/workload"
	"raftzab/internal/column/latency"
	"raftzab/internal/column/states"
	"raftzab/internal/kv"
	"raftzab/internal/metric"
	"raftzab/internal/results"
	"raftzab/protocols"
)

// A LoadConfig describes the clients of a workload.
type LoadConfig struct {
	Clients  int
	Mode     protocols.ReadMode
	ModeName string
	Timeout  Time     // of a request
	Window   Time     // length of one window; 0 disables the time series
	Regions  []string // of the servers, or nil
	Lags     bool     // whether to measure when the servers apply each write

	WindowLatencies bool // whether the time series has latencies
	WindowColumns   bool // whether it has staleness, terms and the counts of due requests
	WindowVersions  bool // whether it also has k_max
	WindowServers   bool // whether it also has the reads of each server, the leader and the targets of faults
	FromFault       bool // whether the measured period begins with the first fault

	// These fields are passed to a check.Staleness.
	Strict      check.Modes
	Sparse      bool
	OldestStart func() Time
	CanBeRead   func(key uint32, first, last uint64) bool
}

// Load measures the operations of a workload, from the end of the warm-up or from the first fault. It is a workload.Recorder.
type Load struct {
	baseMeter
	cfg         *LoadConfig
	trial       *Config
	stale       *check.Staleness
	staleTime   *staleTimeMeter   // nil unless the scenario asks for its column
	ownWrite    *ownWriteMeter    // nil unless the scenario asks for its column
	regions     *regionMeter      // nil if the servers have no regions
	visible     *check.Visibility // nil if the servers do not report applied entries
	faultAt     Time              // time of the first fault; never until it is known
	to          Time              // end of the measured period; 0 until it is known
	byKind      [2]operationStats
	latencies   [2]latency.Histogram
	readsByRole [protocols.Observer + 1]operationStats // reads, indexed by the role of the answering server
	acked       int                                    // number of successful operations in the measured period
	ackedWrites int                                    // the writes among them
	ofWrites    messageTally                           // see OnWriteMessage
	windows     []window                               // the time series, which starts at the end of the warm-up
	terms       []uint64                               // the highest term at its start, and at the end of each window
	counts      [][]float64                            // the sums of the counters at the same times
	leaders     []NodeID                               // the leader at the same times, if the time series has servers
	ended       [2]int                                 // numbers of finished reads and writes in the whole trial
	lastEnd     [2]Time                                // when the last read and the last write finished
	overlaps    int                                    // operations during which one of the other kind finished
	resume      resumeMeter
	behind      staleServerMeter
	unread      unreadMeter
	stalest     stalestRead
	disruption  disruptionMeter
}

// These constants index the arrays that have one element per kind of operation.
const (
	reading = iota
	writing
)

// configure creates the parts that all trials of a cell share.
func (m *Load) configure(c *Config) {
	w := c.Load
	*m = Load{cfg: w, stale: check.NewStaleness()}
	m.resume = resumeMeter{timeout: w.Timeout, clients: make([]resumingClient, w.Clients)}
	m.stale.Strict = w.Strict
	m.stale.Sparse = w.Sparse
	m.stale.OldestStart = w.OldestStart
	m.stale.CanBeRead = w.CanBeRead
	if w.Lags {
		m.visible = check.NewVisibility(c.Voters, c.Servers-c.Voters)
	}
	if c.hasColumn("stale_time_ms") {
		m.staleTime = &staleTimeMeter{keys: map[uint32]keyUse{}, ledUntil: map[NodeID]Time{}, sparse: w.Sparse}
	}
	if c.hasColumn("own_write_missed") {
		m.ownWrite = &ownWriteMeter{oldestStart: w.OldestStart, writes: map[clientKey]ownWrites{}}
	}
	if w.Regions != nil {
		m.regions = newRegionMeter(w.Regions)
		m.stale.Group = func(id NodeID) *check.Reads { return &m.regions.of[id].staleness }
	}
}

func (m *Load) reset(c *Config) bool {
	if c.Load != nil && m.cfg != c.Load {
		m.configure(c)
	}
	m.trial = c
	if c.Load == nil {
		return false
	}
	m.faultAt = never
	m.to, m.acked, m.ackedWrites = 0, 0, 0
	m.ofWrites = m.ofWrites[:0]
	m.windows = m.windows[:0]
	m.terms, m.counts = m.terms[:0], m.counts[:0]
	m.leaders = m.leaders[:0]
	m.ended = [2]int{}
	m.lastEnd = [2]Time{}
	m.overlaps, m.stalest = 0, stalestRead{}
	m.resume.begin(0)
	for _, list := range [][]operationStats{m.byKind[:], m.readsByRole[:]} {
		for i := range list {
			list[i].reset()
		}
	}
	m.latencies[reading].Reset()
	m.latencies[writing].Reset()
	m.stale.Reset()
	m.staleTime.reset()
	m.behind.reset(c)
	m.disruption = disruptionMeter{timeout: c.Timeout}
	m.unread.reset(c)
	m.ownWrite.reset()
	m.regions.reset()
	if m.visible != nil {
		m.visible.Reset()
	}
	return true
}

func (m *Load) listen() protocols.EventSet {
	if m.visible == nil {
		return 0
	}
	return m.visible.Listen()
}

func (m *Load) observe(now Time, node NodeID, e *protocols.Event) {
	if m.visible != nil {
		m.visible.Observe(now, node, *e)
	}
}

const never = Time(math.MaxInt64)

// start returns the beginning of the measured period.
func (m *Load) start() Time {
	if m.cfg.FromFault {
		return m.faultAt
	}
	return m.from
}

// EndAt sets the end of the measured period.
func (m *Load) EndAt(at Time) { m.to = at }

// Violation describes a read that violated the guarantee of its read mode. It returns "" if no read did so.
func (m *Load) Violation() string {
	if m.stale == nil || m.stale.Violation() == nil {
		return ""
	}
	return m.stale.Violation().Error()
}

// Record counts a finished operation.
func (m *Load) Record(o *workload.Operation) {
	isMeasured, ok := o.Due >= m.start(), o.Outcome == bench.OK
	m.staleTime.recordRole(o)
	m.disruption.record(o)
	if o.Op == kv.Put || isMeasured { // a later read can miss an earlier write
		m.stale.Record(o)
		if o.Op == kv.Get && ok {
			m.onRead(o, m.stale.LastRead())
		}
		if m.ownWrite != nil {
			m.ownWrite.record(o)
		}
	}
	if m.staleTime != nil && isMeasured {
		m.staleTime.record(o)
	}
	if m.visible != nil && isMeasured {
		m.visible.Record(o)
	}
	if m.resume.t0 > 0 {
		m.resume.record(o)
	}
	if m.to == 0 || o.End < m.to {
		m.countEnd(o)
	}
	kind := writing
	if o.Op == kv.Get {
		kind = reading
	}
	m.ended[kind]++
	m.lastEnd[kind] = o.End
	if o.Start < m.lastEnd[1-kind] {
		m.overlaps++
	}
	if m.cfg.WindowLatencies || m.cfg.WindowColumns {
		m.countDue(o, kind)
	}
	if !isMeasured {
		return
	}
	m.byKind[kind].add(o)
	if ok {
		m.latencies[kind].Add(time.Duration(o.End - o.Due))
	}
	if kind == reading {
		m.readsByRole[o.Role].add(o)
		m.regions.add(o)
		m.unread.record(o, m.cluster)
	}
}

// countEnd counts an operation for the throughput and the time series, which go by its end.
func (m *Load) countEnd(o *workload.Operation) {
	ok := o.Outcome == bench.OK
	if ok && o.End >= m.start() {
		m.acked++
		if o.Op != kv.Get {
			m.ackedWrites++
		}
	}
	switch w := m.windowAt(o.End); {
	case w == nil:
	case !ok:
		w.failed++
	case o.Op == kv.Get:
		w.reads++
		if m.cfg.WindowServers {
			w.server(o.Node).Ended++
		}
	default:
		w.writes++
	}
}

// A messageCounter is a system that counts the messages between its nodes. Caused returns how many of the
// messages were caused by reads, and how many by writes.
type messageCounter interface {
	Caused() (reads, writes uint64)
}

// onFault records a fault in the time series.
func (m *Load) onFault(now Time, f *faultReport) {
	m.faultAt = min(m.faultAt, now)
	m.unread.onFault(f, m.cluster)
	m.disruption.onFault(now)
	if w := m.windowAt(now); w != nil {
		w.faults = append(w.faults, f.Kind)
		if m.cfg.WindowServers {
			w.addTargets(&f.Fault)
		}
	}
}

// report fills the meter's columns at the end of a trial.
func (m *Load) report(row *Row) {
	if m.visible != nil {
		m.visible.End(m.now)
	}
	m.to = min(m.to, m.now) // after a late fault, the limit can end the period
	if m.to <= m.start() {
		return
	}
	w := &m.byKind[writing]
	row.Writes, row.WritesFailed = results.Number(w.answered()), results.Number(w.failed())
	row.CommitP50 = w.report(row, "commit_p50_ms", 0.5)
	row.CommitP99 = w.report(row, "commit_p99_ms", 0.99)
	m.reportPaths(row)
	m.reportWriteTraffic(row)
	m.reportWire(row)
	m.resume.report(row, m.to)
	row.Throughput = results.Number(float64(m.acked) / (float64(m.to-m.start()) / 1e9))
	var all check.Reads
	for role := range protocols.Observer + 1 {
		all.Add(m.stale.Reads(role, m.cfg.Mode))
	}
	reportReads(row, &m.byKind[reading], &all)
	m.reportStaleTimes(row)
	m.unread.report(row)
	m.ownWrite.report(row)
	if m.visible != nil {
		m.reportFollowerLags(row)
	}
}

// reportFollowerLags fills the columns on how soon followers apply a write. A write that was still waiting at the end
// takes longer than all that were applied.
func (m *Load) reportFollowerLags(row *Row) {
	lags := m.followerLags()
	if seen, waiting := lags.Count(); seen+waiting == 0 {
		return
	}
	curve := lags.Curve()
	var last metric.Point
	if len(curve) > 0 {
		last = curve[len(curve)-1]
	}
	least := append(curve, metric.Point{At: last.At, Share: 1})
	if last.Share < 1 {
		waited := lags.LeastCurve()
		if staysBehind := waited.Quantile(1) > float64(Milliseconds(m.behind.usualAge)); staysBehind {
			least = waited
		}
	}
	quantile := func(column string, p float64) results.Number {
		if last.Share < p {
			atLeast(row, column, results.Number(max(last.At, least.Quantile(p))))
		}
		return results.Number(curve.Quantile(p))
	}
	row.LagP5 = quantile("apply_lag_p5_ms", 0.05)
	row.LagP50 = quantile("apply_lag_p50_ms", 0.5)
	row.LagP95 = quantile("apply_lag_p95_ms", 0.95)
	row.LagMost = quantile("apply_lag_max_ms", 1)
	row.LagMean = meanOf(curve)
	if last.Share < 1 {
		atLeast(row, "apply_lag_mean_ms", meanOf(least))
	}
}

// followerLags includes the candidates, because a follower that is cut off campaigns and may still answer reads.
func (m *Load) followerLags() *check.Lags {
	followers, candidates := m.visible.Lags(protocols.Follower), m.visible.Lags(protocols.Candidate)
	if seen, waiting := candidates.Count(); seen+waiting == 0 {
		return followers
	}
	both := new(check.Lags)
	both.Add(followers)
	both.Add(candidates)
	return both
}

// reportReads fills the columns on the number, latency and staleness of reads.
func reportReads(row *Row, r *operationStats, all *check.Reads) {
	row.Reads, row.ReadsFailed = results.Number(r.answered()), results.Number(r.failed())
	row.ReadP50 = r.report(row, "read_p50_ms", 0.5)
	row.ReadP99 = r.report(row, "read_p99_ms", 0.99)
	row.Stale, row.VersionsMost, row.TimeP99, row.TimeMost = results.None, results.None, results.None, results.None
	if n := results.Number(all.Completed); n > 0 {
		row.Stale, row.VersionsMost, row.TimeMost = results.Number(all.Stale)/n, results.Number(all.MostBehind), Milliseconds(all.MostLate)
	}
	if all.Completed >= minForP99 {
		row.TimeP99 = results.Number(all.Late(0.99))
	} else if all.Completed > 0 {
		lacks(row, states.FewRequests, "t_p99_ms")
		atLeast(row, "t_p99_ms", results.Number(all.Late(0.95)))
	}
}

// reportPaths fills the mean number of hops and of messages per read and per write.
func (m *Load) reportPaths(row *Row) {
	s, ok := m.view.(messageCounter)
	if !ok || m.trial.ProbeInterval > 0 { // the counts would include the messages that probes cause
		return
	}
	var caused [2]uint64
	caused[reading], caused[writing] = s.Caused()
	for kind, to := range [2][2]*results.Number{reading: {&row.ReadHops, &row.ReadMessages}, writing: {&row.WriteHops, &row.WriteMessages}} {
		if x := &m.byKind[kind]; x.counted > 0 {
			*to[0] = results.Number(float64(x.hops) / float64(x.counted))
			*to[1] = results.Number(float64(caused[kind]) / float64(m.ended[kind]))
		}
	}
	if m.sharesMessages() {
		row.ReadMessages = results.None
		row.WriteMessages = results.None
		lacks(row, states.SharedMessages, "read_messages", "write_messages")
	}
}

// sharesMessages reports whether reads have needed messages while writes were under way. A message can then serve both, or
// answer a read because a write has committed. A few such operations do not change the means.
func (m *Load) sharesMessages() bool {
	if m.cfg.Mode == protocols.ReadLocal || m.cfg.Mode == protocols.ReadLeader {
		return false
	}
	const localHops = 2 // the request and its answer
	reads := &m.byKind[reading]
	return reads.hops > localHops*reads.counted && 100*m.overlaps > min(m.ended[reading], m.ended[writing])
}
