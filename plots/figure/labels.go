package figure

import (
	"regexp"
	"slices"
	"strings"

	"raftzab/analysis/expression"
	"raftzab/internal/catalog"
	"raftzab/internal/settings"
)

// SystemName returns the name of a built-in system in figures. For any system, see [results.Cell.Title].
func SystemName(system string) string { return catalog.Of(system).Title }

// isMilliseconds reports whether an expression with the given label gives a time in milliseconds.
func isMilliseconds(text, label string) bool {
	return strings.HasSuffix(label, "(ms)") || expression.Parse(text).Unit() == "ms"
}

// valueName returns the label of a dimension's value for a legend, a row or a panel title.
func (s *Source) valueName(key, value string) string {
	switch key {
	case "system":
		if c := s.cellOf(value, ""); c.Own != nil {
			return c.Title()
		}
		return s.Words().System(value)
	case "mode":
		return map[string]string{"sim": s.Words().Simulated, "live": s.Words().Live}[value]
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
	return s.Words().Setting(key, value)
}

// settingInWords returns the label of a swept value together with its key.
func settingInWords(key, value string) string { return settings.WordsOf(key).Setting(value) }

// valueInWords returns the label of a swept value on an axis that names its key and its unit.
func valueInWords(key, value string) string {
	w := settings.WordsOf(key)
	if w.Axis() != w.Name && value == "1" { // its unit would be in the singular
		return value
	}
	return strings.TrimSuffix(w.Value(value), " "+w.Unit)
}

// KeyName returns the words for a dimension on an axis, such as "packet loss".
func KeyName(key string) string { return settings.WordsOf(key).Axis() }

// categoryName returns the label of an axis that shows the values of a dimension as categories.
func (s *Source) categoryName(key string) string {
	if !slices.Contains(sweptKeys(s.scope), key) {
		return map[string]string{"leader": "new leader", "role": "role", "region": "region"}[key]
	}
	return s.WithOwner(key, KeyName(key))
}

// WithOwner adds the protocol of a key to the name of its axis. The election timeout needs it only beside another protocol.
func (s *Source) WithOwner(key, name string) string {
	owner := settings.WordsOf(key).Owner
	if owner == "" || key == timeoutKey && !s.isMatchedKey(key) {
		return name
	}
	return owner + "'s " + name
}

// LabelOf returns the label that a figure gives to the value of a dimension.
func (s *Source) LabelOf(f *Figure, key, value string) string {
	return f.labelOf(s.termOf(f, key, value))
}

var percentileOfLatency = regexp.MustCompile(`^(p[\d.]+) of ((?:write|read) latency)`)

// axisInWords returns the label of a measure as an axis has it.
func (s *Source) axisInWords(label string) string {
	if label == s.Words().Column("throughput_ops_s") {
		return "throughput (operations/s)"
	}
	return percentileOfLatency.ReplaceAllString(label, "$1 $2")
}
