package scenario

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"raftzab/bench/fault"
)

func TestNamesOfOtherToolsGetAdvice(t *testing.T) {
	const fault = "[[fault]]\nat = \"2s\"\n"
	for add, want := range map[string]string{
		"[network]\nlatency = \"5ms\"":                             "x.toml:11: network.latency: unknown key; write network.delay,",
		"[network]\nlatency_ms = 5":                                "write network.delay,",
		"[network]\nrate = 5":                                      "write network.bandwidth,",
		"[network]\nbandwidth = \"1.5mbit\"":                       "write bandwidth = 1500000",
		"[network]\ncorrupt = 0.1":                                 "this is not supported: TCP discards a damaged packet, so write loss",
		"[disk]\nlatency = \"5ms\"":                                "write disk.fsync",
		"[zab]\nsnapCount = 5":                                     "write cluster.snapshot_entries",
		"[zab]\ntickTime = 2000":                                   "write zab.tick",
		"[zookeeper]\ntickTime = 2000":                             "write zookeeper.tick",
		"[zab]\n\"zookeeper.snapCount\" = 5":                       "write cluster.snapshot_entries",
		"[zab]\nautopurge.purgeInterval = 1":                       "this is not supported",
		"[raft]\nsyncLimit = 5":                                    "the nearest is zab.sync_limit",
		"[raft]\nPreVote = true":                                   "the nearest is raft.prevote",
		"[etcd]\nheartbeat-interval = 100":                         "write etcd.heartbeat,",
		"[hashicorp]\nHeartbeatTimeout = \"1s\"":                   "write hashicorp.election_timeout,",
		"election-timeout = 1000":                                  "the nearest is raft.election_timeout",
		"network_delay = \"5ms\"":                                  "the nearest is network.delay",
		"[workload]\nreadproportion = 0.9":                         "write workload.reads,",
		"[workload]\ntarget = 100":                                 "write workload.rate",
		"[workload]\nmaxexecutiontime = 10":                        "write observe, which stands above",
		"[workload]\nread_mode = \"linearizable\"":                 `write "readindex"`,
		"[[nemesis]]\nkind = \"crash\"":                            "write [[fault]]",
		"[sweep]\n\"network.latency\" = [\"5ms\"]":                 "write network.delay,",
		fault + "kind = \"link\"\nlatency = \"5ms\"":               "write fault[0].delay,",
		fault + "kind = \"crash\"\nduration = \"1s\"":              "write fault[0].for",
		fault + "kind = \"decommission\"":                          `write "remove"`,
		fault + "kind = \"pod-kill\"":                              `unknown kind of fault "pod-kill"; write "crash"`,
		fault + "kind = \"Power_Off\"":                             "the nearest is power-off",
		fault + "kind = \"crash\"\ntarget = \"primary\"":           `"primary" is not a target; write "leader"`,
		fault + "kind = \"cut\"\nfrom = \"n2\"":                    `write "node:2"`,
		fault + "kind = \"clock\"\nskew = \"-500ms\"":              `write back = "500ms"`,
		"[[node]]\nid = [1]\nclock_skew = \"-1 s\"":                `back = "1s"`,
		"[[run]]\nmode = \"live\"\nsystems = [\"zk\"]\ntrials = 1": `write "zookeeper"`,
	} {
		if _, err := Load([]string{writeScenario(t, minimalScenario+add+"\n")}, Options{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s\ngot  %v\nwant %s", add, err, want)
		}
	}
	_, err := Load([]string{writeScenario(t, minimalScenario+fault+"kind = \"earthquake\"\n")}, Options{})
	if err == nil || strings.Contains(err.Error(), "nearest") {
		t.Errorf("no kind is similar, but got %v", err)
	}
}

// Each row must name a key or value that exists, and no earlier row may hide one of its names.
func TestForeignNamesLeadToOurs(t *testing.T) {
	for _, row := range foreignKeys {
		if row.ours != "" && !slices.ContainsFunc(allKeys(), func(k schemaKey) bool { return join(k.section, k.name) == row.ours }) {
			t.Errorf("there is no key %s", row.ours)
		}
	}
	values := map[string][]string{"kind": validValues(reflect.TypeFor[fault.Kind]()), "target": validValues(reflect.TypeFor[fault.Target]()), "systems": systemNames()}
	for _, key := range Keys() {
		steps, _ := parsePath(key)
		f, _ := fieldAt(documentType, steps)
		values[f.name] = append(values[f.name], f.oneof...)
	}
	for _, row := range foreignValues {
		for key := range strings.FieldsSeq(row.in) {
			if row.ours != "" && !slices.Contains(values[key], row.ours) {
				t.Errorf("%s has no value %s", key, row.ours)
			}
		}
	}
	for _, rows := range [][]foreignName{foreignKeys, foreignValues} {
		for _, row := range rows {
			in, _, _ := strings.Cut(row.in, " ")
			for name := range strings.FieldsSeq(row.names) {
				if found, _ := findForeign(rows, in, name); found != row {
					t.Errorf("%s is in two rows", name)
				}
			}
		}
	}
}
