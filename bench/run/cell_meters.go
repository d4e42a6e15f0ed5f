package run

import (
	"fmt"
	"math"
	"slices"

	"raftzab/bench/check"
	"raftzab/bench/internal/meter"
	"raftzab/bench/workload"
	"raftzab/internal/catalog"
	"raftzab/internal/catalog/declared"
	"raftzab/internal/catalog/registry"
	"raftzab/internal/column/loss"
	"raftzab/internal/model/faultstate"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/protocols"
)

// meterConfig returns what the meters need to know of the cell. The handler adds what differs between trials.
func (c *Cell) meterConfig(system meter.System) meter.Config {
	s := &c.Settings
	_, timeout := settings.Timeout(s, system.Protocol)
	cfg := meter.Config{
		System:         system,
		Servers:        s.Cluster.Servers(),
		Voters:         s.Cluster.Voters,
		Columns:        slices.Concat(s.Columns, c.DefaultColumns),
		Observe:        s.Observe.Time(),
		Timeout:        Time(timeout),
		AwaitsRecovery: s.AwaitRecovery && s.Observe == 0,
		HasWriters:     c.TimesWrites(),
		WriteLatency:   Time(settings.WriteLatency(s)),
		ProbeInterval:  s.Probe.Interval.Time(),
		FirstElection:  len(s.Faults) == 0 && c.Mode != Live, // live servers have a leader before a trial
		HasFaults:      len(s.Faults) > 0,
		HasClients:     settings.HasClients(s),
		ChangesMembers: s.ChangesMembers(),
		SlowsDisks:     settings.SlowsDisks(s),
		Snapshots:      s.Cluster.SnapshotEntries > 0,
		LacksQuorum:    !startsWith(s, c.quorums()),
	}
	cfg.MayHidePreVotes = !catalog.BuiltIn(c.System) && settings.IsTrue(s.Raft.PreVote)
	cfg.HidesElections = s.Declared != nil
	cfg.MessageTypes = c.messageTypes()
	for _, r := range initialRegisters(s) {
		cfg.FirstTerm = max(cfg.FirstTerm, r[0])
	}
	return cfg
}

// hideUnreported empties the columns whose events the servers of a live cell do not report. The meters would count 0 of them.
func (c *Cell) hideUnreported(row *meter.Row) {
	p := c.Settings.Declared
	for _, column := range results.Columns {
		if column.WhyNotIn(c.System, true, p != nil) != "" {
			row.Empty(column.Name)
		}
	}
	if p != nil {
		hideUnknown(p, row)
	}
}

// quorums returns the sizes that the cell's system declares.
func (c *Cell) quorums() faultstate.Quorums {
	q, _ := registry.QuorumsOf(c.System, c.Settings.Cluster.Voters, c.Settings.Params) // the system's check has reported an error
	return q
}

// startsWith reports whether the voters that run from the start of a trial are enough for both quorums.
func startsWith(s *settings.Settings, q faultstate.Quorums) bool {
	return q.CanStart(new(firstMembers(s)), func(id NodeID) bool { return !slices.Contains(s.Cluster.Absent, id) })
}

// loadConfig returns the settings for the meter of the cell's workload. The checks are nil in a live cell.
func (c *Cell) loadConfig(clients *workload.Population, checks *check.Invariants) *meter.LoadConfig {
	s := &c.Settings
	cfg := &meter.LoadConfig{
		Clients:  s.Workload.Clients,
		Mode:     readModeOf(&s.Workload),
		ModeName: readModes[readModeOf(&s.Workload)],
		Timeout:  s.WaitForReplies().Time(),
		Window:   s.Workload.Window.Time(),
		Regions:  s.Cluster.Regions,
		Sparse:   c.facts().SparseVersions,
	}
	cfg.WindowLatencies, cfg.WindowColumns = s.WindowLatencies, s.WindowColumns
	cfg.WindowVersions, cfg.WindowServers = s.WindowVersions, s.WindowServers
	cfg.FromFault = s.Workload.From == settings.FromFault && len(s.Faults) > 0 // a case can have no fault
	if c.Mode == Live {                                                        // meter.Safety checks live reads
		return cfg
	}
	cfg.Strict = c.strictReads()
	cfg.OldestStart = clients.OldestStart
	if checks != nil && !c.facts().Sim.Goroutines { // the lag is measured only in bench/sim
		cfg.CanBeRead = checks.CanBeRead
		cfg.Lags = !s.ChangesMembers() && s.Cluster.Spare == 0
	}
	return cfg
}

// newSafetyMeter returns a meter for new live servers. It returns nil if the cell has neither probes nor clients.
func (c *Cell) newSafetyMeter() *meter.Safety {
	s := &c.Settings
	if s.Probe.Interval == 0 && s.Workload.Clients == 0 {
		return nil
	}
	return meter.NewSafety(!c.facts().NoVersions, new(workloadConfig(s, "")).Limit())
}

// lastUnreadKey returns the key up to which no client reads.
func lastUnreadKey(s *settings.Settings) uint32 {
	if s.Workload.Reads == 0 {
		return math.MaxUint32
	}
	return fenceKey(s)
}

// strictReads returns the read modes whose reads must be linearizable in the cell.
func (c *Cell) strictReads() check.Modes {
	facts, p := c.facts(), c.Settings.Declared
	switch {
	case facts.StaleReadIndex, p != nil && p.Linearizable != nil && !*p.Linearizable:
		return check.ModesOf()
	case p != nil && p.Client == declared.Maelstrom: // all modes send the same read
		return check.ModesOf(facts.Live.Reads...)
	case p != nil: // the scenario's settings for leases and for sync do not reach the program
		return check.ModesOf(protocols.ReadIndex)
	}
	return check.ModesOf(strictReadModes(&c.Settings)...)
}

// ChecksReads reports whether the reads of the cell's workload promise linearizability, and are checked.
func (c *Cell) ChecksReads() bool { return c.strictReads().Has(readModeOf(&c.Settings.Workload)) }

// fenceKey returns the key of the write that precedes the last reads. No live client uses this key.
func fenceKey(s *settings.Settings) uint32 { return uint32(possibleVoters(s)) + 1 }

// clientName returns the name of the client that uses a session in a live trial.
func clientName(s *settings.Settings, session uint32) string {
	switch voters := uint32(possibleVoters(s)); {
	case session <= voters:
		return fmt.Sprint("probe ", session)
	case s.Workload.Clients == 0: // one of the splitBrainClients
		return fmt.Sprint("client ", session-voters)
	default:
		return fmt.Sprint("client ", (session-voters)/2)
	}
}

// countsLostWrites reports whether the scenario measures lost writes. A loss is then a result, not an error.
func countsLostWrites(s *settings.Settings) bool { return loss.IsCounted(s.Columns) }

// countsWriteTraffic reports whether a column needs the type and size of each message that a write causes.
func countsWriteTraffic(s *settings.Settings) bool {
	return s.Workload.Clients > 0 && hasColumn(s, meter.WriteTrafficColumns...)
}
