package describe

import (
	"slices"
	"time"

	"raftzab/internal/catalog"
	"raftzab/internal/lists"
	"raftzab/internal/settings"
	"raftzab/internal/text/number"
	"raftzab/protocols"
)

// Timeout words how long the voters of a system wait for a silent leader, as in "1-2 s" or "1-2 s except on server 3". It
// returns "" if the settings do not say.
func Timeout(s *settings.Settings, system, protocol string) string {
	if protocol == "zab" {
		timeout := settings.ZabTimeout(&s.Zab)
		return spanOf(timeout, timeout)
	}
	usual := settings.UsualTimeout(s)
	least, most := time.Duration(usual.Min), time.Duration(usual.Max)
	if r := &s.Raft; r.Heartbeat > 0 && settings.CountsTicks(catalog.Of(system), r) {
		if rounded := least.Truncate(time.Duration(r.Heartbeat)); rounded != least {
			least, most = rounded, 2*rounded
		}
	}
	var others []int
	for id := 1; id <= s.Cluster.Voters; id++ {
		if settings.ElectionTimeout(s, protocols.NodeID(id)) != usual {
			others = append(others, id)
		}
	}
	if others != nil {
		return spanOf(least, most) + " except on " + settings.ServersInWords(others)
	}
	return spanOf(least, most)
}

func spanOf(least, most time.Duration) string {
	if most == 0 {
		return ""
	}
	return number.Span(number.Duration(least), number.Duration(most))
}

// timeout is "" for a script, and for a program that has its own timeouts.
func (c *cell) timeout() string {
	if !c.applies(c.Protocol() + ".") {
		return ""
	}
	return Timeout(c.settings, c.System, c.Protocol())
}

// Timeouts words the timeouts of all cells, as in "timeout 1-2 or 2-4 s (Raft) and 10 s (ZooKeeper)", or returns "".
func (s *Setup) Timeouts() string {
	return s.bySystem("raft.election_timeout", s.cellsWith(""), (*cell).timeout)
}

// HasFixedTimeout reports whether some system has the same timeout in all its cells.
func (s *Setup) HasFixedTimeout() bool {
	titles, cellsOf := lists.GroupBy(s.cells, (*cell).Title)
	return slices.ContainsFunc(titles, func(title string) bool { return common(cellsOf[title], (*cell).timeout) != "" })
}
