package marks

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"raftzab/bench/verdict"
	"raftzab/internal/study/analysis"
	"raftzab/internal/text/number"
	"raftzab/plots/figure"
	"raftzab/results"
)

var statistic = regexp.MustCompile(`^(median|mean|share|max|min|quantile)\(`)

var statistics = map[string]string{
	"median": "medians", "mean": "means", "share": "shares", "max": "maxima", "min": "minima", "quantile": "percentiles",
}

// A trialCount holds, for each mode, the smallest and the largest number of trials in a point or sample.
type trialCount map[string][2]int

func (t trialCount) add(mode string, n int) {
	was, ok := t[mode]
	if !ok {
		was = [2]int{n, n}
	}
	t[mode] = [2]int{min(was[0], n), max(was[1], n)}
}

func (t trialCount) String() string {
	text := func(mode string) string {
		if n := t[mode]; n[0] < n[1] {
			return number.Count(n[0]) + " to " + number.Count(n[1])
		}
		return number.Count(t[mode][1])
	}
	if len(t) == 2 && t["sim"] != t["live"] {
		return text("sim") + " simulated, " + text("live") + " real"
	}
	if _, live := t["live"]; live {
		return text("live")
	}
	if _, sim := t["sim"]; sim {
		return text("sim") + " simulated"
	}
	return text("conversation")
}

// A tally counts the trials behind the values of a chart.
type tally struct {
	words          string // the plotted statistics, such as "medians"
	trials         trialCount
	series         int
	censored       float64  // the highest share of censored trials
	censoredSeries []string // labels

	unfinished, withoutFault int // the most trials that a value leaves out; see verdict.Value

	requests     int     // the fewest requests behind a statistic of single requests, or 0
	failed       float64 // the highest share of them that failed
	failedSeries []string

	// These say whether any value has an interval, has too few trials for one, is infinite, or shows single trials.
	intervals, tooFew, arrows, singles bool
}

// tallyOf counts the trials of a chart. The flag says whether its values leave out the censored ones.
func tallyOf(p *chart, withoutCensored bool) *tally {
	t := &tally{trials: trialCount{}}
	add := func(s *figure.Series, n, censored int) {
		t.trials.add(s.Mode, n)
		if censored > 0 && !slices.Contains(t.censoredSeries, s.Label) {
			t.censoredSeries = append(t.censoredSeries, s.Label)
		}
		if withoutCensored {
			n += censored
		}
		t.censored = max(t.censored, float64(censored)/float64(max(n, 1)))
	}
	p.forEachSeries(func(s *figure.Series) {
		t.series++
		if s.Sample != nil {
			add(s, len(s.Sample), s.Sample.Censored())
		}
		addRequests := func(v verdict.Value) {
			if v.Requests > 0 {
				t.requests, t.failed = min(cmp.Or(t.requests, v.Requests), v.Requests), max(t.failed, v.Failed)
			}
			if v.Failed > 0 && !slices.Contains(t.failedSeries, s.Label) {
				t.failedSeries = append(t.failedSeries, s.Label)
			}
		}
		if median, ok := s.Quantiles[0.5]; ok {
			add(s, median.N, 0)
			addRequests(median)
		}
		for _, x := range s.Points {
			for _, v := range x.Values {
				addRequests(v)
				t.intervals = t.intervals || v.Interval != nil && p.f.Mark == figure.Table
			}
			if v := lastMeasured(x.Values); v.N > 0 {
				if math.IsInf(v.X, 1) {
					t.arrows, v.Censored = true, 0
				}
				add(s, v.N, v.Censored)
				t.unfinished, t.withoutFault = max(t.unfinished, v.Unfinished), max(t.withoutFault, v.WithoutFault)
				t.singles, t.intervals, t.tooFew = t.singles || x.Trials != nil, t.intervals || v.Interval != nil, t.tooFew || v.N < results.LeastForInterval
			}
		}
	})
	var kinds []string
	for _, text := range append(slices.Clip(p.f.Measures), p.f.Y) {
		if m := statistic.FindStringSubmatch(text); m != nil && !slices.Contains(kinds, statistics[m[1]]) {
			kinds = append(kinds, statistics[m[1]])
		}
	}
	t.words = cmp.Or(strings.Join(kinds, " and "), "values")
	if len(kinds) > 2 {
		t.words = strings.Replace(t.words, " and ", ", ", len(kinds)-2)
	}
	if n := p.firstNeutral(); n != nil && len(kinds) == 1 && !slices.ContainsFunc(p.panels, func(o figure.Panel) bool { return o.Neutral == nil || o.Parts != nil }) {
		t.words = map[float64]string{0: "differences of ", 1: "ratios of "}[*n] + t.words
	}
	return t
}

// lastMeasured returns the last value that is not missing.
func lastMeasured(values []verdict.Value) (last verdict.Value) {
	for _, v := range values {
		if v.N > 0 {
			last = v
		}
	}
	return last
}

// sizes returns the numbers of trials, and that of their requests if these are what is counted.
func (t *tally) sizes() string {
	text := t.trials.String() + " trials"
	if text == "1 simulated trials" || text == "1 trials" {
		text = strings.TrimSuffix(text, "s")
	}
	if t.requests > 0 {
		text += fmt.Sprintf(", with at least %s requests for each value", number.Count(t.requests))
	}
	return text
}

func (t *tally) plain() string { return t.words + ", n = " + t.sizes() }

// arrowsMean returns the sentence about the arrows that stand for infinite values.
func (t *tally) arrowsMean() string {
	switch {
	case t.failed > 0:
		return "Arrows: the value falls on a failed request"
	case t.words == "means":
		return "Arrows: the mean is unknown, because a trial reached the time limit"
	}
	return "Arrows: not reached within the time limit in most trials"
}

func (t *tally) withIntervals() string {
	switch {
	case !t.intervals:
		return t.plain()
	case t.tooFew:
		return fmt.Sprintf("%s, n = %s; with 95 %% intervals from %d trials on", t.words, t.sizes(), results.LeastForInterval)
	}
	return fmt.Sprintf("%s with 95 %% intervals, n = %s", t.words, t.sizes())
}

// A wording has what a mark says of its statistics, of live beside simulated values, of arrows, and of censored trials.
type wording struct{ statistics, bothModes, arrows, censored string }

var latencyColumn = regexp.MustCompile(`\b(commit|read)_p\d+_ms\b`)

// addStatistics adds the sentences of a wording that apply.
func (c *caption) addStatistics(p *chart, t *tally, w wording) {
	addIf := func(is bool, text string) {
		if is {
			c.addf("%s", text)
		}
	}
	_, live := t.trials["live"]
	_, sim := t.trials["sim"]
	addIf(len(t.trials) > 0, w.statistics)
	addIf(t.singles, "Small dots: single trials")
	addIf(live && sim, w.bothModes)
	addIf(live && !sim && !strings.Contains(strings.ToLower(p.f.Title), "real"), "Real processes")
	addIf(t.arrows, w.arrows)
	which := "Some trials"
	if t.censored >= 0.005 {
		which = fmt.Sprintf("Up to %.0f %% of trials", 100*t.censored)
	}
	if n := len(t.censoredSeries); n <= 2 && n < t.series {
		which += " of " + strings.Join(t.censoredSeries, " and ")
	}
	why := "reached the time limit"
	if latencyColumn.MatchString(p.f.Y + " " + strings.Join(p.f.Measures, " ")) {
		why += " or had too many failed requests"
	}
	addIf(t.censored > 0, which+" "+why+w.censored)
	addIf(t.unfinished > 0, fmt.Sprintf("Trials that %s are left out, up to %s per value", why, number.Count(t.unfinished)))
	addIf(t.withoutFault > 0, fmt.Sprintf("Trials whose fault found no target are left out, up to %s per value", number.Count(t.withoutFault)))
	c.addFailures(p, t)
	if p.f.Mark != figure.Box {
		c.addModes(p)
	}
}

var meanLatency = regexp.MustCompile(`mean\((where\()?[\w.]*_latency_ms`)

// addFailures says how the statistics treat failed requests. A mean or a box hides them, so it also gets a warning.
func (c *caption) addFailures(p *chart, t *tally) {
	if t.failed == 0 {
		return
	}
	hasMean := meanLatency.MatchString(p.f.Y + " " + strings.Join(p.f.Measures, " ") + " " + p.f.X)
	share, _ := strconv.ParseFloat(strconv.FormatFloat(100*t.failed, 'g', 2, 64), 64)
	whose := ""
	if n := len(t.failedSeries); n <= 2 && n < t.series {
		whose = " of " + strings.Join(t.failedSeries, " and ")
	}
	text := fmt.Sprintf("up to %s %% of the requests%s failed", number.FourDigits(share), whose)
	if hasMean {
		text += "; means leave them out"
	} else {
		text += "; they count as longer than all others"
	}
	c.addf("%s", text)
	if hasMean || p.f.Mark == figure.Box {
		p.warnf("%s", text)
	}
}

// addModes names the series that have a median between two modes, in the caption and in a warning.
func (c *caption) addModes(p *chart) {
	var labels []string
	p.forEachSeries(func(s *figure.Series) {
		label := cmp.Or(s.Label, figure.SystemName(s.System))
		for _, x := range s.Points {
			if slices.ContainsFunc(x.Values, func(v verdict.Value) bool { return v.Warning == analysis.BetweenModes }) && !slices.Contains(labels, label) {
				labels = append(labels, label)
			}
		}
	})
	if labels != nil {
		text := fmt.Sprintf("a median of %s lies %s. %s", strings.Join(labels, " and of "), analysis.BetweenModes, analysis.ModesAdvice)
		c.addf("%s", text)
		p.warnf("%s Write mean(...) instead of median(...)", text)
	}
}
