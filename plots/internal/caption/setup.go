package caption

import (
	"cmp"
	"fmt"
	"slices"

	"raftzab/internal/settings"
	"raftzab/internal/text/number"
	"raftzab/plots/figure"
	"raftzab/plots/internal/describe"
	"raftzab/results"
)

// OnlySystem returns the title of the system that all cells have. It returns "" if they have different systems.
func OnlySystem(all []figure.Placed) string {
	isOther := func(p figure.Placed) bool {
		return p.Cell.System != all[0].Cell.System || p.Cell.Title() != all[0].Cell.Title() // or its model
	}
	if len(all) == 0 || slices.ContainsFunc(all, isOther) {
		return ""
	}
	return all[0].Cell.Title()
}

// rangeOfVoters returns words such as "3 to 9 ". It returns "" if the settings do not say.
func (c *draft) rangeOfVoters() string {
	var counts []int
	for _, cell := range c.cells {
		counts = append(counts, settings.Of(cell.Settings).Cluster.Voters)
	}
	slices.Sort(counts)
	counts = slices.Compact(counts)
	switch {
	case counts[0] == 0:
		return ""
	case len(counts) == 2:
		return fmt.Sprintf("%d or %d ", counts[0], counts[1])
	}
	return fmt.Sprintf("%d to %d ", counts[0], counts[len(counts)-1])
}

// delayOf describes the one-way delay. If the cells have different delays, it gives the least and the greatest.
func delayOf(cells []results.Cell) string {
	var all []string
	most := 0 // delays in one cell
	for i := range cells {
		own := figure.Delays(&cells[i])
		if own == nil {
			return ""
		}
		all, most = append(all, own...), max(most, len(own))
	}
	slices.SortFunc(all, func(a, b string) int { return cmp.Or(cmp.Compare(figure.Size(a), figure.Size(b)), cmp.Compare(a, b)) })
	all = slices.Compact(all)
	last, byLink := len(all)-1, ""
	if most > 1 {
		byLink = " depending on the link"
	}
	switch {
	case all == nil:
		return ""
	case last == 0:
		return "one-way delay " + describe.Time(all[0])
	case last == 1:
		return "one-way delay " + describe.Alternatives(slices.Compact([]string{describe.Time(all[0]), describe.Time(all[1])})) + byLink
	case !(figure.Size(all[0]) < figure.Size(all[last])): // Measured delays have no size.
		return "several one-way delays"
	}
	return fmt.Sprintf("one-way delay %s to %s ms%s",
		number.Format(figure.Size(all[0])), number.Format(figure.Size(all[last])), byLink)
}

// dependsOnTimeouts is false for the requests of a healthy cluster, in which no timeout ends.
func (c *draft) dependsOnTimeouts() bool {
	isTroubled := func(cell results.Cell) bool {
		s := settings.Of(cell.Settings)
		return len(s.Faults) > 0 || s.Network.Loss > 0
	}
	columns := c.columns()
	isOther := func(name string) bool { return !isOfRequests(name) }
	return len(columns) == 0 || slices.ContainsFunc(columns, isOther) || slices.ContainsFunc(c.cells, isTroubled)
}
