package caption

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"raftzab/analysis/expression"
	"raftzab/analysis/verdict"
	"raftzab/internal/results"
	"raftzab/internal/text/number"
	"raftzab/internal/text/prose"
	"raftzab/plots/figure"
)

// A wording has what a mark says of its statistics, of live beside simulated values, and of arrows.
type wording struct{ statistics, bothModes, arrows string }

// addStatistics adds the sentences of a wording that apply.
func (c *draft) addStatistics(t *tally, w wording) {
	_, live := t.trials["live"]
	_, sim := t.trials["sim"]
	c.addIf(len(t.trials) > 0, w.statistics)
	c.addIf(c.Remarks.OpenEnds, "Dotted whiskers have no bound, because "+t.whyOpenEnds())
	c.addIf(t.openEnds != nil && t.mark == figure.Table, "No bound: "+t.whyOpenEnds())
	c.addIf(t.wide, "Requests within a trial are correlated, so some intervals are much wider than the trials' range")
	c.addIf(t.requests == 0 && c.shows(medianOfTrial), "Each trial contributes its median")
	c.addKey(t.singles, "Small dots: single trials")
	c.addKey(live && sim, w.bothModes)
	c.addIf(live && !sim && !strings.Contains(strings.ToLower(c.Figure.Title), "real"), "Real processes")
	c.addIf(t.arrows, w.arrows)
	c.addUnfinished(t)
	c.addFailures(t)
}

// whyOpenEnds says why some intervals lack an end.
func (t *tally) whyOpenEnds() string {
	if t.openEnds == nil {
		return noLimit
	}
	return strings.Join(t.openEnds, ", or ")
}

const noLimit = "the trials do not limit the interval on that side"

// whyOpenEnd says why the interval of a value lacks an end.
func whyOpenEnd(v verdict.Value) string {
	switch x, _ := v.Inference(); {
	case x.NeedsRequests:
		return "a percentile has too few independent requests"
	case v.Needs != "":
		return "a two-sided interval needs " + v.Needs
	case v.Failed > 0:
		return "that end falls on a failed request"
	case v.Censored > 0:
		return "that end depends on a censored trial"
	}
	return noLimit
}

// medianOfTrial lists the columns that contain a median.
var medianOfTrial = []string{"commit_p50_ms", "read_p50_ms", "apply_lag_p50_ms"}

func hasMeanLatency(text string) bool {
	isMean := func(s expression.Statistic) bool { return s.Name == "mean" && s.OfRequests() }
	return slices.ContainsFunc(expression.Parse(text).Statistics(), isMean)
}

// addFailures says how the statistics treat failed requests.
func (c *draft) addFailures(t *tally) {
	if t.failed == 0 {
		return
	}
	hasMean := slices.ContainsFunc(append([]string{c.Figure.X, c.Figure.Y}, c.Figure.Measures...), hasMeanLatency)
	text := fmt.Sprintf("up to %s of the requests%s failed", number.Share(t.failed), t.ofSeries(t.failedSeries))
	if hasMean {
		text += "; means exclude them"
	} else {
		text += "; they rank as the slowest"
	}
	c.addf("%s", text)
}

// ofSeries returns words such as " for Raft and Zab". It returns "" for more than two series, for all, and for bare modes.
func (t *tally) ofSeries(some labels) string {
	words := new(figure.Source).Words() // those of all drawn figures
	isMode := slices.Contains(some, words.Simulated) || slices.Contains(some, words.Live)
	if len(some) > 2 || len(some) == t.series || isMode {
		return ""
	}
	return " for “" + strings.Join(some, "” and “") + "”" // a label can be a whole clause
}

// sizes returns the numbers of trials, and that of their requests if these are what is counted.
func (t *tally) sizes() string {
	text := t.trials.String() + " trials"
	if t.trials.isOne() {
		text = t.trials.String() + " trial"
	}
	if t.requests > 0 {
		text += fmt.Sprintf(" and at least %s requests per value", number.Count(t.requests))
	}
	return text
}

func (t *tally) plain() string { return t.words + ", n = " + t.sizes() }

// arrowsMean returns the sentence about the arrows that stand for infinite values.
func (t *tally) arrowsMean() string {
	switch {
	case t.failed > 0, t.censored > 0: // Unfinished trials give bounds, and no infinite value.
		return "Arrows: the value falls on a failed request"
	case t.words == statistics["mean"]:
		return "Arrows: the mean is unknown, because a trial ended too early"
	}
	return "Arrows: not reached before the end of most trials"
}

func (t *tally) withIntervals() string {
	switch {
	case !t.intervals:
		return t.plain()
	case t.tooFew:
		return fmt.Sprintf("%s, n = %s; with 95%% intervals where n ≥ %d%s",
			t.words, t.sizes(), results.LeastForInterval, t.exceptions())
	}
	return fmt.Sprintf("%s with 95%% confidence intervals%s, n = %s", t.words, t.exceptions(), t.sizes())
}

var extremes = regexp.MustCompile(statistics["max"] + "|" + statistics["min"])

// exceptions names the statistics that have no interval.
func (t *tally) exceptions() string {
	names := extremes.FindAllString(t.words, -1)
	if names == nil {
		return ""
	}
	return " (none for " + strings.Join(names, " and ") + ")"
}

var statistics = map[string]string{
	"median": "medians", "mean": "means", "share": "proportions", "max": "maxima", "min": "minima", "quantile": "percentiles",
	"sum": "totals",
}

// statisticsOf names the statistics that a figure shows, such as "ratios of medians".
func statisticsOf(f *figure.Figure) string {
	var kinds []string
	for _, text := range append(slices.Clip(f.Measures), f.Y) {
		if kind := kindOf(expression.Parse(text)); kind != "" && !slices.Contains(kinds, kind) {
			kinds = append(kinds, kind)
		}
	}
	return cmp.Or(prose.List(kinds), "values")
}

// kindOf names the values of one expression, or returns "". The name of a statistic would misdescribe arithmetic on several.
func kindOf(t *expression.Tree) string {
	name := t.Leading().Name
	of := " of " + statistics[name]
	switch isOther := func(s expression.Statistic) bool { return s.Name != name }; {
	case statistics[name] == "" || slices.ContainsFunc(t.Statistics(), isOther):
		of = ""
	case name == "sum":
		of = " of sums"
	}
	switch {
	case t.IsRatio() && name != "":
		return "ratios" + of
	case t.IsDifference():
		return "differences" + of
	}
	return statistics[name]
}
