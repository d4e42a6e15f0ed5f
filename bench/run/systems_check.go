package run

import (
	"fmt"
	"strings"

	"raftzab/bench/fault"
	"raftzab/bench/random"
	"raftzab/internal/settings"
	"raftzab/zab"
)

// If a scenario uses a setting that a system does not support, the result is an error (see catalog.System.Lacks).
// Settings that earlier versions accepted cause only a warning (see System.ignores). TestNoSettingIsIgnored
// checks that each key either has an effect on a system or is reported.

// Unsupported names a setting that a system does not support, and gives the reason.
type Unsupported struct{ Key, Reason string }

// Check returns the settings that the system does not support.
func (s *System) Check(mode Mode, x *Settings) []Unsupported {
	unsupported := append(s.checkSimulatorOnly(mode, x), s.checkOptions(mode, x)...)
	unsupported = append(unsupported, s.checkWorkload(mode, x)...)
	unsupported = append(unsupported, s.checkRequests(mode, x)...)
	unsupported = append(unsupported, s.checkProductOnly(mode, x)...)
	if s.check != nil {
		unsupported = append(unsupported, s.check(mode, x)...)
	}
	return unsupported
}

// A featureUse is a scenario key whose value needs a feature that some systems lack. The field feature is a
// key of catalog.System.Lacks.
type featureUse struct{ key, feature string }

// featuresOf returns the optional features that the settings use, in the order of the sections.
func featuresOf(x *Settings, mode Mode) (list []featureUse) {
	r := &x.Raft
	for _, o := range []struct {
		key string
		is  bool
	}{
		{"cluster.observers", x.Cluster.Observers > 0},
		{"cluster.snapshot_entries", x.Cluster.SnapshotEntries > 0},
		{"network.channel", mode == Sim && x.Network.Channel == settings.Datagram},
		{"node", len(x.Nodes) > 0},
		{"raft.candidate_timeout", r.CandidateTimeout != Range{}},
		{"raft.forward", r.Forward},
		{"raft.disconnect_timeout", r.Disconnect != Range{}},
		{"raft.check_quorum", r.CheckQuorum != nil && !*r.CheckQuorum},
		{"raft.clock_drift", r.ClockDrift > 0},
		{"raft.backtrack", r.Backtrack != ""},
		{"raft.commit_timeout", r.CommitTimeout > 0},
		{"raft.window", r.Window > 0},
		{"raft.max_entries", r.MaxEntries > 0},
		{"raft.chunk_size", r.ChunkSize > 0},
		{"raft.trailing", r.Trailing != nil},
		{"workload.monotonic", x.Workload.Clients > 0 && settings.IsTrue(x.Workload.Monotonic)},
		{"zab.committed_log", x.Zab.CommittedLog != nil},
		{"zab.finalize_early", x.Zab.FinalizeEarly},
		{"zab.connected_candidates", x.Zab.Connected},
		{"zab.jvm", x.Zab.JVM != nil},
		{"zab.jvm_warmup", x.Zab.JVMWarmup > 0},
		{"zab.ours", x.Zab.Ours > 0},
		{"zab.sync", x.Zab.Sync == zab.SyncQuorum.String()},
		{"zab.last_counter", x.Zab.LastCounter > 0},
	} {
		if o.is {
			list = append(list, featureUse{o.key, o.key})
		}
	}
	for i := range x.Faults {
		if x.Faults[i].Fail {
			list = append(list, featureUse{fmt.Sprintf("fault[%d].fail", i), "fault.fail"})
		}
		if x.Faults[i].CaughtUp {
			list = append(list, featureUse{fmt.Sprintf("fault[%d].caught_up", i), "fault.caught_up"})
		}
		if x.Faults[i].EmptyDisk {
			list = append(list, featureUse{fmt.Sprintf("fault[%d].empty_disk", i), "fault.empty_disk"})
		}
	}
	for i := range x.Nodes {
		if x.Nodes[i].Timeout != (Range{}) {
			list = append(list, featureUse{fmt.Sprintf("node[%d].election_timeout", i), "node.election_timeout"})
		}
	}
	return list
}

// checkOptions returns the settings that need a feature that the system lacks.
func (s *System) checkOptions(mode Mode, x *Settings) (unsupported []Unsupported) {
	for i := range x.Faults {
		if f := x.Faults[i].Fsync; mode == Live && f != nil && f.Shape == random.Samples {
			unsupported = append(unsupported, Unsupported{fmt.Sprintf("fault[%d].fsync", i), "live servers cannot draw from a file; write a distribution such as \"lognormal(100ms, 0.5)\""})
		}
	}
	for _, a := range featuresOf(x, mode) {
		why, ok := s.facts().Lacks[a.feature]
		if mode == Live && a.feature == "fault.empty_disk" {
			why, ok = "live servers keep their disks", true
		}
		if ok {
			unsupported = append(unsupported, Unsupported{a.key, why + "; remove it, or remove " + s.Name + " from systems"})
		}
	}
	return unsupported
}

// checkSimulatorOnly checks the settings that need the simulator's control over the replicas, and returns the
// unsupported ones. The simulated CPU does not work with hashicorp/raft. Initial terms and the figure16Setup
// work only with simulated raft and etcd.
func (s *System) checkSimulatorOnly(mode Mode, x *Settings) (unsupported []Unsupported) {
	ours := mode == Sim && s.Reproducible
	if mode == Sim && !ours && x.CPU.Timer != (random.Distribution{}) {
		unsupported = append(unsupported, Unsupported{"cpu.timer", "it uses the timers of the Go runtime; remove it, or remove " + s.Name + " from systems"})
	}
	for i, cost := range []Duration{x.CPU.Request, x.CPU.Entry, x.CPU.IO, x.CPU.Syscall, x.CPU.Kilobyte, x.CPU.Message} {
		if key := []string{"cpu.request", "cpu.entry", "cpu.io", "cpu.syscall", "cpu.kilobyte", "cpu.message"}[i]; mode == Sim && !ours && cost > 0 {
			unsupported = append(unsupported, Unsupported{key, "its work takes no simulated time; remove it, or remove " + s.Name + " from systems"})
		}
	}
	if s.Protocol == "zab" && s.otherProtocol && x.Zab.FirstLeader.Who != fault.Nobody {
		unsupported = append(unsupported, Unsupported{"zab.first_leader", "it does not have Zab's election; remove it, or remove " + s.Name + " from systems"})
	}
	if ours && s.electionProtocol() == "raft" {
		return unsupported
	}
	if x.Cluster.Behind > 0 {
		unsupported = append(unsupported, Unsupported{"cluster.behind", "only raft and etcd in mode \"sim\" can have servers that are behind; remove " + s.Name + " from systems"})
	}
	for i := range x.Faults {
		if x.Faults[i].Phase != "" {
			unsupported = append(unsupported, Unsupported{fmt.Sprintf("fault[%d].phase", i), "only the heartbeats of raft and etcd in mode \"sim\" can be observed; remove " + s.Name + " from systems"})
		}
	}
	for i := range x.Nodes {
		if x.Nodes[i].Term > 0 {
			unsupported = append(unsupported, Unsupported{fmt.Sprintf("node[%d].term", i), "only raft and etcd in mode \"sim\" can have a term on disk at the first start; remove " + s.Name + " from systems"})
		}
	}
	return unsupported
}

// checkWorkload returns the workload settings that the system does not support.
func (s *System) checkWorkload(mode Mode, x *Settings) (unsupported []Unsupported) {
	w := &x.Workload
	if w.Clients == 0 {
		return nil
	}
	if why := s.checkReadMode(mode, w.ReadMode); why != "" {
		unsupported = append(unsupported, Unsupported{"workload.read_mode", why})
	}
	if w.ReadMode == "lease" && x.Raft.ClockDrift == 0 {
		unsupported = append(unsupported, Unsupported{"workload.read_mode", "a lease needs a bound on the clocks' drift; write clock_drift = 0.01 and check_quorum = true in [raft]"})
	}
	return unsupported
}

// checkRequests returns the single requests that the system does not support.
func (s *System) checkRequests(mode Mode, x *Settings) (unsupported []Unsupported) {
	if len(x.Requests) > 0 && mode != Sim {
		return []Unsupported{{"request", "single requests are for simulated trials; use [workload], or remove mode \"live\""}}
	}
	for i := range x.Requests {
		if why := s.checkReadMode(mode, x.Requests[i].Read); why != "" {
			unsupported = append(unsupported, Unsupported{fmt.Sprintf("request[%d].read", i), why})
		}
	}
	return unsupported
}

// checkReadMode returns an error text if the system lacks the named read mode. It returns "" if the system
// has the read mode, or if the name is empty.
func (s *System) checkReadMode(mode Mode, name string) string {
	var names []string
	for _, m := range readModesOf(s.facts(), mode) {
		if readModes[m] == name {
			return ""
		}
		names = append(names, `"`+readModes[m]+`"`)
	}
	if name == "" {
		return ""
	}
	return fmt.Sprintf("no reads of mode %q when %s; write %s, or remove %s from systems", name, World{Mode: mode}, strings.Join(names, " or "), s.Name)
}
