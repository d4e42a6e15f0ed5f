package scenario

import (
	"reflect"
	"slices"

	"raftzab/bench/run"
	"raftzab/internal/catalog"
	"raftzab/internal/catalog/declared"
	"raftzab/internal/settings"
)

// A draft is one cell while its defaults are chosen. It knows nothing of the rest of the file, so no default can depend on
// another cell, run or system.
type draft struct {
	tree   *node // the written keys
	system *run.System
	facts  *catalog.System
	world  run.World

	variableKeys
	overridden []overridden // by the key timeouts

	partsSessions bool // a default has moved the writers away from their readers
}

func newDraft(tree *node, s *run.System, program *declared.Program, w run.World) *draft {
	if s.Product != "" {
		applyProduct(tree, s.Protocol, tree.Value.(*table).Get(s.Product))
	}
	dr := &draft{tree: tree, system: s, facts: declared.FactsOf(s.Name, program), world: w}
	dr.Declared = program
	return dr
}

// decode fills the draft with the written keys and the constant defaults.
func (dr *draft) decode(f *source) *decoder {
	d := &decoder{r: f.r, source: f, regions: regionsOf(dr.tree)}
	d.decodeSection(dr.tree, reflect.ValueOf(&dr.variableKeys).Elem(), "", "")
	if d.isValid("cluster") {
		dr.Cluster.Voters = int(votersIn(dr.tree))
	}
	return d
}

// assume gives a key its default, unless the key is written. Later rules read only the value, so omitting a key equals
// writing its default.
func assume[T any](dr *draft, key string, field *T, value T) {
	if valueAt(dr.tree, key) == nil {
		*field = value
	}
}

// requests reports whether one of some keys is written. It is only for the keys that have no default, because writing them
// is a request in itself. docs/scenarios.md lists them.
func (dr *draft) requests(keys ...string) bool {
	return slices.ContainsFunc(keys, func(key string) bool { return valueAt(dr.tree, key) != nil })
}

func (dr *draft) isLive() bool { return dr.world.Mode == run.Live }

// hasValidLinks reports whether the links can be asked for their delays.
func hasValidLinks(s *settings.Settings) bool {
	isKnown := func(region string) bool { return region == "" || slices.Contains(s.Cluster.Regions, region) }
	return isKnown(s.Clients.Region) && isKnown(s.Writers.Region) && isKnown(s.Readers.Region) &&
		len(s.Cluster.Regions) <= s.Cluster.Servers() &&
		!slices.ContainsFunc(s.Links, func(l settings.Link) bool {
			return int(slices.Max(append(slices.Concat(l.From, l.To), 0))) > s.Cluster.Servers()
		})
}
