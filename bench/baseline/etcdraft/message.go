package etcdraft

import (
	"encoding/binary"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"raftzab/protocols"
)

// A Message wraps a message of the library. Receivers must not modify the wrapped message, because it is
// shared.
type Message struct {
	*pb.Message
	data bool // whether this is a message with client commands, or the response to one
}

// These constants are the message kinds for statistics. Messages with client commands have separate kinds,
// because they belong to the workload and not to the election.
const (
	Vote uint8 = iota
	VoteResp
	App
	AppResp
	Heartbeat
	HeartbeatResp
	forwarded // MsgProp, MsgReadIndex and MsgReadIndexResp
	AppData
	AppDataResp
	PreVote
	PreVoteResp
	TimeoutNow
	Kinds // number of kinds
)

var kindNames = [Kinds]string{"MsgVote", "MsgVoteResp", "MsgApp", "MsgAppResp", "MsgHeartbeat", "MsgHeartbeatResp", "forwarded request",
	"MsgApp with commands", "MsgAppResp to commands", "MsgPreVote", "MsgPreVoteResp", "MsgTimeoutNow"}

// KindName returns the name of a message kind, for statistics.
func KindName(kind uint8) string { return kindNames[kind] }

// ElectionKind reports whether messages of the given kind count as election traffic. It returns false only
// for messages with client commands and for their responses.
func ElectionKind(kind uint8) bool {
	return kind != AppData && kind != AppDataResp && kind != forwarded
}

// Kind returns the kind of m, for statistics.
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
	return forwarded
}

// The header size and the entry size are the same as in package raft, whose messages have the same fields. So
// differences in encoding do not affect the byte counts.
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

// Chunk returns the zero Chunk, because there are no snapshots.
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
		if len(e.GetData()) >= commandSize { // the entry in a MsgReadIndex is shorter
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
	if len(b) < commandSize {
		return
	}
	le := binary.LittleEndian
	c.ID = protocols.RequestID{Session: le.Uint32(b), Seq: le.Uint32(b[4:])}
	c.Key, c.Size, c.Value, c.Op = le.Uint32(b[8:]), le.Uint32(b[12:]), le.Uint64(b[16:]), b[24]
}

// payloadSize returns the Size field of the command in e, or 0 for a no-op.
func payloadSize(e *pb.Entry) uint32 {
	if b := commandOf(e); len(b) > 0 {
		return binary.LittleEndian.Uint32(b[12:])
	}
	return 0
}

// fromLibrary converts entries of the library and appends them to buf. Indexes need no conversion, because
// this package starts the log after an empty snapshot at index 0. Other users of the library usually start
// with a snapshot at term 1, index 1.
func fromLibrary(es []*pb.Entry, buf []protocols.Entry) []protocols.Entry {
	for _, e := range es {
		t := protocols.Entry{ID: protocols.EntryID{Epoch: e.GetTerm(), Index: e.GetIndex()}}
		decode(commandOf(e), &t.Command)
		buf = append(buf, t)
	}
	return buf
}

// toLibrary converts entries to the library's type.
func toLibrary(es []protocols.Entry) []*pb.Entry {
	var arena dataArena
	ts := make([]*pb.Entry, len(es))
	for i := range es {
		ts[i] = &pb.Entry{Term: new(es[i].ID.Epoch), Index: new(es[i].ID.Index)}
		if isChange(es[i]) {
			kind, data, err := pb.MarshalConfChange(confChange(&es[i].Command))
			must(err)
			ts[i].Type, ts[i].Data = &kind, data
		} else if es[i].Command != (protocols.Command{}) {
			ts[i].Data = arena.encode(&es[i].Command)
		}
	}
	return ts
}
