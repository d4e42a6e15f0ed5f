package caption

import (
	"cmp"
	"math"
	"slices"

	"raftzab/bench/verdict"
	"raftzab/internal/study/analysis"
	"raftzab/internal/text/number"
	"raftzab/plots/figure"
	"raftzab/results"
)

// A tally counts the trials behind the estimates of a figure.
type tally struct {
	mark   string
	words  string // the plotted statistics, such as "medians"
	trials trialCount
	series int

	censored       float64 // the highest share of censored trials
	censoredSeries labels

	unfinished, withoutFault int // the most trials that a value leaves out; see verdict.Value

	requests     int     // the fewest requests behind a statistic of single requests, or 0
	failed       float64 // the highest share of them that failed
	failedSeries labels

	betweenModes labels // the series that have a median between two modes

	// These say whether any value has an interval, has too few trials for one, is infinite, or shows single trials.
	intervals, tooFew, arrows, singles bool
}

func tallyOf(f *figure.Figure, panels []figure.Panel) *tally {
	t := &tally{mark: f.Mark, words: statisticsOf(f, panels), trials: trialCount{}}
	for _, panel := range panels {
		for i := range panel.Series {
			t.addSeries(&panel.Series[i])
		}
	}
	return t
}

func (t *tally) addSeries(s *figure.Series) {
	t.series++
	if s.Sample != nil {
		t.addTrials(s, len(s.Sample), s.Sample.Censored())
	}
	if median, ok := s.Quantiles[0.5]; ok {
		t.addTrials(s, median.N, 0)
		t.addRequests(s, median)
	}
	for _, x := range s.Points {
		t.addPoint(s, x)
	}
}

func (t *tally) addPoint(s *figure.Series, x figure.Point) {
	for _, v := range x.Values {
		t.addRequests(s, v)
		if v.Interval != nil && t.mark == figure.Table {
			t.intervals = true
		}
		if v.Warning == analysis.BetweenModes {
			t.betweenModes.add(cmp.Or(s.Label, figure.SystemName(s.System)))
		}
	}
	v := lastMeasured(x.Values)
	if v.N == 0 {
		return
	}
	if math.IsInf(v.X, 1) { // The arrow stands for the censored trials.
		t.arrows = true
		v.Censored = 0
	}
	t.addTrials(s, v.N, v.Censored)
	t.unfinished = max(t.unfinished, v.Unfinished)
	t.withoutFault = max(t.withoutFault, v.WithoutFault)
	t.singles = t.singles || x.Trials != nil
	t.intervals = t.intervals || v.Interval != nil
	t.tooFew = t.tooFew || v.N < results.LeastForInterval
}

func (t *tally) addTrials(s *figure.Series, n, censored int) {
	t.trials.add(s.Mode, n)
	if censored > 0 {
		t.censoredSeries.add(s.Label)
	}
	if t.mark == figure.Phases { // Its values leave out the censored trials.
		n += censored
	}
	t.censored = max(t.censored, float64(censored)/float64(max(n, 1)))
}

func (t *tally) addRequests(s *figure.Series, v verdict.Value) {
	if v.Requests > 0 {
		t.requests = min(cmp.Or(t.requests, v.Requests), v.Requests)
		t.failed = max(t.failed, v.Failed)
	}
	if v.Failed > 0 {
		t.failedSeries.add(s.Label)
	}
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

// labels lists the labels of some series, each once.
type labels []string

func (l *labels) add(label string) {
	if !slices.Contains(*l, label) {
		*l = append(*l, label)
	}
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
