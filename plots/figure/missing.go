package figure

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"raftzab/analysis"
	"raftzab/analysis/verdict"
	"raftzab/internal/lists"
	"raftzab/internal/settings"
	"raftzab/internal/text/number"
	"raftzab/internal/text/prose"
)

// This file explains why a figure lacks values: before the run from the cells, and afterwards from the trials.

var (
	errNoCell      = errors.New("no cell matches; check the where key, the conditions in the expression, and the flags")
	errNotFinite   = errors.New("it has no finite value")
	errBeyondLimit = fmt.Errorf("%w: %w", verdict.ErrAbsent, &analysis.MissingError{
		Reason: "too many trials ended too early, or too many requests failed", Cause: analysis.BeyondLimit})
)

// explain returns why a value is missing. The reason is for the author of the scenario. The clause is for a reader who does
// not see the scenario, so it has no expression and no remedy, and is empty unless the cause lies in the data.
func explain(err error) (reason, clause string) {
	m, ok := errors.AsType[*analysis.MissingError](err)
	if !ok {
		return err.Error(), ""
	}
	switch m.Cause {
	case analysis.NoCell:
		return errNoCell.Error(), ""
	case analysis.NoTrial:
		return "no trial has measured it; raftzab columns NAME says what a column needs", "no trial has the measurement"
	case analysis.NoP99:
		clause = "no trial has the 1,000 requests that a p99 needs"
		return clause + "; use a longer observe", clause
	case analysis.QuantileOfTrials:
		clause = "a percentile lacks the " + number.Count(m.Least) + " trials that it needs"
	case analysis.QuantileOfRequests:
		clause = "a percentile lacks the " + number.Count(m.Least) + " requests that it needs"
	case analysis.FewReads:
		clause = "too few reads met a write"
	case analysis.BeyondLimit:
		clause = m.Reason
	}
	return m.Reason, clause
}

// A gap has the values that are missing for one reason.
type gap struct {
	reason, clause   string
	measures, places []string
}

type gaps []gap

func (all *gaps) add(measure, place string, err error) {
	reason, clause := explain(err)
	i := slices.IndexFunc(*all, func(g gap) bool { return g.reason == reason && g.measures[0] == measure })
	if i < 0 {
		i, *all = len(*all), append(*all, gap{reason: reason, clause: clause, measures: []string{measure}})
	}
	g := &(*all)[i]
	if place != "" && len(g.places) <= mostPlaces {
		g.places = lists.AppendNew(g.places, place)
	}
}

// mostPlaces is the number of series or points that a message names, and mostReasons that of the messages about a figure.
const mostPlaces, mostReasons = 4, 5

// merged joins the measures that are missing at the same places for the same reason.
func (all gaps) merged() (merged gaps) {
	for _, g := range all {
		i := slices.IndexFunc(merged, func(o gap) bool { return o.reason == g.reason && slices.Equal(o.places, g.places) })
		if i < 0 {
			merged = append(merged, g)
			continue
		}
		merged[i].measures = slices.Concat(merged[i].measures, g.measures)
	}
	return merged
}

func (all gaps) sentences() (sentences []string) {
	all = all.merged()
	for _, g := range all[:min(len(all), mostReasons)] {
		text := "lacks " + prose.List(g.measures)
		if len(g.places) > mostPlaces {
			g.places[mostPlaces] = "and others"
		}
		if g.places != nil {
			text += " for " + strings.Join(g.places, "; ")
		}
		sentences = append(sentences, text+": "+g.reason)
	}
	if len(all) > mostReasons {
		sentences = append(sentences, "lacks further values, which are empty or absent in its CSV file")
	}
	return sentences
}

// clauses returns the reasons for a caption.
func (all gaps) clauses() (clauses []string) {
	for _, g := range all {
		if g.clause != "" {
			clauses = lists.AppendNew(clauses, g.clause)
		}
	}
	return clauses
}

// Foresee returns the reasons why a valid figure will lack values, or will not be drawn. It reads no trials.
func (s *Source) Foresee(f *Figure) (problems []Problem) {
	add := func(key, format string, args ...any) {
		problems = lists.AppendNew(problems, Problem{key, fmt.Sprintf(format, args...)})
	}
	planned := *s
	planned.planned = true
	for _, group := range f.groups() {
		l, err := s.layoutOf(f, group)
		if err != nil {
			return nil
		}
		if len(l.cells) == 0 {
			add("where", "leaves no cell for the figure; use another condition")
			continue
		}
		if why := f.whyNoLine(l); why != "" {
			add("x", "%s", why)
		} else if shared := sharedPosition(l.cells, l.x); shared != "" && f.Mark == Line && !f.measuresX() {
			add("x", `%s on the axis, so a reader cannot tell them apart; use mark = "bar" or "dots"`, shared)
		}
		key := keysOfData[f.Mark]
		hasKey := func(c *verdict.Cell) bool { return settings.ByKey(s.cells[c].Settings)[key.name] != "" }
		if key.name != "" && !slices.ContainsFunc(l.cells, hasKey) {
			add("mark", "%s has no data without the key %s; try %s", f.Mark, key.name, key.example)
		}
		for _, d := range f.dimensions() {
			if l.comparison.spans(d.Value) {
				add(d.Key, "%s has no effect here, because the expression compares its values; remove it", d.Value)
			}
		}
		fewest := math.MaxInt
		for _, p := range planned.placements(l.cells, l) {
			fewest = min(fewest, p.planned)
		}
		for _, i := range group {
			if need := s.leastTrials(f, f.Expressions()[i]); need > max(1, fewest) {
				add(f.keyOf(i), "needs %d trials for so high a quantile, and a cell has %d; use trials = %[1]d", need, fewest)
			}
		}
	}
	return append(problems, f.mispairedFormulas()...)
}

// leastTrials returns how many trials the quantiles of an expression need.
func (s *Source) leastTrials(f *Figure, text string) (least int) {
	texts := []string{text}
	if f.Mark == Box {
		texts, _ = quantileMeasures(text, f.boxPercentiles())
	}
	for _, text := range texts {
		for _, o := range s.operandsOf(text) {
			least = max(least, o.LeastTrials)
		}
	}
	return least
}

// keysOfData has the key of a scenario that produces the data of a mark.
var keysOfData = map[string]struct{ name, example string }{
	Rate:       {"workload.window", `window = "100ms" in [workload]`},
	Timeline:   {"probe.timeline", `timeline = "50ms" in [probe]`},
	Visibility: {"workload.visibility_batches", "visibility_batches = 10 in [workload]"},
}

// whyNoLine returns why a line figure has no horizontal axis, or "".
func (f *Figure) whyNoLine(l layout) string {
	switch {
	case f.Mark != Line || f.measuresX() || l.x == "leader" || len(l.cells) == 0:
		return ""
	case l.x == "" || distinctValues(l.cells, l.x) == 0 && l.comparison.swept[l.x] == nil:
		return `a line needs a swept key that varies in its cells; use one in [sweep], or mark = "bar"`
	case !isNumericKey(l.cells, l.x):
		return fmt.Sprintf(`a line needs numbers on its horizontal axis, and %s is not numeric; use mark = "bar" or "dots"`, l.x)
	}
	return ""
}
