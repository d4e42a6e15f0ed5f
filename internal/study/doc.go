// Package study groups the code that runs many trials, and keeps their results. Its packages may import all of internal
// except tools.
//
//	runner          a scenario into a folder: the plan of each cell, journal, shards, merge, verify and confirm
//	store           replacing results, and keeping the earlier ones
//	analysis        from rows to samples, for verdicts, figures and the terminal
//	estimate        from computed or stored statistics to the one type that all outputs print
//	confidence      the methods of the 95 % intervals
//	warning         the list of reasons to doubt a number, with the errors of earlier versions
//	answer          the one number that answers a built-in scenario
//	conclusion      the summary of a first run, for the terminal and the report
//	published       the main numbers and the verdicts of the reference results
//	evidence        what needs each live cell of the reference results
//	progress, exit  the remaining time; exit codes
//	stamp           the commit and checksum of the running program
//	slurm           the command run --slurm
//	tune, nemesis   the commands tune and swarm FILE
package study
