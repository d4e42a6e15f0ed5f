package theory_test

import (
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"testing"

	"raftzab/analysis/theory"
	"raftzab/bench/run"
	"raftzab/experiments/scenario"
	"raftzab/internal/results"
	"raftzab/internal/testenv/need"
)

var (
	settings = flag.Int("settings", need.Sample(1, 3), "number of drawn settings for each formula")
	first    = flag.Int("first", 1, "seed of the first setting")
)

// A setting is a cluster from the range in which the formulas hold.
type setting struct {
	seed int
	raft theory.Raft
}

func drawSetting(seed int) setting {
	r := rand.New(rand.NewPCG(uint64(seed), 89))
	between := func(low, high float64) float64 { return low * math.Pow(high/low, r.Float64()) }
	var x theory.Raft
	x.Servers, x.PreVote = 3+2*r.IntN(2), r.IntN(2) == 0
	x.Timeout = 10 * math.Round(between(10, 200))
	x.Width, x.Heartbeat = math.Round(x.Timeout*between(0.5, 2)), math.Round(x.Timeout*between(0.1, 0.5))
	x.Delay = between(0.5, min(70, x.Timeout/10, x.Width/10))
	x.Jitter, x.Fsync = x.Delay*between(0.02, 0.4), between(0.1, min(10, x.Width/10))
	x.ClientDelay, x.Writes = x.Delay*between(0.02, 0.2), between(5, 200)
	return setting{seed, x}
}

func (s setting) zab() theory.Zab {
	timeout := s.raft.Timeout + s.raft.Width/2
	return theory.Zab{Cluster: s.raft.Cluster, Tick: timeout / 5, Timeout: timeout, FinalWait: 200, ConnectRetry: 100}
}

// idle returns the setting without writes.
func (s setting) idle() setting {
	s.raft.Writes = 0
	return s
}

type measure func(*results.Trial) results.Number

// simulate returns the mean of a value. The argument keys has further keys of the scenario.
func (s setting) simulate(t *testing.T, system string, trials int, keys string, value measure) float64 {
	x := &s.raft
	text := fmt.Sprintf(`seed = %d
timeouts = "matched"
cpu.costs = "given" # the formulas have no CPU
run = [{mode = "sim", systems = [%q], trials = %d}]
cluster.voters = %d
network.delay = "uniform(%fms, %fms)"
clients.delay = "%fms"
disk.fsync = "lognormal(%fms, 0.4)"
raft = {election_timeout = "%gms-%gms", heartbeat = "%gms", prevote = %v}
%s`, s.seed, system, trials, x.Servers, x.Delay-x.Jitter/2, x.Delay+x.Jitter/2, x.ClientDelay, x.Fsync/math.Exp(0.4*0.4/2),
		x.Timeout, x.Timeout+x.Width, x.Heartbeat, x.PreVote, keys)
	loaded, err := scenario.LoadText("drawn.toml", []byte(text), scenario.Options{})
	if err != nil {
		t.Fatalf("the scenario is invalid: %v\n%s", err, text)
	}
	var sum, n, censored float64
	_, err = run.Run(t.Context(), &loaded.Cells[0], run.Options{Jobs: 1, Ended: func(_ int, r *run.TrialResult) {
		row := &r.Rows[len(r.Rows)-1]
		if row.Outcome != results.OK {
			censored++
		}
		if v := float64(value(row)); !math.IsNaN(v) { // the mean lag is empty if the last write has the longest one
			sum += v
			n++
		}
	}})
	if err != nil || censored > 0 || n == 0 {
		t.Fatalf("of %d trials, %v have a value and %v are censored; the error is %v\n%s", trials, n, censored, err, text)
	}
	return sum / n
}

// failure returns a fault of the leader at a random time between two of its heartbeats or pings.
func (s setting) failure(system, kind string) string {
	interval := map[string]float64{"raft": s.raft.Heartbeat, "zab": s.zab().Tick / 2}[system]
	return fmt.Sprintf("fault = [{at = \"uniform(1200ms, %gms)\", kind = %q, target = \"leader\"}]\n", 1200+interval, kind)
}

// failover returns the simulated time to a new leader. In every second setting, clients write.
func (s setting) failover(t *testing.T, system, kind string) float64 {
	keys := s.failure(system, kind)
	if s.raft.Writes > 0 {
		keys += fmt.Sprintf("observe = \"%gms\"\nworkload = {clients = 4, rate = %f}",
			1000+4*(s.raft.Timeout+s.raft.Width), s.raft.Writes)
	}
	return s.simulate(t, system, 200, keys, func(row *results.Trial) results.Number { return row.ElectMS })
}

func (s setting) secondRounds(t *testing.T, system string, trials int) float64 {
	isRepeated := func(row *results.Trial) results.Number { return min(1, row.Rounds-1) }
	return s.simulate(t, system, trials, s.failure(system, "crash"), isRepeated)
}

func (s setting) staleTime(t *testing.T, system string) float64 {
	keys := fmt.Sprintf(`observe = "%.0fs"
limit = "1h"
columns = ["apply_lag_mean_ms"]
workload = {clients = 4, rate = %f, attach = "leader"}`, max(10, 500/s.raft.Writes), s.raft.Writes)
	lag := s.simulate(t, system, 8, keys, func(row *results.Trial) results.Number { return row.LagMean })
	return lag - s.raft.ClientDelay // a read needs this time to reach the follower
}

// hiddenWrite loses a busy leader, in every second setting by isolation. Its heartbeats are frequent, so that only a hidden write
// makes a read half a timeout stale.
func (s setting) hiddenWrite(t *testing.T) (predicted, simulated float64) {
	x, kind := &s.raft, []string{"power-off", "isolate"}[s.seed%2]
	x.Writes, x.Heartbeat = drawSetting(s.seed).raft.Writes, x.Timeout/10
	reads := 20_000 / x.Timeout
	keys := s.failure("raft", kind) + fmt.Sprintf(`observe = "%gms"
workload = {clients = 4, rate = %f, reads = %f, keys = 1, from = "fault"}
readers.attach = "followers"`, 300+x.Timeout, x.Writes+reads, reads/(x.Writes+reads))
	predicted = x.HiddenWrite(x.Heartbeat, kind == "isolate")
	return predicted, s.simulate(t, "raft", 1000, keys, func(row *results.Trial) results.Number {
		return results.Number(min(1, math.Floor(row.State("t_max_ms").Low/(x.Timeout/2))))
	})
}

// A formula returns its value and that of the simulation.
type formula struct {
	name        string
	probability bool
	compare     func(t *testing.T, s setting) (predicted, simulated float64)
}

var formulas = []formula{
	{"Raft's failover", false, func(t *testing.T, s setting) (float64, float64) {
		return s.raft.Failover(), s.failover(t, "raft", []string{"crash", "power-off"}[s.seed/2%2])
	}},
	{"Zab's failover after a crash", false, func(t *testing.T, s setting) (float64, float64) {
		return s.zab().Failover(false), s.failover(t, "zab", "crash")
	}},
	{"Zab's failover after a silent failure", false, func(t *testing.T, s setting) (float64, float64) {
		return s.zab().Failover(true), s.failover(t, "zab", "power-off")
	}},
	{"Raft's second round", true, func(t *testing.T, s setting) (float64, float64) {
		return s.raft.SecondRound(), s.secondRounds(t, "raft", 6000)
	}},
	{"Zab's second round", true, func(t *testing.T, s setting) (float64, float64) {
		return s.zab().SecondRound(), s.secondRounds(t, "zab", 500)
	}},
	{"Raft's stale time", false, func(t *testing.T, s setting) (float64, float64) {
		s.raft.Writes = drawSetting(s.seed).raft.Writes
		return s.raft.StaleTime(), s.staleTime(t, "raft")
	}},
	{"Zab's stale time", false, func(t *testing.T, s setting) (float64, float64) {
		s.raft.Writes = drawSetting(s.seed).raft.Writes
		return s.zab().StaleTime(), s.staleTime(t, "zab")
	}},
	{"Raft's hidden write", true, func(t *testing.T, s setting) (float64, float64) { return s.hiddenWrite(t) }},
}

// A formula may miss in one setting of twenty. A time must be within 10 %, and a probability within 10 % or one point.
func TestTheFormulasPredictTheSimulation(t *testing.T) {
	for _, f := range formulas {
		t.Run(f.name, func(t *testing.T) {
			t.Parallel()
			misses := 0
			for seed := *first; seed < *first+*settings; seed++ {
				s := drawSetting(seed)
				if seed%2 == 0 {
					s = s.idle()
				}
				predicted, simulated := f.compare(t, s)
				if off := math.Abs(predicted - simulated); off > simulated/10 && (!f.probability || off > 0.01) {
					misses++
					t.Logf("-first %d: the formula gives %.4g, and the simulation %.4g, with %.3v", seed, predicted, simulated, s.raft)
				}
			}
			t.Logf("%d of %d settings agree", *settings-misses, *settings)
			if misses*20 > *settings {
				t.Errorf("the formula misses %d of %d settings", misses, *settings)
			}
		})
	}
}
