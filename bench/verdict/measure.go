package verdict

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/expr-lang/expr"
	"github.com/expr-lang/expr/vm"

	"raftzab/bench/metric"
	"raftzab/results"
)

// A Measure is an expression that gives a number, or a sample, for each series of a
// figure. A column without a system is that of the series:
//
//	median(elect_ms)
//	share(rounds > 1)
//	median(where(outage_ms, rounds == 1)) / median(raft.outage_ms)
type Measure struct {
	text    string
	scope   Scope
	program *vm.Program
	kind    any                        // what it gives, as an example
	medians map[uint64]*metric.Medians // by seed: what they draw serves all series
}

// A Series is the trials that a measure is taken of: those of one system in all cells
// that have these settings.
type Series struct {
	System string
	// Settings are values of "mode", "case" and swept keys, which choose cells, and of
	// columns such as "leader" and "role", which choose trials.
	Settings []results.Setting
	Where    Filter          // the cells that count; nil: all
	Probed   bool            // of simulated trials with and without probing clients, those with them count
	Cell     json.RawMessage // all settings of its first cell, for what theory computes
}

// A Value is a number with its 95 % interval.
type Value struct {
	X        float64 // +Inf: it falls among the censored trials
	Interval *metric.Interval
	N        int // trials of the smallest sample in it
	Censored int // of these
}

// ErrAbsent says that a series has no trial with what is measured.
var ErrAbsent = errors.New("not measured")

// CompileMeasure makes an expression ready. It finds names that the scenario does not have.
func CompileMeasure(text string, s Scope) (*Measure, error) {
	systems := systemsOf(s)
	if len(systems) == 0 {
		return nil, errors.New("the scenario has no cell")
	}
	env := environment(s, &evaluation{scope: s, dry: true, series: &Series{System: systems[0]}})
	program, err := expr.Compile(text, options(env)...)
	var kind any
	if err == nil {
		kind, err = expr.Run(program, env)
	}
	if err != nil {
		return nil, errors.New(explain(err, text, s))
	}
	return &Measure{text: text, scope: s, program: program, kind: kind, medians: map[uint64]*metric.Medians{}}, nil
}

func systemsOf(s Scope) (names []string) {
	for _, c := range s.Cells {
		if !slices.Contains(names, c.System) {
			names = append(names, c.System)
		}
	}
	return names
}

// Fits reports what is wrong if the measure should be a column, or else a number.
func (m *Measure) Fits(column bool) error {
	switch m.kind.(type) {
	case Column:
		if !column {
			return fmt.Errorf("%s is a column, not a number; write for instance median(%s)", m.text, m.text)
		}
	case Statistic, int, float64:
		if column {
			return fmt.Errorf("%s is a number, not a column; write for instance elect_ms", m.text)
		}
	default:
		return fmt.Errorf("%s is neither a column nor a number; write for instance share(%s)", m.text, m.text)
	}
	return nil
}

// run evaluates the expression for a series.
func (m *Measure) run(d *Data, s *Series, seed uint64) (any, error) {
	e := &evaluation{scope: m.scope, data: d, seed: seed, repeat: results.Bytes, series: s}
	for _, x := range s.Settings {
		if s.ofCells(x.Key, m.scope) {
			e.narrowed = append(e.narrowed, x)
		}
	}
	got, err := expr.Run(m.program, environment(m.scope, e))
	var absent *missing
	if errors.As(err, &absent) {
		return nil, fmt.Errorf("%w: %s", ErrAbsent, absent.reason)
	}
	return got, err
}

// Value returns the number that the expression gives for a series.
func (m *Measure) Value(d *Data, s *Series, seed uint64) (Value, error) {
	got, err := m.run(d, s, seed)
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
	v := Value{X: x.value, N: x.n}
	for i := range x.samples {
		v.Censored = max(v.Censored, x.samples[i].Sample.Censored())
	}
	switch {
	case x.pointed || x.n < results.LeastForInterval || len(x.samples) == 0:
	case x.median && !x.samples[0].Repeats():
		if m.medians[seed] == nil {
			m.medians[seed] = metric.NewMedians(seed)
		}
		v.Interval = new(m.medians[seed].Interval(x.samples[0].Sample, 0.95))
	default:
		v.Interval = new(x.interval())
	}
	return v, nil
}

// Trials returns the values of the single trials from which Value computes a median, a mean, a share or
// a quantile. It is nil for other numbers, such as sums and ratios.
func (m *Measure) Trials(d *Data, s *Series) metric.Sample {
	got, _ := m.run(d, s, 0) // Value reports the error
	if x, ok := got.(Statistic); ok && x.typical {
		return x.samples[0].Sample
	}
	return nil
}

// Sample returns the values that the expression, which names columns alone, has in the
// trials of a series.
func (m *Measure) Sample(d *Data, s *Series) (metric.Sample, error) {
	got, err := m.run(d, s, 0)
	if err != nil {
		return nil, err
	}
	if err := m.Fits(true); err != nil {
		return nil, err
	}
	c := got.(Column)
	p, err := c.e.sample(c.rows, c.of)
	if err != nil {
		return nil, fmt.Errorf("%w: %v", ErrAbsent, err)
	}
	return p.Sample, nil
}

// ofCells reports whether a key tells cells apart, and not trials of one.
func (s *Series) ofCells(key string, scope Scope) bool {
	return slices.Contains(scope.dimensions(), key)
}

// own adds the columns of the series to an environment, by their bare names. While an
// expression is compiled there are those of all systems; later a system that lacks a
// column has no trial with it.
func (s *Series) own(env map[string]any, scope Scope, e *evaluation) {
	for _, system := range systemsOf(scope) {
		of := inner(env, inRules(system))
		for _, name := range slices.Sorted(maps.Keys(of)) {
			if byRole, ok := of[name].(map[string]any); ok {
				for column, x := range byRole {
					s.put(inner(env, name), column, x, scope, system)
				}
				continue
			}
			s.put(env, name, of[name], scope, system)
		}
	}
	env[theoryName] = func() (Statistic, error) { return splitVotes(s, e) }
}

func (s *Series) put(env map[string]any, name string, x any, scope Scope, system string) {
	if _, taken := env[name].(Column); taken && system != s.System {
		return
	}
	bare := func(r *rows) {
		r.system, r.text, r.probed = s.System, name, r.probed || s.Probed
		for _, set := range s.Settings {
			inTrials, inReads := new(results.Trial).Value(set.Key) != nil, new(results.Reads).Value(set.Key) != nil
			if !s.ofCells(set.Key, scope) && (r.reads && inReads || !r.reads && inTrials) {
				r.where = append(
					r.where,
					Field(set.Key).condition("==", set.Value, func(v any) bool { return fmt.Sprint(v) == set.Value }),
				)
			}
		}
	}
	switch x := x.(type) {
	case Column:
		bare(&x.rows)
		env[name] = x
	case Words:
		bare(&x.rows)
		env[name] = x
	}
}

// A Filter chooses cells.
type Filter func(c *Cell) bool

// CompileFilter makes a condition on cells ready: case == "crash" && cluster.voters > 3.
func CompileFilter(text string, s Scope) (Filter, error) {
	env := environment(s, &evaluation{scope: s, dry: true})
	program, err := expr.Compile(text, options(env)...)
	var got any
	if err == nil {
		got, err = expr.Run(program, env)
	}
	if err != nil {
		return nil, errors.New(explain(err, text, s))
	}
	c, ok := got.(Condition)
	if !ok || c.trials {
		return nil, fmt.Errorf(
			`chooses cells, by system, mode, case or a swept key; write for instance case == "crash"`,
		)
	}
	return func(cell *Cell) bool { return c.of(cell.row()) }, nil
}
