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

// Messages are counted by kind. The kind usually equals the type. But an AppendEntries with client commands
// has its own kind, and so has its response. This keeps client traffic out of the message counts of an
// election.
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

// ElectionKind reports whether messages of this kind serve to elect and establish a leader. It returns false
// only for client commands, snapshots and their responses.
func ElectionKind(kind uint8) bool {
	switch kind {
	case AppendEntriesData, AppendEntriesDataResponse, uint8(InstallSnapshot), uint8(InstallSnapshotResponse):
		return false
	}
	return true
}

func (t MessageType) String() string { return kindNames[t] }

// A Message is one of the paper's RPCs or a response, with the fields of figures 2 and 13. One EntryID holds
// a pair (term, index). The fields candidateId and leaderId are left out, because the receiver knows the
// sender.
type Message struct {
	Type        MessageType
	VoteGranted bool // in RequestVoteResponse and PreVoteResponse: the vote is granted

	// Success is set in an AppendEntriesResponse if the follower has accepted the entries. It is set in an
	// InstallSnapshotResponse if the follower has everything in the snapshot.
	Success bool

	// Data is set in an AppendEntries that contains client commands, and in its response.
	Data bool

	// Transfer is set in a RequestVote that is part of a leadership transfer (dissertation 4.2.3).
	Transfer bool

	Done bool   // in InstallSnapshot: this is the last chunk
	Term uint64 // the sender's currentTerm

	// Round is the number of the sender's latest round of heartbeats or PreVotes. AppendEntries,
	// InstallSnapshot and PreVote carry the number, and their responses repeat it.
	Round uint64

	LastLog      protocols.EntryID // in RequestVote and PreVote: lastLogTerm and lastLogIndex
	PrevLog      protocols.EntryID // in AppendEntries and its rejection: prevLogTerm and prevLogIndex
	LeaderCommit uint64            // in AppendEntries: the leader's commitIndex
	Entries      []protocols.Entry // in AppendEntries: the entries to store; empty in a heartbeat

	// MatchIndex is set in a successful response. Up to this index, the follower's log is durable and agrees
	// with the leader's log.
	MatchIndex uint64

	Conflict protocols.EntryID // in a rejection: the last position at which the logs may agree

	// Snapshot describes the chunk of an InstallSnapshot. Snapshot.At is the paper's lastIncludedTerm and
	// lastIncludedIndex. In the response, Snapshot.Offset is the offset that the follower needs next.
	Snapshot protocols.Chunk

	Members protocols.Configuration // in InstallSnapshot: lastConfig; 0 if the members have never changed
}

// entrySize is the size of an entry without its payload, in bytes. The summands are position, request ID,
// key, size, value and operation.
const entrySize = 16 + 8 + 4 + 4 + 8 + 1

// fixedSizes holds the size of each message type in bytes, without entries and chunks. Type and flags take
// four bytes, and a length takes another four. All other fields count at their full width.
var fixedSizes = [messageTypes]int{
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

// Kind returns the kind under which the message is counted. The kind equals the type, unless Data is set.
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
	size = fixedSizes[m.Type]
	for i := range m.Entries {
		size += entrySize + int(m.Entries[i].Command.Size)
	}
	if m.Type == InstallSnapshot {
		chunk = m.Snapshot
	}
	return kind, size, chunk
}

// String formats the message. It shows only the fields that the message's type uses.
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
		if m.Members != 0 {
			s += fmt.Sprintf(" lastConfig=(%v)", m.Members)
		}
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
