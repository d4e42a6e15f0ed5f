package table

import (
	"flag"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"raftzab/internal/results"
	"raftzab/internal/text/terminal"
)

var (
	scenarioCount = flag.Int("scenarios", 12, "number of random scenarios")
	firstSeed     = flag.Uint64("first", 1, "seed of the first scenario")
)

func oneOf(random *rand.Rand, texts ...string) string { return texts[random.IntN(len(texts))] }

// randomScenario returns the arguments of simulate, and a figure.
func randomScenario(random *rand.Rand) (systems, keys, figure string) {
	systems = oneOf(random, "'raft'", "'zab'", raftAndZab, "'zab', 'raft', 'etcd'")
	keys = "limit = '6s'; " + oneOf(random, jitter, "network.delay = 'uniform(20ms, 60ms)'; ") +
		oneOf(random, "", "probe.interval = '20ms'; ") +
		fmt.Sprintf("fault = [{at = 'uniform(2s, 2.5s)', kind = '%s', target = '%s'}]; ",
			oneOf(random, "crash", "power-off", "isolate"), oneOf(random, "leader", "leader", "random", "majority"))
	ys := []string{"mean(elect_ms)", "elect_ms", "share(rounds > 1)", "100 * share(rounds > 1)", "max(detect_ms)", "mean(votes)"}
	if random.IntN(2) == 0 {
		keys += "observe = '" + oneOf(random, "1500ms", "300ms") + "'; workload = {clients = 3, keys = 2, rate = 100, reads = 0.5}; " +
			oneOf(random, "", "columns = ['read_p50_ms', 'commit_p50_ms']; ")
		ys = append(ys, "mean(t_max_ms)", "mean(commit_p50_ms)", "median(writes_failed)", "median(t_max_ms)")
	}
	keys += oneOf(random, "", "case = [{name = 'quick'}, {name = 'slow', 'disk.fsync' = '20ms'}]; ") +
		oneOf(random, "", "sweep = {'cluster.voters' = [3, 5]}", "sweep = {'cluster.voters' = [3, 5], 'network.loss' = [0, 0.01, 0.02]}")
	return systems, keys, figureOf(oneOf(random, ys...))
}

// statistic matches the expressions that recompute knows.
var statistic = regexp.MustCompile(`^(median|mean|max|share|quantile)\((\w+)(?: (>|==) (\d)|, (0.99))?\)$`)

// A truth is a statistic, computed without the packages of the analysis. Censored trials make low and high differ.
type truth struct {
	low, high float64
	margin    float64 // of a mean: the least that its interval must cover on each side
	slack     float64 // by how much the pooled histogram can differ from those of the trials
}

// recompute returns NaN if it does not know the expression.
func recompute(expression string, c testCell) truth {
	m := statistic.FindStringSubmatch(expression)
	if m == nil {
		return truth{low: math.NaN()}
	}
	if operation, ok := strings.CutSuffix(m[2], "_latency_ms"); ok {
		x := pooledQuantile(c, operation, map[string]float64{"median": 0.5, "quantile": 0.99, "max": 1}[m[1]])
		return truth{low: x, high: x, slack: 0.008 * x}
	}
	var lows, highs []float64
	for _, rows := range c.trials {
		s := rows[0].State(m[2])
		if math.IsNaN(s.Low) {
			continue
		}
		if limit, err := strconv.ParseFloat(m[4], 64); err == nil {
			one := map[bool]float64{true: 1}
			if m[3] == ">" {
				s.Low, s.High = one[s.Low > limit], one[s.High > limit]
			} else {
				s.Low, s.High = one[s.Low == limit && s.High == limit], one[s.Low <= limit && limit <= s.High]
			}
		}
		lows, highs = append(lows, s.Low), append(highs, s.High)
	}
	if lows == nil || m[1] == "quantile" {
		return truth{low: math.NaN()}
	}
	x := truth{low: summarize(m[1], lows), high: summarize(m[1], highs)}
	if n := float64(len(lows)); m[1] == "mean" && !results.ColumnOf(m[2]).IsShare() {
		for _, value := range lows {
			x.margin += (value - x.low) * (value - x.low)
		}
		x.margin = min(x.low, 1.5*math.Sqrt(x.margin/n/(n-1))) // a skewed interval is shorter on one side
	}
	return x
}

func summarize(name string, values []float64) (sum float64) {
	slices.Sort(values)
	switch n := len(values); name {
	case "median":
		return (values[(n-1)/2] + values[n/2]) / 2
	case "max":
		return values[n-1]
	}
	for _, x := range values {
		sum += x
	}
	return sum / float64(len(values))
}

// pooledQuantile lists each request of each trial. A failed one takes for ever.
func pooledQuantile(c testCell, operation string, q float64) float64 {
	var all []float64
	for _, row := range c.latencies {
		if row.Operation != operation {
			continue
		}
		all = append(all, slices.Repeat([]float64{math.Inf(1)}, row.Failed)...)
		for bucket := range strings.FieldsSeq(row.Histogram) {
			var ms float64
			var n int
			fmt.Sscanf(bucket, "%g:%d", &ms, &n)
			all = append(all, slices.Repeat([]float64{ms}, n)...)
		}
	}
	if all == nil || q == 0 {
		return math.NaN()
	}
	slices.Sort(all)
	return all[int(math.Ceil(q*float64(len(all))-1e-6))-1]
}

func (x truth) times(unit float64) truth {
	return truth{unit * x.low, unit * x.high, unit * x.margin, unit * x.slack}
}

var (
	bounds   = regexp.MustCompile(`^(?:≥ (\S+)|(\S+) to (\S+))$`)
	interval = regexp.MustCompile(`^(\S+) (?:±(\S+)%|\[(no bound|\S+), (no bound|\S+)\])$`)
)

// check returns the kind of a text, and whether it is true.
func (x truth) check(text string) (kind string, ok bool) {
	orElse := func(text string, otherwise float64) float64 {
		if x, err := strconv.ParseFloat(text, 64); err == nil {
			return x
		}
		return otherwise
	}
	switch m := bounds.FindStringSubmatch(text); {
	case math.IsInf(x.low, 1):
		return "failure", strings.HasSuffix(text, "failed")
	case strings.HasPrefix(text, "0/"):
		return "none", x.low == 0 && x.high == 0
	case m != nil:
		low, high := orElse(m[1]+m[2], 0), orElse(m[3], math.Inf(1))
		return "bound", x.low < x.high && low <= x.low+1e-9 && low >= 0.99*x.low && high >= x.high-1e-9 && high <= 1.01*x.high
	case x.low < x.high:
		return "bound", text == "unknown" && x.low == 0
	}
	m := interval.FindStringSubmatch(text)
	if m == nil {
		return "number", x.isRounded(text, x.low) && leadingNumber.FindString(text) == text
	}
	low, high := orElse(m[3], math.Inf(-1)), orElse(m[4], math.Inf(1))
	if m[2] != "" {
		low, high = x.low*(1-orElse(m[2], math.NaN())/100), x.low*(1+orElse(m[2], math.NaN())/100)
	}
	return "interval", x.isRounded(text, x.low) &&
		(low <= x.low-x.margin || x.isRounded(m[3], x.low-x.margin)) && (high >= x.low+x.margin || x.isRounded(m[4], x.low+x.margin))
}

var leadingNumber = regexp.MustCompile(`^[-+]?\d+(\.(\d+))?`)

// isRounded reports whether a text begins with x, to the digits that it has.
func (t truth) isRounded(text string, x float64) bool {
	m := leadingNumber.FindStringSubmatch(text)
	if m == nil {
		return false
	}
	printed, _ := strconv.ParseFloat(m[0], 64)
	return math.Abs(printed-x) <= 0.5001*math.Pow10(-len(m[2]))+t.slack
}

// isChange reports whether a text says how x differs from a baseline, or makes no statement.
func isChange(text string, x, base truth) bool {
	ratio := x.low / base.low
	switch slack := ratio * (x.slack/x.low + base.slack/base.low); {
	case text == "" || strings.ContainsAny(text, "~?≥≤") || math.IsNaN(x.low-base.low):
		return true
	case strings.Contains(text, "%"):
		return truth{slack: 100 * nanToZero(slack)}.isRounded(text, 100*(ratio-1))
	case strings.Contains(text, "×"):
		return truth{slack: nanToZero(slack)}.isRounded(text, ratio)
	}
	return x.isRounded(text, x.low-base.low)
}

func nanToZero(x float64) float64 {
	if math.IsNaN(x) {
		return 0
	}
	return x
}

// read checks each number of a scenario's table against its trials, and looks for it in the line of its setting. It returns
// the texts by expression and cell, and counts their kinds.
func read(t *testing.T, figure string, cells []testCell, kinds map[string]int) map[string]string {
	text := printCells(figure, cells...)
	var verbose strings.Builder
	PrintSummary(&verbose, measurementOf(figure, cells...), Options{Verbose: true})
	if regexp.MustCompile(`NaN|Inf\b`).MatchString(text+verbose.String()) || terminal.Widest(strings.Split(text, "\n")) > terminal.Width {
		t.Errorf("a number is not finite, or a line is too long:%s%s", text, &verbose)
	}
	s := newSummary(newEstimator(measurementOf(figure, cells...)), Options{})
	s.chooseQuantities()
	p, g, all := s.print(io.Discard), s.grids[0], map[string]string{}
	for _, at := range slices.Clone(p.used) {
		q, cell := at.q, at.cell
		r := g.rows[slices.IndexFunc(g.rows, func(r row) bool { return slices.Contains(r, cell) })]
		unit := map[bool]float64{false: 1, true: 100}[q.inPercent]
		got, x, change := s.entryOf(q, cell), recompute(q.expression, cells[cell]).times(unit), ""
		if base := r.cells()[0]; base != cell {
			change = strings.TrimRight(p.change(q, cell, base), " "+superscripts)
		}
		all[fmt.Sprint(q.expression, cell)] = got.value + " " + change
		if math.IsNaN(x.low) || q.readings[cell].Value == nil {
			continue
		}
		kind, ok := x.check(got.value)
		kinds[kind]++
		if x.slack > 0 {
			kinds["pooled"]++
		}
		if !ok || !isChange(change, x, recompute(q.expression, cells[r.cells()[0]]).times(unit)) {
			t.Errorf("%s of %s is %q with the change %q, but the trials give %+v:%s", q.expression, &cells[cell].Cell, got.value, change, x, text)
		}
		if slowest := recompute(q.slowest(), cells[cell]); got.slowest != "" {
			if _, ok := slowest.check(got.slowest); !ok {
				t.Errorf("%s of %s is %q, but the trials give %+v", q.slowest(), &cells[cell].Cell, got.slowest, slowest)
			}
			kinds["slowest"]++
		}
		var fields []string
		for _, d := range g.down {
			fields = append(fields, regexp.QuoteMeta(r.textIn(d.names)))
		}
		line := strings.Join(slices.Concat(fields, []string{regexp.QuoteMeta(got.value), regexp.QuoteMeta(change)}), `.*`)
		isSaid := regexp.MustCompile(regexp.QuoteMeta(q.heading) + ": .*" + regexp.QuoteMeta(got.value)).MatchString(flat(text))
		if !isSaid && !regexp.MustCompile(line).MatchString(text) && !(strings.HasPrefix(got.value, "0") && strings.Contains(text, " other rows")) {
			t.Errorf("no line has %s:%s", line, text)
		}
	}
	return all
}

func TestEveryNumberFollowsFromTheTrialsAndNoFigureChangesIt(t *testing.T) {
	kinds := map[string]int{}
	for seed := *firstSeed; seed < *firstSeed+uint64(*scenarioCount); seed++ {
		systems, keys, figure := randomScenario(rand.New(rand.NewPCG(seed, 0)))
		cells := simulate(t, int(seed), 10, systems, keys)
		without, with := read(t, "", cells, kinds), read(t, figure, cells, kinds)
		for place, text := range without {
			if other, isKept := with[place]; isKept && other != text {
				t.Errorf("%s changes %s from %q to %q", figure, place, text, other)
			}
		}
		if t.Failed() {
			t.Fatalf("seed %d: %s; %s", seed, systems, keys)
		}
	}
	t.Logf("recomputed: %v", kinds)
	for kind := range strings.FieldsSeq("none number interval bound failure pooled slowest") {
		if kinds[kind] == 0 {
			t.Errorf("no table has a value of the kind %s", kind)
		}
	}
}
