package analysis

import (
	"math"
	"slices"

	"raftzab/bench/metric"
	"raftzab/results"
)

// A Ratio compares one column of a cell in two results, A and B.
type Ratio struct {
	Cell   ID              `json:"-"`
	A      results.Summary `json:"a"`
	B      results.Summary `json:"b"`
	Ratio  results.Number  `json:"ratio"` // median of B / median of A
	Low    results.Number  `json:"ratio_low"`
	High   results.Number  `json:"ratio_high"`
	Paired bool            `json:"paired"` // trials with the same seed were resampled in pairs
	KS     *results.KS     `json:"ks"`
}

// Compare compares the given numeric columns in all cells that the results a and b have in common. It also
// returns two lists: the cells that are only in a, and the cells that are only in b.
func Compare(a, b *results.Data, columns []string) (ratios []Ratio, only [2][]ID) {
	empty := func(c *Cell) bool { return len(c.Rows)+c.Failed == 0 }
	cellsA, cellsB := slices.DeleteFunc(Cells(a), empty), slices.DeleteFunc(Cells(b), empty)
	inA, inB := byKey(cellsA), byKey(cellsB)
	for _, x := range cellsA {
		y := inB[x.Key()]
		if y == nil {
			only[0] = append(only[0], x.ID)
			continue
		}
		paired := x.Mode == "sim" && a.Manifest.Seed == b.Manifest.Seed
		for _, column := range columns {
			if r, ok := compareColumn(x, y, column, paired, a.Manifest.Seed, b.Manifest.Seed); ok {
				ratios = append(ratios, r)
			}
		}
	}
	for _, y := range cellsB {
		if inA[y.Key()] == nil {
			only[1] = append(only[1], y.ID)
		}
	}
	var distances []*results.KS
	for _, r := range ratios {
		distances = append(distances, r.KS)
	}
	adjustPValues(distances)
	return ratios, only
}

// compareColumn compares one column of two cells. It returns false if a cell has no values or only censored
// values.
func compareColumn(a, b *Cell, column string, paired bool, seedA, seedB uint64) (Ratio, bool) {
	x, y := a.Sample(column), b.Sample(column)
	if x.Censored() == len(x.Sample) || y.Censored() == len(y.Sample) {
		return Ratio{}, false
	}
	if !paired { // renumber the units of b, so that the cells are resampled independently
		offset := slices.Max(x.Units) + 1
		for i := range y.Units {
			y.Units[i] += offset
		}
	}
	ofMedians := func(s []metric.Sample) float64 { return s[1].Median() / s[0].Median() }
	value := ofMedians([]metric.Sample{x.Sample, y.Sample})
	ofA, ofB, ofRatio := NoInterval, NoInterval, NoInterval
	if min(len(x.Sample), len(y.Sample)) >= results.LeastForInterval {
		ofA, ofB = x.MedianInterval(0.95, seedA), y.MedianInterval(0.95, seedB)
		if !math.IsNaN(value) {
			ofRatio = metric.BootstrapPaired([]metric.Paired{x, y}, 0.95, seedA, ofMedians)
		}
	}
	return Ratio{
		Cell: a.ID, A: a.Summary(column, x.Sample, ofA), B: b.Summary(column, y.Sample, ofB),
		Ratio: results.Number(value), Low: results.Number(ofRatio.Low), High: results.Number(ofRatio.High),
		Paired: paired, KS: ksDistance(x, y),
	}, true
}

// NoInterval stands for the interval of a sample that is too small to have one.
var NoInterval = metric.Interval{Low: math.NaN(), High: math.NaN()}

// Summary describes a sample of one column of the cell. The argument median is the confidence interval of the
// sample's median.
func (id ID) Summary(column string, x metric.Sample, median metric.Interval) results.Summary {
	s := results.Summary{
		Mode: id.Mode, Case: id.Case, System: id.System, Swept: id.Swept, Measure: column,
		N: len(x), Censored: x.Censored(), Median: results.Number(x.Median()), Warning: MedianWarning(x),
		Low: results.Number(median.Low), High: results.Number(median.High), P5: results.None, P95: results.None,
	}
	if len(x) >= results.LeastForTails {
		s.P5, s.P95 = results.Number(x.Quantile(0.05)), results.Number(x.Quantile(0.95))
	}
	return s
}
