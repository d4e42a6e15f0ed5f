// Package claims tests scientific claims with the built-in scenarios: against theory, against the papers,
// and against etcd/raft as a control.
package claims

import (
	"context"
	"flag"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"
	"testing"

	"raftzab/bench/run"
	"raftzab/experiments/scenario"
	"raftzab/internal/metric"
	"raftzab/internal/results"
	"raftzab/internal/testenv/need"
)

// electionsPerCell is the number of elections per cell in the tests of this file. The command "make theory"
// sets it to 20000 or 10000, depending on the test.
var electionsPerCell = flag.Int("elections", 1000, "elections in each cell of the tests against theory and control")

// eachRow runs a scenario and calls the given function for each row. If swept values are given, only the
// cells with these values run.
func eachRow(t *testing.T, file string, o scenario.Options, row func(*run.Cell, results.Trial), swept ...string) {
	t.Helper()
	scenarios, err := scenario.Load([]string{file}, o)
	if err != nil {
		t.Fatal(err)
	}
	rows := 0
	for i := range scenarios[0].Cells {
		cell := &scenarios[0].Cells[i]
		if slices.ContainsFunc(swept, func(value string) bool {
			return !slices.ContainsFunc(cell.Swept, func(s results.Setting) bool { return s.Value == value })
		}) {
			continue
		}
		sum, err := run.Run(context.Background(), cell, run.Options{Ended: func(_ int, t *run.TrialResult) {
			for _, r := range t.Rows {
				row(cell, r)
				rows++
			}
		}})
		if err != nil {
			t.Fatal(err)
		}
		for _, b := range sum.Breaches {
			t.Errorf("the run of %s found a violation: %v", file, b)
		}
	}
	if rows == 0 {
		t.Fatalf("%s has no rows with the options %+v and the swept values %q", file, o, swept)
	}
}

// splitProbability returns the probability that the first round of an election has no winner (Ongaro's
// dissertation, chapter 9). The cluster has n servers, and s of them are running. Their timers start together
// and expire uniformly in [T,2T). Each message takes the constant time l, in units of T. The vote splits if c
// servers become candidates within the time l, because too few voters then remain for a majority.
func splitProbability(n int, l float64) float64 {
	s := n - 1
	c := s - n/2 + 1
	p := 0.0
	for k := c - 1; k <= s; k++ {
		p += binomial(s, k) * math.Pow(l, float64(k)) * math.Pow(1-l, float64(s-k))
	}
	return p
}

func binomial(n, k int) float64 {
	x := 1.0
	for i := range k {
		x = x * float64(n-i) / float64(i+1)
	}
	return x
}

func TestPredictionIsThatOfTheDissertation(t *testing.T) {
	for l, want := range map[float64]string{0.01: "0.06", 0.05: "1.4", 0.1: "5.2", 0.2: "18.1"} {
		if got := fmt.Sprintf("%.*f", len(want)-1-strings.Index(want, "."), 100*splitProbability(5, l)); got != want {
			t.Errorf("n = 5, l = %v: %s %%, want %s %%", l, got, want)
		}
	}
}

// The simulated Raft has split votes as often as theory predicts.
func TestSplitVotesAreAsFrequentAsPredicted(t *testing.T) {
	need.Slow(t)
	type count struct{ split, n int }
	counts := map[*run.Cell]*count{}
	var order []*run.Cell
	var mu sync.Mutex
	eachRow(t, "split-votes", scenario.Options{Trials: *electionsPerCell}, func(c *run.Cell, r results.Trial) {
		mu.Lock()
		defer mu.Unlock()
		if counts[c] == nil {
			counts[c] = &count{}
			order = append(order, c)
		}
		if r.Outcome != results.OK {
			t.Errorf("%v trial %d: %v", c, r.Trial, r.Outcome)
		}
		counts[c].n++
		if r.SplitVotes >= 1 {
			counts[c].split++
		}
	})
	var table strings.Builder
	for _, c := range order {
		s := &c.Settings
		l := float64(s.Network.Delay.A) / float64(s.Raft.ElectionTimeout.Min)
		p, k := splitProbability(s.Cluster.Voters, l), counts[c]
		in := metric.ClopperPearson(k.split, k.n, 0.999)
		fmt.Fprintf(&table, "n = %d  l = %.2f  predicted %8.4f%%  seen %8.4f%% of %d  99.9%% interval [%.4f, %.4f] %%\n",
			s.Cluster.Voters, l, 100*p, 100*float64(k.split)/float64(k.n), k.n, 100*in.Low, 100*in.High)
		if p > in.High || p < in.Low && p >= 1e-4 {
			t.Errorf("n = %d, l = %v: predicted %v, seen %d of %d, interval %v", s.Cluster.Voters, l, p, k.split, k.n, in)
		}
	}
	if len(order) != 20 {
		t.Errorf("%d cells, want 5 x 4", len(order))
	}
	t.Logf("\n%s", &table)
}

// Without loss and with delays far below finalizeWait, the best Zab server wins in one round. The condition
// is that no vote arrives before its receiver has noticed the crash. If the shortest delay is half the
// longest, every server is LOOKING when the first vote arrives.
//
// If the shortest delay is 0, the best server may notice the crash first. Servers that still follow the dead
// leader drop the best server's vote (FastLeaderElection's receiver). The best server repeats its vote 200 ms
// later, when the others have already decided. If the repeated vote arrives just before some servers decide,
// the first winner has no majority of followers. A second round then follows.
func TestZabElectsTheBestInOneRound(t *testing.T) {
	need.Slow(t)
	for delay, least := range map[string]struct{ best, once float64 }{"uniform(5ms, 10ms)": {1, 1}, "uniform(0ms, 10ms)": {0.97, 0.99}} {
		var mu sync.Mutex
		var n, won, once, restarts, restarted float64
		eachRow(t, "election-latency", scenario.Options{Trials: *electionsPerCell, Systems: []string{"zab"}, Mode: "sim", Case: "crash",
			Set: []string{"network.delay=" + delay}}, func(c *run.Cell, r results.Trial) {
			mu.Lock()
			defer mu.Unlock()
			n++
			if r.Outcome != results.OK || r.Rounds != 1 && r.VoteMS < 500 {
				t.Errorf("%s, trial %d: %v, rounds %v in %v ms", delay, r.Trial, r.Outcome, r.Rounds, r.VoteMS)
			}
			if r.Rounds == 1 {
				once++
			}
			won += float64(r.BestLeader)
			restarts += float64(r.WaitRestarts)
			if r.WaitRestarts > 0 {
				restarted++
			}
		})
		t.Logf("delay %s: %v elections, %v of one round, %v won by the best; %v restarts of finalizeWait, in %v elections", delay, n, once, won, restarts, restarted)
		if !(won >= least.best*n && once >= least.once*n) {
			t.Errorf("delay %s: of %v elections the best won %v, and %v had one round", delay, n, won, once)
		}
	}
}

// With the same settings and seeds, our Raft and etcd/raft need the same time for an election.
func TestRaftAgreesWithEtcd(t *testing.T) {
	need.Slow(t)
	var mu sync.Mutex
	elect := map[string][]float64{}
	for _, system := range []string{"raft", "etcd"} {
		eachRow(t, "election-latency", scenario.Options{Trials: *electionsPerCell, Systems: []string{system}, Mode: "sim", Case: "power-off",
			Set: []string{"probe.interval=0s"}}, func(c *run.Cell, r results.Trial) {
			mu.Lock()
			defer mu.Unlock()
			if !(r.ElectMS > 0) {
				t.Errorf("%s, trial %d: elect_ms = %v, want a positive time", system, r.Trial, r.ElectMS)
				return
			}
			elect[system] = append(elect[system], float64(r.ElectMS))
		})
	}
	a, b := metric.NewSample(elect["raft"]), metric.NewSample(elect["etcd"])
	d, critical := metric.KS(a, b), metric.KSCritical(0.001, len(a), len(b))
	t.Logf("n = %d and %d: KS distance %.4f, critical at 0.1 %% %.4f, at 5 %% %.4f; medians %.2f and %.2f ms, p90 %.2f and %.2f, p99 %.2f and %.2f",
		len(a), len(b), d, critical, metric.KSCritical(0.05, len(a), len(b)), a.Median(), b.Median(), a.Quantile(0.9), b.Quantile(0.9), a.Quantile(0.99), b.Quantile(0.99))
	if d > critical+0.02 { // etcdraft/doc.go explains the small remaining difference
		t.Errorf("KS distance %v", d)
	}
}
