package zookeeper

import (
	"math"
	"net/netip"
	"regexp"
	"strconv"
	"strings"

	"raftzab/protocols"
)

// A logRecord is a parsed line of a server's log. Its kind determines which fields are set.
type logRecord struct {
	kind       recordKind
	name       string            // configured: name of the setting
	state      string            // stateChanged: a state such as "leading - broadcast"; configured: the value
	from       protocols.NodeID  // notified: server that votes
	peer       protocols.NodeID  // notified: server that gets the vote
	counted    bool              // notified: the receiver is also looking, so the vote counts
	round      uint64            // notified: election round
	epoch      uint64            // notified: currentEpoch of peer; quorum: the leader's new epoch
	last       protocols.EntryID // newElection: last zxid of the server
	leaderAddr netip.Addr        // connected: address of the leader
}

type recordKind uint8

const (
	stateChanged recordKind = iota // QuorumPeer: Peer state changed: …
	newElection                    // FastLeaderElection.lookForLeader begins
	notified                       // FastLeaderElection: received a notification, possibly its own
	connected                      // Learner: connected to its leader
	quorum                         // Leader: a quorum has acknowledged NEWLEADER
	lost                           // Follower: the connection to the leader has ended
	refused                        // Learner: the elected leader is not listening yet; the learner will redial
	configured                     // FastLeaderElection: a notification interval, in ms
)

const (
	stateText     = "Peer state changed: "
	electionText  = "New election. My id = "
	connectedText = "Successfully connected to leader, using address: "
	quorumText    = "Have quorum of supporters, "
	lostText      = "Exception when following the leader"
	refusedText   = "Unexpected exception, tries="
	intervalText  = "NotificationInterval"
	notifiedText  = " Notification: my state:" // cheap test before the regular expression
)

var (
	notification = regexp.MustCompile(`my state:([A-Z]+); n\.sid:(\d+), n\.state:LOOKING, n\.leader:(\d+), n\.round:0x([0-9a-f]+), n\.peerEpoch:0x([0-9a-f]+)`)
	interval     = regexp.MustCompile(`- zookeeper\.fastleader\.(\w+) ?= ?(\d+)`)
	proposedZxid = regexp.MustCompile(`proposed zxid=0x([0-9a-f]+)`)
	lastZxid     = regexp.MustCompile(`setting last processed zxid: 0x([0-9a-f]+)`)
)

// parse parses a log line and reports whether it is relevant. The message may start anywhere in the line.
func parse(line string) (logRecord, bool) {
	if _, state, ok := strings.Cut(line, stateText); ok {
		return logRecord{kind: stateChanged, state: strings.TrimSpace(state)}, true
	}
	if strings.Contains(line, electionText) {
		f := logRecord{kind: newElection}
		if m := proposedZxid.FindStringSubmatch(line); m != nil {
			if z := int64(parseHex(m[1])); z != math.MinInt64 { // an observer proposes MinInt64, which is not a real zxid
				f.last = zxid(z)
			}
		}
		return f, true
	}
	if strings.Contains(line, notifiedText) {
		m := notification.FindStringSubmatch(line)
		if m == nil {
			return logRecord{}, false // the sender is not looking
		}
		return logRecord{kind: notified, counted: m[1] == "LOOKING", from: parseNodeID(m[2]), peer: parseNodeID(m[3]), round: parseHex(m[4]), epoch: parseHex(m[5])}, true
	}
	if _, address, ok := strings.Cut(line, connectedText); ok {
		// InetSocketAddress.toString: "name/address:port", and the name is empty.
		leaderAddr, err := netip.ParseAddrPort(strings.TrimSpace(address[strings.LastIndexByte(address, '/')+1:]))
		return logRecord{kind: connected, leaderAddr: leaderAddr.Addr()}, err == nil
	}
	if strings.Contains(line, lostText) {
		return logRecord{kind: lost}, true
	}
	if strings.Contains(line, refusedText) {
		return logRecord{kind: refused}, true
	}
	if strings.Contains(line, quorumText) {
		if m := lastZxid.FindStringSubmatch(line); m != nil {
			return logRecord{kind: quorum, epoch: zxid(int64(parseHex(m[1]))).Epoch}, true
		}
	}
	if strings.Contains(line, intervalText) {
		if m := interval.FindStringSubmatch(line); m != nil {
			return logRecord{kind: configured, name: m[1], state: m[2]}, true
		}
	}
	return logRecord{}, false
}

// parseNodeID parses a decimal server ID. Like parseHex it ignores errors, because the patterns match only
// digits and ZooKeeper's numbers fit.
func parseNodeID(digits string) protocols.NodeID {
	n, _ := strconv.ParseUint(digits, 10, 16)
	return protocols.NodeID(n)
}

func parseHex(digits string) uint64 {
	n, _ := strconv.ParseUint(digits, 16, 64)
	return n
}

// zxid splits ZooKeeper's 64 bits into epoch and counter.
func zxid(z int64) protocols.EntryID {
	return protocols.EntryID{Epoch: uint64(z) >> 32, Index: uint64(z) & 0xffffffff}
}

// A view is the state of one incarnation of a server, as derived from its log so far.
type view struct {
	id      protocols.NodeID
	looking bool
	role    protocols.Role
	phase   protocols.Phase
	leader  protocols.NodeID
	epoch   uint64 // last established epoch, as far as the logs show it
	round   uint64 // FastLeaderElection's logicalclock
	vote    protocols.NodeID
	last    protocols.EntryID // last zxid at the start of the latest election
}

// newView returns the view of a server that has logged nothing yet.
func newView(id protocols.NodeID) view { return view{id: id, role: protocols.Candidate} }

// status returns the server's status. A server logs its last zxid only when it starts an election, so Last is
// zero outside elections.
func (v *view) status() protocols.Status {
	s := protocols.Status{Role: v.role, Active: v.phase == protocols.Broadcast, Leader: v.leader, Epoch: v.epoch}
	if v.looking {
		s.Last = v.last
	}
	return s
}

// apply updates the view with a log record and emits the resulting events. RoundBegan, VoteCast and Elected
// carry the election round, because fast leader election does not know the new epoch. All other events carry
// the epoch.
//
// The argument established is the highest epoch that any leader has established. It is needed because
// learners do not log their epoch. The function leaderAt maps an address to its server.
func (v *view) apply(f logRecord, established uint64, leaderAt func(netip.Addr) protocols.NodeID, emit func(protocols.Event)) {
	switch f.kind {
	case stateChanged:
		v.changeState(f.state, established, emit)
	case newElection:
		v.startLooking(emit) // a booting server is looking, but logs no change of state
		// lookForLeader first increments the logical clock. If other servers are in a later round, this
		// server's own notifications correct the value.
		v.round++
		v.vote, v.last = protocols.None, f.last
		emit(protocols.Event{Kind: protocols.RoundBegan, Epoch: v.round})
	case notified:
		if f.from != v.id || f.round == v.round && f.peer == v.vote {
			return // another server's vote, or a repetition of this server's vote
		}
		v.round, v.vote = f.round, f.peer
		if f.peer == v.id {
			v.epoch = f.epoch // a booting server has not logged its epoch before
		}
		emit(protocols.Event{Kind: protocols.VoteCast, Peer: f.peer, Epoch: f.round})
	case connected:
		v.leader = leaderAt(f.leaderAddr)
	case quorum:
		v.epoch = f.epoch
	}
}

func (v *view) startLooking(emit func(protocols.Event)) {
	if v.looking {
		return
	}
	v.looking, v.role, v.phase, v.leader, v.vote = true, protocols.Candidate, protocols.Election, protocols.None, protocols.None
	emit(protocols.Event{Kind: protocols.RoleChanged, Role: protocols.Candidate, Epoch: v.epoch})
	emit(protocols.Event{Kind: protocols.PhaseEntered, Phase: protocols.Election, Epoch: v.epoch})
}

// changeState handles a logged state, which names the role and optionally Zab's phase. Examples are
// "following", "leading - discovery" and "following - synchronization - diff".
func (v *view) changeState(state string, established uint64, emit func(protocols.Event)) {
	role, rest, _ := strings.Cut(state, " - ")
	zab, _, _ := strings.Cut(rest, " - ")
	switch role {
	case "looking":
		v.startLooking(emit)
		return
	case "leading":
		v.become(protocols.Leader, emit)
	case "following":
		v.become(protocols.Follower, emit)
	case "observing":
		v.become(protocols.Observer, emit)
	default:
		return
	}
	var phase protocols.Phase
	switch zab {
	case "discovery":
		phase = protocols.Discovery
	case "synchronization":
		phase = protocols.Synchronization
	case "broadcast":
		phase = protocols.Broadcast
	default:
		return
	}
	if phase == v.phase {
		return // synchronization is also logged when its mode is chosen and when it ends
	}
	v.phase = phase
	if phase == protocols.Broadcast && v.role != protocols.Leader {
		v.epoch = max(v.epoch, established)
	}
	emit(protocols.Event{Kind: protocols.PhaseEntered, Phase: phase, Epoch: v.epoch})
	if phase == protocols.Broadcast && v.role == protocols.Leader {
		emit(protocols.Event{Kind: protocols.Activated, Epoch: v.epoch})
	}
}

// become records that the server has left fast leader election with role r.
func (v *view) become(r protocols.Role, emit func(protocols.Event)) {
	if !v.looking && v.role == r {
		return
	}
	v.looking, v.role, v.phase = false, r, protocols.Election
	if r == protocols.Leader {
		v.leader = v.id
		emit(protocols.Event{Kind: protocols.Elected, Role: r, Epoch: v.round})
	}
	emit(protocols.Event{Kind: protocols.RoleChanged, Role: r, Epoch: v.epoch})
}
