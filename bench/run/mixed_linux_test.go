package run

import (
	"slices"
	"strings"
	"testing"

	"raftzab/bench/baseline/zookeeper"
	"raftzab/bench/fault"
	"raftzab/bench/random"
	"raftzab/protocols"
	"raftzab/results"
)

// One of our servers succeeds the other, and leads a real one. In the end all logs are equal.
func TestAMixedEnsembleFailsOver(t *testing.T) {
	if testing.Short() {
		t.Skip("runs real processes")
	}
	c := liveCell("mixed", 800*ms)
	c.Settings.Zab.Ours, c.Loopback = 2, true
	c.Settings.Faults = []Planned{{At: random.Always(second), Kind: fault.Crash, Target: fault.Target{Who: fault.Leader}, For: 500 * ms}}
	c.Settings.Probe.Interval, c.Settings.Limit = 20*ms, 60_000*ms
	system, err := Lookup("mixed")
	if err != nil {
		t.Fatal(err)
	}
	if why := system.Missing(c.World()); why != "" {
		t.Skip(why)
	}
	rows, sum := measure(t, c, 1)
	for _, r := range rows {
		if r.Outcome != results.OK || r.Leader < 2 || !(r.ActivateMS > 0) || !(r.OutageMS > 0) {
			t.Errorf("%+v", r)
		}
	}
	if !slices.ContainsFunc(sum.Observed, func(line string) bool { return strings.HasSuffix(line, "equal byte by byte") }) || len(sum.Breaches) > 0 {
		t.Errorf("the logs: %q, %v", sum.Observed, sum.Breaches)
	}
}

// Servers 2 and 3 are ours. What real servers do to their logs without them is not.
func TestDifferencesBetweenLogsCountAsOurs(t *testing.T) {
	s := Settings{Cluster: Cluster{Voters: 3, Observers: 1}, Zab: Zab{Ours: 2}}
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
		if got := s.blames(c.found); got != c.ours {
			t.Errorf("%s: ours is %t", name, got)
		}
	}
}
