package scenario

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"raftzab/analysis/outline"
)

const styledScenario = `title = "T"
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
kind = "crash"
target = "leader"
[sweep]
"network.loss" = [0.1, 0.2]
`

func loadStyled(t *testing.T, text string, o Options) (*Scenario, error) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "s.toml")
	if err := os.WriteFile(path, []byte(styledScenario+text), 0o666); err != nil {
		t.Fatal(err)
	}
	all, err := Load([]string{path}, o)
	if err != nil {
		return nil, err
	}
	return all[0], nil
}

const (
	lineFigure = "[[figure]]\nname = \"a\"\nmark = \"line\"\ny = \"median(elect_ms)\"\n"
	dotsFigure = "[[figure]]\nname = \"b\"\nmark = \"dots\"\ny = \"share(rounds > 1)\"\n"
	cdfFigure  = "[[figure]]\nname = \"c\"\nmark = \"cdf\"\ny = \"elect_ms\"\n"
)

// The mistake is always in the last line.
func TestMistakesInStylesHaveALineAndARemedy(t *testing.T) {
	for text, want := range map[string]string{
		"[style]\nwidth = \"colum\"":                                          `use "column", "page", or a number with mm`,
		"[style]\nwidth = \"84\"":                                             `for example "84mm"`,
		"[style]\nheight = \"900in\"":                                         `to "20in"`,
		"[style]\nfont_size = 0":                                              "from 4 to 36",
		"[style]\nfont_size = 20\nwidth = \"2in\"":                            `use at least "106mm"`,
		"[style]\nfont_size = 20\n" + lineFigure + `width = "2in"`:            `use at least "106mm"`,
		"[style]\ny_max = inf":                                                "use a smaller number",
		"[style]\ny_min = 5\ny_max = 5":                                       "use a number above 5",
		"[style]\nband = [0.05, 0.95]":                                        "use band = [5, 95]",
		"[style]\nband = [95]":                                                "band = [5, 95]",
		"[style]\ncolours = { raft = \"red\" }":                               "the closest match is style.colors",
		"[style]\ncolors = [\"red\"]":                                         `try colors = { raft`,
		"[style.colors]\nraft = \"red\"\nzab = \"rde\"":                       `"#1f77b4" or "red"`,
		"[style.colors]\nraft = \"red\"\nzap = \"blue\"":                      `the closest match is "zab"`,
		"[style.rename]\n0.1 = \"some\"":                                      `needs quotes, as in "0.1"`,
		"[style.rename]\nraft = 1":                                            `use "raft" = "1"`,
		"[style.rename]\nraft = \"Zab\"":                                      "also the label of zab",
		"[style]\norder = [\"zab\", \"etcd\"]":                                `"etcd" matches no series`,
		lineFigure + `order = ["0.1"]`:                                        `"0.1" matches no series`,
		lineFigure + "where = 'system == \"raft\"'\nrename = { zab = \"Z\" }": `"zab" matches no series`,
		lineFigure + `names = { raft = "R" }`:                                 "use rename",
		lineFigure + "y_scale = \"log\"\ny_min = 0":                           "use a number above 0",
		dotsFigure + `colors = { "0.1" = "red" }`:                             `"0.1" matches no series`,
		dotsFigure + "band = [5, 95]":                                         "has no percentiles",
		cdfFigure + "y_max = 500":                                             "or x_max for the horizontal axis",
		cdfFigure + "[style]\nband = [5, 95]":                                 "choose one of line, dots",
	} {
		_, err := loadStyled(t, text, Options{})
		line := fmt.Sprintf("s.toml:%d: ", strings.Count(styledScenario+text, "\n")+1)
		if err == nil || strings.Contains(err.Error(), "\n") || !strings.Contains(err.Error(), line) || !strings.Contains(err.Error(), want) {
			t.Errorf("%s\ngot %v, want %s%s", text, err, line, want)
		}
	}
}

func TestASharedStyleKeyNeedsToFitOnlyOneFigure(t *testing.T) {
	const shared = "[style]\nband = [5, 95]\ny_max = 500\norder = [\"0.2\", \"zab\"]\n"
	s, err := loadStyled(t, shared+lineFigure+dotsFigure+cdfFigure, Options{Systems: []string{"raft"}})
	if err != nil {
		t.Fatal(err)
	}
	if !outline.Alike(s.Text, []byte(styledScenario)) {
		t.Error("the style counts as a change of the trials")
	}
}

func TestAKeyThatAMarkIgnoresGivesAWarning(t *testing.T) {
	s, err := loadStyled(t, cdfFigure+`expected = "split_votes()"`, Options{})
	if err != nil || !strings.Contains(s.Warnings().Error(), "figure[0].expected: has no effect on the mark cdf") {
		t.Errorf("scenario = %v (error %v), want a warning that expected has no effect on the mark cdf", s, err)
	}
}

func TestDefaultFiguresLeadWithTheTimeWithoutWrites(t *testing.T) {
	const crash = "fault = [{kind = 'crash', target = 'leader'}]\n"
	for text, want := range map[string]string{
		crash: "outage of outage_ms, election-latency of elect_ms",
		"fault = [{kind = 'isolate', target = 'leader'}]":          "failover of outage_ms, outage of longest_wait_ms",
		crash + "sweep.'fault[0].target' = ['leader', 'follower']": "failover of mean(outage_ms), outage of mean(longest_wait_ms)",
	} {
		f := load(t, text, Options{}).Figures()
		if got := f[0].Name + " of " + f[0].Y + ", " + f[1].Name + " of " + f[1].Y; got != want {
			t.Errorf("%s\nleads with %s, want %s", text, got, want)
		}
	}
}
