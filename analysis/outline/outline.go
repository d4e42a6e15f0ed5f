// Package outline compares and rewords the texts of scenarios, and lists their claims and topics. It expands no cells, so
// code that only reads results can use it.
package outline

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/BurntSushi/toml"

	"raftzab/internal/column"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/text/tomltree"
)

// DefaultSeed is the seed of a scenario that has no key "seed".
const DefaultSeed = 1

// wording has the keys of figures and descriptive texts, by their section. Nil stands for the whole section.
var wording = map[string][]string{
	"figure": nil, "style": nil, "title": nil, "question": nil, "case": {"label"}, "verdict": {"says", "limit", "number"},
}

// Strip removes figures and descriptive texts from a parsed scenario. The removed parts affect neither the
// run nor the verdicts.
func Strip(tree map[string]any) {
	for _, f := range tomltree.Elements(tree["figure"]) {
		if f, _ := f.(map[string]any); f["mark"] == "rate" {
			addRecordsOverTime(tree, f)
		}
	}
	for name, keys := range wording {
		if keys == nil {
			delete(tree, name)
		}
		for _, section := range tomltree.Elements(tree[name]) {
			section, _ := section.(map[string]any)
			maps.DeleteFunc(section, func(key string, _ any) bool { return slices.Contains(keys, key) })
		}
	}
}

// IsWording reports whether a recorded flag is a --set of something that Strip removes.
func IsWording(flag string) bool {
	set, isSet := strings.CutPrefix(flag, "--set ")
	path, _, _ := strings.Cut(set, "=")
	section, key, _ := strings.Cut(path, ".")
	name, _, _ := strings.Cut(section, "[")
	keys, isListed := wording[strings.TrimSpace(name)]
	return isSet && isListed && (keys == nil || slices.Contains(keys, strings.TrimSpace(key)))
}

// addRecordsOverTime notes in a parsed scenario what the run must record for a figure with the mark rate.
func addRecordsOverTime(tree, figure map[string]any) {
	for _, x := range append(tomltree.Elements(figure["measures"]), figure["y"]) {
		switch text, ok := x.(string); {
		case !ok:
		case column.NamesRequests(text):
			tree["window_latencies"] = true
		case column.MeasuresVersions(text):
			tree["window_columns"], tree["window_versions"] = true, true
		default:
			tree["window_columns"] = true
		}
	}
	if slices.Contains(tomltree.Elements(figure["by"]), any("server")) {
		tree["window_servers"] = true
	}
}

// addDefaultSeed gives a parsed scenario without a seed the default one. Otherwise, removing the line "seed = 1"
// would outdate the results.
func addDefaultSeed(tree map[string]any) {
	if tree != nil && tree["seed"] == nil {
		tree["seed"] = int64(DefaultSeed)
	}
}

// Canonical returns a scenario without figures, descriptive texts, comments, layout and the given keys. Two scenarios with
// the same canonical form run the same trials. Invalid TOML is returned unchanged.
func Canonical(text string, without ...string) string {
	tree, _, errTOML := tomltree.Parse(text)
	addTimelines(tree)
	Strip(tree)
	addDefaultSeed(tree)
	for _, key := range without {
		delete(tree, key)
	}
	canonical, errJSON := json.Marshal(tree) // it sorts the keys
	if errTOML != nil || errJSON != nil {
		return text
	}
	return string(canonical)
}

// addTimelines notes in a parsed scenario which trials its figures choose, because the run must record them. Strip does not
// do this, so that a scenario with another choice stays Alike: stored results may well have that trial.
func addTimelines(tree map[string]any) {
	var all settings.Timelines
	for _, f := range tomltree.Elements(tree["figure"]) {
		f, _ := f.(map[string]any)
		all.Add(f["trial"])
	}
	if !all.IsZero() {
		tree["timelines"] = all
	}
}

// Alike reports whether two scenario texts define the same runs and rules. It ignores wording, comments,
// layout, the order of sections, figures, minutes and the quick tier.
func Alike(a, b []byte) bool {
	tree := definitionOf(a)
	return tree != nil && reflect.DeepEqual(tree, definitionOf(b))
}

// Extends is like Alike, but the newer text may have further cases and runs after those of the older one. The two
// may also draw different samples, and only the newer one need have the keys with the given last parts.
func Extends(newer, older []byte, optional ...string) bool {
	tree, base := withoutSample(definitionOf(newer)), withoutSample(definitionOf(older))
	for _, key := range []string{"case", "run"} {
		sections, _ := tree[key].([]map[string]any)
		if kept, _ := base[key].([]map[string]any); kept != nil && len(sections) > len(kept) {
			tree[key] = sections[:len(kept)]
		}
	}
	removeAdded(tree, base, optional)
	return tree != nil && reflect.DeepEqual(tree, base)
}

// removeAdded removes the keys with the given last parts that base lacks, and the sections that only they filled.
func removeAdded(tree, base map[string]any, names []string) {
	for key, value := range tree {
		isAdded := slices.Contains(names, key[strings.LastIndex(key, ".")+1:])
		switch value := value.(type) {
		case map[string]any:
			section, _ := base[key].(map[string]any)
			hadKeys := len(value) > 0
			removeAdded(value, section, names)
			isAdded = hadKeys && len(value) == 0
		case []map[string]any:
			sections, _ := base[key].([]map[string]any)
			for i := range min(len(value), len(sections)) {
				removeAdded(value[i], sections[i], names)
			}
		}
		if isAdded && base[key] == nil {
			delete(tree, key)
		}
	}
}

// withoutSample removes the keys that choose the trials, and not their settings.
func withoutSample(tree map[string]any) map[string]any {
	delete(tree, "seed")
	delete(tree, "trials")
	runs, _ := tree["run"].([]map[string]any)
	for _, r := range runs {
		delete(r, "trials")
		delete(r, "boots")
	}
	return tree
}

// definitionOf returns the part of a scenario that Alike compares, or nil if the text is invalid.
func definitionOf(text []byte) map[string]any {
	tree, _, err := tomltree.Parse(string(text))
	if err != nil {
		return nil
	}
	delete(tree, "minutes")
	delete(tree, "quick")
	Strip(tree)
	addDefaultSeed(tree)
	runs, _ := tree["run"].([]map[string]any)
	for _, r := range runs {
		delete(r, "quick")
		delete(r, "quick_sweep")
	}
	return tree
}

// Reword replaces the scenario text and the flags in d, and updates the wording of the verdicts. The old and the new
// ones must have the same runs and rules; see Alike.
func Reword(d *results.Data, text []byte, flags []string) error {
	var before, after struct {
		Verdicts []struct{ Claim, Says, Holds, Limit, Number string } `toml:"verdict"`
	}
	_, errBefore := toml.Decode(d.Manifest.Effective(), &before)
	reworded := results.Manifest{Text: string(text), Flags: flags}
	_, errAfter := toml.Decode(reworded.Effective(), &after)
	if err := errors.Join(errBefore, errAfter); err != nil {
		return fmt.Errorf("cannot read the scenario: %w", err)
	}
	for _, verdicts := range [][]results.Verdict{d.Manifest.Verdicts, d.Run.Verdicts} {
		for i := range verdicts {
			v := &verdicts[i]
			for j, old := range before.Verdicts {
				if old.Claim != v.Claim || old.Says != v.Says || old.Holds != v.Rule {
					continue
				}
				v.Says = after.Verdicts[j].Says
				if v.Limit != "" {
					v.Limit = after.Verdicts[j].Limit
				}
				if v.Number != "" {
					v.Number = after.Verdicts[j].Number
				}
				break
			}
		}
	}
	d.Manifest.Text, d.Manifest.Flags = reworded.Text, flags
	return nil
}

// RuleSum returns a short checksum of the expressions of a rule. It ignores their layout.
func RuleSum(holds, limited, refuted string) string {
	sum := sha256.Sum256([]byte(strings.Join(strings.Fields(holds+";"+limited+";"+refuted), "")))
	return hex.EncodeToString(sum[:6])
}

type runSection struct {
	Mode    string
	Systems []string
}

func runsIn(text string) []runSection {
	var file struct{ Run []runSection }
	toml.Decode(text, &file) // a text that cannot be decoded has no runs
	return file.Run
}

// HasOneSystem reports whether all [[run]] sections of a scenario together name a single system.
func HasOneSystem(text string) bool {
	var names []string
	for _, r := range runsIn(text) {
		names = append(names, r.Systems...)
	}
	return len(slices.Compact(names)) == 1
}

// RunsLive reports whether a scenario has a live [[run]] that names a system.
func RunsLive(text, system string) bool {
	for _, r := range runsIn(text) {
		if r.Mode == "live" && slices.Contains(r.Systems, system) {
			return true
		}
	}
	return false
}
