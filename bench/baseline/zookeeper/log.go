package zookeeper

import (
	"math"
	"net/netip"
	"regexp"
	"strconv"
	"strings"

	"raftzab/bench/internal/znode"
	"raftzab/protocols"
)

// A logRecord is a parsed line of a server's log. Its kind determines which fields are set. Each field
// comment starts with the kind that uses the field.
type logRecord struct {
	kind       recordKind
	name       string            // kindSetting: name of the setting
	state      string            // kindStateChange: new state, such as "leading - broadcast"; kindSetting: value
	from       protocols.NodeID  // kindNotification: server that sent the vote
	peer       protocols.NodeID  // kindNotification: server that the vote proposes as leader
	counted    bool              // kindNotification: whether the receiver is looking, and so counts the vote
	round      uint64            // kindNotification: election round
	epoch      uint64            // kindNotification: currentEpoch of the proposed leader; kindQuorum: new epoch
	last       protocols.EntryID // kindNewElection: last zxid of the server
	leaderAddr netip.Addr        // kindConnected: address of the leader
}

type recordKind uint8

const (
	kindStateChange  recordKind = iota // QuorumPeer logs "Peer state changed"
	kindNewElection                    // FastLeaderElection.lookForLeader begins
	kindNotification                   // FastLeaderElection has received a notification, possibly its own
	kindConnected                      // a learner has connected to its leader
	kindQuorum                         // a quorum has acknowledged the leader's NEWLEADER
	kindLeaderLost                     // a follower has lost the connection to its leader
	kindRefused                        // a learner's dial failed, because the leader is not listening yet
	kindSetting                        // FastLeaderElection logs a notification interval, in ms
)

const (
	stateText     = "Peer state changed: "
	electionText  = "New election. My id = "
	connectedText = "Successfully connected to leader, using address: "
	quorumText    = "Have quorum of supporters, "
	lostText      = "Exception when following the leader"
	refusedText   = "Unexpected exception, tries="
	intervalText  = "NotificationInterval"
	notifiedText  = " Notification: my state:" // searched for first, because the regular expression is slow
)

var (
	notification = regexp.MustCompile(`my state:([A-Z]+); n\.sid:(\d+), n\.state:LOOKING, n\.leader:(\d+), n\.round:0x([0-9a-f]+), n\.peerEpoch:0x([0-9a-f]+)`)
	interval     = regexp.MustCompile(`- zookeeper\.fastleader\.(\w+) ?= ?(\d+)`)
	proposedZxid = regexp.MustCompile(`proposed zxid=0x([0-9a-f]+)`)
	lastZxid     = regexp.MustCompile(`setting last processed zxid: 0x([0-9a-f]+)`)
)

// parseLine parses a log line and reports whether the line is relevant. The message may start anywhere in the
// line.
func parseLine(line string) (logRecord, bool) {
	if _, state, ok := strings.Cut(line, stateText); ok {
		return logRecord{kind: kindStateChange, state: strings.TrimSpace(state)}, true
	}
	if strings.Contains(line, electionText) {
		f := logRecord{kind: kindNewElection}
		if m := proposedZxid.FindStringSubmatch(line); m != nil {
			if z := int64(parseHex(m[1])); z != math.MinInt64 { // an observer proposes MinInt64, which is not a real zxid
				f.last = znode.SplitZxid(z)
			}
		}
		return f, true
	}
	if strings.Contains(line, notifiedText) {
		m := notification.FindStringSubmatch(line)
		if m == nil {
			return logRecord{}, false // ignore the notification, because its sender is not in an election
		}
		return logRecord{kind: kindNotification, counted: m[1] == "LOOKING", from: parseNodeID(m[2]), peer: parseNodeID(m[3]), round: parseHex(m[4]), epoch: parseHex(m[5])}, true
	}
	if _, address, ok := strings.Cut(line, connectedText); ok {
		// Java prints the address as "name/address:port", with an empty name (InetSocketAddress.toString).
		leaderAddr, err := netip.ParseAddrPort(strings.TrimSpace(address[strings.LastIndexByte(address, '/')+1:]))
		return logRecord{kind: kindConnected, leaderAddr: leaderAddr.Addr()}, err == nil
	}
	if strings.Contains(line, lostText) {
		return logRecord{kind: kindLeaderLost}, true
	}
	if strings.Contains(line, refusedText) {
		return logRecord{kind: kindRefused}, true
	}
	if strings.Contains(line, quorumText) {
		if m := lastZxid.FindStringSubmatch(line); m != nil {
			return logRecord{kind: kindQuorum, epoch: znode.SplitZxid(int64(parseHex(m[1]))).Epoch}, true
		}
	}
	if strings.Contains(line, intervalText) {
		if m := interval.FindStringSubmatch(line); m != nil {
			return logRecord{kind: kindSetting, name: m[1], state: m[2]}, true
		}
	}
	return logRecord{}, false
}

// parseNodeID parses a decimal server ID. Like parseHex, it ignores errors. No error can occur, because the
// patterns match only digits and ZooKeeper's numbers do not overflow.
func parseNodeID(digits string) protocols.NodeID {
	n, _ := strconv.ParseUint(digits, 10, 16)
	return protocols.NodeID(n)
}

func parseHex(digits string) uint64 {
	n, _ := strconv.ParseUint(digits, 16, 64)
	return n
}

// A view is the state of one server process, as derived from the log lines read so far.
type view struct {
	id      protocols.NodeID
	looking bool
	role    protocols.Role
	phase   protocols.Phase
	leader  protocols.NodeID
	epoch   uint64 // last established epoch, according to the logs
	round   uint64 // election round; FastLeaderElection calls it logicalclock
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

// apply updates the view with a log record and emits the resulting events. In RoundBegan, VoteCast and
// Elected, the field Epoch holds the election round, because fast leader election does not know the new
// epoch. In all other events it holds the epoch.
//
// The argument established is the highest epoch that any leader has established. A learner's view takes this
// value, because learners do not log their epoch. The function leaderAt maps an address to its server.
func (v *view) apply(f logRecord, established uint64, leaderAt func(netip.Addr) protocols.NodeID, emit func(protocols.Event)) {
	switch f.kind {
	case kindStateChange:
		v.changeState(f.state, established, emit)
	case kindNewElection:
		v.startLooking(emit) // a booting server starts an election without logging a change of state
		// ZooKeeper's lookForLeader first increments the round. The server may then jump to a higher round of
		// the other servers. Its next notification corrects v.round in that case.
		v.round++
		v.vote, v.last = protocols.None, f.last
		emit(protocols.Event{Kind: protocols.RoundBegan, Epoch: v.round})
	case kindNotification:
		if f.from != v.id || f.round == v.round && f.peer == v.vote {
			return // another server's vote, or a repetition of this server's vote
		}
		v.round, v.vote = f.round, f.peer
		if f.peer == v.id {
			v.epoch = f.epoch // this is the first line in which a booting server logs its epoch
		}
		emit(protocols.Event{Kind: protocols.VoteCast, Peer: f.peer, Epoch: f.round})
	case kindConnected:
		v.leader = leaderAt(f.leaderAddr)
	case kindQuorum:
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
	before := v.role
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
	if before != protocols.Candidate && before != v.role {
		return // after a reconfig, the line still has the phase of the old role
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
		return // ZooKeeper logs the synchronization phase several times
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
