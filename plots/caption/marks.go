package caption

import (
	"fmt"
	"slices"
	"strings"

	"raftzab/analysis"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/text/number"
	"raftzab/internal/text/prose"
	"raftzab/plots/figure"
)

// These sentences say how a mark tells live from simulated values.
const (
	filledOrHollow = "Filled points: real processes; hollow: simulated"
	linesOrPoints  = "Lines: simulated; points: real processes"
	areasOrLines   = "Areas: real processes; lines: simulated"
	solidOrPale    = "Solid bars: real processes; pale: simulated"
)

// addMark says how to read the type of figure, and how many trials are behind it.
func (c *draft) addMark() {
	t := tallyOf(c.Figure, c.Panels)
	switch c.Figure.Mark {
	case figure.Line:
		c.addLine(t)
	case figure.CDF:
		c.addCDF(t)
	case figure.Histogram:
		c.addStatistics(t, wording{statistics: "Fractions per bin, n = " + t.sizes(), bothModes: areasOrLines})
		c.addIf(t.censored+t.failed > 0, "They are in the denominator, but in no bar")
	case figure.Dots:
		c.addStatistics(t, wording{statistics: t.withIntervals(), bothModes: filledOrHollow})
	case figure.Bar:
		c.addStatistics(t, wording{statistics: t.withIntervals(), bothModes: solidOrPale, arrows: t.arrowsMean()})
	case figure.Box:
		c.addBox(t)
	case figure.Heatmap:
		c.addHeatmap(t)
	case figure.Phases:
		if c.Figure.StacksShares() {
			c.addStatistics(t, wording{statistics: fmt.Sprintf("Fractions of n = %s", t.sizes())})
			break
		}
		what := "trials"
		if c.Figure.StacksTimes() {
			what = "elections"
		}
		means := fmt.Sprintf("Means of %s %s, with 95%% intervals of the sum", t.trials, what)
		if t.tooFew {
			means += fmt.Sprintf(" where n ≥ %d", results.LeastForInterval)
		}
		c.addStatistics(t, wording{statistics: means})
	case figure.Timeline:
		c.addTimeline()
	case figure.Rate:
		c.addRate()
	case figure.Visibility:
		c.addVisibility()
	case figure.Map:
		c.addStatistics(t, wording{statistics: t.plain()})
	case figure.Boundary, figure.Effects:
	default: // such as a table
		if len(c.Panels) > 0 && c.Panels[0].Columns != nil && len(c.Panels[0].Parts) == 1 {
			c.addf("Values: %s", c.Panels[0].Parts[0])
		}
		c.addStatistics(t, wording{statistics: t.withIntervals()})
	}
	for _, sentence := range c.Remarks.Answer {
		c.addf("%s", sentence)
	}
	c.addLeftOutTrials(t, c.irregularCells())
}

func (c *draft) addLine(t *tally) {
	c.addStatistics(t, wording{statistics: t.withIntervals(), bothModes: linesOrPoints, arrows: t.arrowsMean()})
	if c.Panels[0].Along == "" {
		return
	}
	name := func(key string) string { return settings.WordsOf(key).Name }
	parts := labels{name(c.Panels[0].Along)}
	for _, panel := range c.Panels {
		for _, s := range panel.Series {
			if s.Along != "" && s.Along != panel.Along {
				parts.add("or the " + name(s.Along) + " for " + s.Label)
			}
		}
	}
	c.addf("Each line is traced by varying the %s", strings.Join(parts, ", "))
}

func (c *draft) addCDF(t *tally) {
	what := "Cumulative distributions"
	if c.Figure.Tail {
		what = "Complementary cumulative distributions"
	}
	c.addStatistics(t, wording{statistics: what + ", n = " + t.sizes(), bothModes: filledOrHollow})
}

func (c *draft) addBox(t *tally) {
	of := "trials"
	if t.requests > 0 {
		of = "requests"
	}
	ends := c.Panels[0].Parts
	c.addStatistics(t, wording{
		statistics: fmt.Sprintf("Boxes: quartiles and median of all %s; whiskers: %s and %s; n = %s",
			of, ends[0], ends[len(ends)-1], t.sizes()),
		bothModes: "Solid boxes: real processes; pale: simulated",
		arrows:    "Arrows: the percentile falls on a failed request, or on a censored trial",
	})
}

func (c *draft) addHeatmap(t *tally) {
	arrows := "> limit: not reached before the end of the trials"
	if t.failed+t.censored > 0 {
		arrows = "Failed: the value falls on a failed request"
	}
	undecided := "Values in parentheses: the trials show no clear difference from "
	if c.Remarks.OnlyColors {
		arrows, undecided = "", "For some cells, the trials show no clear difference from "
	}
	c.addStatistics(t, wording{statistics: t.plain(), arrows: arrows})
	c.addIf(c.Remarks.OnlyColors, "Only colours are drawn; the CSV file has the values")
	c.addIf(c.Remarks.Undecided != "", undecided+c.Remarks.Undecided)
	var facts labels
	for _, panel := range c.Panels {
		for fact := range strings.SplitSeq(panel.Unranked, ". ") {
			facts.add(fact)
		}
	}
	for _, fact := range facts {
		c.addf("%s", fact)
	}
}

func (c *draft) addVisibility() {
	t := tally{trials: trialCount{}}
	for _, cell := range c.cellsWithRows() {
		noLeader, noFault := cell.LeftOut()
		if n := cell.Trials() - noLeader - noFault; n > 0 {
			t.trials.add(cell.Mode, n)
		}
	}
	c.addf("Proportions with 95%% confidence intervals, n = %s (%s %s reads in total)",
		t.sizes(), number.Count(c.Remarks.Reads), c.Remarks.Roles)
	c.add("A read is timed from the latest acknowledged write of its key")
	c.add("Each step averages the reads in its time range, and ranges are joined so that the curve never falls")
}

// Band says which percentiles the key band shades.
func Band(f *figure.Figure) string {
	of := "the trials"
	expressions := slices.DeleteFunc(append([]string{f.Y}, f.Measures...), func(text string) bool { return text == "" })
	if len(expressions) > 0 {
		each := analysis.StatisticOfTrial(expressions[0])
		if each != "" && !slices.ContainsFunc(expressions, func(text string) bool { return analysis.StatisticOfTrial(text) != each }) {
			of = "per-trial " + each + "s"
		}
	}
	return fmt.Sprintf("percentiles %s to %s of %s", number.Setting(f.Band[0]), number.Setting(f.Band[1]), of)
}

// addRemarks says how the values were drawn.
func (c *draft) addRemarks() {
	if c.Figure.Band != nil && c.Figure.Mark != figure.Box {
		c.addKey(true, "Shaded: "+Band(c.Figure))
	}
	r := c.Remarks
	var pooled []string
	for _, key := range r.Pooled {
		pooled = append(pooled, settings.WordsOf(key).Name)
	}
	c.addIf(pooled != nil, "Trials are pooled regardless of "+strings.Join(pooled, " and "))
	c.addIf(r.OtherParts != nil, "“Other” combines "+prose.List(r.OtherParts))
	c.addIf(r.Unanimous, "No interval is drawn where all trials agree")
	for _, reason := range r.Missing {
		c.addf("Values are missing where %s", reason)
	}
	c.addKey(r.Crosses, "A cross on the axis marks a missing value")
	c.addIf(r.OnlyLive, "Real processes")
	hidden := strings.Join(r.Hidden, ", ")
	if (c.Figure.Mark == figure.CDF || c.Figure.Mark == figure.Histogram) && tallyOf(c.Figure, c.Panels).censored > 0 {
		hidden += ", not counting censored trials"
	}
	c.addIf(r.Hidden != nil, "Some values lie beyond the axes ("+hidden+")")
}
