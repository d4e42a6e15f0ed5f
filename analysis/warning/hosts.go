package warning

import (
	"raftzab/analysis"
	"raftzab/internal/machine/disturbance"
	"raftzab/internal/text/escape"
)

// Hosts summarizes the hosts of the results. It returns nil if no servers ran on other hosts.
func (s *Sheet) Hosts() *analysis.HostSummary {
	if s == nil || len(s.finder.cells) == 0 {
		return nil
	}
	return analysis.HostsOf(s.finder.cells[0].data, nil)
}

// hostProblem returns the first fault of the hosts in some cells, and its remedy. Both are empty if there was none.
func (g groups) hostProblem() (cause, remedy string) {
	for _, c := range g.all() {
		for row := range c.trials.Rows.All() {
			if cause, remedy := disturbance.OfHosts(row); cause != "" {
				return escape.Line(cause), escape.Line(remedy)
			}
		}
	}
	return "", ""
}
