// Package study groups the code that runs many trials, and keeps their results. The code that reads results
// is in internal/analysis.
//
//	runner          a scenario into a folder: the plan of each cell, journal, shards, merge, verify and confirm
//	store           replacing results, and keeping the earlier ones
//	citations       the published sentences that depend on each live cell of the reference results
//	progress, exit  the remaining time; exit codes
//	stamp           the commit and checksum of the running program
//	slurm           the command run --slurm
//	tune, nemesis   the commands tune and swarm FILE
package study
