// Package describe puts the settings and faults of a run into words, for captions, notes.csv, the report and the method
// section. Values come from the cells of the manifest, so results are described as they ran, whatever the defaults are. Keys are
// included by default: one that has no wording here appears under its own name.
//
//	cell.go      the values of one cell
//	words.go     lists of values; package settings has the words for a key and for one value
//	section.go   one [[link]], [[node]] or [[request]]; fault.go does the same for a [[fault]]
//	schedule.go  all faults in time order, either exactly or summarized for a caption
//	scope.go     which cells have a value
//	rows.go      the complete description, from which a reader can rebuild the scenario
//	heading.go   the conditions above a results table; clauses.go words the main ones
//	timeout.go   the timeout of a cell, for all outputs
//	assumed.go   the keys that the user left open, and those in which two runs differ
//	notes.go     the same values by key, for notes.csv
package describe

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"raftzab/internal/lists"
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
	for _, k := range append([]settings.Key{{Name: "await_recovery"}}, settings.Keys...) {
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

// phrase returns the value of a key with its words, or "" if it is not set.
func (c *cell) phrase(key string) string { return settings.WordsOf(key).Setting(c.values[key]) }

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

// ownDefaults has the defaults that no tag records, because the systems fill them in. A product's own key takes precedence.
var ownDefaults = map[string]string{
	"raft.prevote": "false", "hashicorp.prevote": "true", "etcd-server.prevote": "true",
	"raft.check_quorum": "false", "hashicorp.check_quorum": "true", "etcd-server.check_quorum": "true",
	"consul-server.check_quorum": "true", "etcd.ticks": "true", "hashicorp.leader_lease_timeout": "500ms",
	"raft.window": "64", "etcd.window": "512", "hashicorp.window": "2", "raft.max_entries": "1024", "hashicorp.max_entries": "64",
	"raft.backtrack": "term", "raft.chunk_size": "65536", "raft.trailing": "1024", "raft.commit_notice": "heartbeat",
	"zab.committed_log": "500", "zab.sync": "zookeeper", "zab.last_counter": "4294967295", "mixed.ours": "1",
	"workload.find_leader": "known", "workload.timeout": "1s", "network.loss": "0",
}

// usual returns the default of a key in the cell's system, or "" if there is none or it follows from other keys.
func (c *cell) usual(key string) string {
	return cmp.Or(ownDefaults[c.ownName(key)], ownDefaults[key], settings.DefaultOf(key))
}

// isUnusual reports whether a key switches something on, or has another value than usual.
func (c *cell) isUnusual(key string) bool {
	switch {
	case c.values[key] == nil:
		return false
	case key == "raft.heartbeat":
		usual, heartbeat := time.Duration(settings.UsualTimeout(c.settings).Min)/10, time.Duration(c.settings.Raft.Heartbeat)
		return heartbeat != usual && heartbeat != usual.Truncate(time.Millisecond) // the products round to whole milliseconds
	case c.usual(key) != "":
		return c.text(key) != format(key, c.usual(key))
	}
	return !settings.IsZero(fmt.Sprint(c.values[key]))
}

// where returns the description of the cells that meet a condition.
func (s *Setup) where(meets func(*cell) bool) *Setup {
	return &Setup{s.manifest, slices.DeleteFunc(slices.Clone(s.cells), func(c *cell) bool { return !meets(c) })}
}

func (s *Setup) cellsWith(key string) []*cell {
	return s.where(func(c *cell) bool { return c.applies(key) }).cells
}

// Shared returns the formatted value of a key, or "" if it is unset or differs between the cells to which it applies.
func (s *Setup) Shared(key string) string {
	cells := s.cellsWith(key)
	if len(cells) == 0 || slices.ContainsFunc(cells, func(c *cell) bool { return c.text(key) != cells[0].text(key) }) {
		return ""
	}
	return cells[0].text(key)
}

// Phrase returns the shared value of a key with its words, as in "5 servers". It returns "" for zero.
func (s *Setup) Phrase(key string) string {
	if s.IsZero(key) {
		return ""
	}
	return settings.WordsOf(key).With(s.Shared(key))
}

// IsZero reports whether the shared value of a key is zero.
func (s *Setup) IsZero(key string) bool {
	value := s.Shared(key)
	return value == format(key, 0) || value == noTime
}

// Options returns a phrase such as "PreVote on" for each selected key with an unusual value, if each system has one value.
func (s *Setup) Options(selects func(settings.Key) bool) (phrases []string) {
	for _, k := range settings.Keys {
		cells := s.cellsWith(k.Name)
		if !selects(k) || !slices.ContainsFunc(cells, func(c *cell) bool { return c.isUnusual(k.Name) }) {
			continue
		}
		textOf := func(c *cell) string { return c.text(k.Name) }
		if _, groups := lists.GroupBy(cells, textOf); separates([]string{"system"}, groups) {
			phrases = append(phrases, s.bySystem(k.Name, cells, textOf))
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
	return slices.DeleteFunc(lists.Distinct(items, textOf), func(text string) bool { return text == "" })
}
