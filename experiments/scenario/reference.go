package scenario

import (
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"raftzab/internal/fault"
	"raftzab/internal/random"
	"raftzab/internal/settings"
	"raftzab/protocols"
)

// Reference returns a description of all scenario keys in Markdown. It is generated from the schema.
func Reference() string {
	var b strings.Builder
	writeSection(&b, documentType, "At the top, above the first section", "")
	return b.String()
}

// writeSection writes a table of the keys of t, and then a table for each section in t.
func writeSection(b *strings.Builder, t reflect.Type, title, doc string) {
	writeHeading(b, title, doc)
	var inner []field
	head := "| key | value | default | meaning |\n|---|---|---|---|\n"
	for _, f := range fieldsOf(t) {
		if isSection(f.typ) || isList(f.typ) || f.typ == nodeType && t == documentType {
			inner = append(inner, f)
			continue
		}
		if t == figureType && len(f.index) > 1 { // [style] lists this key
			continue
		}
		meaning, defaultText := splitDoc(f)
		fmt.Fprintf(b, "%s| `%s` | %s | %s | %s |\n", head, f.name, valueType(f), defaultText, meaning)
		head = ""
	}
	b.WriteString("\n")
	for i, f := range inner {
		switch {
		case f.typ == nodeType && f.name == "case":
			writeHeading(b, "`[[case]]`", f.doc)
		case f.typ == nodeType:
			writeHeading(b, "`["+f.name+"]`", f.doc)
		case isList(f.typ) && t == programType:
			writeSection(b, f.typ.Elem(), "`[[system."+f.name+"]]`", f.doc)
		case isList(f.typ):
			writeSection(b, f.typ.Elem(), "`[["+f.name+"]]`", f.doc)
		case slices.ContainsFunc(inner[:i], func(earlier field) bool { return earlier.typ == f.typ }): // its keys are listed there
			writeHeading(b, "`["+f.name+"]`", f.doc)
		default:
			writeSection(b, f.typ, "`["+f.name+"]`", f.doc)
		}
	}
}

func writeHeading(b *strings.Builder, title, doc string) {
	fmt.Fprintf(b, "## %s\n\n", title)
	if doc != "" {
		fmt.Fprintf(b, "%s.\n\n", strings.ToUpper(doc[:1])+strings.TrimSuffix(doc[1:], "."))
	}
}

// valueType describes the values that a key accepts.
func valueType(f field) string {
	t := f.typ
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	switch t {
	case nodeType.Elem():
		return "table"
	case reflect.TypeFor[settings.Duration]():
		return "duration"
	case reflect.TypeFor[settings.Range]():
		return "duration range"
	case reflect.TypeFor[random.Distribution]():
		return "distribution"
	case reflect.TypeFor[fault.Kind]():
		return strings.Join(validValues(t), ", ")
	case reflect.TypeFor[fault.Target]():
		return "target"
	case reflect.TypeFor[[]protocols.NodeID]():
		return "list of servers"
	case reflect.TypeFor[[][]protocols.NodeID]():
		return "list of lists of servers"
	case reflect.TypeFor[[]string]():
		return "list of names"
	case reflect.TypeFor[[]float64]():
		return "two numbers"
	case reflect.TypeFor[map[string]string]():
		return "table of strings"
	}
	switch {
	case acceptsOneNumber(t) && t.Elem().Kind() == reflect.Int:
		return "integer, or a list"
	case acceptsOneNumber(t):
		return "number, or a list"
	case t.Kind() == reflect.Interface:
		return "integer from 0, " + quotedList(f.oneof)
	case f.oneof != nil:
		return quotedList(f.oneof)
	case f.unit == "probability":
		return "number, 0-1"
	case t.Kind() == reflect.Float64:
		return "number"
	case t.Kind() == reflect.Bool:
		return "boolean"
	case t.Kind() == reflect.String:
		return "text"
	case f.maximum != "":
		return "integer, " + f.minimum + "-" + f.maximum
	case f.minimum != "":
		return "integer from " + f.minimum
	}
	return "integer from 0"
}

func quotedList(values []string) string { return "`\"" + strings.Join(values, "\"`, `\"") + "\"`" }

// defaultAtEnd matches the end of a doc tag that describes the default in words.
var defaultAtEnd = regexp.MustCompile(`[;.] [dD]efault: (.*?)\.?$`)

// splitDoc returns the meaning of a key and its default.
func splitDoc(f field) (meaning, defaultText string) {
	if at := defaultAtEnd.FindStringSubmatchIndex(f.doc); at != nil {
		meaning, defaultText = f.doc[:at[0]], f.doc[at[2]:at[3]]
		if strings.Contains(meaning, ". ") {
			meaning += "."
		}
		return meaning, defaultText
	}
	return f.doc, defaultOf(f)
}

func defaultOf(f field) string {
	switch {
	case f.required:
		return "required"
	case f.defaultText != "":
		return "`" + strings.TrimPrefix(exampleOf(field{name: f.name, typ: f.typ, defaultText: f.defaultText}), f.name+" = ") + "`"
	case f.typ.Kind() == reflect.Float64:
		return "`0`"
	case f.typ.Kind() == reflect.Bool:
		return "`false`"
	}
	return ""
}
