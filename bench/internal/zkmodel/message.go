package zkmodel

import (
	"raftzab/protocols"
	"raftzab/zab"
)

// A Message is a packet of Zab, or a segment of the handshake that opens a learner connection.
type Message struct{ zab.Message }

// The types of the handshake follow the types of Zab. A closed port answers SYN with zab.Refused.
const (
	syn = zab.MessageTypes + iota
	synAck
)

// KindName returns the name of a Message's Kind.
func KindName(kind uint8) string {
	switch zab.MessageType(kind) {
	case syn:
		return "SYN"
	case synAck:
		return "SYN-ACK"
	}
	return zab.KindName(kind)
}

func (m Message) String() string {
	if m.Type >= syn {
		return KindName(m.Kind())
	}
	return m.Message.String()
}

// The two connections between a pair of servers.
const (
	learnerConnection = iota
	electionConnection
	connections
)

// Route returns the connection of a message, for the simulator. It never asks for a handshake, because the
// model sends SYN itself: a refusal depends on the time at which SYN arrives.
func Route(m *Message) (connection int, opens bool) { return connectionOf(m.Type), false }

// Socket identifies the learner connection of a message, for the simulator, and reports whether the message closes it.
func Socket(m *Message) (number uint64, closes bool) {
	return uint64(m.Learner)<<32 | uint64(m.Conn), m.Type == zab.Close
}

// connectionOf returns the connection that carries a type of message.
func connectionOf(t zab.MessageType) int {
	if t == zab.Notification {
		return electionConnection
	}
	return learnerConnection
}

type (
	// Output is the output of a Replica.
	Output = protocols.Output[Message]

	Time   = protocols.Time
	NodeID = protocols.NodeID
)
