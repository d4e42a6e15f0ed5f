package table

import (
	"fmt"
	"slices"

	"raftzab/analysis/expression"
	"raftzab/experiments/runner"
	"raftzab/internal/column"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/plots/figure"
)

const throughput, noCPU = "throughput_ops_s", "needs CPU costs"

func needsCPU(c runner.Cell) bool { return figure.NeedsCPU(c.Mode, &c.Spec.Settings) }

// isOfSpeed reports whether a measure uses the throughput or a request latency.
func (m measure) isOfSpeed() bool {
	return slices.ContainsFunc(m.tree().Columns(), func(name string) bool {
		family := expression.FactsOf(name).Family
		return name == throughput || family == column.ReadLatency || family == column.WriteLatency
	})
}

// inMostTrials reports whether most trials of a cell meet a condition.
func inMostTrials(c runner.Cell, meets func(*settings.Settings, *results.Trial) bool) bool {
	return 2*count(c, func(t *results.Trial) bool { return meets(&c.Spec.Settings, t) }) > c.Begun().Len()
}

// throughputNotes says where the throughput is not that of the servers. Equal values would otherwise read as equal capacity.
func (s *summary) throughputNotes() (texts []string) {
	if !s.shows(throughput) {
		return nil
	}
	add := func(fact, remedy string, applies func(runner.Cell) bool) {
		n := len(slices.DeleteFunc(slices.Clone(s.Cells), func(c runner.Cell) bool { return !applies(c) }))
		if n < len(s.Cells) {
			fact += fmt.Sprintf(" in %d of %d cells", n, len(s.Cells))
		}
		if n > 0 {
			texts = append(texts, fact+"; "+remedy)
		}
	}
	isLimited := func(c runner.Cell) bool {
		return !c.Spec.Loopback && !needsCPU(c) && inMostTrials(c, figure.ClientsLimit)
	}
	isClosed := func(c runner.Cell) bool { return settings.HasClosedLoop(&c.Spec.Settings) }
	add("a closed loop has no CPU costs", `use mode = "live", a workload.rate, or cpu.costs = "fitted" if the system has them`, needsCPU)
	add("the clients limit the throughput", "to saturate the servers, raise workload.clients",
		func(c runner.Cell) bool { return isClosed(c) && isLimited(c) })
	add("the clients' rate limits the throughput", "to saturate the servers, raise workload.rate",
		func(c runner.Cell) bool { return !isClosed(c) && isLimited(c) })
	return texts
}
