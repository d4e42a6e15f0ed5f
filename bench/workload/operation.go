package workload

import (
	"raftzab/bench"
	"raftzab/protocols"
)

type (
	Time   = protocols.Time
	NodeID = protocols.NodeID
)

// An Operation is a finished read or write, as its client saw it. All times are on the clock of the run.
type Operation struct {
	Client uint32             // number of the client, from 1; each client has two sessions
	Node   NodeID             // server that replied, or the last server asked if none replied
	Role   protocols.Role     // last known role of Node when the operation ended; default Follower
	Op     uint8              // kv.Put or kv.Get
	Mode   protocols.ReadMode // mode of a read
	// Outcome is the result of the operation. The fields Value, Version and At are valid only if the outcome
	// is OK. An operation with the outcome Refused had no effect. A write with the outcome Unknown may still
	// take effect.
	Outcome bench.Outcome
	Key     uint32
	Value   uint64            // value read (0 if the key was never written), or unique value written
	Version uint64            // version of the key that was written or read; it counts the writes
	At      protocols.EntryID // last entry applied at Node when it replied
	Due     Time              // planned start, from which latency counts; equals Start in a closed loop
	Start   Time              // time of the first submission
	End     Time              // time at which the reply arrived or the client gave up
	Hops    int               // length of the chain of messages, with redirects; 0 if not counted
}

// A Recorder receives every finished operation, ordered by Operation.End. The method Record must not retain
// its argument.
type Recorder interface {
	Record(o *Operation)
}
