package settings

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"raftzab/internal/fault"
	"raftzab/internal/text/number"
	"raftzab/internal/text/prose"
)

// This file words the values of keys. It reads their text, because swept values and later versions' settings have no type.

// choices has the words for the values that are code, by the last part of their keys. Other values stand for themselves.
var choices = map[string]map[string]string{
	"attach": {
		"any": "all servers", "leader": "the leader", "followers": "all followers", "observers": "all observers",
		"nearest": "the nearest server", "nearest-follower": "the nearest follower", "nearest-observer": "the nearest observer",
	},
	"channel":       {"stream": "TCP", Datagram: "UDP"},
	"commit_notice": {"eager": "immediate", "heartbeat": "delayed"},
	"from":          {"warmup": "warm-up"},
	"kind":          {"power-off": "power loss", "isolate": "isolation"},
	"read_mode":     {"readindex": "ReadIndex"},
}

var targets = map[fault.Who]string{
	fault.All:    "all servers",
	fault.Leader: "the leader", fault.Follower: "a follower", fault.Random: "a random server", fault.Observer: "an observer",
	fault.Best: "the most up-to-date server", fault.Minority: "a minority with the leader", fault.Majority: "a majority",
	fault.Spare: "a new server", fault.Down: "a stopped server",
}

var (
	digits    = regexp.MustCompile(`\d+`)
	innerList = regexp.MustCompile(`\[[\d, ]+\]`)
	plural    = regexp.MustCompile(`^(\w+)s(/s)?$`)
	call      = regexp.MustCompile(`^(\w+)\((.*)\)$`)
)

// Value words a stored or swept value without rounding it. It returns "" for nil.
func (w Words) Value(value any) string {
	if value == nil {
		return ""
	}
	text, name := fmt.Sprint(value), lastPart(w.key)
	items, isList := value.([]any)
	isTarget := slices.Contains([]string{"target", "from", "to", "leader", "first_leader"}, name)
	var target fault.Target
	switch x := number.Parse(text); {
	case strings.HasPrefix(w.key, "params."), strings.HasPrefix(w.key, "system."), name == "region":
		return text
	case name == "groups" && innerList.MatchString(text):
		var groups []string
		for _, group := range innerList.FindAllString(text, -1) {
			groups = append(groups, "{"+strings.Join(number.Ranges(IDsIn(group)), ", ")+"}")
		}
		return prose.List(groups)
	case text != "" && innerList.FindString(text) == text && name != "regions", strings.HasPrefix(text, "nodes:"):
		return ServersInWords(IDsIn(text))
	case isList:
		var parts []string
		for _, item := range items {
			parts = append(parts, fmt.Sprint(item))
		}
		return strings.Join(parts, ", ")
	case isTarget && target.UnmarshalText([]byte(text)) == nil:
		return TargetInWords(target)
	case text == "true":
		return "on"
	case text == "false":
		return "off"
	case !math.IsNaN(x):
		return w.amount(x)
	}
	return cmp.Or(choices[name][text], TimeInWords(text))
}

func (w Words) amount(x float64) string {
	switch text := number.Grouped(number.Setting(x)); {
	case w.Unit == "":
		return text
	case w.Unit == percent && lastPart(w.key) == "drift" && x > 0: // it can be negative too
		return "+" + number.Setting(100*x) + percent
	case w.Unit == percent:
		return number.Setting(100*x) + percent
	case w.Unit == "bit/s" && x == 0:
		return "unlimited"
	case w.Unit == "bit/s":
		return number.Setting(x/1e6) + " Mbit/s"
	case x == 1:
		return text + " " + plural.ReplaceAllString(w.Unit, "$1$2")
	default:
		return text + " " + w.Unit
	}
}

// TimeInWords words a duration, a range or a distribution, and returns any other text unchanged. For example,
// "uniform(4ms, 6ms)" becomes "4-6 ms".
func TimeInWords(text string) string {
	if low, high, _ := strings.Cut(text, "-"); durationInWords(low) != low && durationInWords(high) != high {
		return number.Span(durationInWords(low), durationInWords(high))
	}
	m := call.FindStringSubmatch(text)
	if m == nil {
		return durationInWords(text)
	}
	first, second, _ := strings.Cut(strings.ReplaceAll(m[2], " ", ""), ",")
	first, second = durationInWords(first), durationInWords(second)
	switch m[1] {
	case "constant":
		return first
	case "uniform":
		return number.Span(first, second)
	case "normal":
		return first + " ± " + second + " (never below 0)"
	case "exponential":
		return first + " on average (exponential)"
	case "lognormal":
		return first + " in the median (lognormal, shape " + second + ")"
	case "pareto":
		return "at least " + first + " (Pareto, shape " + second + ")"
	}
	return text
}

func durationInWords(text string) string {
	d, err := time.ParseDuration(strings.TrimSpace(text))
	if err != nil || text == "0" {
		return text
	}
	return number.Duration(d)
}

// TargetInWords returns the words for the target of a fault, such as "the leader".
func TargetInWords(t fault.Target) string {
	if ids := IDsIn(t.String()); ids != nil {
		return ServersInWords(ids)
	}
	return cmp.Or(targets[t.Who], "a server")
}

// AttachInWords names the servers to which a value of the key attach connects clients.
func AttachInWords(attach string) string { return choices["attach"][attach] }

// IDsIn returns the numbers in a text that lists servers.
func IDsIn(text string) (ids []int) {
	for _, word := range digits.FindAllString(text, -1) {
		id, _ := strconv.Atoi(word)
		ids = append(ids, id)
	}
	return ids
}

// ServersInWords names all of some servers, as in "servers 1-3 and 5".
func ServersInWords(ids []int) string {
	if len(ids) == 1 {
		return fmt.Sprint("server ", ids[0])
	}
	return "servers " + prose.List(number.Ranges(ids))
}
