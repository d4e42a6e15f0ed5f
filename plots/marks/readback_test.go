package marks

import (
	"flag"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"raftzab/experiments/citations"
	"raftzab/experiments/scenario"
	"raftzab/internal/results"
	"raftzab/internal/testenv/need"
	"raftzab/internal/testenv/rowtest"
	"raftzab/plots/contents"
	"raftzab/plots/figure"
)

// These tests read figures back: they recover each value from the ticks of the SVG file, and compare it with the CSV file.

var storedResults = flag.String("results", "", "read back the figures that are stored below this directory")

// readBack reports the problems of a figure, and returns the number of values that it found.
func readBack(t *testing.T, name string, r reader) int {
	t.Helper()
	if r.f.Mark == figure.Table || r.f.Mark == figure.Boundary { // The reader knows neither tables nor areas.
		return 0
	}
	r.read()
	if r.problems != nil {
		t.Errorf("%s does not read back: %s", name, strings.Join(r.problems[:min(3, len(r.problems))], "; "))
	}
	return r.checked
}

func readerOf(t *testing.T, b *builder) reader {
	t.Helper()
	svg, err := b.drawing.render("svg")
	if err != nil {
		t.Fatal(err)
	}
	published, _, _ := b.readPublished(b.f)
	return reader{f: b.f, cells: b.source.Data.Manifest.Cells, svg: svg, csv: b.table, published: published, caption: b.caption.Text}
}

func TestBuiltInFiguresReadBack(t *testing.T) {
	need.Slow(t)
	values := 0
	for _, f := range everyFigure(t) {
		values += readBack(t, f.name, readerOf(t, f.builder))
	}
	if values < 3000 {
		t.Errorf("found only %d values", values)
	}
}

func TestGalleryFiguresReadBack(t *testing.T) {
	need.Slow(t)
	paths, _ := filepath.Glob("../../examples/gallery/*.toml")
	for _, path := range paths {
		loaded, err := scenario.Load([]string{path}, scenario.Options{Trials: 2})
		if err != nil {
			t.Fatal(err)
		}
		b, _ := build(t, resultsOf(t, loaded[0]), string(loaded[0].Text))
		if readBack(t, path, readerOf(t, b)) == 0 && b.f.Mark != figure.Table {
			t.Errorf("%s: found no value", path)
		}
	}
}

func TestFiguresOfReadsAndWritesReadBack(t *testing.T) {
	for _, keys := range []string{
		"mark = 'bar'\ny = 'median(leader_changes) + 1'", "mark = 'visibility'", "mark = 'visibility'\ny_scale = 'log'", "mark = 'rate'\nx_label = 'time (ms)'",
		"mark = 'rate'\ny = 'read_latency_ms'", "mark = 'rate'\nmeasures = ['mean(stale)', 'share(stale > 0)']\nby = ['measure']",
		"mark = 'rate'\nmeasures = ['mean(reads)', 'max(t_max_ms)']\nlabels = ['reads', 'staleness (s)']",
	} {
		text := everyKindOfData + keys
		if b, _ := build(t, measured(t, text), text); readBack(t, keys, readerOf(t, b)) == 0 {
			t.Errorf("%s: found no value", keys)
		}
	}
}

func TestStoredFiguresReadBack(t *testing.T) {
	if *storedResults == "" {
		t.Skip("needs the flag -results")
	}
	figures, values := 0, 0
	for _, dir := range citations.Folders(*storedResults) {
		d, err := results.Load(dir)
		if err != nil {
			t.Fatal(err)
		}
		request := Request{Dir: dir}
		declared, _ := request.lastDeclared(d)
		source, all := request.prepare(d, declared)
		for _, f := range all {
			file := func(extension string) []byte {
				text, _ := os.ReadFile(filepath.Join(dir, contents.Figures+f.Name+extension))
				return text
			}
			published, _, _ := request.readPublished(&f)
			r := reader{f: source.Styled(&f), cells: d.Manifest.Cells, svg: file(".svg"), csv: file(".csv"), published: published}
			r.caption = string(file(".txt"))
			if r.svg != nil {
				figures++
				values += readBack(t, filepath.Base(dir)+"/"+f.Name, r)
			}
		}
	}
	t.Logf("read %d values in %d figures", values, figures)
}

// randomSweeps has keys of every type.
var randomSweeps = []string{
	`"cluster.voters" = [3, 5, 9]`,
	`"network.loss" = [0.0, 0.001, 0.2]`,
	`"workload.reads" = [0.01, 0.5, 0.9]`,
	`"zab.tick" = ["500us", "50ms", "1.5s"]`,
	`"zab.finalize_wait" = ["2s", "10s", "20s"]`,
	`"raft.election_timeout" = ["150ms-300ms", "1s-2s", "6s-7s"]`,
	`"raft.candidate_timeout" = ["150ms-300ms", "400ms-500ms"]`,
	`"raft.candidate_timeout" = ["150ms-175ms", "150ms-300ms", "150ms-1s"]`,
	`"network.delay" = ["100us", "uniform(4ms, 8ms)", "normal(20ms, 15ms)"]`,
	`"disk.fsync" = ["lognormal(1ms, 1)", "lognormal(30ms, 0.5)"]`,
	`"fault[0].at" = ["2s", "uniform(4s, 9s)"]`,
	`"network.rtt" = ["190-near.csv", "190-far.csv"]`,
	`"network.rtt" = ["190-near.csv", "20-east.csv"]`,
	`"raft.prevote" = [false, true]`,
}

// randomScenario returns a scenario with one figure of any mark, scale, unit and size, and its published values.
func randomScenario(rng *rand.Rand) (text, published string) {
	pick := func(all ...string) string { return all[rng.IntN(len(all))] }
	rarely := func(all ...string) string { return pick(pick(all...)+"\n", "", "") }
	mark, sweep := pick("line", "line", "line", "dots", "bar", "box", "cdf", "histogram", "heatmap"), pick(randomSweeps...)
	y, units := pick("median(elect_ms)", "mean(elect_ms)"), []string{"(s)", "(ms)", "(µs)", "[min]"}
	switch {
	case mark == "box" || mark == "cdf" || mark == "histogram":
		y = "elect_ms"
	case rng.IntN(3) == 0:
		y, units = pick("share(elect_ms > 200)", "mean(stale)", "mean(elect_ms) / mean(zab.elect_ms)"), []string{"(%)"}
	}
	valueAxis := map[bool]string{true: "x", false: "y"}[mark == "dots" || y == "elect_ms" && mark != "box"]
	keys := fmt.Sprintf("mark = %q\ny = %q\n", mark, y) + rarely(`panel = "system"`) + rarely(`y_scale = "log"`, `y_scale = "linear"`) +
		rarely("font_size = 9", `width = "page"`, `height = "45mm"`, `legend = "bottom"`)
	if mark != "heatmap" {
		keys += rarely(valueAxis+"_label = 'v "+pick(units...)+"'", "labels = ['v "+pick(units...)+"']")
	}
	if mark != "heatmap" && len(units) > 1 {
		keys += rarely(valueAxis+"_max = 300", valueAxis+"_min = 100")
	}
	if mark == "line" {
		keys += rarely(`x_scale = "log"`, `x_scale = "linear"`)
	}
	if (mark == "line" || mark == "cdf") && rng.IntN(2) == 0 {
		keys, published = keys+"published = 'published.csv'\n", "system,x,y\n"
		for range 3 {
			x, y := math.Pow(10, 4*rng.Float64()), rng.Float64()
			if mark == "line" && len(units) > 1 {
				y = math.Pow(10, 5*y)
			}
			published += fmt.Sprintf("%s,%.4g,%.4g\n", pick("raft", "zab", "raft", "zab", "paxos"), x, y)
		}
	}
	base := "observe = '40s'\nworkload = { clients = 1, reads = 0.5 }\n" + elections
	if strings.Contains(sweep, "rtt") {
		base = strings.Replace(base, "voters = 5", "voters = 3\nregions = ['a', 'b', 'c']", 1)
	}
	return opening + base + "[sweep]\n" + sweep + "\n[[figure]]\nname = 'f'\n" + keys, published
}

// spread gives each cell its own order of magnitude, or the values of the cell before it.
func spread(d *results.Data, rng *rand.Rand) {
	decades, factor := []float64{0.1, 1, 3}[rng.IntN(3)], 1.0
	for _, t := range rowtest.Edit(&d.Trials) {
		if t.Trial == 0 && rng.IntN(3) > 0 {
			factor = math.Pow(10, decades*(rng.Float64()-0.3))
		}
		t.ElectMS *= results.Number(factor * (0.5 + float64(t.Trial)/10))
	}
}

func TestRandomFiguresReadBack(t *testing.T) {
	need.Slow(t)
	dir, values := t.TempDir(), map[string]int{}
	for _, name := range []string{"190-near.csv", "190-far.csv", "20-east.csv"} {
		writeFile(t, filepath.Join(dir, name), fmt.Sprintf("ms,a,b,c\na,,%d,25\nb,,,20\nc,,,\n", len(name)))
	}
	for seed := *firstSection; seed < *firstSection+*sections; seed++ {
		rng := rand.New(rand.NewPCG(uint64(seed), 1))
		text, published := randomScenario(rng)
		writeFile(t, filepath.Join(dir, "published.csv"), published)
		writeFile(t, filepath.Join(dir, "random.toml"), text)
		loaded, err := scenario.Load([]string{filepath.Join(dir, "random.toml")}, scenario.Options{})
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		d := syntheticResults(t, loaded[0], []int{3, 7, 12}[rng.IntN(3)])
		spread(d, rng)
		file, _ := figure.Read(text)
		request := Request{Scenario: []byte(text), Beside: fstest.MapFS{"published.csv": {Data: []byte(published)}}}
		b, err := request.buildFigure(figure.NewSource(d, file), &file.Figures[0])
		if err != nil {
			t.Fatalf("seed %d: %v\n%s", seed, err, text)
		}
		if b != nil {
			_, keys, _ := strings.Cut(text, "[sweep]")
			values[b.f.Mark] += readBack(t, fmt.Sprintf("seed %d:%s%s", seed, keys, published), readerOf(t, b))
		}
	}
	t.Log(values)
	if len(values) < 7 || slices.Contains(slices.Collect(maps.Values(values)), 0) {
		t.Errorf("values = %v, want some of each mark", values)
	}
}

func writeFile(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
}
