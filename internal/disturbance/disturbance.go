// Package disturbance has the one rule for a live trial that other work on the machine disturbed. The rule
// decides which trials are repeated, marked and warned of. It never reads what a trial measured of the system.
package disturbance

import (
	"fmt"
	"math"
	"slices"

	"raftzab/results"
)

// The limits of the columns late_ms and cpu_pressure. docs/live.md derives them from the reference results.
const (
	maxLateMS   = 6
	maxPressure = 0.6
)

// A Rule holds the settings of a cell on which the rule depends.
type Rule struct {
	Columns    []string // the columns that the scenario asks for
	ClosedLoop bool     // each client sends its next operation as soon as it has a reply
}

// Reason returns why a trial counts as disturbed, or "" if it does not.
func (r Rule) Reason(row *results.Trial) string {
	switch {
	case slices.Contains(r.Columns, "writes_lost"): // a count of lost writes does not depend on timing
	case row.LateMS > maxLateMS:
		return fmt.Sprintf("one packet in 100 was more than %d ms late", maxLateMS)
	case !math.IsNaN(float64(row.LateMS)):
	case row.Pressure > maxPressure && !r.ClosedLoop: // a closed loop keeps all cores busy by itself
		return fmt.Sprintf("processes waited for a core during more than %.0f %% of the time", 100*maxPressure)
	}
	return ""
}
