package etcdraft

import (
	"encoding/binary"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"raftzab/protocols"
)

// A Message wraps a message of the library. Receivers share it and must not modify it.
type Message struct {
	*pb.Message
	data bool // the message carries client commands, or answers such a message
}

// Messages are counted by these kinds. Messages with client commands have separate kinds, because they belong
// to the workload and not to the election.
const (
	Vote uint8 = iota
	VoteResp
	App
	AppResp
	Heartbeat
	HeartbeatResp
	otherKind // any other type; never sent
	AppData
	AppDataResp
	PreVote
	PreVoteResp
	TimeoutNow
	Kinds // number of kinds
)

var kindNames = [Kinds]string{"MsgVote", "MsgVoteResp", "MsgApp", "MsgAppResp", "MsgHeartbeat", "MsgHeartbeatResp", "other",
	"MsgApp with commands", "MsgAppResp to commands", "MsgPreVote", "MsgPreVoteResp", "MsgTimeoutNow"}

// KindName returns the name under which messages of a kind are counted.
func KindName(kind uint8) string { return kindNames[kind] }

// ElectionKind reports whether messages of a kind help to elect and activate a leader. Only the kinds for
// client commands do not.
func ElectionKind(kind uint8) bool { return kind != AppData && kind != AppDataResp }

// Kind returns the kind under which m is counted.
func (m Message) Kind() uint8 {
	switch m.GetType() {
	case pb.MsgVote:
		return Vote
	case pb.MsgVoteResp:
		return VoteResp
	case pb.MsgApp:
		if m.data {
			return AppData
		}
		return App
	case pb.MsgAppResp:
		if m.data {
			return AppDataResp
		}
		return AppResp
	case pb.MsgHeartbeat:
		return Heartbeat
	case pb.MsgHeartbeatResp:
		return HeartbeatResp
	case pb.MsgPreVote:
		return PreVote
	case pb.MsgPreVoteResp:
		return PreVoteResp
	case pb.MsgTimeoutNow:
		return TimeoutNow
	}
	return otherKind
}

// These sizes are the same as in package raft, whose messages have the same fields. Byte counts therefore
// compare what is sent, not how it is encoded.
const (
	headerSize = 80
	entrySize  = 16 + 8 + 4 + 4 + 8 + 1
)

// Size returns the number of bytes that m takes on the wire.
func (m Message) Size() int {
	n := headerSize + entrySize*len(m.GetEntries())
	if m.data {
		for _, e := range m.GetEntries() {
			n += int(payloadSize(e))
		}
	}
	return n
}

// Chunk returns the zero Chunk, because the log is never compacted.
func (m Message) Chunk() protocols.Chunk { return protocols.Chunk{} }

// String returns the library's description of the message.
func (m Message) String() string {
	return raft.DescribeMessage(m.Message, func(data []byte) string {
		e := protocols.Entry{}
		decode(data, &e.Command)
		return protocols.EntryID{Epoch: uint64(e.Command.ID.Session), Index: uint64(e.Command.ID.Seq)}.String()
	})
}

// hasCommands reports whether es contains a client command.
func hasCommands(es []*pb.Entry) bool {
	for _, e := range es {
		if len(e.GetData()) > 0 {
			return true
		}
	}
	return false
}

// commandSize is the length of an encoded command. The library's no-op entry has no data.
const commandSize = 4 + 4 + 4 + 4 + 8 + 1

func encode(b []byte, c *protocols.Command) []byte {
	le := binary.LittleEndian
	b = le.AppendUint32(b, c.ID.Session)
	b = le.AppendUint32(b, c.ID.Seq)
	b = le.AppendUint32(b, c.Key)
	b = le.AppendUint32(b, c.Size)
	b = le.AppendUint64(b, c.Value)
	return append(b, c.Op)
}

func decode(b []byte, c *protocols.Command) {
	if len(b) == 0 {
		return
	}
	le := binary.LittleEndian
	c.ID = protocols.RequestID{Session: le.Uint32(b), Seq: le.Uint32(b[4:])}
	c.Key, c.Size, c.Value, c.Op = le.Uint32(b[8:]), le.Uint32(b[12:]), le.Uint64(b[16:]), b[24]
}

// payloadSize returns the Size field of the command in e, or 0 for a no-op.
func payloadSize(e *pb.Entry) uint32 {
	if b := e.GetData(); len(b) > 0 {
		return binary.LittleEndian.Uint32(b[12:])
	}
	return 0
}

// fromLibrary converts entries of the library and appends them to buf. Indexes need no conversion, because
// the log starts after an empty snapshot at index 0. The usual snapshot at (1, 1) is not used.
func fromLibrary(es []*pb.Entry, buf []protocols.Entry) []protocols.Entry {
	for _, e := range es {
		t := protocols.Entry{ID: protocols.EntryID{Epoch: e.GetTerm(), Index: e.GetIndex()}}
		decode(e.GetData(), &t.Command)
		buf = append(buf, t)
	}
	return buf
}

// toLibrary converts entries to the library's type.
func toLibrary(es []protocols.Entry) []*pb.Entry {
	ts := make([]*pb.Entry, len(es))
	for i := range es {
		ts[i] = &pb.Entry{Term: new(es[i].ID.Epoch), Index: new(es[i].ID.Index)}
		if es[i].Command != (protocols.Command{}) {
			ts[i].Data = encode(make([]byte, 0, commandSize), &es[i].Command)
		}
	}
	return ts
}
