package confidence

import (
	"iter"
	"math"
	"slices"
)

// An Influence says how far each cluster moves a statistic. Two statistics are correlated as their influences are. The IDs rise.
type Influence []effect

type effect struct {
	id    int
	shift float64
}

// Influence returns the influence on the mean.
func (all Clusters) Influence() Influence {
	const rounding = 1e-11
	mean, n := all.Mean()
	effects := make(Influence, len(all))
	for i, c := range all {
		effects[i].id = c.ID
		if residual := c.Sum - mean*c.Count; math.Abs(residual) > rounding*math.Abs(c.Sum) {
			effects[i].shift = residual / n
		}
	}
	return effects
}

// Correlation returns the correlation of two statistics. It is 0 if one of them shows no variation.
func (a Influence) Correlation(b Influence) float64 {
	products := 0.0
	for _, shifts := range a.join(b) {
		products += shifts[0] * shifts[1]
	}
	if products == 0 {
		return 0
	}
	return math.Round(products/a.norm()/b.norm()*1e12) / 1e12 // equal influences give exactly 1
}

// Mix returns the influence on a sum, of whose error the two statistics cause the given parts. A part can be negative.
func (a Influence) Mix(ofA float64, b Influence, ofB float64) (sum Influence) {
	sum = slices.Grow(sum, max(len(a), len(b)))
	weights := [2]float64{ofA / a.norm(), ofB / b.norm()}
	for id, shifts := range a.join(b) {
		e := effect{id: id}
		for i, shift := range shifts {
			if x := shift * weights[i]; !math.IsNaN(x) && !math.IsInf(x, 0) {
				e.shift += x
			}
		}
		sum = append(sum, e)
	}
	return sum
}

func (a Influence) norm() float64 {
	squares := 0.0
	for _, e := range a {
		squares += e.shift * e.shift
	}
	return math.Sqrt(squares)
}

// join yields each ID with its two shifts.
func (a Influence) join(b Influence) iter.Seq2[int, [2]float64] {
	return func(yield func(int, [2]float64) bool) {
		for rests := [2]Influence{a, b}; len(rests[0])+len(rests[1]) > 0; {
			id := min(rests[0].firstID(), rests[1].firstID())
			var shifts [2]float64
			for i, rest := range rests {
				if rest.firstID() == id {
					shifts[i] = rest[0].shift
					rests[i] = rest[1:]
				}
			}
			if !yield(id, shifts) {
				return
			}
		}
	}
}

func (a Influence) firstID() int {
	if len(a) == 0 {
		return math.MaxInt
	}
	return a[0].id
}
