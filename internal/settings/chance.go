package settings

import (
	"slices"
	"time"

	"raftzab/internal/random"
)

// This file finds the settings with which all simulated trials would share an accident of timing.

// FixesPhase reports whether the time of the first fault varies by less than a period, such as the time between two heartbeats.
// A staged trial chooses its phase itself.
func FixesPhase(s *Settings, period time.Duration) bool {
	if len(s.Faults) == 0 || s.Staged() || !s.Cluster.StartsWithMajority() {
		return false
	}
	earliest, latest := observationStart(s)
	return latest-earliest < period
}

// FixesProbePhase is FixesPhase for the probes. Rare probes keep their time, because their first write could otherwise come after
// the first fault.
func FixesProbePhase(s *Settings) bool {
	if s.Probe.From == FromFault { // they would always have the same phase
		return true
	}
	interval := time.Duration(s.Probe.Interval)
	earliest, _ := observationStart(s)
	return FixesPhase(s, interval) && interval <= earliest
}

// HasConstantDelay reports whether a link between servers has a delay without jitter.
func HasConstantDelay(s *Settings) bool {
	isConstant := func(d *random.Distribution) bool {
		if d == nil {
			return false
		}
		most, isBounded := d.Most()
		return isBounded && most == d.Least()
	}
	return isConstant(&s.Network.Delay) || slices.ContainsFunc(s.Links, func(l Link) bool { return isConstant(l.Delay) })
}
