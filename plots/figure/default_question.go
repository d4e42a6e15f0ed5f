package figure

import (
	"slices"
	"strings"

	"raftzab/analysis"
	"raftzab/analysis/expression"
	"raftzab/analysis/verdict"
	"raftzab/internal/results"
)

// forQuestion returns the figures for a scenario with ranges. The cells of several ranges form no grid, so the usual ones cannot
// show them.
func (facts Facts) forQuestion(s verdict.Scope, usual []Figure) []Figure {
	ranges, goal := facts.question.Ranges, firstStatistic(facts.question.Goal)
	switch len(ranges) {
	case 0:
		return usual
	case 1:
		if goal != "" {
			f := Figure{Name: "goal", Title: "The goal " + facts.question.Goal}
			usual = slices.Insert(usual, 0, withDefaultMark(s, f, "", goal))
		}
		for i, f := range usual {
			if f.Mark == Line && strings.Contains(ranges[0], "timeout") && isMilliseconds(f.Y, "") { // Short times must stay visible.
				usual[i].YScale = "log"
			}
		}
		return usual
	case 2:
		first := append(facts.mainStatistics(usual), results.ColumnOf("elect_ms").Statistic)[0]
		return []Figure{{Name: "boundary", Title: "Where the outcome changes", Mark: Boundary, Y: first}}
	}
	return []Figure{{Name: "effects", Title: "Effects of the settings", Mark: Effects, Measures: facts.mainStatistics(usual)}}
}

// mainStatistics returns those of the first three figures, and of the columns that the scenario names.
func (facts Facts) mainStatistics(figures []Figure) (all []string) {
	const most = 3
	for i, f := range figures {
		text := append(f.Expressions(), results.ColumnOf(analysis.LongestWait).Statistic)[0]
		isAsked := func(name string) bool { return slices.Contains(facts.asked, name) }
		if f.Mark != Phases && (i < most || slices.ContainsFunc(expression.Parse(text).Columns(), isAsked)) {
			all = append(all, text)
		}
	}
	return all
}

// firstStatistic returns the first measured side of a goal's comparisons, or "".
func firstStatistic(goal string) string {
	switch sign, left, right := expression.Parse(goal).Sides(); {
	case sign == "&&" || sign == "||":
		return firstStatistic(left)
	case expression.Parse(left).Statistics() == nil:
		return right
	default:
		return left
	}
}
