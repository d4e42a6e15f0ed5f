package caption

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"raftzab/analysis/warning"
	"raftzab/internal/column"
	"raftzab/internal/lists"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/plots/figure"
)

// dependsOnLoad lists the columns of throughput and latency, and the counts of requests.
var dependsOnLoad = append([]string{"read_latency_ms", "read_p50_ms", "read_p99_ms", "reads", "reads_failed", "writes_failed"},
	dependsOnDisk...)

func (c *draft) showsLoad() bool {
	return c.Figure.Mark == figure.Rate || c.showsOnAnyAxis(dependsOnLoad)
}

// addLoad adds the workload that all cells share, if the figure depends on it.
func (c *draft) addLoad() {
	isStaleness := func(name string) bool {
		family := results.ColumnOf(name).Family
		return family == column.Staleness || family == column.Visibility
	}
	showsStaleness := c.Figure.Mark == figure.Visibility || slices.ContainsFunc(c.columns(), isStaleness)
	needsOnlyRate := !c.showsLoad() && !showsStaleness
	hasWorkload := func(cell results.Cell) bool { return settings.Of(cell.Settings).Workload.Clients > 0 }
	if needsOnlyRate && !(c.showsFailover() && slices.ContainsFunc(c.cells, hasWorkload)) {
		return
	}
	client := "closed-loop client"
	if slices.ContainsFunc(c.cells, func(cell results.Cell) bool { return !settings.HasClosedLoop(settings.Of(cell.Settings)) }) {
		client = "client"
	}
	parts := []string{c.count("workload.clients", client), c.setup.Phrase("workload.rate"),
		c.setup.Phrase("workload.reads")}
	if c.setup.IsZero("workload.reads") {
		parts = append(parts, "writes only")
	}
	if showsStaleness {
		parts = append(parts, c.setup.Phrase("workload.keys"), c.setup.Phrase("workload.skew"))
	}
	if c.showsLoad() {
		parts = append(parts, c.setup.Phrase("workload.value_size"))
	}
	if !needsOnlyRate {
		parts = slices.Concat(parts, c.clientDelays(), c.requestTimeout())
	}
	c.addList("Workload", parts)
}

// clientDelays describes the links to the clients, which are part of every latency.
func (c *draft) clientDelays() (parts []string) {
	where := c.hosts()
	isSimulated := func(cell results.Cell) bool { return cell.Mode == "sim" }
	for _, who := range []string{"clients", "readers", "writers"} {
		switch name, delay := settings.WordsOf(who+".delay").Name+" ", c.setup.Shared(who+".delay"); {
		case delay == "":
		case where.ClientDistance(who) == "":
			parts = append(parts, name+delay)
		case where.Others: // the sentence on the hosts has their distance
			parts = append(parts, name+delay+" except on the hosts")
		case slices.ContainsFunc(c.cells, isSimulated):
			parts = append(parts, name+delay+" in simulation only")
		}
	}
	hasOwn := func(cell results.Cell) bool {
		s := settings.Of(cell.Settings)
		return cmp.Or(s.Clients.Delay, s.Readers.Delay, s.Writers.Delay) != nil || len(s.Links) > 0
	}
	if c.showsLoad() && !slices.ContainsFunc(c.cells, hasOwn) && c.setup.Phrase("network.delay") != "" {
		return []string{"the same delay to clients as between servers"}
	}
	return parts
}

// requestTimeout names a timeout that is unusual, or that a warning refers to.
func (c *draft) requestTimeout() []string {
	if c.hasWarning(warning.ShortRequestTimeout) {
		return []string{c.setup.Phrase("workload.timeout")}
	}
	return c.setup.Options(func(k settings.Key) bool { return k.Name == "workload.timeout" })
}

func (c *draft) processors() (parts []string) {
	if !c.showsLoad() {
		return nil
	}
	hasCosts := func(cell results.Cell) bool {
		return cell.Mode == "sim" && settings.HasCosts(&settings.Of(cell.Settings).CPU)
	}
	if slices.ContainsFunc(c.cells, hasCosts) {
		parts = append(parts, "modelled CPU costs")
	}
	return append(parts, c.setup.Phrase("cpu.quota"))
}

// dependsOnDisk lists the columns that include the time of a write.
var dependsOnDisk = []string{"throughput_ops_s", "write_latency_ms", "commit_p50_ms", "commit_p99_ms", "writes"}

// fsync describes the simulated disks. Beside writes it also mentions disks that take no time, as readers would assume real ones.
func (c *draft) fsync() string {
	writes := func(cell results.Cell) bool { return cell.Mode == "sim" && attachOf(&cell, true) != "" }
	showsWrites := (c.showsThroughputOverTime() || c.showsOnAnyAxis(dependsOnDisk)) && slices.ContainsFunc(c.cells, writes)
	switch value := settings.WordsOf("disk.fsync").With(c.setup.Shared("disk.fsync")); {
	case value == "", c.setup.IsZero("disk.fsync") && !showsWrites:
		return ""
	case slices.ContainsFunc(c.cells, func(cell results.Cell) bool { return cell.Mode != "sim" }):
		return "simulated " + value
	default:
		return value
	}
}

func (c *draft) showsThroughputOverTime() bool {
	return c.Figure.Mark == figure.Rate && !c.Figure.ShowsMeasuresOverTime()
}

// attachOf returns the servers of a cell's readers or writers. It returns "" if the cell has no such clients.
func attachOf(cell *results.Cell, writers bool) string {
	_, attach := placeOf(cell, writers)
	return attach
}

// addRouting says which servers get the requests.
func (c *draft) addRouting() {
	switch reads := c.reads(); {
	case !c.writesAtLeader():
		c.addf("%s", reads)
	case reads == "":
		c.add("Writes go to the leader")
	default:
		c.addf("%s; writes go to the leader", reads)
	}
}

// reads names the read mode, which decides both the speed and the freshness of reads.
func (c *draft) reads() string {
	if c.Figure.Mark != figure.Visibility && !c.showsThroughputOverTime() && !slices.ContainsFunc(c.columns(), isOfRequests) {
		return ""
	}
	cells := slices.DeleteFunc(slices.Clone(c.cells), func(cell results.Cell) bool { return attachOf(&cell, false) == "" })
	modeOf := func(text json.RawMessage) string {
		return c.Source.LabelOf(c.Figure, "workload.read_mode", settings.Of(text).Workload.ReadMode)
	}
	mode := sharedValue(cells, "workload.read_mode", modeOf)
	if mode == "" {
		return bySystem(cells, modeOf)
	}
	isElsewhere := func(cell results.Cell) bool {
		region, attach := placeOf(&cell, false)
		return attach != attachOf(&cells[0], false) || region != "" // placeNotes describes readers with a region
	}
	if slices.ContainsFunc(cells, isElsewhere) {
		return "clients use " + mode
	}
	if attachOf(&cells[0], false) == "any" && c.anyCell(func(s *settings.Settings) bool { return s.Workload.Clients < s.Cluster.Servers() }) {
		return mode + " go to one server for each client, so some servers can get none"
	}
	return mode + " go to " + settings.AttachInWords(attachOf(&cells[0], false))
}

// bySystem lists the values of a key if each system has its own, and else returns "". No warning names differences that
// the user has chosen.
func bySystem(cells []results.Cell, valueOf func(json.RawMessage) string) string {
	parts := lists.Distinct(cells, func(cell results.Cell) string { return valueOf(cell.Settings) + " in " + cell.Title() })
	if len(parts) > len(lists.Distinct(cells, func(cell results.Cell) string { return cell.Title() })) {
		return ""
	}
	return strings.Join(parts, ", ")
}
