package scenario

import (
	"os"
	"strings"
	"testing"

	"raftzab/plots/figure"
)

func TestReadmeHasTheIndexOfAllScenarios(t *testing.T) {
	checkGenerated(t, "experiments/README.md", "index", "the scenario files", Index(loadProject(t, Options{}), nil))
}

func TestEveryScenarioSaysHowLongItTakes(t *testing.T) {
	for _, s := range loadProject(t, Options{}) {
		if s.Minutes == 0 {
			t.Errorf("%s has no minutes; write how long it took, by run.json of a run on two cores, or about how long it will, by raftzab check", s.Path)
		}
	}
}

func TestIndexDescribesEachScenario(t *testing.T) {
	got := Index([]*Scenario{
		{Name: "late", Question: "Later?", Claims: []string{"E6"}},
		{Name: "early", Question: "How early?", Claims: []string{"E4", "R2"}, Minutes: 2.5},
	}, func(name string) []string { return []string{name + ".png", "b.png"} })
	want := "| question | scenario | minutes | figures |\n|---|---|---|---|\n" +
		"| How early? | [early](early.toml) | 2.5 | early.png, b.png |\n" +
		"| Later? | [late](late.toml) |  | late.png, b.png |\n"
	if got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

// docs/figures.md has an example of each mark. Readers copy these examples, so they must be valid.
func TestFigureExamplesAreValid(t *testing.T) {
	page, err := os.ReadFile(repoRoot + "docs/figures.md")
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(page), "one example of each mark:\n\n```toml\n")
	examples, _, found := strings.Cut(rest, "```")
	if !found {
		t.Fatal("docs/figures.md has no examples")
	}
	text := `title = "T"
question = "Q?"
seed = 1
[[run]]
mode = "sim"
systems = ["raft", "zab"]
trials = 1
[cluster]
voters = 5
[[fault]]
at = "2s"
kind = "partition"
[[case]]
name = "a"
"network.loss" = 0.0
[sweep]
"raft.election_timeout" = ["150ms-300ms", "1s-2s"]
"cluster.voters" = [3, 5]
"fault[0].groups" = [[[1]], [[2, 3]]]
` + examples
	if _, err := LoadText("examples.toml", []byte(text), Options{}); err != nil {
		t.Error(err)
	}
	for _, mark := range []string{figure.Line, figure.Dots, figure.CDF, figure.Phases, figure.Table, figure.Timeline, figure.Rate, figure.Visibility, figure.Map} {
		if !strings.Contains(examples, `"`+mark+`"`) {
			t.Errorf("there is no example of %s", mark)
		}
	}
}
