package figure

import (
	"slices"

	"raftzab/internal/scenario/stored"
	"raftzab/results"
)

// Delays returns the distinct one-way delays between the servers of a cell, in the syntax of a scenario file.
// A link that sets no delay uses the delay of the [network] section.
func Delays(c *results.Cell) (all []string) {
	s := stored.Decode(c.Settings)
	if c.Mode != "sim" && !c.Switch {
		return nil
	}
	servers := s.Cluster.Voters + s.Cluster.Observers + s.Cluster.Spare
	if len(s.Links) == 0 {
		servers = min(servers, 2)
	}
	for from := 1; from <= servers; from++ {
		for to := 1; to <= servers; to++ {
			delay := s.Network.Delay
			for _, l := range s.Links {
				if slices.Contains(l.From, from) && slices.Contains(l.To, to) {
					delay = s.Network.Delay
					if l.Delay != "" {
						delay = l.Delay
					}
				}
			}
			if from != to && !slices.Contains(all, delay) {
				all = append(all, delay)
			}
		}
	}
	return all
}
