package caption

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftzab/internal/lists"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/text/number"
	"raftzab/plots/describe"
	"raftzab/plots/figure"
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

var delayName = settings.WordsOf("network.delay").Name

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
	all = slices.Compact(slices.Sorted(slices.Values(all)))
	sizes := map[string]float64{}
	for _, delay := range all {
		sizes[delay] = figure.Size(delay)
	}
	slices.SortStableFunc(all, func(a, b string) int { return cmp.Compare(sizes[a], sizes[b]) })
	last, byLink := len(all)-1, ""
	if most > 1 {
		byLink = " depending on the link"
	}
	switch {
	case all == nil:
		return ""
	case last == 0:
		return delayName + " " + settings.TimeInWords(all[0])
	case last == 1:
		return delayName + " " + describe.Alternatives(lists.Distinct(all, settings.TimeInWords)) + byLink
	case !(figure.Size(all[0]) < figure.Size(all[last])): // Measured delays have no size.
		return "several " + delayName + "s"
	case !slices.ContainsFunc(all, func(d string) bool { return !strings.HasPrefix(d, "uniform(") }): // the spread matters too
		return delayName + " from " + settings.TimeInWords(all[0]) + " to " + settings.TimeInWords(all[last]) + byLink
	}
	return fmt.Sprintf("%s %s to %s ms%s", nameOfDelays(all),
		number.Format(figure.Size(all[0])), number.Format(figure.Size(all[last])), byLink)
}

// nameOfDelays says which statistic figure.Size takes from some delays, and names their distribution if they share one.
func nameOfDelays(all []string) string {
	var shapes labels
	for _, delay := range all {
		shape, _, isCall := strings.Cut(delay, "(")
		if !isCall {
			shape = "constant"
		}
		shapes.add(shape)
	}
	switch shape := strings.Join(shapes, " or "); {
	case shape == "constant":
		return delayName
	case shape == "lognormal":
		return "log-normal " + delayName + " with median"
	case slices.Contains(shapes, "lognormal"):
		return "typical " + delayName
	default:
		return strings.NewReplacer("pareto", "Pareto", "normal", "Gaussian").Replace(shape) + " " + delayName + " with mean"
	}
}

// transport names TCP only if packets are lost, because its retransmissions then decide the result.
func (c *draft) transport() string {
	isRelevant := func(cell results.Cell) bool {
		s := settings.Of(cell.Settings)
		return s.Network.Channel == settings.Datagram || s.Network.Loss > 0 ||
			slices.ContainsFunc(s.Links, func(l settings.Link) bool { return l.Loss != nil }) ||
			slices.ContainsFunc(s.Faults, func(f settings.FaultSpec) bool { return f.Loss != nil })
	}
	if !slices.ContainsFunc(c.cells, isRelevant) {
		return ""
	}
	return c.setup.Phrase("network.channel")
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
