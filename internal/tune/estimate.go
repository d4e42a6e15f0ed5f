package tune

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"sort"
	"time"

	"raftzab/bench/metric"
	"raftzab/internal/analysis"
	"raftzab/results"
)

// An Estimate is a number with the limits that the simulation leaves open. The limits of a sum are the sums of
// the 95 % limits of its parts, because the parts share their seeds.
type Estimate struct {
	Value float64 `json:"value"`
	Low   float64 `json:"low"`
	High  float64 `json:"high"`
}

func exactly(x float64) Estimate { return Estimate{x, x, x} }

func (e Estimate) plus(o Estimate) Estimate {
	return Estimate{e.Value + o.Value, e.Low + o.Low, e.High + o.High}
}

// times returns the product of two estimates that are not negative.
func (e Estimate) times(o Estimate) Estimate {
	return Estimate{e.Value * o.Value, e.Low * o.Low, e.High * o.High}
}

// An Outcome holds the predictions for one setting.
type Outcome struct {
	setting setting

	TimeoutMS   float64 `json:"timeout_ms"`
	HeartbeatMS float64 `json:"heartbeat_ms"`
	Present     bool    `json:"present"`
	Recommended bool    `json:"recommended"`
	Unstable    bool    `json:"unstable"` // some elections did not end, so all numbers are lower limits

	FailoverMS Estimate `json:"failover_ms"` // mean time from a silent failure until a write succeeds
	Elections  Estimate `json:"elections_per_day"`

	// These are seconds per year. The last three add up to the first.
	Downtime      Estimate `json:"downtime_s"`
	FromFailures  float64  `json:"failures_s"`
	FromElections float64  `json:"elections_s"`
	FromWaiting   float64  `json:"waiting_s"`
}

const (
	daysPerYear = 365.25
	z95         = 1.96
)

// meanOf returns the mean of some values, with its interval.
func meanOf(values []float64) Estimate {
	mean, squares := metric.Sample(values).Mean(), 0.0
	for _, x := range values {
		squares += (x - mean) * (x - mean)
	}
	n := float64(len(values))
	margin := z95 * math.Sqrt(squares/max(1, n-1)/n)
	return Estimate{mean, max(0, mean-margin), mean + margin}
}

// countOf returns a count of independent events with its interval, by Byar's approximation.
func countOf(n float64) Estimate {
	limit := func(k, z float64) float64 { return k * math.Pow(1-1/(9*k)+z/(3*math.Sqrt(k)), 3) }
	e := Estimate{Value: n, High: limit(n+1, z95)}
	if n > 0 {
		e.Low = limit(n, -z95)
	}
	return e
}

// An estimator computes the Outcome of one candidate. Its times are seconds.
type estimator struct {
	*plan
	*candidate
	cells    map[string]*analysis.Cell
	unstable bool
}

// seconds returns a time of a trial. A trial that reached its limit counts with that limit.
func (e *estimator) seconds(x results.Number) float64 {
	if math.IsNaN(float64(x)) {
		e.unstable = true
		return e.patience(e.setting).Seconds()
	}
	return float64(x) / 1000
}

// outage returns the mean time from a failure of the given kind until a write succeeds.
func (e *estimator) outage(kind string) (mean Estimate) {
	for i, at := range e.placements {
		var values []float64
		for _, row := range e.cells[e.caseName(kind, i)].Select(true) {
			values = append(values, e.seconds(row.OutageMS))
		}
		mean = mean.plus(meanOf(values).times(exactly(at.weight)))
	}
	return mean
}

// untilWrite returns by how much the mean outage exceeds the time to a new leader in the first placement.
// Trials with a pause have only that placement, and no writes.
func (e *estimator) untilWrite(outage float64) float64 {
	var values []float64
	for _, row := range e.cells[e.caseName("power-off", 0)].Select(false) {
		values = append(values, e.seconds(row.ElectMS))
	}
	return outage - meanOf(values).Value
}

// weights distributes the leader's stalls over the simulated lengths. A stall between two lengths counts for
// both, and more for the nearer one. Element 0 has the stalls that are shorter than all lengths, and the last
// element those that are longer.
//
// The first result is the number of stalls per day. The second is their downtime per day, if no election ends
// them.
func (p *plan) weights(lengths []time.Duration) (perDay, waiting []float64) {
	perDay, waiting = make([]float64, len(lengths)+2), make([]float64, len(lengths)+2)
	for _, s := range p.classes {
		add := func(i int, share float64) {
			perDay[i] += share * s.perDay
			if s.length > p.ClientTimeout {
				waiting[i] += share * s.perDay * s.length.Seconds()
			}
		}
		switch next := sort.Search(len(lengths), func(i int) bool { return lengths[i] >= s.length }); next {
		case 0:
			add(0, 1)
		case len(lengths):
			add(next+1, 1)
		default:
			share := float64(s.length-lengths[next-1]) / float64(lengths[next]-lengths[next-1])
			add(next, 1-share)
			add(next+1, share)
		}
	}
	return perDay, waiting
}

// afterPause returns the probability that the i-th length of a pause causes an election, and the mean time from
// the start of such a pause to the new leader. That time is NaN if there was no election.
func (e *estimator) afterPause(i int) (probability Estimate, elect float64) {
	rows := e.cells[e.caseName("pause", i)].Rows
	var times []float64
	for _, row := range rows {
		if row.Outcome == results.Censored || !math.IsNaN(float64(row.ElectMS)) {
			times = append(times, e.seconds(row.ElectMS))
		}
	}
	limits := metric.ClopperPearson(len(times), len(rows), 0.95)
	return Estimate{float64(len(times)) / float64(len(rows)), limits.Low, limits.High}, metric.Sample(times).Mean()
}

// fromNetwork returns the elections per day without any fault. If the simulation had none, the upper limit is
// the lower of the simulation's and the calculated one.
func (e *estimator) fromNetwork() Estimate {
	bound := e.networkBound(e.setting)
	if e.idle == 0 {
		return Estimate{High: bound}
	}
	var changes []float64
	for _, row := range e.cells[e.caseName("idle", 0)].Rows {
		changes = append(changes, float64(row.LeaderChanges))
	}
	n, mean := float64(len(changes)), meanOf(changes)
	count := countOf(math.Round(mean.Value * n))
	count.Low, count.High = min(count.Low, mean.Low*n), max(count.High, mean.High*n) // elections can come in bursts
	rate := count.times(exactly(secondsPerDay / (n * e.idle.Seconds())))
	if rate.Value == 0 {
		rate.High = min(rate.High, bound)
	}
	return rate
}

// estimate returns the predictions for a candidate.
func (p *plan) estimate(k *candidate, cells map[string]*analysis.Cell) Outcome {
	e := &estimator{plan: p, candidate: k, cells: cells}
	silent := e.outage("power-off")
	failure := silent
	if p.product.isZab() {
		failure = silent.times(exactly(p.Silent)).plus(e.outage("crash").times(exactly(1 - p.Silent)))
	}
	failure = failure.times(exactly(p.Failures / daysPerYear))

	// These elections cost as much as a silent failure: those after long stalls, and those without a stall.
	extra, untilWrite := p.ElectionCost.Seconds(), e.untilWrite(silent.Value)
	perDay, waiting := p.weights(k.pauses)
	elections := exactly(perDay[len(perDay)-1]).plus(e.fromNetwork()).plus(Estimate{High: p.diskBound(k.setting)})
	cost := elections.times(silent.plus(exactly(extra)))
	total, waited := failure.plus(cost).plus(exactly(waiting[0])), waiting[0]

	for i := range k.pauses {
		probability, elect := e.afterPause(i)
		outage := max(0, elect+untilWrite)
		if math.IsNaN(elect) {
			outage = silent.Value
		}
		elected, survived := perDay[i+1]*(outage+extra), waiting[i+1]
		at := func(p float64) float64 { return p*elected + (1-p)*survived }
		a, b := at(probability.Low), at(probability.High)
		total = total.plus(Estimate{at(probability.Value), min(a, b), max(a, b)})
		elections = elections.plus(probability.times(exactly(perDay[i+1])))
		waited += (1 - probability.Value) * survived
	}
	return Outcome{
		setting: k.setting, TimeoutMS: milliseconds(k.timeout), HeartbeatMS: milliseconds(k.heartbeat), Present: k.setting == p.present.setting,
		Unstable: e.unstable, FailoverMS: silent.times(exactly(1000)), Elections: elections, Downtime: total.times(exactly(daysPerYear)),
		FromFailures: failure.Value * daysPerYear, FromElections: max(0, total.Value-failure.Value-waited) * daysPerYear, FromWaiting: waited * daysPerYear,
	}
}

// minGain is the least share of the downtime that a change must save.
const minGain = 0.02

// recommend marks the recommended setting, and returns the reason for the choice.
//
// The best setting has the least upper limit of downtime, so a setting gains nothing from a lack of evidence.
// It replaces the present setting only if it is better beyond the noise of the simulation.
func recommend(all []Outcome) (reason string, err error) {
	var best *Outcome
	for i := range all {
		if o := &all[i]; !o.Unstable && (best == nil || o.Downtime.High < best.Downtime.High) {
			best = o
		}
	}
	if best == nil {
		return "", errors.New("with every timeout, some simulated elections did not end; check --ping, --loss and --fsync")
	}
	present := find(all, func(o *Outcome) bool { return o.Present })
	switch {
	case best == present:
		reason = "it has the least downtime"
	case present.Unstable:
		reason = "with the present setting, some simulated elections did not end"
	case best.Downtime.High >= present.Downtime.Low:
		best, reason = present, "no other setting is better beyond the noise of the simulation"
	case best.Downtime.Value > (1-minGain)*present.Downtime.Value:
		best, reason = present, "no other setting saves 2 % of the downtime"
	default:
		reason = fmt.Sprintf("it saves %.0f %% of the downtime", math.Floor(100-100*best.Downtime.Value/present.Downtime.Value))
	}
	best.Recommended = true
	return reason, nil
}

// A Latency holds the times in ms that a client next to the leader sees.
type Latency struct {
	Leader      string  `json:"leader"` // region of the leader, or ""
	ReadMedian  float64 `json:"read_median_ms"`
	ReadP99     float64 `json:"read_p99_ms"`
	WriteMedian float64 `json:"write_median_ms"`
	WriteP99    float64 `json:"write_p99_ms"`
}

// latency returns the medians over the trials, for each region that had the leader. It omits a region if
// operations failed in most of its trials.
func (p *plan) latency(cells map[string]*analysis.Cell) []Latency {
	byRegion := map[string][]*results.Trial{}
	for i, at := range p.placements {
		for _, row := range cells[p.calmest().caseName("latency", i)].Rows {
			region := ""
			if at.regions != nil && row.Leader >= 1 {
				region = at.regions[int(row.Leader)-1]
			}
			byRegion[region] = append(byRegion[region], row)
		}
	}
	all := []Latency{}
	for _, region := range slices.Sorted(maps.Keys(byRegion)) {
		median := func(column string) float64 {
			var values []float64
			for _, row := range byRegion[region] {
				if x := float64(row.Value(column).(results.Number)); !math.IsNaN(x) {
					values = append(values, x)
				}
			}
			if 2*len(values) <= len(byRegion[region]) {
				return math.NaN()
			}
			return metric.NewSample(values).Median()
		}
		l := Latency{region, median("read_p50_ms"), median("read_p99_ms"), median("commit_p50_ms"), median("commit_p99_ms")}
		if !math.IsNaN(l.ReadP99 + l.WriteP99) {
			all = append(all, l)
		}
	}
	return all
}
