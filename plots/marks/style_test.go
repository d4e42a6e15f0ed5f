package marks

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"raftzab/experiments/scenario"
	"raftzab/internal/results"
	"raftzab/internal/testenv/need"
	"raftzab/internal/testenv/rowtest"
	"raftzab/plots/figure"
)

// everyMark is a scenario that has the data for all marks. A test appends the keys of its figure.
const everyMark = opening + `observe = "5s"
timeouts = "matched"
` + elections + `[probe]
interval = "20ms"
timeline = "50ms"
[workload]
clients = 10
reads = 0.5
attach = "followers"
window = "100ms"
visibility_batches = 10
[sweep]
"raft.election_timeout" = ["150ms-300ms", "1s-2s"]
[[figure]]
name = "f"
`

var markKeys = map[string]string{
	figure.Line: `y = "median(commit_p50_ms)"`, figure.Dots: `y = "median(commit_p50_ms)"`, figure.CDF: `y = "commit_p50_ms"`,
	figure.Phases: `measures = ["read_p50_ms", "commit_p50_ms"]`, figure.Table: `y = "median(commit_p50_ms)"`,
	figure.Bar: `y = "median(commit_p50_ms)"`, figure.Box: `y = "commit_p50_ms"`, figure.Heatmap: `y = "median(commit_p50_ms)"`,
	figure.Timeline: "", figure.Rate: "", figure.Visibility: "",
}

// A styledFigure is a figure of the scenario everyMark.
type styledFigure struct {
	drawing
	caption, table, tex string
	warnings            []string
}

// drawStyled draws a figure with the given mark and further keys. The error is that of loading the scenario.
func drawStyled(t *testing.T, mark, keys string, change ...func(*results.Data)) (f styledFigure, err error) {
	t.Helper()
	text := fmt.Sprintf("%smark = %q\n%s\n%s\n", everyMark, mark, markKeys[mark], keys)
	path := filepath.Join(t.TempDir(), "styled.toml")
	if err := os.WriteFile(path, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
	s, err := scenario.Load([]string{path}, scenario.Options{})
	if err != nil {
		return f, err
	}
	data := syntheticResults(t, s[0], 6)
	for _, apply := range change {
		apply(data)
	}
	file, err := figure.Read(text)
	if err != nil {
		t.Fatal(err)
	}
	r := Request{Warn: func(of []string) { f.warnings = append(f.warnings, of...) }}
	b, err := r.buildFigure(figure.NewSource(data, file), &file.Figures[0])
	if err != nil || b == nil {
		t.Fatalf("%s with %s is not drawn: %v", mark, keys, err)
	}
	f.drawing, f.caption, f.table = b.drawing, b.caption.Text, string(b.table)
	f.tex = b.tex
	return f, nil
}

func mustDrawStyled(t *testing.T, mark, keys string, change ...func(*results.Data)) styledFigure {
	t.Helper()
	f, err := drawStyled(t, mark, keys, change...)
	if err != nil {
		t.Fatalf("the mark %s with the keys %q is refused: %v", mark, keys, err)
	}
	return f
}

func (f styledFigure) record() *recordingCanvas {
	s := &recordingCanvas{width: f.width, height: f.height}
	f.draw(draw.New(s))
	return s
}

func (f styledFigure) texts() (all []string) {
	for _, x := range f.record().texts {
		all = append(all, x.text)
	}
	return all
}

// makeLive turns all cells into live cells with a product version. Each cell of Zab gets the given number of
// disturbed trials.
func makeLive(disturbed int) func(*results.Data) {
	return func(d *results.Data) {
		for _, row := range rowtest.Edit(&d.Trials) {
			row.Mode = "live"
		}
		for _, rows := range []any{d.Manifest.Cells, d.Windows, d.Timeline, d.Visible} {
			for _, row := range reflect.ValueOf(rows).Seq2() {
				row.FieldByName("Mode").SetString("live")
			}
		}
		for _, c := range d.Manifest.Cells {
			ran := results.CellRun{Mode: c.Mode, Case: c.Case, System: c.System, Swept: c.Swept, Rows: 6, Origin: &results.Origin{Versions: map[string]string{"zookeeper": "3.9.3"}}}
			if c.System == "zab" {
				ran.Live = &results.LiveRun{Kept: disturbed}
			}
			d.Run.Cells = append(d.Run.Cells, ran)
		}
	}
}

func TestEachStyleKeyChangesEachMarkOrIsRefusedWithItsLine(t *testing.T) {
	need.Slow(t)
	values := map[string]string{
		"width": `"100mm"`, "height": `"7in"`, "font_size": "9", "x_label": `"across"`, "y_label": `"up"`,
		"x_min": "0.25", "x_max": "0.75", "y_min": "0.25", "y_max": "0.75", "order": `["zab"]`, "rename": `{ zab = "Other" }`,
		"colors": `{ zab = "yellow" }`, "legend": `"bottom"`, "footer": "false", "band": "[10, 90]", "shade": "[200, 300]",
		"digits": "5", "intervals": "false",
	}
	if n := reflect.TypeFor[figure.Style]().NumField(); n != len(values)+2 { // formulas and panels_per_row have their own tests
		t.Fatalf("the style has %d keys, and the test has %d", n, len(values))
	}
	line := strings.Count(everyMark, "\n") + 3
	for mark := range markKeys {
		plain := mustDrawStyled(t, mark, "", makeLive(0))
		before := plain.record()
		for key, value := range values {
			f, err := drawStyled(t, mark, key+" = "+value, makeLive(0))
			if err != nil {
				if !regexp.MustCompile(fmt.Sprintf(`^\S+:%d: figure\[0\]\.%s\S*: .*; .`, line, key)).MatchString(err.Error()) {
					t.Errorf("%s refuses %s with %q, want line %d, the key and a remedy", mark, key, err, line)
				}
				continue
			}
			after := f.record()
			if reflect.DeepEqual(before.texts, after.texts) && slices.Equal(before.strokes, after.strokes) && plain.table == f.table {
				t.Errorf("%s: %s = %s has no effect", mark, key, value)
			}
			for _, wrong := range after.overlappingTexts() {
				t.Errorf("%s with %s: %s", mark, key, wrong)
			}
		}
	}
}

func TestAFigureHasExactlyItsSizeAndFontSize(t *testing.T) {
	mediaBox := regexp.MustCompile(`/MediaBox ?\[ ?0 0 ([0-9.]+) ([0-9.]+) ?\]`)
	for mark := range markKeys {
		if mark == figure.Table {
			continue
		}
		for _, legend := range []string{"top", "bottom", "right", "bottom right", "none"} {
			if mark == figure.Heatmap && legend == "bottom right" { // It has no free corner.
				continue
			}
			f := mustDrawStyled(t, mark, fmt.Sprintf("legend = %q\n[style]\nwidth = \"column\"\nheight = \"9in\"\nfont_size = 9", legend), makeLive(0))
			s := f.record()
			if i := slices.IndexFunc(s.texts, func(x recordedText) bool { return x.size != 9 }); i >= 0 {
				t.Errorf("%s has the text %+v, want the font size 9", mark, s.texts[i])
			}
			for _, wrong := range s.overlappingTexts() {
				t.Errorf("%s, legend %s: %s", mark, legend, wrong)
			}
			if math.Abs(float64(f.width-3.33*vg.Inch))+math.Abs(float64(f.height-9*vg.Inch)) > 1e-6 {
				t.Errorf("%s, legend %s: %v by %v points", mark, legend, f.width, f.height)
			}
		}
	}
	pdf, err := mustDrawStyled(t, figure.Line, "width = \"254mm\"\nheight = \"144.54pt\"").render("pdf")
	m := mediaBox.FindSubmatch(pdf)
	if err != nil || m == nil {
		t.Fatalf("no page size: %v", err)
	}
	for i, want := range []float64{720, 144} {
		if got, _ := strconv.ParseFloat(string(m[i+1]), 64); got != want {
			t.Errorf("the PDF has %s", m[0])
		}
	}
}

func TestTooLowAFigureIsRaisedWithAWarning(t *testing.T) {
	f := mustDrawStyled(t, figure.Rate, "width = \"column\"\nheight = \"1in\"")
	if len(f.warnings) != 1 || !strings.Contains(f.warnings[0], "use at least") || f.record().overlappingTexts() != nil {
		t.Fatalf("warnings = %q, misplaced texts = %q; want one warning with the least height, and no misplaced text",
			f.warnings, f.record().overlappingTexts())
	}
	advice := regexp.MustCompile(`"\d+mm"`).FindString(f.warnings[0])
	if again := mustDrawStyled(t, figure.Rate, "width = \"column\"\nheight = "+advice); again.warnings != nil {
		t.Error(again.warnings)
	}
}

func TestEndsOfAxesThatHideDataSaySo(t *testing.T) {
	for mark, keys := range map[string][2]string{ // The first key hides data, and the second does not.
		figure.Line: {"y_max = 60", "y_max = 900"}, figure.Dots: {"x_min = 400", "x_min = 0"}, figure.CDF: {"x_max = 60", "x_max = 900"},
		figure.Phases: {"y_max = 100", "y_max = 2000"}, figure.Rate: {"y_max = 100", "y_max = 2000"},
		figure.Timeline: {"x_max = 1", "x_max = 9"}, figure.Visibility: {"x_min = 5", "x_min = 0"},
	} {
		for i, key := range keys {
			f := mustDrawStyled(t, mark, key)
			if warns, says := len(f.warnings) == 1 && strings.Contains(f.warnings[0], key+" hides"), strings.Contains(f.caption, "beyond the axes"); warns != (i == 0) || says != (i == 0) {
				t.Errorf("%s with %s: %q; %s", mark, key, f.warnings, f.caption)
			}
		}
	}
	if n := countDots(mustDrawStyled(t, figure.Line, "y_max = 10").drawing); n != 0 {
		t.Errorf("%d trials are drawn, although all are above the axis", n)
	}
}

func TestOrderRenameAndColorsSelectByValueOrLabel(t *testing.T) {
	f := mustDrawStyled(t, figure.Dots, `order = ["1s-2s", "Zab"]
rename = { Raft = "Mine", "Raft's timeout 150-300 ms" = "short" }
[style]
rename = { raft = "Shared", zab = "Z" }`)
	var rows []string
	for line := range strings.Lines(f.table) {
		cells := strings.Split(line, ",")
		rows = append(rows, cells[1]+" "+cells[3])
	}
	if want := []string{"Z Raft's timeout 1-2 s", "Z short", "Mine Raft's timeout 1-2 s", "Mine short"}; !slices.Equal(rows[1:], want) {
		t.Errorf("%q, want %q", rows[1:], want)
	}
	f = mustDrawStyled(t, figure.CDF, "rename = { \"zab, 1s-2s\" = \"slow\" }\ncolors = { zab = \"#123\", \"1s-2s, zab\" = \"navy\" }")
	svg, err := f.render("svg")
	if err != nil || !slices.Contains(f.texts(), "slow") || !strings.Contains(string(svg), "#112233") || !strings.Contains(string(svg), "#000080") {
		t.Errorf("a label or a colour is missing: %v, %q", err, f.texts())
	}
}

func TestBandHasThePercentilesOfTheTrials(t *testing.T) {
	f := mustDrawStyled(t, figure.Line, "band = [25, 100]", func(d *results.Data) {
		for _, row := range rowtest.Edit(&d.Trials) {
			row.CommitP50 = results.Number(100 * row.Trial)
		}
	})
	if !strings.Contains(f.table, `p25",125,`) || !strings.Contains(f.table, `p100",500,`) || !slices.Contains(f.texts(), "percentiles 25 to 100 of per-trial medians") {
		t.Errorf("want p25 = 125 and p100 = 500 in the table, and the band in the legend; the texts are %q, the table:\n%s",
			f.texts(), f.table)
	}
}

func TestTicksHaveTheUnitOfTheirLabel(t *testing.T) {
	long := func(d *results.Data) {
		for _, row := range rowtest.Edit(&d.Trials) {
			row.CommitP50 = 20000
		}
	}
	for keys, want := range map[string][]string{
		"":                       {"median write latency (s)", "20"},
		`y_label = "time (ms)"`:  {"time (ms)", "20,000"},
		`y_label = "Zeit [s]"`:   {"Zeit [s]", "20"},
		`labels = ["how long?"]`: {"how long?", "20,000"},
	} {
		if texts := mustDrawStyled(t, figure.Line, keys, long).texts(); !slices.Contains(texts, want[0]) || !slices.Contains(texts, want[1]) {
			t.Errorf("with the keys %q: texts = %q, want the label %q and the tick %q", keys, texts, want[0], want[1])
		}
	}
}

func TestAFigureWithoutATitleHasThatOfTheScenario(t *testing.T) {
	if f := mustDrawStyled(t, figure.Line, ""); !strings.HasPrefix(f.caption, "Test: ") {
		t.Errorf("caption = %q, want it to begin with the scenario's title, Test", f.caption)
	}
}

func TestAMatchedZabIsLabelledWithItsOwnTimeout(t *testing.T) {
	if texts := mustDrawStyled(t, figure.CDF, "").texts(); !slices.Contains(texts, "Zab, timeout 225 ms") || !slices.Contains(texts, "Raft, timeout 150-300 ms") {
		t.Errorf("texts = %q, want Zab with the timeout 225 ms and Raft with 150-300 ms", texts)
	}
	f := mustDrawStyled(t, figure.Line, "")
	if !slices.Contains(f.texts(), "Raft's minimum election timeout (ms)") || !strings.Contains(f.caption, "The timeout of Zab is the mean of Raft's range") {
		t.Errorf("texts = %q, caption = %q; want Raft's timeout on the axis, and Zab's explained in the caption",
			f.texts(), f.caption)
	}
}

func TestEveryMarkShowsDisturbedTrials(t *testing.T) {
	for mark := range markKeys {
		for _, disturbed := range []int{0, 1} {
			f := mustDrawStyled(t, mark, "", makeLive(disturbed))
			marked := slices.ContainsFunc(f.texts(), func(s string) bool { return strings.HasSuffix(s, "!") || strings.HasSuffix(s, "(!)") })
			marked = marked || strings.Contains(f.table, "disturbed")
			if marked != (disturbed > 0) || marked != strings.Contains(f.caption, "disturbed 2 trials of Zab") {
				t.Errorf("%s with %d: marked: %t; %s", mark, disturbed, marked, f.caption)
			}
		}
	}
}

func TestTheShadesOfALongSweepGetDarker(t *testing.T) {
	previous := uint32(1 << 16)
	for i := range 5 {
		style := styleOf(&figure.Series{System: "raft", Variant: i, Variants: 5, Varied: true}, []string{"raft", "zab"})
		_, green, _, _ := style.line.Color.RGBA()
		if green >= previous {
			t.Errorf("shade %d is not darker than the one before", i)
		}
		previous = green
	}
}
