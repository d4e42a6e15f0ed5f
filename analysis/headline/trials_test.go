package headline_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"

	"raftzab/analysis"
	"raftzab/bench/run"
	"raftzab/experiments/scenario"
)

// A setting is one choice from the range of an answer. Times are in milliseconds, and rates are per second.
type setting struct {
	seed          uint32
	servers       int
	delay, jitter float64 // the delay varies by the share jitter
	fsync         float64
	timeout       float64 // the least timeout of Raft
	heartbeats    float64 // in the least timeout
	fault         string
	probes        bool
	keys          int
	writes, reads float64
	writers       string
	raft          string // further keys of [raft]
}

// between draws a number from a range, evenly on a logarithmic scale. One draw in four is an end of the range.
func between(r *rand.Rand, low, high float64) float64 {
	return low * math.Pow(high/low, min(1, max(0, (8*r.Float64()-1)/6)))
}

func (s setting) text(system string, trials int) string {
	timeout := 10 * int(math.Round(s.timeout/10)) // ZooKeeper needs a tick of whole milliseconds
	start := 1000 + 12*timeout                    // the first election is over by then
	text := fmt.Sprintf(`title = "t"
question = "q?"
timeouts = "matched"
limit = "200s"
seed = %d
warmup = "%dms"
run = [{mode = "sim", systems = [%q], trials = %d}]
cluster.voters = %d
network.delay = "uniform(%.0fus, %.0fus)"
disk.fsync = "lognormal(%.0fus, 0.4)"
raft = {election_timeout = "%dms-%dms", heartbeat = "%.0fms"%s}
`, s.seed, start, system, trials, s.servers, 1000*s.delay*(1-s.jitter), 1000*s.delay*(1+s.jitter), 1000*s.fsync,
		timeout, 2*timeout, math.Floor(float64(timeout)/s.heartbeats), s.raft)
	if s.probes {
		text += "probe.interval = \"5ms\"\n"
	}
	if s.fault != "" {
		return text + fmt.Sprintf(`fault = [{at = "uniform(%dms, %dms)", kind = %q, target = "leader"}]`, start+100, start+100+timeout/2, s.fault)
	}
	lag := `, "apply_lag_mean_ms"`
	if system == "hashicorp" { // its simulation does not report that
		lag = ""
	}
	return text + fmt.Sprintf(`observe = "2s"
columns = ["stale_time_ms"%s]
workload = {clients = 20, keys = %d, rate = %f, reads = %f}
writers = {attach = %q, delay = "200us"}
readers = {attach = "followers", delay = "200us"}
`, lag, s.keys, s.writes+s.reads, s.reads/(s.writes+s.reads), s.writers)
}

// An estimate is a number with its standard error.
type estimate struct{ value, err float64 }

func exactly(x float64) estimate { return estimate{value: x} }

func (a estimate) times(factor float64) estimate { return estimate{a.value * factor, a.err * factor} }

// above returns the margin by which a exceeds b.
func (a estimate) above(b estimate) estimate {
	return estimate{a.value - b.value, math.Hypot(a.err, b.err)}
}

// near returns the margin by which a and b differ less than the tolerance.
func (a estimate) near(b estimate, tolerance float64) estimate {
	d := a.above(b)
	return estimate{tolerance - math.Abs(d.value), d.err}
}

// A simulator runs a fixed number of trials for each estimate.
type simulator struct {
	t      *testing.T
	trials int
}

func (x simulator) sample(s setting, system, column string, trials int) []float64 {
	loaded, err := scenario.LoadText("drawn.toml", []byte(s.text(system, trials)), scenario.Options{})
	if err != nil {
		x.t.Fatal(err)
	}
	var cell analysis.Cell
	sum, err := run.Run(x.t.Context(), &loaded.Cells[0], run.Options{Jobs: 1, Ended: func(_ int, r *run.TrialResult) {
		for _, row := range r.Rows {
			if row.Leader != 0 { // otherwise the first election lasted until the fault
				cell.Add(&row)
			}
		}
	}})
	sample := cell.Sample(column).Upper.Sample
	if err != nil || len(sum.Breaches) > 0 || len(sample) < trials*3/4 || sample.Censored() > 0 {
		x.t.Fatalf("%s, %+v: %d values of %s, %d censored; %v, %v", system, s, len(sample), column, sample.Censored(), err, sum.Breaches)
	}
	return sample
}

func (x simulator) mean(s setting, system, column string) estimate {
	var n, sum, squares float64
	for _, v := range x.sample(s, system, column, x.trials) {
		n, sum, squares = n+1, sum+v, squares+v*v
	}
	return estimate{sum / n, math.Sqrt(max(0, squares-sum*sum/n) / (n - 1) / n)}
}

// shareAbove returns the share of trials in which a column exceeds a limit.
func (x simulator) shareAbove(s setting, system, column string, limit float64) estimate {
	sample, count := x.sample(s, system, column, 8*x.trials), 0.0
	for _, v := range sample {
		if v > limit {
			count++
		}
	}
	n := float64(len(sample))
	return estimate{count / n, math.Sqrt(max(1, count*(1-count/n))) / n}
}

// decide returns a margin whose sign is clear. It takes more trials until the margin exceeds three standard
// errors, or five if it is negative. At the limit of trials it returns the margin as it is.
func decide(t *testing.T, margin func(simulator) estimate) estimate {
	for trials := 10; ; trials *= 4 {
		m := margin(simulator{t, trials})
		if m.value > 3*m.err || trials > 10 && m.value < -5*m.err || trials > 2000 {
			return m
		}
	}
}
