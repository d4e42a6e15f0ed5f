package raft

import (
	"fmt"

	"raftzab/protocols"
)

// A MessageType is one of the paper's RPCs or a response to one (figures 2 and 13).
// PreVote and TimeoutNow are from the dissertation, sections 9.6 and 3.10.
type MessageType uint8

const (
	RequestVote MessageType = iota
	RequestVoteResponse
	AppendEntries
	AppendEntriesResponse
	_ // reserved for the kind AppendEntriesData
	_ // reserved for the kind AppendEntriesDataResponse
	PreVote
	PreVoteResponse
	InstallSnapshot
	InstallSnapshotResponse
	TimeoutNow
	messageTypes
)

// A message's kind is its type, with one exception. An AppendEntries with client commands has a separate
// kind, and so has its response. These messages belong to the load, not to the election, and are counted
// separately.
const (
	AppendEntriesData         = uint8(AppendEntries) + 2 // AppendEntries with client commands
	AppendEntriesDataResponse = uint8(AppendEntriesResponse) + 2
	Kinds                     = uint8(messageTypes) // the number of kinds
)

var kindNames = [Kinds]string{"RequestVote", "RequestVoteResponse", "AppendEntries", "AppendEntriesResponse",
	"AppendEntriesData", "AppendEntriesDataResponse", "PreVote", "PreVoteResponse",
	"InstallSnapshot", "InstallSnapshotResponse", "TimeoutNow"}

// KindName returns the name of a kind, as used in message counts.
func KindName(kind uint8) string { return kindNames[kind] }

// ElectionKind reports whether messages of this kind belong to the election and
// activation of a leader. These are all kinds except client commands and snapshots.
func ElectionKind(kind uint8) bool {
	switch kind {
	case AppendEntriesData, AppendEntriesDataResponse, uint8(InstallSnapshot), uint8(InstallSnapshotResponse):
		return false
	}
	return true
}

func (t MessageType) String() string { return kindNames[t] }

// A Message is one of the paper's RPCs or a response, with the fields of figures 2
// and 13. A pair (term, index) is one EntryID. There is no candidateId and no leaderId:
// the sender of the message has this role.
type Message struct {
	Type         MessageType
	VoteGranted  bool              // RequestVoteResponse, PreVoteResponse
	Success      bool              // AppendEntriesResponse; InstallSnapshotResponse: the follower has the whole state
	Data         bool              // AppendEntries: Entries contain client commands; response: the request's Data
	Transfer     bool              // RequestVote: part of a leadership transfer (dissertation 4.2.3)
	Done         bool              // InstallSnapshot: this is the last chunk
	Term         uint64            // the sender's currentTerm
	Round        uint64            // AppendEntries, InstallSnapshot, PreVote: number of the sender's round; the response returns it
	LastLog      protocols.EntryID // RequestVote, PreVote: lastLogTerm, lastLogIndex
	PrevLog      protocols.EntryID // AppendEntries: prevLogTerm, prevLogIndex; a rejection returns them
	LeaderCommit uint64            // AppendEntries
	Entries      []protocols.Entry // AppendEntries; none in a heartbeat
	MatchIndex   uint64            // if Success: the logs agree up to here, and the sender has these entries on disk
	Conflict     protocols.EntryID // if not Success: the last position at which the logs may agree

	// Snapshot in InstallSnapshot: lastIncludedTerm and lastIncludedIndex (At), offset,
	// and the length of data[]. In the response: At, and the offset that the follower
	// needs next.
	Snapshot protocols.Chunk
}

// entrySize is the size of an entry without its payload, in bytes. The summands are position, request ID,
// key, size, value and operation.
const entrySize = 16 + 8 + 4 + 4 + 8 + 1

// sizes holds the size of each message type in bytes, without entries and chunks. Type and flags take four
// bytes, and a length takes another four. All other fields count at their full width.
var sizes = [messageTypes]int{
	RequestVote:             4 + 4 + 8 + 16,
	RequestVoteResponse:     4 + 4 + 8,
	AppendEntries:           4 + 4 + 8 + 8 + 16 + 8,
	AppendEntriesResponse:   4 + 4 + 8 + 8 + 16 + 8 + 16,
	PreVote:                 4 + 4 + 8 + 8 + 16,
	PreVoteResponse:         4 + 4 + 8 + 8,
	InstallSnapshot:         4 + 4 + 8 + 8 + 32,
	InstallSnapshotResponse: 4 + 4 + 8 + 8 + 8 + 24,
	TimeoutNow:              4 + 4 + 8,
}

// Kind returns the message's kind. It is the type, or a separate kind if Data is set.
func (m Message) Kind() uint8 {
	kind, _, _ := m.Summary()
	return kind
}

// Size returns the number of bytes on the wire, without the chunk.
func (m Message) Size() int {
	_, size, _ := m.Summary()
	return size
}

// Chunk returns the part of a snapshot that is sent with an InstallSnapshot.
func (m Message) Chunk() protocols.Chunk {
	_, _, chunk := m.Summary()
	return chunk
}

// Summary returns the results of Kind, Size and Chunk, and does not copy the message.
func (m *Message) Summary() (kind uint8, size int, chunk protocols.Chunk) {
	kind = uint8(m.Type)
	if m.Data {
		kind += 2
	}
	size = sizes[m.Type]
	for i := range m.Entries {
		size += entrySize + int(m.Entries[i].Command.Size)
	}
	if m.Type == InstallSnapshot {
		chunk = m.Snapshot
	}
	return kind, size, chunk
}

// String returns the fields that this type of message has.
func (m Message) String() string {
	s := fmt.Sprintf("%v term=%d", m.Type, m.Term)
	switch m.Type {
	case RequestVote, PreVote:
		s += fmt.Sprintf(" lastLog=%v", m.LastLog)
		if m.Transfer {
			s += " transfer=true"
		}
	case RequestVoteResponse, PreVoteResponse:
		s += fmt.Sprintf(" voteGranted=%t", m.VoteGranted)
	case AppendEntries:
		s += fmt.Sprintf(" prevLog=%v", m.PrevLog)
		if n := len(m.Entries); n > 0 {
			s += fmt.Sprintf(" entries=%v", m.Entries[0].ID)
			if n > 1 {
				s += fmt.Sprintf("..%v", m.Entries[n-1].ID)
			}
		}
		s += fmt.Sprintf(" leaderCommit=%d", m.LeaderCommit)
	case InstallSnapshot:
		s += fmt.Sprintf(" lastIncluded=%v offset=%d length=%d done=%t", m.Snapshot.At, m.Snapshot.Offset, m.Snapshot.Length, m.Done)
	case AppendEntriesResponse, InstallSnapshotResponse:
		s += fmt.Sprintf(" success=%t", m.Success)
		switch {
		case m.Success:
			s += fmt.Sprintf(" matchIndex=%d", m.MatchIndex)
		case m.Type == AppendEntriesResponse:
			s += fmt.Sprintf(" conflict=%v", m.Conflict)
		default:
			s += fmt.Sprintf(" lastIncluded=%v offset=%d", m.Snapshot.At, m.Snapshot.Offset)
		}
	}
	return s
}

// hasCommands reports whether es contains a client's command.
func hasCommands(es []protocols.Entry) bool {
	for i := range es {
		if es[i].Command.Op != 0 {
			return true
		}
	}
	return false
}
