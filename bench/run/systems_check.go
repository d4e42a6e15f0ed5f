package run

import (
	"fmt"
	"strings"

	"raftzab/internal/catalog"
	"raftzab/internal/fault"
	"raftzab/internal/random"
	"raftzab/internal/settings"
	"raftzab/zab"
)

// If a scenario uses a setting that a system does not support, the result is an error (see catalog.System.Lacks).
// Settings that it merely ignores cause only a warning (see System.ignores). TestNoSettingIsIgnored
// checks that each key either has an effect on a system or is reported.

// Unsupported names a setting that a system does not support, and gives the reason.
type Unsupported struct{ Key, Reason string }

// Check returns the settings that the system does not support.
func (s *System) Check(mode Mode, x *settings.Settings) []Unsupported {
	unsupported := append(s.checkSimulatorOnly(mode, x), s.checkOptions(mode, x)...)
	unsupported = append(unsupported, s.checkWorkload(mode, x)...)
	unsupported = append(unsupported, s.checkRequests(mode, x)...)
	unsupported = append(unsupported, s.checkProductOnly(mode, x)...)
	if s.check != nil {
		unsupported = append(unsupported, s.check(mode, x)...)
	}
	return unsupported
}

// A featureUse is a scenario key whose value needs a feature that some systems lack.
type featureUse struct {
	key     string
	feature string        // a key of catalog.System.Lacks
	tags    *settings.Key // nil for a key of [[fault]] or [[node]]
}

// featuresOf returns the optional features that the settings use.
func featuresOf(x *settings.Settings, mode Mode) (list []featureUse) {
	// These keys need a feature only with one of their values.
	byValue := map[string]bool{
		"network.channel":    mode == Sim && x.Network.Channel == settings.Datagram,
		"raft.check_quorum":  x.Raft.CheckQuorum != nil && !*x.Raft.CheckQuorum,
		"workload.monotonic": x.Workload.Clients > 0 && settings.IsTrue(x.Workload.Monotonic),
		"zab.sync":           x.Zab.Sync == zab.SyncQuorum.String(),
	}
	for i := range settings.Keys {
		k := &settings.Keys[i]
		isUsed, dependsOnValue := byValue[k.Name]
		if !dependsOnValue {
			isUsed = (k.Only != "" || catalog.IsLacked(k.Name)) && k.IsSetIn(x)
		}
		if isUsed {
			list = append(list, featureUse{k.Name, k.Name, k})
		}
	}
	addIf := func(isUsed bool, section string, i int, key string) {
		if isUsed {
			list = append(list, featureUse{key: fmt.Sprintf("%s[%d].%s", section, i, key), feature: section + "." + key})
		}
	}
	if len(x.Nodes) > 0 {
		list = append(list, featureUse{key: "node", feature: "node"})
	}
	for i := range x.Faults {
		addIf(x.Faults[i].Fail, "fault", i, "fail")
		addIf(x.Faults[i].CaughtUp, "fault", i, "caught_up")
		addIf(x.Faults[i].EmptyDisk, "fault", i, "empty_disk")
	}
	for i := range x.Nodes {
		addIf(x.Nodes[i].Timeout != settings.Range{}, "node", i, "election_timeout")
		addIf(x.Nodes[i].Disconnect != settings.Range{}, "node", i, "disconnect_timeout")
	}
	return list
}

// whyLacks returns why the system does not have a feature, or "".
func (s *System) whyLacks(use featureUse, mode Mode, x *settings.Settings) string {
	facts := s.facts()
	switch {
	case mode == Live && use.feature == "fault.empty_disk":
		return "live servers keep their disks"
	case facts.Lacks[use.feature] != "", use.tags == nil, x.Declared != nil:
		return facts.Lacks[use.feature]
	case (use.tags.Section == "raft" || use.tags.Section == "zab") && use.tags.Section != facts.Protocol:
		return "" // the key is for the other systems of the scenario
	case !catalog.BuiltIn(s.Name): // a registered system has the keys of our Raft or Zab
		return use.tags.WhyNotIn(facts.Protocol)
	}
	return use.tags.WhyNotIn(s.Name)
}

// checkOptions returns the settings that need a feature that the system lacks.
func (s *System) checkOptions(mode Mode, x *settings.Settings) (unsupported []Unsupported) {
	for i := range x.Faults {
		if f := x.Faults[i].Fsync; mode == Live && f != nil && f.Shape == random.Samples && s.facts().InjectsDiskFaults() {
			unsupported = append(unsupported, Unsupported{fmt.Sprintf("fault[%d].fsync", i),
				"its live servers cannot draw from a file; use a distribution such as \"lognormal(100ms, 0.5)\""})
		}
	}
	for _, use := range featuresOf(x, mode) {
		if why := s.whyLacks(use, mode, x); why != "" {
			unsupported = append(unsupported, Unsupported{use.key, why + "; remove it, or remove " + s.Name + " from systems"})
		}
	}
	return unsupported
}

// checkSimulatorOnly checks the settings that need the simulator's control over the replicas, and returns the
// unsupported ones. The simulated CPU does not work with hashicorp/raft. Initial terms and the figure16Setup
// work only with simulated raft, etcd and etcd-server.
func (s *System) checkSimulatorOnly(mode Mode, x *settings.Settings) (unsupported []Unsupported) {
	ours := mode == Sim && s.Reproducible
	if mode == Sim && !ours && x.CPU.Timer != (random.Distribution{}) {
		unsupported = append(unsupported, Unsupported{"cpu.timer", "it uses the timers of the Go runtime; remove it, or remove " + s.Name + " from systems"})
	}
	for i, cost := range []settings.Duration{x.CPU.Request, x.CPU.Entry, x.CPU.IO, x.CPU.Syscall, x.CPU.Kilobyte, x.CPU.Message} {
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
		unsupported = append(unsupported, s.onlySimulatedRaft("cluster.behind", "can have servers that are behind"))
	}
	for i := range x.Faults {
		if x.Faults[i].Phase != "" {
			unsupported = append(unsupported, s.onlySimulatedRaft(fmt.Sprintf("fault[%d].phase", i), "show their heartbeats"))
		}
	}
	for i := range x.Nodes {
		if x.Nodes[i].Term > 0 {
			unsupported = append(unsupported, s.onlySimulatedRaft(fmt.Sprintf("node[%d].term", i), "can start with a term on disk"))
		}
	}
	return unsupported
}

// checkWorkload returns the workload settings that the system does not support.
func (s *System) checkWorkload(mode Mode, x *settings.Settings) (unsupported []Unsupported) {
	w := &x.Workload
	if w.Clients == 0 {
		return nil
	}
	if why := s.checkReadMode(mode, w.ReadMode); why != "" {
		unsupported = append(unsupported, Unsupported{"workload.read_mode", why})
	} else if w.ReadMode == "lease" && x.Raft.ClockDrift == 0 {
		drift := 0.01 // a bound below the scenario's own drifts would break the lease
		for _, n := range x.Nodes {
			drift = max(drift, n.ClockDrift, -n.ClockDrift)
		}
		for _, f := range x.Faults {
			drift = max(drift, f.Drift, -f.Drift)
		}
		unsupported = append(unsupported, Unsupported{"workload.read_mode", "a lease needs a bound on the clocks' drift; " +
			fmt.Sprintf("use clock_drift = %g and check_quorum = true in [raft]", drift)})
	}
	return unsupported
}

// checkRequests returns the single requests that the system does not support.
func (s *System) checkRequests(mode Mode, x *settings.Settings) (unsupported []Unsupported) {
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
	return fmt.Sprintf("no reads of mode %q when %s; use %s, or remove %s from systems", name, World{Mode: mode}, strings.Join(names, " or "), s.Name)
}

func (s *System) onlySimulatedRaft(key, ability string) Unsupported {
	return Unsupported{key, `only raft, etcd and etcd-server in mode "sim" ` + ability + "; remove " + s.Name + " from systems"}
}
