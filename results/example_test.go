package results_test

import (
	"fmt"

	"raftzab/results"
)

// Load a results folder, and read a column of its trials.
func Example() {
	data, err := results.Load("reference/zookeeper-lost-writes")
	if err != nil {
		panic(err)
	}
	fmt.Println(results.ColumnOf("writes_lost").Label)
	for _, row := range data.Trials[:2] {
		fmt.Printf("%s, trial %d: %s, %.0f\n", row.System, row.Trial, row.Outcome, row.WritesLost)
	}
	// Output:
	// lost writes
	// zookeeper, trial 0: ok, 0
	// zookeeper, trial 1: ok, 0
}
