package report

import (
	"fmt"
	"html/template"
	"io/fs"

	"raftzab"
	"raftzab/analysis/headline"
	"raftzab/analysis/outline"
	"raftzab/experiments/conclusion"
	"raftzab/internal/catalog"
	"raftzab/internal/text/number"
)

// A question is one of the three main questions at the top of the page.
type question struct {
	wording
	Scenario *Scenario
	Figure   *Figure

	Explanation string // anchor of the figure that explains the gap, or "" if the page lacks it
	Story       string // of one simulated trial, or ""

	// These are empty if the results do not use the built-in settings.
	Measured *conclusion.Answer
	headline.Answer
}

// A wording has the heading of a question, and says what its numbers mean.
type wording struct{ Title, Meaning string }

var wordings = map[string]wording{
	"failover": {"Election latency and failover", "Failover lasts until a write succeeds again. " +
		"A crash closes the leader's connections; a silent failure, such as a power cut, does not."},
	"election-rounds": {"Split votes", "A Raft server votes once per round, so two simultaneous candidates can split the vote " +
		"and force another round. In ZooKeeper's election, a server can change its vote within a round."},
	"stale-reads": {"Read staleness", "The staleness window is how long followers return the old value after a write is " +
		"acknowledged. The Raft paper announces a commit with a later message, but etcd announces it immediately, as Zab does."},
}

// questionsOf returns the questions whose figures are in the results.
func questionsOf(r *Report) (all []question) {
	for _, name := range headline.Scenarios {
		s, f := r.figureOf(name)
		if f == nil || f.SVG == nil || f.Table == nil {
			continue
		}
		q := question{wording: wordings[name], Scenario: s, Figure: f, Story: r.stories[name]}
		if s.isBuiltIn() {
			q.Answer = headline.Answers[name]
			q.Measured = conclusion.AnswerOf(s.concluded())
		}
		all = append(all, q)
	}
	return all
}

// explainedQuestions is like questionsOf, but links the questions to their explanation. Its card covers only failover, so the
// other questions link to the figure that has a panel for each of them.
func explainedQuestions(r *Report) []question {
	all := questionsOf(r)
	if explanationOf(r) == nil {
		return all
	}
	for i, q := range all {
		all[i].Explanation = "figure." + headline.Explanation + "." + headline.Explanation
		if q.Scenario.Name == "failover" {
			all[i].Explanation = "answer." + headline.Explanation
		}
	}
	return all
}

// scopeOf returns the page's first sentence, on what the questions compare.
func scopeOf(questions []question) conclusion.Sentence {
	var answers []*conclusion.Answer
	for _, q := range questions {
		if q.Measured != nil {
			answers = append(answers, q.Measured)
		}
	}
	return conclusion.Scope(answers)
}

// barStyle gives the bar of a cell its length, and the colour that its system has in figures. An answer's bars share one scale.
func barStyle(a *conclusion.Answer, c conclusion.Cell) template.CSS {
	if !c.Estimate.IsExact() || c.Estimate.Value <= 0 {
		return ""
	}
	var longest float64
	if c.Estimate.Unit == number.Percent {
		longest = 100
	}
	for _, m := range a.Measurements {
		for _, other := range m.Cells {
			if other.Estimate.IsExact() {
				longest = max(longest, other.Estimate.Value)
			}
		}
	}
	rgb := catalog.Of(c.System).Look.Color
	return template.CSS(fmt.Sprintf("--length: %.0f%%; color: #%02x%02x%02x", 100*c.Estimate.Value/longest, rgb.R, rgb.G, rgb.B))
}

// figureOf returns the scenario with the given name, and the scenario's figure with the same name. Both
// results are nil if that figure does not exist.
func (r *Report) figureOf(name string) (*Scenario, *Figure) {
	for _, s := range r.Scenarios {
		for i := range s.Figures {
			if s.Name == name && s.Figures[i].Name == name {
				return s, &s.Figures[i]
			}
		}
	}
	return nil, nil
}

// isBuiltIn reports whether s ran with the unchanged settings of the built-in scenario of the same name.
func (s *Scenario) isBuiltIn() bool {
	text, err := fs.ReadFile(raftzab.Scenarios, s.Name+".toml")
	return err == nil && s.sets() == nil && outline.Alike([]byte(s.Text), text)
}

// Terms explains the words of the answers.
func (question) Terms() string { return headline.Terms }
