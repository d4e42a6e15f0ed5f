// Package swarm searches for runs that violate an invariant. One seed determines one run. A run has an
// ensemble with random sizes, delays and timeouts. Clients write while faults of all kinds follow each other
// quickly. Package check checks every invariant during the run, and demands progress while a majority is
// connected. Then all faults are repaired, and the whole ensemble must make progress.
//
// A run can be written to a file as a Story. Shrink reduces a Story to the parts that cause its violation. The
// manual calls the result a counterexample. A Story has nothing to do with the stories of the lab.
package swarm

import (
	"fmt"

	"raftzab/bench/check"
	"raftzab/internal/catalog/registry"
	"raftzab/internal/fault"
	"raftzab/internal/trace"
	"raftzab/protocols"
)

type (
	Time   = protocols.Time
	NodeID = protocols.NodeID
)

const (
	ms     = Time(1_000_000)
	second = 1000 * ms

	// progressTimeout is the time after healing within which every node must complete a probe write. The
	// function drawRun allows three times as long if a lagging server may receive only one entry per round
	// trip.
	progressTimeout = 10 * second

	never = Time(1<<63 - 1)
)

// A Report holds the statistics and the outcome of one run.
type Report struct {
	System           string
	Seed             uint64
	Options          Options
	Voters, Learners int
	Settings         Settings // set by Run and Record, but not by Story.Play

	Faults        [fault.Kinds]int
	Partial       int // partitions with overlapping groups
	Failing       int // disk faults in which an fsync fails
	Resets        int // faults that close connections; the field Faults does not count them
	LeaderChanges int
	Transfers     int // completed leadership transfers
	Commits       int
	Truncations   int
	Restores      int                     // snapshots installed
	Reads         [numReadModes]int       // reads served, by mode
	Syncs         [protocols.Snap + 1]int // Zab: learner synchronisations, by DIFF, TRUNC or SNAP
	Overflows     int                     // Zab: number of epochs whose entry counter reached its limit
	TurnedAway    int                     // Zab: servers that the leader rejects because they accepted a higher epoch
	Changes       ChangeCounts            `json:",omitzero"`
	Verdict       check.Verdict           // linearizability of the history; set only if no other check failed

	Events    uint64
	Checksum  uint64
	Violation string // description of the violation; empty if there is none
	At        Time   // time of the violation

	failedCheck string // an invariant or Progress
}

func (r *Report) setViolation(v *check.Violation) {
	r.Violation, r.At = v.Error(), v.At
	r.failedCheck = v.Invariant
}

const numReadModes = protocols.ReadSync + 1

// Replay returns the command line that replays the run.
func (r *Report) Replay() string {
	return fmt.Sprintf("%s replay --swarm %d --system %s%s", registry.Command(), r.Seed, r.System, r.Options.flags())
}

// Systems lists the system names that Run accepts. It includes the systems that the program has registered.
var Systems = []string{"raft", "zab"}

// Options change the runs that the seeds determine.
type Options struct {
	// Early switches on raft.Config.DisconnectTimeout and zab.Config.FinalizeEarly, and adds resets of
	// connections to the faults.
	Early bool

	// Membership adds spare servers, and random changes of the members. It works only for "raft" and "zab".
	Membership bool `json:",omitzero"`

	// Connected switches on zab.Config.ConnectedCandidates, and ends the faults with a long partial partition. It affects only "zab".
	Connected bool `json:",omitzero"`
}

// flags returns the options as flags of a command, each with a space before it.
func (o Options) flags() (flags string) {
	if o.Early {
		flags += " --early"
	}
	if o.Membership {
		flags += " --membership"
	}
	if o.Connected {
		flags += " --connected"
	}
	return flags
}

// Run simulates the run that a seed determines. If emit is not nil, Run calls it for every event.
func (o Options) Run(system string, seed uint64, emit func(*trace.Event)) *Report {
	_, r := o.play(system, seed, false, emit)
	return r
}

// Record simulates the run that a seed determines. It returns the run as a story, together with the report.
func (o Options) Record(system string, seed uint64) (*Story, *Report) {
	return o.play(system, seed, true, nil)
}

// draw is drawRun with the options applied.
func (o Options) draw(system string, seed uint64) (*Story, *randomDriver) {
	s, d := drawRun(system, seed)
	s.Options = o
	if o.Membership {
		d.addMembership(s)
	}
	if o.Early {
		d.addEarlyElections(s)
	}
	if o.Connected && system == "zab" {
		d.addConnected(s)
	}
	return s, d
}

// play draws a run and simulates it. The story has the faults and requests only if records is true.
func (o Options) play(system string, seed uint64, records bool, emit func(*trace.Event)) (*Story, *Report) {
	s, d := o.draw(system, seed)
	var record *Story
	if records {
		record = s
	}
	r := playStory(s, d, record, emit)
	r.Settings = settingsOf(s, d)
	return s, r
}

// Play simulates the run that s describes. A recorded story reproduces the events of the original run. If
// emit is not nil, Play calls it for every event.
func (s *Story) Play(emit func(*trace.Event)) *Report {
	return playStory(s, &replayDriver{story: s}, nil, emit)
}
