package run

import (
	"testing"

	"raftzab/bench/baseline/zookeeper"
	"raftzab/internal/fault"
	"raftzab/internal/random"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/testenv/need"
	"raftzab/protocols"
)

// The ensemble has one real ZooKeeper server and two servers with our Zab. The leader crashes, and one of our
// servers becomes the new leader. The logs show no defect of our Zab. The real server's log may have a gap, because
// the crash can find its disk behind (ZOOKEEPER-4409, fixed in 3.9.3).
func TestAMixedEnsembleFailsOver(t *testing.T) {
	need.Slow(t)
	c := liveCell("mixed", 800*ms)
	c.Settings.Zab.Ours, c.Loopback = 2, true
	c.Settings.Faults = []settings.FaultSpec{{At: random.Always(second), Kind: fault.Crash, Target: fault.Target{Who: fault.Leader}, For: 500 * ms}}
	c.Settings.Probe.Interval, c.Settings.Limit = 20*ms, 60_000*ms
	NeedSystem(t, c)
	rows, _ := measure(t, c, 1)
	for _, r := range rows {
		if r.Outcome != results.OK || !(r.Leader >= 2) || !(r.ActivateMS > 0) || !(r.OutageMS > 0) {
			t.Errorf("row = %+v, want ok, server 2 or 3 as the leader, activate_ms and outage_ms", r)
		}
		if r.Safety != results.Passed {
			t.Errorf("safety = %q, want %q, which means that the logs were compared", r.Safety, results.Passed)
		}
	}
}

// Our leader sends a restarted follower the transactions that the follower has missed. Set ZOOKEEPER_HOME to
// test another version of ZooKeeper.
func TestFollowersRejoinOurLeaderWhileClientsWrite(t *testing.T) {
	need.Slow(t)
	c := liveCell("mixed", 4000*ms)
	c.Settings.Zab.Ours, c.Loopback = 2, true
	c.Settings.Probe.Interval, c.Settings.Observe, c.Settings.Limit = 50*ms, 9000*ms, 60_000*ms
	_, w := bootWorker(t, c)
	restart := func(id NodeID) (results.Trial, error) {
		target := fault.Target{Who: fault.Fixed, Node: id}
		c.Settings.Faults = []settings.FaultSpec{{At: random.Always(second), Kind: fault.Crash, Target: target, For: 500 * ms}}
		return w.runOnce(0)
	}
	leader := fault.Leading(3, w.servers)
	for try := 0; leader == 1 && try < 3; try++ { // the JVM leads; our servers elect one of them while it restarts
		if _, err := restart(1); err != nil {
			t.Fatal(err)
		}
		leader = fault.Leading(3, w.servers)
	}
	if leader != 2 && leader != 3 {
		t.Fatalf("leader = %d, want one of our servers, 2 or 3", leader)
	}
	for _, id := range []NodeID{1, 5 - leader} { // a real server and our follower
		if row, err := restart(id); err != nil || row.Outside != 0 || row.LeaderChanges != 0 {
			t.Errorf("server %d: %v outside, %v new leaders (%v)", id, row.Outside, row.LeaderChanges, err)
		}
	}
}

func TestWhichVersionsOfZooKeeperWriteTheirHistoryFirst(t *testing.T) {
	for version, want := range map[string]bool{"3.6.4": false, "3.7.2": false, "3.8.0": false, "3.8.4": false, "3.8.5": true, "3.9.1": false, "3.9.2": true, "3.10.0": true, "4.0": true} {
		if syncsBeforeAck(version) != want {
			t.Errorf("syncsBeforeAck(%q) = %t, want %t", version, !want, want)
		}
	}
}

// Servers 2 and 3 run our Zab. Missing or repeated transactions in the logs of the real servers do not count
// as defects of our Zab.
func TestWhichLogDifferencesAreDefectsOfOurZab(t *testing.T) {
	s := settings.Settings{Cluster: settings.Cluster{Voters: 3, Observers: 1}, Zab: settings.Zab{Ours: 2}}
	some := []protocols.EntryID{{Epoch: 1, Index: 1}}
	for name, c := range map[string]struct {
		found zookeeper.Comparison
		ours  bool
	}{
		"equal logs":                    {zookeeper.Comparison{}, false},
		"a hole in a real server's log": {zookeeper.Comparison{Lost: some, Servers: map[NodeID]zookeeper.Flaws{1: {Missing: 1}, 3: {}}}, false},
		"repetitions in an observer's":  {zookeeper.Comparison{Servers: map[NodeID]zookeeper.Flaws{4: {Repeated: 1}}}, false},
		"a hole in ours":                {zookeeper.Comparison{Lost: some, Servers: map[NodeID]zookeeper.Flaws{2: {Missing: 1}}}, true},
		"other bytes":                   {zookeeper.Comparison{Different: some}, true},
		"an acknowledged write nowhere": {zookeeper.Comparison{Gone: some}, true},
	} {
		if got := isOurDefect(&s, c.found); got != c.ours {
			t.Errorf("%s: ours is %t", name, got)
		}
	}
}
