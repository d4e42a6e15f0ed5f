package describe

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"raftzab/internal/fault"
	"raftzab/internal/settings"
	"raftzab/internal/text/number"
	"raftzab/internal/text/prose"
)

// ofRun has the words for the options of [[run]], which are no settings.
var ofRun = map[string]string{"run.turns": "cells take turns", "run.boots": "boots per cell", "run.loopback": "loopback network"}

// labelOf returns the label of a key's row. It names the owner of a key that would be ambiguous.
func labelOf(key string) string {
	section, _, _ := strings.Cut(key, ".")
	w := settings.WordsOf(key)
	owner := cmp.Or(w.Owner, map[string]string{"params": "parameter", "system": "program"}[section])
	return join(": ", owner, cmp.Or(ofRun[key], w.Name))
}

// format words a stored or swept value without rounding it.
func format(key string, value any) string { return settings.WordsOf(key).Value(value) }

var noTime = number.Duration(0)

// OneOf words a choice among the servers of a target, by their region if they share one.
func OneOf(t fault.Target, regions []string) string {
	ids := settings.IDsIn(t.String())
	if len(ids) > 0 && slices.Max(ids) <= len(regions) {
		if names := distinct(ids, func(id int) string { return regions[id-1] }); len(names) == 1 {
			return "in " + names[0]
		}
	}
	if len(ids) > 1 {
		return "one of " + settings.ServersInWords(ids)
	}
	return settings.TargetInWords(t)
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

// span words the values that a key has in some cells, from the least to the greatest. Of many amounts it gives only these two.
func span(values []string) string {
	values = slices.SortedStableFunc(slices.Values(values), func(a, b string) int { return slices.Compare(sizeOf(a), sizeOf(b)) })
	if last := len(values) - 1; last >= mostValues && sizeOf(values[0]) != nil {
		return values[0] + " to " + values[last]
	}
	return Alternatives(values)
}

var firstAmount = regexp.MustCompile(`^(?:at least )?([-+]?[\d.,]+)(?:-([\d.]+))?( s\b| h\b)?`)

// sizeOf orders the formatted values of one key by the ends of their range. It returns nil for a non-numeric value.
func sizeOf(text string) []float64 {
	m := firstAmount.FindStringSubmatch(text)
	if m == nil {
		return nil
	}
	low, scale := strings.ReplaceAll(m[1], ",", ""), map[string]float64{"": 1, " s": 1e3, " h": 3.6e6}[m[3]]
	return []float64{scale * number.Parse(low), scale * number.Parse(cmp.Or(m[2], low))}
}
