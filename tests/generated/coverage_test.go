package generated

import (
	"slices"
	"strings"
	"testing"

	"raftzab/experiments/scenario"
	"raftzab/internal/fault"
	"raftzab/internal/results"
)

// notDrawn lists the keys that the generator leaves out, by reason. A name that ends with a dot stands for a
// whole section.
var notDrawn = map[string][]string{
	"stands for other keys":   {"conditions", "systems", "trials"},
	"repeats a key of [raft]": {"node[0].disconnect_timeout"},
	"is only for a model":     {"zab.shared_cores"},
	"does not change a trial": {"claims", "minutes", "figure[0].", "style.", "verdict[0]."},
	"selects cells or trials": {"run[0].quick", "run[0].cases", "run[0].unsupported", "goal", "plan[0]."},
	"is for live runs":        {"run[0].turns", "run[0].boots", "run[0].loopback", "workload.warmup", "zab.ours", "zab.jvm", "zab.jvm_warmup", "zab.warm_jvm", "system[0]."},
	"is for live products": {"clients.library", "clients.deadline", "clients.session_timeout",
		"clients.keepalive", "clients.keepalive_timeout",
		"workload.preload"},
	"is for systems without replay": {"raft.require_leader", "etcd.require_leader", "raft.commit_timeout", "etcd.commit_timeout", "raft.leader_lease_timeout",
		"etcd.leader_lease_timeout", "hashicorp.", "etcd-server.", "consul-server.", "mixed.", "zookeeper."},
	"is refused or ignored by etcd": {"etcd.candidate_timeout", "etcd.disconnect_timeout", "etcd.clock_drift", "etcd.commit_notice", "etcd.max_stale", "etcd.caught_up", "etcd.backtrack", "etcd.max_entries", "etcd.chunk_size", "etcd.trailing"},
}

func isExcused(key string) bool {
	for _, names := range notDrawn {
		if isAmong(key, names) {
			return true
		}
	}
	return false
}

func isAmong(key string, names []string) bool {
	return slices.ContainsFunc(names, func(name string) bool {
		return key == name || (strings.HasSuffix(name, ".") && strings.HasPrefix(key, name))
	})
}

func TestGeneratorDrawsAllKeysKindsAndTargets(t *testing.T) {
	dir := newFolder(t)
	keys, kinds, targets := map[string]bool{}, map[fault.Kind]bool{}, map[fault.Who]bool{}
	for seed := range uint64(2000) {
		g := generateMixed(seed)
		var fresh []string
		for _, s := range g.sections {
			prefix := s.prefix()
			for _, k := range s.keys {
				if !keys[prefix+k[0]] {
					fresh = append(fresh, prefix+k[0])
				}
			}
		}
		if fresh == nil && seed >= 200 {
			continue // loading takes much longer than generating
		}
		cell, err := load(dir, "keys", g.sections)
		if err != nil {
			continue
		}
		for _, key := range fresh {
			keys[key] = true
		}
		for _, f := range cell.Settings.Faults {
			kinds[f.Kind], targets[f.Target.Who] = true, true
		}
	}
	for _, key := range scenario.Keys() {
		if excused := isExcused(key); keys[key] == excused {
			t.Errorf("%s: drawn in an accepted scenario: %v, listed in notDrawn: %v; do one of the two", key, keys[key], excused)
		}
	}
	for kind := range fault.AllKinds {
		if !kinds[kind] {
			t.Errorf("no accepted scenario has the kind %v; draw it in generator_mixed_test.go", kind)
		}
	}
	if len(targets) != int(fault.Down)+1 {
		t.Errorf("accepted scenarios have only the targets %v", targets)
	}
}

// The oracles skip a column that does not exist, so that they also run on earlier versions.
func TestCheckedColumnsExist(t *testing.T) {
	row := results.NewTrial()
	_, isText := row.Value("idle_faults").(string)
	if !isText || row.Value("cause") == nil || row.Value("leader_stayed") == nil {
		t.Error("cause, leader_stayed or idle_faults is missing")
	}
	if row.Value("longest_wait_ms") == nil || row.Value("failed_prevotes") == nil {
		t.Error("longest_wait_ms or failed_prevotes is missing")
	}
}
