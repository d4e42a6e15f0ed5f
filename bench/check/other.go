package check

import "raftzab/protocols"

// This file has the checks for the protocol Other. They cover what the state machines apply and what clients
// see. They do not look at disks or elections, because each protocol has its own rules for them.

// bootOther records that a node starts from the snapshot at the given position.
func (c *Invariants) bootOther(now protocols.Time, id protocols.NodeID, snapshot protocols.EntryID) {
	k, found := c.order.position(snapshot)
	if !found {
		c.fail(RestoreForward, now, id, "it starts from a snapshot at %v, a position that nobody delivered", snapshot)
	}
	n := c.nodeRecord(id)
	n.delivered, n.durable.base, n.pending = k, snapshot, n.pending[:0]
}

// enqueueSnapshot is like enqueue, but records only the snapshot. After a restart, the node delivers the
// entries after its durable snapshot again, so the checks must keep these entries.
func (n *node) enqueueSnapshot(w *protocols.Write) {
	n.enqueue(&protocols.Write{Seq: w.Seq, Base: w.Snapshot})
}

// extendOtherOrder is like extendOrder. It does not require that any log has the entry.
func (c *Invariants) extendOtherOrder(now protocols.Time, id protocols.NodeID, e *protocols.Entry) bool {
	if last := c.order.lastID(); !last.Less(e.ID) {
		c.fail(StateMachineSafety, now, id, "it delivers entry %v, %s, after entry %v; positions must increase", e.ID, formatCommand(&e.Command), last)
		return false
	}
	if !c.recordCommand(now, id, e) {
		return false
	}
	c.addDelivery(now, id, e.ID, &entryRecord{command: e.Command}, 0)
	return true
}
