package run

import (
	"cmp"
	"slices"
	"time"

	"raftzab/bench/workload"
	"raftzab/internal/fault"
	"raftzab/internal/settings"
	"raftzab/protocols"
	"raftzab/zab"
)

// readModes maps each read mode to its name in scenarios.
var readModes = [...]string{
	protocols.ReadLocal: "local", protocols.ReadLeader: "leader", protocols.ReadIndex: "readindex",
	protocols.ReadLease: "lease", protocols.ReadSync: "sync",
}

func readModeOf(w *settings.Workload) protocols.ReadMode {
	return protocols.ReadMode(max(0, slices.Index(readModes[:], w.ReadMode)))
}

// findLeaderNames maps each workload.Finding to its name in scenarios.
var findLeaderNames = []string{workload.Known: "known", workload.Asked: "asked", workload.Each: "each"}

// completeWorkload sets the defaults of the keys that the scenario omits.
func completeWorkload(w *settings.Workload, protocol string) {
	if w.Clients == 0 {
		return
	}
	d := workload.Default()
	w.ReadMode = cmp.Or(w.ReadMode, "local")
	if w.OfLeader() {
		w.Attach = cmp.Or(w.Attach, "leader")
	}
	w.Attach = cmp.Or(w.Attach, "any")
	w.FindLeader = cmp.Or(w.FindLeader, findLeaderNames[workload.Known])
	w.Keys, w.ValueSize = cmp.Or(w.Keys, d.Keys), cmp.Or(w.ValueSize, int(d.ValueSize))
	w.Timeout = cmp.Or(w.Timeout, settings.DefaultRequestTimeout)
	if w.Rate > 0 {
		w.Arrivals = cmp.Or(w.Arrivals, "poisson")
	}
	if w.Monotonic == nil {
		w.Monotonic = new(protocol == "zab")
	}
}

// workloadConfig returns the configuration of the workload's clients.
func workloadConfig(s *settings.Settings, protocol string) workload.Config {
	w := s.Workload
	completeWorkload(&w, protocol)
	return workload.Config{
		Voters: s.Cluster.Voters, Observers: s.Cluster.Observers, Spares: s.Cluster.Spare,
		AddsObserver: slices.ContainsFunc(s.Faults, func(f settings.FaultSpec) bool { return f.Role == "observer" }),
		Others:       uint32(possibleVoters(s)) + 1, // sessions of the probes and of the figure16Setup or the operator
		Clients:      w.Clients, Rate: w.Rate, Poisson: w.Arrivals == "poisson", Reads: w.Reads, Mode: readModeOf(&w),
		Attach: parseAttach(cmp.Or(s.Readers.Attach, w.Attach)), Writers: new(parseAttach(cmp.Or(s.Writers.Attach, w.Attach))),
		Finding: workload.Finding(slices.Index(findLeaderNames, w.FindLeader)), Stay: w.Stay, Unpinned: s.Clients.IsStock(),
		Shuffle: w.Shuffle, Return: w.Return, Rebalance: w.Rebalance, LeaveDead: w.LeaveDead,
		Keys: w.Keys, Skew: w.Skew, ValueSize: uint32(w.ValueSize), Timeout: w.Timeout.Time(), Monotonic: settings.IsTrue(w.Monotonic),
	}
}

// parseAttach converts a value of the scenario key "attach" to a workload.Attach.
func parseAttach(name string) workload.Attach {
	names := []string{workload.Any: "any", workload.Leader: "leader", workload.Followers: "followers", workload.Observers: "observers",
		workload.Nearest: "nearest", workload.NearestFollower: "nearest-follower", workload.NearestObserver: "nearest-observer"}
	return workload.Attach(slices.Index(names, name))
}

// strictReadModes returns the read modes that must never return stale data. ReadIndex is always strict.
// ReadLease is strict if no clock can exceed the drift bound. ReadSync is strict if a sync waits for a
// quorum.
func strictReadModes(s *settings.Settings) (modes []protocols.ReadMode) {
	modes = append(modes, protocols.ReadIndex)
	hasChaos := slices.ContainsFunc(s.Faults, func(f settings.FaultSpec) bool { return f.Kind == fault.Chaotic })
	if !hasChaos && !settings.ExceedsClockBound(s) {
		modes = append(modes, protocols.ReadLease)
	}
	if s.Zab.Sync == zab.SyncQuorum.String() {
		modes = append(modes, protocols.ReadSync)
	}
	return modes
}

// clientLead returns by how much the workload starts before the end of the warm-up. A fixed warm-up must also hold the first election.
func (c *Cell) clientLead() Time {
	s := &c.Settings
	room := time.Duration(s.Warmup)
	if _, timeout := settings.Timeout(s, c.facts().Protocol); c.Mode == Sim && !c.AwaitsLeader {
		room -= 2 * timeout
	}
	return Time(max(settings.ClientLead, min(settings.TimeToSteadyLoad(s), room)))
}
