package advice

import (
	"fmt"
	"math"
	"testing"

	"raftzab/bench/run"
	"raftzab/internal/scenario"
	"raftzab/results"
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

// afterFault returns the mean downtime that writing clients see after a fault of the leader. A fault of length 0 is a
// real failure, which does not end.
func (c *cluster) afterFault(t *testing.T, s setting, kind string, length float64, trials int) (mean float64) {
	const limit = 300.0
	start, lasts := 4000+3*s.Timeout, ""
	if length > 0 {
		lasts = fmt.Sprintf(`, for = "%.3fs"`, length)
	}
	keys := fmt.Sprintf(`warmup = "%.0fms"
limit = "%vs"
probe.interval = "%.0fms"
fault = [{at = "uniform(%.0fms, %.0fms)", kind = %q, target = "leader"%s}]
`, start, limit, min(100, s.Timeout/20), start+400, start+400+2*s.Heartbeat, kind, lasts)
	for _, row := range c.simulate(t, s, trials, keys) {
		switch outage := float64(row.OutageMS) / 1000; {
		case !row.Probed:
		case math.IsNaN(outage):
			t.Fatalf("%v, %v: no write succeeded after %s%s", c, s, kind, lasts)
		case length > 0 && row.LeaderStayed != 1:
			mean += outage + electionCost
		case length == 0 || outage > clientTimeout:
			mean += outage
		}
	}
	return mean / float64(trials)
}

// downtime returns the seconds of downtime per year. A whole year would take too long. So it simulates each length of
// a stall and one idle hour, and multiplies by the true rates. It shares no code with tune.
func (c *cluster) downtime(t *testing.T, s setting) float64 {
	silent := c.afterFault(t, s, "power-off", 0, 40)
	total := failuresPerYear * (silent + c.afterFault(t, s, "crash", 0, 40)) / 2
	pauses := []events{c.collector, c.host}
	if c.product == "etcd" { // its leader sends nothing during an fsync
		pauses = append(pauses, c.syncs, c.slowSyncs)
	}
	total += c.fromStalls(t, s, "pause", pauses...) + c.fromStalls(t, s, "isolate", c.interruptions)
	if c.loss > 0 {
		const idle = "warmup = '3m'\nobserve = '1h'\nlimit = '2h'\nrequest = [{at = '1s', to = 'node:1', read = 'local'}]"
		total += float64(c.simulate(t, s, 1, idle)[0].LeaderChanges) * year / hour * (silent + electionCost)
	}
	return total
}

// fromStalls returns the downtime per year that some kinds of events cause.
func (c *cluster) fromStalls(t *testing.T, s setting, kind string, all ...events) (total float64) {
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
			return total + longerPerYear(x)*c.afterFault(t, s, kind, x, 40)
		default:
			total += (longerPerYear(x) - longerPerYear(step*x)) * c.afterFault(t, s, kind, x*math.Sqrt(step), 12)
		}
	}
	return total
}
