package verdict

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/expr-lang/expr"

	"raftzab/analysis"
	"raftzab/analysis/expression"
	"raftzab/internal/metric"
	"raftzab/internal/results"
)

// An evaluation holds the state of evaluating one rule or measure. A dry evaluation reads no data. It only
// checks that the scenario has everything that the rule names.
type evaluation struct {
	scope       Scope
	data        *Data
	minTrials   int // minimum number of trials in each cell
	dry         bool
	swapEnds    bool              // whether the rule functions "low" and "high" swap their results
	combination []results.Setting // values of the keys in Rule.Each that are being evaluated
	series      *Series           // series of a measure; nil for a rule
	// unseeded is set only by Confirm. It is the dry evaluation that handles the columns of cells that are
	// not simulated.
	unseeded *evaluation
	dryFalse bool // comparisons in a dry evaluation give false instead of true

	leftOut leftOut  // of the sample that lacks most trials
	sources []source // of all samples

	// Unfinished trials can leave a comparison open. It then has the result openIs, and sets sawOpen.
	openIs, sawOpen bool

	operands []Operand // those of the measure; a dry evaluation collects them

	numbers     []results.Evidence
	positions   map[string]int // in numbers, by expression
	firstNumber string         // expression in the first comparison, without the prefix for Rule.Each
	// decidingNumber is the expression in the first false comparison. If all comparisons are true, it is the
	// expression in the first comparison.
	decidingNumber string
	// firstDecides is true if firstNumber and decidingNumber are the same expression. Then Rule.Number
	// describes the deciding number.
	firstDecides bool
	failed       bool           // some comparison was false
	repeat       results.Repeat // lowest reproducibility among the data read so far

	usesByRole bool // whether the measure has an operand from by_role
}

// A Statistic is a number that is computed from samples.
type Statistic struct {
	e          *evaluation
	text       string
	infer      func() analysis.Inference // computes the interval; it is not called if noInterval is set
	inferAgain func() analysis.Inference // if not nil, infer gives only the interval, and this all that comparisons need
	value      analysis.Range
	censored   int    // as in Value
	n          int    // size of the smallest sample
	leftOut    int    // as in results.Evidence
	isShare    bool   // the direct result of share(...)
	noInterval bool   // the statistic has no confidence interval
	compound   bool   // the text needs parentheses inside a larger expression
	warning    string // about a median in the statistic; see analysis.MedianWarning
	endOf      string // text of x if the statistic is low(x) or high(x)

	trials    func() metric.Sample // the value of each trial; nil for a count, a sum and a result of arithmetic
	ranges    *analysis.Sample     // the same with both ends; nil for a statistic of requests
	undefined string               // why the result of arithmetic means nothing, or ""
	subject   string               // the statistic and its cells, however the expression names them; set with ranges

	origin       string // identifies the trials of all samples
	notRecovered int    // as in Value
	provisional  bool   // as in Value

	requests int     // as in Value
	failed   float64 // as in Value
}

// combinationText formats the settings in e.combination. Each setting is preceded by ", ".
func (e *evaluation) combinationText() (text string) {
	for _, s := range e.combination {
		text += ", " + s.Key + " = " + s.Value
	}
	return text
}

// prefixCombination prefixes an expression with the settings in e.combination.
func (e *evaluation) prefixCombination(text string) string {
	if among := e.combinationText(); among != "" {
		return among[2:] + ": " + text
	}
	return text
}

// recordEvidence adds a statistic to the evidence of the verdict. A dry evaluation records no value.
func (e *evaluation) recordEvidence(s Statistic, interval *metric.Interval) {
	if e.dry {
		s = Statistic{text: s.text, value: analysis.Absent}
	}
	d := results.Evidence{Of: e.prefixCombination(s.text), Value: roundSignificant(s.value.Value()), N: s.n, Warning: s.warning,
		LeftOut: s.leftOut}
	if s.value.IsOpen() {
		d.Bounds = &[2]results.Number{roundSignificant(s.value.Low), roundSignificant(s.value.High)}
	}
	if interval != nil {
		d.Interval = &[2]results.Number{roundSignificant(interval.Low), roundSignificant(interval.High)}
	}
	if e.positions == nil {
		e.positions = map[string]int{}
	}
	switch i, known := e.positions[d.Of]; {
	case !known:
		e.positions[d.Of], e.numbers = len(e.numbers), append(e.numbers, d)
	case interval != nil:
		e.numbers[i] = d
	}
}

// roundSignificant rounds x to six significant digits, because the last digits can differ between machines.
func roundSignificant(x float64) results.Number {
	x, err := strconv.ParseFloat(strconv.FormatFloat(x, 'g', 6, 64), 64)
	if err != nil || math.IsInf(x, 0) {
		return results.None
	}
	return results.Number(x)
}

// functionNames lists the functions of the rule language, for error messages.
var functionNames = []string{"where", "median", "mean", "sum", "min", "max", "quantile", "share", "n", "low", "high"}

// statisticOptions returns the options for package expr that define the statistical functions and the
// arithmetic operators.
func statisticOptions() (o []expr.Option) {
	define := func(name string, f func(...any) (any, error), types ...any) {
		o = append(o, expr.Function(name, f, types...))
	}
	for _, s := range []struct {
		name string
		of   func(metric.Sample) float64
		q    float64
	}{
		{"median", metric.Sample.Median, 0.5},
		{"mean", metric.Sample.Mean, 0},
		{"sum", func(s metric.Sample) float64 { return s.Mean() * float64(len(s)) }, 0},
		{"min", func(s metric.Sample) float64 { return s[0] }, 0},
		{"max", func(s metric.Sample) float64 { return s[len(s)-1] }, 1},
	} {
		define(s.name, func(p ...any) (any, error) {
			return p[0].(Column).newStatistic(s.name, s.q, s.of)
		}, new(func(Column) Statistic))
	}
	define("quantile", func(p ...any) (any, error) {
		c, q := p[0].(Column), number(p[1])
		if q < 0 || q > 1 {
			return nil, fmt.Errorf("%s is not a fraction of trials; use a number from 0 to 1", formatNumber(q))
		}
		s, err := c.newStatistic("quantile", q, func(s metric.Sample) float64 { return s.Quantile(q) })
		if err == nil && !s.e.dry && c.operation == "" && q < 1 && !metric.Supports(s.n, q) {
			reason := fmt.Sprintf("%s needs %d trials, and there are %d", s.text, leastFor(q), s.n)
			return nil, &analysis.MissingError{Reason: reason, Cause: analysis.QuantileOfTrials, Least: leastFor(q)}
		}
		return s, err
	}, new(func(Column, float64) Statistic), new(func(Column, int) Statistic))
	define("share", func(p ...any) (any, error) {
		return Column(p[0].(Truth)).newStatistic("share", 0, metric.Sample.Mean)
	}, new(func(Truth) Statistic))
	define("n", func(p ...any) (any, error) {
		c, ok := p[0].(Column)
		if !ok {
			c = Column(p[0].(Truth))
		}
		return c.newStatistic("n", 0, func(s metric.Sample) float64 { return float64(len(s)) })
	}, new(func(Column) Statistic), new(func(Truth) Statistic))
	for i, name := range []string{"low", "high"} {
		define(name, func(p ...any) (any, error) { return p[0].(Statistic).intervalEnd(name, i) }, new(func(Statistic) Statistic))
	}
	for _, a := range arithmetic {
		define(a.name, a.apply, new(func(Column, Column) Column), new(func(Statistic, Statistic) Statistic),
			new(func(Statistic, int) Statistic), new(func(Statistic, float64) Statistic), new(func(int, Statistic) Statistic), new(func(float64, Statistic) Statistic))
		o = append(o, expr.Operator(a.sign, callName(a.name)))
	}
	return o
}

// newStatistic computes a statistic of a column, and records the result as evidence. If the statistic is a quantile, also
// under another name, then q says which.
func (c Column) newStatistic(name string, q float64, of func(metric.Sample) float64) (Statistic, error) {
	c.e = c.e.forColumn(c.rowSelector)
	format := func(column string) string {
		if name == "quantile" {
			column += ", " + formatNumber(q)
		}
		return name + "(" + column + ")"
	}
	if c.operation != "" {
		c.e.recordOperand(c.rowSelector, format, 1)
		return c.requestStatistic(name, format(c.String()), q)
	}
	c.e.recordOperand(c.rowSelector, format, leastFor(q))
	p, err := c.e.collectSample(c.rowSelector, c.value)
	if err != nil {
		return Statistic{}, err
	}
	s := Statistic{e: c.e, text: format(c.String()), value: p.Bounds(of),
		n: p.N() - p.Repeats, censored: min(p.Censored, p.N()-p.Repeats), isShare: name == "share", noInterval: name == "min" || name == "max" || name == "n"}
	s.infer = func() analysis.Inference { return c.infer(name, q, p) }
	cells := c.e.selectCells(c.rowSelector)
	if len(cells) > 0 && !slices.ContainsFunc(cells, func(c *Cell) bool { return c.Mode != "conversation" }) {
		s.infer = statisticOf(s.value.Value()).infer // scripts are deterministic, so there is no sampling error
	}
	s.leftOut = p.LeftOut
	ofCells := func(w Condition) bool { return !w.perTrial }
	s.origin = fmt.Sprint(cells, conditions(slices.DeleteFunc(slices.Clone(c.where), ofCells)))
	if !(expression.Statistic{Name: name}).CountsTrials() {
		s.notRecovered, s.provisional = p.NotRecovered, p.DependsOnObservation(of)
	}
	s.subject = fmt.Sprint(format(strings.ReplaceAll(c.text, systemIdentifier(c.system)+".", "")), cells)
	if name != "n" && name != "sum" {
		s.trials = func() metric.Sample { return p.Upper.Sample }
		s.ranges = &p
	}
	if q == 0.5 {
		s.warning = p.MedianWarning()
	}
	c.e.recordEvidence(s, nil)
	return s, nil
}

// infer chooses the method for the interval of a statistic.
func (c Column) infer(name string, q float64, sample analysis.Sample) analysis.Inference {
	columns := slices.Clone(c.columns)
	for i := range columns {
		if c.reads { // this file counts what the trials file has as a share
			columns[i] = "by_role." + columns[i]
		}
	}
	mean := sample.InferMean
	if len(columns) > 1 && expression.Parse(c.text).IsSum() {
		mean = sample.InferMeanOfSum
	}
	switch name {
	case "share":
		return sample.InferShare()
	case "mean":
		return mean(columns...)
	case "sum":
		return mean(columns...).Times(analysis.Constant(float64(sample.N())))
	}
	return sample.InferQuantile(q)
}

// intervalEnd returns the lower (i = 0) or upper (i = 1) end of the 95 % interval.
func (s Statistic) intervalEnd(name string, i int) (Statistic, error) {
	if s.noInterval {
		return s, fmt.Errorf("%s has no confidence interval; compare its value directly", s.text)
	}
	text := name + "(" + s.text + ")"
	if s.e.dry {
		s.e.recordEvidence(s, &metric.Interval{Low: math.Inf(-1), High: math.Inf(1)})
		return Statistic{e: s.e, text: text, value: analysis.Exact(1), noInterval: true, endOf: s.text}, nil
	}
	if s.n < results.LeastForInterval {
		return s, missing("%s: %d trials are too few for an interval", s.text, s.n)
	}
	interval := s.infer().Interval
	s.e.recordEvidence(s, &interval)
	if s.e.swapEnds {
		i = 1 - i
	}
	return Statistic{e: s.e, text: text, value: analysis.Exact([2]float64{interval.Low, interval.High}[i]),
		noInterval: true, n: s.n, leftOut: s.leftOut, endOf: s.text,
		origin: s.origin, notRecovered: s.notRecovered, provisional: s.provisional}, nil
}

// An operation is an arithmetic operator on statistics or columns.
type operation struct {
	sign, name string
	compute    func(a, b float64) float64
	infer      func(a, b analysis.Inference) analysis.Inference
}

var arithmetic = []operation{
	{"+", "plus", func(a, b float64) float64 { return a + b }, analysis.Inference.Plus},
	{"-", "minus", func(a, b float64) float64 { return a - b }, analysis.Inference.Minus},
	{"*", "times", func(a, b float64) float64 { return a * b }, analysis.Inference.Times},
	{"/", "over", func(a, b float64) float64 { return a / b }, analysis.Inference.Over},
}

func (o *operation) onRanges(a, b analysis.Range) analysis.Range {
	if o.sign == "/" {
		return a.Over(b)
	}
	return a.Combine(b, o.compute)
}

func (o *operation) apply(p ...any) (any, error) {
	if c, ok := p[0].(Column); ok {
		return c.combine(p[1].(Column), o)
	}
	a, b := statisticOf(p[0]), statisticOf(p[1])
	s := Statistic{e: a.sharedEvaluation(b), text: a.operandText() + " " + o.sign + " " + b.operandText(),
		infer: func() analysis.Inference { return o.infer(a.infer(), b.infer()) },
		value: o.onRanges(a.value, b.value), n: min(a.n, b.n), censored: max(a.censored, b.censored),
		noInterval: a.noInterval || b.noInterval, compound: true, warning: cmp.Or(a.warning, b.warning)}
	s.requests, s.failed = max(a.requests, b.requests), max(a.failed, b.failed)
	s.leftOut = max(a.leftOut, b.leftOut)
	if (o.sign == "-" || o.sign == "/") && a.isSameAs(b) && analysis.Finite(results.Number(s.value.Value())) {
		s.infer = statisticOf(s.value.Low).infer
	}
	s.notRecovered, s.provisional = max(a.notRecovered, b.notRecovered), a.provisional || b.provisional
	s.origin = cmp.Or(a.origin, b.origin)
	if comparesTrials := a.origin != "" && b.origin != "" && a.origin != b.origin; comparesTrials {
		s.origin += b.origin
		// Such a ratio grows with the observation. A rule may still test it, because its author has chosen that length.
		if o.sign == "/" && s.provisional && s.e.series != nil {
			s.value = analysis.Range{Low: math.Inf(-1), High: math.Inf(1)}
			s.infer = func() analysis.Inference {
				return analysis.Inference{Value: s.value, Interval: metric.Interval(s.value)}
			}
		}
	}
	s.undefined = cmp.Or(a.undefined, b.undefined, o.whyUndefined(a, b))
	return s, nil
}

// isSameAs reports whether two operands are one statistic of the same trials, as in the baseline of a figure.
func (s Statistic) isSameAs(o Statistic) bool {
	return s.subject == o.subject && s.ranges != nil && o.ranges != nil &&
		slices.Equal(s.ranges.Values, o.ranges.Values) && slices.Equal(s.ranges.Upper.Units, o.ranges.Upper.Units)
}

// whyUndefined returns why the result of the operation would mislead, or "". An infinite value stands for a time beyond the
// limit, so it can only be added to, multiplied, or divided by a number.
func (o *operation) whyUndefined(a, b Statistic) string {
	switch {
	case o.sign == "/" && b.value == analysis.Exact(0):
		return b.operandText() + " is 0, which causes a division by zero"
	case math.IsInf(b.value.Low, 1) && (o.sign == "/" || o.sign == "-"):
		return b.operandText() + " is unknown, because trials ended too early or requests failed"
	}
	return ""
}

// sharedEvaluation returns the evaluation for a result that combines s and o. If one operand is a constant,
// the other operand's evaluation is used. If either operand has a dry evaluation, which reads no data, that
// evaluation is used.
func (s Statistic) sharedEvaluation(o Statistic) *evaluation {
	if s.e == nil || o.e != nil && o.e.dry {
		return o.e
	}
	return s.e
}

// combine applies an operation to two columns, row by row. If c is +Inf, as a failed request is, so is the result.
func (c Column) combine(d Column, o *operation) (any, error) {
	if err := c.checkSameTrials(d.rowSelector); err != nil {
		return nil, err
	}
	left := c.value
	c.value = func(t row) analysis.Range {
		x, y := left(t), d.value(t)
		if math.IsInf(x.Low, 1) && !y.IsAbsent() {
			return x
		}
		return o.onRanges(x, y)
	}
	c.text, c.sign = expression.Join(c.text, c.sign, o.sign, d.text, d.sign), o.sign
	c.columns = slices.Concat(c.columns, d.columns)
	return c, nil
}

// statisticOf converts x to a Statistic. A number becomes a constant Statistic.
func statisticOf(x any) Statistic {
	if s, ok := x.(Statistic); ok {
		return s
	}
	v := number(x)
	return Statistic{text: formatNumber(v), value: analysis.Exact(v), n: math.MaxInt,
		infer: func() analysis.Inference { return analysis.Constant(v) }}
}

func (s Statistic) operandText() string {
	if s.compound {
		return "(" + s.text + ")"
	}
	return s.text
}

// compare compares two statistics, or a statistic and a number.
func compare(x, y any, c *comparison) (any, error) {
	a, b := statisticOf(x), statisticOf(y)
	e := a.sharedEvaluation(b)
	for _, s := range []Statistic{a, b} {
		if s.compound {
			e.recordEvidence(s, nil)
		}
	}
	if e.dry {
		return e.recordComparison(a, b, !e.dryFalse), nil
	}
	if d := a.value.Low - b.value.High; math.IsNaN(d) {
		return nil, missing("%s %s %s cannot be decided: it is 0/0, or both values are censored%s",
			a.operandText(), c.sign, b.operandText(), e.combinationText())
	}
	truth := a.value.Compare(b.value, c.holds)
	holds := truth == analysis.True
	if truth.IsOpen() {
		e.sawOpen = true
		holds = e.openIs
	}
	return e.recordComparison(a, b, holds), nil
}

// recordComparison updates the deciding number, and returns holds.
func (e *evaluation) recordComparison(a, b Statistic, holds bool) bool {
	if e.decidingNumber == "" || !holds && !e.failed {
		if a.e == nil {
			a = b
		}
		number := cmp.Or(a.endOf, a.text)
		e.firstNumber = cmp.Or(e.firstNumber, number)
		e.decidingNumber, e.failed, e.firstDecides = e.prefixCombination(number), !holds, number == e.firstNumber
	}
	return holds
}
