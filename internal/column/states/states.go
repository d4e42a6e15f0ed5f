// Package states says what is known of the values of a trial that are not exact. Meters collect this in a [List]. When
// the trial ends, the list becomes the text of the column "states", whose items are separated by spaces:
//
//	elect_ms>=4000     the measurement has not ended, and its value is at least 4000
//	leader:unfinished  the column is empty for this reason
//
// No other package knows this syntax. docs/data.md lists the reasons.
//
// A type of message, such as messages_request_vote, has the state of its sum, messages_by_type. If the sum is
// unfinished, the lower bound of the type is 0.
//
// For a file without this column, the upgrade in internal/results derives weaker bounds from the other columns.
package states

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"
)

// Complete is the whole column if it has no item.
const Complete = "complete"

// These names stand for several columns.
const (
	Trial    = "trial"    // all columns; statistics leave the trial out
	Election = "election" // the columns of the family of that name
)

// The reasons why a value is not exact. A column that cannot be measured has the reason of a column.Need instead.
const (
	// The trial has a value, but it is unknown.
	Unfinished     = "unfinished"
	FewRequests    = "few_requests"    // a high quantile needs more requests
	FailedRequests = "failed_requests" // the quantile falls on a failed request, which is slower than all others

	// The trial has no value.
	LeaderStayed = "leader_stayed"
	NotBegun     = "not_begun"    // the event from which the column counts did not occur
	NotMeasured  = "not_measured" // the system or the scenario has no such value; this reason needs no item

	FewReads       = "few_reads"       // too few reads met a write to their key
	SharedMessages = "shared_messages" // the messages of reads cannot be told from those of writes

	// The whole trial is left out.
	NoLeader = "no_leader" // the cluster had no leader for the first fault or client
	NoFault  = "no_fault"  // a fault never found its target
)

// An Item is one fact about a column: a reason, or else a lower bound. A column can have an item of each kind.
type Item struct {
	Column string
	Reason string
	Least  float64
}

func (x Item) String() string {
	if x.Reason != "" {
		return x.Column + ":" + x.Reason
	}
	return x.Column + ">=" + strconv.FormatFloat(x.Least, 'f', -1, 64)
}

// A List has the items of a trial. It keeps their order, because the same seed must give the same file.
type List []Item

// AddBound adds the lower bound of a column.
func (l *List) AddBound(column string, least float64) {
	*l = append(*l, Item{Column: column, Least: least})
}

// AddReason adds the same reason for some columns.
func (l *List) AddReason(reason string, columns ...string) {
	for _, column := range columns {
		*l = append(*l, Item{Column: column, Reason: reason})
	}
}

// Remove removes the items of the columns that a function selects.
func (l *List) Remove(selects func(column string) bool) {
	*l = slices.DeleteFunc(*l, func(x Item) bool { return selects(x.Column) })
}

// Has reports whether a column has an item.
func (l List) Has(column string) bool {
	return slices.ContainsFunc(l, func(x Item) bool { return x.Column == column })
}

// String returns the text of the column "states".
func (l List) String() string {
	text := Complete
	for _, x := range l {
		text = With(text, x)
	}
	return text
}

// With returns the text of the column "states" with a further item.
func With(text string, x Item) string {
	if text == Complete {
		return x.String()
	}
	return text + " " + x.String()
}

// Without returns the text of the column "states" without the items of a column.
func Without(text, column string) string {
	if !strings.Contains(text, column) {
		return text
	}
	items := slices.DeleteFunc(strings.Fields(text), func(item string) bool {
		return strings.HasPrefix(item, column+":") || strings.HasPrefix(item, column+">=")
	})
	return cmp.Or(strings.Join(items, " "), Complete)
}

// Find returns what the text of the column "states" says of a column. The bound is NaN if there is none. Statistics call
// Find for each value of a million rows, so it builds no List.
func Find(text, column string) (least float64, reason string) {
	least = math.NaN()
	if text == Complete || !strings.Contains(text, column) {
		return least, ""
	}
	for item := range strings.FieldsSeq(text) {
		switch rest, ok := strings.CutPrefix(item, column); {
		case !ok:
		case strings.HasPrefix(rest, ":"):
			reason = rest[1:]
		case strings.HasPrefix(rest, ">="):
			reason = cmp.Or(reason, Unfinished)
			if x, err := strconv.ParseFloat(rest[2:], 64); err == nil {
				least = x
			}
		}
	}
	return least, reason
}
