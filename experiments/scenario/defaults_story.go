package scenario

import (
	"slices"
	"time"

	"raftzab/internal/fault"
	"raftzab/internal/random"
	"raftzab/internal/settings"
)

// This file chooses when the faults of a trial occur, who watches them, and when the trial ends.

const (
	second        = settings.Duration(time.Second)
	probeInterval = 10 * millisecond
)

// assumeWarmup leaves a workload the time to reach its steady state.
func (dr *draft) assumeWarmup() {
	if dr.Workload.Clients > 0 {
		needed := settings.Duration(settings.TimeToSteadyLoad(&dr.Settings).Round(time.Second))
		assume(dr, "warmup", &dr.Warmup, max(dr.Warmup, needed))
	}
}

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

// assumeProbes lets probes begin with the first fault. Earlier writes would reset Raft's timers and make the logs differ.
func (dr *draft) assumeProbes() {
	s, p := &dr.Settings, &dr.Probe
	if needsProbes(s) || dr.requests("probe.from") {
		assume(dr, "probe.interval", &p.Interval, probeInterval)
	}
	if !dr.requests("probe.interval") && p.Timeline == 0 && s.Declared == nil {
		assume(dr, "probe.from", &p.From, settings.FromFault)
	}
	if p.From != settings.FromFault || p.Interval == 0 || len(s.Faults) == 0 {
		p.From = ""
	}
	p.LeaderOnly = p.LeaderOnly && p.Interval > 0 && p.Timeline == 0
}

func (dr *draft) assumeLength() {
	s := &dr.Settings
	if needsObserve(s) {
		assume(dr, "observe", &s.Observe, settings.Duration(settings.TimeToObserve(s, dr.system.Protocol)))
	}
	probesNeedRecovery := s.Probe.Interval > 0 && len(s.Faults) > 0 && !settings.OnlyKillsLeader(s) // the old leader can cause a stall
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
	return len(s.Faults) == 0 || settings.HasClients(s) || slices.ContainsFunc(s.Faults, isRolling)
}

// needsProbes reports whether a cell needs writes, and has no clients that write. A declared program always needs them, because
// only its clients can see it. Single requests get none, because other writes would change their story.
func needsProbes(s *settings.Settings) bool {
	if s.Probe.Timeline > 0 {
		return true
	}
	if len(s.Requests) > 0 || settings.HasWriters(s) || s.Clients.IsStock() && s.Workload.Clients > 0 {
		return false
	}
	return len(s.Faults) > 0 || s.Workload.Clients == 0 && (s.Declared != nil || s.Clients.IsStock())
}
