package settings

import (
	"testing"

	"raftzab/internal/catalog"
	"raftzab/protocols"
)

const (
	crashLeader = `"Faults": [{"Kind": "crash", "Target": "leader"}]`
	farServer   = `"Links": [{"From": [1, 2], "To": [3], "Both": true, "Delay": "75ms"}]`
	threeVoters = `"Cluster": {"Voters": 3}`
)

func settingsOf(keys string) *Settings { return Of([]byte("{" + threeVoters + "," + keys + "}")) }

func TestOnlyAFailureOfTheLeaderLeavesAClusterFitForReuse(t *testing.T) {
	for _, c := range []struct {
		system, keys string
		needsNew     bool
	}{
		{"zookeeper", farServer, false},
		{"zookeeper", crashLeader, false},
		{"etcd-server", `"Faults": [{"Kind": "isolate", "Target": "leader", "For": "5s"}]`, false},
		{"zookeeper", `"Faults": [{"Kind": "isolate", "Target": "follower", "For": "300ms"}]`, true},
		{"zookeeper", `"Faults": [{"Kind": "crash", "Target": "node:3"}]`, true},
		{"etcd-server", `"Faults": [{"Kind": "disk", "Target": "leader", "Fsync": "50ms"}]`, true},
		{"etcd-server", `"Faults": [{"Kind": "crash", "Target": "leader"}, {"Kind": "crash", "Target": "leader"}]`, true},
		{"etcd-server", crashLeader + "," + farServer, true},
		{"etcd-server", crashLeader + "," + farServer + `, "Cluster": {"Voters": 3, "Leader": "random"}`, false},
		{"etcd-server", crashLeader + `, "Nodes": [{"ID": [2], "Timeout": "1s-2s"}]`, true},
		{"etcd-server", crashLeader + `, "Cluster": {"Voters": 3, "SnapshotEntries": 100}`, true},
		{"etcd-server", crashLeader + `, "Observe": "9s"`, false},
		{"consul-server", crashLeader + `, "Observe": "9s"`, true},
		{"zookeeper", crashLeader + `, "Zab": {"JVMWarmup": "60s"}`, true},
		{"zookeeper", crashLeader + `, "Columns": ["writes_lost"]`, true},
		{"mixed", crashLeader, true},
	} {
		if got := NeedsNewCluster(settingsOf(c.keys), catalog.Of(c.system)); got != c.needsNew {
			t.Errorf("%s with %s needs a new cluster: %t, want %t", c.system, c.keys, got, c.needsNew)
		}
	}
}

func TestOnlyZabGetsALeaderAndOnlyWhereItMatters(t *testing.T) {
	for _, c := range []struct {
		system, keys string
		want         protocols.NodeID
	}{
		{"zookeeper", crashLeader + "," + farServer, 3},
		{"zookeeper", crashLeader, protocols.None},
		{"zookeeper", `"Faults": [{"Kind": "disk", "Target": "nodes:1,2"}]`, 3},
		{"zookeeper", `"Faults": [{"Kind": "disk", "Target": "nodes:1,2,3"}]`, protocols.None},
		{"etcd-server", crashLeader + "," + farServer, protocols.None},
		{"zookeeper", crashLeader + "," + farServer + `, "Zab": {"FirstLeader": "node:1"}`, protocols.None},
	} {
		if got := NaturalLeader(settingsOf(c.keys), catalog.Of(c.system), false); got != c.want {
			t.Errorf("%s with %s starts with leader %d, want %d", c.system, c.keys, got, c.want)
		}
	}
}
