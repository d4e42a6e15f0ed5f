package figure

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"raftzab/internal/catalog"
	"raftzab/results"
)

// A keyName says what a swept key is called on an axis, and how a value of it is named.
type keyName struct{ axis, value string }

// keyNames are those of the usual keys; others are called by their last part.
var keyNames = map[string]keyName{
	"cluster.voters":        {"servers", "%s servers"},
	"cluster.observers":     {"observers", "%s observers"},
	"cluster.behind":        {"servers that lack entries", "servers behind: %s"},
	"network.delay":         {"one-way delay (ms)", "delay %s"},
	"network.loss":          {"packet loss", "loss %s"},
	"network.rto_min":       {"TCP's first retransmission timeout (ms)", "first retransmission after %s"},
	"network.rto_max":       {"TCP's longest retransmission timeout (ms)", "TCP retransmissions at most %s apart"},
	"disk.fsync":            {"fsync (ms)", "fsync %s"},
	"raft.election_timeout": {"election timeout, minimum (ms)", "timeout %s"},
	"raft.heartbeat":        {"Raft's heartbeat interval (ms)", "heartbeat every %s"},
	"raft.prevote":          {"PreVote", "PreVote %s"},
	"raft.check_quorum":     {"CheckQuorum", "CheckQuorum %s"},
	"raft.commit_notice":    {"commit notice", "%s"},
	"zab.tick":              {"Zab's tick (ms)", "tick %s"},
	"zab.sync_limit":        {"Zab's syncLimit", "syncLimit %s"},
	"zab.finalize_wait":     {"Zab's finalizeWait (ms)", "finalizeWait %s"},
	"workload.clients":      {"clients", "%s clients"},
	"workload.rate":         {"operations per second", "%s operations/s"},
	"workload.reads":        {"share of reads", "%s reads"},
	"fault[0].kind":         {"fault", "%s"},
	"fault[0].for":          {"length of the fault (ms)", "%s long"},
}

// SystemName returns the name of a system in figures.
func SystemName(system string) string { return catalog.Of(system).Title }

// Governs reports whether a key applies to a system. Keys of [raft] and [zab] apply only to that protocol.
func Governs(key, system string) bool {
	section, _, _ := strings.Cut(key, ".")
	return section != "raft" && section != "zab" || section == catalog.Of(system).Protocol
}

var simple = regexp.MustCompile(`^(?:[a-z]+\()?([a-z0-9_]+)(?:\))?$`)

// axisOf is what the numbers of an expression are called.
func axisOf(expression string) string {
	if m := simple.FindStringSubmatch(expression); m != nil {
		if name := results.ColumnOf(m[1]).Label; name != "" {
			return name
		}
	}
	return expression
}

// valueName names a value of a dimension, as a legend, a row or a panel does.
func (s *Source) valueName(key, value string) string {
	switch key {
	case "system":
		return SystemName(value)
	case "mode":
		return map[string]string{"sim": "simulated", "live": "real"}[value]
	case "case":
		for _, c := range s.file.Cases {
			if c.Name == value && c.Label != "" {
				return c.Label
			}
		}
		return strings.ReplaceAll(value, "-", " ")
	}
	if value == "" {
		return ""
	}
	name, ok := keyNames[key]
	if !ok {
		name.value = strings.ReplaceAll(lastPart(key), "_", " ") + " %s"
	}
	if value == "1" && !strings.HasSuffix(name.value, "%s") { // one observer, and not observers
		name.value = strings.TrimSuffix(name.value, "s")
	}
	return fmt.Sprintf(name.value, Plain(value))
}

func lastPart(key string) string { return key[strings.LastIndexByte(key, '.')+1:] }

// An axis places the values of a swept key by their size: a duration in milliseconds, a
// distribution at its mean or median, a range at its minimum, or at its width where all
// ranges have one minimum.
type axis struct {
	name  string
	place func(value string) float64
}

func axisOfKey(key string, values []string) axis {
	a := axis{keyNames[key].axis, Size}
	if a.name == "" {
		a.name = strings.ReplaceAll(lastPart(key), "_", " ")
		lasts := func(v string) bool { _, err := time.ParseDuration(v); return err == nil && v != "0" }
		if slices.ContainsFunc(values, lasts) {
			a.name += " (ms)"
		}
	}
	minima := map[float64]bool{}
	ranges := 0
	for _, v := range values {
		if low, high := ends(v); high > low {
			ranges++
			minima[low] = true
		}
	}
	if ranges > 1 && len(minima) == 1 {
		a.name = strings.Replace(a.name, "minimum", "width of its range", 1)
		a.place = func(value string) float64 { low, high := ends(value); return high - low }
	}
	return a
}

var call = regexp.MustCompile(`^([a-z]+)\((.*)\)$`)

// ends are the bounds of a range of durations, in milliseconds.
func ends(value string) (low, high float64) {
	a, b, ok := strings.Cut(value, "-")
	if !ok || strings.Contains(value, "(") {
		x := milliseconds(value)
		return x, x
	}
	return milliseconds(a), milliseconds(b)
}

// Size is the number that a value of a key stands for: a duration in milliseconds; NaN
// for what is none.
func Size(value string) float64 {
	if m := call.FindStringSubmatch(value); m != nil {
		args := strings.Split(m[2], ",")
		x := milliseconds(strings.TrimSpace(args[0]))
		switch {
		case m[1] == "uniform" && len(args) == 2:
			return (x + milliseconds(strings.TrimSpace(args[1]))) / 2
		case m[1] == "normal" && len(args) == 2: // negative draws are 0
			if b := milliseconds(strings.TrimSpace(args[1])); b > 0 {
				return x*math.Erfc(-x/b/math.Sqrt2)/2 + b*math.Exp(-x*x/b/b/2)/math.Sqrt(2*math.Pi)
			}
		case m[1] == "pareto" && len(args) == 2: // the mean, where there is one
			if alpha, err := strconv.ParseFloat(strings.TrimSpace(args[1]), 64); err == nil && alpha > 1 {
				return x * alpha / (alpha - 1)
			}
		}
		return x
	}
	low, _ := ends(value)
	return low
}

func milliseconds(s string) float64 {
	if x, err := strconv.ParseFloat(s, 64); err == nil {
		return x
	}
	d, err := time.ParseDuration(s)
	if err != nil {
		return math.NaN()
	}
	return float64(d) / float64(time.Millisecond)
}

// Plain writes a value of a scenario as a paper would: "uniform(4ms, 6ms)" is "4-6 ms".
func Plain(value string) string {
	switch value {
	case "true":
		return "on"
	case "false":
		return "off"
	case "eager", "heartbeat": // of raft.commit_notice
		return map[string]string{"eager": "immediate notice", "heartbeat": "delayed notice"}[value]
	}
	if low, high, ok := strings.Cut(value, "-"); ok && !strings.Contains(value, "(") {
		return between(low, high)
	}
	m := call.FindStringSubmatch(value)
	if m == nil {
		return inUnits(value)
	}
	args := strings.Split(m[2], ",")
	for i := range args {
		args[i] = strings.TrimSpace(args[i])
	}
	switch {
	case m[1] == "constant":
		return inUnits(args[0])
	case m[1] == "uniform" && len(args) == 2:
		return between(args[0], args[1])
	case m[1] == "normal" && len(args) == 2:
		return strings.TrimSuffix(inUnits(args[0]), " ms") + " ± " + inUnits(args[1]) + ", never below 0"
	case m[1] == "exponential":
		return "about " + inUnits(args[0])
	case m[1] == "lognormal":
		return inUnits(args[0]) + " in the median"
	case m[1] == "pareto":
		return "at least " + inUnits(args[0])
	}
	return value
}

func between(low, high string) string {
	low, high = inUnits(low), inUnits(high)
	if low == high {
		return low
	}
	if strings.HasSuffix(low, " ms") == strings.HasSuffix(high, " ms") {
		low, _, _ = strings.Cut(low, " ")
	}
	return low + "-" + high
}

// inUnits writes a duration in milliseconds, and from a second on in seconds.
func inUnits(s string) string {
	if _, err := time.ParseDuration(s); err != nil || s == "0" {
		return s
	}
	if ms := milliseconds(s); ms < 1000 {
		return strconv.FormatFloat(ms, 'g', 6, 64) + " ms"
	}
	return strconv.FormatFloat(milliseconds(s)/1000, 'g', 6, 64) + " s"
}
