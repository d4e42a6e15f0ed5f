// Package expression parses a measure, such as "share(rounds > 1)", into a tree. Headings, captions, warnings and
// comparisons ask the tree and never the text, so spaces and redundant brackets cannot change a conclusion.
//
// Package analysis/verdict checks and evaluates measures. This package needs no scenario, so it also describes the
// expressions in stored results.
package expression

import (
	"slices"
	"strings"
	"sync"
	"unicode"

	"github.com/expr-lang/expr/ast"
	"github.com/expr-lang/expr/parser"
	"github.com/expr-lang/expr/parser/operator"
)

// A Tree is an expression or a part of one. It is immutable.
type Tree struct {
	kind  kind
	text  string  // the function, the operator, the dotted name or the literal
	value float64 // of a number
	args  []*Tree
}

type kind int

const (
	other kind = iota // printed verbatim; its arguments are the names in it
	number
	name
	call
	binary
)

var parsed sync.Map // trees by text

// Parse returns the tree of a text. It cannot fail, because reporting errors is the compiler's job: the tree of an invalid
// text only lists its names.
func Parse(text string) *Tree {
	if t, ok := parsed.Load(text); ok {
		return t.(*Tree)
	}
	t := verbatim(text)
	if syntax, err := parser.Parse(text); err == nil {
		t = convert(syntax.Node)
	}
	parsed.Store(text, t)
	return t
}

func convert(node ast.Node) *Tree {
	branch := func(k kind, text string, args ...ast.Node) *Tree {
		t := &Tree{kind: k, text: text}
		for _, arg := range args {
			t.args = append(t.args, convert(arg))
		}
		return t
	}
	switch n := node.(type) {
	case *ast.IntegerNode:
		return &Tree{kind: number, text: n.String(), value: float64(n.Value)}
	case *ast.FloatNode:
		return &Tree{kind: number, text: n.String(), value: n.Value}
	case *ast.StringNode, *ast.BoolNode:
		return branch(other, n.String())
	case *ast.IdentifierNode, *ast.MemberNode:
		return branch(name, n.String())
	case *ast.CallNode:
		return branch(call, n.Callee.String(), n.Arguments...)
	case *ast.BuiltinNode: // the parser has its own mean, median, min, max and sum
		return branch(call, n.Name, n.Arguments...)
	case *ast.BinaryNode:
		return branch(binary, n.Operator, n.Left, n.Right)
	case *ast.UnaryNode:
		if x := convert(n.Node); x.kind == number && n.Operator == "-" {
			return &Tree{kind: number, text: n.String(), value: -x.value}
		}
	}
	return verbatim("(" + node.String() + ")")
}

func verbatim(text string) *Tree {
	t := &Tree{text: text}
	separates := func(r rune) bool {
		return !strings.ContainsRune(`_."`, r) && !unicode.IsLetter(r) && !unicode.IsDigit(r)
	}
	for word := range strings.FieldsFuncSeq(text, separates) {
		t.args = append(t.args, &Tree{kind: name, text: word})
	}
	return t
}

// String returns the canonical spelling, which has only the necessary brackets.
func (t *Tree) String() string { return t.Format(func(name string) string { return name }) }

// Sides returns the outermost operator and its operands, or three empty texts.
func (t *Tree) Sides() (sign, left, right string) {
	if t.kind != binary {
		return "", "", ""
	}
	return t.text, t.args[0].String(), t.args[1].String()
}

// Format is like String, but replaces each dotted name.
func (t *Tree) Format(rename func(string) string) string {
	var args []string
	for _, arg := range t.args {
		args = append(args, arg.Format(rename))
	}
	switch t.kind {
	case name:
		return rename(t.text)
	case call:
		return t.text + "(" + strings.Join(args, ", ") + ")"
	case binary:
		return Join(args[0], t.args[0].textIf(binary), t.text, args[1], t.args[1].textIf(binary))
	}
	return t.text
}

// Join prints "left sign right" with the necessary brackets. Each operand comes with its outermost operator, or "".
func Join(left, leftSign, sign, right, rightSign string) string {
	// Powers group from the right, and all other operators from the left.
	isPower := operator.Binary[sign].Associativity == operator.Right
	if leftSign != "" && (operator.Less(leftSign, sign) || isPower) {
		left = "(" + left + ")"
	}
	regroups := slices.Contains([]string{"+", "*", "&&", "||"}, sign) && rightSign != "%"
	if rightSign != "" && (operator.Less(rightSign, sign) || !regroups && !operator.Less(sign, rightSign)) {
		right = "(" + right + ")"
	}
	return left + " " + sign + " " + right
}

func (t *Tree) textIf(k kind) string {
	if t.kind != k {
		return ""
	}
	return t.text
}

// Function returns the name of the outermost function, or "" if the expression is no call.
func (t *Tree) Function() string { return t.textIf(call) }

// all returns the tree and its descendants, from left to right.
func (t *Tree) all() []*Tree {
	nodes := []*Tree{t}
	for _, arg := range t.args {
		nodes = append(nodes, arg.all()...)
	}
	return nodes
}

// Uses reports whether one of the functions or operators occurs anywhere in the expression.
func (t *Tree) Uses(symbols ...string) bool {
	matches := func(n *Tree) bool { return (n.kind == call || n.kind == binary) && slices.Contains(symbols, n.text) }
	return slices.ContainsFunc(t.all(), matches)
}

// IsSum reports whether the expression only adds names, or is a single name.
func (t *Tree) IsSum() bool {
	return !slices.ContainsFunc(t.all(), func(n *Tree) bool { return n.kind != name && n.textIf(binary) != "+" })
}

// IsLowerLimit reports whether the expression is a condition such as a + b > 5, which higher values also meet.
func (t *Tree) IsLowerLimit() bool {
	sign := t.textIf(binary)
	return (sign == ">" || sign == ">=") && t.args[0].IsSum() && t.args[1].kind == number
}

// Names returns the dotted names in the expression, from left to right.
func (t *Tree) Names() (names []string) {
	for _, n := range t.all() {
		if n.kind == name {
			names = append(names, n.text)
		}
	}
	return names
}

// Columns returns the names that can be columns, without their system or role, including those in conditions.
func (t *Tree) Columns() (names []string) {
	for _, n := range t.all() {
		if column := n.column(); column != "" && !slices.Contains(names, column) {
			names = append(names, column)
		}
	}
	return names
}

func (t *Tree) column() string {
	path := strings.Split(t.textIf(name), ".")
	if path[0] == "workload" || path[0] == "cluster" { // workload.reads and cluster.leader are swept keys
		return ""
	}
	return path[len(path)-1]
}
