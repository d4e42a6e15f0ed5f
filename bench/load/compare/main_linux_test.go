package main

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

func TestMain(m *testing.M) {
	if len(os.Args) == 3 && os.Args[1] == "node" {
		main()
		return
	}
	os.Exit(m.Run())
}

func TestTheTableHasARowForEachSystem(t *testing.T) {
	var out strings.Builder
	if err := compare(t.Context(), &out, strings.Fields("-only raft,hashicorp,zab -servers 3 -clients 1,5 -connections 2 -size 4096 -rounds 2 -for 20ms -warm 0")); err != nil {
		t.Fatal(err)
	}
	var rows []string
	for line := range strings.Lines(out.String()) {
		if f := strings.Fields(line); len(f) > 4 && f[0] == "3" {
			rows = append(rows, strings.Join(f[:3], " "))
			ratios := regexp.MustCompile(`%  +\d+\.\d\d \(\d+\.\d\d-\d+\.\d\d\) +\d+\.\d\d \(\d+\.\d\d-\d+\.\d\d\)`).MatchString(line)
			if f[3] == "0" || ratios != (f[2] == "hashicorp") {
				t.Errorf("row = %q, want a fourth column other than 0, and ratios in the rows of hashicorp only", line)
			}
		}
	}
	want := "3 1 raft, 3 1 hashicorp, 3 1 zab, 3 5 raft, 3 5 hashicorp, 3 5 zab"
	if got := strings.Join(rows, ", "); got != want {
		t.Errorf("rows %s, want %s", got, want)
	}
	if strings.Contains(out.String(), "ZooKeeper") {
		t.Errorf("the output describes ZooKeeper, which was not measured:\n%s", &out)
	}
}
