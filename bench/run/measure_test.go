package run

import (
	"slices"
	"strings"
	"testing"

	"raftzab/bench/fault"
	"raftzab/bench/random"
	"raftzab/protocols"
	"raftzab/results"
)

// An election of Zab as the simulator has it at delays of up to 10 ms: 3 wins round 2, but
// 2 changes its mind, so 3 finds no majority of followers. 4 wins round 3, to which it was
// called by others. Server 1 of another trial starts meanwhile, in round 1 of its own.
func TestRoundsAreThoseOfAllVoters(t *testing.T) {
	began, voted, won := protocols.RoundBegan, protocols.VoteCast, protocols.Elected
	type step struct {
		node  NodeID
		kind  protocols.EventKind
		round uint64
	}
	second := []step{{4, began, 2}, {4, voted, 2}, {3, began, 2}, {3, voted, 2}, {1, began, 2}, {1, voted, 2}, {2, began, 2}, {2, voted, 2}}
	for _, c := range []struct {
		name          string
		steps         []step
		rounds, split results.Number
	}{
		{"one", append(slices.Clone(second), step{4, won, 2}), 1, 0},
		{"another server won before", append(slices.Clone(second), step{3, won, 2}, step{2, voted, 2}, step{3, began, 3}, step{3, voted, 3}, step{1, began, 3}, step{1, voted, 3}, step{4, voted, 3}, step{4, won, 3}), 2, 0},
		{"nobody won before", append(slices.Clone(second), step{1, began, 3}, step{1, voted, 3}, step{4, voted, 3}, step{4, won, 3}), 2, 1},
		{"a server starts", append(slices.Clone(second), step{5, began, 1}, step{5, voted, 1}, step{5, voted, 2}, step{4, won, 2}), 1, 0},
	} {
		e := election{protocol: "zab", nodes: 5}
		e.reset()
		e.begun, e.t0, e.old, e.oldEpoch = true, 1, 5, 1
		view := &still{epochs: make([]uint64, 5)}
		for i, s := range c.steps {
			e.observe(Time(i+2), s.node, &protocols.Event{Kind: s.kind, Epoch: s.round}, view)
		}
		e.observe(100, 4, &protocols.Event{Kind: protocols.Activated, Epoch: 2}, view)
		row := results.NewTrial()
		if e.report(&row, true); row.Rounds != c.rounds || row.SplitRounds != c.split || row.Leader != 4 {
			t.Errorf("%s: %v rounds, %v of them split, leader %v", c.name, row.Rounds, row.SplitRounds, row.Leader)
		}
	}
}

// Of five servers the leader and a follower are gone. The greatest number among the other
// three wins in Zab, whoever the follower was.
func TestTheBestServerIsOneThatIsLeft(t *testing.T) {
	cell := failover("zab", fault.Crash, 20)
	cell.Settings.Probe.Interval = 0
	cell.Settings.Network.Delay = random.Always(5 * Time(ms))
	cell.Settings.Faults[0].Target.Who = fault.Minority
	rows, _ := measure(t, cell, 1)
	for _, r := range rows {
		if r.BestLeader != 1 {
			t.Errorf("trial %d: %v won, and is not the best", r.Trial, r.Leader)
		}
	}
	e := election{protocol: "zab", nodes: 5}
	e.reset()
	e.begin(1, fault.Fault{Kind: fault.Crash, Nodes: []NodeID{4, 5}}, &still{epochs: make([]uint64, 5)})
	e.winner, e.active = 3, 2
	e.repaired(fault.Fault{Kind: fault.Restart, Nodes: []NodeID{4}})
	if left := e.bestWon(); left != 1 {
		t.Errorf("3 won before 4 was back: %v", left)
	}
	e.active = 0
	e.repaired(fault.Fault{Kind: fault.Restart, Nodes: []NodeID{4}})
	if back := e.bestWon(); back != 0 {
		t.Errorf("3 won although 4 was back: %v", back)
	}
}

// Of messages to the old leader those count that it can get.
func TestMessagesToTheOldLeaderCountWhileItRuns(t *testing.T) {
	e := election{protocol: "raft", nodes: 3, countable: func(uint8) bool { return true }}
	e.reset()
	e.begun, e.old, e.dead = true, 3, true
	e.sent(1, 3, 0, 10, []NodeID{3})
	e.sent(1, 2, 0, 10, []NodeID{3})
	e.sent(1, 3, 0, 10, nil) // it has started again
	e.sent(3, 1, 0, 10, nil)
	if e.messages != 2 || e.bytes != 20 {
		t.Errorf("%d messages, %d bytes", e.messages, e.bytes)
	}
}

// A partition strikes a leader that loses its majority, or whom others can still depose.
func TestAPartitionThatLeavesTheLeaderItsMajorityElectsNobody(t *testing.T) {
	for _, c := range []struct {
		groups [][]NodeID
		want   bool
	}{
		{[][]NodeID{{1, 2}, {3, 4, 5}}, true},
		{[][]NodeID{{1, 4, 5}, {2, 3}}, false},
		{[][]NodeID{{1, 2, 6, 7}, {3, 4, 5}}, true}, // observers have no vote
		{[][]NodeID{{2, 3, 4, 5}}, true},
		{[][]NodeID{{1, 2, 4, 5}, {2, 3, 4, 5}}, true},
	} {
		if got := !keepsMajority(fault.Fault{Kind: fault.Partition, Groups: c.groups}, 1, 5); got != c.want {
			t.Errorf("%v strikes leader 1: %t", c.groups, got)
		}
	}
	cell := failover("raft", fault.Partition, 10)
	cell.Settings.Faults[0].Groups = [][]NodeID{{1, 4, 5}, {2, 3}} // 1 is the leader
	rows, _ := measure(t, cell, 1)
	for _, r := range rows {
		if r.Outcome != results.OK || there(r.ElectMS) {
			t.Errorf("trial %d: %v, elected after %v ms", r.Trial, r.Outcome, r.ElectMS)
		}
	}
}

// Candidates whose timeouts are shorter than a round trip never win, so that there is no
// leader for the fault.
func TestAFaultThatFindsNoLeaderSaysSo(t *testing.T) {
	for _, system := range []string{"raft", "etcd", "hashicorp", "zab"} {
		cell := failover(system, fault.Crash, 2)
		s := &cell.Settings
		s.Limit, s.Network.Delay = 3000*ms, random.Always(100*Time(ms))
		s.Raft.ElectionTimeout, s.Raft.Heartbeat, s.Zab.Tick = Range{50 * ms, 100 * ms}, 25*ms, 20*ms
		rows, _ := measure(t, cell, 1)
		for _, r := range rows {
			if r.Outcome != results.Censored || r.Leader != 0 {
				t.Errorf("%s, trial %d: %v, leader %v", system, r.Trial, r.Outcome, r.Leader)
			}
		}
	}
	cell := failover("raft", fault.Crash, 2) // struck, but the trial ends before anybody notices
	cell.Settings.Limit = 1080 * ms
	rows, _ := measure(t, cell, 1)
	for _, r := range rows {
		if r.Outcome != results.Censored || there(r.Leader) {
			t.Errorf("trial %d: %v, leader %v", r.Trial, r.Outcome, r.Leader)
		}
	}
}

// An observer of Zab that starts again serves after eight messages of 5 ms: two to learn who
// leads, three to agree on the epoch, DIFF with NEWLEADER, its acknowledgement, and UPTODATE.
func TestFollowingLastsUntilObserversFollow(t *testing.T) {
	cell := failover("zab", fault.Crash, 3)
	s := &cell.Settings
	s.Columns, s.Cluster.Observers, s.Network.Delay = []string{"follow_ms"}, 1, random.Always(5*Time(ms))
	s.Probe.Interval, s.Disk.Fsync = 0, random.Always(0)
	s.Faults[0].Target.Who, s.Faults[0].For = fault.Observer, 1000*ms
	rows, _ := measure(t, cell, 1)
	for _, r := range rows {
		if r.Outcome != results.OK || r.FollowMS != 40 {
			t.Errorf("trial %d: %v, followed after %v ms", r.Trial, r.Outcome, r.FollowMS)
		}
	}
}

// Where nothing was ever written, every server that runs knows all commits.
func TestServersOfAQuietClusterAreLevel(t *testing.T) {
	for _, system := range []string{"raft", "etcd", "zab"} {
		cell := failover(system, fault.Start, 2)
		s := &cell.Settings
		s.Columns, s.Observe, s.Probe.Interval, s.Cluster = []string{"level"}, 5000*ms, 0, Cluster{Voters: 3, Absent: []NodeID{3}}
		s.Faults[0].Target = fault.Target{Who: fault.Fixed, Node: 3}
		rows, _ := measure(t, cell, 1)
		for _, r := range rows {
			if r.Level != 3 {
				t.Errorf("%s, trial %d: %v servers are level", system, r.Trial, r.Level)
			}
		}
	}
}

// What happens at the edge of two windows belongs to the later one, in both files: a fault,
// and the write that a client sends then. The first window begins with the warm-up's end.
func TestWhatHappensOnAnEdgeBelongsToTheWindowThatBegins(t *testing.T) {
	for _, at := range []Duration{1000 * ms, 1100 * ms} {
		cell := failover("raft", fault.Crash, 1)
		s := &cell.Settings
		s.Observe, s.Probe = 1000*ms, Probe{Interval: 50 * ms, Timeline: 100 * ms}
		s.Workload = Workload{Clients: 1, Rate: 50, Window: 100 * ms}
		s.Faults[0].At = random.Always(at.Time())
		var told *Told
		if _, err := Run(t.Context(), cell, Options{Ended: func(_ int, x *Told) { told = x }}); err != nil {
			t.Fatal(err)
		}
		edge := results.Number(at/ms) - 1000
		if last := told.Moments[len(told.Moments)-1].At; last != edge+900 { // what is watched ends after 1 s
			t.Errorf("the last window begins at %v ms", last)
		}
		for _, m := range told.Moments {
			if n := m.Acknowledged + m.Refused + m.Unknown + m.Unanswered; n != 2 {
				t.Errorf("server %d has %d writes from %v ms on", m.Server, n, m.At)
			}
			if strings.HasPrefix(m.Faults, "crash") != (m.At == edge) {
				t.Errorf("timeline, fault at %v ms: from %v ms on there is %q", edge, m.At, m.Faults)
			}
		}
		for _, w := range told.Windows {
			if (w.Faults == "crash") != (w.At == edge) {
				t.Errorf("windows, fault at %v ms: from %v ms on there is %q", edge, w.At, w.Faults)
			}
		}
	}
}

// A trial that ends in the window of its fault leaves this window too.
func TestTheLastWindowEndsWithTheTrial(t *testing.T) {
	cell := failover("raft", fault.Crash, 1)
	cell.Settings.Probe.Timeline, cell.Settings.Faults[0].At = 5000*ms, random.Always(Time(2000*ms))
	var moments []results.Moment
	if _, err := Run(t.Context(), cell, Options{Ended: func(_ int, x *Told) { moments = x.Moments }}); err != nil {
		t.Fatal(err)
	}
	if len(moments) != 5 || !strings.HasPrefix(moments[0].Faults, "crash") || moments[0].Leader == 0 {
		t.Errorf("%+v", moments)
	}
}

// Two clients go on after 10 and 30 ms, a third one never.
func TestTheMedianOfTwoClientsLiesBetweenThem(t *testing.T) {
	l := load{since: second, resumed: []Time{second + 10*Time(ms), second + 30*Time(ms)}}
	if median, last := l.resumption(); median != 20 || last != 30 {
		t.Errorf("median %v ms, last %v ms", median, last)
	}
	l.resumed = append(l.resumed, 0)
	if median, last := l.resumption(); median != 30 || there(last) {
		t.Errorf("with a client that never goes on: median %v ms, last %v ms", median, last)
	}
}

// A leader that keeps its majority is no minority's.
func TestAnIsolatedFollowerLeavesNoWriteInTheMinority(t *testing.T) {
	cell := split("raft", 2, "minority_write")
	f := &cell.Settings.Faults[0]
	f.Kind, f.Groups, f.Target.Who = fault.Isolate, nil, fault.Follower
	rows, _ := measure(t, cell, 1)
	for _, r := range rows {
		if r.Outcome != results.OK || r.MinorityWrite != "" {
			t.Errorf("trial %d, probed %t: %v, %q", r.Trial, r.Probed, r.Outcome, r.MinorityWrite)
		}
	}
}
