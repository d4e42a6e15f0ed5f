package report

import (
	"slices"

	"raftzab/internal/analysis/answer"
	"raftzab/internal/scenario/headline"
	"raftzab/internal/scenario/outline"
)

// byTopic groups scenarios as the command list does.
func byTopic(all []*Scenario) []outline.Group[*Scenario] {
	return outline.ByTopic(all, func(s *Scenario) string { return s.Name })
}

// answerOf returns the number that the page shows with a scenario's question. It has no rows if there is none.
func answerOf(s *Scenario) answer.Answer { return s.answer }

// A listedFigure is a figure in the list of scenarios. The list only names a pending figure, because it would pass for a result
// of this run without the real servers that it is about.
type listedFigure struct {
	*Figure
	IsPending bool
}

// listed keeps the figures of the scenarios in the opening, whose sentences say that they are about the simulation.
func listed(r *Report, s *Scenario, f Figure) listedFigure {
	isFeatured := func(x feature) bool { return x.Scenario == s }
	isInOpening := headline.Is(s.Name) || s.Name == headline.Explanation || slices.Contains(r.Answers(), s) ||
		slices.ContainsFunc(featuresOf(r), isFeatured)
	return listedFigure{&f, f.awaitsServers && !isInOpening}
}
