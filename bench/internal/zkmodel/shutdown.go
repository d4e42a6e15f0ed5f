package zkmodel

import "raftzab/zab"

// A learner that has lost its leader syncs its queued transactions before it looks for a new one
// (SyncRequestProcessor.shutdown). Until then it answers votes with its old leader, so a faster peer has to repeat its vote.

func (r *Replica) isFlushing() bool { return r.leaving && r.disk.isBusy() }

// awaitsFlush holds back a task that ends the connection to the leader, and that leader's later tasks, while the disk is busy.
func (r *Replica) awaitsFlush(t *task) bool {
	ends := t.kind == disconnect || t.msg.Type == zab.Close || len(r.afterFlush) > 0
	if !ends || !r.disk.isBusy() || !r.isServingLearner() || t.peer != r.status.Leader {
		return false
	}
	r.afterFlush = append(r.afterFlush, *t)
	r.leaving, r.wake = true, 0
	return true
}

// finishFlush continues a shutdown that has waited for the disk.
func (r *Replica) finishFlush(now Time, out *Output) {
	held := r.afterFlush
	r.afterFlush = nil
	r.leaving = len(held) == 0 // after a timeout, the next Wake ends the role
	for i := range held {
		r.perform(now, &held[i], out)
	}
	r.wake = max(r.wake, now+1)
	r.setWake(out)
}
