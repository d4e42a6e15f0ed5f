package question

import (
	"math"
	"slices"

	"gonum.org/v1/gonum/stat/distuv"

	"raftzab/internal/results"
	"raftzab/plots/figure"
)

// A Line follows a contest along one key.
type Line struct {
	Contest
	At        Point // the other keys
	Key       string
	Steps     []Step
	Stretches []Stretch // those with a side
	Crossings []Crossing

	isContinuous bool
}

// A Step is a tested value.
type Step struct {
	Gap
	Setting string
	X       float64 // its place on an axis
}

// A Stretch is a part of a line in which the intervals show one side.
type Stretch struct {
	Side        Side
	From, To    float64
	first, last int // of its steps
}

// A Crossing lies between stretches with different sides, which give its 95 % interval.
type Crossing struct {
	X, Low, High float64
	IsEstimate   bool   // otherwise only the two tested values around it are known, and X is their middle
	Steps        []Step // from the last one of the stretch before it to the first one of the next
}

// Axes returns the keys along which the winner can change: the ranges, or else the lists of numbers.
func (q *Question) Axes() []string {
	if q.Ranges != nil {
		return q.Ranges
	}
	return slices.DeleteFunc(slices.Clone(q.swept), func(key string) bool {
		_, place := figure.AxisOf(key, q.values[key])
		return place == nil || place(q.values[key][0]) == place(q.values[key][1])
	})
}

// Lines returns the lines of all contests along one of the Axes. With two ranges, most cells lie in the lines of only one of
// them, so a simulated line must reach both ends.
func (q *Question) Lines(key string) (all []*Line) {
	if len(q.Ranges) >= leastRanked {
		return nil
	}
	values := q.values[key]
	_, place := figure.AxisOf(key, values)
	for _, c := range q.contests(q.Axes()) {
		without := []string{key}
		if c.Across != "" {
			without = append(without, c.Across)
		}
		for _, p := range q.places(without...) {
			l := &Line{Contest: c, At: p, Key: key, isContinuous: q.Ranges != nil && !isWhole(key)}
			for _, value := range values {
				if g, ok := q.GapAt(c, with(p, key, value)); ok {
					l.Steps = append(l.Steps, Step{g, value, place(value)})
				}
			}
			n := len(l.Steps)
			hasEnds := n > 1 && l.Steps[0].Setting == values[0] && l.Steps[n-1].Setting == values[len(values)-1]
			if hasEnds || n > 1 && (q.Ranges == nil || p.Mode == "live") {
				l.findStretches()
				all = append(all, l)
			}
		}
	}
	return all
}

// findStretches joins the neighbouring steps with one side. Among many steps some have a side by chance, so a stretch needs
// one that keeps its side at the level of Bonferroni's correction.
func (l *Line) findStretches() {
	stricter := distuv.UnitNormal.Quantile(1-0.025/float64(len(l.Steps))) / distuv.UnitNormal.Quantile(0.975)
	isClear := func(s Step) bool { return !s.isUnresolved && !(math.Abs(s.Value) < stricter*s.Margin()) }
	for first, last := 0, 0; first < len(l.Steps); first = last + 1 {
		side := l.Steps[first].Side
		for last = first; last+1 < len(l.Steps) && l.Steps[last+1].Side == side; {
			last++
		}
		if side == Neither || !slices.ContainsFunc(l.Steps[first:last+1], isClear) {
			continue
		}
		s := Stretch{side, l.reach(first, -1), l.reach(last, 1), first, last}
		if n := len(l.Stretches); n > 0 && l.Stretches[n-1].Side != side {
			l.Crossings = append(l.Crossings, l.crossing(l.Stretches[n-1], s))
		}
		l.Stretches = append(l.Stretches, s)
	}
}

// reach returns how far the side of step i extends in a direction: until the interpolated end of its interval is 0.
func (l *Line) reach(i, direction int) float64 {
	from, k := l.Steps[i], i+direction
	if !l.isContinuous || k < 0 || k == len(l.Steps) {
		return from.X
	}
	here, there := from.bound(from.Side), l.Steps[k].bound(from.Side)
	share := (here - l.roughness(min(i, k))) / (here - there)
	if !(share > 0) {
		return from.X
	}
	return from.X + min(share, 1)*(l.Steps[k].X-from.X)
}

// roughness returns by how much the gap may leave the straight line between the steps i and i+1. That is the part of its change
// that neither the slopes beside it nor the noise explain, so nothing is interpolated across a jump.
func (l *Line) roughness(i int) float64 {
	if len(l.Steps) == 2 {
		return math.Inf(1)
	}
	change := func(k int) (value, margin float64) { // over the distance from i to i+1
		a, b := l.Steps[k], l.Steps[k+1]
		factor := (l.Steps[i+1].X - l.Steps[i].X) / (b.X - a.X)
		return factor * (b.Value - a.Value), factor * (a.Margin() + b.Margin()) / 2
	}
	own, ownMargin := change(i)
	most := 0.0
	for k := max(0, i-1); k <= min(i+1, len(l.Steps)-2); k++ {
		other, margin := change(k)
		most = max(most, math.Abs(other-own)-math.Hypot(margin, ownMargin))
	}
	return most
}

func (l *Line) crossing(left, right Stretch) Crossing {
	c := Crossing{X: (left.To + right.From) / 2, Low: left.To, High: right.From, Steps: l.Steps[left.last : right.first+1]}
	var zeros []float64
	for i, b := range c.Steps[1:] {
		a := c.Steps[i]
		if share := a.Value / (a.Value - b.Value); 0 <= share && share <= 1 {
			zeros = append(zeros, a.X+share*(b.X-a.X))
		}
	}
	c.IsEstimate = zeros != nil && (c.Low > c.Steps[0].X || c.High < c.Steps[len(c.Steps)-1].X || l.isContinuous && len(c.Steps) > 2)
	if c.IsEstimate {
		c.X = min(max(zeros[len(zeros)/2], c.Low), c.High)
	}
	return c
}

// SideAt returns the side of the stretch that has a place.
func (l *Line) SideAt(x float64) Side {
	for _, s := range l.Stretches {
		if s.From <= x && x <= s.To {
			return s.Side
		}
	}
	return Neither
}

// Around returns the cells beside the crossings.
func (q *Question) Around(l *Line) (cells []Point) {
	for i := 1; i < len(l.Stretches); i++ {
		if left, right := l.Stretches[i-1], l.Stretches[i]; left.Side != right.Side && l.Across != "" {
			for _, s := range []Step{l.Steps[left.last], l.Steps[right.first]} {
				for _, p := range l.Sides(with(l.At, l.Key, s.Setting)) {
					cells = append(cells, idOf(q.cellAt(p)))
				}
			}
		}
	}
	return slices.DeleteFunc(cells, func(p Point) bool { return p.Value(l.Key) == "" }) // such a cell is in all rows
}

// Agrees reports whether a cell agrees with a point in the keys that both have.
func Agrees(p Point, c *results.Cell) bool {
	agrees := func(a, b string) bool { return a == "" || b == "" || a == b }
	return agrees(p.Case, c.Case) && agrees(p.System, c.System) &&
		(p.Swept == nil || slices.EqualFunc(p.Swept, c.Swept, func(a, b results.Setting) bool { return agrees(a.Value, b.Value) }))
}
