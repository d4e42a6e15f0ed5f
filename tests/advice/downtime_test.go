package advice

import (
	"fmt"
	"math"
	"testing"

	"raftzab/bench/run"
	"raftzab/experiments/scenario"
	"raftzab/internal/results"
)

// These values judge the advice. tune does not get them, and its defaults for the first two are others.
const (
	failuresPerYear = 6.0 // half of them are silent
	electionCost    = 3.0
	clientTimeout   = 1.0 // a shorter wait is no downtime
)

// simulate returns the rows of a cluster with its true network and disk. The argument keys completes the scenario.
func (c *cluster) simulate(t *testing.T, s setting, trials int, keys string) (rows []results.Trial) {
	timers := fmt.Sprintf(`raft = {election_timeout = "%vms-%vms", heartbeat = "%vms", prevote = true, check_quorum = true}`,
		s.Timeout-s.Heartbeat, 2*s.Timeout-s.Heartbeat, s.Heartbeat)
	if tick := 2 * s.Heartbeat; c.product == "zookeeper" {
		timers = fmt.Sprintf(`zab = {tick = "%vms", sync_limit = %.0f, init_limit = %.0f}`, tick, s.Timeout/tick, max(20_000, s.Timeout)/tick)
	}
	text := fmt.Sprintf(`title = "t"
question = "q?"
seed = 7
await_recovery = false
run = [{mode = "sim", systems = [%q], trials = %d}]
cluster.voters = %d
network = {delay = "uniform(%.6fs, %.6fs)", loss = %f}
clients.delay = "100us"
disk.fsync = "lognormal(%.6fs, %v)"
%s
%s`, c.product, trials, c.voters, 0.45*c.roundTrip, 0.55*c.roundTrip, c.loss, c.syncs.median, c.syncs.sigma, timers, keys)
	loaded, err := scenario.LoadText("truth.toml", []byte(text), scenario.Options{})
	if err == nil {
		_, err = run.Run(t.Context(), &loaded.Cells[0], run.Options{Jobs: 1, Ended: func(_ int, r *run.TrialResult) { rows = append(rows, r.Rows...) }})
	}
	if err != nil {
		t.Fatal(err)
	}
	return rows
}

// An effect is what some events cause.
type effect struct{ downtime, elections float64 }

func (e *effect) add(n float64, each effect) {
	e.downtime += n * each.downtime
	e.elections += n * each.elections
}

// afterFault returns the mean downtime that writing clients see after a fault of the leader, and the share of elections.
// A fault of length 0 is a real failure, which does not end.
func (c *cluster) afterFault(t *testing.T, s setting, kind string, length float64, trials int) (mean effect) {
	const limit = 300.0
	start, lasts := 4000+3*s.Timeout, ""
	if length > 0 {
		lasts = fmt.Sprintf(`, for = "%.3fs"`, length)
	}
	keys := fmt.Sprintf(`warmup = "%.0fms"
limit = "%vs"
probe = {interval = "%.0fms", leader_only = false}
fault = [{at = "uniform(%.0fms, %.0fms)", kind = %q, target = "leader"%s}]
`, start, limit, min(100, s.Timeout/20), start+400, start+400+2*s.Heartbeat, kind, lasts)
	for _, row := range c.simulate(t, s, trials, keys) {
		switch outage := float64(row.OutageMS) / 1000; {
		case math.IsNaN(outage):
			t.Fatalf("%v, %v: no write succeeded after %s%s", c, s, kind, lasts)
		case length > 0 && row.LeaderStayed != 1:
			mean.add(1/float64(trials), effect{outage + electionCost, 1})
		case length == 0 || outage > clientTimeout:
			mean.add(1/float64(trials), effect{downtime: outage})
		}
	}
	return mean
}

// downtime returns the seconds of downtime per year. A whole year would take too long. So it simulates each length of
// a stall and one idle hour, and multiplies by the true rates. It shares no code with tune.
//
// Each server leads for one term in turn. TestThePredictedElectionsOccur checks this assumption.
func (c *cluster) downtime(t *testing.T, s setting) float64 {
	silent := c.afterFault(t, s, "power-off", 0, 40).downtime
	var shared effect
	shared.add(failuresPerYear, effect{(silent + c.afterFault(t, s, "crash", 0, 40).downtime) / 2, 1})
	shared.add(c.idleElections(t, s, hour)*year/hour, effect{silent + electionCost, 1})
	shared.add(1, c.fromStalls(t, s, "isolate", c.interruptions))
	perYear := map[*server]effect{}
	var downtime, years float64
	for _, leader := range c.servers() {
		e, known := perYear[leader]
		if !known {
			e = c.fromStalls(t, s, "pause", c.pauses(leader)...)
			e.add(1, shared)
			perYear[leader] = e
		}
		downtime += e.downtime / e.elections
		years += 1 / e.elections
	}
	return downtime / years
}

// idle has the keys of a cluster without clients. Its place is for the seconds after the first three minutes.
const idle = "warmup = '3m'\nobserve = '%.0fs'\nlimit = '24h'\nrequest = [{at = '1s', to = 'node:1', read = 'local'}]\n"

// idleElections returns the number of elections that lost packets cause in a period.
func (c *cluster) idleElections(t *testing.T, s setting, period float64) float64 {
	if c.loss == 0 {
		return 0
	}
	return float64(c.simulate(t, s, 1, fmt.Sprintf(idle, period))[0].LeaderChanges)
}

// fromStalls returns what some kinds of events cause in a year.
func (c *cluster) fromStalls(t *testing.T, s setting, kind string, all ...events) (total effect) {
	const step = 1.2
	longerPerYear := func(x float64) (n float64) {
		for _, e := range all {
			n += e.longerThan(x) * year / day
		}
		return n
	}
	timeout := s.Timeout / 1000
	for x := clientTimeout * math.Pow(step, -12); longerPerYear(x) > 0.001; x *= step {
		switch {
		case x < min(timeout, clientTimeout)/2:
		case x > 3*timeout+2: // a new leader ends the outage, so the length no longer matters
			total.add(longerPerYear(x), c.afterFault(t, s, kind, x, 40))
			return total
		default:
			total.add(longerPerYear(x)-longerPerYear(step*x), c.afterFault(t, s, kind, x*math.Sqrt(step), 12))
		}
	}
	return total
}
