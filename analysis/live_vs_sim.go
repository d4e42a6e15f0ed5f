package analysis

import (
	"cmp"
	"math"
	"slices"

	"raftzab/internal/catalog"
	"raftzab/internal/metric"
	"raftzab/internal/results"
)

// LeastForKS is the smallest sample size for which the critical value of the Kolmogorov-Smirnov distance
// is accurate.
const LeastForKS = 100

// LiveVsSimulated compares each live cell with the simulated cell of the same case and swept values. It
// prefers the simulated cell of the same system to its counterpart in the catalog.
func LiveVsSimulated(cells []*Cell) (all []results.Comparison) {
	known := ByKey(cells)
	for _, live := range cells {
		facts := catalog.Of(live.System).Live
		if live.Mode != "live" || facts == nil {
			continue
		}
		id := ID{"sim", live.Case, live.System, live.Swept}
		if known[id.Key()] == nil {
			id.System = cmp.Or(facts.Simulation, live.System)
		}
		sim := known[id.Key()]
		if sim == nil {
			continue
		}
		c := results.Comparison{Case: live.Case, Swept: live.Swept, Live: live.System, Simulated: id.System}
		for _, column := range []string{"elect_ms", "detect_ms", "vote_ms", "activate_ms", "outage_ms"} {
			if m, ok := compareWithSimulated(column, live, sim); ok {
				c.Measures = append(c.Measures, m)
			}
		}
		if len(c.Measures) > 0 {
			all = append(all, c)
		}
	}
	var distances []*results.KS
	for _, c := range all {
		for _, m := range c.Measures {
			distances = append(distances, m.KS)
		}
	}
	AdjustPValues(distances)
	return all
}

// compareWithSimulated compares one column of two cells. It reports false if a cell has no values.
func compareWithSimulated(column string, live, sim *Cell) (results.Compared, bool) {
	side := func(c *Cell) (Sample, results.Side) {
		x := c.Sample(column)
		s := results.Side{N: x.N(), Censored: x.Censored, Kept: c.Disturbed, Probed: c.Trials() > 0 && c.Rows.At(0).Probed,
			Median: results.Number(x.Median().Value()), Warning: x.MedianWarning(), LeftOut: max(0, c.Trials()+c.Failed-x.N())}
		if r := x.Median(); r.IsOpen() {
			s.Bounds = &[2]results.Number{results.Number(r.Low), results.Number(r.High)}
		}
		return x, s
	}
	a, l := side(live)
	b, s := side(sim)
	if l.N == 0 || s.N == 0 {
		return results.Compared{}, false
	}
	c := results.Compared{Measure: column, Live: l, Simulated: s, Difference: results.None, Relative: results.None, KS: KSDistance(a, b)}
	if Finite(l.Median) && Finite(s.Median) {
		c.Difference = l.Median - s.Median
		if s.Median > 0 {
			c.Relative = c.Difference / s.Median
		}
	}
	// If both medians are censored, their difference is unknown.
	if min(l.N, s.N) >= results.LeastForInterval && (Finite(l.Median) || Finite(s.Median)) {
		i := a.InferMedian().Minus(b.withUnitsAfter(a).InferMedian()).Interval
		c.Interval = &[2]results.Number{results.Number(i.Low), results.Number(i.High)}
	}
	return c, true
}

// KSDistance returns the Kolmogorov-Smirnov distance of two samples, with the unadjusted p-value. It returns
// nil if a sample is too small, or has trials that are unfinished or not independent.
func KSDistance(x, y Sample) *results.KS {
	a, b := x.Upper, y.Upper
	n, m := len(a.Sample), len(b.Sample)
	if min(n, m) < LeastForKS || x.Open+y.Open > 0 || a.Repeats() || b.Repeats() {
		return nil
	}
	d := metric.KS(a.Sample, b.Sample)
	return &results.KS{Distance: d, Critical: metric.KSCritical(0.05, n, m), Adjusted: metric.KSP(d, n, m)}
}

// AdjustPValues applies Holm's correction for multiple comparisons to the p-values. It skips nil entries.
func AdjustPValues(distances []*results.KS) {
	distances = slices.DeleteFunc(distances, func(ks *results.KS) bool { return ks == nil })
	var p []float64
	for _, ks := range distances {
		p = append(p, ks.Adjusted)
	}
	for i, adjusted := range metric.Holm(p) {
		distances[i].Adjusted = adjusted
	}
}

// Finite reports whether x is neither missing nor censored.
func Finite(x results.Number) bool { return !math.IsInf(float64(x), 0) && !math.IsNaN(float64(x)) }
