package report

import (
	"slices"

	"raftzab/analysis/headline"
	"raftzab/analysis/outline"
	"raftzab/plots/answer"
)

// byTopic groups scenarios as the command list does.
func byTopic(all []*Scenario) []outline.Group[*Scenario] {
	return outline.ByTopic(all, func(s *Scenario) string { return s.Name })
}

// answerOf returns the number that the page shows with a scenario's question. It has no rows if there is none.
func answerOf(s *Scenario) answer.Answer { return s.answer }

// A listing divides the figures of a scenario into those that the page shows, and those that it only names because they would
// pass for results that this run does not have.
type listing struct{ Shown, Withheld []Figure }

// listed keeps the simulated figures of the scenarios in the opening, whose sentences say that they are about the simulation.
func listed(r *Report, s *Scenario) (l listing) {
	isFeatured := func(x feature) bool { return x.Scenario == s }
	isInOpening := headline.Is(s.Name) || s.Name == headline.Explanation || slices.Contains(r.Answers(), s) ||
		slices.ContainsFunc(featuresOf(r), isFeatured)
	for _, f := range s.Figures {
		if f.lacksTrials || f.awaitsServers && !isInOpening {
			l.Withheld = append(l.Withheld, f)
		} else {
			l.Shown = append(l.Shown, f)
		}
	}
	return l
}

// shows reports whether the page has the image or the table of a figure. Every link to a figure depends on it.
func (r *Report) shows(scenario, figure string) bool {
	s := r.scenario(scenario)
	return s != nil && slices.ContainsFunc(listed(r, s).Shown, func(f Figure) bool {
		return f.Name == figure && (f.SVG != nil || f.Table != nil)
	})
}
