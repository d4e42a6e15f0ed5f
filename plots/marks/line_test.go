package marks

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"gonum.org/v1/plot/vg/draw"

	"raftzab/analysis/verdict"
	"raftzab/experiments/scenario"
	"raftzab/internal/results"
	"raftzab/internal/testenv/rowtest"
	"raftzab/plots/figure"
)

// drawBuiltIn draws the figure of a built-in scenario from synthetic trials.
func drawBuiltIn(t *testing.T, name string, trials int, change func(*results.Data, *figure.Figure)) (panels []figure.Panel, d drawing, caption string) {
	t.Helper()
	text := []byte(opening + simpleScenarios[name])
	if simpleScenarios[name] == "" {
		text = readFile(t, "../../experiments/"+name+".toml")
	}
	s, err := scenario.LoadText(name+".toml", text, scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	data := syntheticResults(t, s, trials)
	file, err := figure.Read(string(s.Text))
	if err != nil {
		t.Fatal(err)
	}
	if file.Figures == nil {
		file.Figures = figure.Default(verdict.ScopeOf(data), figure.FactsOf(data))
	}
	f := &file.Figures[len(file.Figures)-1]
	if change != nil {
		change(data, f)
	}
	source := figure.NewSource(data, file)
	panels, err = source.Panels(f)
	if err != nil {
		t.Fatal(err)
	}
	b, err := new(Request).buildFigure(source, f)
	if err != nil {
		t.Fatal(err)
	}
	return panels, b.drawing, b.caption.Text
}

// countDots counts the small dots of single trials.
func countDots(d drawing) (n int) {
	s := &recordingCanvas{width: d.width, height: d.height}
	d.draw(draw.New(s))
	for _, path := range s.strokes {
		if strings.HasPrefix(path, "area") && strings.Contains(path, "-0.8,0.0 0.8") {
			n++
		}
	}
	return max(0, n-1) // The legend has one.
}

func TestTrialsThatAreTooFewForAnIntervalAreDrawnSingly(t *testing.T) {
	const points = 2 * (3*7 + 4*3) // two panels of three lines and four systems with marks
	for _, c := range []struct {
		mark, y      string
		trials, want int
	}{
		{figure.Line, "median(outage_ms)", 3, 3 * points},
		{figure.Dots, "mean(outage_ms)", 3, 3 * points},
		{figure.Line, "median(outage_ms)", 5, 5 * points},
		{figure.Line, "mean(outage_ms)", 7, 0},
		{figure.Line, "median(outage_ms)", 10, 0},
		{figure.Line, "sum(outage_ms)", 3, 0},
		{figure.Line, "median(outage_ms) / 1000", 3, 0},
	} {
		_, d, _ := drawBuiltIn(t, "failover", c.trials, func(d *results.Data, f *figure.Figure) {
			f.Mark, f.Y = c.mark, c.y
			for _, row := range rowtest.Edit(&d.Trials) { // spread the trials, because dots under a marker are not drawn
				row.OutageMS *= results.Number(1 + row.Trial)
			}
		})
		texts := styledFigure{drawing: d}.texts()
		if got := countDots(d); got != c.want || slices.Contains(texts, "single trial") != (c.want > 0) {
			t.Errorf("%+v: %d dots, and the texts %q", c, got, texts)
		}
	}
}

func TestADenseLineHasNoMarkers(t *testing.T) {
	countPaths := func(points int) int {
		_, d, _ := drawBuiltIn(t, "loss-sweep", 10, func(d *results.Data, f *figure.Figure) {
			losses := make([]string, points)
			for i := range losses {
				losses[i] = fmt.Sprint(float64(i) / 1000)
			}
			text := opening + elections + "[sweep]\n\"network.loss\" = [" + strings.Join(losses, ", ") + "]\n"
			s, err := scenario.LoadText("dense.toml", []byte(text), scenario.Options{})
			if err != nil {
				t.Fatal(err)
			}
			*d, *f = *syntheticResults(t, s, 10), figure.Figure{Name: "dense", Mark: figure.Line, X: "network.loss", Y: "median(elect_ms)"}
			for _, row := range rowtest.Edit(&d.Trials) { // the number of dashes depends on the length of a line
				row.ElectMS = 100
			}
		})
		canvas := &recordingCanvas{width: d.width, height: d.height}
		d.draw(draw.New(canvas))
		return len(canvas.strokes)
	}
	if sparse, dense := countPaths(maxMarkers), countPaths(maxMarkers+1); sparse-dense < 2*maxMarkers {
		t.Errorf("two lines have %d paths with %d points each, and %d paths with one more point", sparse, maxMarkers, dense)
	}
}

func TestTheoryIsOnlyForTheRaftThatItDescribes(t *testing.T) {
	panels, d, _ := drawBuiltIn(t, "election-rounds", 10, func(_ *results.Data, f *figure.Figure) { f.Expected = "split_votes()" })
	for _, s := range panels[0].Series {
		if hasTheory(&s) != (s.System == "raft") {
			t.Errorf("%s, %s: theory: %t", s.System, s.Mode, hasTheory(&s))
		}
		for _, x := range s.Points {
			if l := x.X / 300; x.Expected != nil && !(max(*x.Expected-l*(2-l), l*(2-l)-*x.Expected) < 1e-9) {
				t.Errorf("theory says %v at %v ms", *x.Expected, x.X)
			}
		}
	}
	if !slices.ContainsFunc(d.legend, func(e legendEntry) bool { return e.text == "theory for Raft" }) {
		t.Error("the legend lacks the theory")
	}
}

func TestSplitVotesColumnAndFunctionCanBeCombined(t *testing.T) {
	panels, _, _ := drawBuiltIn(t, "election-rounds", 10, func(_ *results.Data, f *figure.Figure) { f.Y = "share(split_votes > 0) - split_votes()" })
	isOther := func(s figure.Series) bool { return s.System != "raft" }
	if len(panels) != 1 || len(panels[0].Series) == 0 || slices.ContainsFunc(panels[0].Series, isOther) {
		t.Errorf("panels = %+v, want one panel with only series of raft", panels)
	}
}

func TestWritersThatAreNotForwardedAreMarked(t *testing.T) {
	panels, _, caption := drawBuiltIn(t, "stale-reads", 10, func(_ *results.Data, f *figure.Figure) { f.Where, f.Panel = "", "case" })
	for _, p := range panels {
		for _, s := range p.Series {
			if want := strings.Contains(p.Title, "follower") && (s.System == "raft" || s.System == "hashicorp"); s.Unforwarded != want {
				t.Errorf("%s: %s: marked: %t", p.Title, s.System, s.Unforwarded)
			}
		}
	}
	if !strings.Contains(caption, "where clients write (the leader in Raft and hashicorp/raft, but") {
		t.Errorf("the caption does not say that Raft and hashicorp/raft do not forward writes: %s", caption)
	}
	for y, want := range map[string]bool{"mean(stale)": true, "median(read_p50_ms)": false} { // a scenario without [writers]
		_, _, caption := drawBuiltIn(t, "follower-reads", 10, func(_ *results.Data, f *figure.Figure) { f.Mark, f.Y = figure.Dots, y })
		if strings.Contains(caption, "where clients write (the leader in Raft, but") != want {
			t.Errorf("caption of %s = %q, want a note that Raft does not forward writes: %t", y, caption, want)
		}
	}
}

func TestACaptionNamesASystemThatCouldNotRun(t *testing.T) {
	_, _, caption := drawBuiltIn(t, "failover", 10, func(d *results.Data, _ *figure.Figure) {
		d.Trials = rowtest.Without(d.Trials, func(r results.Trial) bool { return r.System == "zookeeper" })
		d.Run.LeftOut = []results.LeftOut{{Mode: "live", System: "zookeeper", Reason: "no Java"}}
	})
	if !strings.Contains(caption, "Not run here: real processes of ZooKeeper.") {
		t.Errorf("the caption does not say that ZooKeeper was not run: %s", caption)
	}
}
