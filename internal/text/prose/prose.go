// Package prose writes lists and counts as parts of English sentences.
package prose

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftzab/internal/text/number"
	"raftzab/protocols"
)

// List joins words as in "a, b and c".
func List(words []string) string { return Join(words, "and") }

// Join joins words with commas, and the last one with a conjunction.
func Join(words []string, conjunction string) string {
	if last := len(words) - 1; last > 0 {
		return strings.Join(words[:last], ", ") + " " + conjunction + " " + words[last]
	}
	return cmp.Or(words...)
}

// Counted returns words such as "1 trial" or "1,200 trials".
func Counted(n int, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return number.Count(n) + " " + noun
}

// IDs lists servers in order, as in "1, 2 and 5". A long list ends with a count.
func IDs(ids []protocols.NodeID) string {
	const most = 7
	var words []string
	for _, id := range slices.Compact(slices.Sorted(slices.Values(ids))) {
		words = append(words, fmt.Sprint(id))
	}
	if n := len(words); n > most {
		words = append(words[:most-1], fmt.Sprint(n-most+1, " others"))
	}
	return List(words)
}

// Servers is like IDs, but begins with "server" or "servers".
func Servers(ids []protocols.NodeID) string {
	if len(ids) > 0 && slices.Min(ids) == slices.Max(ids) {
		return "server " + IDs(ids)
	}
	return "servers " + IDs(ids)
}
