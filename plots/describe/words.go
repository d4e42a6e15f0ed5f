package describe

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"raftzab/analysis/warning"
	"raftzab/internal/fault"
	"raftzab/internal/settings"
	"raftzab/internal/text/number"
	"raftzab/internal/text/prose"
	"raftzab/plots/figure"
)

// names has the words for the keys whose last part says too little.
var names = map[string]string{
	"warmup": "warm-up", "limit": "time limit", "observe": "observed for", "columns": "extra columns",
	"run.turns": "cells take turns", "run.boots": "boots per cell", "run.loopback": "loopback network",

	"cluster.spare": "spare servers", "cluster.behind": "followers behind", "cluster.absent": "initially absent",
	"cluster.leader": "initial leader", "cluster.leader_first": "faults number the leader first",
	"cluster.snapshot_entries": "entries per snapshot",

	"network.delay": "one-way delay", "network.loss": "packet loss", "network.duplicate": "packet duplication",
	"network.reorder": "packet reordering", "network.rtt": "RTT file", "network.rto_min": "minimum TCP RTO",
	"network.channel": "transport",
	"network.rto_max": "maximum TCP RTO", "cpu.quota": "CPU quota (cores)", "cpu.timer": "timer latency",
	"clients.delay": "one-way delay", "writers.delay": "one-way delay", "readers.delay": "one-way delay",

	"raft.prevote": "PreVote", "raft.check_quorum": "CheckQuorum", "raft.forward": "forwarding",
	"raft.clock_drift": "clock drift bound", "raft.trailing": "trailing entries",
	"raft.max_stale": "bound on local reads", "raft.caught_up": "only caught-up contact",
	"zab.init_limit": "initLimit", "zab.sync_limit": "syncLimit", "zab.finalize_wait": "finalizeWait",
	"zab.jvm": "JVM flags", "zab.jvm_warmup": "JVM warm-up", "zab.ours": "voters running our Zab",

	"workload.rate": "total operations/s", "workload.skew": "Zipf skew", "workload.timeout": "request timeout",
	"workload.attach": "clients attach to", "writers.attach": "attach to", "readers.attach": "attach to",
	"workload.monotonic": "monotonic reads", "workload.warmup": "workload warm-up", "workload.from": "measured from",
	"workload.window": "time-series window", "workload.stay": "clients stay attached",
	"workload.shuffle": "clients placed at random", "workload.return": "readers return to their server",
	"workload.leave_dead": "clients leave a dead server", "probe.leader_only": "writes only at a working leader",
	"await_recovery": "trials last until recovery", "cluster.shuffle": "Zab breaks ties in a random order",
}

// owners precede the labels of the sections whose keys would be ambiguous.
var owners = map[string]string{
	"raft": "Raft: ", "zab": "Zab: ", "clients": "clients: ", "writers": "writers: ", "readers": "readers: ",
	"probe": "probe ", "params": "parameter ", "system": "program: ",
}

func lastPart(key string) string { return key[strings.LastIndexByte(key, '.')+1:] }

func nameOf(key string) string {
	if i := slices.IndexFunc(settings.Keys, func(k settings.Key) bool { return k.Name == key && k.Caption != "" }); i >= 0 {
		return settings.Keys[i].Caption
	}
	return cmp.Or(names[key], strings.ReplaceAll(key[strings.IndexByte(key, '.')+1:], "_", " "))
}

func labelOf(key string) string {
	section, _, _ := strings.Cut(key, ".")
	return owners[section] + nameOf(key)
}

var (
	digits    = regexp.MustCompile(`\d+`)
	innerList = regexp.MustCompile(`\[[\d, ]+\]`)
	call      = regexp.MustCompile(`^(\w+)\((.*)\)$`)
	uniform   = regexp.MustCompile(`uniform\(([\d.]+ m?s), ([\d.]+ m?s)\)`)
)

// format words a stored or swept value without rounding it.
func format(key string, value any) string {
	if value == nil {
		return ""
	}
	text, name := fmt.Sprint(value), lastPart(key)
	items, isList := value.([]any)
	isTarget := slices.Contains([]string{"target", "from", "to", "leader", "first_leader"}, name)
	var target fault.Target
	switch x := number.Parse(text); {
	case strings.HasPrefix(key, "params."), strings.HasPrefix(key, "system."), name == "region":
		return text
	case name == "groups":
		var groups []string
		for _, group := range innerList.FindAllString(text, -1) {
			groups = append(groups, "{"+strings.Join(number.Ranges(idsIn(group)), ", ")+"}")
		}
		return list(groups, "and")
	case text != "" && innerList.FindString(text) == text && name != "regions", strings.HasPrefix(text, "nodes:"):
		return servers(idsIn(text))
	case isList:
		var parts []string
		for _, item := range items {
			parts = append(parts, fmt.Sprint(item))
		}
		return strings.Join(parts, ", ")
	case isTarget && target.UnmarshalText([]byte(text)) == nil:
		if target.Who == fault.Fixed { // withRegion recognizes the words of servers
			return servers([]int{int(target.Node)})
		}
		return figure.TargetName(target)
	case key == "network.channel":
		return cmp.Or(map[string]string{"stream": "TCP", settings.Datagram: "UDP"}[text], text)
	case name == "attach":
		return cmp.Or(warning.Servers[text], text)
	case text == "true", text == "false":
		return figure.Plain(text)
	case !math.IsNaN(x):
		return quantity(name, x)
	}
	return times(text)
}

func quantity(name string, x float64) string {
	switch name {
	case "drift":
		if x > 0 {
			return "+" + number.Setting(100*x) + "%"
		}
		fallthrough
	case "loss", "duplicate", "reorder", "reads", "clock_drift":
		return number.Setting(100*x) + "%"
	case "bandwidth":
		if x == 0 {
			return "unlimited"
		}
		return number.Setting(x/1e6) + " Mbit/s"
	case "value_size", "chunk_size":
		return number.Count(int(x)) + " bytes"
	}
	return number.Grouped(number.Setting(x))
}

var parameters = map[string][]string{
	"uniform": {"", ""}, "normal": {"mean ", "s.d. "}, "exponential": {"mean "},
	"lognormal": {"median ", "shape "}, "pareto": {"minimum ", "shape "},
}

// times words a duration, a range or a distribution, and returns any other text unchanged.
func times(text string) string {
	if m := call.FindStringSubmatch(text); m != nil {
		args := strings.Split(m[2], ",")
		if m[1] == "constant" {
			return duration(m[2])
		}
		if len(args) != len(parameters[m[1]]) {
			return text
		}
		for i := range args {
			args[i] = parameters[m[1]][i] + duration(strings.TrimSpace(args[i]))
		}
		return m[1] + "(" + strings.Join(args, ", ") + ")"
	}
	if low, high, _ := strings.Cut(text, "-"); duration(low) != low && duration(high) != high {
		return number.Span(duration(low), duration(high))
	}
	return duration(text)
}

var noTime = number.Duration(0)

func duration(text string) string {
	d, err := time.ParseDuration(strings.TrimSpace(text))
	if err != nil || text == "0" {
		return text
	}
	return number.Duration(d)
}

// briefForms words the distributions other than uniform for a caption, which omits their shape parameters.
var briefForms = map[*regexp.Regexp]string{
	regexp.MustCompile(`^normal\(mean (.+), s\.d\. (.+)\)$`): "$1 ± $2",
	regexp.MustCompile(`^exponential\(mean (.+)\)$`):         "$1 (exponential mean)",
	regexp.MustCompile(`^lognormal\(median (.+),.*`):         "$1 (log-normal median)",
	regexp.MustCompile(`^pareto\(minimum (.+),.*`):           "at least $1 (Pareto)",
}

// brief shortens a formatted distribution for a caption.
func brief(text string) string {
	for pattern, form := range briefForms {
		text = pattern.ReplaceAllString(text, form)
	}
	return uniform.ReplaceAllStringFunc(text, func(one string) string {
		m := uniform.FindStringSubmatch(one)
		return number.Span(m[1], m[2])
	})
}

// Time words a duration, a range or a distribution for a caption.
func Time(text string) string { return brief(times(text)) }

func idsIn(text string) (ids []int) {
	for _, word := range digits.FindAllString(text, -1) {
		id, _ := strconv.Atoi(word)
		ids = append(ids, id)
	}
	return ids
}

const severalServers = "servers "

func servers(ids []int) string {
	if len(ids) == 1 {
		return fmt.Sprint("server ", ids[0])
	}
	return severalServers + list(number.Ranges(ids), "and")
}

// OneOf words a choice among the servers of a target, by their region if they share one.
func OneOf(t fault.Target, regions []string) string {
	ids := idsIn(t.String())
	if len(ids) > 0 && slices.Max(ids) <= len(regions) {
		if names := distinct(ids, func(id int) string { return regions[id-1] }); len(names) == 1 {
			return "in " + names[0]
		}
	}
	if len(ids) > 1 {
		return "one of " + servers(ids)
	}
	return figure.TargetName(t)
}

// Alternatives joins texts as in "5, 7 or 9 servers".
func Alternatives(texts []string) string { return list(texts, "or") }

var withUnit = regexp.MustCompile(`^[\d.,-]+( \S+)$`)

// list joins texts with commas and a conjunction. A unit that all of them share appears only once.
func list(texts []string, conjunction string) string {
	last := len(texts) - 1
	if last < 1 {
		return strings.Join(texts, "")
	}
	others := slices.Clone(texts[:last])
	m := withUnit.FindStringSubmatch(texts[last])
	isOther := func(text string) bool { return !withUnit.MatchString(text) || !strings.HasSuffix(text, m[1]) }
	if m != nil && !slices.ContainsFunc(others, isOther) {
		for i := range others {
			others[i] = strings.TrimSuffix(others[i], m[1])
		}
	}
	return prose.Join(append(others, texts[last]), conjunction)
}

// join joins the non-empty texts.
func join(separator string, texts ...string) string {
	return strings.Join(slices.DeleteFunc(slices.Clone(texts), func(text string) bool { return text == "" }), separator)
}

var firstAmount = regexp.MustCompile(`([\d.]+)( s| h)?`)

// sizeOf orders the formatted values of one key.
func sizeOf(text string) float64 {
	m := firstAmount.FindStringSubmatch(text)
	if m == nil {
		return math.Inf(1)
	}
	return number.Parse(m[1]) * map[string]float64{"": 1, " s": 1e3, " h": 3.6e6}[m[2]]
}
