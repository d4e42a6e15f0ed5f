package results

import (
	"slices"
	"strings"
)

// A Counter is the value of a trial in a column whose name a system declares.
type Counter struct {
	Column string
	Value  Number
}

// counterFamilies describes the columns whose names systems declare. Name is the prefix of a family's columns. So a
// program can read and draw these columns without the system. In Label, NAME stands for the text after the prefix.
var counterFamilies = []Column{
	{Name: "count_", Label: "NAME", Group: "counters", Numeric: true, Observed: true, Window: true},
	typeFamily("messages_", "", "election messages: NAME", false),
	typeFamily("bytes_", "bytes", "election traffic: NAME (bytes)", false),
	typeFamily("write_messages_", "", "messages per write: NAME", true),
	typeFamily("write_bytes_", "bytes", "traffic per write: NAME (bytes)", true),
}

// familyOf returns the family of a counter's column, or nil if the name has another form.
func familyOf(name string) *Column {
	for i := range counterFamilies {
		rest, found := strings.CutPrefix(name, counterFamilies[i].Name)
		if found && rest != "" && name != counterFamilies[i].PartOf && strings.Trim(rest, "abcdefghijklmnopqrstuvwxyz0123456789_") == "" {
			return &counterFamilies[i]
		}
	}
	return nil
}

// describeCounter returns the description of a counter's column, or the zero Column.
func describeCounter(name string) Column {
	family := familyOf(name)
	if family == nil {
		return Column{}
	}
	c := *family
	words := strings.ReplaceAll(name[len(family.Name):], "_", " ")
	c.Name, c.Statistic = name, "mean("+name+")"
	c.Label = strings.Replace(c.Label, "NAME", words, 1)
	return c
}

// counterColumns returns a column for each counter among the names, without duplicates. The row is a *Trial or a *Window.
func counterColumns(row any, names []string) (columns []fileColumn) {
	for i, name := range names {
		if familyOf(name) != nil && !slices.Contains(names[:i], name) {
			columns = append(columns, fileColumn{name: name, field: row})
		}
	}
	return columns
}

// countersOf returns the counters of a row, or nil if its type has none.
func countersOf(row any) *[]Counter {
	switch row := row.(type) {
	case *Trial:
		return &row.Counters
	case *Window:
		return &row.Counters
	}
	return nil
}

// counterValue returns the value in a column, or None.
func counterValue(counters []Counter, column string) Number {
	for _, c := range counters {
		if c.Column == column {
			return c.Value
		}
	}
	return None
}
