package run

import (
	"cmp"
	"slices"

	"raftzab/bench/fault"
	"raftzab/bench/workload"
	"raftzab/protocols"
	"raftzab/zab"
)

// readModes are the modes of reading by the names that scenarios use.
var readModes = [...]string{
	protocols.ReadLocal: "local", protocols.ReadLeader: "leader", protocols.ReadIndex: "readindex",
	protocols.ReadLease: "lease", protocols.ReadSync: "sync",
}

// OfLeader reports whether reads of the mode are the leader's alone.
func (w *Workload) OfLeader() bool {
	return slices.Contains([]string{"leader", "lease", "readindex"}, w.ReadMode)
}

// closed reports whether clients ask as fast as they are answered.
func (w *Workload) closedLoop() bool { return w.Clients > 0 && w.Rate == 0 }

// timeless reports whether busy cores do not spoil a trial: clients in a closed loop use them
// all, and a write is lost whatever the time.
func (s *Settings) toleratesPressure() bool {
	return s.Workload.closedLoop() || slices.Contains(s.Columns, "writes_lost")
}

func (w *Workload) mode() protocols.ReadMode {
	return protocols.ReadMode(max(0, slices.Index(readModes[:], w.ReadMode)))
}

// findings are the ways to find the leader by the names that scenarios use.
var findLeaderNames = []string{workload.Known: "known", workload.Asked: "asked", workload.Each: "each"}

// complete fills in what the scenario leaves open.
func (w *Workload) complete(protocol string) {
	if w.Clients == 0 {
		return
	}
	d := workload.Default()
	w.ReadMode = cmp.Or(w.ReadMode, "local")
	if w.Attach = cmp.Or(w.Attach, "any"); w.OfLeader() {
		w.Attach = "leader"
	}
	w.FindLeader = cmp.Or(w.FindLeader, findLeaderNames[workload.Known])
	w.Keys, w.ValueSize, w.Timeout = cmp.Or(w.Keys, d.Keys), cmp.Or(w.ValueSize, int(d.ValueSize)), cmp.Or(w.Timeout, Duration(d.Timeout))
	if w.Rate > 0 {
		w.Arrivals = cmp.Or(w.Arrivals, "poisson")
	}
	if w.Monotonic == nil {
		w.Monotonic = new(protocol == "zab")
	}
}

// population describes the clients of a system.
func (s *Settings) workloadConfig(protocol string) workload.Config {
	w := s.Workload
	w.complete(protocol)
	return workload.Config{
		Voters: s.Cluster.Voters, Observers: s.Cluster.Observers,
		Others:  uint32(s.Cluster.Voters) + 1, // the probes and the stage
		Clients: w.Clients, Rate: w.Rate, Poisson: w.Arrivals == "poisson", Reads: w.Reads, Mode: w.mode(),
		Attach: attachment(cmp.Or(s.Readers.Attach, w.Attach)), Writers: new(attachment(cmp.Or(s.Writers.Attach, w.Attach))),
		Finding: workload.Finding(slices.Index(findLeaderNames, w.FindLeader)),
		Keys:    w.Keys, Skew: w.Skew, ValueSize: uint32(w.ValueSize), Timeout: w.Timeout.Time(), Monotonic: *w.Monotonic,
	}
}

// attachment returns the place of sessions that a scenario names.
func attachment(name string) workload.Attach {
	names := []string{workload.Any: "any", workload.Leader: "leader", workload.Followers: "followers", workload.Observers: "observers"}
	return workload.Attach(slices.Index(names, name))
}

// strict are the modes whose reads must be fresh: a lease while no clock breaks the
// bound, a sync that a quorum answers.
func (s *Settings) strictReadModes() (modes []protocols.ReadMode) {
	modes = append(modes, protocols.ReadIndex)
	drifts := func(d float64) bool { return max(d, -d) > s.Raft.ClockDrift }
	leasesUnsafe := slices.ContainsFunc(s.Nodes, func(n Node) bool { return drifts(n.ClockDrift) }) ||
		slices.ContainsFunc(s.Faults, func(f FaultSpec) bool {
			return f.Kind == fault.Clock && (drifts(f.Drift) || f.Skew > 0 || f.Back > 0) || f.Kind == fault.Chaotic
		})
	if !leasesUnsafe {
		modes = append(modes, protocols.ReadLease)
	}
	if s.Zab.Sync == zab.SyncQuorum.String() {
		modes = append(modes, protocols.ReadSync)
	}
	return modes
}
