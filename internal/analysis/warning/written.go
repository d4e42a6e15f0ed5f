package warning

import (
	"slices"
	"strings"
	"sync"

	"raftzab/internal/scenario/outline"
	"raftzab/results"
)

// The settings of a cell do not show whether a value is a default or a choice. Only the scenario's text and flags do.

// A writing is a scenario as its user wrote it.
type writing struct {
	tree         map[string]any
	flags        []string
	hasOneSystem bool
}

// writingOf parses the text only when a warning asks for it, because most results have no warning that does.
func writingOf(m *results.Manifest) func() writing {
	return sync.OnceValue(func() writing {
		tree, _, err := outline.Parse(m.Text) // in a damaged text nothing counts as written, so all warnings stay
		return writing{tree, m.Flags, err == nil && outline.HasOneSystem(m.Text)}
	})
}

// wrote reports whether the user has given the cell a value for a key. The section of a product counts for that of its protocol.
func (c *cell) wrote(key string) bool {
	if c.written == nil {
		c.written = c.writing().keysOf(c.Cell)
	}
	section, name, _ := strings.Cut(key, ".")
	return c.written[key] != nil || section == c.Protocol() && c.written[c.System+"."+name] != nil
}

// hasEqualConditions reports whether the cell was expanded with conditions = "equal".
func (c *cell) hasEqualConditions() bool {
	isSwept := slices.Contains(c.Swept, results.Setting{Key: "conditions", Value: "equal"})
	return isSwept || c.wrote("conditions") && c.written["conditions"] == "equal"
}

// ifWritten returns a function for the field needless.
func ifWritten(key string) func(c, peer *cell, column string) bool {
	return func(c, peer *cell, _ string) bool { return c.wrote(key) || peer.wrote(key) }
}

func (w writing) keysOf(c *results.Cell) map[string]any {
	keys := map[string]any{}
	addKeys(keys, "", w.tree)
	for _, section := range sectionsIn(w.tree["case"]) {
		if section["name"] == c.Case {
			addKeys(keys, "", section)
		}
	}
	for _, section := range sectionsIn(w.tree["run"]) {
		has := func(key, name string) bool {
			list, isList := section[key].([]any)
			return !isList || slices.Contains(list, any(name))
		}
		if section["mode"] == c.Mode && has("systems", c.System) && has("cases", c.Case) {
			addKeys(keys, "", section["set"])
		}
	}
	addKeys(keys, "", w.tree["sweep"])
	for _, flag := range w.flags {
		if assignment, ok := strings.CutPrefix(flag, "--set "); ok {
			key, value, _ := strings.Cut(assignment, "=")
			keys[strings.TrimSpace(key)] = strings.Trim(value, ` "'`)
		}
	}
	return keys
}

// addKeys adds all values of a table under their dotted names.
func addKeys(keys map[string]any, prefix string, value any) {
	table, _ := value.(map[string]any)
	for name, inner := range table {
		keys[prefix+name] = inner
		addKeys(keys, prefix+name+".", inner)
	}
}

// sectionsIn returns the tables of a list. TOML decodes [[run]] and run = [...] into different types.
func sectionsIn(value any) []map[string]any {
	sections, _ := value.([]map[string]any)
	inline, _ := value.([]any)
	for _, element := range inline {
		if section, ok := element.(map[string]any); ok {
			sections = append(sections, section)
		}
	}
	return sections
}
