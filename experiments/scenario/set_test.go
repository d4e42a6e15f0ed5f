package scenario

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"raftzab/analysis/verdict"
	"raftzab/internal/text/tomltree"
	"raftzab/plots/figure"
)

// everySection is a scenario with one section of each list, as values by key.
var everySection = map[string]string{
	"claims": `["H1"]`, "observe": `"2s"`, "cluster.voters": "3", "workload.clients": "2",
	"run[0].mode": `"sim"`, "run[0].systems": `["raft", "zab"]`, "run[0].trials": "8",
	"fault[0].at": `"1s"`, "fault[0].kind": `"crash"`, "fault[0].target": `"leader"`,
	"link[0].from": "[1]", "link[0].to": "[2]", "link[0].loss": "0.01",
	"node[0].id": "[1]", "node[0].clock_drift": "0.01",
	"request[0].at": `"500ms"`, "request[0].to": `"leader"`, "request[0].write": "1",
	"figure[0].name": `"f"`, "figure[0].mark": `"dots"`, "figure[0].y": `"mean(elect_ms)"`,
	"verdict[0].claim": `"H1"`, "verdict[0].says": `"x"`, "verdict[0].n": "6", "verdict[0].holds": `"mean(zab.rounds) > 0"`,
	"plan[0].trials": "6", "system[0].name": `"mine"`, "system[0].client": `"maelstrom"`, "system[0].command": `["true"]`,
	"system[0].file[0].name": `"a"`, "system[0].file[0].text": `"b"`,
}

// textOf writes the values as a file.
func textOf(values map[string]string) string {
	sections := map[string]string{}
	for _, k := range slices.Sorted(maps.Keys(values)) {
		i := strings.LastIndex(k, ".")
		sections[k[:max(i, 0)]] += k[i+1:] + " = " + values[k] + "\n"
	}
	text := sections[""]
	for _, name := range slices.Sorted(maps.Keys(sections))[1:] {
		header := "[" + strings.ReplaceAll(name, "[0]", "") + "]"
		if strings.HasSuffix(name, "[0]") {
			header = "[" + header + "]"
		}
		text += header + "\n" + sections[name]
	}
	return text
}

// valuesFor returns a value of the wrong type, and values that the key may accept.
func valuesFor(f field) []string {
	values := []string{`{ a = "b" }`}
	for _, word := range f.oneof {
		values = append(values, fmt.Sprintf("%q", word))
	}
	kind := f.typ.Kind()
	if kind == reflect.Pointer {
		kind = f.typ.Elem().Kind()
	}
	switch {
	case kind == reflect.Slice:
		return append(values, cmp.Or(f.example, "[2]"), `["zab"]`, `"system"`)
	case f.oneof != nil:
		return values
	case kind == reflect.Bool:
		return append(values, "true", "false")
	case kind == reflect.String:
		return append(values, cmp.Or(f.example, `"text"`), `"median(rounds)"`, `"median(raft.rounds) > 9"`)
	case f.example != "":
		return append(values, f.example)
	}
	return append(values, "2", "0.5", `"70ms"`)
}

// outcomeOf describes all that a scenario determines, or else returns its errors. It leaves out where something was written.
func outcomeOf(t *testing.T, path, text string, sets ...string) (outcome string, errors []string) {
	if err := os.WriteFile(path, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
	messages := func(problems Problems) (texts []string) {
		for _, p := range problems {
			texts = append(texts, p.Text)
		}
		return slices.Compact(slices.Sorted(slices.Values(texts)))
	}
	all, err := Load([]string{path}, Options{Set: sets})
	if err != nil {
		return "", messages(err.(Problems))
	}
	s := all[0]
	for i := range s.Cells {
		s.Cells[i].Flags = nil
	}
	drawn, errFigures := figure.Read(string(Effective(s)))
	stored, errRules := Rules(&resultsOf(t, s, Options{Set: sets}).Manifest)
	var wording []string
	for _, r := range slices.Concat(s.Rules, stored) {
		wording = append(wording, fmt.Sprint(r.Says, r.Number, r.Limit, r.Main))
	}
	encoded, err := json.Marshal([]any{s.Title, s.Question, s.Claims, s.Minutes, s.Seed, s.Cells, s.Figures(), drawn, wording,
		verdict.Canonical(s.Rules), verdict.Canonical(stored), messages(s.Warnings()), messages(s.Advice())})
	if err != nil || errFigures != nil || errRules != nil {
		t.Fatalf("describing the scenario with %q: %v, %v, %v", sets, err, errFigures, errRules)
	}
	return string(encoded), nil
}

// checkSetIsLikeFile compares the flags with a file that has the same values, and reports whether they are valid.
func checkSetIsLikeFile(t *testing.T, path string, base map[string]string, sets ...string) bool {
	t.Helper()
	edited := maps.Clone(base)
	for _, set := range sets {
		key, value, _ := strings.Cut(set, "=")
		edited[key] = value
	}
	inFile, fileErrors := outcomeOf(t, path, textOf(edited))
	byFlags, flagErrors := outcomeOf(t, path, textOf(base), sets...)
	isNew := func(text string) bool { return !slices.Contains(fileErrors, text) }
	switch {
	case (flagErrors == nil) != (fileErrors == nil), slices.ContainsFunc(flagErrors, isNew): // a malformed flag hides later errors
		t.Errorf("%s: errors with --set: %q\nin the file: %q", sets, flagErrors, fileErrors)
	case byFlags != inFile:
		at := 0
		for at < min(len(byFlags), len(inFile)) && byFlags[at] == inFile[at] {
			at++
		}
		at = max(0, at-60)
		t.Errorf("%s: with --set: %.200s\nin the file: %.200s", sets, byFlags[at:], inFile[at:])
	}
	return fileErrors == nil
}

func TestSetIsLikeTheFileForEveryKey(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "x.toml")
	if _, errors := outcomeOf(t, path, textOf(everySection)); errors != nil {
		t.Fatalf("the scenario without flags has the errors %q", errors)
	}
	tried, valid := 0, 0
	for _, key := range Keys() {
		steps, _ := tomltree.ParsePath(key)
		f, _ := fieldAt(documentType, steps)
		for _, value := range valuesFor(f) {
			tried++
			if checkSetIsLikeFile(t, path, everySection, key+"="+value) {
				valid++
			}
		}
	}
	t.Logf("%d keys, %d values, %d of them valid", len(Keys()), tried, valid)
}

func TestSetRuleMayNeedAnotherSet(t *testing.T) {
	base := maps.Clone(everySection)
	delete(base, "workload.clients")
	path := filepath.Join(t.TempDir(), "x.toml")
	if !checkSetIsLikeFile(t, path, base, "workload.clients=2", `verdict[0].holds="mean(raft.writes) > 1"`) {
		t.Error("a rule on writes is rejected, although there are clients")
	}
}
