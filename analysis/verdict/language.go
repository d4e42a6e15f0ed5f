package verdict

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/expr-lang/expr"
	"github.com/expr-lang/expr/ast"
	"github.com/expr-lang/expr/conf"
	"github.com/expr-lang/expr/types"

	"raftzab/analysis"
	"raftzab/internal/catalog"
	"raftzab/internal/results"
)

// The rule language has these values:
//
//   - A system's columns. For example, zab.rounds has the type Column, and the text column raft.settled has
//     the type Words. A column such as zab.by_role.stale comes from the reads file. Comparing a column with a
//     constant gives a Truth.
//   - Columns and swept keys without a system, as in case == "crash" or cluster.voters == 5. They have the
//     type Field. Comparing a Field with a constant gives a Condition.
//   - Statistics. A function such as median turns a Column or a Truth into a Statistic. Statistics and
//     numbers support arithmetic, and comparing them gives true or false.
//
// The function "where" filters a Column, Words or Truth by conditions.

// A rowSelector selects the rows from which a column of one system is read.
type rowSelector struct {
	e      *evaluation
	system string
	bare   bool   // the expression names no system, so the series alone chooses between model and product
	model  bool   // whether to select the model of the system instead of the system itself
	text   string // the expression, without its conditions
	sign   string // the outermost arithmetic operator in text, or ""
	where  []Condition
	reads  bool // whether to use the reads file instead of the trials file

	columns   []string // all columns that the expression reads, without its conditions
	operation string   // "read" or "write" if the column has a value for each such request
}

// A Column is a numeric measure of a system's trials.
type Column struct {
	rowSelector
	value func(t row) analysis.Range
}

// A Truth is a boolean column. Its value for a trial is true, false, open or absent; see analysis.Range.
type Truth Column

// Words is a text column of a system's trials.
type Words struct {
	rowSelector
	name string
}

// A Field is a column or a swept key in a condition.
type Field string

// A Condition selects rows.
type Condition struct {
	text     string
	truth    func(t row) analysis.Range // true, false or open
	perTrial bool                       // the condition can differ between trials of one cell
	probed   bool                       // the condition uses the column "probed"
	columns  []string                   // the columns that it reads, if it can differ between trials
	fixes    []string                   // the keys of cells for which it allows one value
	// exclusive names a column in the condition that exists only in the trials file or only in the reads
	// file. It is empty if there is no such column.
	exclusive string
	reads     bool // whether the column named by the field exclusive is in the reads file
}

// newEnvironment returns all names that an expression can use. Their values are bound to the evaluation e.
func newEnvironment(s Scope, e *evaluation) map[string]any {
	env := map[string]any{}
	header, readsHeader := s.header, []string(nil)
	if s.Reads {
		readsHeader = results.ReadsHeader()
	}
	for _, name := range slices.Concat(header, readsHeader) {
		env[name] = Field(name)
	}
	if s.Regions {
		env["region"] = Field("region")
	}
	for _, c := range s.index.kinds {
		for _, k := range c.Swept {
			addSweptKey(env, strings.FieldsFunc(systemIdentifier(k.Key), func(r rune) bool { return strings.ContainsRune(".[]", r) }), Field(k.Key))
		}
	}
	trial, readsRow := &results.Trial{}, &results.Reads{}
	for _, c := range s.index.kinds {
		title, model := strings.ReplaceAll(catalog.NameIn(c.System, c.Mode), " ", "_"), catalog.IsModel(c.System, c.Mode)
		system := subMap(env, systemIdentifier(title))
		for _, name := range header {
			col := results.ColumnOf(name)
			if col.Key || !col.ExistsIn(c.System) {
				continue
			}
			system[name] = newColumn(rowSelector{e: e, system: c.System, model: model, text: title + "." + name}, name, trial)
		}
		for _, operation := range s.operations() {
			name := operation + "_latency_ms"
			system[name] = Column{rowSelector: rowSelector{e: e, system: c.System, model: model, text: title + "." + name, columns: []string{name}, operation: operation}}
		}
		for _, name := range readsHeader {
			if !results.ColumnOf(name).Key {
				subMap(system, "by_role")[name] = newColumn(rowSelector{e: e, system: c.System, model: model, text: title + ".by_role." + name, reads: true}, name, readsRow)
			}
		}
	}
	if e != nil && e.series != nil {
		e.series.addColumns(env, s, e)
	}
	return env
}

// systemIdentifier returns the name that rules use for a system. It replaces hyphens with underscores,
// because a hyphen would mean subtraction. A model has its own name, such as zookeeper_model.
func systemIdentifier(system string) string {
	return strings.NewReplacer("-", "_", " ", "_").Replace(system)
}

// newColumn returns the named column as a Column if it is numeric, and as Words otherwise. The sample row
// determines the column's type.
func newColumn(of rowSelector, name string, sample row) any {
	of.columns = []string{name}
	if _, number := sample.Value(name).(results.Number); number {
		return Column{of, func(t row) analysis.Range { return analysis.RangeOf(t, name) }}
	}
	return Words{of, name}
}

// addSweptKey adds a swept key to env, with one nested map for each part of its path. A list index is also a
// part: fault[0].kind is stored as fault["0"].kind.
func addSweptKey(env map[string]any, path []string, f Field) {
	for len(path) > 1 {
		env, path = subMap(env, path[0]), path[1:]
	}
	env[path[0]] = f
}

func subMap(env map[string]any, name string) map[string]any {
	m, ok := env[name].(map[string]any)
	if !ok {
		m = map[string]any{}
		env[name] = m
	}
	return m
}

// typesOf returns the types of the names in an environment.
func typesOf(env map[string]any) types.Map {
	m := types.Map{}
	for name, v := range env {
		if in, ok := v.(map[string]any); ok {
			m[name] = typesOf(in)
		} else {
			m[name] = types.TypeOf(v)
		}
	}
	return m
}

// A comparison is a comparison operator. Depending on its operands, it gives a Truth, a Condition or a bool.
type comparison struct {
	sign, name string
	holds      func(a, b float64) bool
}

var comparisons = []comparison{
	{"<", "less", func(a, b float64) bool { return a < b }},
	{"<=", "atMost", func(a, b float64) bool { return a <= b }},
	{">", "greater", func(a, b float64) bool { return a > b }},
	{">=", "atLeast", func(a, b float64) bool { return a >= b }},
	{"==", "equal", func(a, b float64) bool { return a == b }},
	{"!=", "different", func(a, b float64) bool { return a != b }},
}

// languageOptions returns the options for package expr that define the rule language. Expressions may use the
// names in env.
func languageOptions(env map[string]any) []expr.Option {
	o := []expr.Option{expr.Env(typesOf(env)),
		expr.Patch(indexesAsKeys{}),
		expr.DisableAllBuiltins(),  // the builtins work on lists and strings, which rules do not use
		expr.DisableShortCircuit(), // evaluate both operands, to record all numbers and check all names
	}
	define := func(sign, name string, f func(...any) (any, error), types ...any) {
		o = append(o, expr.Function(name, f, types...))
		if sign != "" {
			o = append(o, expr.Operator(sign, callName(name)))
		}
	}
	for _, c := range comparisons {
		define(c.sign, c.name, c.apply,
			new(func(Column, int) Truth), new(func(Column, float64) Truth),
			new(func(Field, int) Condition), new(func(Field, float64) Condition),
			new(func(Statistic, Statistic) bool),
			new(func(Statistic, int) bool), new(func(Statistic, float64) bool), new(func(int, Statistic) bool), new(func(float64, Statistic) bool))
	}
	for _, c := range comparisons[4:] {
		define(c.sign, c.name+"Text", c.applyText, new(func(Words, string) Truth), new(func(Field, string) Condition), new(func(Field, bool) Condition))
	}
	for sign, both := range map[string]func(a, b float64) float64{"&&": math.Min, "||": math.Max} {
		name := map[string]string{"&&": "both", "||": "either"}[sign]
		define(sign, name, func(p ...any) (any, error) { return joinLogical(p[0], p[1], sign, both) }, new(func(Condition, Condition) Condition), new(func(Truth, Truth) Truth))
	}
	define("", "where", applyWhere, new(func(Words, ...any) Words), new(func(Truth, ...any) Truth), new(func(Column, ...any) Column))
	o = append(o, statisticOptions()...)
	return append(o, addCallNames, expr.Patch(useCallNames{env}), expr.Patch(clearCallTypes{}))
}

// callName returns a name for a function that no column or system can hide. Package expr has one namespace for all of them,
// but split_votes is both a formula and a column, and a user's system may be called n or mean.
func callName(function string) string { return function + "()" }

func addCallNames(c *conf.Config) {
	for name, f := range maps.Clone(c.Functions) {
		c.Functions[callName(name)] = f
	}
}

// useCallNames renames the calls of formulas, and of the functions that a system hides.
type useCallNames struct{ env map[string]any }

func (u useCallNames) Visit(node *ast.Node) {
	call, ok := (*node).(*ast.CallNode)
	if !ok {
		return
	}
	if name, ok := call.Callee.(*ast.IdentifierNode); ok {
		if _, isHidden := u.env[name.Value].(map[string]any); isHidden || formulas[name.Value] != nil {
			ast.Patch(&call.Callee, &ast.IdentifierNode{Value: callName(name.Value)})
		}
	}
}

// indexesAsKeys turns fault[0] into fault["0"]; see addSweptKey.
type indexesAsKeys struct{}

func (indexesAsKeys) Visit(node *ast.Node) {
	clearCallTypes{}.Visit(node)
	if member, ok := (*node).(*ast.MemberNode); ok {
		if index, ok := member.Property.(*ast.IntegerNode); ok {
			ast.Patch(&member.Property, &ast.StringNode{Value: strconv.Itoa(index.Value)})
		}
	}
}

// clearCallTypes clears the cached type of each call. Package expr then checks the call again, after
// resolving the overloaded operators in the arguments.
type clearCallTypes struct{}

func (clearCallTypes) Visit(node *ast.Node) {
	if call, ok := (*node).(*ast.CallNode); ok {
		call.SetType(nil)
	}
}

// Reset and ShouldRepeat exist so that package expr repeats this visitor whenever it repeats its operator
// visitors.
func (clearCallTypes) Reset()             {}
func (clearCallTypes) ShouldRepeat() bool { return false }

// apply evaluates a numeric comparison.
func (c *comparison) apply(p ...any) (any, error) {
	switch a := p[0].(type) {
	case Column:
		if err := a.checkOnePerTrial(); err != nil {
			return nil, err
		}
		b, of := number(p[1]), a.value
		a.text += " " + c.sign + " " + formatNumber(b)
		a.value = func(t row) analysis.Range { return of(t).Compare(analysis.Exact(b), c.holds) }
		return Truth(a), nil
	case Field:
		b := number(p[1])
		condition := a.condition(c.sign, formatNumber(b), nil)
		condition.truth = func(t row) analysis.Range {
			return falseIfAbsent(a.rangeIn(t).Compare(analysis.Exact(b), c.holds))
		}
		return condition, nil
	}
	return compare(p[0], p[1], c)
}

func (c *comparison) applyText(p ...any) (any, error) {
	want, equal := fmt.Sprint(p[1]), c.sign == "=="
	switch a := p[0].(type) {
	case Words:
		a.text += " " + c.sign + " " + strconv.Quote(want)
		return Truth{rowSelector: a.rowSelector, value: func(t row) analysis.Range {
			switch text, _ := t.Value(a.name).(string); {
			case text != "" || want == "":
				return analysis.Truth((text == want) == equal)
			case analysis.RangeOf(t, a.name).IsOpen():
				return analysis.Open
			}
			return analysis.Absent
		}}, nil
	case Field:
		text := want
		if _, quoted := p[1].(string); quoted {
			text = strconv.Quote(want)
		}
		column := results.ColumnOf(string(a))
		return a.condition(c.sign, text, func(v any) bool {
			notMeasured := v == "" && want != "" && column.Name != "" && !column.Key
			return !notMeasured && (fmt.Sprint(v) == want) == equal
		}), nil
	}
	panic(fmt.Sprintf("verdict: %T compared with a text", p[0]))
}

func (f Field) condition(sign, value string, of func(v any) bool) Condition {
	name := string(f)
	inTrials, inReads := new(results.Trial).Value(name) != nil, new(results.Reads).Value(name) != nil
	c := Condition{text: name + " " + sign + " " + value,
		truth:    func(t row) analysis.Range { return analysis.Truth(of(t.Value(name))) },
		perTrial: (inTrials || inReads || name == "region") && name != "case" && name != "mode" && name != "system", probed: name == "probed"}
	if c.perTrial {
		c.columns = []string{name}
	} else if sign == "==" && name != "system" {
		c.fixes = []string{name}
	}
	if inTrials != inReads {
		c.exclusive, c.reads = name, inReads
	}
	return c
}

// joinLogical combines two Conditions or two Truths with && or ||.
func joinLogical(a, b any, sign string, both func(a, b float64) float64) (any, error) {
	switch a := a.(type) {
	case Condition:
		b, of := b.(Condition), a.truth
		if a.exclusive != "" && b.exclusive != "" && a.reads != b.reads {
			return nil, fmt.Errorf("no file has both %s and %s; remove one of these conditions", a.exclusive, b.exclusive)
		}
		if b.exclusive != "" {
			a.exclusive, a.reads = b.exclusive, b.reads
		}
		a.text, a.perTrial, a.probed = "("+a.text+" "+sign+" "+b.text+")", a.perTrial || b.perTrial, a.probed || b.probed
		a.columns = slices.Concat(a.columns, b.columns)
		a.fixes = slices.Concat(a.fixes, b.fixes)
		if sign == "||" {
			a.fixes = nil
		}
		a.truth = func(t row) analysis.Range { return of(t).Combine(b.truth(t), both) }
		return a, nil
	case Truth:
		b, of := b.(Truth), a.value
		if err := a.checkSameTrials(b.rowSelector); err != nil {
			return nil, err
		}
		a.columns = slices.Concat(a.columns, b.columns)
		a.text = formatOperand(a.text, sign) + " " + sign + " " + formatOperand(b.text, sign)
		a.value = func(t row) analysis.Range { return of(t).Combine(b.value(t), both) }
		return a, nil
	}
	panic(fmt.Sprintf("verdict: %T %s", a, sign))
}

// formatOperand adds parentheses to an operand of && that contains ||.
func formatOperand(text, sign string) string {
	if sign == "&&" && strings.Contains(text, " || ") {
		return "(" + text + ")"
	}
	return text
}

// checkSameTrials returns an error unless r and o select the same rows.
func (r rowSelector) checkSameTrials(o rowSelector) error {
	if err := cmp.Or(r.checkOnePerTrial(), o.checkOnePerTrial()); err != nil {
		return err
	}
	if r.system != o.system || r.reads != o.reads || conditions(r.where) != conditions(o.where) {
		return fmt.Errorf("%s and %s come from different trials; combine columns from one system, inside a single where(...)", r, o)
	}
	return nil
}

// applyWhere implements the rule function "where". It filters p[0] by the conditions in p[1:].
func applyWhere(p ...any) (any, error) {
	narrow := func(r *rowSelector) error {
		r.where = slices.Clone(r.where)
		for _, x := range p[1:] {
			c, err := r.condition(x)
			if err != nil {
				return err
			}
			if c.exclusive != "" && c.reads != r.reads {
				return fmt.Errorf("%s has no %s; %s", r.text, c.exclusive, map[bool]string{true: "only by_role columns have it", false: "only columns outside by_role have it"}[c.reads])
			}
			r.where = append(r.where, c)
		}
		return nil
	}
	switch x := p[0].(type) {
	case Column:
		err := narrow(&x.rowSelector)
		return x, err
	case Truth:
		err := narrow(&x.rowSelector)
		return x, err
	case Words:
		err := narrow(&x.rowSelector)
		return x, err
	}
	panic(fmt.Sprintf("verdict: where of %T", p[0]))
}

// condition converts an argument of the rule function "where" to a Condition. The argument must be a
// Condition, or a Truth with the same system and file as r.
func (r *rowSelector) condition(x any) (Condition, error) {
	switch x := x.(type) {
	case Condition:
		return x, nil
	case Truth:
		if x.system != r.system || x.reads != r.reads {
			return Condition{}, fmt.Errorf("%s and %s come from different trials; use columns from one system and file", r, x.rowSelector)
		}
		truth := func(t row) analysis.Range { return falseIfAbsent(x.value(t)) }
		return Condition{text: x.text, truth: truth, perTrial: true, columns: x.columns}, nil
	}
	given := describeType(fmt.Sprintf("%T", x))
	return Condition{}, fmt.Errorf("where(...) takes conditions such as rounds > 1, not %s", given)
}

func conditions(all []Condition) string {
	var texts []string
	for _, c := range all {
		texts = append(texts, c.text)
	}
	return strings.Join(texts, ", ")
}

// String returns the column as an expression.
func (r rowSelector) String() string {
	if len(r.where) == 0 {
		return r.text
	}
	return "where(" + r.text + ", " + conditions(r.where) + ")"
}

func number(x any) float64 {
	if i, ok := x.(int); ok {
		return float64(i)
	}
	return x.(float64)
}

// formatNumber formats x with at most six significant digits.
func formatNumber(x float64) string { return strconv.FormatFloat(x, 'g', 6, 64) }
