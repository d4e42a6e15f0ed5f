package cli

import (
	"encoding/json"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"raftzab/bench/run"
	"raftzab/internal/scenario"
	"raftzab/internal/scenario/headline"
	"raftzab/internal/study/runner"
	"raftzab/results"
)

// referenceAnswer returns the answer that the first live trials of each cell give in the reference results.
func referenceAnswer(t *testing.T, name string, trials int) *answer {
	t.Helper()
	all, err := scenario.Load([]string{name}, scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	dir := filepath.Join(root(t), runner.ReferenceResults, name)
	d, err := results.Describe(dir)
	if err != nil {
		t.Fatal(err)
	}
	if err := d.Read(dir, slices.DeleteFunc(d.Files(), func(f results.File) bool { return f.Repeat != results.Nothing })); err != nil {
		t.Fatal(err)
	}
	d.Trials = slices.DeleteFunc(d.Trials, func(row results.Trial) bool { return row.Trial >= trials })
	return answerOf(all[0], d)
}

func TestReferenceValuesAreUpToDate(t *testing.T) {
	values := map[string]string{}
	for _, name := range slices.Concat(headline.Scenarios, headline.OnLoopback) {
		for _, p := range referenceAnswer(t, name, 1e9).panels {
			for _, x := range positionsOf(&p, run.Live) {
				for _, system := range headline.Systems {
					values[referenceKey(name, &p, system, x)] = formatReal(&p, pointOf(&p, system, run.Live, x))
				}
			}
		}
	}
	text, _ := json.MarshalIndent(values, "", "  ")
	if want := string(text) + "\n"; *update {
		writeFile(t, "answer_reference.json", want)
	} else if string(referenceJSON) != want {
		t.Error("answer_reference.json is outdated; run make golden")
	}
}

func TestFewTrialsAreShownOneByOneBesideTheReference(t *testing.T) {
	for _, c := range []struct {
		name   string
		trials int
		want   string
	}{
		{"failover", 1, `real( +\d+!? n=1){4}\n  reference( +\d+ \[\d+, \d+\]!?( n=\d+)?){4}\n`}, // n can wrap
		{"failover", 3, `real( +\d+, \d+, \d+!?){4}\n  reference `},
		{"election-rounds", 5, `real( +\d of 5 trials!?){4}\n  reference `},
		{"failover", 6, `real +\d+ \[\d+, \d+\]!? n=6`},
	} {
		var out strings.Builder
		referenceAnswer(t, c.name, c.trials).print(&out, onlyReal)
		if text := out.String(); !regexp.MustCompile(c.want).MatchString(text) || strings.Contains(text, "reference") != (c.trials < 6) {
			t.Errorf("%d trials: want %s, and a reference only below six trials:\n%s", c.trials, c.want, text)
		}
	}
}
