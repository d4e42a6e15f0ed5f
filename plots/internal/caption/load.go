package caption

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"raftzab/internal/analysis/warning"
	"raftzab/internal/settings"
	"raftzab/internal/text/number"
	"raftzab/plots/figure"
	"raftzab/results"
)

// dependsOnLoad lists the columns of throughput and latency, and the counts of requests.
var dependsOnLoad = append([]string{"read_latency_ms", "read_p50_ms", "read_p99_ms", "reads", "reads_failed", "writes_failed"},
	dependsOnDisk...)

// addLoad adds the load and the limits that all cells share, if the figure depends on them.
func (c *draft) addLoad() {
	if c.Figure.Mark != figure.Rate && !c.showsOnAnyAxis(dependsOnLoad) {
		return
	}
	var parts []string
	add := func(before, key string, factor float64, after string) {
		value, _, _ := strings.Cut(sharedSetting(c.cells, key), " (") // The notes have the shape of a distribution.
		if x, err := strconv.ParseFloat(value, 64); err == nil {
			value = number.Setting(x * factor)
		}
		if value == "1" && after == " clients" {
			after = " client"
		}
		if value != "" {
			parts = append(parts, before+value+after)
		}
	}
	add("", "workload.clients", 1, " clients")
	add("", "workload.rate", 1, " operations/s")
	add("", "workload.reads", 100, " % reads")
	add("values of ", "workload.value_size", 1, " bytes")
	add("fsync ", "disk.fsync", 1, "")
	if instant := c.instantFsync(); instant != "" {
		parts = append(parts, instant)
	}
	add("", "cpu.quota", 100, " % of a core per server")
	hasCosts := func(cell results.Cell) bool {
		return cell.Mode == "sim" && settings.HasCosts(&settings.Of(cell.Settings).CPU)
	}
	if slices.ContainsFunc(c.cells, hasCosts) {
		parts = append(parts, "modelled CPU costs")
	}
	c.addf("%s", strings.Join(parts, ", "))
}

// dependsOnDisk lists the columns that include the time of a write.
var dependsOnDisk = []string{"throughput_ops_s", "write_latency_ms", "commit_p50_ms", "commit_p99_ms", "writes"}

// instantFsync returns the words for simulated disks that take no time, because readers would assume real ones. It returns ""
// if the figure shows no such writes.
func (c *draft) instantFsync() string {
	simulated := slices.DeleteFunc(slices.Clone(c.cells), func(cell results.Cell) bool { return cell.Mode != "sim" })
	writes := func(cell results.Cell) bool { return attachOf(&cell, true) != "" }
	takesTime := func(cell results.Cell) bool { return settings.ByKey(cell.Settings)["disk.fsync"] != "" }
	switch {
	case !c.showsThroughputOverTime() && !c.showsOnAnyAxis(dependsOnDisk):
		return ""
	case !slices.ContainsFunc(simulated, writes) || slices.ContainsFunc(simulated, takesTime):
		return ""
	case len(simulated) < len(c.cells):
		return "simulated fsync 0 ms"
	}
	return "fsync 0 ms"
}

func (c *draft) showsThroughputOverTime() bool {
	return c.Figure.Mark == figure.Rate && !c.Figure.ShowsLatencyOverTime()
}

// attachOf returns the servers of a cell's readers or writers. It returns "" if the cell has no such clients.
func attachOf(cell *results.Cell, writers bool) string {
	_, attach := placeOf(cell, writers)
	return attach
}

// addReads names the read mode, which decides both the speed and the freshness of reads.
func (c *draft) addReads() {
	if !c.showsThroughputOverTime() && !slices.ContainsFunc(c.columns(), isOfRequests) {
		return
	}
	cells := slices.DeleteFunc(slices.Clone(c.cells), func(cell results.Cell) bool { return attachOf(&cell, false) == "" })
	modeOf := func(text json.RawMessage) string {
		return c.Source.LabelOf(c.Figure, "workload.read_mode", settings.Of(text).Workload.ReadMode)
	}
	mode := sharedValue(cells, "workload.read_mode", modeOf)
	if mode == "" {
		c.addf("%s", bySystem(cells, "workload.read_mode", modeOf))
		return
	}
	isElsewhere := func(cell results.Cell) bool {
		region, attach := placeOf(&cell, false)
		return attach != attachOf(&cells[0], false) || region != "" // placeNotes describes readers with a region
	}
	if slices.ContainsFunc(cells, isElsewhere) {
		c.addf("Clients use %s", mode)
		return
	}
	c.addf("%s go to %s", mode, warning.Servers[attachOf(&cells[0], false)])
}
