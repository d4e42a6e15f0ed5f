package analysis

import (
	"fmt"
	"slices"
	"strings"

	"raftzab/internal/column/states"
	"raftzab/internal/text/number"
	"raftzab/results"
)

// LeftOut counts the trials that no statistic includes, by their reason. A trial that ran twice is among them only if
// both its rows are left out.
func (c *Cell) LeftOut() (noLeader, noFault int) {
	counted := c.Counted()
	noLeader = c.Count(func(t *results.Trial) bool { return t.LeftOut() != states.NoFault }) - counted
	return noLeader, c.Count(func(*results.Trial) bool { return true }) - counted - noLeader
}

// Counted returns the number of trials that have neither failed nor been left out.
func (c *Cell) Counted() int {
	return c.Count(func(t *results.Trial) bool { return t.LeftOut() == "" })
}

// IsLeftOut reports whether trials ran, and all of them are left out.
func (c *Cell) IsLeftOut() bool { return len(c.Rows) > 0 && c.Counted() == 0 }

// LeftOutOf returns the number of trials that a summary leaves out. Files of versions up to 1.3 do not have it.
func LeftOutOf(s *results.Summary) int {
	if s.LeftOut > 0 {
		return int(s.LeftOut)
	}
	return 0
}

// LateServers names the servers without which some trials began, as in "server 4" or "some of the servers 2, 4". It also
// counts these trials.
func LateServers(cells ...*Cell) (names string, trials int) {
	var ids []int
	for _, c := range cells {
		trials += c.Count(func(t *results.Trial) bool { return t.LateServers != "" })
		for _, t := range c.Rows {
			for field := range strings.FieldsSeq(t.LateServers) {
				ids = append(ids, int(number.Parse(field)))
			}
		}
	}
	slices.Sort(ids)
	ids = slices.Compact(ids)
	switch len(ids) {
	case 0:
		return "", 0
	case 1:
		return fmt.Sprint("server ", ids[0]), trials
	}
	const mostRanges = 3
	if ranges := number.Ranges(ids); len(ranges) <= mostRanges {
		return "some of the servers " + strings.Join(ranges, ", "), trials
	}
	return "some servers", trials
}
