package scenario

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"raftzab/internal/fault"
	"raftzab/internal/text/tomltree"
)

func TestNamesOfOtherToolsGetAdvice(t *testing.T) {
	const fault = "[[fault]]\nat = \"2s\"\n"
	for add, want := range map[string]string{
		"[network]\nlatency = \"5ms\"":                             "x.toml:11: network.latency: unknown key; use network.delay,",
		"[network]\nlatency_ms = 5":                                "use network.delay,",
		"[network]\nrate = 5":                                      "use network.bandwidth,",
		"[network]\nbandwidth = \"1.5mbit\"":                       "use bandwidth = 1500000",
		"[network]\ncorrupt = 0.1":                                 "this is not supported: TCP discards corrupted packets, so use loss instead",
		"[disk]\nlatency = \"5ms\"":                                "use disk.fsync",
		"[zab]\nsnapCount = 5":                                     "use cluster.snapshot_entries",
		"[zab]\ntickTime = 2000":                                   "use zab.tick",
		"[zookeeper]\ntickTime = 2000":                             "use zookeeper.tick",
		"[zab]\n\"zookeeper.snapCount\" = 5":                       "use cluster.snapshot_entries",
		"[zab]\nautopurge.purgeInterval = 1":                       "this is not supported",
		"[raft]\nsyncLimit = 5":                                    "the closest match is zab.sync_limit",
		"[raft]\nPreVote = true":                                   "the closest match is raft.prevote",
		"[etcd]\nheartbeat-interval = 100":                         "use etcd.heartbeat,",
		"[hashicorp]\nHeartbeatTimeout = \"1s\"":                   "use hashicorp.election_timeout,",
		"election-timeout = 1000":                                  "the closest match is raft.election_timeout",
		"network_delay = \"5ms\"":                                  "the closest match is network.delay",
		"[workload]\nreadproportion = 0.9":                         "use workload.reads,",
		"[workload]\ntarget = 100":                                 "use workload.rate",
		"[workload]\nmaxexecutiontime = 10":                        "use observe, which belongs above",
		"[workload]\nread_mode = \"linearizable\"":                 `use "readindex"`,
		"[[nemesis]]\nkind = \"crash\"":                            "use [[fault]]",
		"[sweep]\n\"network.latency\" = [\"5ms\"]":                 "use network.delay,",
		fault + "kind = \"link\"\nlatency = \"5ms\"":               "use fault[0].delay,",
		fault + "kind = \"crash\"\nduration = \"1s\"":              "use fault[0].for",
		fault + "kind = \"decommission\"":                          `use "remove"`,
		fault + "kind = \"pod-kill\"":                              `unknown kind of fault "pod-kill"; use "crash"`,
		fault + "kind = \"Power_Off\"":                             "the closest match is power-off",
		fault + "kind = \"crash\"\ntarget = \"primary\"":           `"primary" is not a target; use "leader"`,
		fault + "kind = \"cut\"\nfrom = \"n2\"":                    `use "node:2"`,
		fault + "kind = \"clock\"\nskew = \"-500ms\"":              `use back = "500ms"`,
		"[[node]]\nid = [1]\nclock_skew = \"-1 s\"":                `back = "1s"`,
		"[[run]]\nmode = \"live\"\nsystems = [\"zk\"]\ntrials = 1": `use "zookeeper"`,
	} {
		if _, err := Load([]string{writeScenario(t, minimalScenario+add+"\n")}, Options{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s\ngot  %v\nwant %s", add, err, want)
		}
	}
	_, err := Load([]string{writeScenario(t, minimalScenario+fault+"kind = \"earthquake\"\n")}, Options{})
	if err == nil || strings.Contains(err.Error(), "closest match") {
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
		steps, _ := tomltree.ParsePath(key)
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
