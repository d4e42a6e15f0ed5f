package caption

import (
	"cmp"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"raftzab/analysis/warning"
	"raftzab/internal/column"
	"raftzab/internal/fault"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/text/prose"
	"raftzab/plots/describe"
	"raftzab/plots/figure"
	"raftzab/protocols"
)

// addConditions adds the title and caption from the scenario, and the conditions that all cells share.
func (c *draft) addConditions() {
	c.addTitle()
	c.add(c.Figure.Caption)
	c.addFault()
	c.addCluster()
	c.addLeader()
	c.addLoad()
	for _, note := range placeNotes(c.cells) {
		c.addf("%s", note)
	}
	c.addRouting()
	c.addClients()
	c.addPeriod()
	c.addProbes()
	c.addBackoff()
	c.addf("%s", figure.MatchedNote(c.Placed))
	c.addIf(c.dependsOnTimeouts(), figure.EtcdNote(c.Placed))
	for _, note := range figure.ChangeNotes(c.Placed) {
		c.addf("%s", note)
	}
}

// addTitle completes the title of the scenario, which rarely says what one of its figures shows.
func (c *draft) addTitle() {
	switch title, shown := c.Figure.Title, c.quantities(); {
	case shown == "", title != "" && !c.setup.IsScenarioTitle(title):
		c.add(title)
	case title == "", strings.ContainsAny(title, ":?."):
		c.add(title)
		c.addf("%s", shown)
	case c.Remarks.OnlyFigure && sharesWord(shown, title):
		c.add(title)
	default:
		c.add(title + ": " + shown)
	}
}

var fillers = strings.Fields("a an the of to in on at by and for with without under after during against versus")

// sharesWord reports whether a text contains a significant word of a title.
func sharesWord(text, title string) bool {
	words := strings.Fields(strings.ToLower(text))
	isShared := func(word string) bool { return slices.Contains(words, word) && !slices.Contains(fillers, word) }
	return slices.ContainsFunc(strings.Fields(strings.ToLower(title)), isShared)
}

var unitOfAxis = regexp.MustCompile(` \((m?s|%)\)$`)

// quantities says what the axes show.
func (c *draft) quantities() string {
	var shown labels
	for _, p := range c.Panels {
		shown.add(unitOfAxis.ReplaceAllString(cmp.Or(p.FullAxis, p.Axis), ""))
	}
	text := strings.Join(shown, " and ")
	if c.Figure.Mark == figure.Rate {
		text = prose.List(shown)
	}
	isInTitle := strings.Contains(strings.ToLower(c.Figure.Title), strings.ToLower(text))
	switch mark := c.Figure.Mark; {
	case text == "", mark == figure.Table, mark == figure.Phases, isInTitle:
		return ""
	case mark == figure.Rate:
		return text + " over time"
	case mark == figure.Line && c.Panels[0].XAxis != "":
		return text + " vs. " + unitOfAxis.ReplaceAllString(cmp.Or(c.Figure.XLabel, keyNames[c.Figure.X], c.Panels[0].XAxis), "")
	}
	return text
}

var leaderCrash = regexp.MustCompile(`(?i)crash.*leader|leader.*crash`)

// addFault describes the faults, unless the title or the scenario's own caption has the same words. A mere mention such as
// "failures" does not say what failed.
func (c *draft) addFault() {
	faults := c.setup.Faults()
	isSaid := strings.Contains(strings.ToLower(c.Figure.Title+" "+c.Figure.Caption), strings.ToLower(faults.Text))
	isInTitle := faults.IsLeaderCrash() && leaderCrash.MatchString(c.Figure.Title)
	c.addIf(!isSaid && !isInTitle, faults.Text)
	isOther := func(cell results.Cell) bool {
		s := settings.Of(cell.Settings)
		return len(s.Faults) > 0 || !settings.StudiesElection(s) || cell.Mode == "conversation"
	}
	isOfElection := func(name string) bool { return results.ColumnOf(name).Family == column.Election }
	c.addIf(!slices.ContainsFunc(c.cells, isOther) && slices.ContainsFunc(c.columns(), isOfElection),
		"The election is the first one after the servers start")
	isDescribed := func(k fault.Kind) bool { return isOneWay(k) && faults.Describes(k) }
	c.addIf(slices.ContainsFunc(fault.Cuts.Kinds(), isDescribed) && slices.ContainsFunc(c.cells, cutsOneWay),
		"A one-way cut also blocks TCP acknowledgements, which soon stalls the other direction")
	hasLinkFault := func(cell results.Cell) bool { return settings.HasLinkFault(settings.Of(cell.Settings)) }
	showsClients := c.showsOnAnyAxis(dependsOnClients) || slices.ContainsFunc(c.columns(), isOfRequests)
	c.addIf(showsClients && slices.ContainsFunc(c.cells, hasLinkFault), "Link faults do not affect clients' connections")
}

// cutsOneWay reports whether a cell cuts one direction of a stream.
func cutsOneWay(c results.Cell) bool {
	s := settings.Of(c.Settings)
	leavesOneWay := func(f settings.FaultSpec) bool { return isOneWay(f.Kind) && !f.Both }
	return s.Network.Channel != settings.Datagram && slices.ContainsFunc(s.Faults, leavesOneWay)
}

// isOneWay reports whether a kind cuts a link in one direction only. It tries the cut, so a new kind need not declare this.
func isOneWay(k fault.Kind) bool {
	first, second := []protocols.NodeID{1}, []protocols.NodeID{2}
	f := fault.Fault{Kind: k, Nodes: first, From: first, To: second, Groups: [][]protocols.NodeID{first, second}}
	return k.Has(fault.Cuts) && f.Covers(1, 2) != f.Covers(2, 1)
}

// addCluster adds the size of the cluster, its network, its timeouts and its options.
func (c *draft) addCluster() {
	if len(c.cells) == 0 || c.cells[0].Mode == "conversation" {
		return
	}
	server := "server"
	if slices.ContainsFunc(c.cells, func(c results.Cell) bool { return settings.Of(c.Settings).Cluster.Observers > 0 }) {
		server = "voter"
	}
	var system string
	switch name := OnlySystem(c.Placed); {
	case strings.Contains(c.Figure.Title+c.Figure.Caption, name):
	case strings.Contains(name, " "): // A phrase such as "ZooKeeper with our Zab" cannot qualify a noun.
		system = name
	default:
		server = name + " " + server
	}
	parts := []string{system, cmp.Or(c.count("cluster.voters", server), c.rangeOfVoters()+server+"s"),
		c.count("cluster.observers", "observer"), delayOf(c.cells),
		c.phrase("network.loss", "%s packet loss"), c.transport(), c.phrase("network.bandwidth", "%s links"),
		c.fsync(), c.timeouts()}
	parts = slices.Concat(parts, c.setup.Options(c.isOption), c.processors())
	c.addList("Setup", append(parts, c.setup.Exceptions()))
}

// addList adds the non-empty parts after a heading.
func (c *draft) addList(heading string, parts []string) {
	parts = slices.DeleteFunc(parts, func(part string) bool { return part == "" })
	c.addIf(len(parts) > 0, heading+": "+strings.Join(parts, ", "))
}

// phrase formats the value that all cells share for a key. It returns "" if they differ, or if the value is zero.
func (c *draft) phrase(key, format string) string {
	value := c.setup.Shared(key)
	if value == "" || c.setup.IsZero(key) {
		return ""
	}
	return fmt.Sprintf(format, value)
}

func (c *draft) count(key, noun string) string {
	switch n := c.phrase(key, "%s"); n {
	case "":
		return ""
	case "1":
		return "1 " + noun
	default:
		return n + " " + noun + "s"
	}
}

// timeoutValues returns the timeouts that the setup states. Either can be "".
func (c *draft) timeoutValues() (raft, zab string) {
	const key = "raft.election_timeout"
	if !c.dependsOnTimeouts() {
		return "", ""
	}
	raft = cmp.Or(sharedValue(c.cells, key, raftTimeout), bySystem(c.cells, key, raftTimeout))
	return raft, sharedValue(c.cells, "zab.tick", figure.ZabTimeout)
}

func (c *draft) timeouts() string {
	switch raft, zab := c.timeoutValues(); {
	case raft+zab == "":
		return ""
	case raft == "":
		return "Zab timeout " + zab
	case zab == "":
		return "election timeout " + raft
	default:
		return "election timeout " + raft + " (Zab: " + zab + ")"
	}
}

// isOption selects the keys that a caption names if they are unusual. The costs in [cpu] are too many for that.
func (c *draft) isOption(k settings.Key) bool {
	switch k.Name {
	case "raft.election_timeout", "zab.tick", "zab.sync_limit", "zab.init_limit", "zab.jvm", "zab.jvm_warmup", "zab.shared_cores",
		"zab.first_leader":
		return false
	case "raft.prevote", "raft.check_quorum", "zab.finalize_wait":
		return c.dependsOnTimeouts()
	case "network.duplicate", "network.reorder", "cluster.behind", "cluster.snapshot_entries":
		return true
	}
	return k.Section == "raft" || k.Section == "zab" || k.Caption != "" && k.Section != "cpu"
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

// addBackoff names a limit of TCP's back-off that is not the usual one of Linux, unless the figure compares limits.
func (c *draft) addBackoff() {
	const key = "network.rto_max"
	limit := c.sharedBy(c.cellsWhere(warning.DependsOnBackoff), key)
	isSwept := func(cell results.Cell) bool { return len(valuesIn(c.cells, cell.Case, key)) > 1 }
	if limit != "" && !slices.ContainsFunc(c.cells, isSwept) {
		c.addf("TCP's retransmission timeout is capped at %s", limit)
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

// raftTimeout returns the election timeout of most servers, formatted for readers. It returns "" if the settings do not say.
func raftTimeout(text json.RawMessage) string {
	if timeout := settings.UsualTimeout(settings.Of(text)); timeout.Max > 0 {
		return describe.Time(timeout.String())
	}
	return ""
}

// sharedBy returns the formatted value of a key, if some of the figure's cells agree on it.
func (c *draft) sharedBy(cells []results.Cell, key string) string {
	if len(cells) == 0 {
		return ""
	}
	return describe.Of(&c.Data.Manifest, cells).Shared(key)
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
