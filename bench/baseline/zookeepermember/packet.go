package zookeepermember

import (
	"encoding/binary"
	"fmt"
	"math"

	"raftzab/protocols"
	"raftzab/zab"
)

type (
	NodeID = protocols.NodeID
	Zxid   = protocols.EntryID
)

// These are the QuorumPacket types, as defined in ZooKeeper's class Leader.
const (
	qpRequest int32 = iota + 1
	qpProposal
	qpAck
	qpCommit
	qpPing
	qpRevalidate
	qpSync
	qpInform
	_
	qpNewLeader
	qpFollowerInfo
	qpUpToDate
	qpDiff
	qpTrunc
	qpSnap
	qpObserverInfo
	qpLeaderInfo
	qpAckEpoch
)

// A packet is a QuorumPacket. Learner connections carry only packets and the contents of snapshots.
type packet struct {
	kind int32
	zxid int64
	data []byte     // nil encodes null
	auth []identity // identities of the client that sent a request; nil encodes null
}

type identity struct{ scheme, id string }

func (p *packet) append(b []byte) []byte {
	b = appendBuffer(appendLong(appendInt(b, p.kind), p.zxid), p.data)
	if p.auth == nil {
		return appendInt(b, -1)
	}
	b = appendInt(b, int32(len(p.auth)))
	for _, a := range p.auth {
		b = appendString(appendString(b, a.scheme), a.id)
	}
	return b
}

func (r *reader) readPacket() (p packet) {
	p = packet{kind: r.readInt(), zxid: r.readLong(), data: r.readBuffer()}
	n := r.readInt()
	if n >= 0 {
		p.auth = []identity{}
	}
	for ; n > 0 && r.err == nil; n-- {
		p.auth = append(p.auth, identity{r.readString(), r.readString()})
	}
	return p
}

// packZxid encodes a zxid as 32 bits of epoch and 32 bits of counter. The function unpackZxid is its inverse.
func packZxid(z Zxid) int64   { return int64(z.Epoch<<32 | z.Index) }
func unpackZxid(z int64) Zxid { return Zxid{Epoch: uint64(z) >> 32, Index: uint64(z) & math.MaxUint32} }

var kinds = map[zab.MessageType]int32{
	zab.FollowerInfo: qpFollowerInfo, zab.ObserverInfo: qpObserverInfo, zab.LeaderInfo: qpLeaderInfo, zab.AckEpoch: qpAckEpoch,
	zab.Diff: qpDiff, zab.Trunc: qpTrunc, zab.Snap: qpSnap, zab.NewLeader: qpNewLeader, zab.AckNewLeader: qpAck, zab.UpToDate: qpUpToDate,
	zab.Request: qpRequest, zab.SyncRequest: qpRequest, zab.Sync: qpSync,
	zab.Proposal: qpProposal, zab.Ack: qpAck, zab.Commit: qpCommit, zab.Inform: qpInform, zab.Ping: qpPing,
}

// protocolVersion is the version in LearnerInfo and LEADERINFO since ZooKeeper 3.4.
const protocolVersion = 0x10000

// encode converts a message to a packet. The argument body holds the data that a zab.Message lacks:
//
//   - For REQUEST, the body is the client's request.
//   - For PROPOSAL and INFORM, the body is the transaction.
//   - For a learner's PING, the body lists the active sessions.
func encode(m *zab.Message, body []byte) packet {
	p := packet{kind: kinds[m.Type], zxid: packZxid(m.Zxid), data: body}
	switch m.Type {
	case zab.FollowerInfo, zab.ObserverInfo: // the final 0 is the version of the configuration
		p.data = appendLong(appendInt(appendLong(nil, int64(m.Learner)), protocolVersion), 0)
	case zab.LeaderInfo:
		p.data = appendInt(nil, protocolVersion)
	case zab.AckEpoch:
		p.data = appendInt(nil, int32(m.CurrentEpoch)) // zab.NoEpoch is encoded as -1
	case zab.Request, zab.SyncRequest, zab.UpToDate:
		p.zxid = -1
	case zab.Sync:
		p.zxid = 0
	}
	return p
}

// toMessage converts a packet to a message. The caller must set the connection number.
func (p *packet) toMessage() (zab.Message, error) {
	m := zab.Message{Zxid: unpackZxid(p.zxid)}
	minSize := 0 // minimum length of p.data
	switch p.kind {
	case qpFollowerInfo:
		m.Type, minSize = zab.FollowerInfo, 8
	case qpObserverInfo:
		m.Type, minSize = zab.ObserverInfo, 8
	case qpLeaderInfo:
		m.Type = zab.LeaderInfo
	case qpAckEpoch:
		m.Type, minSize = zab.AckEpoch, 4
	case qpDiff:
		m.Type = zab.Diff
	case qpTrunc:
		m.Type = zab.Trunc
	case qpSnap:
		m.Type = zab.Snap
	case qpNewLeader:
		m.Type = zab.NewLeader
	case qpUpToDate:
		m.Type, m.Zxid = zab.UpToDate, Zxid{}
	case qpRequest:
		m.Type, m.Zxid, minSize = zab.Request, Zxid{}, requestSize
	case qpSync:
		m.Type, m.Zxid = zab.Sync, Zxid{}
	case qpProposal:
		m.Type, minSize = zab.Proposal, headerSize
	case qpInform:
		m.Type, minSize = zab.Inform, headerSize
	case qpCommit:
		m.Type = zab.Commit
	case qpAck:
		m.Type = zab.Ack
		if m.Zxid.Index == 0 {
			m.Type = zab.AckNewLeader
		}
	case qpPing:
		m.Type = zab.Ping
	default:
		return m, fmt.Errorf("a packet of type %d", p.kind)
	}
	if len(p.data) < minSize {
		return m, fmt.Errorf("%v with %d bytes of data", m, len(p.data))
	}
	switch m.Type {
	case zab.FollowerInfo, zab.ObserverInfo:
		sid := binary.BigEndian.Uint64(p.data)
		m.Learner = NodeID(sid)
		if uint64(m.Learner) != sid || sid == 0 {
			return m, fmt.Errorf("%v of server %d", m, sid)
		}
	case zab.AckEpoch:
		m.CurrentEpoch = uint64(int32(binary.BigEndian.Uint32(p.data)))
	case zab.Request:
		if opcodeOf(p.data) == opSync {
			m.Type = zab.SyncRequest
		}
	}
	return m, nil
}

// roleByState maps the state in a notification (QuorumPeer.ServerState) to a role.
var roleByState = [...]protocols.Role{protocols.Candidate, protocols.Follower, protocols.Leader, protocols.Observer}

const (
	notificationVersion = 2 // a notification of version 2 ends with the configuration, which may be empty
	minNotification     = 40
	maxNotification     = 512 << 10 // QuorumCnxManager.PACKETMAXSIZE
)

// proposedVote returns the vote in a notification. An observer proposes no leader, so for an observer all
// three results are math.MinInt64.
func proposedVote(m *zab.Message) (leader, zxid, epoch int64) {
	if m.Leader == protocols.None {
		return math.MinInt64, math.MinInt64, math.MinInt64
	}
	return int64(m.Leader), packZxid(m.Zxid), int64(m.PeerEpoch)
}

// appendNotification appends a notification, prefixed with its length.
func appendNotification(b []byte, m *zab.Message) []byte {
	leader, zxid, epoch := proposedVote(m)
	state := 0
	for roleByState[state] != m.State {
		state++
	}
	at := len(b)
	b = appendLong(appendLong(appendInt(appendInt(b, 0), int32(state)), leader), zxid)
	b = appendInt(appendInt(appendLong(appendLong(b, int64(m.ElectionEpoch)), epoch), notificationVersion), 0)
	binary.BigEndian.PutUint32(b[at:], uint32(len(b)-at-4))
	return b
}

// readNotification reads a notification that is prefixed with its length.
func (r *reader) readNotification() (m zab.Message) {
	n := r.readInt()
	if n < minNotification || n > maxNotification {
		r.err = errLength
	}
	if r.err != nil {
		return m
	}
	b := make([]byte, n)
	r.fill(b)
	if r.err != nil {
		return m
	}
	in := newReader(b)
	state, leader, zxid, round, epoch := in.readInt(), in.readLong(), in.readLong(), in.readLong(), in.readLong()
	if state < 0 || int(state) >= len(roleByState) || round < 0 {
		r.err = fmt.Errorf("a notification of state %d, round %d", state, round)
		return m
	}
	m = zab.Message{Type: zab.Notification, State: roleByState[state], ElectionEpoch: uint64(round)}
	if leader > 0 && leader <= math.MaxUint16 {
		m.Leader, m.Zxid, m.PeerEpoch = NodeID(leader), unpackZxid(zxid), uint64(epoch)
	}
	return m
}
