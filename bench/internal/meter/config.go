package meter

import (
	"slices"

	"raftzab/bench/internal/traffic"
)

// A Config holds the settings that the meters of a trial need.
type Config struct {
	Counters Counters // of a registered system in the simulator

	System
	Servers, Voters int
	Columns         []string // the optional columns that the scenario asks for

	Observe Time // length of the observed window; 0 if the trial ends with its measurements
	Timeout Time // the longest timeout of any server

	AwaitsRecovery bool // whether a trial without Observe continues until its faults are over; see story.go

	HasWriters    bool // whether probes write, or else the clients of a workload
	WriteLatency  Time // of an idle, healthy cluster
	ProbeInterval Time // 0 without probes
	Timeline      Time // length of a window of the timeline; 0 if the trial has none

	FirstElection  bool // whether the trial measures the first election instead of a failover
	HasFaults      bool
	HasClients     bool // other than probes
	ChangesMembers bool
	SlowsDisks     bool   // whether a fault of the scenario makes fsync slow
	Snapshots      bool   // whether the servers take snapshots
	LacksQuorum    bool   // whether too few voters run at the start
	FirstTerm      uint64 // the highest term on any disk at the start

	Load *LoadConfig // nil without a workload
}

// A System says how a system elects its leader, and what its driver reports.
type System struct {
	// Protocol determines how rounds are counted and which server is the most up to date. Rounds are counted only for
	// "raft" and "zab".
	Protocol string

	IsElectionMessage func(kind uint8) bool // nil if the driver cannot report messages and internal waits

	MessageTypes traffic.Types // nil unless a column needs them
	Packets      *traffic.Log  // nil unless the trial has a switch, and a column needs its packets
	ElectionPort uint16        // the port that carries only votes, or 0

	MayHidePreVotes    bool // a registered system uses PreVote, and need not have the event PreVoteBegan
	HidesElections     bool // the system is a declared program
	HidesApplied       bool // the servers do not report applied entries
	ShowsTimers        bool // the driver calls Timers.Start
	ShowsAnnouncements bool // the driver calls Set.OnLeaderMessage
	ShowsWriteMessages bool // the driver calls Load.OnWriteMessage
}

func (s *System) showsMessages() bool { return s.IsElectionMessage != nil }

// hasColumn reports whether the scenario asks for any of the columns.
func (c *Config) hasColumn(names ...string) bool {
	return slices.ContainsFunc(c.Columns, func(name string) bool { return slices.Contains(names, name) })
}
