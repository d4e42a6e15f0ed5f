package analysis

import (
	"strings"

	"raftzab/internal/results"
)

// LongestWait is the column that outputs use for the time without writes. It is one of results.Added.
const LongestWait = "longest_wait_ms"

// HasWait reports whether a trial has measured the column LongestWait, or a bound of it.
func HasWait(t *results.Trial) bool {
	return Finite(t.LongestWait) || strings.Contains(t.States, LongestWait)
}

// HasWaits reports whether the trials of the cell have the column LongestWait.
func (c *Cell) HasWaits() bool { return c.Rows.Has(HasWait) }
