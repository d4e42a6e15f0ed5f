package summary

import (
	"math"
	"slices"

	"raftzab/analysis"
	"raftzab/analysis/expression"
	"raftzab/analysis/verdict"
	"raftzab/analysis/warning"
	"raftzab/internal/results"
)

// A Ratio compares one statistic of a cell in two results, A and B.
type Ratio struct {
	Cell      analysis.ID      `json:"-"`
	Statistic string           `json:"statistic"`
	Values    [2]verdict.Value `json:"-"`
	ValueA    Numbers          `json:"value_a"`
	ValueB    Numbers          `json:"value_b"`
	A         results.Summary  `json:"a"` // of the statistic's column
	B         results.Summary  `json:"b"`
	Ratio     results.Number   `json:"ratio"` // B / A; None unless both are exact and final
	Low       results.Number   `json:"ratio_low"`
	High      results.Number   `json:"ratio_high"`
	Paired    bool             `json:"paired"` // trials with the same seed were compared in pairs
	KS        *results.KS      `json:"ks"`
	WarningsA []string         `json:"warnings_a"`
	WarningsB []string         `json:"warnings_b"`
}

// Numbers has a value and its interval in the form that JSON can hold.
type Numbers struct {
	Value results.Number `json:"value"`
	Low   results.Number `json:"low"`
	High  results.Number `json:"high"`
}

func numbersOf(v verdict.Value) Numbers {
	interval := analysis.NoInterval
	if v.Interval != nil {
		interval = *v.Interval
	}
	return Numbers{results.Number(v.X), results.Number(interval.Low), results.Number(interval.High)}
}

// ColumnOf returns the column of a measure, which is a column or one statistic of it, such as median(elect_ms). It returns ""
// for any other text.
func ColumnOf(measure string) string {
	x := expression.Parse(measure).Statistic()
	if !x.IsBare() || results.ColumnOf(x.Column).Name == "" || results.ColumnOf(x.Column).HasNames() {
		return ""
	}
	return x.Column
}

// Compare compares some measures in all cells that the results a and b have in common. It also returns two lists: the cells
// that are only in a, and the cells that are only in b.
func Compare(a, b *results.Data, measures []string) (ratios []Ratio, only [2][]analysis.ID) {
	var cells [2][]*analysis.Cell
	var byKey [2]map[string]*analysis.Cell
	var sides [2]*estimator
	for i, d := range []*results.Data{a, b} {
		cells[i] = slices.DeleteFunc(analysis.Cells(d), func(c *analysis.Cell) bool { return c.Rows.Len()+c.Failed == 0 })
		byKey[i], sides[i] = analysis.ByKey(cells[i]), newEstimator(d)
		sides[i].rows.Warnings = warning.In(d).Among(nil).Sheet() // a cell is compared only with itself, so it has no peers
	}
	for i := range cells {
		for _, c := range cells[i] {
			if byKey[1-i][c.Key()] == nil {
				only[i] = append(only[i], c.ID)
			}
		}
	}
	var distances []*results.KS
	for _, x := range cells[0] {
		y := byKey[1][x.Key()]
		for _, statistic := range measures {
			column := ColumnOf(statistic)
			if statistic == column {
				statistic = a.StatisticOf(column)
				if b.StatisticOf(column) != statistic { // only one of them has the latencies of single requests
					statistic = "median(" + column + ")"
				}
			}
			inA, okA := sides[0].estimate(x.ID, column, statistic)
			inB, okB := sides[1].estimate(x.ID, column, statistic)
			if y != nil && okA && okB {
				r := ratioOf(inA, inB, x.Mode == "sim" && a.Manifest.Seed == b.Manifest.Seed)
				sampleA, sampleB := x.Sample(column), y.Sample(column)
				r.A, r.B, r.KS = x.Summary(column, sampleA), y.Summary(column, sampleB), analysis.KSDistance(sampleA, sampleB)
				ratios, distances = append(ratios, r), append(distances, r.KS)
			}
		}
	}
	analysis.AdjustPValues(distances)
	return ratios, only
}

func ratioOf(a, b Estimate, paired bool) Ratio {
	r := Ratio{Cell: a.Cell, Statistic: a.Statistic, Values: [2]verdict.Value{a.Value, b.Value}, Paired: paired,
		ValueA: numbersOf(a.Value), ValueB: numbersOf(b.Value), Ratio: results.None, Low: results.None, High: results.None,
		WarningsA: append([]string{}, a.Findings.Names()...), WarningsB: append([]string{}, b.Findings.Names()...)}
	if math.IsInf(a.X, 0) || math.IsInf(b.X, 0) || a.Provisional || b.Provisional {
		return r
	}
	r.Ratio = results.Number(b.X / a.X)
	x, okA := a.Inference()
	y, okB := b.Inference()
	if !paired {
		y = y.Unpaired()
	}
	if okA && okB && analysis.Finite(r.Ratio) {
		interval := y.Over(x).Interval
		r.Low, r.High = results.Number(interval.Low), results.Number(interval.High)
	}
	return r
}
