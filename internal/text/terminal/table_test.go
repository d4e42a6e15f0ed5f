package terminal

import (
	"slices"
	"strings"
	"testing"
)

func TestHeadersEndInOneLineAndAMissingValueIsADash(t *testing.T) {
	var out strings.Builder
	PrintColumns(&out, []Column{
		{Header: "system", Texts: []string{"raft", "zab"}},
		{Header: "median time to a new leader", Texts: []string{"165", ""}},
	})
	const want = `        median time to a
system  new leader
raft    165
zab     -
`
	if out.String() != want {
		t.Errorf("the table is\n%swant\n%s", &out, want)
	}
}

func TestOnlyRequiredColumnsGetAFurtherTable(t *testing.T) {
	wide := []string{strings.Repeat("x", 40)} // two such columns fit in a line
	names := []Column{{Header: "system", Texts: []string{"raft"}}}
	data := []Column{
		{Header: "first", Texts: wide},
		{Header: "empty", Texts: []string{""}, Required: true},
		{Header: "required", Texts: wide, Required: true},
		{Header: "attached", Texts: wide, Attached: true},
		{Header: "optional", Texts: wide},
	}
	for all, want := range map[bool][]string{
		false: {"system first", "system required attached"},
		true:  {"system first", "system required attached", "system optional"},
	} {
		var out strings.Builder
		PrintTable(&out, names, data, all)
		var headers []string
		for line := range strings.Lines(out.String()) {
			if strings.HasPrefix(line, "system") {
				headers = append(headers, strings.Join(strings.Fields(line), " "))
			}
		}
		if !slices.Equal(headers, want) {
			t.Errorf("with all = %t: headers = %q, want %q", all, headers, want)
		}
	}
}
