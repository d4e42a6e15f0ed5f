package caption

import (
	"fmt"
	"strings"

	"raftzab/internal/analysis"
	"raftzab/results"
)

var fewTrials = fmt.Sprintf("some values have fewer than %d trials", results.LeastForInterval)

// addGaps says what the figure lacks, because the run did not have all trials of its scenario.
func (c *draft) addGaps() {
	run, gaps := &c.Data.Run, c.Remarks.Gaps
	switch {
	case analysis.WasStopped(c.Data):
		c.add("The run was interrupted, so values can be missing")
	case run.Deferred > 0 && len(c.live) > 0:
		c.add("The run had a time budget, so trials of real processes can be missing")
	}
	c.addIf(gaps.WithoutLive != nil, "Not run here: real processes of "+strings.Join(gaps.WithoutLive, ", "))
	c.addIf(gaps.FewTrials, fewTrials+", which is too few for an interval")
}

// gapsInShort returns the lines with which the image itself shows its gaps, because it is often copied without its caption.
func (c *draft) gapsInShort() (lines []string) {
	gaps := c.Remarks.Gaps
	switch {
	case gaps.WithoutLive == nil:
	case len(c.live) == 0:
		lines = append(lines, "only simulated: no real processes ran")
	default:
		lines = append(lines, "not run: real processes of "+strings.Join(gaps.WithoutLive, ", "))
	}
	if gaps.FewTrials {
		lines = append(lines, fewTrials)
	}
	return lines
}
