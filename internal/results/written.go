package results

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"raftzab/internal/text/tomltree"
)

// Sets returns the arguments of the flags --set that a manifest records.
func (m *Manifest) Sets() (sets []string) {
	for _, flag := range m.Flags {
		if set, isSet := strings.CutPrefix(flag, "--set "); isSet {
			sets = append(sets, set)
		}
	}
	return sets
}

// Effective returns the stored scenario with its flags --set written into it; see tomltree.WithSets.
func (m *Manifest) Effective() string { return tomltree.WithSets(m.Text, m.Sets()) }

// A Writing is a scenario as its user wrote it. Unlike the settings of a cell, it tells a choice from a default.
type Writing struct {
	tree map[string]any
	sets []string
}

// Writing parses the scenario of a manifest. Nothing in a damaged text counts as written.
func (m *Manifest) Writing() Writing {
	tree, _, _ := tomltree.Parse(m.Effective())
	return Writing{tree, m.Sets()}
}

// Keys holds written values by their dotted names. The keys of a cell's [[run]] start with "run.".
type Keys map[string]any

// KeysOf returns the keys that the user wrote for a cell. The section of a product counts for that of its protocol.
func (w Writing) KeysOf(c *Cell) Keys {
	keys := Keys{}
	addKeys(keys, "", w.tree)
	for _, section := range w.Sections("case") {
		if section["name"] == c.Case {
			addKeys(keys, "", section)
		}
	}
	for _, section := range w.runsOf(c) {
		addKeys(keys, "", section["set"])
		addKeys(keys, "run.", section)
	}
	addKeys(keys, "", w.tree["sweep"])
	for _, x := range c.Swept {
		keys[x.Key] = x.Value
	}
	for _, set := range w.sets {
		key, value, _ := strings.Cut(set, "=")
		keys[strings.TrimSpace(key)] = tomltree.ParseValue(value)
	}
	for key, value := range maps.Clone(keys) {
		if name, ok := strings.CutPrefix(key, c.System+"."); ok {
			keys[c.Protocol()+"."+name] = value
		}
	}
	return keys
}

// runsOf returns the [[run]] of a cell, or all candidates if the spelling of their swept values leaves that open.
func (w Writing) runsOf(c *Cell) (candidates []map[string]any) {
	for _, section := range w.Sections("run") {
		keys := Keys{"systems": w.tree["systems"]}
		addKeys(keys, "", section)
		has := func(key, value string) bool {
			list, isList := keys[key].([]any)
			return !isList || slices.ContainsFunc(list, func(v any) bool { return fmt.Sprint(v) == value })
		}
		if cmp.Or(section["mode"], any("sim")) != c.Mode || !has("systems", c.System) || !has("cases", c.Case) {
			continue
		}
		if !slices.ContainsFunc(c.Swept, func(x Setting) bool { return !has("sweep."+x.Key, x.Value) }) {
			return []map[string]any{section}
		}
		candidates = append(candidates, section)
	}
	return candidates
}

// addKeys adds all values of a table under their dotted names.
func addKeys(keys map[string]any, prefix string, value any) {
	table, _ := value.(map[string]any)
	for name, inner := range table {
		keys[prefix+name] = inner
		addKeys(keys, prefix+name+".", inner)
	}
}

// Sections returns the tables of a list. TOML decodes [[run]] and run = [...] into different types.
func (w Writing) Sections(name string) []map[string]any {
	value := w.tree[name]
	sections, _ := value.([]map[string]any)
	inline, _ := value.([]any)
	for _, element := range inline {
		if section, ok := element.(map[string]any); ok {
			sections = append(sections, section)
		}
	}
	return sections
}
