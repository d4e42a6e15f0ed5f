package warning

import (
	"maps"
	"slices"
	"strings"
	"sync"

	"raftzab/analysis/outline"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// The settings of a cell do not show whether a value is a default or a choice. Only the scenario's text and flags do.
// No warning may depend on that, except for the corrections of old versions, whose trials did.

// A writing is a scenario as its user wrote it.
type writing struct {
	results.Writing
	hasOneSystem bool
}

// writingOf parses the text only when a warning asks for it.
func writingOf(m *results.Manifest) func() writing {
	return sync.OnceValue(func() writing {
		return writing{m.Writing(), outline.HasOneSystem(m.Text)}
	})
}

// wrote reports whether the user has given the cell a value for a key.
func (c *cell) wrote(key string) bool {
	if c.written == nil {
		c.written = c.writing().KeysOf(c.Cell)
	}
	return c.written[key] != nil
}

// wroteConditions reports whether the user has given the key conditions a value. Before goodDefaults, a cell had equal
// conditions only then.
func (c *cell) wroteConditions(value string) bool {
	return c.wrote("conditions") && c.written["conditions"] == value
}

// sharedSections has the sections whose keys mean the same in all systems.
var sharedSections = []string{"cluster", "network", "disk", "cpu", "clients", "workload", "writers", "readers", "probe"}

// keysOfRun returns the keys of those sections that the cell's [[run]] sets.
func (c *cell) keysOfRun() []string {
	if c.runKeys == nil && c.wrote("run.set") {
		c.runKeys = []string{}
		for _, path := range slices.Sorted(maps.Keys(c.written)) {
			key, isOfRun := strings.CutPrefix(path, "run.set.")
			if section, _, isKey := strings.Cut(key, "."); isOfRun && isKey && slices.Contains(sharedSections, section) {
				c.runKeys = append(c.runKeys, key)
			}
		}
	}
	return c.runKeys
}

// value returns the value of a key in the cell's settings.
func (c *cell) value(key string) any {
	if c.values == nil {
		c.values = settings.Values(c.Cell.Settings)
	}
	return c.values[key]
}
