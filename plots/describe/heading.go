package describe

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"raftzab/analysis"
	"raftzab/internal/catalog"
	"raftzab/internal/lists"
	"raftzab/internal/settings"
	"raftzab/internal/text/number"
	"raftzab/internal/text/prose"
)

// A heading is being written. As in a section, a clause takes the keys that it states, and the method rest words those that
// remain, so that no setting can be forgotten.
type heading struct {
	*Setup
	taken map[string]bool
}

// implied lists the keys that need no clause, because another clause shows their effect, or they change no result.
var implied = strings.Fields("timeouts raft.election_timeout zab.tick raft.heartbeats run.turns run.boots run.loopback")

// Heading returns the clauses that a reader of a results table needs: the servers, the faults, the workload, the timeouts, and
// each other setting that is not the default. They omit swept keys, which the table names, except for the timeouts, because no
// timeout is neutral. The hosts are nil if all servers shared a machine.
func (s *Setup) Heading(hosts *analysis.HostSummary) []string {
	h := &heading{s.where(func(c *cell) bool { return c.values != nil && c.settings.Cluster.Voters > 0 }), map[string]bool{}}
	if len(h.cells) == 0 {
		return nil
	}
	h.mark(implied...)
	distance, clients := h.take((*cell).distance, "network.delay"), h.take((*cell).clientDistance, "clients.delay", "clients.near")
	if hosts != nil {
		isAlone := !hosts.Others && !slices.ContainsFunc(h.cells, func(c *cell) bool { return c.Mode != "live" })
		distance, clients = withHosts(distance, clients, hosts, isAlone)
	}
	clauses := slices.Concat(
		[]string{join(", ", h.size(), distance, h.placement())},
		h.faults(),
		[]string{h.workload(clients), h.take((*cell).undisturbedPeriod, "observe"), h.Timeouts()},
		h.electionOptions(),
		[]string{h.take((*cell).probes, "probe.interval", "probe.from"), costsOf(h.cells)},
		h.rest(),
		h.sections())
	return slices.DeleteFunc(clauses, func(text string) bool { return text == "" })
}

func (h *heading) mark(keys ...string) {
	for _, key := range keys {
		h.taken[key] = true
	}
}

// take returns the text that all cells have, which states some keys. If it returns "", it leaves these keys to the method rest.
func (h *heading) take(textOf func(*cell) string, keys ...string) string {
	text := common(h.cells, textOf)
	if text != "" {
		h.mark(keys...)
	}
	return text
}

// takeAll is like take, but lists the texts if they differ although their first key is not swept.
func (h *heading) takeAll(textOf func(*cell) string, keys ...string) string {
	if h.isSwept(keys[0]) {
		return h.take(textOf, keys...)
	}
	h.mark(keys...)
	return span(distinct(h.cells, textOf))
}

// isSwept reports whether the table has a key as a dimension.
func (h *heading) isSwept(key string) bool {
	return len(distinct(h.cells, func(c *cell) string { return c.swept(key) })) > 1
}

// common returns the text that all cells have, or "".
func common(cells []*cell, textOf func(*cell) string) string {
	if texts := lists.Distinct(cells, textOf); len(texts) == 1 {
		return texts[0]
	}
	return ""
}

// rest returns a clause for each remaining key that matters and is not swept. If the cases differ in many keys, one clause
// names these, since their values would fill the screen without saying which row has which.
func (h *heading) rest() (clauses []string) {
	keys := h.keys()
	for _, k := range settings.Keys { // a manifest lacks the keys that only choose defaults, such as cpu.costs
		keys = lists.AppendNew(keys, k.Name)
	}
	var varying, names []string
	for _, key := range keys {
		if h.isSwept(key) || h.taken[key] || keyInList.MatchString(key) || strings.HasPrefix(key, "system.") {
			continue
		}
		cells, textOf := h.cellsWith(key), func(c *cell) string { return c.notable(key) }
		if _, groups := lists.GroupBy(cells, textOf); len(groups) < 2 || separates([]string{"system", "mode"}, groups) {
			clauses = append(clauses, h.bySystem(key, cells, textOf))
		} else {
			varying, names = append(varying, h.bySystem(key, cells, textOf)), lists.AppendNew(names, settings.WordsOf(key).Name)
		}
	}
	if len(varying) > mostClauses {
		return append(clauses, "the rows also differ in "+prose.List(names))
	}
	return append(clauses, varying...)
}

// notable returns the value of a key if it is not the default, or if the default decides what clients see of a fault. Writing
// what raftzab check lists as assumed must change no output, so only other keys count as chosen just because they are written.
func (c *cell) notable(key string) string {
	s, w, text := c.settings, &c.settings.Workload, c.text(key)
	meetsFaults := w.Clients > 0 && len(s.Faults) > 0
	usual, isDerived := c.derived(key)
	switch field, _ := settings.FieldOf(key); {
	case key == "workload.monotonic" && meetsFaults && w.Reads > 0 && settings.IsTrue(w.Monotonic),
		key == "workload.timeout" && meetsFaults && !s.Clients.IsStock(),
		key == "await_recovery" && s.AwaitRecovery && (len(s.Faults) == 0 || settings.OnlyKillsLeader(s)),
		strings.HasPrefix(key, "params."):
		return text
	case key == "writers.attach" && meetsFaults && w.Reads < 1 && !s.Clients.IsStock() && settings.WritersAttach(s) == "leader":
		return format(key, "leader")
	case key == "raft.leader_lease_timeout" && c.written[key] != nil && c.values[key] == nil:
		return "half the election timeout" // that is what its zero stands for
	case key == "probe.interval" && s.Probe.Interval == 0, key == "conditions" && c.written[key] == "equal":
		return ""
	case isDerived && text != format(key, usual):
		return text
	case isDerived:
		return ""
	case key == "raft.heartbeat", c.usual(key) != "" && c.values[key] != nil:
		if c.isUnusual(key) {
			return text
		}
		return ""
	case c.written[key] == nil, format(key, c.written[key]) == format(key, c.usual(key)):
		return ""
	case field.Tag.Get("json") == "-":
		return format(key, c.written[key])
	}
	return text
}

// derived returns the usual value of a key whose default follows from the cell. It is nil if every value is worth stating.
func (c *cell) derived(key string) (usual any, isDerived bool) {
	s := c.settings
	isEqual := c.written["conditions"] != "given"
	switch key {
	case "cluster.leader", "probe.from", "raft.clock_drift", "zab.jvm_warmup":
		return nil, true
	case "cluster.shuffle":
		return isEqual && settings.PlacesDiffer(s), true
	case "clients.delay":
		return settings.NearbyClients.String(), true
	case "readers.attach":
		return cmp.Or(s.Workload.Attach, "any"), true
	case "writers.attach":
		if isEqual && c.written["workload.attach"] == nil {
			return "leader", true
		}
		return nil, true
	case "workload.monotonic":
		return catalog.RunsZooKeeper(c.System) || c.Protocol() == "zab" && !isEqual, true
	}
	cost, isFitted := settings.FittedCosts[key]
	return cost.String(), isFitted
}

// faults returns a clause for each fault. If the cases or a sweep change more than amounts, it summarizes the alternatives.
func (h *heading) faults() []string {
	clausesOf := func(c *cell) []string { return h.faultClauses(c, c.isTimed()) }
	if len(lists.Distinct(h.cells, func(c *cell) string { return fmt.Sprint(clausesOf(c)) })) == 1 {
		return clausesOf(h.cells[0])
	}
	clauses := []string{h.Faults().Text}
	for _, key := range []string{"fault[0].at", "fault[0].phase", "fault[0].ready"} { // the summary omits them
		if len(h.cells[0].settings.Faults) == 1 && (key != "fault[0].at" || h.cells[0].isTimed()) {
			clauses = append(clauses, settings.WordsOf(key).With(common(h.cells, func(c *cell) string { return c.text(key) })))
		}
	}
	return clauses
}

// isTimed reports whether the times of the faults matter. A single one at its default time just follows the warm-up.
func (c *cell) isTimed() bool {
	warmup := time.Duration(c.settings.Warmup)
	usual := number.Span(number.Duration(warmup+time.Second), number.Duration(warmup+2*time.Second))
	return len(c.settings.Faults) > 1 || c.text("fault[0].at") != usual
}

// sections returns a clause for each [[link]], [[node]] and [[request]].
func (h *heading) sections() (clauses []string) {
	const mostLinks = 6
	for _, name := range []string{"link", "node", "request"} {
		texts, groups := lists.GroupBy(h.cells, func(c *cell) string { return h.listed(c, name) })
		setsMore := func(l settings.Link) bool { return cmp.Or(l.Loss, l.Duplicate, l.Reorder, l.Bandwidth) != nil }
		switch {
		case len(texts) > 1 && separates([]string{"system"}, groups): // Zab has no election timeout of a [[node]]
			for _, text := range slices.DeleteFunc(texts, func(text string) bool { return text == "" }) {
				clauses = append(clauses, "in "+prose.List(distinct(groups[text], (*cell).Title))+", "+text)
			}
		case len(texts) > 1:
			clauses = append(clauses, "the rows differ in their "+name+" sections")
		case name == "link" && strings.Count(texts[0], "; ") >= mostLinks && !slices.ContainsFunc(h.cells[0].settings.Links, setsMore):
			clauses = append(clauses, "delays set per link") // the first clause has their range
		default:
			clauses = append(clauses, strings.Split(texts[0], "; ")...)
		}
	}
	return clauses
}
