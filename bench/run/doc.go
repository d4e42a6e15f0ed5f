// Package run measures one cell: a system with one combination of settings. [Run] runs the
// trials of a [Cell] with their faults, clients and checks. [Lookup] maps the name of a
// system in a scenario to its implementation.
//
// A trial gets its faults from bench/internal/schedule, and its columns from bench/internal/meter. Live clusters
// start in bench/internal/pool. The files measure_*_test.go test the meters with whole clusters.
//
// The files are named by their job:
//
//	settings*.go           the aliases of the types in internal/settings, and what the drivers derive from them
//	cell*.go               what to run; the settings for the schedule, the meters and the pool
//	run.go, duration.go    Run, which shares the trials among workers, and its expected duration
//	trial*.go              one trial on any system: its loop, start, clients and result
//	fault_*.go             the injection of faults, and faults that take several steps
//	systems*.go            the list of systems, and the check of settings against a system
//	system_NAME.go         the code that is specific to one system
//	driver_*.go            workers that run trials: simulated, live or as a conversation
//	deprecated.go          aliases for exported names that were replaced
//
// The package also builds for a browser (GOOS=js), with simulated Raft and Zab only. Files
// that need processes or another project's library have the build constraint !js.
package run
