package pool

import (
	"time"
)

// A Cell is a number of trials with the same settings.
type Cell struct {
	Trials    int     // of all processes and runs together
	Boots     int     // how often the servers start for these trials
	Todo      []Trial // the trials that have yet to run, in order
	HasResult bool    // whether an attempt has ended, also in an earlier run

	// Quota, if not nil, is the number of trials at which the cell stops within a budget.
	Quota *int

	Class  Class
	Demand Demand // of one cluster
	Group  int    // cells of one group can use the same cluster
	Boot   func(Placement) (Cluster, error)

	// Run sets Wall to the cell's share of the elapsed time.
	Wall time.Duration

	index    int  // in the list of Run
	failures int  // number of its clusters that have failed
	ended    bool // whether it starts no further trial because of them
}

// A Trial identifies a trial of a cell.
type Trial struct {
	Index  int // among the trials that this process runs
	Number int // among all trials
}

// bootOf returns the index of the boot on which a trial runs.
func (c *Cell) bootOf(t Trial) int { return t.Number * c.Boots / c.Trials }

// goesFirst reports whether the cell's trials precede those of the other classes. A quota bounds the time that they can take.
func (c *Cell) goesFirst() bool { return c.Quota != nil && c.Class == Light }

// A Class is a kind of clusters. Only clusters of one class run side by side.
type Class int

const (
	Light     Class = iota
	JVM             // these clusters keep to Phases
	Exclusive       // each cluster runs alone
)

// A Placement describes one boot among the others of a run.
type Placement struct {
	FirstTrial int     // its number chooses the random streams of the boot
	Phases     *Phases // nil if the servers may start at any time

	// CountClusters returns a function that returns the most clusters that have run at once since this call.
	CountClusters func() (most func() int)
}

// A Cluster is one boot of servers. It runs no further trial after an error.
type Cluster interface {
	// Attempt runs a trial once, and stores its result. The first argument is the index of a cell of the cluster's group.
	Attempt(cell int, t Trial) (Outcome, error)
	Stop() error
}

// An Outcome says whether other work on the machine has disturbed an attempt.
type Outcome int

const (
	Unrated Outcome = iota // it has failed or was interrupted, or its times do not matter
	Undisturbed
	Disturbed // its result counts nevertheless
	Repeat    // it was disturbed, and the trial needs a further attempt
)
