package scenario

import (
	"encoding"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"

	"raftzab/internal/catalog"
	"raftzab/internal/catalog/declared"
	"raftzab/internal/catalog/registry"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/plots/figure"
)

// A document is a decoded scenario file. The struct tags of document and settings.Settings form the whole schema.
// The decoder, Reference and JSONSchema use these tags.
type document struct {
	Title    string             `toml:"title" example:"\"Split votes\"" doc:"title of the experiment, and of figures that have none; default: the name of the file, which captions omit"`
	Question string             `toml:"question" example:"\"How often do votes split?\"" doc:"question that the experiment answers; default: none"`
	Claims   []string           `toml:"claims" example:"[\"R3\"]" doc:"[claims](../verdicts.md#your-own-claims) that the experiment tests: your own, such as H1, or the built-in R1-R11, D1-D5, E1-E6"`
	Minutes  float64            `toml:"minutes" doc:"approximate duration on two cores; for information only"`
	Seed     uint64             `toml:"seed" default:"1" doc:"random seed for all trials"`
	Systems  []string           `toml:"systems" example:"[\"raft\", \"zab\"]" doc:"[systems](systems.md) of each [[run]] that names none; default: raft and zab"`
	Trials   int                `toml:"trials" example:"1000" least:"1" doc:"trials per cell of each [[run]] that gives no number; default: see [[run]]"`
	Goal     string             `toml:"goal" example:"\"quantile(outage_ms, 0.99) < 2000\"" doc:"a [condition](../questions.md#whether-a-goal-is-met) that each cell meets or misses. Without trials, raftzab chooses enough to decide it. Default: none"`
	Runs     []runSpec          `toml:"run" doc:"what to run, and in which mode. Without this section, the systems run in the simulator"`
	Programs []declared.Program `toml:"system" doc:"a [server program](programs.md) that live runs can name in systems. It starts only with --allow-commands"`
	variableKeys
	Cases    *node           `toml:"case" doc:"settings that belong together: a name, an optional label for figures, and any keys, written as \"network.loss\" or \"fault[0].kind\". A case runs with the systems that use one of its keys, or with all if it has none"`
	Figures  []figure.Figure `toml:"figure" doc:"a [figure](../figures.md) to draw; changing it reruns no trials, unless it needs data that the run did not record. It also takes all keys of [style]. Without this section, raftzab chooses the figures"`
	Style    figure.Style    `toml:"style" doc:"the [look of all figures](../figures.md#style). A key in a [[figure]] overrides the same key here"`
	Verdicts []verdictSpec   `toml:"verdict" doc:"a [rule](../verdicts.md) that tests a part of a claim. Each claim of the scenario needs at least one rule"`
	Quick    *node           `toml:"quick" doc:"cases, systems and swept values of the quick tier: cases = [names], systems = [names], and lists of values for swept keys, such as \"cluster.voters\" = [3]. Default: all"`
	Sweep    *node           `toml:"sweep" doc:"lists of values for any keys, such as \"cluster.voters\" = [3, 5]. All combinations run. A system runs with the swept keys that it uses, and once if it uses none. With a [range](../questions.md), such as { from = 3, to = 9 }, raftzab chooses the values"`
	Plan     []planSpec      `toml:"plan" doc:"the values and trials for ranges and a goal. raftzab [adds these sections](../questions.md#the-plan) unless the file has them"`
}

// variableKeys holds the keys that cases, sweeps and flags can vary. The function fieldsOf adds one
// section for each product.
type variableKeys struct {
	// Conditions is not one of the settings, because it only stands for some of them.
	Conditions string `toml:"conditions" default:"equal" oneof:"given,equal" doc:"\"equal\": each cell gets [conditions that favour no system](../scenarios.md#equal-conditions), unless a key says otherwise. \"given\": each system has its own defaults."`
	settings.Settings
}

// A runSpec is one [[run]] section.
type runSpec struct {
	Mode        string   `toml:"mode" default:"sim" oneof:"sim,live,conversation" doc:"\"sim\": simulated time. \"live\": real processes. \"conversation\": built-in scripts of messages and timeouts; other sections do not affect them."`
	Systems     []string `toml:"systems" example:"[\"raft\", \"zab\"]" doc:"[systems](systems.md) to run"`
	Trials      int      `toml:"trials" example:"1000" least:"1" doc:"trials per cell (a combination of mode, system, case and swept values); 1 for conversations. Default: as at the top of the file, or else 500 in the simulator, 100 with probes, 20 with a workload or an observed fault, and 10 for a closed loop or a live run"`
	Quick       *int     `toml:"quick" least:"0" doc:"trials per cell with --tier quick; 0: run only in the full tier; default: same as trials"`
	Cases       []string `toml:"cases" example:"[\"crash\"]" doc:"names of the cases to run; for conversations, names of the files without .txt; default: all"`
	Unsupported string   `toml:"unsupported" oneof:"skip" doc:"\"skip\": skip cells with a setting that the system does not support, and list them in the manifest; default: this is an error, except for a swept workload.read_mode"`
	Turns       bool     `toml:"turns" doc:"live: the cells take turns after each trial, so machine noise affects them equally. All servers run at once, and cells that differ only in their operations share servers. Default: cells alternate after each cluster start."`
	Boots       *int     `toml:"boots" least:"1" doc:"live: least number of cluster starts per cell, at most one per trial. A trial gets a new cluster anyway if [the previous one could affect it](../live.md#independent-trials). Confidence intervals count starts, not trials. Default: 6 with turns or a closed loop; otherwise one per trial for raft, zab and hashicorp without workload.warmup, and else one per 10 trials, but at least 6. With too few trials for 6 starts: 1."`
	Loopback    bool     `toml:"loopback" doc:"live: servers use the loopback interface directly, so network settings have no effect and link faults are unavailable."`
	Sweep       *node    `toml:"sweep" doc:"values of [sweep] that this run keeps, such as { \"cluster.voters\" = [3] }. With an empty list, the run does not use that key, and its cells have the value none. Default: all"`
	QuickSweep  *node    `toml:"quick_sweep" doc:"swept values that this run keeps in the quick tier; default: all"`
	Set         *node    `toml:"set" doc:"settings for this run only, such as { warmup = \"5s\" }. The data files do not show them, so use a case for what figures should compare. Default: none"`

	sweep, quickSweep selection // decoded forms of Sweep and QuickSweep
	sets              []assignment
}

// A verdictSpec is one [[verdict]] section. It is compiled into a verdict.Rule.
type verdictSpec struct {
	Claim   string   `toml:"claim" required:"true" example:"\"E4\"" doc:"the claim to test, as listed in claims"`
	Main    bool     `toml:"main" doc:"this rule decides a part of the claim, and rules without main only support it. The claim gets the worst verdict among its main rules. Default: without any main rule, all rules decide"`
	Says    string   `toml:"says" required:"true" example:"\"One round of Zab always elects a leader.\"" doc:"the part of the claim that is tested, as a sentence"`
	Number  string   `toml:"number" example:"\"fraction of elections with one round\"" doc:"the report's name for the first quantity that holds compares"`
	N       int      `toml:"n" required:"true" example:"1000" least:"1" doc:"trials that each cell of the rule needs; with fewer, the result is \"not measured\""`
	Each    []string `toml:"each" example:"[\"cluster.voters\"]" doc:"mode, case or swept keys: the rule must be true for each combination of their values; default: it is evaluated once"`
	Holds   string   `toml:"holds" required:"true" example:"\"share(zab.rounds == 1) == 1\"" doc:"expression; if it is true, the claim holds"`
	Limited string   `toml:"limited" example:"\"share(where(zab.rounds == 1, network.loss == 0)) == 1\"" doc:"expression for the case that the claim describes; if holds is false and this is true, the claim holds with a limit. If both are false, the claim is refuted."`
	Limit   string   `toml:"limit" example:"\"without packet loss\"" doc:"the condition under which the claim holds, in words"`
	Refuted string   `toml:"refuted" example:"\"high(share(zab.rounds == 1)) < 0.9\"" doc:"expression; if holds and limited are false, the claim is refuted only if this is true, otherwise it is \"undecided\". Default: refuted if both are false at either end of each interval."`
}

// A field is one key of the schema.
type field struct {
	name        string
	index       []int // nil for the section of a product, which is not a struct field
	typ         reflect.Type
	doc         string
	defaultText string // default value, as text
	unit        string
	example     string
	minimum     string
	maximum     string
	oneof       []string
	unlisted    []string // further valid values, which messages do not suggest
	required    bool
}

// fieldCache caches the results of fieldsOf. Without the cache, Load would spend most of its time reading
// struct tags.
var fieldCache sync.Map

// fieldsOf returns the keys of a section in the order of its struct, including those of embedded structs.
func fieldsOf(t reflect.Type) []field {
	key := [2]any{t, len(catalog.All()) + len(registry.All())} // a new system can add a section
	if all, ok := fieldCache.Load(key); ok {
		return all.([]field)
	}
	var out []field
	for _, f := range reflect.VisibleFields(t) {
		name, ok := f.Tag.Lookup("toml")
		if !ok {
			continue
		}
		name, _, _ = strings.Cut(name, ",")
		x := field{name: name, index: f.Index, typ: f.Type, doc: f.Tag.Get("doc"), defaultText: f.Tag.Get("default"), unit: f.Tag.Get("unit"),
			example: f.Tag.Get("example"), minimum: f.Tag.Get("least"), maximum: f.Tag.Get("most"), required: f.Tag.Get("required") != ""}
		if s := f.Tag.Get("oneof"); s != "" {
			x.oneof = strings.Split(s, ",")
		}
		switch {
		case t == figureType && x.doc == "":
			x.doc = figure.Docs[name]
		case t == runSpecType && name == "systems":
			x.doc += ": " + strings.Join(systemNames(), ", ") + ". Default: as at the top of the file."
		case name == "columns":
			x.oneof, x.unlisted = results.ColumnsIn("columns"), automaticColumns()
		}
		out = append(out, x)
	}
	switch t {
	case settingsType:
		out = append(out, productSections()...)
	case documentType:
		out = slices.Insert(out, slices.IndexFunc(out, func(f field) bool { return f.name == "case" }), productSections()...)
	}
	fieldCache.Store(key, out)
	return out
}

func lookup(t reflect.Type, name string) (field, bool) {
	for _, f := range fieldsOf(t) {
		if f.name == name {
			return f, true
		}
	}
	return field{}, false
}

var (
	textUnmarshaler = reflect.TypeFor[encoding.TextUnmarshaler]()
	documentType    = reflect.TypeFor[document]()
	settingsType    = reflect.TypeFor[variableKeys]()
	runSpecType     = reflect.TypeFor[runSpec]()
	verdictSpecType = reflect.TypeFor[verdictSpec]()
	programType     = reflect.TypeFor[declared.Program]()
	programFileType = reflect.TypeFor[declared.File]()
	figureType      = reflect.TypeFor[figure.Figure]()
	nodeType        = reflect.TypeFor[*node]()
	faultSpecType   = reflect.TypeFor[settings.FaultSpec]()
)

// acceptsOneNumber reports whether a single number needs no brackets in a list. Package figure reads such lists itself.
func acceptsOneNumber(t reflect.Type) bool {
	return reflect.PointerTo(t).Implements(reflect.TypeFor[interface{ UnmarshalTOML(any) error }]())
}

func isText(t reflect.Type) bool { return reflect.PointerTo(t).Implements(textUnmarshaler) }

// isSection reports whether t is a [section]. isList reports whether t is an array of sections.
func isSection(t reflect.Type) bool { return t.Kind() == reflect.Struct && !isText(t) }
func isList(t reflect.Type) bool    { return t.Kind() == reflect.Slice && isSection(t.Elem()) }

// isFileLevel reports whether a section is the same for all cells. No case or sweep can supply its required keys.
func isFileLevel(t reflect.Type) bool {
	return slices.Contains([]reflect.Type{documentType, runSpecType, verdictSpecType, figureType, programType, programFileType}, t)
}

// fieldAt returns the field that path names in t. The path must name a single key, not a section.
func fieldAt(t reflect.Type, path []step) (field, error) {
	section, sectionPath := "", ""
	for i, st := range path {
		f, ok := lookup(t, st.Name)
		if !ok {
			return f, fmt.Errorf("unknown key; %s", suggestKey(section, sectionPath, st.Name))
		}
		last := i == len(path)-1
		section, sectionPath = join(section, st.Name), join(sectionPath, st.Name)
		switch {
		case isList(f.typ) && len(st.Indexes) != 1:
			key := firstKey(f.typ.Elem())
			if !last {
				key = "." + path[i+1].Name
			}
			return f, fmt.Errorf("%s is a list of sections; try %s[0]%s", st.Name, st.Name, key)
		case !isList(f.typ) && st.Indexes != nil:
			return f, fmt.Errorf("%s can only be set as a whole; write it without [%d]", st.Name, st.Indexes[0])
		case isList(f.typ) && !last:
			t, sectionPath = f.typ.Elem(), element(sectionPath, st.Indexes[0])
		case isSection(f.typ) && !last:
			t = f.typ
		case isList(f.typ) || isSection(f.typ):
			t := f.typ
			if isList(t) {
				t = t.Elem()
			}
			return f, fmt.Errorf("is a section; specify a key in it, for example %s%s", st, firstKey(t))
		case f.typ == nodeType:
			return f, fmt.Errorf("cannot be set here; change the scenario file")
		case !last:
			return f, fmt.Errorf("%s is not a section; end the key there", st.Name)
		default:
			return f, nil
		}
	}
	return field{}, fmt.Errorf("is empty; specify a key")
}

func firstKey(t reflect.Type) string { return "." + fieldsOf(t)[0].name }

// A schemaKey identifies a key of the schema.
type schemaKey struct{ section, name string }

// allKeys returns all keys and sections, in the order of the schema.
func allKeys() (out []schemaKey) {
	var walk func(t reflect.Type, section string)
	walk = func(t reflect.Type, section string) {
		for _, f := range fieldsOf(t) {
			out = append(out, schemaKey{section, f.name})
			if isSection(f.typ) {
				walk(f.typ, join(section, f.name))
			} else if isList(f.typ) {
				walk(f.typ.Elem(), join(section, f.name))
			}
		}
	}
	walk(documentType, "")
	return out
}

// Keys lists all keys that a flag can set, in the order of the schema. For an array of sections it lists the
// keys of the first element, such as fault[0].kind.
func Keys() (keys []string) {
	var walk func(t reflect.Type, section string)
	walk = func(t reflect.Type, section string) {
		for _, f := range fieldsOf(t) {
			switch name := join(section, f.name); {
			case isSection(f.typ):
				walk(f.typ, name)
			case isList(f.typ):
				walk(f.typ.Elem(), name+"[0]")
			case f.typ != nodeType:
				keys = append(keys, name)
			}
		}
	}
	walk(documentType, "")
	return keys
}

// keysOf lists the keys of a section.
func keysOf(section string) (names []string) {
	for _, k := range allKeys() {
		if k.section == section {
			names = append(names, k.name)
		}
	}
	return names
}
