// Package verdict evaluates claims with data. A scenario states the rules for each claim.
//
// A rule is an expression (github.com/expr-lang/expr) over the rows of trials:
//
//	share(zab.rounds == 1) == 1
//	low(median(where(zab.elect_ms, case == "crash")) / median(where(raft.elect_ms, case == "crash"))) > 1
//
// Here zab.rounds is a column of the system zab. The function "where" selects rows, and a statistic such as
// "median" gives a number. The functions "low" and "high" give the ends of a statistic's 95 % interval.
//
// Compile compiles a rule when a scenario is loaded. The rule may use only names that the scenario will have.
// Rule.Judge evaluates the rule with the rows. Only the resamples for intervals are random, and they use the
// scenario's seed.
//
// The language is defined in language.go, the statistics in statistic.go, and the rows in data.go.
package verdict

import (
	"errors"
	"fmt"
	"slices"

	"github.com/expr-lang/expr"
	"github.com/expr-lang/expr/vm"

	"raftzab/analysis"
	"raftzab/internal/results"
)

// A Rule evaluates a part of a claim with the data.
type Rule struct {
	Claim  string // ID of the claim
	Main   bool   // this rule decides a part of the claim; rules without Main support it
	Says   string // the tested part of the claim, as a sentence
	Number string // optional description of the number in the first comparison of Holds
	N      int    // minimum number of trials per cell; with fewer, the verdict is "not measured"
	// Each lists "mode", "case" or swept keys. The rule must hold for every combination of their values.
	Each    []string
	Holds   string // expression that is true if the claim holds
	Limited string // optional expression that is true if the claim holds with a restriction
	Limit   string // description of the restriction that Limited allows
	Refuted string // optional expression that must be true to refute the claim

	scope                   Scope
	holds, limited, refuted *vm.Program

	// These fields cover all three expressions and come from no data, so they do not depend on the verdict.
	named  []results.Evidence // the numbers, without values; in the order of a verdict whose comparisons are all true
	repeat results.Repeat
}

// A Scope describes the data that a scenario will produce. A rule can name only what is in its scope.
type Scope struct {
	Cells     []Cell
	Columns   []string // optional columns of the scenario
	Reads     bool     // the scenario has a reads file
	Regions   bool     // the scenario has a regions file
	Latencies bool     // the scenario has a latencies file
	Watched   bool     // all trials run for a fixed time, set by the scenario key "observe"

	index  *cellIndex
	header []string // the columns of trials that expressions can name
}

// A Problem is a mistake in a rule. Key is the key in the scenario file, and Text says what to write instead.
type Problem struct{ Key, Text string }

// Compile compiles a rule. It reports unknown names, statistics that select no cell, and type errors.
func Compile(r Rule, s Scope) (*Rule, []Problem) {
	s = s.indexed()
	r.scope = s.usedBy(r.Holds + r.Limited + r.Refuted)
	var problems []Problem
	for _, key := range r.Each {
		if !slices.Contains(s.dimensionKeys(), key) {
			problems = append(problems, Problem{"each", fmt.Sprintf("%q does not vary; specify one of %q", key, s.dimensionKeys())})
		}
	}
	if problems != nil {
		return nil, problems
	}
	dry := &evaluation{scope: s, dry: true, repeat: results.Bytes}
	for _, p := range []struct {
		key, text string
		to        **vm.Program
	}{{"holds", r.Holds, &r.holds}, {"limited", r.Limited, &r.limited}, {"refuted", r.Refuted, &r.refuted}} {
		if p.text == "" {
			continue
		}
		env := newEnvironment(r.scope, &evaluation{})
		program, err := expr.Compile(p.text, append(languageOptions(env), expr.AsBool())...)
		if err == nil {
			_, err = r.evaluate(program, dry)
		}
		if err != nil {
			problems = append(problems, Problem{p.key, explainError(err, p.text, s, newEnvironment(s, &evaluation{}))})
		}
		*p.to = program
	}
	if problems != nil {
		return nil, problems
	}
	r.named, r.repeat = r.decidingFirst(dry), dry.repeat
	return &r, nil
}

// Judge evaluates the rule with the data. The seed has no effect.
func (r *Rule) Judge(d *Data, seed uint64) results.Verdict { return r.judge(d, nil) }

func (r *Rule) judge(d *Data, unseeded *evaluation) results.Verdict {
	v := results.Verdict{Claim: r.Claim, Main: r.Main, Says: r.Says, Rule: r.Holds, Limited: r.Limited, RefutedBy: r.Refuted, N: r.N}
	e := &evaluation{scope: r.scope, data: d, minTrials: r.N, repeat: results.Bytes, unseeded: unseeded}
	holds, err := r.evaluate(r.holds, e)
	limited, refuted := false, false
	if err == nil && !holds && r.limited != nil {
		limited, err = r.evaluate(r.limited, e)
	}
	if err == nil && !holds && !limited {
		refuted, err = r.isRefuted(e)
	}
	if err == nil && limited { // a limit asserts an exception, which too few trials do not show
		limited, err = r.isCertainlyFalse(r.holds, e)
	}
	switch {
	case err != nil:
		v.Verdict, v.Reason = results.NotMeasured, notMeasuredReason(err)
	case holds:
		v.Verdict = results.Holds
	case limited:
		v.Verdict, v.Limit = results.Limited, r.Limit
	case refuted:
		v.Verdict = results.Refuted
	case e.sawOpen:
		v.Verdict, v.Reason = results.Undecided, "censored trials can change the result; use a longer limit or observe"
	default:
		v.Verdict, v.Reason = results.Undecided, undecided
	}
	if e.firstDecides {
		v.Number = r.Number
	}
	v.Numbers, v.Repeat = r.decidingFirst(e), e.repeat
	if unseeded == nil { // a confirmation has no macros
		v.Repeat = r.repeat
		v.Reordered = !slices.EqualFunc(v.Numbers, r.named[:min(len(v.Numbers), len(r.named))], isSameNumber)
	}
	return v
}

// decidingFirst returns the numbers of an evaluation. In a main rule, it moves the deciding number to the front.
func (r *Rule) decidingFirst(e *evaluation) []results.Evidence {
	if i := slices.IndexFunc(e.numbers, func(d results.Evidence) bool { return d.Of == e.decidingNumber }); r.Main && i > 0 {
		return slices.Concat(e.numbers[i:i+1], e.numbers[:i], e.numbers[i+1:])
	}
	return e.numbers
}

func isSameNumber(a, b results.Evidence) bool { return a.Of == b.Of }

// Numbers returns every number that the rule names, in an order that does not depend on its verdict v. A verdict stores only
// the numbers that it needed, so the others come from d, or have no value. Without v.Reordered, the stored
// numbers keep the positions by which papers already cite them.
func (r *Rule) Numbers(v *results.Verdict, d *Data) (all []results.Evidence) {
	e := &evaluation{scope: r.scope, data: d, minTrials: r.N}
	for _, program := range []*vm.Program{r.limited, r.refuted} {
		if program != nil {
			_, _ = r.evaluate(program, e) // after an error, the remaining numbers have no value
		}
	}
	known := slices.Concat(v.Numbers, e.numbers, r.named)
	order := slices.Concat(v.Numbers, r.named)
	if v.Reordered {
		order = slices.Concat(r.named, v.Numbers)
	}
	for _, n := range order {
		isSame := func(o results.Evidence) bool { return isSameNumber(n, o) }
		if slices.ContainsFunc(all, isSame) {
			continue
		}
		n = known[slices.IndexFunc(known, isSame)]
		if i := slices.IndexFunc(known, func(o results.Evidence) bool { return isSame(o) && o.Interval != nil }); i >= 0 {
			n.Interval = known[i].Interval
		}
		all = append(all, n)
	}
	return all
}

const undecided = "the data show neither that it is true nor that it is false"

// isRefuted reports whether the data show that a rule is false, rather than merely fail to confirm it. If the
// rule has a Refuted expression, this expression decides.
func (r *Rule) isRefuted(e *evaluation) (bool, error) {
	if r.refuted != nil {
		return r.evaluate(r.refuted, e)
	}
	refuted, err := r.isCertainlyFalse(r.holds, e)
	if err == nil && refuted && r.limited != nil {
		return r.isCertainlyFalse(r.limited, e)
	}
	return refuted, err
}

// isCertainlyFalse reports whether a false expression stays false with the two ends of each interval swapped.
func (r *Rule) isCertainlyFalse(program *vm.Program, e *evaluation) (bool, error) {
	e.swapEnds = true
	possible, err := r.evaluate(program, e)
	return !possible, err
}

// missing returns an error that explains why the data cannot decide a rule.
func missing(format string, args ...any) error {
	return &analysis.MissingError{Reason: fmt.Sprintf(format, args...)}
}

// notMeasuredReason returns the explanation of a "not measured" verdict. Normally err is an analysis.MissingError.
// Any other error is a mistake in the rule that Compile did not detect.
func notMeasuredReason(err error) string {
	if m, ok := errors.AsType[*analysis.MissingError](err); ok {
		return m.Reason
	}
	return "the rule cannot be evaluated: " + err.Error()
}

// evaluate reports whether a compiled expression is true for every combination of values of the keys in
// r.Each. It continues after a false result, so that all numbers are recorded.
func (r *Rule) evaluate(program *vm.Program, e *evaluation) (bool, error) {
	all := true
	for _, e.combination = range r.scope.valueCombinations(r.Each) {
		got, err := r.evaluateOnce(program, e)
		if err != nil {
			return false, err
		}
		all = all && got
	}
	return all, nil
}

// evaluateOnce evaluates an expression for one combination. It must be true with its open comparisons counted as false and
// as true. With swapped ends, the question is whether it can be true, so one of the two is enough.
func (r *Rule) evaluateOnce(program *vm.Program, e *evaluation) (bool, error) {
	run := func(openIs bool) (bool, error) {
		e.openIs = openIs
		got, err := expr.Run(program, newEnvironment(r.scope, e))
		return got == true, err
	}
	first, err := run(false)
	if err != nil || !e.sawOpen || first == e.swapEnds {
		return first, err
	}
	return run(true)
}
