package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftzab/bench/run"
	"raftzab/internal/catalog/registry"
	"raftzab/internal/text/spelling"
	"raftzab/internal/text/tomltree"
)

// Options holds the command-line flags that change what runs. A zero value leaves the scenario unchanged.
type Options struct {
	Set     []string // key=value, for any key of a scenario
	Trials  int      // number of trials in every cell
	Seed    *uint64
	Systems []string // run only these systems; a registered system joins files that do not name it
	Mode    string   // run only this mode, or several with commas between them
	Case    string   // run only this case, or several with commas between them
	Tier    string   // Quick or Full; empty means Full
	Network string   // "switch" or "relay", for live cells; empty chooses the switch where it is available

	added   []string // set by Unfiltered
	isPilot bool     // set by Pilot
}

// parseSets parses the flags --set key=value.
func parseSets(flags []string, r *report) (out []assignment) {
	for _, s := range flags {
		path, text, ok := strings.Cut(s, "=")
		path = strings.TrimSpace(path)
		where := origin{File: "--set", Key: path}
		if !ok || path == "" {
			r.add(origin{File: "--set"}, "%q is not of the form key=value; try --set network.loss=0.1", s)
			continue
		}
		st, err := tomltree.ParsePath(path)
		if err != nil {
			r.add(where, "%v", err)
			continue
		}
		f, err := fieldAt(documentType, st)
		if err != nil {
			r.add(where, "%v", err)
			continue
		}
		n, err := tomltree.ReadValue(where, text)
		if err != nil {
			r.add(where, "%v", err)
			continue
		}
		var regions []string // any text can be a region here; each cell knows its own
		n.Walk(func(x *node) {
			if name, isText := x.Value.(string); isText {
				regions = append(regions, name)
			}
		})
		scratch := &decoder{r: r, partial: true, regions: regions}
		if !scratch.accepts(n, f, st) {
			continue
		}
		out = append(out, assignment{Path: path, Value: n})
	}
	return out
}

// checkFilters checks the flags --systems, --mode and --case. Each name must occur in some file, and at least
// one cell must remain.
func checkFilters(files []*source, o Options, r *report) {
	check := func(flag, name string, names func(*source) []string) bool {
		var all []string
		for _, f := range files {
			if f.root == nil || slices.Contains(names(f), name) {
				return true
			}
			all = append(all, names(f)...)
		}
		if len(all) == 0 {
			if slices.ContainsFunc(files, func(f *source) bool { return len(f.r.errors) > 0 }) {
				return false // the file's own problems are reported instead
			}
			r.add(origin{File: flag}, "%q: these scenarios define nothing for this flag to select; remove the flag", name)
			return false
		}
		if s := registry.Lookup(name); s != nil && flag == "--systems" {
			r.add(origin{File: flag},
				"%q can only join runs of %s, and these scenarios have no suitable run; add it to systems in a [[run]]", name,
				s.Description.Protocol)
			return false
		}
		const onlySelects = "%q is not in these scenarios, and this flag only selects; write run = [{ %s }]"
		switch {
		case flag == "--systems" && lookupSystem(name) != nil:
			r.add(origin{File: flag}, onlySelects, name, fmt.Sprintf("systems = [%q]", name))
			return false
		case flag == "--mode" && (name == string(run.Sim) || name == string(run.Live)):
			r.add(origin{File: flag}, onlySelects, name, fmt.Sprintf("mode = %q", name))
			return false
		}
		slices.Sort(all)
		r.add(origin{File: flag}, "%q is not in these scenarios; the closest match is %s", name, spelling.Nearest(name, all))
		return false
	}
	ok := true
	for _, s := range o.Systems {
		ok = check("--systems", s, func(f *source) []string { return f.systems }) && ok
	}
	for _, name := range namesIn(o.Mode) {
		ok = check("--mode", name, func(f *source) []string { return f.modes }) && ok
	}
	for _, name := range namesIn(o.Case) {
		ok = check("--case", name, func(f *source) []string { return f.cases }) && ok
	}
	if !ok || o.Mode == "" && o.Case == "" && len(o.Systems) == 0 {
		return
	}
	for _, f := range files {
		if f.scenario == nil || len(f.scenario.Cells)+len(f.scenario.skipped) > 0 || len(f.r.errors) > 0 {
			return
		}
	}
	r.add(origin{File: cmp.Or(flagOf(o.Case, "--case"), flagOf(o.Mode, "--mode"), "--systems")},
		"these flags leave nothing to run; run raftzab check without them to see all cells")
}

func flagOf(value, flag string) string {
	if value == "" {
		return ""
	}
	return flag
}

// selects reports whether the flags select a cell.
func (o *Options) selects(mode run.Mode, caseName, system string) bool {
	allows := func(names []string, name string) bool { return len(names) == 0 || slices.Contains(names, name) }
	return allows(namesIn(o.Mode), string(mode)) && allows(namesIn(o.Case), caseName) && allows(o.Systems, system)
}

// namesIn splits a list at its commas.
func namesIn(list string) []string {
	if list == "" {
		return nil
	}
	return strings.Split(list, ",")
}
