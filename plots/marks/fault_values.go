package marks

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"raftzab/internal/fault"
	"raftzab/internal/lists"
	"raftzab/internal/settings"
	"raftzab/internal/text/number"
)

// This file words the values of faults. It reads the descriptions of fault.Fault, which is all that a timeline stores.

// restored labels the end of a link, disk or clock fault, which is recorded under the same kind as its beginning.
const restored = "restored"

var faultProperty = regexp.MustCompile(`(delay|loss|duplicate|reorder|bandwidth|fsync|skew|drift) ([a-z]+\([^)]*\)|\S+)`)

// eventLabel returns the label for the column faults of a timeline.
func eventLabel(faults string) string {
	var labels []string
	for description := range strings.SplitSeq(faults, ";") {
		labels = append(labels, withDetails(kindOf(description), valuesIn(description)))
	}
	return strings.Join(distinct(labels), "; ")
}

func kindOf(description string) string {
	kind, _, _ := strings.Cut(strings.TrimSpace(description), " ")
	return kind
}

func withDetails(kind string, details []string) string {
	return strings.TrimSuffix(kind+": "+strings.Join(distinct(details), ", "), ": ")
}

// distinct removes empty and repeated texts.
func distinct(texts []string) []string {
	return slices.DeleteFunc(lists.Unique(texts), func(text string) bool { return text == "" })
}

// valuesIn returns the values in the description of one fault.
func valuesIn(description string) (values []string) {
	switch {
	case strings.HasSuffix(description, " back"):
		return []string{restored}
	case strings.HasSuffix(description, " fails"):
		return []string{"fsync fails"}
	case strings.HasSuffix(description, " emptied") && kindOf(description) == fault.Restart.String():
		return []string{"empty disk"}
	case kindOf(description) == fault.Partition.String():
		var sizes, servers []string
		for _, group := range groupText.FindAllString(description, -1) {
			ids := strings.Fields(strings.Trim(group, "[]{}"))
			sizes, servers = append(sizes, strconv.Itoa(len(ids))), append(servers, ids...)
		}
		if len(distinct(servers)) < len(servers) { // The sizes of overlapping groups would add up to too many servers.
			return []string{"partial"}
		}
		return []string{strings.Join(sizes, " + ")}
	}
	for _, m := range faultProperty.FindAllStringSubmatch(description, -1) {
		values = append(values, propertyLabel(m[1], m[2]))
	}
	return values
}

// propertyLabel returns "" for the zeros that a description has although the fault does not set them.
func propertyLabel(name, value string) string {
	switch x := number.Parse(value); {
	case name == "delay", name == "fsync":
		return name + " " + settings.TimeInWords(value)
	case name == "skew" && value == "0s", name != "loss" && x == 0:
		return ""
	case name == "skew" && value[0] == '-':
		return "back " + settings.TimeInWords(value[1:])
	case name == "skew":
		return "forward " + settings.TimeInWords(value)
	case name == "bandwidth":
		return number.Setting(x/1e6) + " Mbit/s"
	default:
		return name + " " + number.Field(100*x, 3) + "%"
	}
}

// valuesOfFault returns the values that a fault of the scenario sets.
func valuesOfFault(spec *settings.FaultSpec) []string {
	f := fault.Fault{Kind: spec.Kind, Groups: spec.Groups, Fail: spec.Fail, Empty: spec.EmptyDisk,
		Skew: spec.Skew.Time() - spec.Back.Time(), Drift: spec.Drift, Fsync: orZero(spec.Fsync),
		Delay: orZero(spec.Delay), Loss: orZero(spec.Loss), Bandwidth: orZero(spec.Bandwidth),
		Duplicate: orZero(spec.Duplicate), Reorder: orZero(spec.Reorder)}
	if spec.Delay == nil {
		f.Keeps |= fault.KeepsDelay
	}
	if spec.Loss == nil {
		f.Keeps |= fault.KeepsLoss
	}
	if spec.Role != "" {
		return []string{"as " + spec.Role}
	}
	return valuesIn(f.String())
}

func orZero[T any](p *T) (x T) {
	if p != nil {
		x = *p
	}
	return x
}
