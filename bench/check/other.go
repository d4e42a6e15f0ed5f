package check

import "raftzab/protocols"

// This file has the checks for the protocol Other. They cover what the state machines apply and what clients
// see. They do not look at disks or elections, because each protocol has its own rules for them.

// bootOther records that a node starts from the snapshot at the given position.
func (c *Invariants) bootOther(now protocols.Time, id protocols.NodeID, snapshot protocols.EntryID) {
	k, found := c.orderPosition(snapshot)
	if !found {
		c.fail(RestoreForward, now, id, "it starts from a snapshot at %v, a position that nobody delivered", snapshot)
	}
	c.nodeRecord(id).delivered = k
}

// extendOtherOrder is like extendOrder. It does not require that any log has the entry.
func (c *Invariants) extendOtherOrder(now protocols.Time, id protocols.NodeID, e *protocols.Entry) bool {
	var last protocols.EntryID
	if k := len(c.order); k > 0 {
		last = c.order[k-1].ID
	}
	if !last.Less(e.ID) {
		c.fail(StateMachineSafety, now, id, "it delivers entry %v, %s, after entry %v; positions must increase", e.ID, formatCommand(&e.Command), last)
		return false
	}
	if !c.recordCommand(now, id, e) {
		return false
	}
	c.order = append(c.order, delivery{Entry: *e, at: now, node: id})
	return true
}
