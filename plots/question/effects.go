package question

import (
	"cmp"
	"math"
	"slices"

	"gonum.org/v1/gonum/stat"
	"gonum.org/v1/gonum/stat/distuv"

	"raftzab/analysis/verdict"
	"raftzab/internal/lists"
	"raftzab/internal/results"
)

// A Ranking has the effects of the swept keys on one quantity, for one system in one case. The largest comes first.
type Ranking struct {
	Statistic string
	At        Point // without swept values
	Effects   []Effect
}

// An Effect is the change of a quantity when one key goes from its first to its last value, over all values of the others.
type Effect struct {
	Gap
	Key      string
	From, To string // these are Inner if the quantity is lowest or highest between the ends
	Depends  *Dependence
}

// Inner stands for the values between the ends of a key.
const Inner = "inner values"

// Turns reports whether the quantity is lowest or highest between the ends.
func (e Effect) Turns() bool { return e.From == Inner || e.To == Inner }

// A Dependence gives an effect at the lower and at the higher values of another key.
type Dependence struct {
	Key       string
	Low, High Gap
	ends      [4]string // the first and the last value of Low, and those of High
}

// leastRanked is the number of swept keys from which they are ranked.
const leastRanked = 3

// IsRanked reports whether the answer has a ranking.
func (q *Question) IsRanked() bool {
	return len(q.Ranges) >= leastRanked || q.Ranges == nil && len(q.swept) >= leastRanked
}

// Rankings returns a list for each quantity and case, with a ranking for each simulated system.
func (q *Question) Rankings() (all [][]Ranking) {
	var cells []*verdict.Cell
	for i, c := range q.scope.Cells {
		if c.Mode == "sim" {
			cells = append(cells, &q.scope.Cells[i])
		}
	}
	kinds, groups := lists.GroupBy(cells, func(c *verdict.Cell) [2]string { return [2]string{c.Case, c.System} })
	rows := *q.source.Rows()
	rows.Warnings = nil // those of the single cells suffice
	var found []Ranking
	for _, statistic := range q.Quantities {
		for _, kind := range kinds {
			r := ranker{q, &rows, statistic, Point{Mode: "sim", Case: kind[0], System: kind[1]}}
			effects := r.rank(groups[kind])
			if slices.ContainsFunc(effects, func(e Effect) bool { return e.Why == "" || e.Why == unfinished }) {
				found = append(found, Ranking{statistic, r.at, effects})
			}
		}
	}
	order, tables := lists.GroupBy(found, func(r Ranking) [2]string { return [2]string{r.Statistic, r.At.Case} })
	for _, id := range order {
		all = append(all, tables[id])
	}
	return all
}

type ranker struct {
	*Question
	rows      *verdict.Data
	statistic string
	at        Point
}

const unfinished, noEffect = "unfinished trials", "does not apply"

func (r ranker) rank(cells []*verdict.Cell) (all []Effect) {
	for _, key := range r.swept {
		all = append(all, r.effectOf(key, cells))
	}
	size := func(e Effect) float64 {
		if e.Why != "" {
			return -1
		}
		return math.Abs(e.Value)
	}
	slices.SortStableFunc(all, func(a, b Effect) int {
		return cmp.Or(cmp.Compare(b.Side*b.Side, a.Side*a.Side), cmp.Compare(size(b), size(a)))
	})
	for i := range all {
		const notable = 0.1 // of the largest effect
		if d := all[i].Depends; d != nil && math.Abs(d.High.Value-d.Low.Value) < notable*size(all[0]) {
			all[i].Depends = nil
		}
	}
	return all
}

// A chain has the cells that differ only in one key, by their values or else as Inner. No other key can cause its changes.
type chain map[string][]*verdict.Cell

func (r ranker) effectOf(key string, cells []*verdict.Cell) Effect {
	values := r.values[key]
	e := Effect{Key: key, From: values[0], To: values[len(values)-1]}
	order, groups := lists.GroupBy(cells, func(c *verdict.Cell) string { return with(Point(*c), key, "").Key() })
	var chains []chain
	for _, id := range order {
		x := chain{}
		for _, c := range groups[id] {
			name := Point(*c).Value(key)
			if name != e.From && name != e.To {
				name = Inner
			}
			x[name] = append(x[name], c)
		}
		if x[e.From] != nil && x[e.To] != nil {
			chains = append(chains, x)
		}
	}
	if chains == nil {
		e.Gap = unknownGap(noEffect)
		return e
	}
	e.Gap = r.change(chains, e.From, e.To)
	rise, rest := r.change(chains, e.From, Inner), r.change(chains, Inner, e.To)
	switch turns := rise.Side*rest.Side < 0; {
	case turns && math.Abs(rise.Value) > math.Abs(rest.Value):
		e.Gap, e.To = rise, Inner
	case turns:
		e.Gap, e.From = rest, Inner
	}
	if e.Why == "" {
		e.Depends = r.dependence(&e, chains)
	}
	return e
}

// change subtracts the pooled cells of one value from those of another. If the chains are a sample of the ranges, its interval
// also has the spread among them.
func (r ranker) change(chains []chain, from, to string) Gap {
	why := noEffect
	isEmpty := func(c *verdict.Cell) bool { // without it, the two pools would differ in other keys too
		err := r.read(r.statistic, Point(*c)).err
		if err == nil || whyMissing(err) == tooFew {
			return false
		}
		why = "at one end, " + whyMissing(err)
		return true
	}
	chains = slices.DeleteFunc(slices.Clone(chains), func(c chain) bool {
		return c[from] == nil || c[to] == nil || slices.ContainsFunc(slices.Concat(c[from], c[to]), isEmpty)
	})
	if len(chains) == 0 {
		return unknownGap(why)
	}
	var before, after []*verdict.Cell
	for _, c := range chains {
		before, after = append(before, c[from]...), append(after, c[to]...)
	}
	a, b := r.pool(after), r.pool(before)
	x, okA := a.Inference()
	y, okB := b.Inference()
	switch err := cmp.Or(a.err, b.err); {
	case err != nil:
		return unknownGap(whyMissing(err))
	case !okA || !okB:
		return unknownGap(tooFew)
	case math.IsInf(a.X, 0) || math.IsInf(b.X, 0):
		return unknownGap(unfinished)
	}
	g := gapOf(x.Minus(y))
	g.Trials = min(a.N, b.N)
	if r.Ranges != nil {
		margin := r.spread(chains, from, to)
		g.Low, g.High = g.Value-math.Hypot(g.Value-g.Low, margin), g.Value+math.Hypot(g.High-g.Value, margin)
	}
	if g.Low > 0 {
		g.Side = Above
	} else if g.High < 0 {
		g.Side = Below
	}
	return g
}

func (r ranker) pool(cells []*verdict.Cell) reading {
	series := verdict.SeriesOf(r.at)
	isPooled := map[*verdict.Cell]bool{}
	for _, c := range cells {
		isPooled[c] = true
	}
	series.Where = func(c *verdict.Cell) bool { return isPooled[c] }
	v, err := r.measure(r.statistic).Value(r.rows, series, 0)
	return reading{v, err}
}

// spread returns the 95 % margin of the mean change in the single chains.
func (r ranker) spread(chains []chain, from, to string) float64 {
	var changes []float64
	for _, c := range chains {
		a, b := r.read(r.statistic, Point(*c[to][0])), r.read(r.statistic, Point(*c[from][0]))
		if d := a.X - b.X; a.err == nil && b.err == nil && !math.IsInf(d, 0) && !math.IsNaN(d) {
			changes = append(changes, d)
		}
	}
	n := float64(len(changes))
	if n < 2 {
		return math.Inf(1)
	}
	return distuv.StudentsT{Sigma: 1, Nu: n - 1}.Quantile(0.975) * stat.StdErr(stat.StdDev(changes, nil), n)
}

// dependence returns the key that changes an effect most, if it at least doubles it or turns it round, beyond doubt.
func (r ranker) dependence(e *Effect, chains []chain) (strongest *Dependence) {
	const beyondDoubt = 1.25 // margins, because many pairs of keys are tried
	most := 0.0
	for _, key := range r.swept {
		value := func(c chain) string { return Point(*c[r.values[e.Key][0]][0]).Value(key) }
		rank := func(c chain) int { return slices.Index(r.values[key], value(c)) }
		sorted := slices.SortedStableFunc(slices.Values(chains), func(a, b chain) int { return rank(a) - rank(b) })
		half := len(sorted) / 2
		low := slices.DeleteFunc(slices.Clone(sorted[:half]), func(c chain) bool { return rank(c) == rank(sorted[half]) })
		high := sorted[len(sorted)-len(low):]
		if key == e.Key || len(low) == 0 || r.Ranges != nil && len(low) < results.LeastForInterval/2 {
			continue
		}
		d := Dependence{key, r.change(low, e.From, e.To), r.change(high, e.From, e.To),
			[4]string{value(low[0]), value(low[len(low)-1]), value(high[0]), value(high[len(high)-1])}}
		distance := math.Abs(d.High.Value - d.Low.Value)
		margin := math.Hypot(d.Low.High-d.Low.Low, d.High.High-d.High.Low) / 2
		if distance > max(most, beyondDoubt*margin, math.Abs(d.Low.Value)/2, math.Abs(d.High.Value)/2) {
			strongest, most = &d, distance
		}
	}
	return strongest
}
