// Package describe puts the settings and faults of a run into words, for captions, notes.csv, the report and the method
// section. Values come from the cells of the manifest, so results are described as they ran, whatever the defaults are. Keys are
// included by default: one that has no wording here appears under its own name.
//
//	cell.go      the values of one cell
//	words.go     the label of a key, and the format of its value
//	section.go   one [[link]], [[node]] or [[request]]; fault.go does the same for a [[fault]]
//	schedule.go  all faults in time order, either exactly or summarized for a caption
//	scope.go     which cells have a value
//	rows.go      the complete description, from which a reader can rebuild the scenario
//	heading.go   the few conditions above a results table
//	assumed.go   the keys that the user left open, and those in which two runs differ
//	notes.go     the same values by key, for notes.csv
package describe

import (
	"fmt"
	"slices"
	"strings"

	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// A Setup describes some cells of a run.
type Setup struct {
	manifest *results.Manifest
	cells    []*cell
}

type cell struct {
	*results.Cell
	settings *settings.Settings
	values   map[string]any // by key, as decoded from JSON
	written  results.Keys
}

// Of returns the description of some cells of a manifest.
func Of(m *results.Manifest, cells []results.Cell) *Setup {
	s, writing := &Setup{manifest: m}, m.Writing()
	for i := range cells {
		c := &cell{Cell: &cells[i], settings: settings.Of(cells[i].Settings), written: writing.KeysOf(&cells[i])}
		if c.Mode != "conversation" { // a script states its own conditions
			c.values = settings.Values(c.Settings)
			c.addUnstored()
		}
		s.cells = append(s.cells, c)
	}
	return s
}

// addUnstored adds the choices that stored settings lack: the shorthand, the options of [[run]], and zeros that JSON omits.
func (c *cell) addUnstored() {
	for _, key := range []string{"conditions", "run.turns", "run.boots"} {
		if v := c.written[key]; v != nil {
			c.values[key] = v
		}
	}
	if c.OnLoopback() {
		c.values["run.loopback"] = true
	}
	zeros := []string{format("", false), format("", 0), noTime}
	for _, k := range settings.Keys {
		v := c.written[k.Name]
		standsForOther := k.Name == "raft.leader_lease_timeout" // its zero is half the timeout
		if v != nil && c.values[k.Name] == nil && !standsForOther && slices.Contains(zeros, format("", v)) {
			c.values[k.Name] = v
		}
	}
}

// applies reports whether a key has an effect on the cell.
func (c *cell) applies(key string) bool {
	section, name, _ := strings.Cut(key, ".")
	switch {
	case len(c.values) == 0:
		return false
	case section == "network", name == "delay", name == "region":
		return !c.OnLoopback()
	case section == "disk", section == "cpu" && name != "quota":
		return c.Mode != "live"
	case section == "workload" && name != "clients":
		return c.values[key] != nil || c.settings.Workload.Clients > 0
	case section == "run":
		return c.Mode == "live"
	}
	return c.Uses(key)
}

// text returns the formatted value of a key, or "" if it is not set.
func (c *cell) text(key string) string { return format(key, c.values[key]) }

func (c *cell) swept(key string) string {
	if i := slices.IndexFunc(c.Swept, func(x results.Setting) bool { return x.Key == key }); i >= 0 {
		return c.Swept[i].Value
	}
	return ""
}

// followsSweep reports whether a key has its swept value, which a product's section or a shorthand can override.
func (c *cell) followsSweep(key string) bool {
	swept := c.swept(key)
	return swept != "" && (c.values[key] == nil || format(key, swept) == c.text(key))
}

// tuning lists the keys that every system fills in with a default of its own, which no tag records.
var tuning = []string{"raft.backtrack", "raft.window", "raft.max_entries", "raft.chunk_size", "raft.trailing",
	"raft.commit_notice", "zab.committed_log", "zab.sync", "zab.last_counter", "workload.find_leader"}

// isChosen reports whether the user wrote a key, or its value differs from the default.
func (c *cell) isChosen(key string) bool {
	switch v, usual := c.values[key], settings.DefaultOf(key); {
	case v == nil:
		return false
	case c.written[key] != nil:
		return true
	case usual != "":
		return c.text(key) != format(key, usual)
	case key == "network.loss":
		return !settings.IsZero(fmt.Sprint(v))
	}
	return !slices.Contains(tuning, key)
}

func (s *Setup) cellsWith(key string) []*cell {
	return slices.DeleteFunc(slices.Clone(s.cells), func(c *cell) bool { return !c.applies(key) })
}

// Shared returns the formatted value of a key, or "" if it is unset or differs between the cells to which it applies.
func (s *Setup) Shared(key string) string {
	cells := s.cellsWith(key)
	if len(cells) == 0 || slices.ContainsFunc(cells, func(c *cell) bool { return c.text(key) != cells[0].text(key) }) {
		return ""
	}
	return brief(cells[0].text(key))
}

// IsZero reports whether the shared value of a key is zero.
func (s *Setup) IsZero(key string) bool {
	value := s.Shared(key)
	return value == format(key, 0) || value == noTime
}

// Options returns a phrase such as "PreVote on" for each selected key that the user wrote, if each system has one value.
func (s *Setup) Options(selects func(settings.Key) bool) (phrases []string) {
	for _, k := range settings.Keys {
		isWritten := slices.ContainsFunc(s.cells, func(c *cell) bool { return c.written[k.Name] != nil })
		if !isWritten || !selects(k) {
			continue
		}
		cells := s.cellsWith(k.Name)
		values, groups := groupBy(cells, func(c *cell) string { return brief(c.text(k.Name)) })
		if !separates([]string{"system"}, groups) {
			continue
		}
		text := list(distinct(values, func(value string) string {
			switch {
			case value == "", len(values) == 1 && value == format(k.Name, settings.DefaultOf(k.Name)):
				return ""
			case len(values) == 1:
				return value
			}
			return value + " (" + strings.Join(distinct(groups[value], (*cell).Title), ", ") + ")"
		}), "or")
		if text != "" {
			phrases = append(phrases, nameOf(k.Name)+" "+text)
		}
	}
	return phrases
}

// IsScenarioTitle reports whether a title is that of the whole scenario.
func (s *Setup) IsScenarioTitle(title string) bool {
	return len(s.cells) > 0 && s.cells[0].written["title"] == title
}

// distinct returns the non-empty texts of some items, in the order of their first occurrence.
func distinct[T any](items []T, textOf func(T) string) []string {
	texts, _ := groupBy(items, textOf)
	return slices.DeleteFunc(texts, func(text string) bool { return text == "" })
}

func groupBy[T any](items []T, textOf func(T) string) (texts []string, groups map[string][]T) {
	groups = map[string][]T{}
	for _, item := range items {
		text := textOf(item)
		if groups[text] == nil {
			texts = append(texts, text)
		}
		groups[text] = append(groups[text], item)
	}
	return texts, groups
}
