package zab

// A channel is the election connection to another server. It models the queue and lastMessageSent of
// ZooKeeper's QuorumCnxManager. The queue holds one notification, and a new notification replaces the old
// one.
type channel struct {
	last        Message // latest notification for the peer; its round is 0 if there is none
	pending     bool    // true if the latest notification still waits for the disk
	needsResend bool    // true if the connection broke and nothing has been sent since
	reconnected bool    // true if the server has reconnected and the peer has not responded yet
}

// sendNotification sends m. It keeps a copy, because m may be lost with the connection.
func (r *Replica) sendNotification(to NodeID, m Message, out *Output) {
	c := &r.channels[to]
	c.last, c.pending, c.needsResend = m, false, false
	out.Send(to, m)
}

// resendNotification repeats the last notification, unless that notification still waits for the disk.
func (r *Replica) resendNotification(to NodeID, out *Output) {
	if c := &r.channels[to]; c.last.ElectionEpoch != 0 && !c.pending {
		r.sendNotification(to, c.last, out)
	}
}

// resendOnNewConnection runs when a notification arrives. If the connection is new, the server first repeats
// its last notification. It does so even if it is no longer LOOKING (SendWorker.run).
//
// The reason is that the peer may have restarted during the election. The peer then needs this server's vote
// again, because the leader's notification alone is not a quorum. The leader may be waiting for exactly this
// peer.
func (r *Replica) resendOnNewConnection(from NodeID, out *Output) {
	c := &r.channels[from]
	c.reconnected = false
	if c.needsResend {
		r.resendNotification(from, out)
	}
}

// reconnect opens a new connection after a connection broke. To do so, it repeats the last notification. It
// does not try again until the peer responds, because every connection to a crashed server breaks at once.
func (r *Replica) reconnect(to NodeID, out *Output) {
	if c := &r.channels[to]; !c.reconnected {
		r.resendNotification(to, out)
		c.reconnected = true
	}
}

// sendPendingNotifications sends the notifications that waited for the disk.
func (r *Replica) sendPendingNotifications(out *Output) {
	if r.notificationSeq == 0 || r.notificationSeq > r.persisted {
		return
	}
	r.notificationSeq = 0
	for _, id := range r.electorate {
		if c := &r.channels[id]; c.pending {
			r.sendNotification(id, c.last, out)
		}
	}
}
