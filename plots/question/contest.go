package question

import (
	"cmp"
	"errors"
	"math"
	"slices"

	"raftzab/analysis"
	"raftzab/analysis/difference"
	"raftzab/analysis/expression"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// A Contest has one of two outcomes at each point: one of two rivals is ahead, or a goal is missed or met.
type Contest struct {
	Statistic string
	Across    string    // the key in which the rivals differ; "" for a goal
	Rivals    [2]string // its values, for Below and Above
}

// Sides returns a point for each rival, or for a goal the point itself.
func (c Contest) Sides(p Point) []Point {
	if c.Across == "" {
		return []Point{p}
	}
	return []Point{with(p, c.Across, c.Rivals[0]), with(p, c.Across, c.Rivals[1])}
}

// A Side is the outcome of a contest.
type Side int

const (
	Below   Side = -1 // the first rival is ahead, or the goal is missed
	Neither Side = 0
	Above   Side = 1
)

// Index returns 0 for Below, and 1 for Above.
func (s Side) Index() int { return int(s+1) / 2 }

// A Gap is the distance from a tie, with its 95 % interval. Its numbers can be infinite or NaN.
type Gap struct {
	Value, Low, High float64
	Side             Side
	Why              string // why it has no side, unless the interval says that
	Trials           int

	isUnresolved bool // it is within one probe interval, so it can extend a stretch, but not begin one
}

func unknownGap(why string) Gap {
	return Gap{Value: math.NaN(), Low: math.Inf(-1), High: math.Inf(1), Why: why}
}

func gapOf(x analysis.Inference) Gap {
	return Gap{Value: x.Value.Value(), Low: x.Interval.Low, High: x.Interval.High}
}

// bound returns the end of the interval that must pass 0 for a side, with the sign that is positive then.
func (g Gap) bound(s Side) float64 {
	if s == Above {
		return g.Low
	}
	return -g.High
}

// Margin returns the length of the interval on its way from the value towards 0.
func (g Gap) Margin() float64 {
	if g.Value > 0 {
		return g.Value - g.Low
	}
	return g.High - g.Value
}

// mostRivals limits the values of a key that are compared in pairs.
const mostRivals = 6

// contests returns the goal, and all pairs of rivals. These are the systems, or else the cases, or else the values of a list.
func (q *Question) contests(along []string) (all []Contest) {
	if q.Goal != nil && len(q.Ranges) > 0 {
		all = append(all, Contest{Statistic: q.Goal.statistics()[0]})
	}
	for _, key := range append([]string{systemKey, caseKey}, q.swept...) {
		values := q.values[key]
		if len(values) < 2 || len(values) > mostRivals && key != systemKey || slices.Contains(along, key) || q.Quantities == nil {
			continue
		}
		for i, a := range values {
			for _, b := range values[i+1:] {
				all = append(all, Contest{q.Quantities[0], key, [2]string{a, b}})
			}
		}
		break
	}
	return all
}

// GapAt reports false if a point lacks a cell of the contest.
func (q *Question) GapAt(c Contest, p Point) (Gap, bool) {
	if c.Across == "" {
		if q.cellAt(p) == nil {
			return Gap{}, false
		}
		g := q.Goal.gapAt(q, p)
		g.Trials = q.cellAt(p).Trials
		return g, true
	}
	a, b := with(p, c.Across, c.Rivals[0]), with(p, c.Across, c.Rivals[1])
	if q.cellAt(a) == nil || q.cellAt(b) == nil {
		return Gap{}, false
	}
	if isGood(c.Statistic) {
		a, b = b, a
	}
	g := q.subtract(c.Statistic, a, b)
	g.Trials = min(q.cellAt(a).Trials, q.cellAt(b).Trials)
	return g, true
}

// isGood reports whether the higher value of a statistic is ahead, as with throughput.
func isGood(statistic string) bool {
	return results.ColumnOf(expression.Parse(statistic).RisesWith()).Good
}

// subtract takes the side from the rule that the table has.
func (q *Question) subtract(statistic string, a, b Point) Gap {
	x, y := q.read(statistic, a), q.read(statistic, b)
	if err := cmp.Or(x.err, y.err); err != nil {
		return unknownGap(whyMissing(err))
	}
	side := func(r reading, p Point) difference.Side {
		return difference.Side{Value: r.Value, Cell: p, Settings: settings.Of(q.cellAt(p).Settings)}
	}
	r := difference.Compare(expression.Parse(statistic), side(x, a), side(y, b))
	if r.Finding == difference.NotCompared {
		return unknownGap(r.Reason)
	}
	g, isUnresolved := unknownGap(""), r.Unresolved != nil
	if isUnresolved && q.Ranges != nil { // near a crossing, each difference is small
		r = *r.Unresolved
	}
	if ends := r.Difference.Interval; ends != nil {
		g = Gap{Value: r.Difference.Value, Low: ends.Low, High: ends.High}
	} else if r.Finding == difference.None { // for another reason than its interval
		g = Gap{Value: x.X - y.X, Low: min(0, x.X-y.X), High: max(0, x.X-y.X)}
	}
	g.Side = map[difference.Finding]Side{difference.Lower: Below, difference.Higher: Above}[r.Finding]
	g.isUnresolved = isUnresolved
	return g
}

func whyMissing(err error) string {
	switch m, ok := errors.AsType[*analysis.MissingError](err); {
	case !ok || m.Cause.Lack() == "":
		return "no trial has a value"
	case m.Cause == analysis.QuantileOfTrials:
		return tooFew
	default:
		return m.Cause.Lack() + "; raise observe or workload.rate"
	}
}

var tooFew = analysis.QuantileOfTrials.Lack() + "; raise trials"
