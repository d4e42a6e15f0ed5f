// Package tools groups the programs for maintainers.
//
//	agreement     make agreement: drawn scenarios, simulated against live
//	instructions  make bench: the simulator's instructions, against the last release
//	timing        make bench: time and memory of each command, on small and large studies
//	inventory     the live cells of the reference results, and what needs them
//	distdocs      the HTML manual and the licences, for make dist
//	setup         make setup: Java and ZooKeeper, without root
//	roots         make lint: the entry points from which all code must be reachable
//	sourcesum     the checksum of the source text
//	testrun       make test: go test, with a report on the slowest and the skipped tests
package tools
