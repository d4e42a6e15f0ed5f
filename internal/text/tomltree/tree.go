package tomltree

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/BurntSushi/toml"
)

// An Origin is the position at which a value was written.
type Origin struct {
	File string
	Line int
	Key  string
}

// WithKey returns the same position with another key.
func (o Origin) WithKey(key string) Origin { return Origin{o.File, o.Line, key} }

// A Node is a value with its origin. Copies and assignments keep the origin and the two marks.
type Node struct {
	At      Origin
	Varied  bool // the value comes from a case, a sweep or a flag
	Product bool // the value comes from the section of a product
	Value   any  // string, int64, float64, bool, time.Time, []*Node or *Table
}

// A Table is a TOML table that keeps its keys in file order.
type Table struct {
	Names []string
	Nodes map[string]*Node
}

// NewTable returns an empty table.
func NewTable() *Table { return &Table{Nodes: map[string]*Node{}} }

// Get returns the value of a key, or nil.
func (t *Table) Get(name string) *Node { return t.Nodes[name] }

// Set replaces the value of a key, or adds the key at the end.
func (t *Table) Set(name string, n *Node) {
	if _, ok := t.Nodes[name]; !ok {
		t.Names = append(t.Names, name)
	}
	t.Nodes[name] = n
}

// Read returns the tree of a file, or an error if the text is invalid or exceeds a limit.
func Read(file, text string) (*Node, *ReadError) {
	s := scan(text)
	if s.excess != "" {
		return nil, &ReadError{At: Origin{File: file, Line: s.line}, Excess: s.excess}
	}
	decoded, keys, err := Parse(text)
	if syntax, ok := errors.AsType[toml.ParseError](err); ok {
		return nil, &ReadError{At: s.originOfLine(file, max(1, syntax.Position.Line)), Syntax: syntax.Message}
	} else if err != nil {
		return nil, &ReadError{At: Origin{File: file}, Other: err}
	}
	root := buildTree(file, decoded, keys, s)
	root.At.Line = 1
	return root, nil
}

// A ReadError says why a text has no tree. Exactly one of the fields after At is set.
type ReadError struct {
	At     Origin
	Excess string // the limit that the text exceeds, with a remedy
	Syntax string // the library's message about a syntax error
	Other  error
}

// ReadValue is like ParseValue, but returns a tree whose nodes all have the given origin. It fails if the text exceeds a limit.
func ReadValue(at Origin, text string) (*Node, error) {
	if excess := scan("Value = " + text).excess; excess != "" {
		return nil, errors.New(excess)
	}
	return convert(at.File, "", ParseValue(text), &scanner{}).WithOrigin(at), nil
}

// buildTree builds the tree of a decoded text, with the line numbers that the scanner found. If the scanner
// and the TOML library found different keys, the line numbers could be wrong. The tree then has no line
// numbers.
func buildTree(file string, decoded map[string]any, keys []toml.Key, s *scanner) *Node {
	if !slices.EqualFunc(keys, s.keys, func(a toml.Key, b keyPosition) bool { return slices.Equal(a, b.key) }) {
		s = &scanner{}
	}
	return convert(file, "", decoded, s)
}

func convert(file, path string, v any, s *scanner) *Node {
	n := &Node{At: Origin{file, s.lines[path], path}, Value: v}
	switch v := v.(type) {
	case map[string]any:
		t := NewTable()
		for _, name := range slices.SortedFunc(maps.Keys(v), func(a, b string) int {
			return cmp.Or(s.order[Join(path, a)]-s.order[Join(path, b)], strings.Compare(a, b))
		}) {
			t.Set(name, convert(file, Join(path, name), v[name], s))
		}
		n.Value = t
	case []map[string]any:
		list := make([]*Node, len(v))
		for i := range v {
			list[i] = convert(file, Element(path, i), v[i], s)
		}
		n.Value = list
	case []any:
		list := make([]*Node, len(v))
		for i := range v {
			list[i] = convert(file, Element(path, i), v[i], s)
		}
		n.Value = list
	}
	return n
}

// Clone returns a deep copy of a tree, so that cells share no values.
func (n *Node) Clone() *Node {
	c := *n
	switch v := n.Value.(type) {
	case *Table:
		t := NewTable()
		for _, name := range v.Names {
			t.Set(name, v.Nodes[name].Clone())
		}
		c.Value = t
	case []*Node:
		list := make([]*Node, len(v))
		for i := range v {
			list[i] = v[i].Clone()
		}
		c.Value = list
	}
	return &c
}

// WithOrigin returns a copy of a tree in which all nodes have the given origin and are marked as varied.
func (n *Node) WithOrigin(at Origin) *Node {
	c := n.Clone()
	c.Walk(func(n *Node) { n.At, n.Varied = at, true })
	return c
}

// Walk calls f for n and all nodes below it, in no particular order.
func (n *Node) Walk(f func(*Node)) {
	f(n)
	switch v := n.Value.(type) {
	case *Table:
		for _, c := range v.Nodes {
			c.Walk(f)
		}
	case []*Node:
		for _, c := range v {
			c.Walk(f)
		}
	}
}

// A Step is one element of a path: a name with optional list indexes.
type Step struct {
	Name    string
	Indexes []int
}

// ParsePath parses a dotted path such as fault[0].kind.
func ParsePath(path string) ([]Step, error) {
	var out []Step
	for part := range strings.SplitSeq(path, ".") {
		name, rest, indexed := strings.Cut(part, "[")
		st := Step{Name: strings.TrimSpace(name)}
		for indexed {
			var place string
			place, rest, _ = strings.Cut(rest, "]")
			i, err := strconv.Atoi(place)
			if err != nil || i < 0 || rest != "" && rest[0] != '[' || !strings.HasSuffix(part, "]") {
				return nil, fmt.Errorf("%q is not a valid list index; try fault[0].kind", Truncate(part, 60))
			}
			st.Indexes = append(st.Indexes, i)
			rest, indexed = strings.CutPrefix(rest, "[")
		}
		if st.Name == "" {
			return nil, fmt.Errorf("%q is not a key; try network.loss", Truncate(path, 60))
		}
		out = append(out, st)
	}
	return out, nil
}

// Find returns the node at path and true. If the path does not exist, it returns the deepest node on the path
// and false.
func (n *Node) Find(path []Step) (*Node, bool) {
	for _, st := range path {
		t, ok := n.Value.(*Table)
		if !ok || t.Get(st.Name) == nil {
			return n, false
		}
		n = t.Get(st.Name)
		for _, i := range st.Indexes {
			list, ok := n.Value.([]*Node)
			if !ok || i >= len(list) {
				return n, false
			}
			n = list[i]
		}
	}
	return n, true
}

// Assign stores v at the given path, and creates missing tables on the way. The last step of the path must have
// no index. If an index is past the end of a list, Assign returns an error.
// The argument file appears in that error.
func (n *Node) Assign(path []Step, v *Node, file string) error {
	for i, st := range path {
		t, ok := n.Value.(*Table)
		if !ok {
			return fmt.Errorf("is in %s, which is not a section in %s; make it a section", path[i-1].Name, file)
		}
		child := t.Get(st.Name)
		if i == len(path)-1 {
			t.Set(st.Name, v.Clone()) // a later assignment can change a part of a case's faults
			return nil
		}
		if st.Indexes == nil {
			if child == nil {
				child = &Node{At: v.At, Varied: v.Varied, Value: NewTable()}
				t.Set(st.Name, child)
			}
			n = child
			continue
		}
		var list []*Node
		if child != nil {
			list, _ = child.Value.([]*Node)
		}
		if st.Indexes[0] >= len(list) {
			return fmt.Errorf("there is no %s, because %s has %s; add it there, or specify another one",
				st, file, count(len(list), "[["+st.Name+"]]"))
		}
		n = list[st.Indexes[0]]
	}
	return nil
}

func (s Step) String() string {
	for _, i := range s.Indexes {
		s.Name = Element(s.Name, i)
	}
	return s.Name
}

// An Assignment sets the key at path to a value.
type Assignment struct {
	Path  string
	Value *Node
}

// Flatten turns a table of dotted keys into assignments. TOML parses a dotted key without quotes as nested
// tables. The function gives the same result for a dotted key with or without quotes.
func Flatten(t *Table, prefix string) (out []Assignment) {
	for _, name := range t.Names {
		n, path := t.Nodes[name], name
		if prefix != "" {
			path = prefix + "." + name
		}
		if inner, ok := n.Value.(*Table); ok && len(inner.Names) > 0 {
			out = append(out, Flatten(inner, path)...)
		} else {
			out = append(out, Assignment{path, n})
		}
	}
	return out
}

// Text returns a value in the form for a column of the results. Strings have no quotes.
func (n *Node) Text() string {
	switch v := n.Value.(type) {
	case string:
		return v
	case int64:
		return strconv.FormatInt(v, 10)
	case float64:
		return strconv.FormatFloat(v, 'g', -1, 64)
	case bool:
		return strconv.FormatBool(v)
	case time.Time:
		return v.Format(time.RFC3339)
	case []*Node:
		parts := make([]string, len(v))
		for i := range v {
			parts[i] = v[i].Text()
		}
		return "[" + strings.Join(parts, ", ") + "]"
	}
	return "a section"
}

// Describe formats a value for an error message.
func (n *Node) Describe() string {
	switch n.Value.(type) {
	case string:
		return fmt.Sprintf("%q", Truncate(n.Text(), 60))
	case []*Node:
		return "a list"
	case time.Time:
		return "a date"
	}
	return n.Text()
}

func count(n int, what string) string {
	if n == 1 {
		return "one " + what
	}
	if n == 0 {
		return "no " + what
	}
	return fmt.Sprintf("%d %s", n, what)
}
