// Package table prints the results of trials as tables for a terminal, with the notes that explain them. It reads no
// flag and no file.
//
// The results table of [PrintSummary] is a projection. Each cell has a value in some dimensions: its system, its case and the
// swept keys. One dimension goes across, and its values are compared with the first. The others name the rows. A comparison
// differs in exactly one dimension, and each mode has its own grid, which keeps a model from being compared with real servers.
//
// With one system, the cases or the values of one swept key go across, whichever are fewest. A fault is compared with no
// fault only if nothing else varies. A note lists the keys that also differ between the compared cells, such as a heartbeat
// that follows the swept timeout.
//
// A time per trial shows its mean and its slowest trial, and request latency its median and p99. A figure can add a statistic,
// or replace the typical one of its subject. A quantity that is the same in all rows takes one line. A long table leaves out
// side quantities, and then the inner values of swept keys, but never a cluster that did not recover.
//
//	answer.go     prints what package question finds, above and below the table
//	choice.go     chooses the measures, such as mean(elect_ms); measures.go has their forms, and those of figures
//	estimates.go  reads each measure in each cell; names.go does so for winners and replies
//	grid.go       arranges the cells of a mode
//	entry.go      puts a reading into words, and difference.go a comparison
//	layout.go     fits the grid into lines
//	footnotes.go  collects what belongs beside a number, and notes.go what belongs below the table
//	setup.go      states the conditions above the table, timeouts.go adds unequal timeouts, and throughput.go its limits
//	page.go       joins these parts, and space.go shortens a long table
//
// Each other table has one file.
package table

import (
	"fmt"
	"io"

	"raftzab/experiments/scenario"
	"raftzab/internal/text/terminal"
)

// printHeading prints an empty line, and the line above the table of a scenario.
func printHeading(out io.Writer, s *scenario.Scenario) {
	heading := s.Name
	if topic := scenario.Topic(s); topic != "" {
		heading += ": " + topic
	}
	fmt.Fprintln(out)
	terminal.PrintWrapped(out, heading)
}
