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
	Role   protocols.Role     // last known role of Node at the end; Follower if unknown
	Op     uint8              // kv.Put or kv.Get
	Mode   protocols.ReadMode // mode of a read
	// Value, Version and At are valid if Outcome is OK. A Refused operation had no effect. An
	// Unknown write may still take effect.
	Outcome bench.Outcome
	Key     uint32
	Value   uint64            // value read (0 if never written) or written (unique in a run)
	Version uint64            // number of writes of the key up to the one written or read
	At      protocols.EntryID // last entry applied at Node when it replied
	Due     Time              // planned start, from which latency counts; Start in a closed loop
	Start   Time              // time of the first submission
	End     Time              // time at which the reply arrived or the client gave up
	Hops    int               // consecutive messages, over all servers asked; 0 if not counted
}

// A Recorder receives every finished operation, in the order of End. Record must not retain its argument.
type Recorder interface {
	Record(o *Operation)
}
