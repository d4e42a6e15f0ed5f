// Package conclusion says on one screen what a first run has found: the answers to the three main questions, whether they agree
// with the published results, the status of the claims, and whether safety held. The terminal and the report show the same
// Conclusion.
package conclusion

import (
	"io"
	"slices"

	"raftzab/internal/text/number"
	"raftzab/internal/text/terminal"
	"raftzab/results"
)

// A Scenario is what a conclusion needs of the results of a built-in scenario.
type Scenario struct {
	Data     *results.Data // the rows are not needed
	Question *Question     // nil unless it is a main scenario with its numbers
	Safety   Safety
}

// A Conclusion consists of finished texts.
type Conclusion struct {
	Answers    []Answer
	Paragraphs []string // on the published results, on what is missing, on the claims and on safety
}

// Of returns the conclusion from some results. It returns nil if they lack a main question.
func Of(scenarios []Scenario, claims []Claim) *Conclusion {
	c := &Conclusion{}
	var agreement agreement
	for _, q := range quantities {
		a, ok := q.answer(questionOf(scenarios, q.scenario), &agreement)
		if !ok {
			return nil
		}
		c.Answers = append(c.Answers, a)
	}
	if slices.ContainsFunc(c.Answers, Answer.isDisturbed) {
		c.Paragraphs = append(c.Paragraphs, number.DisturbedNote)
	}
	c.Paragraphs = append(c.Paragraphs, agreement.String())
	c.Paragraphs = append(c.Paragraphs, describeGaps(scenarios)...)
	c.Paragraphs = append(c.Paragraphs, describeClaims(claims), describeSafety(scenarios))
	return c
}

func questionOf(scenarios []Scenario, name string) *Question {
	for _, s := range scenarios {
		if s.Data.Manifest.Scenario == name {
			return s.Question
		}
	}
	return nil
}

// Legend explains the tables.
func (*Conclusion) Legend() string {
	return "Raft and Zab are ours. Values are means with 95 % intervals; n is the number of trials."
}

// Systems returns the headings of the columns.
func (*Conclusion) Systems() []string { return systemsRow().Texts }

// Print prints the conclusion for a terminal.
func (c *Conclusion) Print(out io.Writer) {
	terminal.PrintWrapped(out, "SUMMARY. "+c.Legend())
	systemsRow().print(out)
	for _, a := range c.Answers {
		terminal.PrintWrapped(out, a.Sentence)
		for _, row := range a.Rows {
			row.print(out)
		}
	}
	for _, text := range c.Paragraphs {
		terminal.PrintWrapped(out, text)
	}
}

// counted returns words such as "1 trial" or "1,200 trials".
func counted(n int, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return number.Count(n) + " " + noun
}
