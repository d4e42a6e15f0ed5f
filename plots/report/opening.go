package report

import (
	"fmt"
	"math"
	"slices"
	"strconv"

	"raftzab"
)

// Headline returns the figure that says most about Raft and Zab, failover time by election
// timeout, or nil.
func (r *Report) Headline() *Figure {
	_, f := r.figureOf("failover")
	if f == nil { // results of version 1.0
		_, f = r.figureOf("timeouts")
	}
	return f
}

// Answers are the user's own scenarios, which the page opens with. Results without the headline are
// all the user's, except those of the three main questions.
func (r *Report) Answers() []*Scenario {
	ours, questions := raftzab.ScenarioNames(), questionsOf(r)
	return slices.DeleteFunc(r.Ran(), func(s *Scenario) bool {
		return r.Headline() != nil && slices.Contains(ours, s.Name) || slices.ContainsFunc(questions, func(q question) bool { return q.Scenario == s })
	})
}

// A Difference is a measure that tells Raft from Zab.
type Difference struct {
	Measured, Reason, Scenario string
	Raft, Zab                  string // medians
}

// Differences returns those that the results have numbers of.
func (r *Report) Differences() (all []Difference) {
	for _, d := range []struct{ scenario, of, measure, unit, measured, reason string }{
		{"election-latency", "crash", "detect_ms", " ms", "Time to notice a crashed leader", "Raft waits for its election timeout. Zab watches connections."},
		{"election-latency", "crash", "vote_ms", " ms", "Time to win the vote after that", "A Raft candidate with a majority wins at once. Zab's servers wait 0.2 s for a better vote: one for a server with newer data."},
		{"election-latency", "crash", "messages", "", "Messages in an election", "Raft's candidates ask for votes. In Zab each server sends its vote to all others."},
	} {
		median := func(system string) string {
			for _, s := range r.Scenarios {
				for _, m := range s.Summaries {
					if s.Name != d.scenario || m.Case != d.of || m.Mode != "sim" || m.System != system || m.Measure != d.measure || math.IsNaN(float64(m.Median)) {
						continue
					}
					rounded, _ := strconv.ParseFloat(fmt.Sprintf("%.3g", float64(m.Median)), 64) // without an exponent
					return fmt.Sprint(rounded) + d.unit
				}
			}
			return ""
		}
		if raft, zab := median("raft"), median("zab"); raft != "" && zab != "" {
			all = append(all, Difference{d.measured, d.reason, d.scenario, raft, zab})
		}
	}
	return all
}
