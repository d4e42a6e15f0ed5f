// Package run measures one cell: a system with one combination of settings. [Run] runs the
// trials of a [Cell] with their faults, clients and checks. [Lookup] maps the name of a
// system in a scenario to its implementation.
//
// The files are named by their job:
//
//	cell.go, settings*.go  what to run: a cell and the settings from its scenario
//	run.go, estimate.go    Run, which shares the trials among workers, and its expected duration
//	trial*.go              one trial on any system, and its result
//	requests.go            the single reads and writes of a scenario
//	systems*.go            the list of systems, and the check of settings against a system
//	system_NAME.go         the code that is specific to one system
//	driver_*.go            workers that run trials: simulated, live or as a conversation
//	fault_*.go             scheduling, injection and repair of faults
//	meter.go               the interface and the list of the meters
//	measure_*.go           one meter each; measure_cause_rule.go says from which fault a failover counts
//	units.go               helpers for times
//	deprecated.go          aliases for exported names that were replaced
//
// The package also builds for a browser (GOOS=js), with simulated Raft and Zab only. Files
// that need processes or another project's library have the build constraint !js.
package run
