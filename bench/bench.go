package bench

import (
	"raftzab/bench/fault"
	"raftzab/protocols"
)

// A Request is an operation that a client sends to a node. Requests from one client to
// one node arrive in the order in which they were submitted, or are lost.
type Request struct {
	protocols.Command                    // Op is kv.Get for a read
	Mode              protocols.ReadMode // for a read
	Seen              protocols.EntryID  // highest Reply.At of the session; a node that has applied less rejects the request
}

// An Outcome is the result of a request, as far as the client can know it.
type Outcome uint8

const (
	OK      Outcome = iota
	Refused         // the request has no effect; the client may try another node
	Unknown         // the request may have taken effect, or may still do so
)

// A Reply ends one attempt at a request. ID and Node identify the attempt, because a
// client may send the same request to several nodes.
type Reply struct {
	ID      protocols.RequestID
	Node    protocols.NodeID // the node to which the request was submitted
	Outcome Outcome
	Leader  protocols.NodeID  // if Refused: the leader, if known
	At      protocols.EntryID // the last entry that Node had applied when it answered; the zxid in ZooKeeper's replies
	Value   uint64            // the value that the read returned
	Version uint64            // number of writes to the key, including this write or the one that the read returned; ZooKeeper's Stat.version
	Hops    uint16            // number of consecutive messages from the request to the reply, both included; 0: not counted
}

// A System is a replicated service as its clients, the fault injector and the
// measurements see it. The simulated cluster, the live ensemble, hashicorp/raft and
// ZooKeeper are Systems. Code that uses this interface treats them all alike.
//
// Only the Handler may call Submit, Inject and Status, and only from its own methods.
type System interface {
	// Run runs the service and h until the given time. It is the only method that waits.
	// It calls h from one goroutine, one call at a time. It may be called again with a
	// later time. Run returns an error if, for example, an fsync fails or a process does
	// not start. The effects of injected faults are not errors.
	Run(h Handler, until protocols.Time) error

	// Submit sends a request to a node. There is at most one reply, and none if the node
	// or the link fails first. The client must handle its own timeouts.
	Submit(to protocols.NodeID, r Request)

	// Disconnect closes the session's connection to the node. Messages in flight in both directions are lost.
	// Requests that have arrived may still take effect.
	Disconnect(session uint32, node protocols.NodeID)

	// Inject starts or ends a fault. Its kind must be one that Supports allows.
	Inject(f fault.Fault) error

	// Status returns the node's own view of its state, and whether the node answers.
	Status(id protocols.NodeID) (protocols.Status, bool)

	// Supports and SupportsRead always return the same result for the same argument. They
	// are used to check a scenario when it is loaded.
	Supports(k fault.Kind) bool
	SupportsRead(m protocols.ReadMode) bool

	// Close ends processes and releases files and devices. It may be called after an error.
	Close() error
}

// A Handler is the experiment: workload, fault schedule, measurements and checks. All
// times are on the clock of the run, not on a node's clock.
type Handler interface {
	// Wake is called when Run begins, and then at the time that the last call returned.
	// Zero means that no further call is needed.
	Wake(now protocols.Time) (next protocols.Time)

	// Reply is called when a reply reaches a client.
	Reply(now protocols.Time, r Reply)

	// Listen is called once, when Run begins. It returns the kinds of events that are
	// then passed to Observe. Not every system has events.
	Listen() protocols.EventSet

	// Observe is called for each event of a node that Listen has selected.
	Observe(now protocols.Time, node protocols.NodeID, e protocols.Event)
}

// A Witness receives the internal steps of a system, for checks and message counts. Only
// systems that run this project's own nodes support it. Arguments are valid only during
// the call. All times are on the clock of the run.
type Witness interface {
	// Booted is called when a node starts or restarts, with the content of its disk.
	Booted(now protocols.Time, node protocols.NodeID, r protocols.Recovered)

	// Wrote is called when the replica requests the write w, before w is durable.
	Wrote(now protocols.Time, node protocols.NodeID, w protocols.Write)

	// Persisted is called when all writes up to seq since the node's last start are durable. The replica is
	// informed after this call.
	Persisted(now protocols.Time, node protocols.NodeID, seq uint64)

	// Delivered is called when the state machine loads a snapshot or applies entries.
	Delivered(now protocols.Time, node protocols.NodeID, restore protocols.EntryID, committed []protocols.Entry)

	// Sent is called for each message to another node, with the message's kind and size.
	Sent(now protocols.Time, from, to protocols.NodeID, kind uint8, size int)
}
