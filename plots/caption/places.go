package caption

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	"raftzab/internal/fault"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/plots/describe"
)

// addLeader names the first leader that the scenario has chosen, if the servers are not all alike.
func (c *draft) addLeader() {
	differs := func(cell results.Cell) bool {
		s := settings.Of(cell.Settings)
		return len(s.Links) > 0 || settings.Asymmetry(s) != "" || settings.HasUnevenReaders(s)
	}
	if slices.ContainsFunc(c.cells, differs) {
		c.add(sharedValue(c.cells, "cluster.leader", leaderNote))
	}
	c.addIf(c.anyCell(func(s *settings.Settings) bool { return s.Cluster.Shuffle }), "Each trial draws the order in which Zab breaks ties")
}

func leaderNote(text json.RawMessage) string {
	cluster := settings.Of(text).Cluster
	switch leader := cluster.Leader; {
	case leader.Who == fault.Nobody:
		return ""
	case leader.Who == fault.Random:
		return "The initial leader is chosen at random"
	}
	return "The initial leader is " + describe.OneOf(cluster.Leader, cluster.Regions)
}

// placeNotes returns one sentence on the place of the readers, and one on that of the writers. They have only what all
// cells share. Clients without a region get no sentence.
func placeNotes(cells []results.Cell) (notes []string) {
	for _, name := range []string{"readers", "writers"} {
		var regions, servers []string
		for i := range cells {
			if region, attach := placeOf(&cells[i], name == "writers"); attach != "" {
				regions, servers = append(regions, region), append(servers, settings.AttachInWords(attach))
			}
		}
		regions, servers = slices.Compact(regions), slices.Compact(servers)
		switch {
		case cmp.Or(regions...) == "":
		case len(regions) == 1 && len(servers) == 1:
			notes = append(notes, fmt.Sprintf("%s in %s use %s", name, regions[0], servers[0]))
		case len(regions) == 1:
			notes = append(notes, fmt.Sprintf("%s are in %s", name, regions[0]))
		case len(servers) == 1:
			notes = append(notes, fmt.Sprintf("%s use %s", name, servers[0]))
		}
	}
	return notes
}

// placeOf returns the region and the servers of a cell's readers or writers. Both are empty if it has no such clients.
func placeOf(c *results.Cell, writers bool) (region, attach string) {
	s := settings.Of(c.Settings)
	side, share := s.Readers, s.Workload.Reads
	if writers {
		side, share = s.Writers, 1-share
	}
	if s.Workload.Clients == 0 || share == 0 {
		return "", ""
	}
	if writers && !c.Forwards() {
		side.Attach = "leader"
	}
	if side.Delay == nil {
		region = cmp.Or(side.Region, s.Clients.Region)
	}
	return region, cmp.Or(side.Attach, s.Workload.Attach)
}
