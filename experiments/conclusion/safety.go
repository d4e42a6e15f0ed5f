package conclusion

import (
	"fmt"
	"strings"

	"raftzab/analysis"
	"raftzab/internal/catalog"
	"raftzab/internal/column/loss"
	"raftzab/internal/machine/zkinstall"
	"raftzab/internal/results"
)

// Safety is the safety verdict on a scenario, with its evidence.
type Safety struct {
	analysis.Safety
	Proofs    []string // of the recorded violations
	KnownBugs string   // sentences on the ZooKeeper that lost a write, after a space
}

// SafetyOf judges results with their rows.
func SafetyOf(d *results.Data) Safety {
	s := Safety{Safety: analysis.SafetyIn(d)}
	for i, c := range d.Run.Cells {
		id := analysis.ID{Mode: c.Mode, Case: c.Case, System: c.System, Swept: c.Swept}
		for _, v := range c.Violations {
			s.Proofs = append(s.Proofs, fmt.Sprintf("%s, trial %d: %s", id, v.Trial, v.What))
			version := d.OriginOf(&d.Run.Cells[i]).Versions["zookeeper"]
			mayBeKnown := strings.HasPrefix(v.What, loss.Title) && !loss.IsUnexplained(v.What)
			if version != "" && mayBeKnown && catalog.RunsZooKeeper(c.System) {
				s.KnownBugs = " " + zkinstall.ExplainLoss(version)
			}
		}
	}
	return s
}

// describeSafety says whether safety held, and how many trials were checked.
func describeSafety(scenarios []Scenario) Fact {
	sum, text := analysis.SafetyOf(), ""
	for _, s := range scenarios {
		sum.Add(s.Safety.Safety)
		alarm := s.Safety.Alarm()
		if s.Safety.IsViolated() { // a loss that the scenario looks for needs no explanation
			alarm += s.Safety.KnownBugs
		}
		if alarm != "" {
			text += s.Data.Manifest.Scenario + ": " + alarm + " "
		}
	}
	return Fact{Label: SafetyLabel, Text: text + sum.Held() + ".", IsAlarm: sum.IsViolated()}
}

// SafetyLabel is the label of the fact on safety.
const SafetyLabel = "Safety"
