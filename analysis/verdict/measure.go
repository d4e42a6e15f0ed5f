package verdict

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/expr-lang/expr"
	"github.com/expr-lang/expr/vm"

	"raftzab/analysis"
	"raftzab/analysis/warning"
	"raftzab/internal/catalog"
	"raftzab/internal/lists"
	"raftzab/internal/metric"
	"raftzab/internal/results"
)

// A Measure is an expression that gives a number or a sample for each series of a figure. A column without a
// system refers to the system of the series:
//
//	median(elect_ms)
//	share(rounds > 1)
//	median(where(outage_ms, rounds == 1)) / median(raft.outage_ms)
//
// The zero Measure has no value for any series.
type Measure struct {
	text    string
	scope   Scope
	program *vm.Program
	kind    any // result of a dry run; only its type matters

	operands   []Operand
	usesByRole bool
}

// A Series selects the trials on which a Measure is evaluated. They are the trials of one system that match
// the settings.
type Series struct {
	System string
	// Settings holds the values to match. Swept keys, "mode" and "case" select cells. Columns such as
	// "leader" and "role" select trials.
	Settings []results.Setting
	Where    Filter          // selects cells; nil selects all
	Cell     json.RawMessage // settings of the first cell, for formulas such as split_votes()
	Live     bool            // whether that cell is live
	RanTwice bool            // see results.Cell

	FewRequests bool // give a quantile of requests even if there are too few for it
}

// A Value is a number with its 95 % interval.
type Value struct {
	X float64 // the number; +Inf if unfinished trials or failed requests leave it unknown

	// Bounds has the least and the greatest possible number, if unfinished trials leave it unknown. An end can be infinite.
	Bounds *metric.Interval `json:",omitempty"`

	Interval *metric.Interval // holds wherever the unfinished values lie; an open end is infinite
	Needs    string           `json:",omitempty"` // if the sample is too small for an end: what would give it, such as "72 trials"
	N        int              // number of trials in the smallest sample of the expression
	Censored int              // largest number of trials in a sample that have no exact value; they count in N

	// These count the trials that are left out: unfinished trials for which a condition of "where" is open, trials whose
	// fault never came, and trials without the value.
	Unfinished, WithoutFault, Absent int `json:",omitempty"`

	// NotRecovered counts the trials whose value is only a running total, because the cluster had not recovered when the
	// observation ended. Provisional is set if a longer observation of them could change X, which rules out any ratio.
	NotRecovered int  `json:",omitempty"`
	Provisional  bool `json:",omitempty"`

	Warning  string `json:",omitempty"` // as in results.Summary, about any statistic in the expression
	Warnings string `json:",omitempty"` // the names of all its warnings, with spaces between them; see docs/reference/warnings.md

	Findings warning.Findings `json:"-"` // the same warnings and the notes, for an output that prints their sentences

	// These describe a statistic of single requests: their number, and the share of them that failed.
	Requests int     `json:",omitempty"`
	Failed   float64 `json:",omitempty"`

	inference func() analysis.Inference
}

// LeftOut returns the number of trials that ran, but are not in N.
func (v Value) LeftOut() int { return v.Unfinished + v.WithoutFault + v.Absent }

// ErrAbsent means that no trial of a series has the measured value.
var ErrAbsent = errors.New("not measured")

// A compileError words its advice only on demand. That takes all names of the scope, and many callers only ask whether a
// measure exists.
type compileError struct {
	cause error
	text  string
	scope Scope
}

func (e compileError) Error() string {
	dry := &evaluation{scope: e.scope, dry: true, series: &Series{System: e.scope.Cells[0].System}}
	return explainError(e.cause, e.text, e.scope, newEnvironment(e.scope, dry))
}

func (e compileError) Is(target error) bool {
	_, isMissing := errors.AsType[*analysis.MissingError](e.cause)
	return isMissing && target == ErrAbsent
}

// CompileMeasure compiles an expression. It rejects names that the scenario does not have. If the expression
// selects no cell, the error wraps ErrAbsent.
func CompileMeasure(text string, s Scope) (*Measure, error) {
	if len(s.Cells) == 0 {
		return nil, errors.New("the scenario has no cells")
	}
	whole := s.indexed()
	s = whole.usedBy(text)
	e := &evaluation{scope: s, dry: true, series: &Series{System: s.Cells[0].System}}
	env := newEnvironment(s, e)
	program, err := expr.Compile(text, languageOptions(env)...)
	var kind any
	if err == nil {
		kind, err = expr.Run(program, env)
	}
	if column, ok := kind.(Column); ok {
		e.recordOperand(column.rowSelector, func(column string) string { return column }, 1)
	}
	if err != nil {
		return nil, compileError{err, text, whole}
	}
	return &Measure{text: text, scope: s, program: program, kind: kind,
		operands: e.operands, usesByRole: e.usesByRole}, nil
}

// systemsOf returns the systems of a scope. A model counts as a system of its own.
func systemsOf(s Scope) (names []string) {
	for _, c := range s.index.kinds {
		names = lists.AppendNew(names, catalog.NameIn(c.System, c.Mode))
	}
	return names
}

// Fits returns an error if the measure has the wrong type. If the argument is true, the measure must be a
// column. Otherwise it must be a number.
func (m *Measure) Fits(column bool) error {
	switch m.kind.(type) {
	case Column:
		if !column {
			return fmt.Errorf("%s is a column, not a number; try median(%s)", m.text, m.text)
		}
	case Statistic, int, float64:
		if column {
			return fmt.Errorf("%s is a number, not a column; try elect_ms", m.text)
		}
	case Field, Condition:
		env := newEnvironment(m.scope, m.dryEvaluation())
		return errors.New(cmp.Or(explainBareNames(m.text, env), m.text+" only selects trials; use it inside where(...)"))
	case Words:
		return fmt.Errorf(`%s is a text column; try share(%[1]s != "")`, m.text)
	case Truth:
		return fmt.Errorf("%s is neither a column nor a number; try share(%s)", m.text, m.text)
	default:
		return fmt.Errorf("%s is neither a column nor a number; try median(elect_ms)", m.text)
	}
	return nil
}

// dryEvaluation returns an evaluation for a series without data.
func (m *Measure) dryEvaluation() *evaluation {
	return &evaluation{scope: m.scope, dry: true, series: &Series{System: m.scope.Cells[0].System}, usesByRole: m.usesByRole}
}

// runProgram evaluates the expression for a series.
func (m *Measure) runProgram(d *Data, s *Series) (any, error) {
	if m.program == nil {
		return nil, ErrAbsent
	}
	e := &evaluation{scope: m.scope, data: d, repeat: results.Bytes, series: s, operands: m.operands, usesByRole: m.usesByRole}
	for _, x := range s.Settings {
		if s.isCellKey(x.Key, m.scope) {
			e.combination = append(e.combination, x)
		}
	}
	got, err := expr.Run(m.program, newEnvironment(m.scope, e))
	return got, absentIfMissing(err)
}

// absentIfMissing turns an error about missing data into ErrAbsent.
func absentIfMissing(err error) error {
	if m, ok := errors.AsType[*analysis.MissingError](err); ok {
		return fmt.Errorf("%w: %w", ErrAbsent, m)
	}
	return err
}

// Value returns the number that the expression gives for a series. The seed has no effect.
func (m *Measure) Value(d *Data, s *Series, seed uint64) (Value, error) {
	got, err := m.statistic(d, s)
	if err != nil {
		return Value{}, err
	}
	if err := m.Fits(false); err != nil {
		return Value{}, err
	}
	x, ok := got.(Statistic)
	if !ok {
		return Value{X: number(got)}, nil
	}
	return x.asValue()
}

// Shares returns the fraction of a series' trials between each two neighbouring edges. The expression must be a column. A bin
// includes its lower edge, and the last one also its upper edge.
func (m *Measure) Shares(d *Data, s *Series, edges []float64) (shares []Value, err error) {
	c, err := m.column(d, s)
	if err != nil {
		return nil, err
	}
	atMost, less := func(a, b float64) bool { return a <= b }, func(a, b float64) bool { return a < b }
	for i, upper := range edges[1:] {
		below := less
		if i == len(edges)-2 {
			below = atMost
		}
		isIn := c
		isIn.e = new(*c.e) // each share has its own sources
		isIn.text += " in a bin"
		isIn.value = func(t row) analysis.Range {
			x := c.value(t)
			return analysis.Exact(edges[i]).Compare(x, atMost).Combine(x.Compare(analysis.Exact(upper), below), math.Min)
		}
		share, err := isIn.newStatistic("share", 0, metric.Sample.Mean)
		if err != nil {
			return nil, absentIfMissing(err)
		}
		v, err := share.asValue()
		if err != nil {
			return nil, err
		}
		shares = append(shares, v)
	}
	return shares, nil
}

// column evaluates an expression that has one value for each trial.
func (m *Measure) column(d *Data, s *Series) (Column, error) {
	got, err := m.runProgram(d, s)
	if err != nil {
		return Column{}, err
	}
	if err := m.Fits(true); err != nil {
		return Column{}, err
	}
	c := got.(Column)
	return c, c.checkOnePerTrial()
}

func (s Statistic) asValue() (Value, error) {
	if s.undefined != "" {
		return Value{}, absentIfMissing(missing("%s", s.undefined))
	}
	left := s.e.leftOut
	v := Value{X: s.value.Value(), N: s.n, Censored: s.censored, Warning: s.warning, Requests: s.requests, Failed: s.failed,
		Unfinished: left.unfinished, WithoutFault: left.withoutFault, Absent: left.absent, NotRecovered: s.notRecovered,
		Provisional: s.provisional}
	v.SetFindings(s.findings())
	s.e.data.Warnings.Add(v.Findings)
	if s.value.IsOpen() {
		v.Bounds = new(metric.Interval(s.value))
	}
	if s.hasInterval() {
		inferred := s.infer()
		v.Interval, v.inference = &inferred.Interval, s.inferAgain
		if v.inference == nil {
			v.inference = func() analysis.Inference { return inferred }
		}
		v.Needs = inferred.Needs
	}
	return v, nil
}

func (s Statistic) hasInterval() bool { return !s.noInterval && s.n >= results.LeastForInterval }

// Trials returns the value of each trial if the measure is a median, a mean, a share or a quantile. It
// returns nil for other measures, such as sums and ratios.
func (m *Measure) Trials(d *Data, s *Series) metric.Sample {
	got, _ := m.runProgram(d, s) // the error is ignored here, because the method Value reports it
	if x, ok := got.(Statistic); ok && x.trials != nil {
		return x.trials()
	}
	return nil
}

// Ranges is like Trials and Sample, but gives the least and the greatest possible value of each trial, in any order.
func (m *Measure) Ranges(d *Data, s *Series) (all []metric.Interval) {
	var sample analysis.Sample
	got, _ := m.runProgram(d, s) // the methods Value and Sample report the errors
	switch x := got.(type) {
	case Column:
		if x.operation == "" {
			sample, _ = x.e.collectSample(x.rowSelector, x.value)
		}
	case Statistic:
		if x.ranges != nil {
			sample = *x.ranges
		} else if x.trials != nil {
			for _, value := range x.trials() {
				sample.Values = append(sample.Values, analysis.Exact(value))
			}
		}
	}
	for _, r := range sample.Values {
		all = append(all, metric.Interval(r))
	}
	return all
}

// Spreads reports whether the measure summarises the numbers of single trials, as a median does. The result is
// false for a share, a sum and a ratio.
func (m *Measure) Spreads() bool {
	x, ok := m.kind.(Statistic)
	return ok && x.trials != nil && !x.isShare
}

// Sample returns the value of the expression in each trial of a series. The expression must be a column.
// An unfinished trial has its greatest possible value, which is usually +Inf.
func (m *Measure) Sample(d *Data, s *Series) (metric.Sample, error) {
	c, err := m.column(d, s)
	if err != nil {
		return nil, err
	}
	p, err := c.e.collectSample(c.rowSelector, c.value)
	if err != nil {
		return nil, absentIfMissing(err)
	}
	return p.Upper.Sample, nil
}

// isCellKey reports whether a key selects cells, rather than trials within a cell.
func (s *Series) isCellKey(key string, scope Scope) bool {
	return slices.Contains(scope.dimensionKeys(), key)
}

// addColumns adds the columns of the series to an environment, without a system prefix. It adds the column
// names of all systems, so that one compiled expression serves every series. If the system of the series
// lacks a column, this column has no values.
func (s *Series) addColumns(env map[string]any, scope Scope, e *evaluation) {
	for _, system := range systemsOf(scope) {
		columns := subMap(env, systemIdentifier(system))
		for _, name := range slices.Sorted(maps.Keys(columns)) {
			if byRole, ok := columns[name].(map[string]any); ok {
				for column, x := range byRole {
					s.addColumn(subMap(env, name), column, x, system)
				}
				continue
			}
			s.addColumn(env, name, columns[name], system)
		}
	}
	s.addFormulas(env, e)
}

func (s *Series) addColumn(env map[string]any, name string, x any, system string) {
	if _, taken := env[name].(Column); taken && system != s.System {
		return
	}
	bare := func(r *rowSelector) {
		r.system, r.bare, r.text = s.System, true, name
	}
	switch x := x.(type) {
	case Column:
		bare(&x.rowSelector)
		env[name] = x
	case Words:
		bare(&x.rowSelector)
		env[name] = x
	}
}

// A Filter selects cells.
type Filter func(c *Cell) bool

// CompileFilter compiles a condition on cells, such as case == "crash" && cluster.voters > 3.
func CompileFilter(text string, s Scope) (Filter, error) {
	s = s.indexed()
	env := newEnvironment(s, &evaluation{scope: s, dry: true})
	program, err := expr.Compile(text, languageOptions(env)...)
	var got any
	if err == nil {
		got, err = expr.Run(program, env)
	}
	const advice = `chooses cells, by system, mode, case or a swept key; try case == "crash"`
	if err != nil {
		return nil, errors.New(cmp.Or(explainUnlessOfTypes(err, text, s, env), advice))
	}
	c, ok := got.(Condition)
	if !ok || c.perTrial {
		return nil, errors.New(advice)
	}
	return func(cell *Cell) bool { return c.test(cell.keyRow()) }, nil
}
