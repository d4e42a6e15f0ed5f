package describe

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"raftzab/analysis"
	"raftzab/internal/catalog"
	"raftzab/internal/lists"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// decisive lists the keys whose defaults can decide a result, in the order in which they are printed.
var decisive = strings.Fields(`cluster.voters cluster.leader cluster.shuffle network.delay
	raft.election_timeout raft.heartbeat raft.ticks raft.prevote raft.check_quorum raft.leader_lease_timeout raft.clock_drift
	zab.tick zab.sync_limit zab.init_limit zab.jvm zab.jvm_warmup
	disk.fsync cpu.request cpu.entry cpu.io cpu.syscall cpu.kilobyte
	warmup observe await_recovery limit probe.interval probe.from probe.leader_only clients.delay writers.attach readers.attach
	workload.clients workload.rate workload.reads workload.read_mode workload.attach workload.monotonic
	workload.shuffle workload.return workload.rebalance workload.leave_dead workload.timeout`)

// requests lists the keys that have no default, because writing one asks for more than its value.
var requests = strings.Fields("raft.election_timeout observe probe.interval workload.clients workload.read_mode")

// assumedKeys returns the decisive keys, and the times of the faults.
func (s *Setup) assumedKeys() []string {
	keys, faults := slices.Clone(decisive), 0
	for _, c := range s.cells {
		faults = max(faults, len(c.settings.Faults))
	}
	for i := range faults {
		keys = append(keys, fmt.Sprintf("fault[%d].at", i))
	}
	return keys
}

// assumed returns the value of a key in the syntax of a scenario, if it has an effect on the cell although the user did not
// write it. Otherwise it returns "".
func (c *cell) assumed(key string) string {
	s, w := c.settings, &c.settings.Workload
	isOfReads := key == "workload.read_mode" || key == "workload.monotonic" || key == "readers.attach"
	isOfSessions := key == "workload.timeout" || key == "workload.monotonic" || key == "readers.attach"
	switch {
	case !c.applies(key), c.isWritten(key), key == "workload.attach",
		(key == "limit" || key == "warmup") && c.text(key) == format(key, settings.DefaultOf(key)),
		isOfReads && w.Reads == 0,
		isOfSessions && s.Clients.IsStock(),
		key == "workload.monotonic" && s.Declared != nil,
		key == "readers.attach" && (w.Stay || c.isWritten("workload.attach")),
		(key == "workload.rate" || key == "workload.reads") && (c.isWritten("workload.read_rate") || c.isWritten("workload.write_rate")):
		return ""
	case key == "readers.attach":
		return literal(settings.ReadersAttach(s))
	}
	return literal(c.values[key])
}

// ownName returns the key that sets a value for the cell's system alone, if its system has a section.
func (c *cell) ownName(key string) string {
	if name, isOfProtocol := strings.CutPrefix(key, c.Protocol()+"."); isOfProtocol && catalog.Of(c.System).Product != nil {
		return c.System + "." + name
	}
	return key
}

// assumption returns a line of a scenario that changes nothing in the cell, or "". It is a comment if the key is a request,
// or follows other keys.
func (c *cell) assumption(key string) string {
	value, name := c.assumed(key), c.ownName(key)
	switch {
	case value == "":
		return ""
	case slices.Contains(requests, name), key == "warmup", key == "zab.tick" && c.settings.Timeouts == "matched":
		return "# " + name + " = " + value
	}
	return name + " = " + value
}

// isWritten also finds the key of a fault within its section.
func (c *cell) isWritten(key string) bool {
	var i int
	if _, err := fmt.Sscanf(key, "fault[%d].at", &i); err == nil && c.written[key] == nil {
		sections, _ := c.written["fault"].([]map[string]any)
		inline, _ := c.written["fault"].([]any)
		for _, element := range inline {
			section, _ := element.(map[string]any)
			sections = append(sections, section)
		}
		return i < len(sections) && sections[i]["at"] != nil
	}
	return c.written[key] != nil
}

// literal returns a stored value in the syntax of a scenario.
func literal(value any) string {
	switch v := value.(type) {
	case nil:
		return ""
	case float64:
		return strconv.FormatFloat(v, 'f', -1, 64)
	case string:
		if inner, ok := strings.CutPrefix(v, "constant("); ok {
			v = strings.TrimSuffix(inner, ")")
		}
		return strconv.Quote(strings.ReplaceAll(v, "µs", "us"))
	case []any:
		var items []string
		for _, item := range v {
			items = append(items, literal(item))
		}
		return "[" + strings.Join(items, ", ") + "]"
	}
	return fmt.Sprint(value)
}

// AssumedByCell returns, for each cell, what raftzab has chosen for it, as lines of a scenario.
func (s *Setup) AssumedByCell() (all [][]string) {
	keys := s.assumedKeys()
	for _, c := range s.cells {
		all = append(all, distinct(keys, c.assumption))
	}
	return all
}

// Assumed returns the lines of all cells. Each can be added to the scenario without changing any cell, so a value that not
// all cells have is a comment that names its cells. A key with many values gets only its first line, so that a sweep stays short.
func (s *Setup) Assumed() (lines []string) {
	const mostValues, longestScope = 3, 50
	for _, key := range s.assumedKeys() {
		lineOf := func(c *cell) string { return c.assumption(key) }
		names, cellsOf := lists.GroupBy(s.cellsWith(key), func(c *cell) string { return c.ownName(key) })
		for _, name := range names {
			all := distinct(cellsOf[name], lineOf)
			switch {
			case len(all) == 0:
			case len(all) == 1 && !strings.HasPrefix(all[0], "#") && s.mayWrite(name, key, cellsOf[name]):
				lines = append(lines, all[0])
			case len(all) > mostValues:
				_, last, _ := strings.Cut(all[len(all)-1], " = ")
				lines = append(lines, fmt.Sprintf("%s and %d other values, such as %s", asComment(all[0]), len(all)-1, last))
			default:
				inOwn := func(c *cell) string {
					if c.ownName(key) != name {
						return ""
					}
					return lineOf(c)
				}
				for _, v := range s.variants(s.cellsWith(""), inOwn) {
					if len(v.scope) > longestScope {
						v.scope = "some cells"
					}
					if v.text != "" {
						lines = append(lines, join(" for ", asComment(v.text), v.scope))
					}
				}
			}
		}
	}
	return lines
}

func asComment(line string) string { return "# " + strings.TrimPrefix(line, "# ") }

// mayWrite reports whether all cells that a name would reach have the value that some cells assume. A key of the clients
// reaches all cells, because it would give a workload to those without one.
func (s *Setup) mayWrite(name, key string, some []*cell) bool {
	value := distinct(some, func(c *cell) string { return c.assumed(key) })[0]
	section, _, _ := strings.Cut(name, ".")
	isOfClients := slices.Contains([]string{"workload", "writers", "readers"}, section)
	return !slices.ContainsFunc(s.cellsWith(""), func(c *cell) bool {
		isReached := isOfClients || c.applies(key) && (name == key || c.System == section)
		return isReached && !c.isWritten(key) && c.assumed(key) != value
	})
}

// Changes returns a text such as "raft.heartbeat 75ms -> 15ms, zab.tick 2s -> 45ms" for the cells that two runs have in common.
// It returns "" if their settings have the same effect.
func Changes(before, after []results.Cell) string {
	const mostKeys = 16
	keyOf := func(c *cell) string {
		return analysis.ID{Mode: c.Mode, Case: c.Case, System: c.System, Swept: c.Swept}.Key()
	}
	_, earlier := lists.GroupBy(Of(&results.Manifest{}, before).cells, keyOf)
	changes := map[string][]string{}
	for _, now := range Of(&results.Manifest{}, after).cells {
		for _, was := range earlier[keyOf(now)] {
			both := map[string]any{}
			maps.Copy(both, was.values)
			maps.Copy(both, now.values)
			delete(both, "timeouts") // it only says where other values came from
			for key := range both {
				if text := change(was.values[key], now.values[key]); text != "" && (was.applies(key) || now.applies(key)) {
					changes[key] = append(changes[key], text)
				}
			}
		}
	}
	keys := slices.DeleteFunc(slices.Concat(decisive, slices.Sorted(maps.Keys(changes))), func(key string) bool { return changes[key] == nil })
	parts := distinct(keys, func(key string) string {
		if slices.ContainsFunc(changes[key], func(text string) bool { return text != changes[key][0] }) {
			return key + " " + changes[key][0] + " (and others)"
		}
		return key + " " + changes[key][0]
	})
	if len(parts) > mostKeys {
		parts = append(parts[:mostKeys], fmt.Sprintf("and %d more", len(parts)-mostKeys))
	}
	return strings.Join(parts, ", ")
}

// change returns "" for equal values. A manifest can omit a zero.
func change(was, now any) string {
	a, b := strings.Trim(literal(was), `"`), strings.Trim(literal(now), `"`)
	if a == b || settings.IsZero(a) && settings.IsZero(b) {
		return ""
	}
	absent := "none"
	if a+b == "true" {
		absent = "false"
	}
	return cmp.Or(a, absent) + " -> " + cmp.Or(b, absent)
}
