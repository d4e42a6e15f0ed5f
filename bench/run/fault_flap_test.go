package run

import (
	"slices"
	"testing"

	"raftzab/bench/fault"
	"raftzab/bench/random"
	"raftzab/internal/tests/need"
	"raftzab/results"
)

// uniformMillis returns a uniform distribution from a to b milliseconds.
func uniformMillis(a, b Duration) *random.Distribution {
	return &random.Distribution{Shape: random.Uniform, A: (a * ms).Time(), B: (b * ms).Time()}
}

// flappingCell returns a cell in which a server's links flap for 5 s. Each trial is observed for 8 s.
func flappingCell(system string, who fault.Target, trials int) *Cell {
	c := failoverCell(system, fault.Flapping, trials)
	c.Settings.Faults[0] = FaultSpec{At: random.Always(second), Kind: fault.Flapping, Target: who, For: 5000 * ms, Down: uniformMillis(200, 300), Up: uniformMillis(400, 500)}
	c.Settings.Observe, c.Settings.Probe.Interval = 8000*ms, 20*ms
	return c
}

// A cutLinks tracks which links are down, in the same way as a driver.
type cutLinks map[[2]NodeID]bool

func (c cutLinks) apply(f fault.Fault, nodes NodeID) {
	for a := NodeID(1); a <= nodes; a++ {
		for b := NodeID(1); b <= nodes; b++ {
			hit := slices.Contains(f.From, a) && slices.Contains(f.To, b)
			switch {
			case a == b:
			case f.Kind == fault.Isolate && (slices.Contains(f.Nodes, a) || slices.Contains(f.Nodes, b)), f.Kind == fault.Cut && hit:
				c[[2]NodeID{a, b}] = true
			case f.Kind == fault.Heal && hit:
				delete(c, [2]NodeID{a, b})
			}
		}
	}
}

// The links go down and up in turn, and are up at the end. The durations depend only on the seed and the
// trial. The target is always the first leader. If Due is called late, the links still stay down or up for at
// least a millisecond.
func TestFlappingLinksAlternateAndAreUpAtTheEnd(t *testing.T) {
	server := flappingCell("raft", fault.Target{Who: fault.Leader}, 1)
	link := flappingCell("raft", fault.Target{}, 1)
	link.Settings.Faults[0].From, link.Settings.Faults[0].To = fault.Target{Who: fault.Leader}, fault.Target{Who: fault.Fixed, Node: 2}
	drain := func(cell *Cell, trial int, late Time) (changes []Time) {
		down := cutLinks{{3, 4}: true} // cut by another fault
		want := 1
		if cell == server {
			want = 8
		}
		var a faultScheduler
		a.reset(cell, trial)
		for last := Time(0); ; {
			now := max(a.Next()+late, last)
			last = now
			if a.Next() == 0 {
				if len(down) != 1 || !down[[2]NodeID{3, 4}] {
					t.Errorf("trial %d: when it is over these are down: %v", trial, down)
				}
				return changes
			}
			before := len(down)
			for f, ok := a.Due(now, 0, healthyView{}); ok; f, ok = a.Due(now, 0, healthyView{}) {
				down.apply(f.Fault, 5)
			}
			if n := len(down) - 1; n != want && n != 0 || len(down) == before && late == 0 {
				t.Errorf("trial %d: %d links are down at %v", trial, n, now)
			}
			if len(down) != before {
				changes = append(changes, now)
			}
		}
	}
	for trial := range 50 {
		for _, cell := range []*Cell{server, link} {
			at := drain(cell, trial, 0)
			if n := len(at); n%2 != 0 || n < 12 || at[0] != second || at[n-1] > 6*second {
				t.Fatalf("trial %d: changes at %v", trial, at)
			}
			for i, now := range at[1:] {
				least, most := 200*Time(ms), 300*Time(ms)
				if i%2 == 1 {
					least, most = 400*Time(ms), 500*Time(ms)
				}
				if stay := now - at[i]; stay > most || stay < least && now != 6*second {
					t.Errorf("trial %d: change %d comes after %v ns", trial, i+1, stay)
				}
			}
			if !slices.Equal(at, drain(cell, trial, 0)) {
				t.Errorf("trial %d: another flap from the same seed", trial)
			}
			if at[1] == drain(cell, trial+1, 0)[1] {
				t.Errorf("trial %d: the same flap as in the next", trial)
			}
		}
		server.Settings.Faults[0].Down, server.Settings.Faults[0].Up = uniformMillis(0, 0), uniformMillis(0, 0)
		at := drain(server, trial, 700*Time(ms))
		for i := range at {
			if i > 0 && at[i]-at[i-1] < minFaultGap {
				t.Errorf("trial %d: links are left alone for %v ns", trial, at[i]-at[i-1])
			}
		}
		if len(at) < 2 {
			t.Errorf("trial %d: when late it does nothing", trial)
		}
		server.Settings.Faults[0].Down, server.Settings.Faults[0].Up = uniformMillis(200, 300), uniformMillis(400, 500)
	}
}

// A Raft follower that is cut off for longer than an election timeout returns with a higher term, which
// deposes the leader. After shorter cuts, or with PreVote, the leader stays. Zab keeps its leader, because
// the other servers ignore a single server's vote.
func TestAFlappingFollowerDeposesARaftLeaderWithoutPreVote(t *testing.T) {
	need.Slow(t)
	t.Parallel()
	follower := fault.Target{Who: fault.Follower}
	for _, c := range []struct {
		system      string
		down        *random.Distribution
		asks        bool
		least, most results.Number // bounds of leader_changes
	}{
		{"raft", uniformMillis(600, 700), false, 2, 8},
		{"raft", uniformMillis(40, 60), false, 0, 0},
		{"raft", uniformMillis(600, 700), true, 0, 0},
		{"etcd", uniformMillis(600, 700), false, 2, 8},
		{"etcd", uniformMillis(600, 700), true, 0, 0},
		{"zab", uniformMillis(600, 700), false, 0, 0},
		{"hashicorp", uniformMillis(600, 700), true, 0, 0},
	} {
		cell := flappingCell(c.system, follower, 20)
		cell.Settings.Faults[0].Down = c.down
		cell.Settings.Network.RTOMin = 20 * ms // otherwise a retransmission would take longer than an election timeout
		if c.system != "zab" {
			cell.Settings.Raft.PreVote = &c.asks
		}
		rows, _ := measure(t, cell, 1)
		var changes results.Number
		for _, r := range rows {
			changes += r.LeaderChanges
			if r.Outcome != results.OK || !(r.LeaderChanges >= c.least && r.LeaderChanges <= c.most) || r.Settled != results.Stable {
				t.Errorf("%s down %v, asks before: %t, trial %d: %v, %v new leaders, %s", c.system, c.down, c.asks, r.Trial, r.Outcome, r.LeaderChanges, r.Settled)
			}
		}
		if len(rows) != 20 || changes < 20*c.least {
			t.Errorf("%s down %v, asks before: %t: %d trials, %v new leaders", c.system, c.down, c.asks, len(rows), changes)
		}
	}
}
