package zab

import (
	"fmt"

	"raftzab/protocols"
)

// A MessageType is one of ZooKeeper's packet types, with these differences:
//
//   - AckNewLeader acknowledges NEWLEADER, and Ack acknowledges a proposal. ZooKeeper sends ACK for both,
//     with the counter 0 for NEWLEADER. Two types keep election traffic and client traffic apart in the
//     counts.
//   - SyncRequest is separate from Request. ZooKeeper uses REQUEST for both.
//   - Close ends a connection, and Refused refuses a connection. ZooKeeper leaves both to TCP.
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
	Sync        // leader -> learner: answers the oldest open SyncRequest, after the COMMITs that it waited for
	Proposal    // leader -> follower
	Ack         // follower -> leader: the proposal is on disk
	Commit      // leader -> follower
	Inform      // leader -> observer: PROPOSAL and COMMIT in one

	Ping    // in both directions
	Close   // in both directions: the learner connection ends, as with TCP's FIN
	Refused // the server does not lead and refuses the connection, as with TCP's RST

	MessageTypes // the number of types
)

var typeNames = [MessageTypes]string{"NOTIFICATION", "FOLLOWERINFO", "OBSERVERINFO", "LEADERINFO", "ACKEPOCH", "DIFF", "TRUNC", "SNAP", "NEWLEADER", "ACK-NEWLEADER",
	"UPTODATE", "REQUEST", "REQUEST-SYNC", "SYNC", "PROPOSAL", "ACK", "COMMIT", "INFORM", "PING", "CLOSE", "REFUSED"}

func (t MessageType) String() string { return typeNames[t] }

// KindName returns the name of a Message's Kind.
func KindName(kind uint8) string { return typeNames[kind] }

// ElectionKind reports whether messages of this kind serve to elect and establish a leader. It returns true
// for all types from Notification to UpToDate. The entries of the history count as data, not as election
// traffic.
func ElectionKind(kind uint8) bool { return MessageType(kind) <= UpToDate }

// Traffic reports whether messages of this kind count as network traffic. Close and Refused do not count,
// because they stand for flags in TCP's headers.
func Traffic(kind uint8) bool { return MessageType(kind) < Close }

// NoEpoch is the value −1 in ACKEPOCH. It means that the learner had already accepted this epoch. The learner
// may follow the leader, but the packet does not count as an acknowledgement.
const NoEpoch = ^uint64(0)

// A Message is one packet. The fields have the same names as in ZooKeeper. Fields that a type does not use
// are zero.
type Message struct {
	Type  MessageType
	State protocols.Role // in a Notification: the sender's role

	// Learner and Conn identify the connection in all types except Notification. The learner chooses the
	// number Conn.
	Learner NodeID
	Conn    uint32

	// These fields hold the vote of a Notification. The vote also uses Zxid, for the last zxid of the
	// proposed leader.
	Leader        NodeID // in a Close: the designated leader, if any
	IsAnswer      bool   // the receiver must not answer; see answerOutsider
	IsInvitation  bool   // the receiver should follow at once; see inviteNewVoters
	ElectionEpoch uint64 // the sender's logicalclock
	PeerEpoch     uint64 // the proposed leader's currentEpoch

	CurrentEpoch uint64 // in an AckEpoch: the learner's currentEpoch, or NoEpoch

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
	SnapshotSize uint64  // in a Snap: size of the attached snapshot in bytes
	Command      Command // in a Request, Proposal or Inform: the client's command

	// A Notification and NewLeader have the sender's active configuration and its version. FollowerInfo and ObserverInfo have only
	// the version. A Commit has the version of the pending configuration. Both are zero until the members change.
	Members protocols.Configuration
	Version uint64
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

// Size returns the number of bytes that the same packet has in ZooKeeper. A notification is a length field
// and 40 bytes. Other packets are a QuorumPacket (type, zxid, two lengths) and its data. ZooKeeper also sends
// its configuration in notifications and NEWLEADER, but Size does not count it.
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
	switch change, isChange := protocols.LoggedChange(&m.Command); {
	case m.Type == Commit && m.Version != 0 && m.Version == versionOf(m.Zxid), m.Type == Inform && isChange:
		return fmt.Sprintf("%vANDACTIVATE %v", m.Type, m.Zxid)
	case isChange:
		return fmt.Sprintf("%v %v of %v", m.Type, m.Zxid, change.To)
	case m.Type == Close && m.Leader != protocols.None:
		return fmt.Sprintf("%v, designated leader %d", m.Type, m.Leader)
	case m.Members != 0:
		return fmt.Sprintf("%s, %v", m.describe(), m.Members)
	}
	return m.describe()
}

// describe formats the message without the fields on members.
func (m *Message) describe() string {
	switch m.Type {
	case Notification:
		if m.ballot().vote.isPreVote() {
			return fmt.Sprintf("%v round %d: pre-vote (epoch %d, zxid %v)", m.Type, m.ElectionEpoch, m.PeerEpoch&^preVoteBit, m.Zxid)
		}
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
