package meter

import (
	"slices"
	"testing"

	"raftzab/internal/fault"
	"raftzab/internal/model/faultstate"
	"raftzab/internal/results"
	"raftzab/protocols"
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
		var e failoverMeter
		e.reset(&System{Protocol: "zab"}, new(protocols.NumberedMembers(5, 0)), new(faultstate.State), 5)
		e.begun, e.t0, e.oldLeader, e.oldEpoch = true, 1, 5, 1
		view := &epochSystem{epochs: make([]uint64, 5)}
		for i, s := range c.steps {
			e.observe(Time(i+2), s.node, &protocols.Event{Kind: s.kind, Epoch: s.round}, view)
		}
		e.observe(100, 4, &protocols.Event{Kind: protocols.Activated, Epoch: 2}, view)
		row := NewRow()
		e.report(&row, true)
		if row.Rounds != c.rounds || row.SplitRounds != c.split || row.Leader != 4 {
			t.Errorf("%s: %v rounds, %v of them split, leader %v", c.name, row.Rounds, row.SplitRounds, row.Leader)
		}
	}
}

// Server 3 has crashed, so server 1 reaches a majority only while server 2 is still handing over.
func TestAStoppingServerVotesUntilItExits(t *testing.T) {
	for kind, want := range map[fault.Kind]bool{fault.Stop: true, fault.Crash: false} {
		var l campaignLog
		l.reset(new(protocols.NumberedMembers(3, 0)), new(faultstate.State), 3)
		l.faults.Reset(l.members, 3, 2)
		l.faults.Apply(&faultstate.Event{Fault: fault.Fault{Kind: fault.Crash, Nodes: []NodeID{3}}}, nil)
		l.faults.Apply(&faultstate.Event{Fault: fault.Fault{Kind: kind, Nodes: []NodeID{2}}, Owner: 1}, nil)
		if got := l.reachesMajority(1, &epochSystem{epochs: make([]uint64, 3)}); got != want {
			t.Errorf("after a %v of server 2, server 1 reaches a majority: %v, want %v", kind, got, want)
		}
	}
}

// Messages to the old leader count only while the old leader is running.
func TestMessagesToTheOldLeaderCountWhileItRuns(t *testing.T) {
	var e failoverMeter
	e.reset(&System{Protocol: "raft", IsElectionMessage: func(uint8) bool { return true }}, new(protocols.NumberedMembers(3, 0)), new(faultstate.State), 3)
	e.begun, e.oldLeader, e.oldCrashed = true, 3, true
	e.faults.Reset(e.members, 3, 1)
	e.faults.Apply(&faultstate.Event{Fault: fault.Fault{Kind: fault.Crash, Nodes: []NodeID{3}}}, nil)
	e.onSent(1, 3, 0, 10, nil)
	e.onSent(1, 2, 0, 10, nil)
	e.faults.Reset(e.members, 3, 1) // the old leader has restarted
	e.onSent(1, 3, 0, 10, nil)
	e.onSent(3, 1, 0, 10, nil)
	if e.messages != 2 || e.bytes != 20 {
		t.Errorf("%d messages, %d bytes", e.messages, e.bytes)
	}
}

func TestARestartedServerCountsForTheBestOnlyDuringTheElection(t *testing.T) {
	var e failoverMeter
	e.reset(&System{Protocol: "zab"}, new(protocols.NumberedMembers(5, 0)), new(faultstate.State), 5)
	e.begin(1, fault.Fault{Kind: fault.Crash, Nodes: []NodeID{4, 5}}, &epochSystem{epochs: make([]uint64, 5)})
	e.winner, e.activeAt = 3, 2
	e.onFault(&fault.Fault{Kind: fault.Restart, Nodes: []NodeID{4}})
	if left := e.bestWon(); left != 1 {
		t.Errorf("3 won before 4 was back: %v", left)
	}
	e.winner = 0
	e.onFault(&fault.Fault{Kind: fault.Restart, Nodes: []NodeID{4}})
	e.winner = 3
	if back := e.bestWon(); back != 0 {
		t.Errorf("3 won although 4 was back: %v", back)
	}
}

func TestWhichPartitionsHitTheLeader(t *testing.T) {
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
		if got := !keepsQuorum(fault.Fault{Kind: fault.Partition, Groups: c.groups}, 1, new(protocols.NumberedMembers(5, 0)), faultstate.Quorums{}); got != c.want {
			t.Errorf("%v strikes leader 1: %t", c.groups, got)
		}
	}
}
