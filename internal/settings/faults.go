package settings

import (
	"slices"
	"time"

	"raftzab/internal/fault"
)

// FromFault is the value of workload.from that leaves out the requests before the first fault.
const FromFault = "fault"

// MeasuredBeforeFault returns the mean time for which the workload is measured before the first fault.
func MeasuredBeforeFault(s *Settings) time.Duration {
	if len(s.Faults) == 0 || s.Workload.From == FromFault {
		return 0
	}
	first := s.Faults[0].At.Mean()
	for _, f := range s.Faults {
		first = min(first, f.At.Mean())
	}
	return time.Duration(first) - time.Duration(s.Warmup)
}

// SlowsDisks reports whether a fault sets the time of an fsync.
func SlowsDisks(s *Settings) bool {
	return slices.ContainsFunc(s.Faults, func(f FaultSpec) bool { return f.Fsync != nil })
}

// OnlyKillsLeader reports whether the only fault is a crash or a power-off of the leader, which does not return.
func OnlyKillsLeader(s *Settings) bool {
	if len(s.Faults) != 1 {
		return false
	}
	f := &s.Faults[0]
	return f.Kind.Has(fault.Kills) && f.Target.Who == fault.Leader && f.For == 0
}

// OnlyLosesLeader reports whether the only fault takes the leader out of the cluster for good. One election is then the whole story.
func OnlyLosesLeader(s *Settings) bool { return failsOnlyLeader(s) && s.Faults[0].For == 0 }

// IsUndisturbed reports whether the servers of a trial meet neither faults nor clients, apart from probes.
func IsUndisturbed(s *Settings) bool { return len(s.Faults) == 0 && !HasClients(s) }

// IsSteady reports whether the conditions of a trial stay the same once its faults have begun. Each fault then makes a link, a
// disk or a clock worse for good, so no healthy time dilutes a rate or a percentile.
func IsSteady(s *Settings) bool {
	return !slices.ContainsFunc(s.Faults, func(f FaultSpec) bool {
		return f.For > 0 || f.Fail || f.Kind != fault.Link && f.Kind != fault.Disk && f.Kind != fault.Clock
	})
}

// StudiesElection reports whether a trial's election is a result. A trial that only serves clients has an election too, but
// that is merely its start.
func StudiesElection(s *Settings) bool { return len(s.Faults) > 0 || !HasClients(s) }

// IsPartial reports whether a partition leaves a way between its groups: a server in two of them, or one direction of a link.
func IsPartial(f *FaultSpec) bool {
	servers := slices.Sorted(slices.Values(slices.Concat(f.Groups...)))
	return f.OneWay || len(servers) > len(slices.Compact(servers))
}

// IsRepair reports whether a fault helps the cluster. A new member does so too, because it can replace a failed server.
func IsRepair(f FaultSpec) bool { return f.Kind.Has(fault.Repairs) || f.Kind == fault.Add }

// StartsServer reports whether a server joins the cluster when the fault begins.
func StartsServer(f FaultSpec) bool {
	return f.Kind == fault.Restart || f.Kind == fault.Start || f.Kind == fault.Add
}

// MeasuresFirstElection reports whether the first election is the subject of a trial, so that no key may arrange it.
func MeasuresFirstElection(s *Settings) bool {
	return IsUndisturbed(s) || !s.Cluster.StartsWithMajority()
}

// ArrangesFirstElection reports whether a cell measures the first election of a protocol, or has its own way to decide it.
func ArrangesFirstElection(s *Settings, protocol string) bool {
	favours := func(n Node) bool { return n.Timeout != Range{} || n.Term > 0 }
	choosesForZab := protocol == "zab" && s.Zab.FirstLeader.Who != fault.Nobody
	return choosesForZab || MeasuresFirstElection(s) || slices.ContainsFunc(s.Nodes, favours)
}

// HasLinkFault reports whether a fault can hit the links between servers. No such fault affects the links of clients.
func HasLinkFault(s *Settings) bool {
	return slices.ContainsFunc(s.Faults, func(f FaultSpec) bool { return f.Kind.Has(fault.OnLinks | fault.MayCut) })
}
