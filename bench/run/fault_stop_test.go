package run_test

import (
	"testing"

	"raftzab/internal/results"
)

func TestOnlyEtcdHandsOverAtAStop(t *testing.T) {
	for system, limits := range map[string][2]float64{"etcd": {0, 40}, "raft": {100, 400}, "zab": {200, 400}, "zookeeper": {500, 900}} {
		keys := noProbes + map[string]string{"raft": shortTimeouts}[system]
		rows := runFaults(t, system, 5, keys, `{at = "3s", kind = "stop", target = "leader", for = "2s"}`)
		if took := medianFailover(rows); !(took > limits[0] && took < limits[1]) {
			t.Errorf("%s has a new leader after %v ms", system, took)
		}
	}
}

func TestRollingRestartFollowsItsOrder(t *testing.T) {
	roll := func(observe, keys string) []results.Trial {
		return runFaults(t, "raft", 10, withProbes+"raft.prevote = true\nobserve = '"+observe+"'", `{at = "2s", kind = "rolling-restart"`+keys+"}")
	}
	last, first, handover, short := roll("9s", ""), roll("9s", `, order = "leader-first"`), roll("9s", ", handover = true"), roll("3s", "")
	for i := range last {
		if last[i].LeaderChanges != 1 || !(first[i].LeaderChanges >= 2) || handover[i].LeaderChanges != 1 || !(handover[i].DownMS < last[i].DownMS/2) {
			t.Errorf("leader last: %+v\nfirst: %+v\nhandover: %+v", last[i], first[i], handover[i])
		}
		if short[i].Outcome != results.Censored || short[i].DownMS >= 0 {
			t.Errorf("an unfinished restart is %s, with %v ms", short[i].Outcome, short[i].DownMS)
		}
	}
}

// The leader chooses server 2 unless it knows that this server is gone.
func TestEtcdAvoidsOnlyASuccessorWhoseLossItHasNoticed(t *testing.T) {
	for _, c := range []struct {
		kind, stopAt string
		handsOver    bool
	}{
		{"crash", "10.1s", true}, {"crash", "10.001s", false}, {"power-off", "10.1s", false}, {"power-off", "15.1s", true},
		{"isolate", "14.9s", false}, {"isolate", "15.1s", true}, {"pause", "15.1s", true},
	} {
		s := loadFaults(t, "etcd", 3, "timeouts = 'defaults'\ncluster.leader = 'node:1'\netcd.prevote = true",
			`{at = "10s", kind = "`+c.kind+`", target = "node:2"}`, `{at = "`+c.stopAt+`", kind = "stop", target = "leader"}`)
		s.Cells[0].Settings.Cluster.Voters = 5
		if took := medianFailover(runCell(t, &s.Cells[0])); c.handsOver && !(took < 50) || !c.handsOver && !(took > 7000) {
			t.Errorf("after %s at 10s and a stop at %s, etcd has a new leader after %v ms; want a handover: %t", c.kind, c.stopAt, took, c.handsOver)
		}
	}
}
