package describe

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	"raftzab/analysis"
	"raftzab/internal/catalog"
	"raftzab/internal/fault"
	"raftzab/internal/lists"
	"raftzab/internal/settings"
	"raftzab/internal/text/prose"
	"raftzab/plots/figure"
)

// This file has the clauses of a heading that word several keys together.

// withHosts corrects the stated distances of servers and clients. If isAlone, all cells ran on the hosts.
func withHosts(servers, clients string, hosts *analysis.HostSummary, isAlone bool) (_, _ string) {
	switch {
	case servers == "":
		servers = "on hosts that add " + hosts.Delay()
	case isAlone:
		servers += " plus a real delay of " + hosts.Delay()
	default:
		servers += " (plus " + hosts.Delay() + " on hosts)"
	}
	switch distance := hosts.ClientDistance("clients"); {
	case distance == "" || clients == "":
	case isAlone:
		clients = distance + " away"
	default:
		clients += " (" + distance + " from hosts)"
	}
	return servers, clients
}

func (h *heading) size() string {
	const voters, observers = "cluster.voters", "cluster.observers"
	if !slices.ContainsFunc(h.cells, func(c *cell) bool { return c.settings.Cluster.Observers > 0 }) {
		return h.takeAll(func(c *cell) string { return c.phrase(voters) }, voters)
	}
	return join(" and ", h.takeAll(func(c *cell) string { return prose.Counted(c.settings.Cluster.Voters, "voter") }, voters),
		h.take(func(c *cell) string { return c.phrase(observers) }, observers))
}

// distance words the one-way delay between the servers.
func (c *cell) distance() string {
	delays := figure.Delays(c.Cell)
	slices.SortStableFunc(delays, func(a, b string) int { return cmp.Compare(figure.Size(a), figure.Size(b)) })
	switch last := len(delays) - 1; {
	case c.OnLoopback():
		return "on loopback"
	case delays == nil:
		return ""
	case last == 0 && strings.HasSuffix(settings.TimeInWords(delays[0]), ")"): // "apart" would be far from the number
		return settings.WordsOf("network.delay").Setting(delays[0])
	case last == 0:
		return settings.TimeInWords(delays[0]) + " apart"
	default:
		return settings.TimeInWords(delays[0]) + " to " + settings.TimeInWords(delays[last]) + " apart"
	}
}

const drawn = "initial leader drawn in each trial"

// placement says what each trial draws if the servers differ, and for which systems it cannot.
func (h *heading) placement() string {
	cells := h.cells
	if slices.ContainsFunc(cells, func(c *cell) bool { return settings.Asymmetry(c.settings) == "" }) {
		return ""
	}
	leader, fixed := h.take((*cell).firstLeader, "cluster.leader"), ""
	if slices.Contains(distinct(cells, (*cell).firstLeader), drawn) && leader == "" {
		leader = drawn + " (not in " + namesOf(cells, func(c *cell) bool { return c.firstLeader() != drawn }) + ")"
		h.taken["cluster.leader"] = len(distinct(cells, (*cell).firstLeader)) == 1
	}
	keepsOrder := func(c *cell) bool { return c.Protocol() == "zab" && !c.settings.Cluster.Shuffle }
	if slices.ContainsFunc(cells, keepsOrder) && leader != "" && settings.PlacesDiffer(cells[0].settings) {
		fixed = "the highest ID wins ties in " + namesOf(cells, keepsOrder)
	}
	return join(", ", leader, fixed)
}

// namesOf lists the systems of the matching cells.
func namesOf(cells []*cell, matches func(*cell) bool) string {
	hasModes := common(cells, func(c *cell) string { return c.Mode }) == ""
	return list(distinct(cells, func(c *cell) string {
		isOther := func(o *cell) bool { return o.System == c.System && o.Mode == c.Mode && !matches(o) }
		name := c.Title()
		if hasModes {
			name = c.coordinate("mode") + " " + name
		}
		switch {
		case !matches(c):
			return ""
		case slices.ContainsFunc(cells, isOther):
			return "some cells of " + name
		}
		return name
	}), "and")
}

func (c *cell) firstLeader() string {
	switch cluster := &c.settings.Cluster; cluster.Leader.Who {
	case fault.Nobody:
		return ""
	case fault.Random:
		return drawn
	default:
		return "initial leader " + OneOf(cluster.Leader, cluster.Regions)
	}
}

// undisturbedPeriod is the time in which the leader changes of a cluster without faults are counted.
func (c *cell) undisturbedPeriod() string {
	if c.settings.Observe == 0 || !settings.IsUndisturbed(c.settings) {
		return ""
	}
	return "first election, then " + c.phrase("observe") + " without clients"
}

var electionKeys = []string{"raft.prevote", "raft.check_quorum"}

// electionOptions returns a clause for each group of Raft systems with the same options. The code of a user's system can set
// them too, so its settings do not tell.
func (h *heading) electionOptions() (clauses []string) {
	cells := h.where(func(c *cell) bool { return c.Protocol() == "raft" && catalog.BuiltIn(c.System) }).cells
	for _, key := range electionKeys {
		_, groups := lists.GroupBy(cells, func(c *cell) string { return c.text(key) })
		if len(cells) == len(h.cellsWith(key)) && separates([]string{"system"}, groups) {
			h.mark(key)
		}
	}
	titles, cellsOf := lists.GroupBy(cells, (*cell).Title)
	texts, systems := lists.GroupBy(titles, func(title string) string { return optionsOf(cellsOf[title]) })
	for _, text := range texts {
		if text != "" {
			clauses = append(clauses, list(systems[text], "and")+" "+text)
		}
	}
	return clauses
}

func optionsOf(cells []*cell) string {
	var on, off []string
	for _, key := range electionKeys {
		switch common(cells, func(c *cell) string { return literal(c.values[key]) }) {
		case "true":
			on = append(on, settings.WordsOf(key).Name)
		case "false":
			off = append(off, settings.WordsOf(key).Name)
		}
	}
	if !slices.ContainsFunc(cells, func(c *cell) bool { return !c.restartsWithoutHandover() }) {
		off = append(off, "handover")
	}
	var with, without string
	if on != nil {
		with = "with " + list(on, "and")
	}
	if off != nil {
		without = "without " + list(off, "or")
	}
	cutsLinks := func(c *cell) bool { return slices.ContainsFunc(c.settings.Faults, mayCutOffLeader) }
	if slices.Contains(off, settings.WordsOf("raft.check_quorum").Name) && slices.ContainsFunc(cells, cutsLinks) {
		without += ", so a leader without a majority stays"
	}
	return join(" but ", with, without)
}

// restartsWithoutHandover reports whether a rolling restart costs an election timeout. etcd hands over by itself.
func (c *cell) restartsWithoutHandover() bool {
	isPlain := func(f settings.FaultSpec) bool { return f.Kind == fault.Rolling && !f.Handover }
	return !catalog.RunsEtcdRaft(c.System) && slices.ContainsFunc(c.settings.Faults, isPlain)
}

// mayCutOffLeader reports whether a fault can leave the leader without a majority.
func mayCutOffLeader(f settings.FaultSpec) bool {
	return f.Kind.Has(fault.Cuts) && (f.Kind != fault.Isolate || f.Target.Who != fault.Follower && f.Target.Who != fault.Observer)
}

// workload words the clients, their load and their operations.
func (h *heading) workload(distance string) string {
	const readMode = "workload.read_mode"
	loaded := &heading{h.where(func(c *cell) bool { return c.settings.Workload.Clients > 0 }), h.taken}
	if len(loaded.cells) == 0 {
		h.taken["clients.delay"], h.taken["clients.near"] = false, false // no clause has the distance of the probes
		return ""
	}
	who := loaded.takeAll(func(c *cell) string { return c.phrase("workload.clients") }, "workload.clients")
	load := loaded.takeAll((*cell).load, "workload.rate", "workload.read_rate", "workload.write_rate")
	mix := loaded.takeAll((*cell).mix, "workload.reads")
	var mode, extent string
	if !h.isSwept(readMode) {
		readers := loaded.where(func(c *cell) bool { return c.settings.Workload.Reads > 0 })
		mode = readers.bySystem(readMode, readers.cells, func(c *cell) string { return cmp.Or(c.text(readMode), "local") })
		h.mark(readMode)
	}
	share, hasReads := strings.CutSuffix(mix, " reads")
	if hasReads && mode != "" && !strings.Contains(share, " ") && !strings.Contains(mode, "(") { // as in "90% local reads"
		mix, mode = share+" "+mode, ""
	}
	if len(loaded.cells) < len(h.cells) {
		extent = inSomeCells
	}
	return join(", ", extent, join(" ", cmp.Or(who, "clients"), distance), load, mix, mode)
}

func (c *cell) load() string {
	if settings.HasClosedLoop(c.settings) {
		return "closed loop"
	}
	return c.phrase("workload.rate")
}

func (c *cell) mix() string {
	if c.settings.Workload.Reads == 0 {
		return "writes only"
	}
	return c.phrase("workload.reads")
}

func (c *cell) clientDistance() string {
	s := c.settings
	sidesDiffer := cmp.Or(s.Readers.Delay, s.Writers.Delay) != nil || s.Readers.Region+s.Writers.Region != ""
	if s.Clients.Delay == nil || c.OnLoopback() || sidesDiffer {
		return ""
	}
	return settings.TimeInWords(s.Clients.Delay.String()) + " away"
}

// costsOf says if several systems have the same CPU costs, because a tie in their throughput is then no finding.
func costsOf(cells []*cell) string {
	differs := func(c *cell) bool { return !reflect.DeepEqual(c.settings.CPU, cells[0].settings.CPU) }
	if common(cells, (*cell).Title) != "" || !settings.HasCosts(&cells[0].settings.CPU) || slices.ContainsFunc(cells, differs) {
		return ""
	}
	return "equal CPU costs"
}

func (c *cell) probes() string {
	switch p := &c.settings.Probe; {
	case p.Interval == 0 && c.written["probe.interval"] != nil:
		return "no probes"
	case p.Interval == 0:
		return ""
	case p.From == settings.FromFault:
		return c.phrase("probe.interval") + " from the first fault"
	}
	return c.phrase("probe.interval")
}
