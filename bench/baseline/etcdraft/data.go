package etcdraft

import (
	pb "go.etcd.io/raft/v3/raftpb"

	"raftzab/protocols"
)

// A dataArena allocates the data of the library's entries. The data has the length of a command and its
// payload, because the library limits messages by this length.
//
// No code reads a payload. So the slices overlap: the payload of an entry holds the commands of later
// entries. An entry then needs little more memory than its command, whatever the size of its payload.
type dataArena struct{ free []byte }

// encode returns the data of the entry for the command c.
func (a *dataArena) encode(c *protocols.Command) []byte {
	n := commandSize + int(c.Size)
	if len(a.free) < n {
		a.free = make([]byte, 2*n+1024)
	}
	data := a.free[:n:n]
	encode(data[:0], c)
	a.free = a.free[commandSize:]
	return data
}

// addPayloads gives a leader's new entries their full length. The library copies the data of each proposal,
// so Propose leaves out the payloads.
func (a *dataArena) addPayloads(es []*pb.Entry) {
	for _, e := range es {
		if payloadSize(e) > 0 {
			var c protocols.Command
			decode(e.Data, &c)
			e.Data = a.encode(&c)
		}
	}
}
