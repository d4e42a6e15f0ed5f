// Package column says what the values of a column mean, and what a trial needs to measure them. Statistics,
// percentages, warnings and the command check all ask these [Facts], and keep no lists of columns.
//
// Each column is described once, in the tags of its field in results.Trial. This package reads the tags, and
// results.ColumnOf returns the facts by a column's name.
//
// The packages in this folder write and read the columns whose values are no plain numbers:
//
//	states   the column "states": bounds, and the reasons why values are missing
//	latency  the histograms of the latencies of requests
package column

import (
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"

	"raftzab/internal/catalog"
)

// Facts describe a column beyond its name and texts.
type Facts struct {
	Kind   Kind
	Family string // one of the constants below, or ""

	Bursts  bool // the value is 0 in most trials of a healthy cluster, and can have any size in the others
	Repeats bool // each further round of an election adds about the same amount again
	Elects  bool // the time includes an election, so a further round adds about a timeout
	Good    bool // most trials have a high value, so the tail is below

	// Outside is true if a declared program has the column, although it is seen only from outside. That is the exception
	// among the columns that a scenario must ask for, and among those that can outlast an election.
	Outside bool

	needsInsight bool // a declared program lacks the column

	// These are lists with commas, because a slice would make results.Column incomparable.
	systems, hidden string // the only built-in systems that have the column; those whose live servers do not report it
	needs, requires string // names of Needs; a scenario that lacks one of the second list is refused
}

// A Kind says which values a numeric column can have.
type Kind int

const (
	Count      Kind = iota // whole numbers from 0
	Amount                 // any number from 0, such as a time, or a mean of many requests
	Share                  // from 0 to 1, where 1 means 100 %. A column of 0 and 1 is a share, because its mean is one
	Difference             // any number
)

var kinds = map[string]Kind{"": Count, "amount": Amount, "share": Share, "difference": Difference}

// A family holds the columns that measure the same thing, so that the same doubts apply to them. A new column gets
// the warnings of its family.
const (
	Election     = "election"  // one election; if the leader stays, the trial has none of them
	Outage       = "outage_ms" // how long writes wait during a failover; also the column with the failover time
	Resumption   = "resume"    // how long the clients of a workload wait
	Stability    = "stability" // the leaders and the service in the observed window
	Recovery     = "recovery"  // how long the servers need after a repair
	Throughput   = "throughput"
	WriteLatency = "write_latency"
	ReadLatency  = "read_latency"
	Staleness    = "staleness"  // the old values that clients read
	Visibility   = "visibility" // how soon the servers apply a write
	WriteTraffic = "write_traffic"
)

var families = []string{"", Election, Outage, Resumption, Stability, Recovery, Throughput, WriteLatency, ReadLatency,
	Staleness, Visibility, WriteTraffic}

// Describe returns the facts in the tags of a field. It panics on an unknown word, because a misspelt word would
// otherwise change the statistics silently.
func Describe(tag reflect.StructTag) Facts {
	is := func(word string) bool { return lists(tag.Get("is"), word) }
	kind, isKnown := kinds[tag.Get("kind")]
	f := Facts{
		Kind: kind, Family: tag.Get("family"),
		Bursts: is("bursts"), Repeats: is("repeats"), Elects: is("elects"), Good: is("good"), Outside: is("outside"),
		systems: tag.Get("systems"), hidden: tag.Get("hidden"), needs: tag.Get("needs"), requires: tag.Get("requires"),
	}
	f.needsInsight = !f.Outside && (is("inside") || tag.Get("asked") == "columns" || f.Family == Election)
	if f.Kind == Count && tag.Get("unit") != "" {
		f.Kind = Amount
	}
	if !isKnown || !slices.Contains(families, f.Family) || !allAre(f.needs+","+f.requires, isNeed) {
		panic(fmt.Sprintf("column: %s has an unknown kind, family or need; see internal/column", tag.Get("csv")))
	}
	if !allAre(f.systems+","+f.hidden, catalog.BuiltIn) {
		panic(fmt.Sprintf("column: %s names an unknown system", tag.Get("csv")))
	}
	return f
}

// IsShare reports whether the value 1 means 100 %.
func (f Facts) IsShare() bool { return f.Kind == Share }

// Range returns the least and the greatest possible value.
func (f Facts) Range() (low, high float64) {
	switch f.Kind {
	case Share:
		return 0, 1
	case Difference:
		return math.Inf(-1), math.Inf(1)
	}
	return 0, math.Inf(1)
}

// ExistsIn reports false if only other built-in systems have the column. It reports true for a system that is not built
// in, because stored results must open in a program that does not know their system.
func (f Facts) ExistsIn(system string) bool {
	return f.systems == "" || lists(f.systems, system) || !catalog.BuiltIn(system)
}

func words(list string) []string {
	return strings.FieldsFunc(list, func(r rune) bool { return r == ',' })
}

func lists(list, word string) bool { return slices.Contains(words(list), word) }

func allAre(list string, isValid func(string) bool) bool {
	return !slices.ContainsFunc(words(list), func(word string) bool { return !isValid(word) })
}
