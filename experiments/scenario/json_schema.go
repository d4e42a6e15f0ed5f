package scenario

import (
	"encoding/json"
	"fmt"
	"maps"
	"path"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"raftzab/experiments/scenario/editor"
	"raftzab/internal/fault"
	"raftzab/internal/text/manual"
	"raftzab/internal/text/tomltree"
	"raftzab/protocols"
)

// This file translates the keys into a JSON Schema for editors. The schema accepts every valid scenario. It checks
// names, types and ranges, and leaves all else to the decoder and the validator.

// A shape is a JSON Schema, or a part of one. It has only keywords of draft 7, the latest that Taplo reads.
type shape struct {
	Draft       string `json:"$schema,omitempty"`
	Ref         string `json:"$ref,omitempty"`
	Description string `json:"description,omitempty"`

	Type     any      `json:"type,omitempty"` // a name, or a list of names
	Enum     []string `json:"enum,omitempty"`
	AnyOf    []*shape `json:"anyOf,omitempty"`
	Minimum  *int64   `json:"minimum,omitempty"`
	Maximum  *int64   `json:"maximum,omitempty"`
	Default  any      `json:"default,omitempty"`
	Examples []any    `json:"examples,omitempty"`
	Items    *shape   `json:"items,omitempty"`

	Required   []string          `json:"required,omitempty"`
	Others     any               `json:"additionalProperties,omitempty"` // false, or a shape
	Properties map[string]*shape `json:"properties,omitempty"`
	Patterns   map[string]*shape `json:"patternProperties,omitempty"`
}

// JSONSchema returns a JSON Schema of scenario files. It includes the sections of registered systems.
func JSONSchema() []byte {
	b := &schemaBuilder{definitions: map[string]*shape{}}
	root := b.section(documentType, "")
	root.Draft = "http://json-schema.org/draft-07/schema#"
	root.Description = "A raftzab scenario. Run raftzab check for full validation."
	// Each definition has one line. Full indentation would double the size of the file.
	var lines []string
	for _, name := range slices.Sorted(maps.Keys(b.definitions)) {
		lines = append(lines, fmt.Sprintf("\t\t%q: %s", name, b.definitions[name].encode()))
	}
	members := root.encode()
	members = members[1 : len(members)-1] // without the braces
	return editor.Seal(fmt.Appendf(nil, "{\n\t%s,\n\t\"definitions\": {\n%s\n\t}\n}\n", members, strings.Join(lines, ",\n")))
}

func (s *shape) encode() []byte {
	text, err := json.Marshal(s)
	if err != nil {
		panic(err) // a shape has only texts and finite numbers
	}
	return text
}

// A schemaBuilder collects the shapes that a schema uses in several places.
type schemaBuilder struct{ definitions map[string]*shape }

// define stores a shape under a name, and returns a reference to the shape.
func (b *schemaBuilder) define(name string, s *shape) *shape {
	b.definitions[name] = s
	return referenceTo(name)
}

func referenceTo(name string) *shape { return &shape{Ref: "#/definitions/" + name} }

// closedTable returns the shape of a table that rejects unknown keys.
func closedTable() *shape {
	return &shape{Type: "object", Others: false, Properties: map[string]*shape{}, Patterns: map[string]*shape{}}
}

// section returns the shape of a section. The argument name is its path without list indexes. No setting of a cell
// is required, because a case or a sweep can supply it.
func (b *schemaBuilder) section(t reflect.Type, name string) *shape {
	s := closedTable()
	for _, f := range fieldsOf(t) {
		s.Properties[f.name] = b.key(f, join(name, f.name))
		if f.required && isFileLevel(t) {
			s.Required = append(s.Required, f.name)
		}
	}
	return s
}

// key returns a reference to the shape of a key, with its description, default and example.
func (b *schemaBuilder) key(f field, name string) *shape {
	if b.definitions[name] != nil { // cases, runs and sweeps repeat each setting
		return referenceTo(name)
	}
	s := b.value(f, f.typ, name)
	s.Description = describeKey(f)
	if s.Items != nil && isList(f.typ) {
		s.Items.Description = s.Description
	}
	if f.defaultText != "" && !defaultAtEnd.MatchString(f.doc) {
		s.Default = valueOf(exampleOf(field{name: f.name, typ: f.typ, defaultText: f.defaultText}), f.name)
	}
	if example := valueOf(f.name+" = "+f.example, f.name); example != nil {
		s.Examples = []any{example}
	}
	return b.define(name, s)
}

// valueOf returns the value of a key in a line of TOML, or nil if the line is invalid.
func valueOf(line, key string) any {
	tree, _, _ := tomltree.Parse(line)
	return tree[key]
}

// value returns the shape of a value of type t, which is the key f or an element of f.
func (b *schemaBuilder) value(f field, t reflect.Type, name string) *shape {
	switch {
	case t == nodeType:
		return b.tableOfSettings(name)
	case t.Kind() == reflect.Pointer:
		return b.value(f, t.Elem(), name)
	case t == reflect.TypeFor[fault.Kind]():
		return &shape{Type: "string", Enum: validValues(t)}
	case t == reflect.TypeFor[fault.Target](): // the first alternative only lets editors offer the names
		return &shape{AnyOf: []*shape{{Enum: validValues(t)}, {Type: []string{"string", "array"}, Items: serverShape()}, serverShape()}}
	case t == reflect.TypeFor[protocols.NodeID]():
		return serverShape()
	case isText(t):
		return &shape{Type: "string"}
	case isSection(t):
		return b.section(t, name)
	case t.Kind() == reflect.Map:
		return &shape{Type: "object", Others: scalarShape(field{}, t.Elem())}
	case t.Kind() == reflect.Slice:
		s := &shape{Type: "array", Items: b.value(f, t.Elem(), name)}
		if t.Elem() == reflect.TypeFor[protocols.NodeID]() {
			return &shape{AnyOf: []*shape{s, serverShape()}}
		} else if acceptsOneName(f, t, name) {
			s.Type = []string{"array", "string"}
		} else if acceptsOneNumber(t) {
			s.Type = []string{"array", fmt.Sprint(s.Items.Type)}
		}
		return s
	}
	return scalarShape(f, t)
}

// serverShape returns the shape of a server's number or a region's name.
func serverShape() *shape { return &shape{Type: []string{"integer", "string"}, Minimum: new(int64(1))} }

// acceptsOneName asks the decoder whether a list of type t can be written as one name without brackets.
func acceptsOneName(f field, t reflect.Type, section string) bool {
	name := "name"
	if f.oneof != nil {
		name = f.oneof[0]
	}
	d := &decoder{r: &report{}, partial: true, regions: []string{name}}
	d.decodeValue(&node{Value: name}, reflect.New(t).Elem(), f, section, section)
	return len(d.invalid) == 0
}

// scalarShape returns the shape of a value that decodeScalar reads.
func scalarShape(f field, t reflect.Type) *shape {
	switch t.Kind() {
	case reflect.String:
		return &shape{Type: "string", Enum: slices.Concat(f.oneof, f.unlisted)}
	case reflect.Interface:
		return &shape{AnyOf: []*shape{{Type: "string", Enum: f.oneof}, {Type: "integer", Minimum: new(int64(0))}}}
	case reflect.Bool:
		return &shape{Type: "boolean"}
	case reflect.Float64:
		if f.unit == "probability" {
			return &shape{Type: "number", Minimum: new(int64(0)), Maximum: new(int64(1))}
		}
		return &shape{Type: "number"}
	case reflect.Int, reflect.Uint16, reflect.Uint64:
		minimum, _ := strconv.ParseInt(f.minimum, 10, 64) // without the tag, the minimum is 0
		s := &shape{Type: "integer", Minimum: &minimum}
		if maximum, err := strconv.ParseInt(f.maximum, 10, 64); err == nil {
			s.Maximum = &maximum
		}
		return s
	}
	return &shape{}
}

// manualLink matches a link to a page of the manual. Its groups are the link's text and the page's file.
var manualLink = regexp.MustCompile(`\[([^\[\]]+)\]\(([\w./-]+\.md)[^)]*\)`)

// describeKey returns the text that an editor shows for a key. A link becomes the command that prints its page.
func describeKey(f field) string {
	return manualLink.ReplaceAllStringFunc(f.doc, func(link string) string {
		parts := manualLink.FindStringSubmatch(link)
		if page, ok := manual.Find(path.Join("reference", parts[2])); ok {
			return parts[1] + " (raftzab manual " + page.Name + ")"
		}
		return parts[1]
	})
}
