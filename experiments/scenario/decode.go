package scenario

import (
	"cmp"
	"encoding"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"raftzab/internal/fault"
	"raftzab/internal/random"
	"raftzab/internal/settings"
	"raftzab/internal/text/tomltree"
	"raftzab/protocols"
)

// A decoder decodes nodes into the types of the schema. It reports every invalid value with its line.
type decoder struct {
	r *report

	// partial is true if the input is only a part of a cell, which cases and sweeps can extend. Required
	// settings may then be missing, and defaults are not applied.
	partial bool
	invalid []string // paths that failed to decode

	source  *source  // scenario whose folder has the files with measurements; if nil, no file is read
	regions []string // region of each server
	inputs  []Input  // files that were read
}

// maxDuration is the longest duration that a scenario may specify. The limit ensures that a sum of a few
// durations fits into a protocols.Time.
const maxDuration = 24 * time.Hour

func (d *decoder) fail(n *node, path, format string, args ...any) {
	d.r.add(n.At, format, args...)
	d.invalid = append(d.invalid, path)
}

// isValid reports whether path and everything below it decoded without error.
func (d *decoder) isValid(path string) bool {
	for _, b := range d.invalid {
		if b == path || strings.HasPrefix(b, path) && strings.ContainsAny(b[len(path):][:1], ".[") {
			return false
		}
	}
	return true
}

// decodeSection decodes a table into a struct. The argument section equals the argument path, but has no list
// indexes.
func (d *decoder) decodeSection(n *node, v reflect.Value, section, path string) {
	t, ok := n.Value.(*table)
	if !ok {
		d.fail(n, path, "%s is not a section; use [%s] and its keys below it", n.Describe(), path)
		return
	}
	for _, name := range t.Names {
		if _, ok := lookup(v.Type(), name); !ok {
			d.fail(t.Nodes[name], join(path, name), "unknown key; %s", suggestKey(section, path, name))
		}
	}
	for _, f := range fieldsOf(v.Type()) {
		here, target := join(path, f.name), v.FieldByIndex(f.index)
		if f.index == nil { // a product's section is only checked here; node.merge applies it
			target = reflect.New(f.typ).Elem()
		}
		if child := t.Get(f.name); child != nil {
			d.decodeValue(child, target, f, join(section, f.name), here)
			continue
		}
		switch {
		case f.required && (isFileLevel(v.Type()) || !d.partial):
			d.fail(&node{At: n.At.WithKey(here)}, here, "is missing; use %s", exampleOf(f))
		case d.partial:
		case f.defaultText != "":
			if err := setDefault(f, target); err != nil {
				panic(fmt.Sprintf("scenario: default of %s: %v", here, err))
			}
		case isSection(f.typ):
			d.decodeSection(&node{At: n.At.WithKey(here), Value: tomltree.NewTable()}, target, join(section, f.name), here)
		}
	}
}

// decodeValue decodes the value of one key.
func (d *decoder) decodeValue(n *node, v reflect.Value, f field, section, path string) {
	switch {
	case v.Type() == nodeType:
		v.Set(reflect.ValueOf(n))
	case v.Kind() == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		d.decodeValue(n, v.Elem(), f, section, path)
	case (v.Type() == reflect.TypeFor[fault.Target]() || v.Type() == reflect.TypeFor[[]protocols.NodeID]()) && d.decodeServers(n, v):
	case isText(v.Type()):
		d.decodeText(n, v, f, path)
	case v.Kind() == reflect.Struct:
		d.decodeSection(n, v, section, path)
	case v.Kind() == reflect.Slice:
		list, ok := n.Value.([]*node)
		if _, isText := n.Value.(string); isText && section == "figure.by" || acceptsOneNumber(v.Type()) && isNumber(n) {
			list, ok = []*node{n}, true
		}
		if !ok && isList(v.Type()) {
			d.fail(n, path, "%s is not a list of sections; use [[%s]] and its keys below it", n.Describe(), path)
			return
		}
		if _, isTable := n.Value.(*table); isTable && section == "figure.names" {
			d.fail(n, path, "lists server names; to relabel series, use rename instead of names")
			return
		}
		if f.name == "groups" && n.Value == "all" {
			d.fail(n, path, `"all" is a sweep; use "fault[0].groups" = "all" in [sweep], with this fault's index`)
			return
		}
		if strings.HasPrefix(section, "link.") && n.Value == "all" {
			d.fail(n, path, `[[link]] needs a list of servers; [network] sets all links, and a fault of kind "link" changes them`)
			return
		}
		if !ok {
			d.fail(n, path, "%s is not a list; %s", n.Describe(), suggestFix(n, v, f))
			return
		}
		v.Set(reflect.MakeSlice(v.Type(), len(list), len(list)))
		for i, c := range list {
			d.decodeValue(c, v.Index(i), f, section, element(path, i))
		}
	case v.Kind() == reflect.Map:
		d.decodeMap(n, v, f, path)
	case v.Kind() == reflect.Interface:
		d.decodeNumberOrName(n, v, f, path)
	default:
		d.decodeScalar(n, v, f, path)
	}
}

// decodeNumberOrName decodes a whole number from 0, or one of the names of f.
func (d *decoder) decodeNumberOrName(n *node, v reflect.Value, f field, path string) {
	i, isWhole := n.Value.(int64)
	name, _ := n.Value.(string)
	if isWhole && i >= 0 || slices.Contains(f.oneof, name) {
		v.Set(reflect.ValueOf(n.Value))
		return
	}
	d.fail(n, path, `%s is not a valid value; use "%s", or a whole number from 0 without quotes`, n.Describe(),
		strings.Join(f.oneof, `" or "`))
}

// decodeMap decodes a table of texts whose names the user chooses.
func (d *decoder) decodeMap(n *node, v reflect.Value, f field, path string) {
	t, ok := n.Value.(*table)
	if !ok {
		d.fail(n, path, "%s is not a table; try %s", n.Describe(), exampleOf(f))
		return
	}
	v.Set(reflect.MakeMap(v.Type()))
	for _, name := range t.Names {
		if inner, dotted := t.Nodes[name].Value.(*table); dotted && len(inner.Names) > 0 {
			d.fail(t.Nodes[name], path, "is a table, not a string; a name with a dot needs quotes, as in %q", name+"."+inner.Names[0])
			continue
		}
		text := reflect.New(v.Type().Elem()).Elem()
		d.decodeScalar(t.Nodes[name], text, field{name: strconv.Quote(name), typ: text.Type(),
			example: f.example[strings.Index(f.example, `"`) : len(f.example)-2]}, path)
		v.SetMapIndex(reflect.ValueOf(name), text)
	}
}

// decodeText decodes a quoted value into a type that implements encoding.TextUnmarshaler.
func (d *decoder) decodeText(n *node, v reflect.Value, f field, path string) {
	s, ok := n.Value.(string)
	if !ok {
		if isNumber(n) && (v.Type() == reflect.TypeFor[settings.Duration]() || v.Type() == reflect.TypeFor[random.Distribution]()) {
			d.fail(n, path, "%s has no unit; use \"%ss\" or \"%sms\"", n.Text(), n.Text(), n.Text())
			return
		}
		if isNumber(n) && v.Type() == reflect.TypeFor[settings.Range]() {
			d.fail(n, path, "%v", new(settings.Range).UnmarshalText([]byte(n.Text())))
			return
		}
		d.fail(n, path, "%s has the wrong type; %s", n.Describe(), suggestFix(n, v, f))
		return
	}
	if v.Type() == reflect.TypeFor[random.Distribution]() {
		if x, is, err := d.decodeSamples(s, f, path); err != nil {
			d.r.record(&d.r.errors, n.At, tomltree.Truncate(err.Error(), 2000)) // the text can list many metrics
			d.invalid = append(d.invalid, path)
			return
		} else if is {
			v.Set(reflect.ValueOf(x))
			return
		}
	}
	spelling, err := unmarshal(s, v)
	if err != nil {
		text := cmp.Or(explainNegativeSkew(f.name, s), err.Error())
		switch v.Type() {
		case reflect.TypeFor[fault.Kind]():
			text = explainName("kind", s, validValues(v.Type()), err)
		case reflect.TypeFor[fault.Target]():
			text = explainName("target", s, validValues(v.Type()), err)
		}
		d.fail(n, path, "%s", text)
		return
	}
	n.Value = spelling
	low, high := durationBounds(v.Interface())
	if high > maxDuration {
		d.fail(n, path, "%q is longer than a day; use a shorter time", s)
	}
	if minimum, err := time.ParseDuration(f.minimum); err == nil && low < minimum {
		d.fail(n, path, "%q is below the minimum of %s; use a longer time", s, f.minimum)
	}
}

// durationBounds returns the shortest and the longest duration in x.
func durationBounds(x any) (low, high time.Duration) {
	switch x := x.(type) {
	case settings.Duration:
		return time.Duration(x), time.Duration(x)
	case settings.Range:
		return time.Duration(x.Min), time.Duration(x.Max)
	case random.Distribution:
		return time.Duration(x.Least()), time.Duration(max(x.A, x.B))
	}
	return 0, 0
}

// validValues lists the valid values of t, which is fault.Kind or fault.Target.
func validValues(t reflect.Type) (names []string) {
	if t == reflect.TypeFor[fault.Kind]() {
		for k := range fault.AllKinds {
			names = append(names, k.String())
		}
		return names
	}
	for who := fault.Leader; who <= fault.Observer; who++ {
		names = append(names, fault.Target{Who: who}.String())
	}
	return append(names, fault.Target{Who: fault.Fixed, Node: 1}.String())
}

// decodeScalar decodes a number, a boolean or a string.
func (d *decoder) decodeScalar(n *node, v reflect.Value, f field, path string) {
	switch v.Kind() {
	case reflect.String:
		s, ok := n.Value.(string)
		switch {
		case !ok:
			d.fail(n, path, "%s is not a string; %s", n.Describe(), suggestFix(n, v, f))
		case slices.Contains(f.oneof, s), slices.Contains(f.unlisted, s):
			v.SetString(s)
		case f.oneof != nil:
			advice := cmp.Or(suggestForeignValue(f.name, s), `use "`+strings.Join(f.oneof, `" or "`)+`"`)
			d.fail(n, path, "%q is not a valid value; %s", s, advice)
		case strings.TrimSpace(s) == "":
			d.fail(n, path, "is empty; use %s", exampleOf(f))
		default:
			v.SetString(s)
		}
	case reflect.Bool:
		b, ok := n.Value.(bool)
		if !ok && intendedValue(n, v.Type()) != "" {
			d.fail(n, path, "%s is text; %s", n.Describe(), suggestFix(n, v, f))
		} else if !ok {
			d.fail(n, path, "%s is neither true nor false; use true or false", n.Describe())
		}
		v.SetBool(b)
	case reflect.Float64:
		x, ok := n.Value.(float64)
		if i, whole := n.Value.(int64); whole {
			x, ok = float64(i), true
		}
		switch {
		case !ok || math.IsNaN(x):
			d.fail(n, path, "%s is %snot a number; %s", n.Describe(), textPrefix(n), suggestFix(n, v, f))
		case f.unit == "probability" && (x < 0 || x > 1):
			d.fail(n, path, "%s is not a probability; use a number from 0 to 1, for example 0.05", n.Text())
		default:
			v.SetFloat(x)
		}
	case reflect.Int, reflect.Uint16, reflect.Uint64:
		d.decodeInteger(n, v, f, path)
	default:
		panic(fmt.Sprintf("scenario: %s has type %v", path, v.Type()))
	}
}

// textPrefix returns "text, " if n is a string, and "" otherwise. Error messages use the prefix to point out
// that a number is in quotes.
func textPrefix(n *node) string {
	if _, ok := n.Value.(string); ok {
		return "text, "
	}
	return ""
}

func (d *decoder) decodeInteger(n *node, v reflect.Value, f field, path string) {
	i, ok := n.Value.(int64)
	if !ok {
		if x, decimal := n.Value.(float64); decimal && x == math.Trunc(x) && !math.IsInf(x, 0) {
			d.fail(n, path, "%s has a decimal point, but must be a whole number; %s", n.Describe(), suggestFix(n, v, f))
			return
		}
		d.fail(n, path, "%s is %snot a whole number; %s", n.Describe(), textPrefix(n), suggestFix(n, v, f))
		return
	}
	if v.Type() == reflect.TypeFor[protocols.NodeID]() {
		if i < 1 || i > math.MaxUint16 {
			d.fail(n, path, "%d is not a valid server ID; IDs start at 1", i)
			return
		}
		v.SetUint(uint64(i))
		return
	}
	if minimum, err := strconv.ParseInt(f.minimum, 10, 64); err == nil && i < minimum || i < 0 {
		d.fail(n, path, "%d is too small; use %d or more", i, max(minimum, 0))
		return
	}
	if maximum, err := strconv.ParseInt(f.maximum, 10, 64); err == nil && i > maximum {
		d.fail(n, path, "%d is too large; use at most %d", i, maximum)
		return
	}
	if v.Kind() == reflect.Int {
		v.SetInt(i)
	} else {
		v.SetUint(uint64(i))
	}
}

// setDefault sets v to the default value of f.
func setDefault(f field, v reflect.Value) error {
	switch {
	case isText(v.Type()):
		return v.Addr().Interface().(encoding.TextUnmarshaler).UnmarshalText([]byte(f.defaultText))
	case v.Kind() == reflect.String:
		v.SetString(f.defaultText)
	case v.Kind() == reflect.Bool:
		v.SetBool(f.defaultText == "true")
	case v.Kind() == reflect.Int:
		i, err := strconv.Atoi(f.defaultText)
		v.SetInt(int64(i))
		return err
	default:
		return fmt.Errorf("no defaults for %v", v.Type())
	}
	return nil
}

// exampleOf returns an example of a key with a value, in TOML.
func exampleOf(f field) string {
	t := f.typ
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	value := cmp.Or(f.example, f.defaultText)
	switch {
	case value != "" && (f.example != "" || t.Kind() == reflect.Int || t.Kind() == reflect.Uint64 || t.Kind() == reflect.Bool):
	case value != "":
		value = strconv.Quote(value)
	case f.oneof != nil:
		value = strconv.Quote(f.oneof[0])
	case t == reflect.TypeFor[settings.Duration]():
		value = `"150ms"`
	case t == reflect.TypeFor[random.Distribution]():
		value = `"uniform(4ms, 6ms)"`
	case t == reflect.TypeFor[fault.Kind]():
		value = `"crash"`
	case t == reflect.TypeFor[fault.Target]():
		value = `"leader"`
	case f.unit == "probability":
		value = "0.05"
	case t.Kind() == reflect.Bool:
		value = "true"
	case t.Kind() == reflect.Slice:
		value = "[1]"
	default:
		value = "1"
	}
	return f.name + " = " + value
}
