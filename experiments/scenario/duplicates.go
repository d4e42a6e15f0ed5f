package scenario

import (
	"reflect"
	"strings"

	"raftzab/internal/text/tomltree"
)

// One key has many spellings: with or without quotes, with blanks, or with an index such as fault[00]. So has
// one value: "1s" and "1000ms". This file finds keys and values that a scenario has twice.

// canonicalKey returns the usual spelling of a key. It returns an invalid key unchanged.
func canonicalKey(path string) string {
	steps, err := tomltree.ParsePath(path)
	if err != nil {
		return path
	}
	parts := make([]string, len(steps))
	for i, st := range steps {
		parts[i] = st.String()
	}
	return strings.Join(parts, ".")
}

// isSameKey reports whether two paths name the same key.
func isSameKey(a, b string) bool { return canonicalKey(a) == canonicalKey(b) }

// assignmentsOf returns the assignments of a table. If the table has a key twice, the function reports the
// second assignment and omits it.
func (f *source) assignmentsOf(t *table) (out []assignment) {
	seen := map[string]origin{}
	for _, a := range tomltree.Flatten(t, "") {
		key := canonicalKey(a.Path)
		if first, ok := seen[key]; ok {
			f.r.add(a.Value.At, "%s is set twice, also in line %d; remove one", key, first.Line)
			continue
		}
		seen[key] = a.Value.At
		out = append(out, a)
	}
	return out
}

// decodedValue returns a valid value of a key in a form that is independent of its spelling. It returns the
// text of a value that names regions, because a case can change the regions.
func (f *source) decodedValue(path string, n *node) any {
	steps, _ := tomltree.ParsePath(path)
	key, _ := fieldAt(settingsType, steps)
	d, v := &decoder{r: &report{}, partial: true, source: f}, reflect.New(key.typ).Elem()
	d.decodeValue(n, v, key, key.name, key.name)
	if len(d.invalid) > 0 {
		return n.Text()
	}
	return v.Interface()
}
