package zookeepermember

import (
	"fmt"
	"strings"
	"time"

	"raftzab/protocols"
	"raftzab/zab"
)

// A member imitates those lines of ZooKeeper's log that package zookeeper parses. Package zookeeper can
// therefore observe a member and a real server in the same way.

func (m *member) logf(format string, args ...any) {
	fmt.Fprintf(m.cfg.Log, time.Now().Format("2006-01-02 15:04:05,000")+" - "+format+"\n", args...)
}

var (
	stateNames = [...]string{protocols.Follower: "following", protocols.Candidate: "looking", protocols.Leader: "leading", protocols.Observer: "observing"}
	phaseNames = [...]string{protocols.Discovery: " - discovery", protocols.Synchronization: " - synchronization", protocols.Broadcast: " - broadcast"}
)

// observe handles an event of the replica.
func (m *member) observe(e *protocols.Event) {
	switch e.Kind {
	case protocols.Proposed:
		m.buildTransaction(e.At, m.takeRequest(e.ID))
	case protocols.RoundBegan:
		m.logf("New election. My id = %d, proposed zxid=0x%x", m.cfg.ID, packZxid(m.replica.Status().Last))
	case protocols.PhaseEntered:
		if e.Phase == protocols.Broadcast && e.Role == protocols.Leader {
			m.logf("Have quorum of supporters, starting up and setting last processed zxid: 0x%x", packZxid(Zxid{Epoch: e.Epoch}))
		}
		m.logf("Peer state changed: %s%s", stateNames[e.Role], phaseNames[e.Phase])
	}
}

// logNotification logs a received vote, as ZooKeeper's receiver thread does. The server's own votes are
// logged too.
func (m *member) logNotification(from NodeID, x *zab.Message) {
	leader, zxid, epoch := proposedVote(x)
	m.logf("Notification: my state:%s; n.sid:%d, n.state:%s, n.leader:%d, n.round:0x%x, n.peerEpoch:0x%x, n.zxid:0x%x",
		strings.ToUpper(stateNames[m.replica.Status().Role]), from, strings.ToUpper(stateNames[x.State]), leader, x.ElectionEpoch, epoch, zxid)
}
