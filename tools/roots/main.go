// Command roots does nothing. It tells make lint, which rejects functions that no command reaches, about the callers that
// deadcode cannot see. A function's own tests do not count: move code that only they use into a test file.
package main

import (
	"runtime"

	"raftzab/analysis/warning"
	"raftzab/bench/lab"
	"raftzab/bench/live/guest"
	"raftzab/bench/protocoltest"
	"raftzab/bench/run"
	"raftzab/experiments"
	"raftzab/experiments/report"
	"raftzab/experiments/scenario"
	internal "raftzab/internal/results"
	"raftzab/plots"
	"raftzab/protocols"
	"raftzab/results"
)

func main() {
	runtime.KeepAlive([]any{
		// The manual promises these. The Makefile exempts the packages that keep their whole API, and the test helpers.
		experiments.Run, experiments.Load, experiments.LoadText, results.Load, results.ColumnOf, plots.All, run.Run,

		// The lab's WebAssembly program and the servers in bench/baseline are built separately.
		lab.Open, guest.Main,

		// make golden generates pages of the manual with these.
		warning.Page, warning.CorrectionsList, scenario.Reference, scenario.IndexByTopic, internal.Dictionary,

		// Tests check the contract of a replica with this, which needs parts of the swarm.
		protocoltest.Check[protocols.Message],

		// The tests of several packages read reports.
		report.Unpacked,
	})
}
