package runner

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"raftzab/analysis"
	"raftzab/bench/run"
	"raftzab/experiments/exit"
	"raftzab/internal/catalog"
	"raftzab/internal/column/loss"
	"raftzab/internal/machine/zkinstall"
	"raftzab/internal/results"
)

// tolerates reports whether the job succeeds despite a violation.
func (j *job) tolerates(what string) bool { return j.TolerateKnownLoss && loss.IsTolerable(what) }

// failsOn reports whether stored results have a violation that fails the job.
func (j *job) failsOn(d *results.Data) bool {
	if !analysis.SafetyIn(d).IsViolated() {
		return false
	}
	tolerated := false
	for i := range d.Run.Cells {
		c := &d.Run.Cells[i]
		for _, b := range c.Violations {
			if !j.tolerates(b.What) {
				return true
			}
			tolerated = true
		}
	}
	return !tolerated
}

// zooKeeperOf returns the ZooKeeper version that a cell ran on. Kept cells can differ from the rest of the run.
func (sr *scenarioRun) zooKeeperOf(cell *run.Cell) string {
	for _, c := range sr.runInfo.Cells {
		id := analysis.ID{Mode: c.Mode, Case: c.Case, System: c.System, Swept: c.Swept}
		if c.Origin != nil && id.Key() == keyOf(cell) {
			return c.Origin.Versions["zookeeper"]
		}
	}
	return sr.runInfo.ZooKeeper
}

func (sr *scenarioRun) isViolated() bool {
	return slices.ContainsFunc(sr.violations, func(b *run.Violation) bool { return !b.IsMeasured() })
}

func (sr *scenarioRun) logViolations() {
	for _, v := range sr.violations {
		fmt.Fprintln(sr.Log, v)
	}
}

// reportOutcome returns an error if the run was interrupted, an invariant was violated, or a trial failed. The argument is the
// error that has stopped the run, or nil.
func (sr *scenarioRun) reportOutcome(stopped error) error {
	if sr.manifest.Interrupted {
		return cmp.Or(stopped, run.ErrInterrupted)
	}
	var violated, failed error
	known := sr.explainKnownLoss()
	fails := func(b *run.Violation) bool { return !b.IsMeasured() && !sr.tolerates(b.What) }
	if slices.ContainsFunc(sr.violations, fails) {
		violated = exit.Errorf(exit.Violated, "%s: invariants were violated, see above%s", sr.s.Name, known)
	} else if known != "" {
		fmt.Fprintf(sr.Log, "%s: the loss above does not fail this command%s\n", sr.s.Name, known)
	}
	if sr.trialErr != nil {
		failed = exit.Errorf(exit.Environment, "%s: %w", sr.s.Name, sr.trialErr)
	}
	err := errors.Join(violated, stopped, failed)
	switch {
	case len(sr.evidence) == 0:
	case err == nil: // the last reads had no answer, or a loss is tolerated
		fmt.Fprintln(sr.Log, sr.describeEvidence())
	default:
		err = fmt.Errorf("%w\n%s", err, sr.describeEvidence())
	}
	return err
}

// explainKnownLoss returns further sentences for the error if ZooKeeper has lost a write, and otherwise "".
func (sr *scenarioRun) explainKnownLoss() string {
	for _, b := range sr.violations {
		isZooKeeper := catalog.Of(b.Cell.System).Product == catalog.Of("zookeeper").Product && b.Cell.Mode == run.Live
		version := sr.zooKeeperOf(b.Cell)
		mayBeKnown := strings.Contains(b.What, loss.Title) && !loss.IsUnexplained(b.What)
		if isZooKeeper && mayBeKnown && len(zkinstall.LossBugs(version)) > 0 {
			return ". " + zkinstall.ExplainLoss(version)
		}
	}
	return ""
}
