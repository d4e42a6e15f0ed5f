package winner

import (
	"cmp"
	"encoding/json"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"raftzab/bench/fault"
	"raftzab/internal/settings"
)

// An easier task is no merit, so two cells are ranked only under equal conditions. Every key is a condition unless this
// file lists it. A key that nobody has classified can thus withhold a winner, but never name a false one.

// designChoices are what an operator or a protocol designer chooses in order to do better. The entries params and system
// stand for all keys of a registered system and of a declared program.
//
// The clients' library and request timeout are no such choices, because they define which requests count as failed.
var designChoices = strings.Fields(`
	params system timeouts node.election_timeout node.disconnect_timeout
	cluster.voters cluster.observers cluster.spare cluster.leader cluster.snapshot_entries

	raft.election_timeout raft.heartbeat raft.candidate_timeout raft.disconnect_timeout raft.prevote raft.check_quorum
	raft.forward raft.clock_drift raft.commit_notice raft.commit_timeout raft.backtrack raft.window raft.max_entries
	raft.chunk_size raft.trailing raft.ticks

	zab.tick zab.init_limit zab.sync_limit zab.finalize_wait zab.finalize_early zab.connected_candidates
	zab.min_notification_interval zab.max_notification_interval zab.connect_retry zab.observer_election_delay
	zab.committed_log zab.sync zab.first_leader zab.last_counter zab.ours zab.jvm

	workload.read_mode workload.monotonic workload.attach workload.stay workload.find_leader writers.attach readers.attach
	clients.session_timeout clients.keepalive clients.keepalive_timeout`)

// measurementKeys only say what is recorded.
var measurementKeys = strings.Fields("limit columns probe.timeline workload.window workload.visibility_batches")

// ownConditions exist only for ZooKeeper, so they cannot be equal between it and another system.
var ownConditions = strings.Fields("zab.shared_cores zab.jvm_warmup")

var listIndex = regexp.MustCompile(`\[\d+\]`)

// unequalCondition returns the first key, without its list index, that gives two sides different tasks, or "".
func unequalCondition(a, b Side) string {
	x, y := valuesOf(a.Settings), valuesOf(b.Settings)
	keys := slices.AppendSeq(slices.Collect(maps.Keys(x)), maps.Keys(y))
	slices.Sort(keys)
	for _, key := range keys {
		if name := listIndex.ReplaceAllString(key, ""); !reflect.DeepEqual(x[key], y[key]) && !mayDiffer(name, a, b) {
			return name
		}
	}
	return ""
}

func mayDiffer(key string, a, b Side) bool {
	section, _, _ := strings.Cut(key, ".")
	isOtherSystem := a.Cell.System != b.Cell.System
	placesLeader := key == "cluster.leader" || key == "zab.first_leader" && !isOtherSystem
	switch {
	case placesLeader && slices.ContainsFunc(a.Settings.Faults, namesServers): // it decides whether the fault hits the leader
		return false
	case slices.Contains(ownConditions, key):
		return isOtherSystem
	}
	return slices.Contains(designChoices, key) || slices.Contains(designChoices, section) || slices.Contains(measurementKeys, key)
}

func namesServers(f settings.FaultSpec) bool {
	return len(slices.Concat(f.Target.Named(), f.From.Named(), f.To.Named())) > 0 || f.Groups != nil && f.Target.Who == fault.Nobody
}

// valuesOf returns the settings by key. A [[node]] that only sets timeouts is a design choice as a whole, with its IDs.
func valuesOf(s *settings.Settings) map[string]any {
	rest := *s
	rest.Nodes = slices.DeleteFunc(slices.Clone(s.Nodes), func(n settings.Node) bool {
		return reflect.DeepEqual(n, settings.Node{ID: n.ID, Timeout: n.Timeout, Disconnect: n.Disconnect})
	})
	rest.Workload.From = cmp.Or(s.Workload.From, "warmup") // a default that manifests do not spell out
	text, _ := json.Marshal(rest)                          // manifests encode the same type
	return settings.Values(text)
}
