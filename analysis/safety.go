package analysis

import (
	"strings"

	"raftzab/internal/column/loss"
	"raftzab/internal/results"
	"raftzab/internal/text/number"
	"raftzab/internal/text/prose"
)

// The verdicts on a trial are the values of the column safety, and these.
const (
	Violated = string(results.Violated)
	Suspect  = "suspect" // the trial's cell has a violation that none of its rows shows
)

// A Safety is the safety verdict on some trials. The terminal, the first run's summary and the report all print its sentences.
type Safety struct {
	Trials     map[string]int `json:"trials"`     // number of checked live trials for each verdict
	Operations int            `json:"operations"` // number of operations that were checked

	violated  int // simulated and live trials
	simulated int // trials without a violation
	unchecked int // live trials without a history, usually because they had no clients
}

// SafetyOf judges the trials of the given cells by their rows and by the violations that their run has recorded.
func SafetyOf(cells ...*Cell) Safety {
	s := Safety{Trials: map[string]int{}}
	for _, c := range cells {
		violated := c.ViolatedTrials()
		s.violated += violated
		if c.Mode != "live" {
			s.simulated += max(0, c.Trials()-violated)
			continue
		}
		n := map[string]int{}
		for row := range c.Rows.All() {
			n[verdictOf(row)]++
			if row.Safety != "" && row.CheckedOps > 0 {
				s.Operations += int(row.CheckedOps)
			}
		}
		if c.recorded != "" && n[c.recorded]+n[Violated] == 0 { // at least one trial was unsafe, and it can be any
			n[c.recorded], n[Suspect], n[results.Passed] = 1, n[results.Passed]-1, 0
		}
		s.unchecked += n[""]
		for verdict, trials := range n {
			if verdict != "" && trials > 0 {
				s.Trials[verdict] += trials
			}
		}
	}
	return s
}

// SafetyIn is like SafetyOf, for stored results whose rows can be missing.
func SafetyIn(d *results.Data) Safety {
	s := SafetyOf(Cells(d)...)
	s.violated = max(s.violated, d.Run.Violated)
	return s
}

// Add adds the trials of another verdict.
func (s *Safety) Add(o Safety) {
	s.Operations += o.Operations
	s.violated += o.violated
	s.simulated += o.simulated
	s.unchecked += o.unchecked
	for verdict, trials := range o.Trials {
		s.Trials[verdict] += trials
	}
}

// Checked returns the number of live trials that had a history to check.
func (s Safety) Checked() (n int) {
	for _, trials := range s.Trials {
		n += trials
	}
	return n
}

// IsViolated reports whether a trial had a violation that its scenario does not study.
func (s Safety) IsViolated() bool { return s.violated > 0 }

// Alarm returns the sentences on violations and lost writes, or "" if there were none.
func (s Safety) Alarm() string {
	var sentences []string
	if s.IsViolated() {
		sentences = append(sentences, "SAFETY WAS VIOLATED in "+prose.Counted(s.violated, "trial")+".")
	}
	if n := s.Trials[results.Lost]; n > 0 {
		sentences = append(sentences, "Acknowledged writes were lost in "+prose.Counted(n, "trial")+" of a test for such losses.")
	}
	return strings.Join(sentences, " ")
}

// Held returns the sentence on all other trials, without its full stop.
func (s Safety) Held() string {
	text, passed := "Held in ", s.Trials[results.Passed]
	if s.Alarm() != "" {
		text = "Otherwise safety held in "
	}
	if s.simulated > 0 {
		text += number.Count(s.simulated) + " simulated and "
	}
	text += prose.Counted(passed, "real trial")
	if s.simulated+passed == 0 {
		text = "No trial passed the checks"
	}
	if s.unchecked > 0 {
		text += "; " + number.Count(s.unchecked) + " more had no client history to check"
	}
	if n := s.Trials[Suspect]; n > 0 {
		text += "; " + number.Count(n) + " more may be affected"
	}
	if n := s.Checked() - passed - s.Trials[Violated] - s.Trials[results.Lost] - s.Trials[Suspect]; n > 0 {
		text += "; the check of " + number.Count(n) + " more was incomplete"
	}
	return text
}

func verdictOf(row *results.Trial) string {
	if row.Outcome == results.Violated {
		return Violated
	}
	return row.Safety
}

// AddViolations adds recorded violations to the evidence for SafetyOf. The columns are those that the cell requests.
func (c *Cell) AddViolations(violations []results.Breach, columns []string) {
	for _, v := range violations {
		if !loss.IsStudied(v.What, columns) {
			c.recorded = Violated
			return
		}
		c.recorded = results.Lost
	}
}

// IsViolated reports whether a row or a recorded violation shows that the cell was unsafe, apart from the losses that it studies.
func (c *Cell) IsViolated() bool { return c.ViolatedTrials() > 0 }

// ViolatedTrials returns the number of unsafe trials. A recorded violation that no row shows counts as one.
func (c *Cell) ViolatedTrials() int {
	n := 0
	for t := range c.Rows.With("outcome") {
		if t.Outcome == results.Violated {
			n++
		}
	}
	if c.recorded == Violated {
		return max(1, n)
	}
	return n
}
