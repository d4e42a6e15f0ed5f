package report

import (
	"slices"
	"strings"

	"raftzab/internal/results"
	"raftzab/plots/describe"
)

// This file names the timeouts behind a table. Scenarios use different ones, so their numbers would otherwise seem to conflict.

// describeTimeouts returns a sentence such as "Timeout 1-2 s (Raft) and 10 s (Zab).", or "" if no cell has a timeout.
func describeTimeouts(cells []results.Cell) string {
	text := describe.Of(&results.Manifest{}, cells).Timeouts()
	if text == "" {
		return ""
	}
	return strings.ToUpper(text[:1]) + text[1:] + "."
}

func timeoutsOf(s *Scenario) string { return s.timeouts }

// partTimeouts returns the timeouts of the scenario that a part of a claim belongs to.
func partTimeouts(c *Claim, p Part) string {
	for _, s := range c.By {
		if s.Name == p.Scenario {
			return s.timeouts
		}
	}
	return ""
}

// differenceTimeouts returns the timeouts behind Report.Differences.
func differenceTimeouts(r *Report) string {
	for _, s := range r.Ran() {
		if s.Name == "election-latency" {
			return describeTimeouts(slices.DeleteFunc(slices.Clone(s.Data.Manifest.Cells), func(c results.Cell) bool {
				return c.Case != "crash" || c.Mode != "sim" || c.System != "raft" && c.System != "zab"
			}))
		}
	}
	return ""
}
