package caption

import (
	"cmp"
	"encoding/json"
	"regexp"
	"slices"
	"strconv"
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
		axis := strings.TrimSuffix(c.Panels[0].XAxis, " ("+settings.WordsOf(c.Figure.X).Unit+")")
		return text + " vs. " + unitOfAxis.ReplaceAllString(cmp.Or(c.Figure.XLabel, axis), "")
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
		c.setup.Phrase("cluster.observers"), delayOf(c.cells), c.setup.Phrase("network.loss"), c.transport(),
		c.setup.Phrase("network.bandwidth"), c.fsync(), c.timeouts()}
	parts = slices.Concat(parts, c.setup.Options(c.isOption), c.processors())
	c.addList("Setup", append(parts, c.setup.Exceptions()))
}

// addList adds the non-empty parts after a heading.
func (c *draft) addList(heading string, parts []string) {
	parts = slices.DeleteFunc(parts, func(part string) bool { return part == "" })
	c.addIf(len(parts) > 0, heading+": "+strings.Join(parts, ", "))
}

// count puts the number that all cells share for a key before a noun that says more than the key's own.
func (c *draft) count(key, noun string) string {
	n, err := strconv.Atoi(strings.ReplaceAll(c.setup.Shared(key), ",", ""))
	if err != nil || n == 0 {
		return ""
	}
	return prose.Counted(n, noun)
}

// timeouts leaves them to the axis or the legend if those of all systems vary.
func (c *draft) timeouts() string {
	if !c.dependsOnTimeouts() || !c.setup.HasFixedTimeout() {
		return ""
	}
	return c.setup.Timeouts()
}

// isOption selects the keys that a caption names if they are unusual.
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
	return k.Section == "raft" || k.Section == "zab"
}

// addBackoff names a limit of TCP's back-off that is not the usual one of Linux, unless the figure compares limits.
func (c *draft) addBackoff() {
	const key = "network.rto_max"
	limit := c.sharedBy(c.cellsWhere(warning.DependsOnBackoff), key)
	isSwept := func(cell results.Cell) bool { return len(valuesIn(c.cells, cell.Case, key)) > 1 }
	c.addIf(limit != "" && !slices.ContainsFunc(c.cells, isSwept), "the "+settings.WordsOf(key).Name+" is "+limit)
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
