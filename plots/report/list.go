package report

import (
	"raftzab/internal/analysis/answer"
	"raftzab/internal/scenario/outline"
)

// byTopic groups scenarios as the command list does.
func byTopic(all []*Scenario) []outline.Group[*Scenario] {
	return outline.ByTopic(all, func(s *Scenario) string { return s.Name })
}

// answerOf returns the number that the page shows with a scenario's question. It has no rows if there is none.
func answerOf(s *Scenario) answer.Answer { return s.answer }
