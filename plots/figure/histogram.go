package figure

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"raftzab/analysis/verdict"
	"raftzab/internal/column/latency"
	"raftzab/internal/text/number"
)

// A histogram begins as the samples of a cdf. This file divides them into bins, which all series of a measure share. A bin
// includes its lower edge, and the last one also its upper edge.

// mostBins limits the key bins. Narrower bars could not be seen.
const mostBins = 200

// numbers is a list in which a single number needs no brackets.
type numbers []float64

func (n *numbers) UnmarshalTOML(value any) error {
	var texts nameList
	err := texts.UnmarshalTOML(value)
	for _, text := range texts {
		*n = append(*n, number.Parse(text))
	}
	return err
}

// checkBins returns why the key bins is invalid, or "".
func (f *Figure) checkBins() string {
	const remedy = "use a number of bins, as in bins = 20, or their edges, as in bins = [0, 100, 200]"
	switch n := len(f.Bins); {
	case f.Bins == nil:
		return ""
	case f.Mark != Histogram:
		return fmt.Sprintf(`has no effect on the mark %s; remove it, or use mark = "histogram"`, f.Mark)
	case n > mostBins+1, n == 1 && f.Bins[0] > mostBins:
		return fmt.Sprintf("is out of range; use at most %d bins", mostBins)
	case n == 0, n == 1 && (f.Bins[0] < 1 || f.Bins[0] != math.Floor(f.Bins[0])):
		return "is not a number of bins; " + remedy
	}
	for i, edge := range f.Bins {
		switch {
		case !(math.Abs(edge) <= MaxAxisEnd), i > 0 && edge <= f.Bins[i-1]:
			return "does not have rising numbers; " + remedy
		case edge <= 0 && f.XScale == "log":
			return `has an edge that is not on a logarithmic axis; use edges above 0, or x_scale = "linear"`
		}
	}
	return ""
}

// fillBins gives each series a point for each bin.
func (s *Source) fillBins(f *Figure, panels []Panel) error {
	all := map[string]binning{} // by measure
	for i := range panels {
		panel := &panels[i]
		if all[panel.Axis].edges == nil {
			all[panel.Axis] = f.binningOf(slices.DeleteFunc(slices.Clone(panels), func(o Panel) bool { return o.Axis != panel.Axis }))
		}
		bins := all[panel.Axis]
		panel.LogBins, panel.WholeBins = bins.isLog, bins.areSingleValues
		for j := range panel.Series {
			series := &panel.Series[j]
			shares, err := s.sharesOf(series, cmp.Or(series.Expression, panel.Expressions[0]), bins.edges)
			if err != nil {
				return err
			}
			for k, share := range shares {
				bin := [2]float64{bins.edges[k], bins.edges[k+1]}
				series.Points = append(series.Points, Point{X: bins.middleOf(bin), Bin: &bin, Values: []verdict.Value{share}})
			}
		}
	}
	return nil
}

// sharesOf returns the fraction of a series' trials or requests that lie in each bin.
func (s *Source) sharesOf(series *Series, column string, edges []float64) (shares []verdict.Value, err error) {
	median := series.Quantiles[0.5]
	if series.Steps != nil {
		for i, upper := range edges[1:] {
			shares = append(shares, verdict.Value{X: shareBelow(series.Steps, upper) - shareBelow(series.Steps, edges[i]), N: median.N,
				Requests: median.Requests, Failed: median.Failed, Warnings: median.Warnings, Findings: median.Findings})
		}
		return shares, nil
	}
	m, err := s.compile(column)
	if err != nil {
		return nil, err
	}
	shares, err = m.Shares(s.rows, series.selection, edges)
	for i := range shares {
		shares[i].Censored = median.Censored // A censored trial also matters for the bins that it is known to miss.
	}
	return shares, err
}

// shareBelow returns the fraction of requests that are faster than x. It spreads the requests of a stored bucket evenly, because
// bins that hold two or three whole buckets in turn would look like a comb.
func shareBelow(steps []latency.Step, x float64) (share float64) {
	before := 0.0
	for _, step := range steps {
		share += (step.Share - before) * min(max((x-step.Value)/latency.SpreadAround(step.Value)+1, 0), 2) / 2
		before = step.Share
	}
	return share
}
