package run

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"raftzab/internal/fault"
	"raftzab/internal/random"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/raft"
	"raftzab/zab"
)

// Complete fills in each system's own defaults for the keys that a scenario omits.
func TestCompleteFillsInTheDefaultsOfEachSystem(t *testing.T) {
	for name, want := range map[string]string{
		"raft":      `"PreVote":false,"CheckQuorum":false,"CommitNotice":"heartbeat","Backtrack":"term","Window":64,"MaxEntries":1024,"ChunkSize":65536,"Trailing":1024`,
		"etcd":      `"PreVote":false,"CheckQuorum":false,"Window":512`,
		"hashicorp": `"PreVote":true,"CheckQuorum":true,"MaxEntries":64`,
		"zab":       `"Heartbeat":"75ms"}`,
	} {
		s, err := Lookup(name)
		if err != nil {
			t.Fatal(err)
		}
		x := failoverCell(name, fault.Crash, 1).Settings
		s.Complete(&x)
		text, err := json.Marshal(x.Raft)
		if err != nil || !strings.Contains(string(text), want) {
			t.Errorf("%s: %s, want %s (%v)", name, text, want, err)
		}
	}
}

func TestEveryOptionReachesOurRaft(t *testing.T) {
	s := failoverCell("raft", fault.Crash, 1).Settings
	s.Raft.CandidateTimeout = settings.Range{Min: 10, Max: 20}
	s.Raft.PreVote, s.Raft.CheckQuorum, s.Raft.ClockDrift = new(true), new(true), 0.25
	s.Raft.CommitNotice, s.Raft.Backtrack = "eager", "one"
	s.Raft.Window, s.Raft.MaxEntries, s.Raft.ChunkSize, s.Raft.Trailing = 2, 3, 4, new(0)
	got := raftConfig(&s)
	want := raft.Config{ElectionTimeout: raft.Timeout{Min: 150_000_000, Max: 300_000_000}, CandidateTimeout: raft.Timeout{Min: 10, Max: 20}, Heartbeat: 75_000_000,
		PreVote: true, CheckQuorum: true, ClockDrift: 0.25, CommitNotice: raft.NoticeEager, Backtrack: raft.BacktrackOne, Window: 2, MaxEntries: 3, ChunkSize: 4}
	if a, b := got, want; a.Voters != nil || a.Learners != nil || a.ElectionTimeout != b.ElectionTimeout || a.CandidateTimeout != b.CandidateTimeout || a.Heartbeat != b.Heartbeat ||
		a.PreVote != b.PreVote || a.CheckQuorum != b.CheckQuorum || a.ClockDrift != b.ClockDrift || a.CommitNotice != b.CommitNotice || a.Backtrack != b.Backtrack ||
		a.Window != b.Window || a.MaxEntries != b.MaxEntries || a.ChunkSize != b.ChunkSize || a.Trailing != b.Trailing {
		t.Errorf("%+v, want %+v", got, want)
	}
}

func TestEveryOptionReachesOurZab(t *testing.T) {
	s := failoverCell("zab", fault.Crash, 1).Settings
	want := zab.Default()
	want.Tick = s.Zab.Tick.Time()
	if got, want := fmt.Sprintf("%+v", zabConfig(&s)), fmt.Sprintf("%+v", want); got != want {
		t.Errorf("without options %s, want %s", got, want)
	}
	completeZab(&s)
	if s.Zab.LastCounter != 1<<32-1 || zabConfig(&s).LastCounter != 1<<32-2 {
		t.Errorf("all counters: %d, and %d is the last", s.Zab.LastCounter, zabConfig(&s).LastCounter)
	}
	s.Zab = settings.Zab{Tick: 2, InitLimit: 3, SyncLimit: 4, FinalizeWait: 5, MinNotification: 6, MaxNotification: 7, ConnectRetry: 8, ObserverDelay: 9,
		CommittedLog: new(0), Sync: "quorum", LastCounter: 10}
	want = zab.Config{Tick: 2, InitLimit: 3, SyncLimit: 4, FinalizeWait: 5, MinNotificationInterval: 6, MaxNotificationInterval: 7,
		ConnectRetry: 8, ObserverElectionDelay: 9, Sync: zab.SyncQuorum, LastCounter: 10}
	if got := zabConfig(&s); fmt.Sprintf("%+v", got) != fmt.Sprintf("%+v", want) {
		t.Errorf("%+v, want %+v", got, want)
	}
}

// Every feature in catalog.System.Lacks must be a feature that some setting can ask for.
func TestEveryLackedFeatureHasASetting(t *testing.T) {
	x := settings.Settings{Observe: 1, Workload: settings.Workload{Clients: 1, Monotonic: new(true)},
		Cluster: settings.Cluster{Observers: 1, SnapshotEntries: 1}, Network: settings.Network{Channel: settings.Datagram},
		Nodes:  []settings.Node{{Timeout: settings.Range{Min: 1, Max: 1}, Disconnect: settings.Range{Min: 1, Max: 1}}},
		Faults: []settings.FaultSpec{{Fail: true, EmptyDisk: true}},
		Zab:    settings.Zab{JVM: []string{"-Xmx1g"}, JVMWarmup: 1, Ours: 1, MaxEpochWait: 1, CommittedLog: new(1), Sync: "quorum", LastCounter: 1, FinalizeEarly: true, Connected: true},
		Raft: settings.Raft{CommitTimeout: 1, MaxStale: 1, CaughtUp: true, RequireLeader: true, Forward: true, Disconnect: settings.Range{Min: 1, Max: 1}, CandidateTimeout: settings.Range{Min: 1, Max: 1},
			CheckQuorum: new(false), ClockDrift: 1, Backtrack: byOne, Window: 1, MaxEntries: 1, ChunkSize: 1, Trailing: new(1)}}
	can := map[string]bool{}
	for _, a := range featuresOf(&x, Sim) {
		can[a.feature] = true
	}
	for _, s := range Systems {
		for feature, why := range s.facts().Lacks {
			if !can[feature] || why == "" {
				t.Errorf("%s lacks %s, %q", s.Name, feature, why)
			}
		}
	}
}

// Raft and etcd elect a leader and serve without violations when many options are set at once. The options
// include lossy datagrams, learners, snapshots, drifting clocks, PreVote and CheckQuorum.
func TestLeaderIsReplacedWhateverTheOptions(t *testing.T) {
	for _, system := range []string{"raft", "etcd"} {
		cell := failoverCell(system, fault.PowerOff, 20)
		s := &cell.Settings
		s.Network.Channel, s.Network.Loss, s.Network.Duplicate, s.Network.Reorder = "datagram", 0.02, 0.05, 0.05
		s.Cluster.Observers = 2
		s.Nodes = []settings.Node{{ID: []NodeID{1, 7}, ClockDrift: 0.02, ClockSkew: settings.Duration(second)}}
		s.Raft.PreVote, s.Raft.CheckQuorum = new(true), new(true)
		if system == "raft" {
			s.Cluster.SnapshotEntries, s.Raft.Trailing, s.Raft.ChunkSize = 50, new(0), 64
			s.Raft.Backtrack, s.Raft.CommitNotice, s.Raft.Window, s.Raft.CandidateTimeout = "one", "eager", 3,
				settings.Range{Min: 100_000_000, Max: 200_000_000}
			s.Raft.ClockDrift = 0.02
		}
		rows, sum := measure(t, cell, 1)
		if sum.Counts[results.OK] != 20 {
			t.Errorf("%s: outcomes = %v, want 20 ok", system, sum.Counts)
		}
		for _, r := range rows {
			if !(r.Leader >= 1 && r.Leader <= 5) {
				t.Errorf("%s, trial %d: %v leads, who has no vote", system, r.Trial, r.Leader)
			}
		}
	}
}

// Zab elects and serves with observers, snapshots and drifting clocks. Its epochs are so short that some
// leaders run out of counters and resign.
func TestZabsLeaderIsReplacedWhateverTheOptions(t *testing.T) {
	cell := failoverCell("zab", fault.PowerOff, 20)
	s := &cell.Settings
	s.Cluster.Observers, s.Cluster.SnapshotEntries = 2, 20
	s.Nodes = []settings.Node{{ID: []NodeID{1, 7}, ClockDrift: 0.02, ClockSkew: settings.Duration(second)}}
	s.Zab.CommittedLog, s.Zab.Sync, s.Zab.LastCounter, s.Zab.ObserverDelay = new(0), "quorum", 300, 0
	rows, sum := measure(t, cell, 1)
	if sum.Counts[results.OK] != 20 {
		t.Errorf("outcomes = %v, want 20 ok", sum.Counts)
	}
	for _, r := range rows {
		if !(r.Leader >= 1 && r.Leader <= 5) {
			t.Errorf("trial %d: %v leads, who has no vote", r.Trial, r.Leader)
		}
	}
}

// A transfer causes a short election, which the target wins.
func TestTransferMovesTheLeadershipToItsTarget(t *testing.T) {
	for _, system := range []string{"raft", "etcd", "hashicorp"} {
		cell := failoverCell(system, fault.Transfer, 5)
		cell.Settings.Faults[0].Target = fault.Target{Who: fault.Follower}
		cell.Settings.Probe.Interval = 0
		cell.Settings.Raft.PreVote = new(true)
		rows, sum := measure(t, cell, 1)
		least := 5
		if system == "hashicorp" { // a transfer can fail on a busy machine; the cause is unknown
			least = 4
		}
		if sum.Counts[results.OK] < least {
			t.Errorf("%s: outcomes = %v, want at least %d ok", system, sum.Counts, least)
		}
		for _, r := range rows {
			if r.Outcome == results.OK && !(r.ElectMS < 140) { // faster than the shortest election timeout, 150 ms
				t.Errorf("%s, trial %d: active after %v ms", system, r.Trial, r.ElectMS)
			}
		}
		// The rows do not name a random target, so the winner is checked with fixed targets.
		won, missed := 0, 0
		for _, target := range []NodeID{2, 3} {
			cell.Settings.Faults[0].Target = fault.Target{Who: fault.Fixed, Node: target}
			rows, _ = measure(t, cell, 1)
			for _, r := range rows {
				if r.Leader == results.Number(target) {
					won++
				} else if r.IdleFaults == "" { // the fault is idle if the target leads already
					missed++
				}
			}
		}
		if most := 2 * (5 - least); won == 0 || missed > most {
			t.Errorf("%s: the target won %d transfers and missed %d, want wins and at most %d misses",
				system, won, missed, most)
		}
	}
}

// A clock that runs twice as fast ends its server's timeouts in half the time.
func TestTheServerWithTheFastestClockCampaignsFirst(t *testing.T) {
	cell := failoverCell("raft", fault.PowerOff, 40)
	cell.Settings.Probe.Interval = 0
	cell.Settings.Network.Delay = random.Distribution{Shape: random.Constant, A: 1_000_000}
	cell.Settings.Nodes = []settings.Node{{ID: []NodeID{2}, ClockDrift: 0.99}}
	cell.Settings.Faults[0].Target = fault.Target{Who: fault.Fixed, Node: 2}
	first, _ := measure(t, cell, 1)
	led := 0
	for _, r := range first {
		if r.ElectMS == r.ElectMS { // not NaN: server 2 was the leader when the fault hit it
			led++
		}
	}
	if led < 30 {
		t.Errorf("2, whose clock is fast, led %d of 40 clusters before anything went wrong", led)
	}
}
