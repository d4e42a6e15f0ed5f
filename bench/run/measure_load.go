package run

import (
	"math"
	"strings"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"raftzab/bench"
	"raftzab/bench/check"
	"raftzab/bench/fault"
	"raftzab/bench/kv"
	"raftzab/bench/metric"
	"raftzab/bench/workload"
	"raftzab/internal/trial/latency"
	"raftzab/protocols"
	"raftzab/results"
)

// A loadMeter owns the clients of a scenario's workload and measures their operations.
type loadMeter struct {
	baseMeter
	clients      *workload.Population
	system       bench.System
	stale        *check.Staleness
	staleTime    *staleTimeMeter   // nil unless the scenario asks for its column
	regions      *regionMeter      // nil if the servers have no regions
	visible      *check.Visibility // nil if the servers do not report applied entries
	from         Time              // start of the measured period: the end of the warm-up
	clientsStart Time              // the clients begin a little earlier
	to           Time              // end of the measured period; 0 until it is known
	byKind       [2]operationStats
	latencies    [2]latency.Histogram
	readsByRole  [protocols.Observer + 1]operationStats // reads, indexed by the role of the answering server
	acked        int                                    // number of successful operations in the measured period
	width        Time                                   // length of one window; 0 disables the time series
	windows      []windowCounts                         // the time series, which starts with the measured period
	ended        [2]int                                 // numbers of finished reads and writes in the whole trial
	t0           Time                                   // time of the first fault that hit the leader, or 0

	// The field resumed holds a time for each client. It is the end of the client's first successful
	// operation that began after t0.
	resumed []Time
}

// These constants index the arrays that have one element per kind of operation.
const (
	reading = iota
	writing
)

// windowCounts holds the finished operations and the injected faults of one window of the time series.
type windowCounts struct {
	reads, writes, failed int
	faults                []fault.Kind
}

// operationStats holds the failure counts and the latencies of one group of operations.
type operationStats struct {
	refused, unknown int

	// The field counted is the number of answered operations that have a hop count. The field hops is the sum
	// of their hop counts.
	hops, counted int

	latency *hdrhistogram.Histogram // in ns, with three significant digits
}

// A clientAPI adapts a trialHandler to the interface that workload clients use.
type clientAPI struct{ *trialHandler }

func (s clientAPI) Submit(now Time, to NodeID, r bench.Request)     { s.submit(now, to, r) }
func (s clientAPI) Disconnect(session uint32, node NodeID)          { s.sys.Disconnect(session, node) }
func (s clientAPI) Status(id NodeID) (st protocols.Status, ok bool) { return s.sys.Status(id) }

// newLoadMeter returns a meter with the clients of the cell's workload, or nil if there is no workload.
func newLoadMeter(h *trialHandler) *loadMeter {
	s := &h.cell.Settings
	if s.Workload.Clients == 0 {
		return nil
	}
	m := &loadMeter{width: s.Workload.Window.Time(), stale: check.NewStaleness()}
	m.stale.Strict = h.cell.strictReads()
	m.stale.Sparse = h.cell.facts().SparseVersions
	if h.cell.Mode == Live { // the safetyMeter checks live reads
		m.stale.Strict = check.ModesOf()
	}
	if h.checks != nil && h.cell.System != "hashicorp" { // the lag is measured only in bench/sim
		if !s.ChangesMembers() && s.Cluster.Spare == 0 {
			m.visible = check.NewVisibility(s.Cluster.Voters, s.Cluster.Observers)
		}
		m.stale.CanBeRead = h.checks.CanBeRead
	}
	if s.hasColumn("stale_time_ms") {
		m.staleTime = &staleTimeMeter{keys: map[uint32]keyUse{}, sparse: m.stale.Sparse}
	}
	m.resumed = make([]Time, s.Workload.Clients)
	m.system = h.sys
	population := s.workloadConfig(h.failover.protocol)
	population.Forwards = h.cell.facts().Forwards || s.Raft.Forward && h.cell.System == "etcd"
	if max(population.Attach, *population.Writers) >= workload.Nearest {
		population.RoundTrips = &workload.RoundTrips{Readers: s.RoundTrips(s.Readers), Writers: s.RoundTrips(s.Writers)}
	}
	if s.Cluster.Regions != nil {
		m.regions = newRegionMeter(s.Cluster.Regions)
		m.stale.Group = func(id NodeID) *check.Reads { return &m.regions.of[id].staleness }
	}
	m.clients = workload.New(population, clientAPI{h}, m)
	if h.cell.Mode == Sim {
		m.stale.OldestStart = m.clients.OldestStart
	}
	return m
}

func (m *loadMeter) reset(h *trialHandler) bool {
	if m == nil {
		return false
	}
	m.to, m.acked = 0, 0
	m.windows = m.windows[:0]
	m.ended, m.t0 = [2]int{}, 0
	clear(m.resumed)
	for _, list := range [][]operationStats{m.byKind[:], m.readsByRole[:]} {
		for i := range list {
			list[i].reset()
		}
	}
	m.latencies[reading].Reset()
	m.latencies[writing].Reset()
	m.stale.Reset()
	m.staleTime.reset()
	m.regions.reset()
	if m.visible != nil {
		m.visible.Reset()
	}
	m.schedule(h)
	return true
}

// schedule plans the start of the clients. It can be called again until they have begun.
func (m *loadMeter) schedule(h *trialHandler) {
	m.from = h.base + h.cell.Settings.Warmup.Time()
	m.clientsStart = max(h.base, m.from-connectTime)
	m.clients.Reset(h.cell.Seed, h.trial, m.clientsStart)
}

func (m *loadMeter) wake(now Time) Time               { return m.clients.Wake(now) }
func (m *loadMeter) onReply(now Time, r *bench.Reply) { m.clients.Reply(now, *r) }

func (m *loadMeter) listen() protocols.EventSet {
	if m.visible == nil {
		return 0
	}
	return m.visible.Listen()
}

func (m *loadMeter) observe(now Time, node NodeID, e *protocols.Event) {
	if m.visible != nil {
		m.visible.Observe(now, node, *e)
	}
}

// stopClientsAt sets the time at which the clients stop sending. The measured period ends at the same time.
func (m *loadMeter) stopClientsAt(at Time) {
	m.to = at
	m.clients.End(at)
}

// Record counts a finished operation.
func (m *loadMeter) Record(o *workload.Operation) {
	if o.Op == kv.Put || o.Due >= m.from {
		m.stale.Record(o)
	}
	if m.staleTime != nil && o.Due >= m.from {
		m.staleTime.record(o)
	}
	if m.visible != nil && o.Due >= m.from {
		m.visible.Record(o)
	}
	ok := o.Outcome == bench.OK
	if ok && m.t0 > 0 && o.Start >= m.t0 && m.resumed[o.Client-1] == 0 {
		m.resumed[o.Client-1] = o.End
	}
	if o.End >= m.from && (m.to == 0 || o.End < m.to) {
		if ok {
			m.acked++
		}
		switch w := m.windowAt(o.End); {
		case w == nil:
		case !ok:
			w.failed++
		case o.Op == kv.Get:
			w.reads++
		default:
			w.writes++
		}
	}
	kind := writing
	if o.Op == kv.Get {
		kind = reading
	}
	m.ended[kind]++
	if o.Due < m.from {
		return
	}
	m.byKind[kind].add(o)
	if ok {
		m.latencies[kind].Add(time.Duration(o.End - o.Due))
	}
	if kind == reading {
		m.readsByRole[o.Role].add(o)
		m.regions.add(o)
	}
}

// windowAt returns the window of the time series that contains the given time. It returns nil if the time
// series is disabled or begins after that time.
func (m *loadMeter) windowAt(at Time) *windowCounts {
	if m.width == 0 || at < m.from {
		return nil
	}
	i := int((at - m.from) / m.width)
	for i >= len(m.windows) {
		m.windows = append(m.windows, windowCounts{})
	}
	return &m.windows[i]
}

// onLeaderFault records the time of the fault that hit the leader. The clients' resume times are measured
// from this time.
func (m *loadMeter) onLeaderFault(now Time) { m.t0 = now }

// A messageCounter is a system that counts the messages between its nodes. Caused returns how many of the
// messages were caused by reads, and how many by writes.
type messageCounter interface {
	Caused() (reads, writes uint64)
}

// onFault records a fault in the time series.
func (m *loadMeter) onFault(now Time, f *faultReport) {
	if w := m.windowAt(now); w != nil {
		w.faults = append(w.faults, f.Kind)
	}
}

// maxLatency is the largest value in a latency histogram, in ns.
const maxLatency = int64(1 << 40)

func (s *operationStats) reset() {
	s.refused, s.unknown, s.hops, s.counted = 0, 0, 0, 0
	if s.latency != nil {
		s.latency.Reset()
	}
}

func (s *operationStats) add(o *workload.Operation) {
	switch o.Outcome {
	case bench.Refused:
		s.refused++
	case bench.Unknown:
		s.unknown++
	default:
		if s.latency == nil {
			s.latency = hdrhistogram.New(1000, maxLatency, 3)
		}
		if o.Hops > 0 { // Hops is 0 if the reply also depended on a message that a timer triggered
			s.hops += o.Hops
			s.counted++
		}
		_ = s.latency.RecordValue(min(int64(o.End-o.Due), maxLatency)) // cannot fail: the value is in range
	}
}

func (s *operationStats) answered() int {
	if s.latency == nil {
		return 0
	}
	return int(s.latency.TotalCount())
}

func (s *operationStats) failed() int { return s.refused + s.unknown }

// minForP99 is the number of operations that a trial needs to report a p99.
const minForP99 = 1000

// quantile returns the p-quantile of the latency in ms. Failed operations count as slower than all successful
// operations. The result is None if the quantile falls on a failed operation, or if there are too few
// operations.
func (s *operationStats) quantile(p float64) results.Number {
	n := s.answered()
	all := n + s.failed()
	if n == 0 || p > 0.95 && all < minForP99 {
		return results.None
	}
	rank := math.Ceil(p * float64(all))
	if rank > float64(n) {
		return results.None
	}
	return milliseconds(Time(s.latency.ValueAtQuantile(100 * rank / float64(n))))
}

// report fills the meter's columns at the end of a trial. The argument mode is the read mode of the workload.
func (m *loadMeter) report(row *results.Trial) {
	now, mode := m.trial.now, m.trial.cell.Settings.Workload.mode()
	if m.visible != nil {
		m.visible.End(now)
	}
	if m.to <= m.from {
		return
	}
	w := &m.byKind[writing]
	row.Writes, row.WritesFailed = results.Number(w.answered()), results.Number(w.failed())
	row.CommitP50, row.CommitP99 = w.quantile(0.5), w.quantile(0.99)
	m.reportPaths(row)
	row.ResumeP50, row.ResumeMost = m.resumeTimes()
	row.Throughput = results.Number(float64(m.acked) / (float64(m.to-m.from) / 1e9))
	var all check.Reads
	for role := range protocols.Observer + 1 {
		all.Add(m.stale.Reads(role, mode))
	}
	reportReads(row, &m.byKind[reading], &all)
	row.StaleTime = m.staleTime.mean(m.stale, mode, m.to-m.from)
	if m.visible != nil {
		curve := m.visible.Lags(protocols.Follower).Curve()
		row.LagMean = meanOf(curve)
		row.LagP5, row.LagP50 = results.Number(curve.Quantile(0.05)), results.Number(curve.Quantile(0.5))
		row.LagP95, row.LagMost = results.Number(curve.Quantile(0.95)), results.Number(curve.Quantile(1))
	}
}

// reportReads fills the columns on the number, latency and staleness of reads.
func reportReads(row *results.Trial, r *operationStats, all *check.Reads) {
	row.Reads, row.ReadsFailed = results.Number(r.answered()), results.Number(r.failed())
	row.ReadP50, row.ReadP99 = r.quantile(0.5), r.quantile(0.99)
	row.Stale, row.VersionsMost, row.TimeP99, row.TimeMost = results.None, results.None, results.None, results.None
	if n := results.Number(all.Completed); n > 0 {
		row.Stale, row.VersionsMost, row.TimeMost = results.Number(all.Stale)/n, results.Number(all.MostBehind), milliseconds(all.MostLate)
	}
	if all.Completed >= minForP99 {
		row.TimeP99 = results.Number(all.Late(0.99))
	}
}

// reportPaths fills the mean number of hops and of messages per read and per write.
func (m *loadMeter) reportPaths(row *results.Trial) {
	s, ok := m.system.(messageCounter)
	if !ok || row.Probed { // the counts would include the messages that probes cause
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
}

// resumeTimes returns the median and the maximum of the clients' resume times. A resume time lasts from t0
// until one of the client's new operations succeeds.
func (m *loadMeter) resumeTimes() (median, most results.Number) {
	if m.t0 == 0 {
		return results.None, results.None
	}
	took := make([]float64, len(m.resumed))
	for i, at := range m.resumed {
		took[i] = math.Inf(1)
		if at > 0 {
			took[i] = float64(milliseconds(at - m.t0))
		}
	}
	s := metric.NewSample(took)
	reached := func(x float64) results.Number {
		if math.IsInf(x, 1) {
			return results.None
		}
		return results.Number(x)
	}
	return reached(s.Median()), reached(s[len(s)-1])
}

// readRows returns the trial's read statistics, with one row per server role.
func (m *loadMeter) readRows(row *results.Trial, mode protocols.ReadMode) (rows []results.Reads) {
	for role := range protocols.Observer + 1 {
		s, took := m.stale.Reads(role, mode), &m.readsByRole[role]
		r := results.NewReads(row)
		r.Role, r.ReadMode = role.String(), readModes[mode]
		r.Reads, r.Refused, r.Unanswered = s.Completed, s.Refused, s.Unknown
		r.P50, r.P99 = took.quantile(0.5), took.quantile(0.99)
		r.Stale, r.Backwards, r.OwnMissed, r.Clipped = s.Stale, s.NonMonotonic, s.NotOwn, s.Clipped
		if s.Completed > 0 {
			r.VersionsMost, r.TimeMost = results.Number(s.MostBehind), milliseconds(s.MostLate)
		}
		if s.Completed >= minForP99 {
			r.VersionsP99, r.TimeP99 = results.Number(s.Behind(0.99)), results.Number(s.Late(0.99))
		}
		seen := 0
		if m.visible != nil {
			seen = m.reportLags(&r, role)
		}
		if s.Completed+s.Refused+s.Unknown+seen > 0 {
			rows = append(rows, r)
		}
	}
	return rows
}

// reportLags fills the columns on how soon writes became visible at the servers with the given role. It
// returns the number of samples. The number includes censored samples, whose writes had not become visible
// when the observation ended.
func (m *loadMeter) reportLags(r *results.Reads, role protocols.Role) int {
	lags := m.visible.Lags(role)
	seen, censored := lags.Count()
	if seen+censored == 0 {
		return 0
	}
	r.Visible, r.Invisible = results.Number(seen), results.Number(censored)
	curve := lags.Curve()
	r.VisibleP50 = results.Number(curve.Quantile(0.5))
	if seen+censored >= minForP99 {
		r.VisibleP99 = results.Number(curve.Quantile(0.99))
	}
	return seen + censored
}

// latencyRows returns one row for the trial's reads and one for its writes, if it has such requests.
func (m *loadMeter) latencyRows(t *results.Trial) (rows []results.Latencies) {
	for kind, operation := range [2]string{reading: "read", writing: "write"} {
		if s := &m.byKind[kind]; s.answered()+s.failed() > 0 {
			rows = append(rows, results.Latencies{Scenario: t.Scenario, Case: t.Case, Mode: t.Mode, System: t.System, Swept: t.Swept,
				Trial: t.Trial, Seed: t.Seed, Operation: operation, Failed: s.failed(), Histogram: m.latencies[kind].String()})
		}
	}
	return rows
}

// windowRows returns the trial's time series, with one row per window.
func (m *loadMeter) windowRows(row *results.Trial) (rows []results.Window) {
	if m.width == 0 {
		return nil
	}
	for at := m.from; at < m.to; at += m.width {
		r := results.NewWindow(row)
		r.At = milliseconds(at - m.from)
		w := m.windowAt(at)
		r.Reads, r.Writes, r.Failed = w.reads, w.writes, w.failed
		var kinds []string
		for _, k := range w.faults {
			kinds = append(kinds, k.String())
		}
		r.Faults = strings.Join(kinds, " ")
		rows = append(rows, r)
	}
	return rows
}
