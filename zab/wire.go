package zab

import (
	"encoding/binary"
	"errors"
	"fmt"

	"raftzab/protocols"
)

// An encoded message starts with its type. Next comes a bit set that says which fields are not zero. Only
// these fields follow, in a fixed order. So all message types use the same encoding.
//
// A PROPOSAL is a few bytes longer than in ZooKeeper, because it contains a connection number. In ZooKeeper,
// the socket identifies the connection.

// Bits for the fields. A bit is set if the field is present.
const (
	hasState = 1 << iota
	hasLearner
	hasConn
	hasLeader
	hasElectionEpoch
	hasPeerEpoch
	hasCurrentEpoch
	hasZxid
	hasSnapshotSize
	hasCommand
	hasMembers
	hasVersion
	isAnswer
	isInvitation
	fieldsEnd
)

var (
	errType  = errors.New("zab: a message of an unknown type")
	errField = errors.New("zab: a message with unknown fields, or with one that is zero or out of range")
)

// AppendBinary appends the message to b. The error is always nil.
func (m Message) AppendBinary(b []byte) ([]byte, error) {
	fields := uint16(0)
	set := func(field uint16, present bool) {
		if present {
			fields |= field
		}
	}
	set(hasState, m.State != 0)
	set(hasLearner, m.Learner != 0)
	set(hasConn, m.Conn != 0)
	set(hasLeader, m.Leader != 0)
	set(hasElectionEpoch, m.ElectionEpoch != 0)
	set(hasPeerEpoch, m.PeerEpoch != 0)
	set(hasCurrentEpoch, m.CurrentEpoch != 0)
	set(hasZxid, m.Zxid != Zxid{})
	set(hasSnapshotSize, m.SnapshotSize != 0)
	set(hasCommand, m.Command != Command{})
	set(hasMembers, m.Members != 0)
	set(hasVersion, m.Version != 0)
	set(isAnswer, m.IsAnswer)
	set(isInvitation, m.IsInvitation)

	b = append(b, uint8(m.Type))
	b = binary.BigEndian.AppendUint16(b, fields)
	if fields&hasState != 0 {
		b = append(b, uint8(m.State))
	}
	if fields&hasLearner != 0 {
		b = binary.BigEndian.AppendUint16(b, uint16(m.Learner))
	}
	if fields&hasConn != 0 {
		b = binary.BigEndian.AppendUint32(b, m.Conn)
	}
	if fields&hasLeader != 0 {
		b = binary.BigEndian.AppendUint16(b, uint16(m.Leader))
	}
	if fields&hasElectionEpoch != 0 {
		b = binary.BigEndian.AppendUint64(b, m.ElectionEpoch)
	}
	if fields&hasPeerEpoch != 0 {
		b = binary.BigEndian.AppendUint64(b, m.PeerEpoch)
	}
	if fields&hasCurrentEpoch != 0 {
		b = binary.BigEndian.AppendUint64(b, m.CurrentEpoch)
	}
	if fields&hasZxid != 0 {
		b = protocols.AppendEntryID(b, m.Zxid)
	}
	if fields&hasSnapshotSize != 0 {
		b = binary.BigEndian.AppendUint64(b, m.SnapshotSize)
	}
	if fields&hasCommand != 0 {
		b = protocols.AppendCommand(b, &m.Command)
	}
	if fields&hasMembers != 0 {
		b = binary.BigEndian.AppendUint64(b, uint64(m.Members))
	}
	if fields&hasVersion != 0 {
		b = binary.BigEndian.AppendUint64(b, m.Version)
	}
	return b, nil
}

// ParseMessage reads a message that AppendBinary has written. It returns an error for all
// other input. The message shares no memory with b.
func ParseMessage(b []byte) (Message, error) {
	s := protocols.Scan(b)
	m := Message{Type: MessageType(s.Uint8())}
	fields := s.Uint16()
	switch {
	case s.Err() != nil:
		return Message{}, fmt.Errorf("zab: a message %w", s.Err())
	case m.Type >= MessageTypes:
		return Message{}, errType
	case fields >= fieldsEnd:
		return Message{}, errField
	}
	invalid := false // zero fields must be omitted, so that the encoding is unique
	if fields&hasState != 0 {
		m.State = protocols.Role(s.Uint8())
		invalid = invalid || m.State == 0 || int(m.State) >= len(stateNames)
	}
	if fields&hasLearner != 0 {
		m.Learner = NodeID(s.Uint16())
		invalid = invalid || m.Learner == 0
	}
	if fields&hasConn != 0 {
		m.Conn = s.Uint32()
		invalid = invalid || m.Conn == 0
	}
	if fields&hasLeader != 0 {
		m.Leader = NodeID(s.Uint16())
		invalid = invalid || m.Leader == 0
	}
	if fields&hasElectionEpoch != 0 {
		m.ElectionEpoch = s.Uint64()
		invalid = invalid || m.ElectionEpoch == 0
	}
	if fields&hasPeerEpoch != 0 {
		m.PeerEpoch = s.Uint64()
		invalid = invalid || m.PeerEpoch == 0
	}
	if fields&hasCurrentEpoch != 0 {
		m.CurrentEpoch = s.Uint64()
		invalid = invalid || m.CurrentEpoch == 0
	}
	if fields&hasZxid != 0 {
		m.Zxid = s.EntryID()
		invalid = invalid || m.Zxid == Zxid{}
	}
	if fields&hasSnapshotSize != 0 {
		m.SnapshotSize = s.Uint64()
		invalid = invalid || m.SnapshotSize == 0
	}
	if fields&hasCommand != 0 {
		m.Command = s.Command()
		invalid = invalid || m.Command == Command{}
	}
	if fields&hasMembers != 0 {
		m.Members = protocols.Configuration(s.Uint64())
		invalid = invalid || m.Members == 0
	}
	if fields&hasVersion != 0 {
		m.Version = s.Uint64()
		invalid = invalid || m.Version == 0
	}
	m.IsAnswer = fields&isAnswer != 0
	m.IsInvitation = fields&isInvitation != 0
	switch err := s.Done(); {
	case err != nil:
		return Message{}, fmt.Errorf("zab: %v %w", m.Type, err)
	case invalid:
		return Message{}, errField
	}
	return m, nil
}
