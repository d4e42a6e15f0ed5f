package scenario

import (
	"cmp"
	"os"
	"strings"
	"testing"

	"raftzab/internal/measured"
)

func TestPublishedValuesAreCheckedWithTheScenario(t *testing.T) {
	const text = `run = [{mode = "sim", systems = ["raft", "zab"], trials = 20}]
sweep = {"cluster.voters" = [3, 5]}
fault = [{at = "2s", kind = "crash", target = "leader"}]
figure = [
  {name = "a", mark = "line", y = "mean(elect_ms)", published = "p.csv", where = 'system == "raft"', x = "cluster.voters"},
  {name = "b", mark = "dots", y = "mean(elect_ms)", published = "p.csv", where = 'system == "zab"', x = "cluster.voters"},
]
`
	path := writeScenario(t, text)
	check := func() string {
		all, err := Load([]string{path}, Options{})
		if err != nil {
			return "error: " + err.Error()
		}
		return "warnings: " + cmp.Or(all[0].Warnings().Error(), "none")
	}
	for _, c := range []struct{ file, kind, want string }{
		{"Raft;4;180,5\nzab;5;170\n", "warnings", "none"}, // each row belongs to one of the figures
		{"raft,3,180\npaper,5,170\n", "warnings", `p.csv, line 2: no figure has the series "paper"`},
		{"zab,4,170\n", "warnings", `p.csv, line 1: no figure has the row "4"`},
		{"raft,3,18O\nraft,5,170\n", "error", `p.csv, line 1: "18O" is not a number`},
	} {
		if err := os.WriteFile("p.csv", []byte(c.file), 0o600); err != nil {
			t.Fatal(err)
		}
		if got := check(); !strings.HasPrefix(got, c.kind) || !strings.Contains(got, c.want) {
			t.Errorf("%q gives %s, want %s with %s", c.file, got, c.kind, c.want)
		}
	}
	if err := os.Truncate("p.csv", measured.MaxSize+1); err != nil {
		t.Fatal(err)
	}
	if got := check(); !strings.HasPrefix(got, "error") || !strings.Contains(got, "p.csv is larger than 64 MiB") {
		t.Errorf("a large file gives %s", got)
	}
}
