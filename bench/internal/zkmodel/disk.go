package zkmodel

import "raftzab/protocols"

// A disk separates two writes that our Zab covers with one fsync. ZooKeeper keeps currentEpoch in a file of its own, so a
// learner first syncs the snapshot or transactions that it has received, and then the epoch (Learner.syncWithLeader).
type disk struct {
	held  []protocols.Write // currentEpoch and all later writes
	after uint64            // the write that they wait for

	written, durable uint64 // the latest write, and the latest one that is synced
}

func (d *disk) isBusy() bool { return d.durable < d.written }

// holdEpoch takes the writes with which a learner has answered NEWLEADER, from the index first on.
func (d *disk) holdEpoch(first int, out *Output) {
	if last := len(out.Writes) - 1; last > first {
		d.after = out.Writes[last-1].Seq
		d.hold(last, out)
	}
}

// hold moves the writes from the index first on out of the output.
func (d *disk) hold(first int, out *Output) {
	d.held = append(d.held, out.Writes[first:]...)
	out.Writes = out.Writes[:first]
}

// release passes the held writes to the driver once the history is durable.
func (d *disk) release(durable uint64, out *Output) {
	d.durable = durable
	if len(d.held) > 0 && durable >= d.after {
		out.Writes = append(out.Writes, d.held...)
		d.held = d.held[:0]
	}
}
