package registry

import (
	"fmt"
	"slices"
)

// CounterPrefix precedes the name of a counter in the name of its column.
const CounterPrefix = "count_"

// CounterColumns returns the columns of the counters that a system declares.
func CounterColumns(system string) []string {
	if s := Lookup(system); s != nil {
		return s.Description.Counters
	}
	return nil
}

// Count adds n to a counter. The sums are in the order of the system's counters, or nil if the run records none.
func (s *System) Count(sums []float64, name string, n int) {
	i := slices.IndexFunc(s.Description.Counters, func(column string) bool { return column[len(CounterPrefix):] == name })
	switch {
	case i < 0:
		panic(fmt.Sprintf("the counter %q is not declared; add it to the field Counters", name))
	case n < 0: // the sum of an unfinished trial would be no lower bound
		panic(fmt.Sprintf("the counter %q cannot fall by %d; count decreases with a second counter", name, -n))
	case sums != nil:
		sums[i] += float64(n)
	}
}
