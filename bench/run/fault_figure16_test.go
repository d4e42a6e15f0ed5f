package run

import (
	"context"
	"math"
	"slices"
	"testing"

	"raftzab/bench/baseline/etcdraft"
	"raftzab/internal/fault"
	"raftzab/internal/random"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/protocols"
	"raftzab/raft"
)

// figure16Cell returns the cell for one curve of figure 16 in the Raft paper.
func figure16Cell(system string, low, high settings.Duration, trials int) *Cell {
	cell := failoverCell(system, fault.Crash, trials)
	s := &cell.Settings
	s.Cluster.Behind, s.Probe.Interval, s.Limit = 2, 0, 12_000*ms
	s.Raft = settings.Raft{ElectionTimeout: settings.Range{Min: low, Max: high}, Heartbeat: low / 2}
	s.Faults[0].At, s.Faults[0].Phase = random.Always(2_000_000_000), "heartbeat"
	return cell
}

// A steppedTrial is a trial that the test runs in steps.
type steppedTrial struct {
	handler *trialHandler
	status  func(NodeID) (protocols.Status, bool)
	run     func(until Time) error
}

// beginSteppedTrial begins a trial of a cell.
func beginSteppedTrial[M protocols.Message](t *testing.T, cell *Cell, trial int) steppedTrial {
	t.Helper()
	s := openSimWorker(t, cell).(*simWorker[M])
	s.cluster.Reset(cell.Seed, trial)
	s.handler.prepare(s.cluster, trial, 0)
	return steppedTrial{&s.handler, s.cluster.Status, func(until Time) error { return s.cluster.Run(&s.handler, until) }}
}

func TestLaggingServersLackACommittedEntryAtTheFault(t *testing.T) {
	for _, system := range []string{"raft", "etcd"} {
		for trial := range 20 {
			cell := figure16Cell(system, 150*ms, 300*ms, 1)
			var s steppedTrial
			if system == "raft" {
				s = beginSteppedTrial[raft.Message](t, cell, trial)
			} else {
				s = beginSteppedTrial[etcdraft.Message](t, cell, trial)
			}
			if err := s.run(cell.Settings.Faults[0].At.A); err != nil { // no fault occurs before this time
				t.Fatal(err)
			}
			leaders, short, full := 0, 0, 0
			for id := NodeID(1); id <= 5; id++ {
				st, ok := s.status(id)
				behind := s.handler.figure16.withheld[id]
				switch {
				case !ok:
					t.Fatalf("%s trial %d: %d is down", system, trial, id)
				case st.Role == protocols.Leader && !behind:
					leaders++
				case st.Last.Less(st.Committed):
					t.Fatalf("%s trial %d: %d has committed %v of a log to %v", system, trial, id, st.Committed, st.Last)
				case behind:
					short++
				default:
					full++
				}
				for other := NodeID(1); other <= 5; other++ {
					if o, _ := s.status(other); behind && !s.handler.figure16.withheld[other] && !st.Last.Less(o.Last) {
						t.Errorf("%s trial %d: %d is behind and has a log to %v; that of %d goes to %v", system, trial, id, st.Last, other, o.Last)
					}
				}
			}
			if leaders != 1 || short != 2 || full != 2 {
				t.Errorf("%s trial %d: %d leaders, %d followers behind and %d not; want 1, 2 and 2", system, trial, leaders, short, full)
			}
		}
	}
}

// Lagging servers campaign like the other servers, which causes terms without a winner. The lagging servers
// receive the missing entry after the old leader has crashed.
func TestLaggingServersCampaignAndNeverWin(t *testing.T) {
	for _, system := range []string{"raft", "etcd"} {
		rows, sum := measure(t, figure16Cell(system, 150*ms, 300*ms, 200), 1)
		again := 0
		for _, r := range rows {
			if r.BestLeader != 1 {
				t.Errorf("%s trial %d: a server that is behind has won", system, r.Trial)
			}
			if r.SplitRounds > 0 {
				again++
			}
		}
		if again < 50 { // a lagging server campaigns first in half of all trials
			t.Errorf("%s: %d of 200 trials had a term without a winner", system, again)
		}
		if sum.Counts[results.OK] != 200 {
			t.Errorf("%s: outcomes = %v, want 200 ok", system, sum.Counts)
		}
	}
}

func TestFaultFiresUniformlyWithinAHeartbeatInterval(t *testing.T) {
	cell := figure16Cell("raft", 150*ms, 300*ms, 1)
	cell.Settings.CPU.Timer = random.Distribution{Shape: random.Uniform, B: 20_000_000} // late timers make the heartbeat intervals differ
	const trials = 400
	var shares []float64
	for trial := range trials {
		s := beginSteppedTrial[raft.Message](t, cell, trial)
		at := cell.Settings.Faults[0].At.A
		for until := at; !s.handler.meters.Election().Begun; until += runStep {
			if until > 2*at {
				t.Fatal("nothing strikes")
			}
			if err := s.run(until); err != nil {
				t.Fatal(err)
			}
		}
		sent := s.handler.figure16.broadcastAt
		if sent < at || s.handler.figure16.broadcaster != s.handler.meters.Election().OldLeader {
			t.Fatalf("trial %d: %d sent at %v, and the fault was due from %v on", trial, s.handler.figure16.broadcaster, sent, at)
		}
		shares = append(shares, float64(s.handler.meters.Election().BeganAt-sent)/float64(cell.Settings.Raft.Heartbeat))
	}
	slices.Sort(shares)
	far := 0.0
	for i, x := range shares {
		far = max(far, math.Abs(x-float64(i)/trials), math.Abs(x-float64(i+1)/trials))
	}
	if critical := 1.63 / math.Sqrt(trials); shares[0] < 0 || shares[trials-1] >= 1.001 || far > critical { // Kolmogorov-Smirnov, 99 %
		t.Errorf("from %.3f to %.3f of an interval, %.3f from uniform; at most %.3f", shares[0], shares[trials-1], far, critical)
	}
}

// With constant delays and no fsync time, every server hears from the winner one message delay after the
// victory. The delay is 30 ms to one distant server, and 10 ms to the others.
func TestPaperMSEndsWhenAllVotersHaveHeardFromTheNewLeader(t *testing.T) {
	cell := figure16Cell("raft", 150*ms, 300*ms, 60)
	s := &cell.Settings
	s.Disk.Fsync, s.Network.Delay = random.Distribution{}, random.Always(10_000_000)
	far := random.Always(30_000_000)
	s.Links = []settings.Link{{From: []NodeID{1, 2, 3, 4}, To: []NodeID{5}, Delay: &far}}
	near, away := 0, 0
	for trial := range cell.Trials {
		st := beginSteppedTrial[raft.Message](t, cell, trial)
		if err := st.handler.run(context.Background()); err != nil {
			t.Fatal(err)
		}
		row := st.handler.resultRow()
		want := row.DetectMS + row.VoteMS + 30
		if row.Leader == 5 || st.handler.meters.Election().OldLeader == 5 {
			want -= 20
			near++
		} else {
			away++
		}
		if d := float64(row.PaperMS - want); math.IsNaN(d) || math.Abs(d) > 1e-9 {
			t.Errorf("trial %d, won by %v: paper_ms is %v, not %v", trial, row.Leader, row.PaperMS, want)
		}
	}
	if near == 0 || away == 0 {
		t.Errorf("%d trials without the far server, %d with it", near, away)
	}
}

func TestFixedTimeoutsElectOnlyTheFirstLeader(t *testing.T) {
	cell := figure16Cell("raft", 150*ms, 150*ms, 20)
	cell.Settings.Network.Delay = random.Always(1_000_000)
	rows, _ := measure(t, cell, 1)
	for _, r := range rows {
		if r.Outcome != results.Censored || math.IsNaN(float64(r.DetectMS)) || !math.IsNaN(float64(r.PaperMS)) {
			t.Errorf("trial %d: %v, detect_ms %v, paper_ms %v", r.Trial, r.Outcome, r.DetectMS, r.PaperMS)
		}
	}
}

func TestOnlySimulatedRaftAndEtcdSupportTheFigure16Setup(t *testing.T) {
	for _, name := range []string{"raft", "etcd", "hashicorp", "etcd-server", "zab", "zookeeper"} {
		system, _ := Lookup(name)
		for _, mode := range system.Modes {
			lost := system.Check(mode, &figure16Cell(system.Name, 150*ms, 300*ms, 1).Settings)
			var keys []string
			for _, u := range lost {
				keys = append(keys, u.Key)
			}
			can := mode == Sim && slices.Contains([]string{"raft", "etcd", "etcd-server"}, name)
			if can == slices.Contains(keys, "cluster.behind") || can == slices.Contains(keys, "fault[0].phase") {
				t.Errorf("%s, %s, cannot have %v", system.Name, mode, keys)
			}
		}
	}
}
