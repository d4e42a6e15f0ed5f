package check

import (
	"fmt"
	"slices"
	"strings"

	"raftzab/protocols"
)

// maxEpoch is the highest epoch that the checks accept. The limit is needed because Invariants.epochs has an
// element for every epoch.
const maxEpoch = 1 << 22

// epochRecord returns the record of epoch e. If e exceeds maxEpoch, it reports a violation and returns nil.
func (c *Invariants) epochRecord(now protocols.Time, id protocols.NodeID, e uint64) *epoch {
	if e >= uint64(len(c.epochs)) {
		if e > maxEpoch {
			c.fail(EpochsGrow, now, id, "epoch %d is beyond anything that a trial can reach", e)
			return nil
		}
		n := len(c.epochs)
		c.epochs = slices.Grow(c.epochs, int(e)+1-n)[:e+1]
		for i := n; i < len(c.epochs); i++ { // reuse the tables of an earlier trial
			c.epochs[i] = epoch{table: c.epochs[i].table[:0]}
		}
	}
	return &c.epochs[e]
}

// lookup returns the record of entry id, or nil if no log has contained the entry.
func (c *Invariants) lookup(id protocols.EntryID) *entryRecord {
	if id.Epoch >= uint64(len(c.epochs)) {
		return nil
	}
	e := &c.epochs[id.Epoch]
	if i := id.Index - e.firstIndex; i < uint64(len(e.table)) && e.table[i].node != protocols.None {
		return &e.table[i]
	}
	if k, found := c.order.ids.countUpTo(id); found {
		return &c.delivery(k).logged
	}
	if e.forgotten {
		c.stopIncomplete()
	}
	return nil
}

// recordAt returns the record for a log index, and grows the table if necessary.
func (e *epoch) recordAt(index uint64) *entryRecord {
	if len(e.table) == 0 {
		e.firstIndex = index
	}
	if index < e.firstIndex { // happens only after a violation, or with disks that did not start empty
		e.table = slices.Insert(e.table, 0, make([]entryRecord, e.firstIndex-index)...)
		e.firstIndex, e.head = index, 0
	}
	for uint64(len(e.table)) <= index-e.firstIndex {
		e.table = append(e.table, entryRecord{})
	}
	return &e.table[index-e.firstIndex]
}

// release notes that the common order has a copy of the record for a log index. It drops such records from
// the start of the table when they make up half of it.
func (e *epoch) release(index uint64) {
	if index != e.firstIndex+uint64(e.head) {
		return
	}
	e.head++
	if 2*e.head >= len(e.table) {
		e.table = e.table[:copy(e.table, e.table[e.head:])]
		e.firstIndex, e.head = index+1, 0
	}
}

// checkEntry checks that ent may follow prev in the log of node id, and records ent if it is new. Entries
// with the same ID must have the same command and the same predecessor. By induction, two logs that share an
// entry share all earlier entries. This is the log matching property.
func (c *Invariants) checkEntry(now protocols.Time, id protocols.NodeID, prev protocols.EntryID, ent *protocols.Entry) bool {
	if !c.protocol.canFollow(prev, ent.ID) {
		c.fail(LogMatching, now, id, "its log has entry %v right behind %v: a hole, or the wrong way", ent.ID, prev)
		return false
	}
	switch x := c.lookup(ent.ID); {
	case x == nil:
		e := c.epochRecord(now, id, ent.ID.Epoch)
		if e == nil {
			return false
		}
		*e.recordAt(ent.ID.Index) = entryRecord{prev: prev, command: ent.Command, at: now, node: id}
	case x.command != ent.Command:
		c.fail(LogMatching, now, id, "entry %v is %s in its log; node %d had %s there at %v",
			ent.ID, formatCommand(&ent.Command), x.node, formatCommand(&x.command), duration(x.at))
		return false
	case x.prev != prev:
		c.fail(LogMatching, now, id, "entry %v follows %v in its log; in that of node %d at %v it followed %v",
			ent.ID, prev, x.node, duration(x.at), x.prev)
		return false
	}
	return true
}

// checkDurable checks that entry d and all earlier entries survive any crash. A majority of the voters must
// have d on disk. A voter with a pending write that removes d does not count, because its disk may have
// completed that write.
func (c *Invariants) checkDurable(invariant string, now protocols.Time, id protocols.NodeID, d *delivery, when string) {
	if c.diskLost {
		return
	}
	holders := 0
	for i := 1; i <= c.voters; i++ {
		if n := &c.nodes[i]; n.incarnation > 0 && n.durable.hasEntry(d.id) && (len(n.pending) == 0 || n.requested.hasEntry(d.id)) {
			holders++
		}
	}
	if holders < c.majority() {
		c.fail(invariant, now, id, "%s, entry %v (%s), which node %d delivered at %v, is on the disks of %d of %d voters: %s",
			when, d.id, d.command(), d.node, duration(d.at), holders, c.voters, c.formatLogEnds())
	}
}

// formatLogEnds describes where each voter's log ends.
func (c *Invariants) formatLogEnds() string {
	var b strings.Builder
	for i := 1; i <= c.voters; i++ {
		if i > 1 {
			b.WriteString(", ")
		}
		n := &c.nodes[i]
		fmt.Fprintf(&b, "disk %d ends at %v", i, n.durable.lastID())
		if a := n.requested.lastID(); a != n.durable.lastID() {
			fmt.Fprintf(&b, " (soon %v)", a)
		}
	}
	return b.String()
}

// checkComplete checks that node id holds every entry that was committed before epoch e.
func (c *Invariants) checkComplete(invariant string, now protocols.Time, id protocols.NodeID, e uint64, what string) {
	// Skip the entries committed in epoch e or later. Node id may be a leader that has already been replaced.
	if n, d := &c.nodes[id], c.order.lastBefore(e); d != nil && !n.requested.hasEntry(d.id) {
		c.fail(invariant, now, id, "it %s %d without entry %v (%s), which node %d delivered in %d at %v; its log ends at %v",
			what, e, d.id, d.command(), d.node, d.epoch, duration(d.at), n.requested.lastID())
	}
}
