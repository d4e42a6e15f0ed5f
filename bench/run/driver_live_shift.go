//go:build !js

package run

import (
	"reflect"
	"slices"
	"time"

	"raftzab/bench/internal/admission"
	"raftzab/internal/trial/disturbance"
	"raftzab/results"
)

// A shift is a sequence of trials that run on one boot of their servers.
type shift struct {
	turns   []turn
	company company
	demand  admission.Demand

	pool         *livePool
	hosts        map[*pooledCell]*sharedServers
	mostClusters int // the most clusters that have run at once during the current trial; guarded by the lock of the pool
}

// A turn is an attempt to run one trial.
type turn struct {
	*pooledCell
	index int // among the trials that this process runs
}

// isFirst reports whether the turn gives its cell the first result. The caller holds the lock of the pool.
func (t turn) isFirst() bool { return t.index == 0 && t.sum.Rows == 0 && len(t.provisional) == 0 }

func (t turn) trial() int { return t.options.trialNumber(t.index) }

// maxTries is how often a disturbed trial is attempted. The last attempt is always accepted.
var maxTries = 3 // this package's tests set maxTries to 1, because they do not check timing

// A sharedServers is a worker with the cells that share its servers.
type sharedServers struct {
	sharedWorker
	cells  []*pooledCell
	failed bool
	boots  map[*pooledCell]results.Number // for each cell, its first trial on these servers
}

// A sharedWorker is a worker whose servers can serve several cells.
type sharedWorker interface {
	worker
	switchCell(cell *Cell)
	stop() error // adds the servers' notes to the statistics of the cell, and closes the worker
}

// run starts the servers, runs the trials, and stops the servers.
func (s *shift) run() {
	s.hosts = map[*pooledCell]*sharedServers{}
	var hosts []*sharedServers
	for _, t := range s.turns {
		if _, tried := s.hosts[t.pooledCell]; !tried && s.mayRun(t) {
			hosts = s.attach(t, hosts)
		}
	}
	for i := 0; i < len(s.turns); i++ { // a trial can add its next attempt
		t := s.turns[i]
		if h := s.hosts[t.pooledCell]; h != nil && !h.failed && s.mayRun(t) {
			s.onHost(t.pooledCell, func(h *sharedServers) error { return s.attempt(t, h) })
		}
	}
	for _, h := range hosts {
		s.onHost(h.cells[0], func(h *sharedServers) error { return h.stop() })
	}
}

// mayRun reports whether a turn may begin. Servers that have started get their first trial even if the budget has ended meanwhile.
func (s *shift) mayRun(t turn) bool {
	s.pool.mu.Lock()
	defer s.pool.mu.Unlock()
	if h := s.hosts[t.pooledCell]; h != nil && len(h.boots) == 0 {
		return t.isActive()
	}
	return s.pool.mayStart(t)
}

// attach gives the cell of a turn its servers. It returns the hosts with a new one, unless the cell can share the servers of another.
func (s *shift) attach(t turn, hosts []*sharedServers) []*sharedServers {
	if i := slices.IndexFunc(hosts, func(h *sharedServers) bool { return t.cell.canShareServers(h.cells[0].cell) }); i >= 0 {
		s.hosts[t.pooledCell], hosts[i].cells = hosts[i], append(hosts[i].cells, t.pooledCell)
		t.cell.stats.addBoot(t.cell, nil) // the first cell gets the servers' notes
		return hosts
	}
	at := placement{boot: t.trial(), neighbours: s}
	if s.company == jvmClusters {
		at.phases = &s.pool.phases
	}
	defer s.addTime(t.pooledCell, time.Now())
	w, err := t.boot(at)
	if err != nil {
		s.hosts[t.pooledCell] = nil
		s.pool.fail(err, t.pooledCell)
		return hosts
	}
	h := &sharedServers{sharedWorker: w, cells: []*pooledCell{t.pooledCell}, boots: map[*pooledCell]results.Number{}}
	s.hosts[t.pooledCell] = h
	return append(hosts, h)
}

// onHost switches a cell's worker to that cell, and calls a function. After an error, the worker runs no further trial.
func (s *shift) onHost(c *pooledCell, f func(*sharedServers) error) {
	defer s.addTime(c, time.Now())
	h := s.hosts[c]
	h.switchCell(c.cell)
	if err := f(h); err != nil {
		h.failed = true
		s.pool.fail(err, h.cells...)
	}
}

// addTime adds a cell's share of the time since the given start to its summary.
func (s *shift) addTime(c *pooledCell, start time.Time) {
	s.pool.mu.Lock()
	defer s.pool.mu.Unlock()
	c.sum.Wall += time.Since(start) / time.Duration(max(s.mostClusters, 1))
}

// attempt runs a trial once. It stores the result, or queues a further attempt.
func (s *shift) attempt(t turn, h *sharedServers) error {
	result, err := t.measure(h, t.trial())
	if result == nil {
		return err
	}
	s.pool.mu.Lock()
	defer s.pool.mu.Unlock()
	x, row := &t.cell.Settings, &result.Rows[0]
	if _, known := h.boots[t.pooledCell]; !known {
		h.boots[t.pooledCell] = results.Number(t.trial())
	}
	row.Boot = h.boots[t.pooledCell]
	rule := disturbance.NewRule(x.Columns, x.Workload.Clients, x.Workload.Rate)
	if earlier := t.provisional[t.index]; earlier != nil {
		result.Replaced = slices.Concat(earlier.Replaced, earlier.Rows)
		t.cell.stats.countDisturbed(rule.Reason(&earlier.Rows[0]), true)
		delete(t.provisional, t.index)
	}
	if err != nil || t.cell.unmeasured {
		t.finish(t.index, result)
		return err
	}
	reason := rule.Reason(row)
	if s.company != noCompany {
		s.pool.control.Attempted(reason != "")
	}
	switch {
	case reason == "":
		t.finish(t.index, result)
	case len(result.Replaced)+1 < maxTries && result.Breaches == nil:
		t.keepProvisional(t.index, result)
		s.pool.repeatLater(t, s)
	default:
		t.cell.stats.countDisturbed(reason, false)
		t.finish(t.index, result)
	}
	return nil
}

// countClusters implements the interface neighbours.
func (s *shift) countClusters() (most func() int) {
	s.pool.mu.Lock()
	defer s.pool.mu.Unlock()
	s.mostClusters = len(s.pool.running)
	return func() int {
		s.pool.mu.Lock()
		defer s.pool.mu.Unlock()
		return s.mostClusters
	}
}

// canShareServers reports whether two cells differ only in their clients' requests.
func (c *Cell) canShareServers(o *Cell) bool {
	return c.System == o.System && c.Loopback == o.Loopback && !c.Settings.hasFreshServers() &&
		reflect.DeepEqual(c.Settings.serverSettings(), o.Settings.serverSettings())
}

// serverSettings returns a copy of s without the settings that affect only clients. The copy keeps the
// numbers of clients and keys, because they determine the request IDs and ZooKeeper's znodes.
func (s *Settings) serverSettings() Settings {
	x := *s
	x.Workload = Workload{Clients: s.Workload.Clients, Keys: s.Workload.Keys, Warmup: s.Workload.Warmup}
	if s.Workload.Preload {
		x.Workload.Preload, x.Workload.ValueSize = true, s.Workload.ValueSize
	}
	x.Writers.Attach, x.Readers.Attach = "", ""
	return x
}
