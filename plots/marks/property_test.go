package marks

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"raftzab/bench/run"
	"raftzab/experiments/scenario"
	"raftzab/internal/results"
	"raftzab/internal/testenv/need"
	"raftzab/internal/text/escape"
	"raftzab/plots/figure"
)

var (
	sections     = flag.Int("sections", 150, "number of drawn figure sections")
	firstSection = flag.Int("first", 1, "seed of the first section")
)

// The sections are added to this scenario. Its delays are long, so that all cells differ.
const sectionBase = `timeouts = "matched"
[[run]]
mode = "sim"
systems = ["raft", "zab"]
trials = 7
[cluster]
voters = 3
[disk]
fsync = "uniform(1ms, 9ms)"
[[fault]]
at = "uniform(2s, 3s)"
kind = "crash"
target = "leader"
[[case]]
name = "quiet"
"fault[0].kind" = "power-off"
[[case]]
name = "loud"
[sweep]
"network.delay" = ["7ms", "13ms"]
[[figure]]
name = "f"
`

// A point has a value for some of the dimensions system, case and delay. An empty value stands for any.
type point [3]string

var (
	dimensionKeys   = []string{"system", "case", "network.delay"}
	dimensionValues = [3][]string{{"raft", "zab"}, {"quiet", "loud"}, {"7ms", "13ms"}}
	valueNames      = map[string]string{"raft": "Raft", "zab": "Zab", "quiet": "quiet", "loud": "loud", "7ms": "7", "13ms": "13"}
)

func pointOf(t *results.Trial) point { return point{t.System, t.Case, t.Swept[0].Value} }

func (p point) covers(o point) bool {
	return !slices.ContainsFunc([]int{0, 1, 2}, func(d int) bool { return p[d] != "" && p[d] != o[d] })
}

// with returns p with the values that o has.
func (p point) with(o point) point {
	for d, value := range o {
		if value != "" {
			p[d] = value
		}
	}
	return p
}

// A section is a drawn [[figure]]. It shows a statistic of elect_ms, or the ratio of two.
type section struct {
	mark, statistic string
	operands        []point // the values that each operand names
	where           point
	text            string
}

func drawSection(rng *rand.Rand) (s section) {
	pick := func(all ...string) string { return all[rng.IntN(len(all))] }
	drawPoint := func(odds int) (p point) {
		for d := range p {
			if rng.IntN(odds) == 0 {
				p[d] = pick(dimensionValues[d]...)
			}
		}
		return p
	}
	conditions := func(p point, from int) (all []string) {
		for d := from; d < len(p); d++ {
			if p[d] != "" {
				all = append(all, fmt.Sprintf("%s == %q", dimensionKeys[d], p[d]))
			}
		}
		return all
	}
	s.mark, s.statistic, s.where = pick("line", "dots", "bar", "heatmap", "table", "box", "cdf"), pick("median", "mean"), drawPoint(7)
	isColumn := s.mark == "box" || s.mark == "cdf"
	var operands []string
	for range 1 + rng.IntN(2) {
		p := drawPoint(3)
		text := strings.TrimPrefix(p[0]+".elect_ms", ".")
		if c := conditions(p, 1); c != nil {
			text = "where(" + text + ", " + strings.Join(c, ", ") + ")"
		}
		if !isColumn || rng.IntN(20) == 0 {
			text = s.statistic + "(" + text + ")"
		}
		s.operands, operands = append(s.operands, p), append(operands, text)
		if isColumn {
			s.statistic = "median"
			break
		}
	}
	s.text = fmt.Sprintf("mark = %q\ny = '%s'\n", s.mark, strings.Join(operands, " / "))
	for _, key := range []string{"x", "panel", "by"} {
		if rng.IntN(3) == 0 {
			s.text += fmt.Sprintf("%s = %q\n", key, pick(append(slices.Repeat(dimensionKeys, 6), "mode", "cluster.voters")...))
		}
	}
	if c := conditions(s.where, 0); c != nil {
		s.text += fmt.Sprintf("where = '%s'\n", strings.Join(c, " && "))
	}
	return s
}

// valueAt computes the number that belongs under the names of a point, from the trials alone.
func (s *section) valueAt(named point, trials []results.Trial) float64 {
	var operands []float64
	for _, o := range s.operands {
		var times []float64
		for i := range trials {
			if s.where.with(named).with(o).covers(pointOf(&trials[i])) {
				times = append(times, float64(trials[i].ElectMS))
			}
		}
		slices.Sort(times)
		value := (times[(len(times)-1)/2] + times[len(times)/2]) / 2
		if s.statistic == "mean" {
			value = 0
			for _, x := range times {
				value += x / float64(len(times))
			}
		}
		operands = append(operands, value)
	}
	if len(operands) == 2 {
		return operands[0] / operands[1]
	}
	return operands[0]
}

// dependsOn reports whether some operand takes its value in a dimension from the series.
func (s *section) dependsOn(d int) bool {
	return slices.ContainsFunc(s.operands, func(o point) bool { return o[d] == "" })
}

// A shown value is a number of a figure's CSV file, with the texts that say to which series and place it belongs.
type shown struct {
	value          float64
	names, measure string
}

func shownIn(t *testing.T, mark string, table []byte) (all []shown) {
	rows, err := escape.FromCSV(table)
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range rows[1:] {
		names, measure, text := row[:min(2, len(row))], "", ""
		switch column := slices.IndexFunc(rows[0], func(heading string) bool { return heading != "" }); {
		case mark == "table":
			names, measure, text = row[:column], rows[0][column], row[column]
		case mark == "cdf" && row[4] == "p50":
			measure, text = row[3], row[5]
		case mark == "box" && row[4] == "p50", mark != "box" && mark != "cdf":
			names, measure, text = row[:4], row[4], row[5]
		default:
			continue
		}
		value, err := strconv.ParseFloat(text, 64)
		if err != nil {
			t.Fatalf("the row %q has no number", row)
		}
		all = append(all, shown{value, strings.Join(names, " | "), measure})
	}
	return all
}

var (
	wordOrNumber = regexp.MustCompile(`[A-Za-z]+|\d+`)
	ratioName    = regexp.MustCompile(`([^|,(]|\([^)]*\))* / ([^|,(]|\([^)]*\))*`)
	remedy       = regexp.MustCompile(`; (write|remove|use|try|add|specify|there are|the valid names are)`)
)

// check compares the numbers and names of a figure with the trials.
func (s *section) check(all []shown, trials []results.Trial) (errs []error) {
	seen := map[point]bool{}
	for _, x := range all {
		words := wordOrNumber.FindAllString(ratioName.ReplaceAllString(x.names, ""), -1)
		var named point
		for d, values := range dimensionValues {
			var fixed []string
			for _, o := range s.operands {
				if o[d] != "" && !slices.Contains(fixed, o[d]) {
					fixed = append(fixed, o[d])
				}
			}
			mentioned := slices.DeleteFunc(slices.Clone(values), func(v string) bool { return !slices.Contains(words, valueNames[v]) })
			inMeasure := !slices.ContainsFunc(fixed, func(v string) bool {
				return !slices.Contains(wordOrNumber.FindAllString(x.measure+" "+x.names, -1), valueNames[v]) && !strings.Contains(x.measure, v)
			})
			switch {
			case len(fixed) == 2 && (!inMeasure || len(mentioned) == 1):
				errs = append(errs, fmt.Errorf("the ratio of %q has the names %q and %q", fixed, x.names, x.measure))
			case !s.dependsOn(d) && len(fixed) == 1 && len(mentioned) > 0 && !slices.Equal(mentioned, fixed):
				errs = append(errs, fmt.Errorf("the data of %s have the name %q", fixed[0], x.names))
			case s.dependsOn(d) && len(mentioned) == 1:
				named[d] = mentioned[0]
			}
		}
		if want := s.valueAt(named, trials); math.Abs(x.value-want) > 0.001*want {
			errs = append(errs, fmt.Errorf("%q has the value %g, want %g", x.names, x.value, want))
		}
		if seen[named] {
			errs = append(errs, fmt.Errorf("%q is drawn twice", x.names))
		}
		seen[named] = true
	}
	for i := range trials {
		p, isDrawn := pointOf(&trials[i]), false
		for named := range seen {
			isDrawn = isDrawn || named.covers(p)
		}
		if s.where.covers(p) && !isDrawn {
			return append(errs, fmt.Errorf("no value stands for the cell %q", p))
		}
	}
	return errs
}

// measured returns the results of a scenario's trials.
func measured(t *testing.T, text string) *results.Data {
	t.Helper()
	s, err := scenario.LoadText("measured.toml", []byte(text), scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return resultsOf(t, s)
}

func resultsOf(t *testing.T, s *scenario.Scenario) *results.Data {
	t.Helper()
	d := &results.Data{Manifest: syntheticResults(t, s, 1).Manifest, Run: results.Run{Corrections: results.Format}}
	for i := range s.Cells {
		d.Manifest.Cells[i].Trials = s.Cells[i].Trials
		_, err := run.Run(context.Background(), &s.Cells[i], run.Options{Jobs: 1, Ended: func(_ int, r *run.TrialResult) {
			d.Trials.Add(&r.Rows[0])
			d.Latencies = append(d.Latencies, r.Latencies...)
			d.Windows = append(d.Windows, r.Windows...)
			d.Timeline, d.Visible = append(d.Timeline, r.Moments...), append(d.Visible, r.Visible...)
			d.Reads, d.Regions = append(d.Reads, r.Reads...), append(d.Regions, r.Regions...)
		}})
		if err != nil {
			t.Fatal(err)
		}
	}
	return d
}

// build builds the first figure of a scenario from other results. The builder is nil if the figure is not drawn.
func build(t *testing.T, d *results.Data, text string) (b *builder, warnings string) {
	t.Helper()
	file, err := figure.Read(text)
	if err != nil {
		t.Fatal(err)
	}
	r := Request{Warn: func(of []string) { warnings += strings.Join(of, "\n") }}
	b, err = r.buildFigure(figure.NewSource(d, file), &file.Figures[0])
	if err != nil {
		t.Fatalf("the figure cannot be built: %v\n%s", err, text)
	}
	return b, warnings
}

func TestADrawnSectionIsRefusedOrHasTheRightValuesAndNames(t *testing.T) {
	need.Slow(t)
	d := measured(t, sectionBase+"mark = 'cdf'\ny = 'elect_ms'")
	firstLine, outcomes := strings.Count(sectionBase, "\n")-1, map[string]int{}
	path := filepath.Join(t.TempDir(), "drawn.toml")
	for seed := *firstSection; seed < *firstSection+*sections; seed++ {
		s := drawSection(rand.New(rand.NewPCG(uint64(seed), 0)))
		if err := os.WriteFile(path, []byte(sectionBase+s.text), 0o666); err != nil {
			t.Fatal(err)
		}
		loaded, err := scenario.Load([]string{path}, scenario.Options{})
		refusals, _ := errors.AsType[scenario.Problems](err)
		var b *builder
		if err == nil {
			var warnings string
			b, warnings = build(t, d, sectionBase+s.text)
			if b == nil {
				refusals = loaded[0].Warnings()
			}
			if b == nil && !strings.Contains(warnings, "figure f is not drawn") {
				t.Errorf("seed %d: the figure is missing with the warnings %q, want one that says so\n%s", seed, warnings, s.text)
			}
		}
		if b == nil {
			outcomes["refused"]++
			if len(refusals) == 0 || refusals[0].Line < firstLine || !remedy.MatchString(refusals[0].Text) {
				t.Errorf("seed %d: the section is refused with %v, want one of its lines and a remedy\n%s", seed, refusals, s.text)
			}
			continue
		}
		outcomes[s.mark]++
		styledFigure{drawing: b.drawing}.record()
		if errs := s.check(shownIn(t, s.mark, b.table), d.Trials.List()); errs != nil {
			t.Errorf("seed %d: %v\n%s\n%s", seed, errors.Join(errs...), s.text, b.table)
		}
	}
	t.Log(outcomes)
	if len(outcomes) < 8 || outcomes["refused"] > *sections/2 {
		t.Errorf("outcomes = %v, want all marks, and refusals for less than half", outcomes)
	}
}
