package scenario

import (
	"slices"
	"time"

	"raftzab/internal/fault"
	"raftzab/internal/random"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// This file chooses when the faults of a trial occur, who watches them, and when the trial ends.

const (
	second        = settings.Duration(time.Second)
	probeInterval = 10 * millisecond
)

// assumeFaultTimes lets a fault come when the cluster has recovered from the previous one.
func (dr *draft) assumeFaultTimes() {
	earliest := dr.Warmup + second
	recovery := max(second, settings.Duration(settings.RecoveryTime(&dr.Settings, dr.system.Protocol).Truncate(time.Second)))
	for i := range dr.Faults {
		f := &dr.Faults[i]
		at := random.Distribution{Shape: random.Uniform, A: earliest.Time(), B: (earliest + second).Time()}
		assume(dr, element("fault", i)+".at", &f.At, at)
		if latest, isBounded := f.At.Most(); isBounded { // a separate repair gets its own turn in this loop
			length := settings.OwnLength(f, &dr.Settings, dr.system.Protocol)
			earliest = max(earliest, settings.Duration(latest)+settings.Duration(length)+recovery)
		}
	}
}

func (dr *draft) assumeProbes() {
	s := &dr.Settings
	if !s.Staged() && (asksForProbes(s) || needsProbes(s)) {
		assume(dr, "probe.interval", &s.Probe.Interval, probeInterval)
	}
	s.Probe.LeaderOnly = s.Probe.LeaderOnly && s.Probe.Interval > 0 && s.Probe.Timeline == 0
}

func (dr *draft) assumeLength() {
	s := &dr.Settings
	if needsObserve(s) {
		assume(dr, "observe", &s.Observe, settings.Duration(settings.TimeToObserve(s, dr.system.Protocol)))
	}
	// Only requested probes make a trial run twice, and after an isolation the old leader can still cause a stall.
	probesNeedRecovery := s.Probe.Interval > 0 && (!dr.requests("probe.interval") || len(s.Faults) > 0 && !settings.OnlyKillsLeader(s))
	assume(dr, "await_recovery", &s.AwaitRecovery, hasStory(s) || probesNeedRecovery)
	s.AwaitRecovery = s.AwaitRecovery && s.Observe == 0
	dr.assumeLimit()
}

// assumeLimit lets the limit grow with the story. A limit that is too short for it shortens the default observe instead.
func (dr *draft) assumeLimit() {
	needed := settings.Duration(settings.TimeNeeded(&dr.Settings, dr.system.Protocol))
	assume(dr, "limit", &dr.Limit, max(dr.Limit, needed))
	if excess := needed - dr.Limit; excess > 0 && (excess < dr.Observe || settings.IsUndisturbed(&dr.Settings)) {
		assume(dr, "observe", &dr.Observe, max(0, dr.Observe-excess))
	}
}

// hasStory reports whether more happens in a trial than one election.
func hasStory(s *settings.Settings) bool { return len(s.Faults) > 0 && !settings.OnlyLosesLeader(s) }

// needsObserve reports whether a trial has something that no state of the cluster ends.
func needsObserve(s *settings.Settings) bool {
	isRolling := func(f settings.FaultSpec) bool { return f.Kind == fault.Rolling }
	return len(s.Faults) == 0 || settings.HasClients(s) || slices.ContainsFunc(s.Faults, isRolling) || hasColumnWith(s, "observe")
}

// asksForProbes reports whether a written key is of no use without probes.
func asksForProbes(s *settings.Settings) bool {
	needsWriters := s.Clients.IsStock() || hasColumnWith(s, "history")
	return s.Probe.Timeline > 0 || hasColumnWith(s, "probes") || needsWriters && s.Workload.Clients == 0
}

// hasColumnWith reports whether a cell with faults lists a column that has a need.
func hasColumnWith(s *settings.Settings, need string) bool {
	return len(s.Faults) > 0 && slices.ContainsFunc(s.Columns, func(name string) bool {
		c := results.ColumnOf(name)
		return c.Has(need) || c.Group == need
	})
}

// needsProbes reports whether a cell has faults that need writes, and nothing else that writes. Without writes, a server that
// was cut off is not behind, and a cluster that keeps its leader seems healthy. A declared program always needs them,
// because only its clients can see it.
func needsProbes(s *settings.Settings) bool {
	return !settings.HasClients(s) && (hasStory(s) || s.Declared != nil)
}
