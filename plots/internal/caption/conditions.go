package caption

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"raftzab/internal/analysis/warning"
	"raftzab/internal/settings"
	"raftzab/plots/figure"
	"raftzab/results"
)

// shareOfStale lists the column whose value depends most on the number of keys.
var shareOfStale = []string{"stale"}

// addConditions adds the title and caption from the scenario, and the conditions that all cells share.
func (c *draft) addConditions() {
	f := c.Figure
	c.add(f.Title)
	c.add(f.Caption)
	c.addFault()
	for _, note := range placeNotes(c.cells) {
		c.addf("%s", note)
	}
	c.addCluster()
	c.addLeader()
	c.addLoad()
	c.addPeriod()
	c.addRuns()
	c.addClients()
	c.addReads()
	c.addWriters()
	c.addBackoff()
	c.addf("%s", figure.MatchedNote(c.Placed))
	c.addIf(c.dependsOnTimeouts(), figure.EtcdNote(c.Placed))
	for _, note := range figure.ChangeNotes(c.Placed) {
		c.addf("%s", note)
	}
}

// addCluster adds the size of the cluster, its delay and its timeouts.
func (c *draft) addCluster() {
	var where []string
	addCount := func(noun, key string) {
		if n := sharedSetting(c.cells, key); n == "1" {
			where = append(where, "1 "+noun)
		} else if n != "" {
			where = append(where, n+" "+noun+"s")
		}
	}
	server := "server"
	if slices.ContainsFunc(c.cells, func(c results.Cell) bool { return settings.Of(c.Settings).Cluster.Observers > 0 }) {
		server = "voter"
	}
	if name := OnlySystem(c.Placed); !strings.Contains(c.Figure.Title+c.Figure.Caption, name) {
		server = name + " " + server
	}
	addCount(server, "cluster.voters")
	if where == nil && len(c.cells) > 0 {
		where = append(where, c.rangeOfVoters()+server+"s")
	}
	addCount("observer", "cluster.observers")
	where = append(where, c.network()...)
	if c.shows(shareOfStale) {
		addCount("key", "workload.keys")
	}
	const timeout = "raft.election_timeout"
	raft := cmp.Or(sharedValue(c.cells, timeout, raftTimeout), bySystem(c.cells, timeout, raftTimeout))
	if raft != "" {
		where = append(where, "election timeout "+raft)
	}
	if zab := sharedValue(c.cells, "zab.tick", figure.ZabTimeout); zab != "" {
		if raft == "" {
			zab = "timeout " + zab
		}
		where = append(where, "Zab's "+zab)
	}
	if !c.dependsOnTimeouts() {
		where = slices.DeleteFunc(where, isTimeout.MatchString)
	}
	c.addf("%s", strings.Join(append(where, c.taggedSettings()...), ", "))
}

// bySystem lists the values of a key if each system has its own, and else returns "". No warning names differences that
// the user has chosen.
func bySystem(cells []results.Cell, key string, valueOf func(json.RawMessage) string) string {
	var parts []string
	values := map[string]string{}
	for _, cell := range cells {
		switch value, known := valueOf(cell.Settings), values[cell.Title()]; {
		case !cell.Uses(key) || value == known:
		case known != "":
			return ""
		default:
			values[cell.Title()] = value
			parts = append(parts, value+" in "+cell.Title())
		}
	}
	return strings.Join(parts, ", ")
}

// addBackoff names a limit of TCP's back-off that is not the usual one of Linux.
func (c *draft) addBackoff() {
	if limit := sharedSetting(c.cellsWhere(warning.DependsOnBackoff), "network.rto_max"); limit != "" {
		c.addf("TCP waits at most %s before it retransmits", limit)
	}
}

// cellsWhere returns the cells that meet a condition for a column of the figure.
func (c *draft) cellsWhere(meets func(cell *results.Cell, column string) bool) []results.Cell {
	columns := c.columns()
	if c.Figure.Mark == figure.Rate {
		columns = append(columns, "throughput_ops_s")
	}
	return slices.DeleteFunc(slices.Clone(c.cells), func(cell results.Cell) bool {
		return !slices.ContainsFunc(columns, func(column string) bool { return meets(&cell, column) })
	})
}

// taggedSettings describes the shared keys that have the tag "caption". The costs in [cpu] are too many for a caption.
func (c *draft) taggedSettings() (parts []string) {
	for _, k := range settings.Keys {
		if k.Caption == "" || k.Section == "cpu" {
			continue
		}
		switch value := sharedSetting(c.cells, k.Name); value {
		case "":
		case "true":
			parts = append(parts, k.Caption)
		default:
			parts = append(parts, k.Caption+" "+value)
		}
	}
	return parts
}

// raftTimeout returns the election timeout of most servers, formatted for readers. It returns "" if the settings do not say.
func raftTimeout(text json.RawMessage) string {
	if timeout := settings.UsualTimeout(settings.Of(text)); timeout.Max > 0 {
		return figure.Plain(timeout.String())
	}
	return ""
}

// sharedSetting returns the value of a key that all cells share, formatted for readers. See sharedValue.
func sharedSetting(cells []results.Cell, key string) string {
	return figure.Plain(sharedValue(cells, key, func(text json.RawMessage) string { return settings.ByKey(text)[key] }))
}

// sharedValue returns what valueOf says about the settings of all cells to which a key applies. It returns "" if the values
// differ, or if a cell has none.
func sharedValue(cells []results.Cell, key string, valueOf func(json.RawMessage) string) (value string) {
	for i := range cells {
		if !cells[i].Uses(key) {
			continue
		}
		v := valueOf(cells[i].Settings)
		if v == "" || value != "" && v != value {
			return ""
		}
		value = v
	}
	return value
}
