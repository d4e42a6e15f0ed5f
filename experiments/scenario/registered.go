package scenario

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"

	"raftzab/bench/run"
	"raftzab/internal/catalog/registry"
	"raftzab/internal/results"
)

// This file has what scenarios offer to the systems that a program has registered.

// IsReserved reports whether scenarios use a name for a key or a column, so that no system can have it.
func IsReserved(name string) bool {
	_, isKey := lookup(documentType, name)
	isColumn := slices.Contains(results.Header(nil, "*"), strings.ReplaceAll(name, "-", "_"))
	return isKey && lookupSystem(name) == nil || isColumn
}

// parameterSections returns one section for each registered system that has parameters.
func parameterSections() (all []field) {
	for _, s := range registry.All() {
		if s.Params != nil {
			all = append(all, field{name: s.Name, typ: s.Params, doc: "parameters of " + s.Name})
		}
	}
	return all
}

// decodeParams returns the values of all parameters of a system in a cell, or nil if the system has none.
func (d *decoder) decodeParams(tree *node, system string) json.RawMessage {
	s := registry.Lookup(system)
	if s == nil || s.Params == nil {
		return nil
	}
	n := tree.Value.(*table).Get(system)
	if n == nil || !d.isValid(system) {
		return s.DefaultParams
	}
	values := reflect.New(s.Params)
	if err := json.Unmarshal(s.DefaultParams, values.Interface()); err != nil {
		panic(err) // systems.Register has checked the defaults
	}
	d.decodeSection(n, values.Elem(), system, system)
	text, err := json.Marshal(values.Interface())
	if err != nil {
		d.fail(n, system, "contains a non-finite number; use a smaller one")
	}
	return text
}

// Counters returns the columns of the counters that the systems of a scenario declare.
func Counters(s *Scenario) (columns []string) {
	for i := range s.Cells {
		columns = append(columns, registry.CounterColumns(s.Cells[i].System)...)
	}
	slices.Sort(columns)
	return slices.Compact(columns)
}

// addRegistered adds the registered systems that --systems names and the file does not. Such a system joins
// each [[run]] of raft, or of zab if that is its protocol.
func (x *expansion) addRegistered() {
	for _, name := range slices.Concat(x.o.Systems, x.o.added) {
		if registry.Lookup(name) == nil || slices.ContainsFunc(x.doc.Runs, func(e runSpec) bool { return slices.Contains(e.Systems, name) }) {
			continue
		}
		s := lookupSystem(name)
		for i := range x.doc.Runs {
			if e := &x.doc.Runs[i]; slices.Contains(e.Systems, s.Protocol) && slices.Contains(s.Modes, run.Mode(e.Mode)) {
				e.Systems = append(e.Systems, name)
			}
		}
	}
}

// Unfiltered returns options that select all cells. They keep the registered systems that o adds to a file.
func Unfiltered(o Options) Options {
	o.added, o.Mode, o.Case, o.Systems = o.Systems, "", "", nil
	return o
}
