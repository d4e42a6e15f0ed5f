package protocols

import (
	"fmt"
	"math/bits"
)

// A Configuration holds Members in one number, which fits into a command or a register. Bit i is set if server i is a
// voter, and bit 32+i if it is an observer. So only the servers 1 to MaxChangingServers can take part in a change.
type Configuration uint64

const MaxChangingServers = 31

// Configuration returns m as one number.
func (m *Members) Configuration() (c Configuration) {
	for _, id := range m.Voters {
		c = c.WithVoter(id)
	}
	for _, id := range m.Observers {
		c = c.WithObserver(id)
	}
	return c
}

// Members returns the servers in ascending order.
func (c Configuration) Members() (m Members) {
	for id := NodeID(1); id <= MaxChangingServers; id++ {
		if c.IsVoter(id) {
			m.Voters = append(m.Voters, id)
		} else if c.IsObserver(id) {
			m.Observers = append(m.Observers, id)
		}
	}
	return m
}

func (c Configuration) IsVoter(id NodeID) bool    { return uint32(c)>>id&1 != 0 }
func (c Configuration) IsObserver(id NodeID) bool { return c>>32>>id&1 != 0 }
func (c Configuration) IsMember(id NodeID) bool   { return c.IsVoter(id) || c.IsObserver(id) }

func (c Configuration) Without(id NodeID) Configuration      { return c &^ ((1<<32 | 1) << id) }
func (c Configuration) WithVoter(id NodeID) Configuration    { return c.Without(id) | 1<<id }
func (c Configuration) WithObserver(id NodeID) Configuration { return c.Without(id) | 1<<32<<id }

// Voters returns the number of voters.
func (c Configuration) Voters() int { return bits.OnesCount32(uint32(c)) }

// ChangedVoters returns the number of servers that vote in only one of two configurations.
func (c Configuration) ChangedVoters(to Configuration) int { return (c ^ to).Voters() }

// FirstDifference returns a server that has another role in the configuration to, or None.
func (c Configuration) FirstDifference(to Configuration) NodeID {
	return NodeID(bits.TrailingZeros64(uint64(c^to)) % 32)
}

// IsValid reports whether c has a voter, and no server with two roles.
func (c Configuration) IsValid() bool { return c.Voters() > 0 && !c.IsMember(None) && (c&(c>>32)) == 0 }

// HasMajority is like [Members.HasMajority].
func (c Configuration) HasMajority(holds func(NodeID) bool) bool {
	count := 0
	for rest := uint32(c); rest != 0; rest &= rest - 1 {
		if holds(NodeID(bits.TrailingZeros32(rest))) {
			count++
		}
	}
	return count > c.Voters()/2
}

func (c Configuration) String() string {
	m := c.Members()
	if m.Observers == nil {
		return fmt.Sprint("voters ", m.Voters)
	}
	return fmt.Sprint("voters ", m.Voters, ", observers ", m.Observers)
}

// OpReconfigure is the Op of a command that changes the members. State machines ignore such a command.
//
// Only Reconfigure changes the members. A program that never calls it may propose commands with this Op, and they are
// committed unchanged. If such a command looks like a change, the log holds it in another form.
const OpReconfigure uint8 = 3

// A Change asks for other members.
type Change struct {
	ID        RequestID
	To        Configuration
	WhenReady bool // the change waits until its new voters have caught up
}

// Command returns the change as a request and as an entry of the log.
func (c Change) Command() Command {
	command := Command{ID: c.ID, Op: OpReconfigure, Value: uint64(c.To)}
	if c.WhenReady {
		command.Key = 1
	}
	return command
}

// Change is the inverse of [Change.Command]. It reports false for other commands.
func (c *Command) Change() (Change, bool) {
	return Change{c.ID, Configuration(c.Value), c.Key == 1}, c.Op == OpReconfigure
}

// A Reconfigurer is a Replica whose members can change.
type Reconfigurer[M Message] interface {
	// Reconfigure proposes a change. The result of an accepted change appears like that of any other proposal.
	Reconfigure(now Time, c Change, out *Output[M]) Admission

	// Members returns the last configuration that the replica knows to be committed, and the last one in its log.
	Members() (committed, latest Configuration)
}

// An Admission says whether a leader has accepted a change, or why not.
type Admission uint8

const (
	Accepted      Admission = iota
	NotLeader               // ask the leader, or wait for it to become active
	ChangePending           // ask again when the previous change is complete
	CatchingUp              // ask again; see Change.WhenReady
	NoQuorum                // too few of the new voters follow the leader
	InvalidChange           // the protocol cannot make this change
)

var admissionNames = [...]string{"accepted", "no active leader here", "another change is pending", "the new voter has not caught up",
	"no quorum of the new voters", "invalid change"}

func (a Admission) String() string { return admissionNames[a] }

// IsFinal reports whether a client should give the change up.
func (a Admission) IsFinal() bool { return a >= NoQuorum }
