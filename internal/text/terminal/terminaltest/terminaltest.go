// Package terminaltest helps tests to read the tables that package terminal prints.
package terminaltest

import (
	"maps"
	"regexp"
	"slices"
	"strings"
)

// JoinHeaders puts the wrapped headings of each table into one line, and leaves two spaces between columns.
// The first column of a table must have the heading "system".
func JoinHeaders(text string) string {
	field := regexp.MustCompile(`\S+( \S+)*`)
	text = regexp.MustCompile(`(?m)(^ {8}.*\n)*^system .*`).ReplaceAllStringFunc(text, func(header string) (joined string) {
		headings := map[int]string{} // by position
		for line := range strings.Lines(header) {
			for _, at := range field.FindAllStringIndex(line, -1) {
				headings[at[0]] += line[at[0]:at[1]] + " "
			}
		}
		for _, at := range slices.Sorted(maps.Keys(headings)) {
			joined += headings[at] + " "
		}
		return strings.TrimSpace(joined)
	})
	return regexp.MustCompile(` {2,}`).ReplaceAllString(text, "  ")
}
