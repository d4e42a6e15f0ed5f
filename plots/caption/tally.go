package caption

import (
	"cmp"
	"math"

	"raftzab/analysis/estimate"
	"raftzab/analysis/verdict"
	"raftzab/internal/lists"
	"raftzab/internal/results"
	"raftzab/internal/text/number"
	"raftzab/plots/figure"
)

// A tally counts the trials behind the estimates of a figure.
type tally struct {
	mark   string
	words  string // the plotted statistics, such as "medians"
	trials trialCount
	series int

	censored       float64 // the highest share of censored trials
	censoredSeries labels

	unfinished, absent int // the most trials that a value leaves out; see verdict.Value

	requests     int     // the fewest requests behind a statistic of single requests, or 0
	failed       float64 // the highest share of them that failed
	failedSeries labels

	// These say whether any value has an interval, has too few trials for one, is infinite, or shows single trials.
	intervals, tooFew, arrows, singles bool

	notRecovered bool // some value has the sign of a cluster that had not recovered

	open     bool   // unfinished trials leave some value open
	wide     bool   // see figure.Point.Wide
	openEnds labels // why intervals have an open end
}

func tallyOf(f *figure.Figure, panels []figure.Panel) *tally {
	t := &tally{mark: f.Mark, words: statisticsOf(f), trials: trialCount{}}
	for _, panel := range panels {
		for _, s := range panel.Series {
			if panel.SeriesAxis != "" { // The label is a bare value, which only the axis explains.
				s.Label = panel.SeriesAxis + " " + s.Label
			}
			t.addSeries(&s)
		}
	}
	return t
}

func (t *tally) addSeries(s *figure.Series) {
	t.series++
	if median, ok := s.Quantiles[0.5]; ok {
		t.trials.add(s.Mode, median.N)
		t.addIncomplete(s, median)
		t.addRequests(s, median)
	}
	for _, x := range s.Points {
		if !x.Empty {
			t.addPoint(s, x)
		}
	}
}

func (t *tally) addPoint(s *figure.Series, x figure.Point) {
	for _, v := range x.Values {
		t.addRequests(s, v)
		t.addIncomplete(s, v)
		if v.Interval == nil || v.Bounds != nil {
			continue
		}
		t.intervals = t.intervals || t.mark == figure.Table
		t.wide = t.wide || x.Wide
		if estimate.OfValue(v).HasOpenEnd() {
			t.openEnds.add(whyOpenEnd(v))
		}
	}
	v := lastMeasured(x.Values)
	if v.N == 0 {
		return
	}
	t.trials.add(s.Mode, v.N)
	t.arrows = t.arrows || (math.IsInf(v.X, 1) && v.Bounds == nil)
	t.singles = t.singles || len(x.Trials) > 0
	t.intervals = t.intervals || (v.Interval != nil && v.Bounds == nil)
	t.tooFew = t.tooFew || v.N < results.LeastForInterval
}

func (t *tally) addIncomplete(s *figure.Series, v verdict.Value) {
	if v.Censored > 0 {
		t.censoredSeries.add(s.Label)
		t.censored = max(t.censored, float64(v.Censored)/float64(max(v.N, v.Censored)))
	}
	t.open = t.open || v.Bounds != nil && v.Censored > 0 // else it is a ratio that the warning not-recovered explains
	t.notRecovered = t.notRecovered || v.NotRecovered > 0
	t.unfinished = max(t.unfinished, v.Unfinished)
	t.absent = max(t.absent, v.Absent)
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

// labels lists some texts, such as the labels of series, each once.
type labels []string

func (l *labels) add(label string) {
	*l = lists.AppendNew(*l, label)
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

func (t trialCount) isOne() bool {
	for _, n := range t {
		if n != [2]int{1, 1} {
			return false
		}
	}
	return len(t) > 0
}

func (t trialCount) String() string {
	text := func(mode string) string {
		if n := t[mode]; n[0] < n[1] {
			return number.Count(n[0]) + " to " + number.Count(n[1])
		}
		return number.Count(t[mode][1])
	}
	if len(t) == 2 && t["sim"] != t["live"] {
		return text("sim") + " simulated and " + text("live") + " real"
	}
	if _, live := t["live"]; live {
		return text("live")
	}
	if _, sim := t["sim"]; sim {
		return text("sim") + " simulated"
	}
	return text("conversation")
}
