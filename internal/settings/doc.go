// Package settings says what the keys of a scenario mean. It has the one type for the settings of a cell, and the rules that
// follow from them. The drivers and the readers of results both import it, so they cannot disagree about a cell.
//
//	settings.go    the keys, with their defaults, limits and descriptions
//	duration.go    the types of times
//	servers.go     which servers run, and what faults do to the members
//	timeouts.go    how long servers wait for their leader
//	network.go     the links, and the round trip to a quorum
//	clients.go     where clients connect, and how long they wait
//	asymmetry.go   whether it matters which voter leads
//	catch_up.go    what a returning server has missed
//	reuse.go       whether live trials can share a cluster
//	fault_end.go   when a fault ends
//	observe.go     how long a trial must last
//	decode.go      the settings in a manifest
//	keys.go        the same as texts, by their keys
//	words.go       how outputs name a key; words_values.go words its values
package settings
