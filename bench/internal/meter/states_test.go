package meter

import (
	"slices"
	"strings"
	"testing"

	"raftzab/bench/internal/schedule"
	"raftzab/internal/fault"
	"raftzab/internal/random"
	"raftzab/internal/results"
	"raftzab/protocols"
)

// faultAt returns a fault of one server. It is never repaired if the length is 0.
func faultAt(at string, kind fault.Kind, server NodeID, length Time) schedule.Spec {
	var when random.Distribution
	if err := when.UnmarshalText([]byte(at)); err != nil {
		panic(err)
	}
	plan := fault.Plan{Fault: fault.Fault{Kind: kind}, Target: fault.Target{Who: fault.Fixed, Node: server}, For: length}
	return schedule.Spec{Kind: kind, At: when, For: length, Plan: plan}
}

// campaign returns the events of servers that become candidates, and vote for themselves.
func campaign(at Time, round uint64, servers ...NodeID) (events []timedEvent) {
	for _, id := range servers {
		events = append(events,
			timedEvent{at, id, protocols.Event{Kind: protocols.RoleChanged, Role: protocols.Candidate}},
			timedEvent{at, id, protocols.Event{Kind: protocols.RoundBegan, Epoch: round}},
			timedEvent{at, id, protocols.Event{Kind: protocols.VoteCast, Epoch: round, Peer: id}})
	}
	return events
}

func victory(at Time, round uint64, id NodeID) []timedEvent {
	return []timedEvent{
		{at, id, protocols.Event{Kind: protocols.Elected, Epoch: round}},
		{at, id, protocols.Event{Kind: protocols.Activated, Epoch: round}},
	}
}

// rowAtLimit returns the row of a trial with three voters that reaches its limit at 5 s. Server 1 leads at first. Faults and
// events come at whole seconds.
func rowAtLimit(c Config, specs []schedule.Spec, events []timedEvent) *results.Trial {
	c.Servers = 3
	c.Voters = 3
	c.HasFaults = true
	c.Timeout = second
	view := statusView(slices.Repeat([]protocols.Status{{Role: protocols.Follower, Active: true, Leader: 1, Epoch: 1}}, 3))
	view[0].Role = protocols.Leader
	var faults schedule.Schedule
	faults.Reset(&schedule.Config{Voters: 3, Faults: specs}, 0)
	var s Set
	s.Reset(&c, view, &faults, 0)
	for now := second; now <= 5*second; now += second {
		for e, ok := faults.Due(now, 0, view); ok; e, ok = faults.Due(now, 0, view) {
			s.BeforeFault(&e)
			faults.State.Apply(&e, view)
			s.OnFault(now, &e)
			if e.Kind == fault.Crash {
				view[e.Nodes[0]-1] = protocols.Status{}
			}
		}
		for _, e := range events {
			if e.at == now {
				s.Observe(now, e.server, &e.Event)
			}
		}
		s.Poll(now, now == 5*second)
	}
	s.Finish()
	row := s.FailoverRow()
	s.Report(row)
	return new(row.Encode())
}

func TestStatesAtTheLimit(t *testing.T) {
	type faults = []schedule.Spec
	raft, zab := Config{System: System{Protocol: "raft"}}, Config{System: System{Protocol: "zab"}}
	recovery := Config{HasWriters: true, Columns: []string{"follow_ms", "join_ms"}}
	loaded := Config{Observe: 2 * second, Load: &LoadConfig{}}
	crash, laterCrash := faultAt("1s", fault.Crash, 1, 0), faultAt("9s", fault.Crash, 2, 0)
	ties := slices.Concat(campaign(2*second, 2, 2, 3), campaign(3*second, 3, 2, 3), campaign(4*second, 4, 2, 3))
	alone := slices.Concat(campaign(2*second, 2, 2), campaign(3*second, 3, 2))
	detected := campaign(2*second, 2, 2)
	won := slices.Concat(campaign(2*second, 2, 2), victory(4*second, 2, 2))
	for _, c := range []struct {
		name   string
		config Config
		faults faults
		events []timedEvent
		want   string // some items of the column states
	}{
		{"a new leader", raft, faults{crash, laterCrash}, won, "complete"},
		{"no candidate", raft, faults{crash}, nil, "elect_ms>=4000 detect_ms>=4000 vote_ms:unfinished cause:unfinished"},
		{"endless ties", raft, faults{crash, laterCrash}, ties, "vote_ms>=3000 votes>=6 rounds>=3 split_votes>=2"},
		{"a lone candidate", raft, faults{crash}, alone, "rounds>=1 split_votes>=0"},
		{"ties in Zab", zab, faults{crash}, ties, "rounds>=3"},
		{"Zab can forget its rounds", zab, faults{crash, laterCrash}, ties, "elect_ms>=4000 rounds:unfinished"},
		{"only the repair is left", raft, faults{faultAt("1s", fault.Pause, 1, 7*second)}, detected, "elect_ms>=4000"},
		{"no election has begun before the repair", raft, faults{faultAt("1s", fault.Pause, 1, 7*second)}, nil, "elect_ms:unfinished"},
		{"the leader never returns", raft, faults{faultAt("1s", fault.Pause, 1, 0), faultAt("9s", fault.Pause, 2, 0)}, nil, "elect_ms>=4000"},
		{"the leader can survive until another fault", raft,
			faults{faultAt("1s", fault.Pause, 1, 7*second), laterCrash}, nil, "elect_ms:unfinished"},
		{"a background failover can be replaced", raft,
			faults{faultAt("3s", fault.Transfer, 2, 0), laterCrash}, won, "elect_ms:unfinished leader:unfinished"},
		{"the leader has stayed", raft, faults{faultAt("1s", fault.Pause, 1, second)}, nil, "election:leader_stayed"},
		{"a new leader after the workload", loaded, faults{crash}, won, "elect_ms>=2000 leader:unfinished"},
		{"no repair", recovery, faults{crash}, won, "outage_ms>=4000 follow_ms:not_begun join_ms:not_begun"},
		{"a late repair", recovery, faults{faultAt("1s", fault.Crash, 1, 7*second)}, won, "follow_ms:unfinished join_ms:unfinished"},
		{"a slow recovery", recovery, faults{faultAt("1s", fault.Crash, 1, second)}, won, "follow_ms>=3000 join_ms>=3000"},
	} {
		got := rowAtLimit(c.config, c.faults, c.events).States
		for item := range strings.FieldsSeq(c.want) {
			if !slices.Contains(strings.Fields(got), item) {
				t.Errorf("%s: the states lack %s: %s", c.name, item, got)
			}
		}
	}
}

func TestALaterElectionDoesNotChangeTheVotesOfTheWinner(t *testing.T) {
	vote := []timedEvent{{2 * second, 3, protocols.Event{Kind: protocols.VoteCast, Epoch: 2, Peer: 2}}}
	events := slices.Concat(campaign(2*second, 2, 2), vote, victory(2*second, 2, 2), campaign(4*second, 3, 2), victory(4*second, 3, 2))
	row := rowAtLimit(Config{System: System{Protocol: "raft"}}, []schedule.Spec{faultAt("1s", fault.Crash, 1, 0)}, events)
	if row.WinnerVotes != 2 {
		t.Errorf("winner_votes = %v, want 2", row.WinnerVotes)
	}
}
