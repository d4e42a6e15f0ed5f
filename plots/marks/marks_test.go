package marks

import (
	"bytes"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"raftzab/experiments/scenario"
	"raftzab/internal/testenv/need"
)

func TestCaptionsSayHowManyTrialsThereAre(t *testing.T) {
	need.Slow(t)
	n := regexp.MustCompile(`n = [1-9]|(Means|Maxima) of [1-9]|cells with [1-9]|follower reads|One trial (each|per panel)`)
	for _, f := range everyFigure(t) {
		if !n.MatchString(f.caption) {
			t.Errorf("the caption of %s does not say how many trials there are: %s", f.name, f.caption)
		}
	}
}

func TestTextsDoNotOverlapOrOverflow(t *testing.T) {
	need.Slow(t)
	for _, f := range everyFigure(t) {
		s := &recordingCanvas{width: f.drawing.width, height: f.drawing.height}
		f.drawing.draw(draw.New(s))
		for _, wrong := range s.overlappingTexts() {
			t.Errorf("figure %s has a misplaced text: %s", f.name, wrong)
		}
	}
}

// Legend entries differ in lightness, dashes or shape, so they are distinct without colour.
func TestLegendEntriesDifferInGreyscale(t *testing.T) {
	need.Slow(t)
	for _, f := range everyFigure(t) {
		for _, wrong := range similarEntries(f.drawing.legend) {
			t.Errorf("the legend of %s is ambiguous in greyscale: %s", f.name, wrong)
		}
	}
}

func TestFiguresAreAsWideAsColumnsAndFitAPage(t *testing.T) {
	need.Slow(t)
	single := map[string]bool{} // scenarios with a figure of one column, or a table
	for _, f := range everyFigure(t) {
		d := f.drawing
		if !f.isTable && (d.width != oneColumn && d.width != twoColumn || d.height > maxHeight+1) {
			t.Errorf("%s is %.2f by %.2f inches", f.name, d.width/vg.Inch, d.height/vg.Inch)
		}
		scenario, _, _ := strings.Cut(f.name, "/")
		single[scenario] = single[scenario] || d.width <= oneColumn || f.isTable
	}
	for _, scenario := range slices.Sorted(maps.Keys(single)) {
		if !single[scenario] && simpleScenarios[scenario] == "" && scenario != "crossover" { // it has only a figure with many panels
			t.Errorf("%s has no figure that fits one column", scenario)
		}
	}
}

func TestDrawingTwiceGivesTheSameBytesAndNoDate(t *testing.T) {
	need.Slow(t)
	all := testScenarios(t)
	s := all[slices.IndexFunc(all, func(s *scenario.Scenario) bool { return s.Name == "election-latency" })]
	dir := saveResults(t, syntheticResults(t, s, 12))
	written, err := Draw(Request{Dir: dir})
	if err != nil {
		t.Fatal(err)
	}
	if len(written) == 0 {
		t.Fatal("Draw reports no written file")
	}
	before := map[string][]byte{}
	for _, path := range written {
		before[path], err = os.ReadFile(path)
		if err != nil || len(before[path]) == 0 {
			t.Errorf("the drawn file %s is missing or empty (error: %v)", path, err)
		}
		for _, date := range []string{"/CreationDate", "/ModDate", "tIME"} { // date keywords of PDF and PNG
			if bytes.Contains(before[path], []byte(date)) {
				t.Errorf("%s contains %s", path, date)
			}
		}
	}
	if _, err := Draw(Request{Dir: dir}); err != nil {
		t.Fatal(err)
	}
	for path, was := range before {
		if is, _ := os.ReadFile(path); !bytes.Equal(is, was) {
			t.Errorf("%s is not the same when it is drawn again", path)
		}
	}
}

// If Draw gets a scenario, the figures of that scenario replace the earlier figures. Figures that the
// scenario does not declare are removed. The folder stores the new declarations.
func TestAGivenScenarioDrawsItsFigures(t *testing.T) {
	dir := saveResults(t, summaryData())
	own := filepath.Join(dir, "figures", "mine.txt")
	r := Request{Dir: dir}
	if _, err := Draw(r); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(filepath.Join(dir, "figures", "election-latency.svg")); err != nil {
		t.Fatal(err)
	}
	r.Scenario = []byte("[[figure]]\nname = \"mine\"\nmark = \"dots\"\nx = \"system\"\ny = \"median(elect_ms)\"\n")
	if r.Drawn() {
		t.Error("a figure counts as drawn that is not")
	}
	for _, request := range []Request{r, {Dir: dir}} { // The second request uses the stored declarations.
		os.Remove(own)
		if _, err := Draw(request); err != nil {
			t.Fatal(err)
		}
		if _, err := os.Stat(own); err != nil {
			t.Error(err)
		}
		if left, _ := filepath.Glob(filepath.Join(dir, "figures", "election-*")); len(left) > 0 {
			t.Errorf("left of the figures before: %v", left)
		}
	}
	if !r.Drawn() {
		t.Error("a figure that is there does not count as drawn")
	}
}

func TestTicksAreRoundAndLabelled(t *testing.T) {
	labels := func(s scale) (all []string) {
		ticks := roundTicks(s.low, s.high, 4)
		if s.log {
			ticks = logTicks(s.low, s.high)
		}
		for _, tick := range ticks {
			if tick.Label != "" {
				all = append(all, tick.Label)
			}
		}
		return all
	}
	for _, c := range []struct {
		s    scale
		want string
	}{
		{scale{log: true, low: 100, high: 1050}, "100 200 300 500 1000"},
		{scale{low: 0, high: 730}, "0 100 200 300 400 500 600 700"},
		{scale{low: 0, high: 1.3}, "0 0.25 0.5 0.75 1 1.25"},
		{scale{low: -500, high: 730}, "-500 -250 0 250 500"},
	} {
		if got := strings.Join(labels(c.s), " "); got != c.want {
			t.Errorf("%+v: %s, want %s", c.s, got, c.want)
		}
	}
}

func TestAScaleIsLogarithmicWhereValuesSpanDecades(t *testing.T) {
	for _, c := range []struct {
		values []float64
		kind   string
		log    bool
	}{
		{[]float64{100, 1000}, "", false}, {[]float64{10, 1000}, "", true}, {[]float64{0, 10, 1000}, "", false}, {[]float64{0, 10, 1000}, "log", true},
		{[]float64{10, 1000}, "linear", false}, {[]float64{0, 0}, "log", false},
	} {
		s := scaleOf(c.values, c.kind)
		if s.log != c.log {
			t.Errorf("scaleOf(%v, %q) = %+v, want logarithmic: %t", c.values, c.kind, s, c.log)
		}
		for _, v := range c.values {
			atBreak := v == 0 && s.zero // A logarithmic axis shows 0 below its break.
			if !atBreak && !(s.low <= v && v <= s.high) {
				t.Errorf("scaleOf(%v, %q) is from %v to %v, want an axis that has %v", c.values, c.kind, s.low, s.high, v)
			}
		}
	}
}
