package zab

import (
	"fmt"

	"raftzab/protocols"
)

// A MessageType is one of ZooKeeper's packet types. There are these differences:
//
//   - AckNewLeader, the acknowledgement of NEWLEADER, is separate from Ack, the
//     acknowledgement of a proposal. The first belongs to the election, the second to the
//     load. ZooKeeper sends ACK for both; for NEWLEADER its counter is 0.
//   - SyncRequest is separate from Request, which ZooKeeper uses for both.
//   - Close and Refused replace what TCP does for ZooKeeper: the end of a connection, and
//     a refused connection.
type MessageType uint8

// The message types, in the order in which an ensemble first uses them.
const (
	Notification MessageType = iota // the sender's vote

	FollowerInfo // learner -> leader: acceptedEpoch; opens the learner connection
	ObserverInfo // like FollowerInfo, but from an observer
	LeaderInfo   // leader -> learner: the new epoch
	AckEpoch     // learner -> leader: currentEpoch and last zxid

	Diff         // leader -> learner: keep your log; entries may follow
	Trunc        // leader -> learner: remove your log after Zxid
	Snap         // leader -> learner: start from the snapshot at Zxid
	NewLeader    // leader -> learner: the history is complete
	AckNewLeader // learner -> leader: history and epoch are on disk
	UpToDate     // leader -> learner: a quorum has the history; serve clients

	Request     // learner -> leader: a client's write
	SyncRequest // learner -> leader: a client's sync
	Sync        // leader -> learner: answer to the oldest open SyncRequest; all earlier COMMITs have been sent
	Proposal    // leader -> follower
	Ack         // follower -> leader: the proposal is on disk
	Commit      // leader -> follower
	Inform      // leader -> observer: PROPOSAL and COMMIT in one

	Ping    // in both directions
	Close   // in both directions: the learner connection ends, as with TCP's FIN
	Refused // the receiver of a FollowerInfo is not the leader, as with TCP's RST

	MessageTypes // the number of types
)

var typeNames = [MessageTypes]string{"NOTIFICATION", "FOLLOWERINFO", "OBSERVERINFO", "LEADERINFO", "ACKEPOCH", "DIFF", "TRUNC", "SNAP", "NEWLEADER", "ACK-NEWLEADER",
	"UPTODATE", "REQUEST", "REQUEST-SYNC", "SYNC", "PROPOSAL", "ACK", "COMMIT", "INFORM", "PING", "CLOSE", "REFUSED"}

func (t MessageType) String() string { return typeNames[t] }

// KindName returns the name of a Message's Kind.
func KindName(kind uint8) string { return typeNames[kind] }

// ElectionKind reports whether messages of this kind belong to the election and
// activation of a leader. These are notifications, discovery, the headers of
// synchronization, NEWLEADER, UPTODATE and their acknowledgements. The history itself is
// data.
func ElectionKind(kind uint8) bool { return MessageType(kind) <= UpToDate }

// Traffic reports whether messages of this kind are packets. Close and Refused are not
// counted: they stand for flags in TCP's headers.
func Traffic(kind uint8) bool { return MessageType(kind) < Close }

// NoEpoch is the value −1 in ACKEPOCH. It means that the learner had already accepted this epoch. The learner
// may follow the leader, but the packet does not count as an acknowledgement.
const NoEpoch = ^uint64(0)

// A Message is one packet. The fields have the names that they have in ZooKeeper. Fields
// that a type does not use are zero.
type Message struct {
	Type  MessageType
	State protocols.Role // Notification: the sender's role

	// Learner and Conn identify the connection in all types except Notification. The learner chooses the
	// number Conn.
	Learner NodeID
	Conn    uint32

	// Notification: the vote. Zxid is the last zxid of the proposed leader.
	Leader        NodeID
	ElectionEpoch uint64 // the sender's logicalclock
	PeerEpoch     uint64 // the proposed leader's currentEpoch

	CurrentEpoch uint64 // AckEpoch: the learner's currentEpoch, or NoEpoch

	// Zxid depends on the type:
	//
	//	AckEpoch                             the learner's last entry
	//	Diff                                 the leader's last committed entry
	//	Trunc                                the last entry to keep
	//	Snap                                 the snapshot
	//	Proposal, Ack, Commit, Inform        the entry
	//	Sync                                 the entry that the sync waited for
	//	FollowerInfo, ObserverInfo           (acceptedEpoch, 0)
	//	LeaderInfo, NewLeader, AckNewLeader  (epoch, 0)
	//	Ping from the leader                 the last proposed entry
	Zxid         Zxid
	SnapshotSize uint64  // Snap: bytes of the snapshot, which is sent with the message
	Command      Command // Request, Proposal, Inform
}

// Kind returns the message's type.
func (m Message) Kind() uint8 { return uint8(m.Type) }

// Chunk returns the snapshot of a Snap. It is always the whole snapshot.
func (m Message) Chunk() protocols.Chunk { return m.chunk() }

func (m *Message) chunk() protocols.Chunk {
	if m.SnapshotSize == 0 { // not a SNAP, or a SNAP of the empty state
		return protocols.Chunk{}
	}
	return protocols.Chunk{At: m.Zxid, Length: m.SnapshotSize}
}

// Size returns the number of bytes of the same packet in ZooKeeper. A notification has a
// length and 40 bytes. Other packets are a QuorumPacket (type, zxid, two lengths) and its
// data. The configuration in notifications and NEWLEADER is not counted.
func (m Message) Size() int { return m.size() }

func (m *Message) size() int {
	const header = 4 + 8 + 4 + 4
	switch m.Type {
	case Notification:
		return 4 + 40
	case FollowerInfo, ObserverInfo: // LearnerInfo: sid, protocol version, configuration version
		return header + 8 + 4 + 8
	case LeaderInfo, AckEpoch:
		return header + 4
	case Request, SyncRequest: // session, cxid, opcode
		return header + 8 + 4 + 4 + int(m.Command.Size)
	case Proposal, Inform: // TxnHeader: session, cxid, zxid, time, type
		return header + 8 + 4 + 8 + 8 + 4 + int(m.Command.Size)
	case Close, Refused:
		return 0
	}
	return header
}

// Summary returns the results of Kind, Size and Chunk, and does not copy the message.
func (m *Message) Summary() (kind uint8, size int, chunk protocols.Chunk) {
	return uint8(m.Type), m.size(), m.chunk()
}

func (m Message) String() string {
	switch m.Type {
	case Notification:
		return fmt.Sprintf("%v round %d: %s votes for %d (epoch %d, zxid %v)", m.Type, m.ElectionEpoch, stateNames[m.State], m.Leader, m.PeerEpoch, m.Zxid)
	case AckEpoch:
		if m.CurrentEpoch == NoEpoch {
			return fmt.Sprintf("%v epoch -1 zxid %v", m.Type, m.Zxid)
		}
		return fmt.Sprintf("%v epoch %d zxid %v", m.Type, m.CurrentEpoch, m.Zxid)
	case FollowerInfo, ObserverInfo, LeaderInfo, NewLeader, AckNewLeader:
		return fmt.Sprintf("%v epoch %d", m.Type, m.Zxid.Epoch)
	case Diff, Trunc, Snap, Sync, Ack, Commit:
		return fmt.Sprintf("%v %v", m.Type, m.Zxid)
	case Proposal, Inform:
		return fmt.Sprintf("%v %v of %d.%d", m.Type, m.Zxid, m.Command.ID.Session, m.Command.ID.Seq)
	case Request:
		return fmt.Sprintf("%v %d.%d", m.Type, m.Command.ID.Session, m.Command.ID.Seq)
	}
	return m.Type.String()
}

// stateNames maps each role to the name of ZooKeeper's ServerState.
var stateNames = [...]string{protocols.Follower: "FOLLOWING", protocols.Candidate: "LOOKING", protocols.Leader: "LEADING", protocols.Observer: "OBSERVING"}
