package released_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"raftzab/internal/results"
	"raftzab/internal/testenv/need"
	"raftzab/tests/clitest"
)

// lists has a function for each stored list, which returns today's lines.
var lists = map[string]func(*testing.T) []string{
	"api.txt":       listAPI,
	"columns.txt":   listColumns,
	"commands.txt":  listCommands,
	"keys.txt":      listKeys,
	"scenarios.txt": listScenarios,
}

func TestReleasedListsLoseNoLine(t *testing.T) {
	need.Slow(t)
	r := supported.unpack(t)
	for name, list := range lists {
		t.Run(name, func(t *testing.T) {
			today := list(t)
			for line := range strings.SplitSeq(strings.TrimSpace(string(clitest.Read(t, r.path(t, name)))), "\n") {
				if !slices.Contains(today, line) && line != "replay --probed" { // it has an upgrade step
					r.reportBreak(t, "%q is gone or has changed", line)
				}
			}
		})
	}
}

var (
	commandLine = regexp.MustCompile(`(?m)^  ([a-z]+)  `)
	flagLine    = regexp.MustCompile(`(?m)^ +(-\w, )?(--[a-z-]+)( \S+)?  +(.*(?:\n {10,}.*)*)`)
	flagDefault = regexp.MustCompile(`\(default\s+([^\s:]+)\)$`)
)

// listCommands reads the help. A flag has a line of its own, and further lines for its short form and its default.
func listCommands(t *testing.T) (lines []string) {
	t.Setenv("TMPDIR", "/tmp") // a default
	for _, command := range commandLine.FindAllStringSubmatch(clitest.MustRun(t, "help", "--all"), -1) {
		lines = append(lines, command[1])
		_, flags, _ := strings.Cut(clitest.MustRun(t, command[1], "--help"), "\nFlags:\n")
		for _, flag := range flagLine.FindAllStringSubmatch(flags, -1) {
			line := command[1] + " " + flag[2]
			if flag[3] != "" {
				line += " VALUE"
			}
			lines = append(lines, line)
			if flag[1] != "" {
				lines = append(lines, line+" is also "+flag[1][:2])
			}
			if value := flagDefault.FindStringSubmatch(flag[4]); value != nil {
				lines = append(lines, line+" has the default "+value[1])
			}
		}
	}
	return lines
}

// A schema is a part of the JSON schema of scenarios.
type schema struct {
	Ref                     string `json:"$ref"`
	Definitions, Properties map[string]*schema
	Items                   *schema
	AnyOf, OneOf, AllOf     []*schema
	Enum                    []any
}

// listKeys returns the scenario keys, and the values of those that offer a choice.
func listKeys(t *testing.T) []string {
	var root schema
	if err := json.Unmarshal([]byte(clitest.MustRun(t, "keys", "--schema")), &root); err != nil {
		t.Fatal(err)
	}
	repeatsOtherKeys := []string{"case", "quick", "sweep", "run.set", "run.sweep", "run.quick_sweep"}
	lines := map[string]bool{}
	var visit func(key string, s *schema)
	visit = func(key string, s *schema) {
		if s == nil || slices.Contains(repeatsOtherKeys, key) {
			return
		}
		for _, value := range s.Enum {
			lines[fmt.Sprintf("%s = %v", key, value)] = true
		}
		target := root.Definitions[strings.TrimPrefix(s.Ref, "#/definitions/")]
		for _, part := range slices.Concat(s.AnyOf, s.OneOf, s.AllOf, []*schema{s.Items, target}) {
			visit(key, part)
		}
		for name, property := range s.Properties {
			inner := strings.TrimPrefix(key+"."+name, ".")
			lines[inner] = true
			visit(inner, property)
		}
	}
	visit("", &root)
	return slices.Sorted(maps.Keys(lines))
}

// listColumns returns the columns of each kind of file, with their units.
func listColumns(t *testing.T) (lines []string) {
	kinds := []string{"trials", "reads", "regions", "windows", "timeline", "histograms", "summary", "latencies", "requests"}
	tables := strings.Split(results.Dictionary(), "|---|---|---|\n")[1:]
	if len(tables) < len(kinds) {
		t.Fatalf("the dictionary has %d tables", len(tables))
	}
	for i, kind := range kinds {
		for row := range strings.Lines(tables[i]) {
			cells := strings.Split(row, "|")
			if len(cells) > 3 && strings.HasPrefix(cells[1], " `") {
				lines = append(lines, strings.TrimSpace(kind+" "+strings.Trim(cells[1], " `")+" "+strings.TrimSpace(cells[2])))
			}
		}
	}
	return lines
}

// listScenarios returns the built-in scenarios, which the command lists outside a checkout.
func listScenarios(t *testing.T) (names []string) {
	t.Chdir(t.TempDir())
	var list struct{ Scenarios []struct{ Name string } }
	if err := json.Unmarshal([]byte(clitest.MustRun(t, "list", "--json")), &list); err != nil {
		t.Fatal(err)
	}
	for _, s := range list.Scenarios {
		names = append(names, s.Name)
	}
	return names
}
