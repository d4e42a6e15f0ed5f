package check

import "raftzab/protocols"

// Emptied records that the given servers restart with empty disks, like new servers. Afterwards the checks no
// longer require committed entries on a majority of disks. They still detect servers that disagree and
// acknowledged writes that are lost.
func (c *Invariants) Emptied(ids []protocols.NodeID) {
	c.diskLost = true
	for _, id := range ids {
		n := c.nodeRecord(id)
		*n = node{promises: n.promises}
	}
}

// Booted checks the state that a server recovered from its disk. It also checks that a majority of the disks
// still hold every committed entry.
func (c *Invariants) Booted(now protocols.Time, id protocols.NodeID, r protocols.Recovered) {
	if c.first != nil {
		return
	}
	if c.protocol == Other {
		c.bootOther(now, id, r.Snapshot.At)
		return
	}
	n := c.nodeRecord(id)
	n.incarnation++
	for i, x := range r.Registers[:2] {
		// Raft's second register is votedFor. It is not an epoch, so it may decrease.
		if (i == 0 || c.protocol == Zab) && (x < n.booted[i] || n.incarnation > 1 && x > n.requested.registers[i]) {
			c.fail(EpochsGrow, now, id, "its disk has register %d at %d; at the boot before it had %d, and the last write asked for %d", i, x, n.booted[i], n.requested.registers[i])
			return
		}
	}
	n.booted = r.Registers
	n.hasDeferred, n.unlogged, n.establishedIn = false, protocols.EntryID{}, 0
	n.leaderTerm, n.votedIn, n.votedFor = 0, 0, protocols.None
	k, found := c.order.position(r.Snapshot.At)
	if !found {
		c.fail(RestoreForward, now, id, "it starts from a snapshot at %v, a position that nobody delivered", r.Snapshot.At)
		return
	}
	n.delivered = k
	prev := r.Base
	for i := range r.Entries {
		e := &r.Entries[i]
		if n.incarnation > 1 && c.lookup(e.ID) == nil {
			c.fail(LogMatching, now, id, "it found entry %v on its disk, which nobody ever wrote", e.ID)
			return
		}
		if !c.checkEntry(now, id, prev, e) {
			return
		}
		prev = e.ID
	}
	n.requested.load(&r)
	n.durable.load(&r)
	n.pending, n.queued = n.pending[:0], n.queued[:0]
	n.recordPromise(c.protocol)
	if c.order.count > 0 {
		c.checkDurable(now, id, "after it started again")
	}
}

// Wrote checks a disk write that a node requests. It assumes that all earlier writes of the node have
// completed, because writes become durable in order.
func (c *Invariants) Wrote(now protocols.Time, id protocols.NodeID, w protocols.Write) {
	if c.first != nil {
		return
	}
	n := c.nodeRecord(id)
	if c.protocol == Other {
		n.enqueueSnapshot(&w)
		return
	}
	a := &n.requested
	was := a.registers
	if w.Registers != was && !c.checkRegisters(now, id, was, w.Registers) {
		return
	}
	a.registers = w.Registers

	cut := a.truncate(w.After, w.Base)
	if a.lastID() != w.After {
		c.fail(LogMatching, now, id, "it goes on behind %v, which its log, up to %v, does not have", w.After, a.lastID())
		return
	}
	prev := w.After
	for i := range w.Entries {
		e := &w.Entries[i]
		if !c.checkEntry(now, id, prev, e) {
			return
		}
		a.log.add(e.ID)
		prev = e.ID
	}
	if prev.Epoch > w.Registers[0] {
		c.fail(EpochsGrow, now, id, "it writes entry %v while it has promised no epoch above %d", prev, w.Registers[0])
		return
	}
	a.compact(w.Snapshot, w.Base)
	n.enqueue(&w)

	if cut != (protocols.EntryID{}) {
		c.checkTruncation(now, id, cut)
	}
	if c.protocol == Zab {
		if w.Registers[1] != was[1] {
			c.checkComplete(HistoryBeforeEpoch, now, id, w.Registers[1], "writes currentEpoch")
		}
		c.checkHistoryPrefix(now, id, n)
	}
	if n.hasDeferred {
		c.checkDeferred(now, id, n)
	}
}

// checkRegisters checks a change of the registers, and reports whether it is allowed.
func (c *Invariants) checkRegisters(now protocols.Time, id protocols.NodeID, was, is protocols.Registers) bool {
	switch {
	case is[0] < was[0]:
		c.fail(EpochsGrow, now, id, "it writes %d over %d, the greatest epoch that it has promised", is[0], was[0])
	case c.protocol == Raft && is[0] == was[0] && is[1] != was[1] && was[1] != 0:
		c.fail(VoteOnce, now, id, "in term %d it writes a vote for %d over its vote for %d", is[0], is[1], was[1])
	case c.protocol == Zab && is[1] < was[1]:
		c.fail(EpochsGrow, now, id, "it writes currentEpoch %d over %d", is[1], was[1])
	case c.protocol == Zab && is[1] > is[0]:
		c.fail(EpochsGrow, now, id, "it writes currentEpoch %d, and has promised no epoch above %d", is[1], is[0])
	default:
		return true
	}
	return false
}

// checkTruncation checks a write that truncated the log. The argument cut is the first dropped entry.
func (c *Invariants) checkTruncation(now protocols.Time, id protocols.NodeID, cut protocols.EntryID) {
	n := &c.nodes[id]
	in := n.requested.registers[0]
	switch {
	case c.protocol == Raft && n.leaderTerm != 0 && n.leaderTerm == in:
		c.fail(LeaderAppendOnly, now, id, "it drops its log from entry %v on while it leads term %d", cut, in)
		return
	case c.protocol == Zab && c.ledCurrentEpoch(id, n):
		c.fail(LeaderAppendOnly, now, id, "it drops its log from entry %v on, has led epoch %d since %v and promised no other", cut, in, duration(c.epochs[in].at))
		return
	}
	if n.requested.hasEntry(cut) { // the same write restored the entry
		return
	}
	k, committed := c.order.position(cut)
	if !committed {
		return
	}
	d := c.delivery(k)
	// A server may drop a committed entry in only two cases.
	//
	// In Zab, the server may be a learner that the leader is still synchronising. Meanwhile a quorum of other
	// servers may commit the entry in the same epoch. The learner receives the entry again after the TRUNC.
	// Entries committed in earlier epochs are never dropped, because the leader already has them.
	//
	// In Raft, a server drops only entries that conflict with a leader's log. That leader's term must be
	// lower than the term in which the entry was committed. An example is a delayed message from the other
	// leader in figure 8 of the Raft paper.
	if n.delivered >= k || in > d.epoch || c.protocol == Raft && in == d.epoch {
		c.fail(CommittedDurable, now, id, "it drops entry %v (%s), which node %d delivered at %v, from its log", d.id, d.command(), d.node, duration(d.at))
		return
	}
	c.checkDurable(now, id, "after it cut its log")
}

// Delivered checks that all state machines receive the same entries in the same order.
func (c *Invariants) Delivered(now protocols.Time, id protocols.NodeID, restore protocols.EntryID, committed []protocols.Entry) {
	if c.first != nil {
		return
	}
	n := c.nodeRecord(id)
	if n.hasDeferred {
		c.checkDeferred(now, id, n)
	}
	if restore != (protocols.EntryID{}) {
		k, found := c.order.position(restore)
		if !found || k < n.delivered {
			c.fail(RestoreForward, now, id, "it jumps to a snapshot at %v, having delivered %d entries; of the order that is place %d, known: %v", restore, n.delivered, k, found)
			return
		}
		n.delivered = k
	}
	for i := range committed {
		e := &committed[i]
		if n.delivered == c.order.count {
			if !c.extendOrder(now, id, n, e) {
				return
			}
		} else if d := c.delivery(n.delivered + 1); d.id != e.ID || d.logged.command != e.Command {
			c.fail(StateMachineSafety, now, id, "entry %d that it delivers is %v, %s; node %d delivered %v, %s, there at %v",
				n.delivered+1, e.ID, formatCommand(&e.Command), d.node, d.id, d.command(), duration(d.at))
			return
		}
		n.delivered++
	}
	if k := len(committed); k > 0 && c.protocol != Other {
		if !n.requested.hasEntry(committed[k-1].ID) {
			n.unlogged, n.unloggedAt, n.hasDeferred = committed[k-1].ID, now, true
		}
		if c.protocol == Zab {
			c.checkCommitConsistency(now, id, n)
		}
	}
}

// extendOrder checks the first delivery of e, and appends e to the common order. It reports whether the
// checks pass.
func (c *Invariants) extendOrder(now protocols.Time, id protocols.NodeID, n *node, e *protocols.Entry) bool {
	if c.protocol == Other {
		return c.extendOtherOrder(now, id, e)
	}
	x := c.lookup(e.ID)
	if x == nil || x.command != e.Command {
		c.fail(StateMachineSafety, now, id, "it delivers entry %v, %s, which is in nobody's log", e.ID, formatCommand(&e.Command))
		return false
	}
	if last := c.order.lastID(); x.prev != last {
		c.fail(StateMachineSafety, now, id, "it delivers entry %v, %s, behind %v; in every log it follows %v", e.ID, formatCommand(&e.Command), last, x.prev)
		return false
	}
	in := n.requested.registers[c.protocol.epochRegister()]
	if c.protocol == Zab && !c.checkFirstDelivery(now, id, e, in) || !c.recordCommand(now, id, e) {
		return false
	}
	c.addDelivery(now, id, e.ID, x, in)
	c.epochs[e.ID.Epoch].release(e.ID.Index)
	c.checkCommit(now, id)
	return c.first == nil
}

// addDelivery appends an entry to the common order. The node has delivered the entry in the given epoch.
func (c *Invariants) addDelivery(now protocols.Time, node protocols.NodeID, id protocols.EntryID, x *entryRecord, epoch uint64) {
	d := c.order.add(id, epoch)
	d.logged, d.at, d.node = *x, now, node
	if c.Margins.Behind > 0 && c.order.count%c.Margins.Behind == 0 {
		c.forgetDeliveries()
	}
}

// checkDeferred runs the checks that may fail only once the time has advanced. Deliveries, writes and events
// with the same timestamp may be reported in any order. A follower that receives an entry together with its
// commit may seem to deliver the entry before logging it. A leader may seem to be established before it
// delivers its initial history.
func (c *Invariants) checkDeferred(now protocols.Time, id protocols.NodeID, n *node) {
	if n.unlogged != (protocols.EntryID{}) {
		if n.requested.hasEntry(n.unlogged) {
			n.unlogged = protocols.EntryID{}
		} else if now > n.unloggedAt {
			c.fail(DeliveredLogged, now, id, "it delivered entry %v at %v, and has not asked for it to be durable; its log ends at %v", n.unlogged, duration(n.unloggedAt), n.requested.lastID())
		}
	}
	if n.establishedIn != 0 {
		if c.deliveredInitialHistory(n) {
			n.establishedIn = 0
		} else if now > n.establishedAt {
			c.fail(PrimaryIntegrity, now, id, "it was established in epoch %d at %v and has not delivered the history that it began with, up to %v; it has delivered %d entries",
				n.establishedIn, duration(n.establishedAt), c.epochs[n.establishedIn].initial, n.delivered)
		}
	}
	n.hasDeferred = n.unlogged != (protocols.EntryID{}) || n.establishedIn != 0
}

// Sent does nothing. The checks ignore the messages between replicas.
func (c *Invariants) Sent(now protocols.Time, from, to protocols.NodeID, kind uint8, size int) {}
