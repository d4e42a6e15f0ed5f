package settings

import (
	"cmp"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
	"unicode"
)

// Values returns the settings of a cell in a manifest, by the keys of a scenario file. It omits a zero only where that means
// "not set". It reads the JSON itself, so it also has the parameters of registered systems, and the keys of later versions.
func Values(text json.RawMessage) map[string]any {
	var tree any
	json.Unmarshal(text, &tree) // a cell without settings has no keys
	flat := map[string]any{}
	flatten(flat, "", tree, reflect.StructField{Type: reflect.TypeFor[Settings]()})
	return flat
}

// ByKey returns the non-zero Values as texts.
func ByKey(text json.RawMessage) map[string]string {
	texts := map[string]string{}
	for key, v := range Values(text) {
		if text := fmt.Sprint(v); !IsZero(text) {
			texts[key] = text
		}
	}
	return texts
}

// IsZero reports whether the text of a stored value is that of its type's zero.
func IsZero(text string) bool {
	return slices.Contains([]string{"", "0", "false", "constant(0s)", "0s", "0s-0s"}, text)
}

// flatten adds the JSON value v of a field. The field's type is nil if it is unknown.
func flatten(flat map[string]any, path string, v any, field reflect.StructField) {
	switch v := v.(type) {
	case map[string]any:
		for name, x := range v {
			if f := fieldOf(field.Type, name); keyOf(f) != "-" {
				flatten(flat, join(path, keyOf(f)), x, f)
			}
		}
	case []any:
		if len(v) > 0 {
			if _, section := v[0].(map[string]any); !section {
				flat[path] = v
				return
			}
		}
		for i, x := range v {
			flatten(flat, fmt.Sprintf("%s[%d]", path, i), x, field)
		}
	case nil:
	default:
		if !IsZero(fmt.Sprint(v)) || v != "" && canBeZero(field) {
			flat[path] = v
		}
	}
}

// canBeZero reports whether zero is a value of a field, as opposed to the absence of one.
func canBeZero(f reflect.StructField) bool {
	return f.Type == nil || f.Type.Kind() == reflect.Pointer || f.Tag.Get("default")+f.Tag.Get("required")+f.Tag.Get("unit") != ""
}

// DefaultOf returns the tag "default" of a key outside of lists, or "".
func DefaultOf(key string) string { return defaults()[key] }

var defaults = sync.OnceValue(func() map[string]string {
	all, t := map[string]string{}, reflect.TypeFor[Settings]()
	for f := range t.Fields() {
		all[keyOf(f)] = f.Tag.Get("default")
	}
	for _, k := range Keys {
		all[k.Name] = t.FieldByIndex(k.index).Tag.Get("default")
	}
	return all
})

// fieldOf returns a field of a section, or of the sections in a list. An unknown field has only its name.
func fieldOf(t reflect.Type, name string) reflect.StructField {
	if t != nil && (t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice) {
		t = t.Elem()
	}
	if t != nil && t.Kind() == reflect.Struct {
		if f, ok := t.FieldByName(name); ok {
			return f
		}
	}
	return reflect.StructField{Name: name}
}

// FieldOf returns the field that a key such as "fault[0].at" sets. The type of an optional field is that of its value.
func FieldOf(key string) (field reflect.StructField, ok bool) {
	field.Type = reflect.TypeFor[Settings]()
	for part := range strings.SplitSeq(key, ".") {
		name, _, isElement := strings.Cut(part, "[")
		if field.Type.Kind() != reflect.Struct {
			return reflect.StructField{}, false
		}
		field, ok = fieldsOf(field.Type)[name]
		if !ok {
			return reflect.StructField{}, false
		}
		if kind := field.Type.Kind(); kind == reflect.Pointer || kind == reflect.Slice && isElement {
			field.Type = field.Type.Elem()
		}
	}
	return field, true
}

// fieldsByType has the results of fieldsOf. A heading looks up each key, and the tags are long.
var fieldsByType sync.Map

// fieldsOf returns the fields of a section by their keys.
func fieldsOf(section reflect.Type) map[string]reflect.StructField {
	if fields, ok := fieldsByType.Load(section); ok {
		return fields.(map[string]reflect.StructField)
	}
	fields := map[string]reflect.StructField{}
	for _, f := range slices.Backward(reflect.VisibleFields(section)) {
		fields[f.Tag.Get("toml")] = f
	}
	delete(fields, "")
	fieldsByType.Store(section, fields)
	return fields
}

// keyOf returns the key of a field. The tag toml would let scenarios set the field, so the other fields have the tag key.
// Without a tag, a name such as MaxDelay becomes max_delay.
func keyOf(f reflect.StructField) string {
	if key := cmp.Or(f.Tag.Get("toml"), f.Tag.Get("key")); key != "" {
		return key
	}
	isLower := func(i int) bool { return i < len(f.Name) && unicode.IsLower(rune(f.Name[i])) }
	var b strings.Builder
	for i, r := range f.Name {
		beginsWord := i > 0 && unicode.IsUpper(r) && (isLower(i-1) || isLower(i+1))
		if beginsWord {
			b.WriteByte('_')
		}
		b.WriteRune(unicode.ToLower(r))
	}
	return b.String()
}

func join(path, key string) string { return strings.TrimPrefix(path+"."+key, ".") }

// A Key is a key of a scenario, with the tags that say where it applies.
type Key struct {
	Name    string // such as "raft.window"
	Section string

	Only string // the systems that support it, with commas; "" if all that read its section do
	Else string // why the other systems do not; optional

	index []int // of its field in Settings
}

// Keys lists the keys of all sections that a scenario has only once, such as [raft].
var Keys = func() (all []Key) {
	for section := range reflect.TypeFor[Settings]().Fields() {
		if section.Type.Kind() != reflect.Struct {
			continue
		}
		for f := range section.Type.Fields() {
			all = append(all, Key{Name: join(keyOf(section), keyOf(f)), Section: keyOf(section),
				Only: f.Tag.Get("only"), Else: f.Tag.Get("else"), index: slices.Concat(section.Index, f.Index)})
		}
	}
	return all
}()

// IsSetIn reports whether the key has another value than zero.
func (k *Key) IsSetIn(s *Settings) bool {
	return !reflect.ValueOf(s).Elem().FieldByIndex(k.index).IsZero()
}

// WhyNotIn returns why a built-in system does not support the key, or "".
func (k *Key) WhyNotIn(system string) string {
	systems := strings.Split(k.Only, ",")
	if k.Only == "" || slices.Contains(systems, system) {
		return ""
	}
	return cmp.Or(k.Else, "this key is only for "+strings.Join(systems, " and "))
}
