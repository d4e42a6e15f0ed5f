// Package conclusion says on one screen what a first run has found: the answers to the three main questions, which real servers
// ran, whether the values and claims agree with the reference results, and whether safety held. The terminal and the report
// show the same sentences and numbers.
package conclusion

import (
	"slices"

	"raftzab/analysis/headline"
	"raftzab/internal/results"
)

// A Scenario is what a conclusion needs of the results of a built-in scenario.
type Scenario struct {
	Data     *results.Data // the rows are not needed
	Question *Question     // nil unless it is a main scenario with its numbers
	Safety   Safety
}

// A Conclusion consists of finished texts.
type Conclusion struct {
	Answers []*Answer
	Facts   []Fact
	Details []string // for the report and --verbose
}

// A Fact is a labelled statement about the run. It fits on one line unless something went wrong.
type Fact struct {
	Label, Text string
	IsAlarm     bool // the reader must see it before trusting the answers
}

// Of returns the conclusion from some results. It returns nil if they lack a main scenario.
func Of(scenarios []Scenario, claims []Claim) *Conclusion {
	c := &Conclusion{}
	for _, name := range headline.Scenarios {
		i := slices.IndexFunc(scenarios, func(s Scenario) bool { return s.Data.Manifest.Scenario == name })
		if i < 0 {
			return nil
		}
		c.Answers = append(c.Answers, AnswerOf(scenarios[i]))
	}
	c.Facts = slices.Concat([]Fact{describeTrials(c.Answers)}, describeMissing(c.Answers), describeStopped(scenarios),
		[]Fact{describeAgreement(c.Answers), describeClaims(claims), describeSafety(scenarios)})
	c.Details = slices.Concat([]string{agreementRule, ListClaims(claims)}, describeGaps(scenarios))
	return c
}
