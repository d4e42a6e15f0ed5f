package warning

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"raftzab/analysis"
	"raftzab/internal/lists"
	"raftzab/internal/results"
	"raftzab/internal/text/number"
)

// The probes' writes also act as heartbeats, and a system can depend on them. A simulated trial runs with and without
// probes, so the two elections show whether a comparison holds for an idle cluster too.

const (
	probeFactor = 1.5  // by how much the probes may change the ratio of two systems
	leastLead   = 0.05 // on both sides of a reversal; near the point where two curves cross, any shift reverses smaller ones
)

var probesDecide = &kind{
	name:    "probes-change-comparison",
	when:    "The probes' writes reverse a lead of over 5% in mean election latency, or change the ratio by a factor above 1.5.",
	columns: named("elect_ms", "detect_ms", "vote_ms").and(outage),
	class: func(c *cell) string {
		if !c.trials.RanTwice() {
			return ""
		}
		return c.System
	},
	differ: func(a, b *cell, _ string) bool { return probeEffect(a, b) > 0 },
	sentence: func(g groups) string {
		a, b := mostAffectedPair(g.all())
		x, y := a.electionMeans(), b.electionMeans()
		return fmt.Sprintf("The comparison depends on the probes' writes: %s%s and %s elect a leader in a mean of %s and %s ms "+
			"with them, but in %s and %s ms when idle", placeOf(a, b), a.Title(), b.Title(), x.probed, y.probed, x.idle, y.idle)
	},
	remedy: "Report both results, or set probe.interval to suit the write rate that you expect",
}

// A meanTime is a mean with the half-width of its 95% interval. It is NaN if there are too few trials.
type meanTime struct {
	ms, margin float64
	atLeast    bool // some elections did not end
}

func (m meanTime) String() string {
	if m.atLeast {
		return "at least " + number.Format(m.ms)
	}
	return number.Format(m.ms)
}

type electionMeans struct{ probed, idle meanTime }

func (c *cell) electionMeans() *electionMeans {
	of := func(s analysis.Sample) meanTime {
		if s.N() < results.LeastForInterval {
			return meanTime{ms: math.NaN()}
		}
		mean := s.Lower.Sample.Mean()
		return meanTime{mean, s.Lower.Sample.StudentInterval(0.95).High - mean, s.Censored > 0}
	}
	if c.elections == nil {
		c.elections = &electionMeans{of(c.trials.ProbedSample("elect_ms")), of(c.trials.Sample("elect_ms"))}
	}
	return c.elections
}

// probeEffect returns the logarithm of the factor by which the probes change the ratio of two cells. It returns 0 if the
// change is harmless, or may be chance.
func probeEffect(a, b *cell) float64 {
	logRatio := func(x, y meanTime) (value, margin float64) {
		return math.Log(x.ms / y.ms), math.Hypot(x.margin/x.ms, y.margin/y.ms)
	}
	x, y := a.electionMeans(), b.electionMeans()
	probed, probedMargin := logRatio(x.probed, y.probed)
	idle, idleMargin := logRatio(x.idle, y.idle)
	change := math.Abs(probed - idle)
	reverses := probed*idle < 0 && math.Abs(probed) > max(probedMargin, leastLead) && math.Abs(idle) > max(idleMargin, leastLead)
	if reverses || change > max(math.Log(probeFactor), math.Hypot(probedMargin, idleMargin)) {
		return change
	}
	return 0
}

// mostAffectedPair returns the peers with the greatest probeEffect. It prefers one case, and then one protocol,
// because a variant is compared with its original.
func mostAffectedPair(cells []*cell) (a, b *cell) {
	most := 0.0
	for i, x := range cells {
		for _, y := range cells[i+1:] {
			if x.System == y.System || !x.hasValuesOf(y) {
				continue
			}
			effect := probeEffect(x, y)
			for _, isPreferred := range []bool{x.Case == y.Case, x.Case == y.Case && x.Protocol() == y.Protocol()} {
				if isPreferred {
					effect *= 1000
				}
			}
			if effect > most {
				a, b = x, y
				most = effect
			}
		}
	}
	return a, b
}

// placeOf names the cases and swept values of some cells at the start of a clause, if they have any.
func placeOf(cells ...*cell) string {
	var values []string
	for _, c := range cells {
		values = lists.AppendNew(values, c.Case)
		for _, s := range c.Swept {
			values = lists.AppendNew(values, s.Value)
		}
	}
	values = slices.DeleteFunc(values, func(v string) bool { return v == "" })
	if len(values) == 0 {
		return ""
	}
	return "in one setting (" + strings.Join(values, ", ") + "), "
}
