package tune

import (
	"math"

	"raftzab/analysis"
	"raftzab/analysis/confidence"
	"raftzab/internal/metric"
	"raftzab/internal/results"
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

const z95 = 1.96

// meanOf returns the mean of some values, with its interval. A single value counts as exact.
func meanOf(values []float64) Estimate {
	mean := metric.Sample(values).Mean()
	if len(values) < 2 || math.IsInf(mean, 1) {
		return exactly(mean)
	}
	interval := confidence.Mean(confidence.Independent(values), confidence.NonNegative)
	return Estimate{mean, interval.Low, interval.High}
}

// countOf returns a count of independent events with its interval, by Byar's approximation.
func countOf(n float64) Estimate {
	limit := func(k, z float64) float64 { return k * math.Pow(1-1/(9*k)+z/(3*math.Sqrt(k)), 3) }
	e := Estimate{Value: n, High: limit(n+1, z95)}
	if n > 0 {
		e.Low = max(0, limit(n, -z95))
	}
	return e
}

// An estimator computes the response of one candidate. Its times are seconds.
type estimator struct {
	*plan
	*candidate
	cells map[string]*analysis.Cell

	unstable   bool
	unmeasured bool // some cell has no trial with a failover
}

// least returns the least possible value of a column in each trial that has one. An unfinished trial makes the
// candidate unstable. So does a trial that is left out, because it had no leader.
func (e *estimator) least(cell *analysis.Cell, column string, unit float64) (values []float64, n Trials) {
	sample := cell.Sample(column)
	for _, x := range sample.Values {
		values = append(values, x.Low/unit)
	}
	leftOut := cell.Count(func(t *results.Trial) bool { return t.LeftOut() != "" })
	e.unstable = e.unstable || sample.Censored+leftOut > 0
	return values, Trials{sample.N() - sample.Censored, sample.Censored, cell.Trials() + cell.Failed - sample.N()}
}

// failovers is like least, for a time in seconds that each trial should have. A candidate without any such time gets
// the time limit, so that it never looks good.
func (e *estimator) failovers(cell *analysis.Cell, column string) ([]float64, Trials) {
	values, n := e.least(cell, column, 1000)
	if values == nil {
		e.unstable = true
		e.unmeasured = true
		values = []float64{e.patience(e.setting).Seconds()}
	}
	return values, n
}

// outage returns the time from a failure of the given kind until a write succeeds: its mean, and its 95th percentile
// in the worst placement.
func (e *estimator) outage(kind string) (mean, p95 Estimate, all Trials) {
	for i, at := range e.placements {
		cell := e.cells[e.caseName(kind, i)]
		values, n := e.failovers(cell, "outage_ms")
		mean = mean.plus(meanOf(values).times(exactly(at.weight)))
		own := Estimate{Value: metric.NewSample(values).Quantile(0.95), High: math.Inf(1)}
		if sample := cell.Sample("outage_ms"); sample.N() >= results.LeastForInterval {
			ends := sample.InferQuantile(0.95).Interval
			own.Low, own.High = ends.Low/1000, ends.High/1000
		}
		p95 = Estimate{max(p95.Value, own.Value), max(p95.Low, own.Low), max(p95.High, own.High)}
		all = Trials{all.Exact + n.Exact, all.Unfinished + n.Unfinished, all.LeftOut + n.LeftOut}
	}
	return mean, p95, all
}

// untilWrite returns by how much the mean outage exceeds the time to a new leader in the first placement.
// Trials with a pause have only that placement, and no writes.
func (e *estimator) untilWrite(outage float64) float64 {
	values, _ := e.failovers(e.cells[e.caseName("power-off", 0)], "elect_ms")
	return outage - meanOf(values).Value
}

// afterPause returns the probability that the i-th length of a pause causes an election, and the mean time from
// the start of such a pause to the new leader. That time is NaN if there was no election.
func (e *estimator) afterPause(i int) (probability Estimate, elect float64) {
	cell := e.cells[e.caseName("pause", i)]
	times, _ := e.least(cell, "elect_ms", 1000)
	n := cell.Begun().Len()
	if n == 0 {
		return Estimate{1, 0, 1}, math.NaN()
	}
	limits := metric.ClopperPearson(len(times), n, 0.95)
	return Estimate{float64(len(times)) / float64(n), limits.Low, limits.High}, metric.Sample(times).Mean()
}

// fromNetwork returns the elections per day without any fault. If the simulation had none, the upper limit is
// the lower of the simulation's and the calculated one.
func (e *estimator) fromNetwork() Estimate {
	bound := e.networkBound(e.setting, e.usual())
	if e.idle == 0 {
		return Estimate{High: bound}
	}
	changes, _ := e.least(e.cells[e.caseName("idle", 0)], "leader_changes", 1)
	if changes == nil {
		return Estimate{High: bound}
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

// A response says how a candidate reacts to each kind of event. It does not depend on how often the events occur.
// Its times are seconds.
type response struct {
	*candidate
	unstable      bool
	unmeasured    bool       // the outage after a silent failure is unknown
	trials        Trials     // of that outage
	silent, crash Estimate   // outage after a failure
	slowFailover  Estimate   // 95th percentile of the outage after a silent failure
	network       Estimate   // elections per day without any fault
	deposed       []Estimate // for each length of a pause, the probability of an election
	outages       []float64  // for each length of a pause, the mean outage if there is an election
}

// respond summarizes the trials of a candidate.
func (p *plan) respond(k *candidate, cells map[string]*analysis.Cell) *response {
	e := &estimator{plan: p, candidate: k, cells: cells}
	r := &response{candidate: k, network: e.fromNetwork()}
	r.silent, r.slowFailover, r.trials = e.outage("power-off")
	r.unmeasured = e.unmeasured
	r.crash = r.silent
	if p.product.isZab() {
		r.crash, _, _ = e.outage("crash")
	}
	untilWrite := e.untilWrite(r.silent.Value)
	for i := range k.pauses {
		probability, elect := e.afterPause(i)
		outage := max(0, elect+untilWrite)
		if math.IsNaN(elect) {
			outage = r.silent.Value
		}
		r.deposed, r.outages = append(r.deposed, probability), append(r.outages, outage)
	}
	r.unstable = e.unstable
	return r
}
