package describe

import (
	"cmp"
	"reflect"
	"slices"
	"strings"
	"time"

	"raftzab/analysis"
	"raftzab/internal/catalog"
	"raftzab/internal/fault"
	"raftzab/internal/lists"
	"raftzab/internal/settings"
	"raftzab/internal/text/number"
	"raftzab/internal/text/prose"
	"raftzab/plots/figure"
)

// Heading returns the clauses that a reader of a results table needs, the most important first. They omit what varies between
// the rows, except for the timeouts, because no timeout is neutral. The hosts are nil if all servers shared a machine.
func (s *Setup) Heading(hosts *analysis.HostSummary) []string {
	cells := slices.DeleteFunc(slices.Clone(s.cells), func(c *cell) bool { return c.values == nil || c.settings.Cluster.Voters == 0 })
	size := cmp.Or(common(cells, (*cell).size), common(cells, func(c *cell) string { return prose.Counted(c.settings.Cluster.Voters, "voter") }))
	distance, clients := common(cells, (*cell).distance), common(cells, (*cell).clientDistance)
	if hosts != nil {
		isAlone := !hosts.Others && !slices.ContainsFunc(cells, func(c *cell) bool { return c.Mode != "live" })
		distance, clients = withHosts(distance, clients, hosts, isAlone)
	}
	clauses := slices.Concat(
		[]string{join(", ", size, distance, placement(cells)), bySystem(cells, "timeout", (*cell).timeout),
			common(cells, (*cell).undisturbedPeriod)},
		electionOptions(cells),
		[]string{bySystem(cells, "heartbeat", (*cell).unusualHeartbeat), clientsOf(cells, clients), costsOf(cells),
			common(cells, (*cell).probes), common(cells, (*cell).requests), bySystem(cells, "monotonic sessions", (*cell).monotonic)})
	return slices.DeleteFunc(clauses, func(text string) bool { return text == "" })
}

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

// common returns the text that all cells have, or "".
func common(cells []*cell, textOf func(*cell) string) string {
	if texts := lists.Distinct(cells, textOf); len(texts) == 1 {
		return texts[0]
	}
	return ""
}

// bySystem returns a clause such as "timeout 1-2 s (Zab 1.5 s)". The value of the first system needs no name if all have one.
func bySystem(cells []*cell, what string, textOf func(*cell) string) string {
	titles, cellsOf := lists.GroupBy(cells, (*cell).Title)
	values, systems := lists.GroupBy(titles, func(title string) string {
		switch texts := lists.Distinct(cellsOf[title], textOf); {
		case len(texts) == 1, len(texts) == 2 && !slices.Contains(texts, ""):
			return Alternatives(texts)
		}
		return "varies"
	})
	var parts []string
	for _, value := range values {
		if value != "" {
			parts = append(parts, list(systems[value], "and")+" "+value)
		}
	}
	switch {
	case parts == nil:
		return ""
	case len(values) == 1:
		return what + " " + values[0]
	case len(parts) < len(values):
		return what + ": " + strings.Join(parts, ", ")
	}
	return what + " " + values[0] + " (" + strings.Join(parts[1:], ", ") + ")"
}

func (c *cell) size() string {
	cluster := &c.settings.Cluster
	if cluster.Observers > 0 {
		return prose.Counted(cluster.Voters, "voter") + " and " + prose.Counted(cluster.Observers, "observer")
	}
	return prose.Counted(cluster.Voters, "server")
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
	case last == 0:
		return Time(delays[0]) + " apart"
	default:
		return Time(delays[0]) + " to " + Time(delays[last]) + " apart"
	}
}

const drawn = "first leader drawn in each trial"

// placement says what each trial draws if the servers differ, and for which systems it cannot.
func placement(cells []*cell) string {
	if slices.ContainsFunc(cells, func(c *cell) bool { return settings.Asymmetry(c.settings) == "" }) {
		return ""
	}
	leader, fixed := common(cells, (*cell).firstLeader), ""
	if slices.Contains(distinct(cells, (*cell).firstLeader), drawn) && leader == "" {
		leader = drawn + " (not in " + namesOf(cells, func(c *cell) bool { return c.firstLeader() != drawn }) + ")"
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
		return "first leader " + OneOf(cluster.Leader, cluster.Regions)
	}
}

// undisturbedPeriod is the time in which the leader changes of a cluster without faults are counted.
func (c *cell) undisturbedPeriod() string {
	if c.settings.Observe == 0 || !settings.IsUndisturbed(c.settings) {
		return ""
	}
	return "first election, then observed for " + number.Duration(time.Duration(c.settings.Observe)) + " without clients"
}

// monotonic matters only if a fault can move a reader to another server.
func (c *cell) monotonic() string {
	if s := c.settings; !settings.IsTrue(s.Workload.Monotonic) || s.Workload.Reads == 0 || len(s.Faults) == 0 {
		return ""
	}
	return "on"
}

func (c *cell) timeout() string {
	if !c.Uses(c.Protocol() + ".") {
		return ""
	}
	least, most := settings.VoterTimeout(c.settings, c.Protocol())
	if r := &c.settings.Raft; r.Heartbeat > 0 && settings.CountsTicks(catalog.Of(c.System), r) {
		if rounded := least.Truncate(time.Duration(r.Heartbeat)); rounded != least {
			least, most = rounded, 2*rounded
		}
	}
	return number.Span(number.Duration(least), number.Duration(most))
}

// unusualHeartbeat is empty for a tenth of the timeout, which the products round to whole milliseconds.
func (c *cell) unusualHeartbeat() string {
	heartbeat := settings.Heartbeat(c.settings, c.Protocol())
	usual := time.Duration(settings.UsualTimeout(c.settings).Min) / 10
	if c.Protocol() == "zab" {
		usual = settings.ZabTimeout(&c.settings.Zab) / 10
	}
	if c.timeout() == "" || heartbeat == 0 || heartbeat == usual || heartbeat == usual.Truncate(time.Millisecond) {
		return ""
	}
	return number.Duration(heartbeat)
}

// electionOptions returns a clause for each group of Raft systems with the same options. The code of a user's system can set
// them too, so its settings do not tell.
func electionOptions(cells []*cell) (clauses []string) {
	cells = slices.DeleteFunc(slices.Clone(cells), func(c *cell) bool { return c.Protocol() != "raft" || !catalog.BuiltIn(c.System) })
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
	for _, key := range []string{"raft.prevote", "raft.check_quorum"} {
		switch common(cells, func(c *cell) string { return literal(c.values[key]) }) {
		case "true":
			on = append(on, nameOf(key))
		case "false":
			off = append(off, nameOf(key))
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
	if slices.Contains(off, nameOf("raft.check_quorum")) && slices.ContainsFunc(cells, cutsLinks) {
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

func clientsOf(cells []*cell, distance string) string {
	if len(cells) == 0 || slices.ContainsFunc(cells, func(c *cell) bool { return c.settings.Workload.Clients == 0 }) {
		return ""
	}
	who := cmp.Or(common(cells, func(c *cell) string { return prose.Counted(c.settings.Workload.Clients, "client") }), "clients")
	load := common(cells, func(c *cell) string {
		if settings.HasClosedLoop(c.settings) {
			return "closed loop"
		}
		return c.text("workload.rate") + " operations/s"
	})
	mix := common(cells, func(c *cell) string {
		if c.settings.Workload.Reads == 0 {
			return "writes only"
		}
		return number.Share(c.settings.Workload.Reads) + " reads"
	})
	return join(", ", join(" ", who, distance), load, mix)
}

func (c *cell) clientDistance() string {
	s := c.settings
	if s.Clients.Delay == nil || c.OnLoopback() || cmp.Or(s.Readers.Delay, s.Writers.Delay) != nil || s.Readers.Region+s.Writers.Region != "" {
		return ""
	}
	return Time(s.Clients.Delay.String()) + " away"
}

// costsOf says if several systems have the same CPU costs, because a tie in their throughput is then no finding.
func costsOf(cells []*cell) string {
	differs := func(c *cell) bool { return !reflect.DeepEqual(c.settings.CPU, cells[0].settings.CPU) }
	if common(cells, (*cell).Title) != "" || len(cells) == 0 || !settings.HasCosts(&cells[0].settings.CPU) || slices.ContainsFunc(cells, differs) {
		return ""
	}
	return "equal CPU costs"
}

// requests says what decides, beside the servers, how many requests fail during a fault.
func (c *cell) requests() string {
	s := c.settings
	if s.Workload.Clients == 0 || len(s.Faults) == 0 || s.Clients.IsStock() {
		return ""
	}
	var place string
	if s.Workload.Reads < 1 && settings.WritersAttach(s) == "leader" {
		place = "writers at the leader"
	}
	return join(", ", place, "deadline "+number.Duration(time.Duration(s.WaitForReplies())))
}

func (c *cell) probes() string {
	if c.settings.Probe.Interval == 0 {
		return ""
	}
	if c.settings.Probe.From == settings.FromFault {
		return "probes write every " + c.text("probe.interval") + " from the first fault"
	}
	return "probes write every " + c.text("probe.interval")
}
