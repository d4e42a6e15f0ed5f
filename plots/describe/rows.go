package describe

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"raftzab/internal/lists"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/text/number"
)

// A Row is a label and its text. Consecutive rows can have the same label.
type Row struct{ What, Is string }

// basics lists the keys that get a row even if they have their default.
var basics = []string{"cluster.voters", "network.delay", "network.channel", "disk.fsync", "timeouts", "raft.election_timeout",
	"raft.prevote", "raft.check_quorum", "zab.tick", "zab.sync_limit", "zab.finalize_wait", "limit", "workload.timeout"}

// Rows describes what ran, the basic settings, every other key that differs from its default, and the faults.
func (s *Setup) Rows() []Row {
	rows := s.design()
	for _, key := range s.keys() {
		cells := s.cellsWith(key)
		isShown := func(c *cell) bool {
			isRequested := key == "warmup" && c.written[key] != nil // a fixed start, even at the usual time
			return c.values[key] != nil && (c.usual(key) == "" || c.isUnusual(key) || slices.Contains(basics, key) || isRequested)
		}
		if !keyInList.MatchString(key) && slices.ContainsFunc(cells, isShown) {
			rows = append(rows, Row{labelOf(key), s.setting(key, cells) + qualifier(key, cells)})
		}
	}
	return slices.Concat(rows,
		s.rowsOf("round-trip times", func(c *cell) string {
			text, _ := c.roundTrips()
			return text
		}),
		s.rowsOf("links", func(c *cell) string { return s.listed(c, "link") }),
		s.rowsOf("per server", func(c *cell) string { return s.listed(c, "node") }),
		s.rowsOf("requests", func(c *cell) string { return s.listed(c, "request") }),
		s.rowsOf("faults", s.exactFaults),
		s.linkFaultRows())
}

// listed words a cell's sections of the list "link", "node" or "request". It omits the links of the table network.rtt.
func (s *Setup) listed(c *cell, name string) string {
	all := c.sections(name)
	if _, fromTable := c.roundTrips(); name == "link" {
		all = all[min(fromTable, len(all)):]
	}
	word := map[string]func(section) string{"link": section.link, "node": section.node, "request": section.request}[name]
	var parts []string
	for _, one := range s.withSweeps(c, name, all) {
		parts = append(parts, word(one))
	}
	return strings.Join(parts, "; ")
}

// linkFaultRows says whom the faults cut off, because "isolated" alone suggests that clients lose the server too.
func (s *Setup) linkFaultRows() []Row {
	if !slices.ContainsFunc(s.cells, func(c *cell) bool { return settings.HasLinkFault(c.settings) }) {
		return nil
	}
	return []Row{{"link faults", "affect only the links between servers; clients still reach every running server"}}
}

// design says which combinations ran, and how often.
func (s *Setup) design() (rows []Row) {
	add := func(what, is string) {
		if is != "" {
			rows = append(rows, Row{what, is})
		}
	}
	add("systems", list(distinct(s.cells, func(c *cell) string {
		if strings.EqualFold(c.Title(), c.System) {
			return c.coordinate("system")
		}
		return c.Title() + " (" + c.System + ")"
	}), "and"))
	add("cases", strings.Join(distinct(s.cells, func(c *cell) string {
		if label, ok := c.written["label"].(string); ok && label != c.Case {
			return c.Case + " (“" + label + "”)"
		}
		return c.Case
	}), ", "))
	for _, key := range s.sweptKeys() {
		values := sweptValues(s.cells, key, "and")
		add("varied", key+" = "+cmp.Or(values, "no value that affects these systems"))
	}
	counts, groups := lists.GroupBy(s.cells, func(c *cell) string { return number.Count(c.Trials) + " " + c.coordinate("mode") })
	dimensions := s.dimensions()
	for _, count := range counts {
		for _, box := range boxes(groups[count], dimensions) {
			systems := list(coordinates(box, "system"), "and")
			add("trials", join(", ", count+" per combination: "+systems, scopeOf(box, s.cells, dimensions[2:])))
		}
	}
	add("skipped", strings.Join(distinct(s.manifest.Skipped, func(k results.Skipped) string {
		return join(", ", modes[k.Mode]+" "+k.System, k.Case) + " (unsupported " + UnsupportedKey(k) + ")"
	}), "; "))
	if files := slices.Sorted(maps.Keys(s.manifest.Tables)); files != nil {
		add("input files", list(files, "and")+" (stored in manifest.json)")
	}
	return rows
}

// UnsupportedKey returns the key for which a cell was skipped. Manifests store it only as the start of "key: explanation".
func UnsupportedKey(k results.Skipped) string {
	key, _, _ := strings.Cut(k.Reason, ":")
	return key
}

// keys returns the keys of all cells: the shorthands, then the sections in the order of the reference, then the others.
func (s *Setup) keys() []string {
	unlisted := map[string]any{}
	for _, c := range s.cells {
		maps.Copy(unlisted, c.values)
	}
	keys := []string{"conditions", "timeouts"}
	for _, k := range settings.Keys {
		keys = append(keys, k.Name)
	}
	keys = slices.DeleteFunc(append(keys, "warmup", "observe", "limit"), func(key string) bool { return unlisted[key] == nil })
	for _, key := range keys {
		delete(unlisted, key)
	}
	return append(keys, slices.Sorted(maps.Keys(unlisted))...)
}

// setting lists the values of a key, each with the cells that have it.
func (s *Setup) setting(key string, cells []*cell) string {
	const timeout, longText = "raft.election_timeout", 40
	swept := sweptValues(cells, key, "or")
	if len(swept) > longText {
		swept = "varied as above"
	}
	all := s.variants(cells, func(c *cell) string {
		raft, isDerived := &c.settings.Raft, c.followsSweep(timeout)
		isMatched := c.settings.Timeouts == "matched" && c.settings.Zab.Tick == settings.MatchedTick(c.settings)
		switch {
		case c.followsSweep(key):
			return swept
		case key == "cluster.leader" && len(c.settings.Cluster.Leader.Nodes) > 1:
			return "one of " + c.withRegion(c.text(key))
		case key == "warmup" && c.written[key] == nil: // only then can a trial wait longer
			return "default"
		case isDerived && key == "raft.heartbeat" && raft.Heartbeat == raft.ElectionTimeout.Min/2:
			return "half the minimum election timeout"
		case isDerived && key == "raft.heartbeat" && raft.Heartbeat == raft.ElectionTimeout.Min/10:
			return "a tenth of the minimum election timeout"
		case c.values[key] == nil && settings.DefaultOf(key) == "true": // a manifest omits false
			return format(key, false)
		case isDerived && key == "zab.tick" && isMatched:
			return "Raft's mean election timeout divided by syncLimit"
		}
		return cmp.Or(c.withRegion(c.text(key)), format(key, settings.DefaultOf(key)))
	})
	if len(all) == 1 {
		return all[0].text
	}
	// If every cell has a value, "otherwise" can stand for the longest scope.
	usual := slices.MaxFunc(all, func(a, b variant) int { return len(a.scope) - len(b.scope) })
	isComplete := !slices.ContainsFunc(all, func(v variant) bool { return v.text == "" })
	var parts []string
	var last string
	for _, v := range all {
		switch {
		case v == usual && isComplete && len(v.scope) > longText && len(all) == 2:
			last = "otherwise " + v.text
		case v.text != "":
			parts = append(parts, v.text+" ("+v.scope+")")
		}
	}
	return join("; ", append(parts, last)...)
}

// qualifier says what a value applies to, or points to the rows that can replace it.
func qualifier(key string, cells []*cell) string {
	hasTimeout := func(n settings.Node) bool { return n.Timeout.Max > 0 }
	hasDisconnect := func(n settings.Node) bool { return n.Disconnect.Max > 0 }
	for _, c := range cells {
		switch {
		case key == "network.delay" && slices.ContainsFunc(c.settings.Links, func(l settings.Link) bool { return l.Delay != nil }):
			return ", unless set per link below"
		case key == "network.bandwidth":
			return ", per link and direction"
		case key == "workload.attach" && c.settings.Readers.Attach+c.settings.Writers.Attach != "":
			return ", unless set for readers or writers"
		case key == "raft.election_timeout" && slices.ContainsFunc(c.settings.Nodes, hasTimeout),
			key == "raft.disconnect_timeout" && slices.ContainsFunc(c.settings.Nodes, hasDisconnect):
			return ", unless set per server below"
		}
	}
	return ""
}

// rowsOf returns a row for each different text of the cells.
func (s *Setup) rowsOf(what string, textOf func(*cell) string) (rows []Row) {
	for _, v := range s.variants(s.cellsWith(""), textOf) {
		if v.text != "" {
			rows = append(rows, Row{what, join(": ", v.scope, v.text)})
		}
	}
	return rows
}

// withSweeps replaces each swept amount in the sections of a list by all its values, so that one text covers the sweep.
func (s *Setup) withSweeps(c *cell, name string, all []section) []section {
	for i, words := range all {
		for key := range words {
			switch path := fmt.Sprintf("%s[%d].%s", name, i, key); {
			case c.swept(path) == "" || !slices.Contains(amounts, key):
			case key == "groups":
				words[key] = varyingGroups
			default:
				words[key] = sweptValues(s.cells, path, "or")
			}
		}
	}
	return all
}
