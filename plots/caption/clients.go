package caption

import (
	"fmt"
	"slices"
	"strings"

	"raftzab/analysis/warning"
	"raftzab/internal/catalog"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// dependsOnClients lists the columns that depend on how soon a client connects again.
var dependsOnClients = []string{"outage_ms", "longest_wait_ms", "recover_ms", "resume_p50_ms", "resume_max_ms",
	"down_ms", "up", "writes_failed", "reads_failed"}

// addClients says which clients the real servers of products had, and with which keys the servers started.
func (c *draft) addClients() {
	var own, stock, preloaded []results.Cell
	for _, cell := range c.cells {
		s := settings.Of(cell.Settings)
		if s.Workload.Preload {
			preloaded = append(preloaded, cell)
		}
		switch {
		case s.Clients.IsStock():
			stock = append(stock, cell)
		case cell.Mode == "live" && catalog.Of(cell.System).Library != "":
			own = append(own, cell)
		}
	}
	if own != nil && (stock != nil || c.showsOnAnyAxis(dependsOnClients)) {
		c.add("The testbed's own clients reconnect within 2 ms")
	}
	if stock != nil {
		c.addf("Stock clients use %s", c.describeLibraries(stock))
	}
	keys, size := c.sharedBy(preloaded, "workload.keys"), c.sharedBy(preloaded, "workload.value_size")
	switch {
	case keys != "" && size != "":
		c.addf("The servers start with %s keys of %s", keys, size)
	case size != "":
		c.addf("The servers start with all keys, of %s each", size)
	case keys != "":
		c.addf("The servers start with %s keys", keys)
	}
}

// writesAtLeader reports whether all writers use the leader, unlike the standard clients of ZooKeeper and etcd.
func (c *draft) writesAtLeader() bool {
	isElsewhere := func(cell results.Cell) bool {
		region, attach := placeOf(&cell, true)
		finding := settings.Of(cell.Settings).Workload.FindLeader
		return attach != "leader" || finding == "asked" || region != "" // placeNotes describes writers with a region
	}
	cells := c.cellsWhere(warning.DependsOnWriters)
	return len(cells) > 0 && !slices.ContainsFunc(cells, isElsewhere)
}

// describeLibraries names each library, with the settings that all its cells share.
func (c *draft) describeLibraries(cells []results.Cell) string {
	var libraries labels
	for _, cell := range cells {
		alike := slices.DeleteFunc(slices.Clone(cells), func(o results.Cell) bool { return o.System != cell.System })
		var shared []string
		for _, key := range []string{"deadline", "session_timeout", "keepalive", "keepalive_timeout"} {
			if value := c.sharedBy(alike, "clients."+key); value != "" {
				shared = append(shared, settings.WordsOf("clients."+key).With(value))
			}
		}
		text := catalog.Of(cell.System).Library
		if shared != nil {
			text = fmt.Sprintf("%s (%s)", text, strings.Join(shared, ", "))
		}
		libraries.add(text)
	}
	return strings.Join(libraries, " and ")
}
