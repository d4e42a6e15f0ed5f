// Package warning has the one list of reasons to doubt a number. It finds them in the settings and the trials when results
// are read, so stored results get newer warnings too.
//
//	violations.go   trials that violated safety
//	unequal.go      settings in which compared systems differ
//	setup*.go       settings that measure something else than they seem to
//	unsuitable.go   columns that do not suit a scenario
//	kernel.go       settings of TCP that a live run did not obtain
//	load.go         requests that fail or pile up
//	stale_reads.go  servers without readers, and leases with wrong clocks
//	model*.go       limits of the simulator
//	elections.go    elections that are missing
//	trials.go       what happened in the trials, and statistics that can mislead
//	corrections.go  errors that a later format has corrected
//	notes*.go       facts that a reader needs although nothing is wrong
//
// A warning follows from the values of the settings and from the trials, and never from whether a key was written.
//
// Package internal/settings has the rules that others use too, such as a server's timeout and the slowest links. The files
// cell.go, faults.go and written.go add what only warnings ask.
//
// Only [Finder.Of] decides which warnings a number has. The number carries its [Findings] to the outputs, which only print them.
package warning

import (
	"slices"
	"strings"

	"raftzab/internal/results"
)

// A kind is one entry of the list, a part of one, or a note.
type kind struct {
	name   string // scripts read it; parts and notes have none
	when   string // the condition, for the manual
	remedy string

	// A warning with parts applies wherever one of them does, and has none of the fields below. The function join
	// makes its sentence from theirs.
	parts []*kind
	join  func(sentences []string) string

	columns columnSet
	key     string               // the key of the scenario at which raftzab check points
	keyFor  func(c *cell) string // optional; replaces the key

	// class is the condition. It returns "" for a cell without the warning. Cells that the sentence must tell apart
	// get different classes. Trials may add a warning but never withdraw one, because run must print what check has foreseen.
	class func(c *cell) string

	// A warning about one statistic has no class. It has the text that files store in their field "warning".
	statistic string

	// differ is for a warning about a comparison. A cell has that warning only if it differs from a peer of another class.
	differ func(a, b *cell, column string) bool

	affects func(c *cell, column string) bool // optional; can exclude some of the columns

	onlyStored bool // it concerns only the statistics in the files of a run; see Finder.ForStored

	example func(g groups, columns []string) string // optional; ends the sentence with a finding in one of the shown columns

	// sentence states the condition for a caption, so it has no advice. It has no full stop.
	sentence  func(g groups) string
	remedyFor func(g groups) string // optional; replaces the remedy, unless it returns ""

	// A warning that states how many trials are affected has these instead of sentence. The argument n is the sum of the counts.
	count   func(c *cell) int
	counted func(g groups, n int) string
}

// leaves returns the kinds that have the conditions of an entry.
func (k *kind) leaves() []*kind {
	if k.parts != nil {
		return k.parts
	}
	return []*kind{k}
}

// A topic is a part of the list.
type topic struct {
	title string
	kinds []*kind
}

var topics = []topic{
	{"Safety", []*kind{violated}},
	{"Settings", []*kind{systemsDiffer, lightServers, tightTimeout, roundedTimeout, closedLoop, connectedClients, shortTrial,
		unsuitableColumn, unvalidated}},
	{"Load", []*kind{shortTimeout, failedRequests, growingBacklog, unreadServers, brokenLease}},
	{"Elections", []*kind{noLeader, heldPolicy}},
	{"Trials and statistics", []*kind{lateServers, idleFaults, notRecovered, betweenModes, withoutFailures, sparseWindows}},
	{"Machines and files", []*kind{disturbed, dependentTrials, kernelSettings, unreadableSetting}},
}

// list has all warnings, in the order in which outputs print them.
var list = func() (all []*kind) {
	for _, t := range topics {
		all = append(all, t.kinds...)
	}
	return slices.Insert(all, 1, correctionKinds()...)
}()

// conditions has the kinds that a cell evaluates.
var conditions = func() (all []*kind) {
	for _, k := range list {
		all = append(all, k.leaves()...)
	}
	return append(all, notes...)
}()

// where turns a condition into a function for the field class.
func where(applies func(c *cell) bool) func(*cell) string {
	return func(c *cell) string {
		if applies(c) {
			return "affected"
		}
		return ""
	}
}

// trialsWith returns a function for the field count.
func trialsWith(match func(*results.Trial) bool) func(*cell) int {
	return func(c *cell) int { return c.trials.Count(match) }
}

// says returns a function for the field sentence.
func says(sentence string) func(groups) string {
	return func(groups) string { return sentence }
}

// always is for the field differ, if another class is enough.
func always(_, _ *cell, _ string) bool { return true }

// after returns a function for the field join.
func after(lead string) func([]string) string {
	return func(sentences []string) string { return lead + ": " + strings.Join(sentences, "; ") }
}
