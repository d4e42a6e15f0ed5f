// Package headline names the scenarios that answer the project's three main questions, and has the
// answers. Commands, lists and the report show these scenarios first.
package headline

import "slices"

// Scenarios lists the main scenarios in order. The first figure of each has the same name.
var Scenarios = []string{"failover", "election-rounds", "stale-reads"}

// Is reports whether a name belongs to a main scenario.
func Is(name string) bool { return slices.Contains(Scenarios, name) }

// Compare orders scenario names so that the main scenarios come first. All other names compare equal.
func Compare(a, b string) int { return rank(a) - rank(b) }

func rank(name string) int {
	if i := slices.Index(Scenarios, name); i >= 0 {
		return i
	}
	return len(Scenarios)
}
