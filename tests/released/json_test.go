package released_test

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"raftzab/internal/testenv/need"
	"raftzab/tests/clitest"
	"raftzab/tests/released"
)

// checkJSON compares the output of a command with json/NAME.json of version 1.8. Each field must stay, with its type.
func checkJSON(t *testing.T, name, out string) {
	t.Helper()
	stored, err := fs.ReadFile(released.Open(t, documented.commit, "json"), name+".json")
	if err != nil {
		t.Fatal(err)
	}
	before, now := documentFields(t, stored), documentFields(t, []byte(out))
	maps.DeleteFunc(before, func(path, _ string) bool {
		element := optionalElement.FindString(path)
		hasUpgradeStep := strings.HasPrefix(path, ".scenarios[].cells_with_probes")
		return hasUpgradeStep || element != "" && now[element] == ""
	})
	documented.checkFields(t, "the JSON of "+name, before, now)
}

// optionalElement matches the elements of lists that a later version may leave empty.
var optionalElement = regexp.MustCompile(`^.*?\.(warnings\w*|notes)\[\]`)

// A trace must keep every kind of line and every field of trace version 1. The new trace covers the whole
// trial, so the time of an event does not matter. A stored trace can be shortened, as long as each field
// occurs in some line.
func TestReleasedTracesHaveTheSameFields(t *testing.T) {
	need.Slow(t)
	t.Parallel()
	eachReleaseWith(t, func(r release) bool { return len(r.traced) > 0 }, func(t *testing.T, r release) {
		for _, system := range []string{"raft", "zab"} {
			args := append([]string{"replay", r.path(t, "scenarios/"+r.traced[0]), "--system", system, "--trace", "json"}, r.traced[1:]...)
			before := traceFields(t, string(clitest.Read(t, r.path(t, "traces/"+system+".jsonl"))))
			if len(before) < 20 {
				t.Errorf("%s: %d fields only", system, len(before))
			}
			r.checkFields(t, "the trace of "+system, before, traceFields(t, r.mustStillRun(t, args...)))
		}
	})
}

// traceFields returns the fields of a trace by kind of line. For the header line, the kind also contains the
// trace version.
func traceFields(t *testing.T, trace string) fieldTypes {
	t.Helper()
	all := fieldTypes{}
	for line := range strings.Lines(trace) {
		fields, _ := treeOfJSON(t, []byte(line)).(map[string]any)
		kind := fmt.Sprint(fields["kind"])
		if fields["version"] != nil {
			kind += fmt.Sprintf("(version %v)", fields["version"])
		}
		all.add(kind, fields)
	}
	return all
}

// fieldTypes has the type of each field of JSON documents, by a path such as ".cells[].median".
// The type is empty if the field was always null.
type fieldTypes map[string]string

// documentFields returns the fields of one JSON document.
func documentFields(t *testing.T, text []byte) fieldTypes {
	t.Helper()
	fields := fieldTypes{}
	fields.add("", treeOfJSON(t, text))
	return fields
}

func (f fieldTypes) add(path string, value any) {
	switch value := value.(type) {
	case nil:
		f[path] += ""
	case map[string]any:
		f[path] = "object"
		for name, field := range value {
			if path == ".systems[].faults" { // the swarm counts by kind of fault, and the kinds are random
				name = "KIND"
			}
			f.add(path+"."+name, field)
		}
	case []any:
		f[path] = "list"
		for _, element := range value {
			f.add(path+"[]", element)
		}
	default:
		f[path] = fmt.Sprintf("%T", value)
	}
}

// checkFields reports each field that is missing or has another type.
func (r release) checkFields(t *testing.T, what string, before, now fieldTypes) {
	t.Helper()
	for _, path := range slices.Sorted(maps.Keys(before)) {
		is, ok := now[path]
		switch {
		case !ok:
			r.reportBreak(t, "%s has no field %s", what, path)
		case is != before[path] && before[path] != "":
			r.reportBreak(t, "%s: the type of %s was %q and is %q", what, path, before[path], is)
		}
	}
}

func treeOfJSON(t *testing.T, text []byte) (tree any) {
	t.Helper()
	if err := json.Unmarshal(text, &tree); err != nil {
		t.Fatalf("the text is not valid JSON: %v\n%s", err, text)
	}
	return tree
}
