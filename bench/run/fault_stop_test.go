package run_test

import (
	"testing"

	"raftzab/results"
)

func TestOnlyEtcdHandsOverAtAStop(t *testing.T) {
	for system, limits := range map[string][2]float64{"etcd": {0, 40}, "raft": {100, 400}, "zab": {200, 300}, "zookeeper": {500, 900}} {
		if took := medianFailover(runFaults(t, system, 5, "", `{at = "3s", kind = "stop", target = "leader", for = "2s"}`)); !(took > limits[0] && took < limits[1]) {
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
