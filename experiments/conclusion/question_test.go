package conclusion

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"raftzab/internal/results"
	"raftzab/internal/testenv/rowtest"
)

// fromReference returns the first live trials of each cell of the reference results. Git does not keep all simulated trials.
func fromReference(t *testing.T, name string, trials int) *results.Data {
	t.Helper()
	dir := filepath.Join("../../results/reference", name)
	d, err := results.Describe(dir)
	if err != nil {
		t.Fatal(err)
	}
	if err := d.Read(dir, slices.DeleteFunc(d.Files(), func(f results.File) bool { return f.Repeat != results.Nothing })); err != nil {
		t.Fatal(err)
	}
	d.Trials = rowtest.Without(d.Trials, func(row results.Trial) bool { return row.Trial >= trials })
	return d
}

func TestFewTrialsAreShownOneByOneBesideThePublishedResults(t *testing.T) {
	for _, c := range []struct {
		name   string
		trials int
		want   string
	}{
		{"failover", 1, `real( +\d+!? n=1){4}\n  published( +\d+ \[\d+, \d+\]){4}\n`},
		{"failover", 3, `real( +\d+, \d+, \d+!?){4}\n  published `},
		{"election-rounds", 5, `real( +\d of 5 trials!?){4}\n  published `},
		{"failover", 6, `real +\d+ \[\d+, \d+\]!? n=6`},
	} {
		var out strings.Builder
		QuestionOf(fromReference(t, c.name, c.trials)).PrintReal(&out)
		if text := out.String(); !regexp.MustCompile(c.want).MatchString(text) || strings.Contains(text, "published") != (c.trials < 6) {
			t.Errorf("%d trials: want %s, and a published row only below six trials:\n%s", c.trials, c.want, text)
		}
	}
}
