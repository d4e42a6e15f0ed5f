package run

import (
	"math"
	"slices"
	"testing"

	"raftzab/bench/fault"
	"raftzab/bench/random"
	"raftzab/internal/system/catalog"
	"raftzab/internal/trial/faultstate"
	"raftzab/protocols"
	"raftzab/results"
)

// The events come from a simulated Zab election with delays of up to 10 ms. Server 3 wins round 2. But server
// 2 changes its vote, so server 3 finds no majority of followers. Other servers then begin round 3, and
// server 4 wins it. In the last case, server 5 starts during the election and begins its own round 1.
func TestRoundsAreCountedAcrossAllVoters(t *testing.T) {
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
		e := failoverMeter{protocol: "zab"}
		e.reset(new(protocols.NumberedMembers(5, 0)), new(faultstate.State), 5)
		e.begun, e.t0, e.oldLeader, e.oldEpoch = true, 1, 5, 1
		view := &epochSystem{epochs: make([]uint64, 5)}
		for i, s := range c.steps {
			e.observe(Time(i+2), s.node, &protocols.Event{Kind: s.kind, Epoch: s.round}, view)
		}
		e.observe(100, 4, &protocols.Event{Kind: protocols.Activated, Epoch: 2}, view)
		row := results.NewTrial()
		e.report(&row, true)
		if row.Rounds != c.rounds || row.SplitRounds != c.split || row.Leader != 4 {
			t.Errorf("%s: %v rounds, %v of them split, leader %v", c.name, row.Rounds, row.SplitRounds, row.Leader)
		}
	}
}

// Two of five servers are down: the leader and one follower. In Zab the running server with the highest ID
// wins, no matter which follower failed.
func TestTheBestServerIsChosenAmongRunningServers(t *testing.T) {
	cell := failoverCell("zab", fault.Crash, 20)
	cell.Settings.Probe.Interval = 0
	cell.Settings.Network.Delay = random.Always(5 * Time(ms))
	cell.Settings.Faults[0].Target.Who = fault.Minority
	rows, _ := measure(t, cell, 1)
	for _, r := range rows {
		if r.BestLeader != 1 {
			t.Errorf("trial %d: %v won, and is not the best", r.Trial, r.Leader)
		}
	}
	e := failoverMeter{protocol: "zab"}
	e.reset(new(protocols.NumberedMembers(5, 0)), new(faultstate.State), 5)
	e.begin(1, fault.Fault{Kind: fault.Crash, Nodes: []NodeID{4, 5}}, &epochSystem{epochs: make([]uint64, 5)})
	e.winner, e.activeAt = 3, 2
	e.onFault(fault.Fault{Kind: fault.Restart, Nodes: []NodeID{4}})
	if left := e.bestWon(); left != 1 {
		t.Errorf("3 won before 4 was back: %v", left)
	}
	e.winner = 0
	e.onFault(fault.Fault{Kind: fault.Restart, Nodes: []NodeID{4}})
	e.winner = 3
	if back := e.bestWon(); back != 0 {
		t.Errorf("3 won although 4 was back: %v", back)
	}
}

// Messages to the old leader count only while the old leader is running.
func TestMessagesToTheOldLeaderCountWhileItRuns(t *testing.T) {
	e := failoverMeter{protocol: "raft", isElectionMessage: func(uint8) bool { return true }}
	e.reset(new(protocols.NumberedMembers(3, 0)), new(faultstate.State), 3)
	e.begun, e.oldLeader, e.oldCrashed = true, 3, true
	e.faults.Reset(e.members, 3, 1)
	e.faults.Apply(&faultstate.Event{Fault: fault.Fault{Kind: fault.Crash, Nodes: []NodeID{3}}}, nil)
	e.onSent(1, 3, 0, 10)
	e.onSent(1, 2, 0, 10)
	e.faults.Reset(e.members, 3, 1) // the old leader has restarted
	e.onSent(1, 3, 0, 10)
	e.onSent(3, 1, 0, 10)
	if e.messages != 2 || e.bytes != 20 {
		t.Errorf("%d messages, %d bytes", e.messages, e.bytes)
	}
}

// A partition counts as a fault of the leader if the leader loses its majority. It also counts if the groups
// overlap, because other servers can then depose the leader.
func TestNoElectionIfTheLeaderKeepsItsMajority(t *testing.T) {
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
		if got := !keepsMajority(fault.Fault{Kind: fault.Partition, Groups: c.groups}, 1, new(protocols.NumberedMembers(5, 0))); got != c.want {
			t.Errorf("%v strikes leader 1: %t", c.groups, got)
		}
	}
	cell := failoverCell("raft", fault.Partition, 10)
	cell.Settings.Faults[0].Groups = [][]NodeID{{1, 4, 5}, {2, 3}} // 1 is the leader
	rows, _ := measure(t, cell, 1)
	for _, r := range rows {
		if r.Outcome != results.OK || isNumber(r.ElectMS) {
			t.Errorf("trial %d: %v, elected after %v ms", r.Trial, r.Outcome, r.ElectMS)
		}
	}
}

// Candidates never win if their timeouts are shorter than a round trip. The fault then finds no leader.
func TestAFaultWithoutALeaderIsReportedAsLeaderZero(t *testing.T) {
	for _, system := range []string{"raft", "etcd", "hashicorp", "zab"} {
		cell := failoverCell(system, fault.Crash, 2)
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
	cell := failoverCell("raft", fault.Crash, 2) // the fault occurs, but the trial ends before any server notices
	cell.Settings.Limit = 1080 * ms
	rows, _ := measure(t, cell, 1)
	for _, r := range rows {
		if r.Outcome != results.Censored || isNumber(r.Leader) {
			t.Errorf("trial %d: %v, leader %v", r.Trial, r.Outcome, r.Leader)
		}
	}
}

// A winner has the votes of a majority, even if some votes were cast before the fault. Servers refuse to vote
// for lagging candidates.
func TestVotesOfWinnersAndRefusalsAreCounted(t *testing.T) {
	for _, system := range []string{"raft", "etcd"} {
		cell := failoverCell(system, fault.PowerOff, 100)
		cell.Settings.Columns = []string{"votes_refused", "winner_votes"}
		cell.Settings.Cluster.Behind, cell.Settings.Network.Loss, cell.Settings.Probe.Interval = 2, 0.1, 0
		rows, _ := measure(t, cell, 1)
		refused, least := 0, results.Number(5)
		for _, r := range rows {
			if r.WinnerVotes > 5 {
				t.Errorf("%s, trial %d: %v votes", system, r.Trial, r.WinnerVotes)
			}
			least = min(least, r.WinnerVotes)
			if r.Refused > 0 {
				refused++
			}
		}
		if least != 3 || refused < 20 {
			t.Errorf("%s: the least votes of a winner are %v; votes were refused in %d trials", system, least, refused)
		}
	}
}

// A formula can name a column of a system only if the catalog lists it.
func TestTheCatalogListsEachColumnThatASimulatedSystemFills(t *testing.T) {
	for _, system := range []string{"raft", "zab", "etcd", "hashicorp", "zookeeper"} {
		cell := failoverCell(system, fault.PowerOff, 1)
		cell.Settings.Columns = results.ColumnsIn("columns")
		rows, _ := measure(t, cell, 1)
		for _, column := range results.Columns {
			value, isNumber := rows[0].Value(column.Name).(results.Number)
			if isNumber && !math.IsNaN(float64(value)) && !catalog.Of(system).Measures(column.Name) {
				t.Errorf("%s has %s = %v, but the catalog does not list the column", system, column.Name, value)
			}
		}
	}
}
