package report

import (
	"slices"
	"strings"

	"raftzab"
	"raftzab/analysis/estimate"
	"raftzab/internal/text/number"
)

// Headline returns the main figure, which compares the failover times of Raft and Zab at different election
// timeouts. It returns nil if the results lack that figure.
func (r *Report) Headline() *Figure {
	_, f := r.figureOf("failover")
	return f
}

// Answers returns the user's own scenarios, which the page shows first. If the results lack the headline
// figure, built-in scenarios count as the user's too. The scenarios of the three main questions are always
// excluded.
func (r *Report) Answers() []*Scenario {
	builtIn, questions := raftzab.ScenarioNames(), questionsOf(r)
	return slices.DeleteFunc(r.Ran(), func(s *Scenario) bool {
		return r.Headline() != nil && slices.Contains(builtIn, s.Name) || slices.ContainsFunc(questions, func(q question) bool { return q.Scenario == s })
	})
}

// A Difference is a measure in which Raft and Zab differ.
type Difference struct {
	Measured, Reason, Scenario string
	Raft, Zab                  string // values with their intervals
}

var differences = []struct{ scenario, of, measure, unit, measured, reason string }{
	{"election-latency", "crash", "detect_ms", " ms", "Time to detect a crashed leader", "Our Raft waits for its election " +
		"timeout, whereas our Zab reacts to the closed connection."},
	{"election-latency", "crash", "vote_ms", " ms", "Time to win the vote after that", "A Raft candidate wins as soon as it has a majority, whereas Zab servers wait another 0.2 s for a better candidate."},
	{"election-latency", "crash", "messages", "", "Messages per election", "In Raft only candidates request votes, whereas every Zab server broadcasts its vote."},
}

// Differences returns the differences for which the results have values with intervals.
func (r *Report) Differences() (all []Difference) {
	for _, d := range differences {
		var statistic string // the median, if the trials are missing
		valueOf := func(system string) string {
			for _, s := range r.Scenarios {
				for _, x := range s.estimates {
					if c := x.Cell; s.Name == d.scenario && c.Case == d.of && c.Mode == "sim" && c.System == system && x.Column == d.measure {
						statistic, _, _ = strings.Cut(x.Statistic, "(")
						return withInterval(estimate.OfValue(x.Value), d.unit)
					}
				}
			}
			return ""
		}
		if raft, zab := valueOf("raft"), valueOf("zab"); raft != "" && zab != "" {
			all = append(all, Difference{d.measured + " (" + statistic + ")", d.reason, d.scenario, raft, zab})
		}
	}
	return all
}

// withInterval returns a text such as "149 ms [140, 155]". It returns "" for an estimate without a closed interval, which the
// opening does not quote.
func withInterval(e number.Estimate, unit string) string {
	if !e.IsExact() || e.Interval == nil || e.HasOpenEnd() {
		return ""
	}
	t := e.Texts()
	return t.Value + unit + " [" + t.Low + ", " + t.High + "]"
}
