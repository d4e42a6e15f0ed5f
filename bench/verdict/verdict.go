// Package verdict evaluates claims with data, by rules that a scenario states.
//
// A rule is an expression (github.com/expr-lang/expr) over the rows of trials:
//
//	share(zab.rounds == 1) == 1
//	low(median(where(zab.elect_ms, case == "crash")) / median(where(raft.elect_ms, case == "crash"))) > 1
//
// zab.rounds is a column of a system. where selects rows, and a statistic such as median
// gives a number. low and high are the ends of its 95 % interval. A rule is compiled when
// a scenario is loaded (Compile), and may use only names that the scenario will have.
// Judge evaluates it with the rows. Only the resamples for intervals are random; they use
// the scenario's seed.
//
// language.go defines the language, statistic.go the statistics, data.go the rows.
package verdict

import (
	"errors"
	"fmt"
	"slices"

	"github.com/expr-lang/expr"
	"github.com/expr-lang/expr/vm"

	"raftzab/results"
)

// A Rule decides what data say of a part of a claim.
type Rule struct {
	Claim   string   // its id
	Main    bool     // it decides the claim, and the claim's other rules support it
	Says    string   // what of the claim is tested, as a sentence
	Number  string   // optional: the number in the first comparison of Holds, in words
	N       int      // trials that each cell has, at least, of which the rule reads; else not measured
	Each    []string // "mode", "case" or swept keys: the rule must hold for every combination of their values
	Holds   string   // an expression: the claim holds
	Limited string   // optional, an expression: it holds with a limit
	Limit   string   // the limit, in words
	Refuted string   // optional, an expression: what must be true beyond that for the claim to be refuted; else it is undecided

	scope                   Scope
	holds, limited, refuted *vm.Program
}

// A Scope is what a scenario will have: what a rule may name.
type Scope struct {
	Cells   []Cell
	Columns []string // that it asks for, beyond those of all scenarios
	Reads   bool     // it has clients that read: there is a reads file
	Watched bool     // all trials last a stated time, leader or not (observe)
}

// A Problem is one thing wrong with a rule: the key of the scenario file, and what
// to write instead.
type Problem struct{ Key, Text string }

// Compile makes a rule ready to judge. It finds names that the scenario does not
// have, statistics of nothing, and whatever does not fit together.
func Compile(r Rule, s Scope) (*Rule, []Problem) {
	r.scope = s
	var problems []Problem
	for _, key := range r.Each {
		if !slices.Contains(s.dimensions(), key) {
			problems = append(problems, Problem{"each", fmt.Sprintf("%q does not vary; name one of %q", key, s.dimensions())})
		}
	}
	if problems != nil {
		return nil, problems
	}
	for _, p := range []struct {
		key, text string
		to        **vm.Program
	}{{"holds", r.Holds, &r.holds}, {"limited", r.Limited, &r.limited}, {"refuted", r.Refuted, &r.refuted}} {
		if p.text == "" {
			continue
		}
		program, err := expr.Compile(p.text, append(options(environment(s, &evaluation{})), expr.AsBool())...)
		if err == nil {
			_, err = r.evaluate(program, &evaluation{scope: s, dry: true})
		}
		if err != nil {
			problems = append(problems, Problem{p.key, explain(err, p.text, s)})
		}
		*p.to = program
	}
	if problems != nil {
		return nil, problems
	}
	return &r, nil
}

// Judge returns what the data say. Seed is the scenario's: it decides the resamples.
func (r *Rule) Judge(d *Data, seed uint64) results.Verdict { return r.judge(d, seed, nil) }

func (r *Rule) judge(d *Data, seed uint64, open *evaluation) results.Verdict {
	v := results.Verdict{Claim: r.Claim, Main: r.Main, Says: r.Says, Rule: r.Holds, Limited: r.Limited, RefutedBy: r.Refuted, N: r.N}
	e := &evaluation{scope: r.scope, data: d, least: r.N, seed: seed, repeat: results.Bytes, open: open}
	holds, err := r.evaluate(r.holds, e)
	limited, refuted := false, true
	if err == nil && !holds && r.limited != nil {
		limited, err = r.evaluate(r.limited, e)
	}
	if err == nil && !holds && !limited {
		refuted, err = r.excluded(e)
	}
	switch {
	case err != nil:
		v.Verdict, v.Reason = results.NotMeasured, reason(err)
	case holds:
		v.Verdict = results.Holds
	case limited:
		v.Verdict, v.Limit = results.Limited, r.Limit
	case refuted:
		v.Verdict = results.Refuted
	default:
		v.Verdict, v.Reason = results.Undecided, undecided
	}
	if i := slices.IndexFunc(e.numbers, func(d results.Evidence) bool { return d.Of == e.decides }); r.Main && i > 0 {
		first := e.numbers[i]
		copy(e.numbers[1:], e.numbers[:i])
		e.numbers[0] = first
	}
	if e.inWords {
		v.Number = r.Number
	}
	v.Numbers, v.Repeat = e.numbers, e.repeat
	return v
}

const undecided = "the data show neither that it is true nor that it is false"

// excluded reports whether the data show that a rule is false, and not only that they do
// not show it to be true. Without a condition for this, it is false at both ends of each
// interval.
func (r *Rule) excluded(e *evaluation) (bool, error) {
	if r.refuted != nil {
		return r.evaluate(r.refuted, e)
	}
	e.opposite = true
	possible, err := r.evaluate(r.holds, e)
	if err == nil && !possible && r.limited != nil {
		possible, err = r.evaluate(r.limited, e)
	}
	return !possible, err
}

// A missing error says why a rule cannot be decided by the data.
type missing struct{ reason string }

func (m *missing) Error() string { return m.reason }

// reason says why a rule was not decided. Whatever else goes wrong while a rule is
// evaluated was not foreseen when it was compiled.
func reason(err error) string {
	var m *missing
	if errors.As(err, &m) {
		return m.reason
	}
	return "the rule cannot be evaluated: " + err.Error()
}

// evaluate runs a program for each combination of the values of Each, all of them,
// so that all numbers are told, and reports whether it is true for every one.
func (r *Rule) evaluate(program *vm.Program, e *evaluation) (bool, error) {
	all := true
	for _, e.narrowed = range r.scope.combinations(r.Each) {
		got, err := expr.Run(program, environment(r.scope, e))
		if err != nil {
			return false, err
		}
		all = all && got.(bool)
	}
	return all, nil
}
