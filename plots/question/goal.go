package question

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"raftzab/analysis"
	"raftzab/analysis/expression"
	"raftzab/analysis/verdict"
	"raftzab/internal/text/number"
)

// A Goal is a comparison, or two goals of which both or either must be met.
type Goal struct {
	Text        string
	sign        string
	left, right string // of a comparison; the left one is a statistic
	parts       []*Goal
}

var mirrored = map[string]string{"<": ">", "<=": ">=", ">": "<", ">=": "<="}

// CompileGoal returns nil for an empty text. An error has a remedy.
func CompileGoal(text string, scope verdict.Scope) (*Goal, error) {
	if text == "" {
		return nil, nil
	}
	sign, left, right := expression.Parse(text).Sides()
	g := &Goal{Text: expression.Parse(text).String(), sign: sign, left: left, right: right}
	switch {
	case sign == "&&" || sign == "||":
		a, errA := CompileGoal(left, scope)
		b, errB := CompileGoal(right, scope)
		if err := cmp.Or(errA, errB); err != nil {
			return nil, err
		}
		g.parts = []*Goal{a, b}
		return g, nil
	case sign == "==" || sign == "!=":
		return nil, errors.New(`no interval can show that two numbers are equal; give a limit, as in "share(rounds > 1) < 0.01"`)
	case mirrored[sign] == "":
		return nil, fmt.Errorf(`%q is no comparison; try "quantile(outage_ms, 0.99) < 2000", where times are numbers in ms`, text)
	}
	var isConstant []bool
	for _, side := range []string{left, right} {
		m, err := verdict.CompileMeasure(side, scope)
		if err == nil {
			err = m.Fits(false)
		}
		if err != nil {
			return nil, err
		}
		isConstant = append(isConstant, len(m.Operands()) == 0)
		if len(m.Operands()) > 0 && !m.HasInterval() {
			return nil, fmt.Errorf("%s has no interval, which decides a goal; use mean, median, share, or a high quantile", side)
		}
	}
	switch {
	case isConstant[0] && isConstant[1]:
		return nil, errors.New(`measures nothing; try "quantile(outage_ms, 0.99) < 2000"`)
	case isConstant[0]:
		return &Goal{Text: g.Text, sign: mirrored[sign], left: right, right: left}, nil
	}
	return g, nil
}

// statistics returns both sides of all comparisons.
func (g *Goal) statistics() []string {
	if g.parts == nil {
		return []string{g.left, g.right}
	}
	return slices.Concat(g.parts[0].statistics(), g.parts[1].statistics())
}

// Limit returns the number with which the first statistic is compared, or NaN.
func (g *Goal) Limit() float64 { return number.Parse(g.statistics()[1]) }

// gapAt returns by how much a point is within the goal, as a fraction of its limit.
func (g *Goal) gapAt(q *Question, p Point) Gap {
	if g.parts != nil {
		return join(g.parts[0].gapAt(q, p), g.parts[1].gapAt(q, p), g.sign == "&&")
	}
	var sides []analysis.Inference
	isProvisional := false
	for _, text := range []string{g.left, g.right} {
		r := q.read(text, p)
		x, hasInterval := r.Inference()
		switch {
		case r.err != nil:
			return unknownGap(whyMissing(r.err))
		case len(q.measure(text).Operands()) == 0:
			x = analysis.Constant(r.X)
		case !hasInterval:
			return unknownGap(tooFew)
		case p.Mode == "live":
			x = x.Unpaired()
		}
		sides, isProvisional = append(sides, x), isProvisional || r.Provisional
	}
	scale := 1.0
	if limit := math.Abs(g.Limit()); limit > 0 {
		scale /= limit
	}
	if strings.HasPrefix(g.sign, "<") {
		scale = -scale
	}
	gap, isStrict := gapOf(sides[0].Minus(sides[1]).Times(analysis.Constant(scale))), len(g.sign) == 1
	switch {
	case gap.High < 0, gap.High == 0 && isStrict:
		gap.Side = Below
	case isProvisional:
		return unknownGap("some trials ended before the recovery")
	case gap.Low > 0, gap.Low == 0 && !isStrict:
		gap.Side = Above
	case math.IsInf(gap.Value, 0):
		gap.Why = "some trials did not finish"
	}
	return gap
}

// join returns the gap that decides: the worse one if both must be met, and otherwise the better one.
func join(a, b Gap, needsBoth bool) Gap {
	order := cmp.Or(cmp.Compare(a.Side, b.Side), cmp.Compare(a.Value, b.Value))
	if needsBoth == (order < 0) {
		return a
	}
	return b
}
