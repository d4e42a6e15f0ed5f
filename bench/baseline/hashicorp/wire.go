package hashicorp

import (
	"encoding/binary"

	"github.com/hashicorp/raft"

	"raftzab/protocols"
)

// These constants are the message kinds for statistics. The kind of a request is an even number, and the kind
// of its response is one higher. Messages with client commands have separate kinds, because they belong to
// the workload and not to the election.
const (
	RequestVote uint8 = iota
	RequestVoteResponse
	RequestPreVote
	RequestPreVoteResponse
	AppendEntries
	AppendEntriesResponse
	TimeoutNow
	TimeoutNowResponse
	AppendEntriesData
	AppendEntriesDataResponse
	Kinds // number of kinds in a cluster without snapshots
)

// Only a cluster with snapshots has these kinds.
const (
	InstallSnapshot = Kinds + iota
	InstallSnapshotResponse
)

var kindNames = [...]string{"RequestVote", "RequestVoteResponse", "RequestPreVote", "RequestPreVoteResponse", "AppendEntries",
	"AppendEntriesResponse", "TimeoutNow", "TimeoutNowResponse", "AppendEntriesData", "AppendEntriesDataResponse", "InstallSnapshot", "InstallSnapshotResponse"}

// KindName returns the name of a message kind, for statistics.
func KindName(kind uint8) string { return kindNames[kind] }

// ElectionKind reports whether messages of the given kind count as election traffic. It returns false only
// for messages with client commands or snapshots, and for their responses.
func ElectionKind(kind uint8) bool { return kind < AppendEntriesData }

// appendKind returns AppendEntriesData if the request carries client commands, and AppendEntries otherwise.
func appendKind(a *raft.AppendEntriesRequest) uint8 {
	for _, e := range a.Entries {
		if e.Type == raft.LogCommand {
			return AppendEntriesData
		}
	}
	return AppendEntries
}

// The header size and the entry size are the same as in package raft, whose messages have the same fields. So
// differences in encoding do not affect the byte counts.
const (
	headerSize = 80
	entrySize  = 16 + 8 + 4 + 4 + 8 + 1
)

// wireSize returns the number of bytes that a request or response takes on the wire.
func wireSize(message any) int {
	n := headerSize
	if a, ok := message.(*raft.AppendEntriesRequest); ok {
		for _, e := range a.Entries {
			n += entrySize
			if e.Type == raft.LogCommand {
				n += int(decode(e.Data).Size)
			}
		}
	}
	return n
}

// snapshotSize returns the number of bytes that follow a message on its connection.
func snapshotSize(message any) int {
	if a, ok := message.(*raft.InstallSnapshotRequest); ok {
		return int(a.Size)
	}
	return 0
}

// commandSize is the length of an encoded command.
const commandSize = 4 + 4 + 4 + 4 + 8 + 1

func encode(c *protocols.Command) []byte {
	le, b := binary.LittleEndian, make([]byte, 0, commandSize)
	b = le.AppendUint32(b, c.ID.Session)
	b = le.AppendUint32(b, c.ID.Seq)
	b = le.AppendUint32(b, c.Key)
	b = le.AppendUint32(b, c.Size)
	b = le.AppendUint64(b, c.Value)
	return append(b, c.Op)
}

func decode(b []byte) (c protocols.Command) {
	le := binary.LittleEndian
	c.ID = protocols.RequestID{Session: le.Uint32(b), Seq: le.Uint32(b[4:])}
	c.Key, c.Size, c.Value, c.Op = le.Uint32(b[8:]), le.Uint32(b[12:]), le.Uint64(b[16:]), b[24]
	return c
}
