// Package tomltree reads a scenario as a tree of TOML values, without knowing its keys. Parse returns plain maps. Read
// returns nodes that keep the order and the line of each value, so that a Problem can say where it is.
package tomltree

import (
	"fmt"
	"reflect"
	"strconv"
	"strings"

	"github.com/BurntSushi/toml"
)

// Parse decodes text with the TOML library. It turns a panic of the library into an error.
func Parse(text string) (tree map[string]any, keys []toml.Key, err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("parser error: %v", p)
		}
	}()
	meta, err := toml.Decode(text, &tree)
	return tree, meta.Keys(), err
}

// ParseValue returns the value in --set key=value. A text that is not valid TOML is taken as a string.
func ParseValue(text string) any {
	tree, _, err := Parse("value = " + text)
	if err != nil || strings.Contains(text, "\n") {
		return strings.TrimSpace(text)
	}
	return tree["value"]
}

// WithSets returns a scenario with the flags --set written into it. Code that reads a key from a scenario's text must use
// this text, or it would ignore the flags. The result has no comments and another order of keys, and a setting from a
// flag no longer overrides the cases, so it is not for expanding cells.
func WithSets(text string, sets []string) string {
	if len(sets) == 0 {
		return text
	}
	tree, _, err := Parse(text)
	if err != nil {
		return text // its reader reports the error
	}
	for _, set := range sets {
		key, value, _ := strings.Cut(set, "=")
		assign(tree, key, ParseValue(value))
	}
	effective, err := toml.Marshal(tree)
	if err != nil {
		return text
	}
	return string(effective)
}

// assign stores a value under a key such as figure[0].y. It does nothing if the section is beyond the end of its list.
func assign(table map[string]any, key string, value any) {
	section, rest, isNested := strings.Cut(key, ".")
	name, index, isIndexed := strings.Cut(section, "[")
	name = strings.TrimSpace(name)
	if !isNested {
		table[name] = value
		return
	}
	if table[name] == nil && !isIndexed {
		table[name] = map[string]any{}
	}
	sections := Elements(table[name])
	i, _ := strconv.Atoi(strings.TrimSuffix(index, "]")) // 0 without an index
	if i < 0 || i >= len(sections) {
		return
	}
	if inner, isTable := sections[i].(map[string]any); isTable {
		assign(inner, rest, value)
	}
}

// Elements returns the elements of a parsed list. Any other value stands for a list of one.
func Elements(value any) (all []any) {
	list := reflect.ValueOf(value)
	if list.Kind() != reflect.Slice {
		return []any{value}
	}
	for _, x := range list.Seq2() {
		all = append(all, x.Interface())
	}
	return all
}
