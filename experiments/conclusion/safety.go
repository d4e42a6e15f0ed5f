package conclusion

import (
	"cmp"
	"fmt"
	"strings"

	"raftzab/analysis"
	"raftzab/internal/catalog"
	"raftzab/internal/column/loss"
	"raftzab/internal/machine/zkinstall"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/text/number"
	"raftzab/internal/text/prose"
)

// Safety counts the trials of a scenario.
type Safety struct {
	simulated, passed int // simulated and live trials without a violation
	idle              int // live trials without clients, and so without a history to check
	incomplete        int // other live trials without a complete check
	lost              int // live trials with a lost write, in a scenario that measures lost writes
	violated          int

	Proofs    []string // of the recorded violations
	knownBugs string   // sentences on the ZooKeeper that lost a write, after a space
}

// SafetyOf counts the trials of results with their rows.
func SafetyOf(d *results.Data) (n Safety) {
	for i, c := range analysis.Cells(d) {
		if c.Mode != live {
			violated := c.Count(func(t *results.Trial) bool { return t.Outcome == results.Violated })
			n.violated += violated
			n.simulated += c.Trials() - violated
			continue
		}
		with := analysis.SafetyOf(c).Trials
		n.violated += with[analysis.Violated]
		n.passed += with[results.Passed]
		n.lost += with[results.Lost]
		unchecked := max(0, c.Trials()-with[analysis.Violated]-with[results.Passed]-with[results.Lost])
		if s := settings.Of(d.Manifest.Cells[i].Settings); s.Probe.Interval == 0 && s.Workload.Clients == 0 {
			n.idle += unchecked
		} else {
			n.incomplete += unchecked
		}
	}
	n.violated = max(n.violated, d.Run.Violated) // the rows can be missing
	for i := range d.Run.Cells {
		for _, v := range d.Run.Cells[i].Violations {
			n.Proofs = append(n.Proofs, fmt.Sprintf("%s, trial %d: %s", idOf(&d.Run.Cells[i]), v.Trial, v.What))
			version := d.OriginOf(&d.Run.Cells[i]).Versions["zookeeper"]
			mayBeKnown := strings.HasPrefix(v.What, loss.Title) && !loss.IsUnexplained(v.What)
			if version != "" && mayBeKnown && catalog.RunsZooKeeper(d.Run.Cells[i].System) {
				n.knownBugs = " " + zkinstall.ExplainLoss(version)
			}
		}
	}
	if n.Proofs != nil && n.violated+n.lost == 0 {
		n.violated = 1
	}
	return n
}

func idOf(c *results.CellRun) analysis.ID {
	return analysis.ID{Mode: c.Mode, Case: c.Case, System: c.System, Swept: c.Swept}
}

// IsViolated reports whether the scenario has a violation that it does not study.
func (n Safety) IsViolated() bool { return n.violated > 0 }

// Alarm returns the verdict on a scenario with a violation or a lost write, and otherwise "".
func (n Safety) Alarm() string {
	switch {
	case n.violated > 0:
		return "SAFETY WAS VIOLATED in " + prose.Counted(n.violated, "trial") + "." + n.knownBugs
	case n.lost > 0:
		return "Acknowledged writes were lost in " + prose.Counted(n.lost, "trial") + ", which this scenario measures." +
			n.knownBugs
	}
	return ""
}

// describeSafety says whether safety held, and how many trials were checked.
func describeSafety(scenarios []Scenario) Fact {
	var sum Safety
	var violated, lost []string
	for _, s := range scenarios {
		n, of := s.Safety, " of "+s.Data.Manifest.Scenario
		sum.simulated += n.simulated
		sum.passed += n.passed
		sum.idle += n.idle
		sum.incomplete += n.incomplete
		if n.violated > 0 {
			violated = append(violated, prose.Counted(n.violated, "trial")+of)
			sum.knownBugs = cmp.Or(sum.knownBugs, n.knownBugs)
		}
		if n.lost > 0 {
			lost = append(lost, prose.Counted(n.lost, "trial")+of)
		}
	}
	held := "Held"
	var text string
	if violated != nil {
		text = "SAFETY WAS VIOLATED in " + prose.List(violated) + "." + sum.knownBugs + " "
	}
	if lost != nil {
		text += "Real servers lost an acknowledged write in " + prose.List(lost) + ", which looks for such losses. "
	}
	if text != "" {
		held = "Otherwise safety held"
	}
	text += fmt.Sprintf("%s in %s simulated and %s", held, number.Count(sum.simulated), prose.Counted(sum.passed, "real trial"))
	if sum.idle > 0 {
		text += fmt.Sprintf("; %s more had no clients, and so no history to check", number.Count(sum.idle))
	}
	if sum.incomplete > 0 {
		text += fmt.Sprintf("; the check of %s more was incomplete", number.Count(sum.incomplete))
	}
	return Fact{Label: SafetyLabel, Text: text + ".", IsAlarm: violated != nil}
}

// SafetyLabel is the label of the fact on safety.
const SafetyLabel = "Safety"
