package scenario

import (
	"reflect"
	"regexp"
	"strings"
)

// This file has the JSON Schema of the tables that name settings by their paths: [[case]], [sweep], [quick] and the
// tables of a [[run]]. A path has two spellings. With quotes it is one key, and without them TOML makes nested tables.

const (
	// otherIndex matches the list indexes other than [0], as parsePath reads them.
	otherIndex = `\[([1-9]|[-+0-9][0-9]+)\]`

	// pathWithBlanks matches a path with a blank next to a name. Because parsePath ignores such blanks, the
	// schema accepts the path.
	pathWithBlanks = `(^|\.)\s|\s($|[.\[])`
)

// A valueShape returns the shape that the value of a setting has in one kind of table.
type valueShape func(f field, name string) *shape

// tableOfSettings returns the shape of a key that the decoder keeps as a node.
func (b *schemaBuilder) tableOfSettings(name string) *shape {
	switch name {
	case "case":
		return &shape{Type: "array", Items: b.caseSection()}
	case "run.set":
		return b.assignments()
	case "sweep":
		return pathTable(settingsType, "", b.sweptValues)
	case "run.sweep", "run.quick_sweep", "plan.sweep":
		return pathTable(settingsType, "", b.selectedValues)
	case "quick":
		s := pathTable(settingsType, "", b.selectedValues)
		s.Properties["cases"] = &shape{Type: "array", Description: "names of the cases that the quick tier runs; default: all"}
		s.Properties["systems"] = &shape{Type: "array", Description: "names of the systems that the quick tier runs; default: all"}
		return s
	}
	return &shape{}
}

// assignments returns the shape of the settings of a case or a run.
func (b *schemaBuilder) assignments() *shape {
	s := pathTable(settingsType, "", b.key)
	for _, name := range replaceableLists {
		list, _ := lookup(settingsType, name)
		s.Properties[name] = b.key(list, name)
	}
	return s
}

func (b *schemaBuilder) caseSection() *shape {
	s := b.assignments()
	s.Required = []string{"name"}
	s.Properties["name"] = &shape{Type: "string", Description: "name of the case; letters, digits and hyphens"}
	s.Properties["label"] = &shape{Type: "string", Description: "label of the case in figures; default: its name"}
	return s
}

// sweptValues returns the shape of a setting in [sweep].
func (b *schemaBuilder) sweptValues(f field, name string) *shape {
	other := closedTable()
	other.Properties["from"], other.Properties["to"] = b.key(f, name), b.key(f, name)
	other.Required = []string{"from", "to"}
	if name == "fault.groups" {
		other = &shape{Enum: []string{"all"}}
	}
	s := &shape{AnyOf: []*shape{{Type: "array", Items: b.key(f, name)}, other}}
	s.Description = describeKey(f)
	return b.define("swept."+name, s)
}

// selectedValues returns the shape of a selection of swept values. They can have any type, because selectValues
// compares only their texts.
func (b *schemaBuilder) selectedValues(field, string) *shape { return &shape{Type: "array"} }

// pathTable returns the shape of a table that can have all paths below a section.
func pathTable(t reflect.Type, section string, value valueShape) *shape {
	s := closedTable()
	s.Patterns[pathWithBlanks] = &shape{}
	addPaths(s, "", t, section, value)
	return s
}

// addPaths adds the paths below a section to a table. The argument prefix is the path from the table to that section.
func addPaths(table *shape, prefix string, t reflect.Type, section string, value valueShape) {
	for _, f := range fieldsOf(t) {
		path := join(prefix, f.name)
		name := join(section, f.name)
		inner := f.typ
		if isList(f.typ) {
			path = element(path, 0)
			inner = f.typ.Elem()
		}
		if !isSection(inner) {
			addPath(table, path, value(f, name))
			continue
		}
		addPath(table, path, pathTable(inner, name, value))
		addPaths(table, path, inner, name, value)
	}
}

// addPath adds one path to a table. Editors offer a path with the index 0, and a pattern covers the other indexes.
func addPath(table *shape, path string, s *shape) {
	table.Properties[path] = s
	if strings.Contains(path, "[0]") {
		table.Patterns["^"+strings.ReplaceAll(regexp.QuoteMeta(path), `\[0\]`, otherIndex)+"$"] = s
	}
}
