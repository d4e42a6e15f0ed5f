package sim

import (
	"fmt"

	"raftzab/bench/node"
	"raftzab/internal/episode"
	"raftzab/internal/kv"
	"raftzab/internal/network"
	"raftzab/internal/random"
	"raftzab/internal/trace"
	"raftzab/protocols"
)

// A host is one simulated machine. Its process can stop and restart, and its disk survives a restart. An
// incarnation is one run of the process, from its start to its stop.
type host[M protocols.Message] struct {
	id           NodeID
	up           bool
	paused       bool
	refuses      bool             // the machine is on without the process, and refuses connections
	incarnation  uint32           // counts the starts and stops; odd while the process runs
	node         *node.Node[M]    // nil before the first start
	replicaRand  random.Generator // random numbers of the replica
	streams      []uint32         // for each peer, the number of the stream that this host uses
	usedStreams  []uint32         // for each peer, the highest number of a stream that carried a message
	deferred     []*event[M]      // events that became due during the pause
	pausedAt     Time             // start of the pause
	cpu          processor[M]
	batch        batch[M]
	tracedStatus protocols.Status // last status reported to Config.Trace
	status       protocols.Status // valid if hasStatus; probes and polls ask many times between two steps
	hasStatus    bool

	clock       clock
	wakeAt      Time // local time for which the node has set its timer
	timerAt     Time // time of the earliest queued timer event
	delayedWake Time // value of wakeAt when delayTimer last postponed the timer, or 0
	timerRand   random.Generator

	disk          protocols.Recovered
	snapshots     []*kv.Image         // durable snapshots, not older than disk.Snapshot
	incoming      []partialSnapshot   // snapshots that are being received
	writeSnapshot protocols.EntryID   // ID of the snapshot that the last requested write refers to
	writes        []protocols.Write   // requested writes that are not yet durable
	syncCount     int                 // number of writes that the current fsync covers
	syncEnd       Time                // time at which the current fsync completes
	syncCause     cause               // cause of the writes that the current fsync covers
	pendingCause  cause               // cause of the writes that wait for the next fsync
	saving        *kv.Image           // snapshot that is being saved, or nil
	saveEnd       Time                // time at which the snapshot being saved becomes durable
	fsync         random.Distribution // current latency of an fsync
	failNext      bool                // the next fsync will fail
	diskRand      random.Generator

	// These are set only while tracing.
	timers                   []timerOrigin
	thisSync, nextSync, save *episode.Wait
	restarted                *episode.Wait   // see followTicks
	lastSent                 []*episode.Wait // by receiver
}

func newHost[M protocols.Message](id NodeID, n int) *host[M] {
	return &host[M]{id: id, streams: make([]uint32, n+1), usedStreams: make([]uint32, n+1), lastSent: make([]*episode.Wait, n+1)}
}

func (h *host[M]) reset(fsync random.Distribution, seed uint64, trial int) {
	h.up, h.paused, h.refuses, h.incarnation = false, false, false, 0
	clear(h.streams)
	clear(h.usedStreams)
	h.deferred, h.wakeAt, h.timerAt, h.delayedWake, h.clock = h.deferred[:0], 0, 0, 0, clock{}
	// The array of entries can be reused, because the replica does not keep the array after bootNode.
	h.disk, h.writeSnapshot = protocols.Recovered{Entries: h.disk.Entries[:0]}, protocols.EntryID{}
	h.cpu.reset()
	h.batch.reset()
	h.snapshots, h.saving, h.incoming = h.snapshots[:0], nil, h.incoming[:0]
	h.writes, h.syncCount, h.fsync, h.failNext = h.writes[:0], 0, fsync, false
	h.pendingCause = cause{}
	h.diskRand.Start(seed, trial, random.Disk, uint64(h.id))
	h.timerRand.Start(seed, trial, random.Timer, uint64(h.id))
}

// schedule queues an event for the host's current process. The event is ignored if that process stops first.
func (c *Cluster[M]) schedule(h *host[M], k kind, at Time) {
	c.plan(c.pool.get(k, h.id, protocols.None, h.incarnation), at)
}

// startProcess starts the host's process. The streams of the new process get higher numbers than all earlier
// streams. So a peer that uses an older stream detects that its stream is broken. If the older stream carried
// no message, the peer switches to the new stream without noticing.
func (c *Cluster[M]) startProcess(h *host[M]) {
	h.up, h.refuses = true, false
	h.incarnation++
	h.wakeAt, h.timerAt, h.delayedWake = 0, 0, 0
	if c.clients != nil {
		c.clients.Start(c.now, h.id)
	}
	// Drop the packets that were still unsent at the restart. After Renew they could overtake earlier packets
	// of their stream that are still in flight.
	c.dropUnsent(h.id)
	for p := 1; p < len(c.hosts); p++ {
		if NodeID(p) == h.id {
			continue
		}
		c.renewStreams(h.id, NodeID(p))
		c.streams++
		h.streams[p], h.usedStreams[p] = c.streams, 0
		if peer := c.hosts[p]; peer.up && peer.usedStreams[h.id] < peer.streams[h.id] {
			peer.streams[h.id] = c.streams
		}
	}
}

// bootNode creates the node of a newly started process from the state on the disk.
func (c *Cluster[M]) bootNode(h *host[M]) {
	rec := h.disk
	snapshot := h.snapshotAt(rec.Snapshot.At)
	h.writeSnapshot = rec.Snapshot.At
	if snapshot != nil {
		rec.Snapshot = snapshot.Snapshot()
	}
	if c.tracing {
		c.emitTrace(trace.Event{Kind: trace.Boot, Node: h.id, Text: fmt.Sprintf("boots from registers %v, log %v..%v", h.disk.Registers[:2], h.disk.Base, lastEntry(&h.disk))})
	}
	h.tracedStatus = noStatus
	h.timers, h.nextSync, h.restarted = nil, nil, nil
	clear(h.lastSent)
	if c.cfg.Witness != nil {
		c.cfg.Witness.Booted(c.now, h.id, rec)
	}
	replica := c.cfg.New(h.id, rec, h.replicaRand.Start(c.seed, c.trial, random.Replica, uint64(h.id)<<32|uint64(h.incarnation)))
	if h.node != nil {
		h.node.Restart(replica, snapshot)
	} else {
		h.node = node.New(h.id, replica, snapshot, c.cfg.Images, h.snapshotAt)
		h.node.IgnoreSizes, h.node.Service = !c.cfg.ValueSizes, c.cfg.Service
		if w := c.cfg.Witness; w != nil {
			h.node.Delivered = func(restore protocols.EntryID, committed []protocols.Entry) {
				w.Delivered(c.now, h.id, restore, committed)
			}
		}
	}
	h.node.Wake(h.clock.localTime(c.now), &c.out)
	c.carryOut(h)
}

func lastEntry(r *protocols.Recovered) protocols.EntryID {
	if n := len(r.Entries); n > 0 {
		return r.Entries[n-1].ID
	}
	return r.Base
}

// stopProcess stops the host's process. The disk may have completed writes that it has not yet reported. A
// random prefix of the pending writes therefore survives, possibly none or all of them.
func (c *Cluster[M]) stopProcess(h *host[M]) {
	for _, w := range [...]*episode.Wait{h.thisSync, h.nextSync, h.save} {
		if w != nil && w.To == 0 && w.Due == 0 {
			w.Due = c.now
		}
	}
	kept := h.diskRand.IntN(len(h.writes) + 1)
	for i := range kept {
		h.applyWrite(&h.writes[i])
	}
	h.dropVolatile()
	if c.tracing {
		c.emitTrace(trace.Event{Kind: trace.Stop, Node: h.id, Text: fmt.Sprintf("dies; %d of %d writes under way are durable", kept, len(h.writes))})
	}
	h.writes, h.syncCount, h.pendingCause = h.writes[:0], 0, cause{}
	// Return the deferred events and the processor's events to the queue. They are then handled like any
	// other event for a stopped process.
	c.resumeHost(h)
	for _, e := range h.cpu.waiting[h.cpu.head:] {
		c.queue.restore(e)
	}
	h.cpu.reset()
	if c.batches {
		c.restoreInput(h)
		c.dropOutput(h)
	}
	h.up = false
	h.incarnation++
	for p := 1; p < len(c.hosts); p++ {
		c.streams++
		h.streams[p] = c.streams
	}
}

// carryOut executes the node's output. Messages that the node sends to itself are delivered at once. The
// method repeats until the node produces no more output.
func (c *Cluster[M]) carryOut(h *host[M]) {
	for i := 0; ; i++ {
		h.hasStatus = false
		for k := 0; k < len(c.out.Messages); k++ {
			if m := &c.out.Messages[k]; m.To == h.id {
				c.local = append(c.local, m.Msg)
			} else {
				c.send(h, m)
			}
		}
		c.out.Messages = c.out.Messages[:0]
		if len(c.out.Writes) > 0 {
			c.queueWrites(h)
		}
		if len(c.out.Events) > 0 {
			c.collectEvents(h)
		}
		h.wakeAt, c.out.Wake = c.out.Wake, 0
		if i == len(c.local) {
			break
		}
		h.node.Receive(h.clock.localTime(c.now), h.id, &c.local[i], &c.out)
	}
	c.local = c.local[:0]
	if c.tracing {
		c.endStep(h)
		c.traceState(h)
	}
	if h.syncCount == 0 && len(h.writes) > 0 && !h.batch.busy { // A batch starts the fsync at its end.
		c.sync(h)
	}
	if h.node.Save != nil && h.saving == nil {
		h.saving, h.node.Save = h.node.Save, nil
		if c.tracing {
			h.save = c.beginWait(episode.Fsync, h.id, protocols.None)
		}
		c.scheduleSaveEnd(h, c.now+3*h.diskRand.Draw(&h.fsync))
	}
	if len(h.node.Replies) > 0 {
		c.sendReplies(h)
	}
	if h.wakeAt != 0 && !h.isTimerArmed() {
		c.armTimer(h)
	}
}

// queueWrites moves the requested writes from the node's output to the host's disk queue.
func (c *Cluster[M]) queueWrites(h *host[M]) {
	for k := range c.out.Writes {
		w := &c.out.Writes[k]
		if c.cfg.Witness != nil {
			c.cfg.Witness.Wrote(c.now, h.id, *w)
		}
		if w.Snapshot != h.writeSnapshot {
			h.checkSnapshot(w)
		}
		if c.batches {
			h.batch.countLogged(w.Entries)
		}
		if c.cfg.NoRestarts {
			w.Entries = nil
		}
		h.writes = append(h.writes, *w)
	}
	h.pendingCause = h.pendingCause.longer(c.cause)
	c.out.Writes = c.out.Writes[:0]
}

// collectEvents stores the node's events until flushObservations passes them to the handler.
func (c *Cluster[M]) collectEvents(h *host[M]) {
	for k := range c.out.Events {
		if e := &c.out.Events[k]; !c.tracing || c.traceEvent(h, e) {
			c.observed = append(c.observed, observation{})
			o := &c.observed[len(c.observed)-1]
			o.node = h.id
			o.event = *e
		}
	}
	c.out.Events = c.out.Events[:0]
}

// sendReplies sends the node's replies to their clients.
func (c *Cluster[M]) sendReplies(h *host[M]) {
	for i := range h.node.Replies {
		r, e := &h.node.Replies[i], c.pool.get(replyArrived, h.id, protocols.None, 0)
		e.connection = *c.connection(r.ID.Session, h.id)
		e.reply = *r
		e.reply.Hops = c.cause.nextHop().hops
		if c.tracing {
			c.beginReply(e)
		}
		if size := network.ReplySize + int(r.Size); c.batches {
			c.holdOutput(h, e, size)
		} else {
			c.answer(e, size)
		}
	}
	h.node.Replies = h.node.Replies[:0]
}

// isTimerArmed reports whether a queued timer event is certain to fire no later than h.wakeAt.
func (h *host[M]) isTimerArmed() bool {
	return h.timerAt != 0 && !h.clock.changed && h.timerAt <= h.wakeAt
}

// armTimer makes sure that a timer event fires no later than the node has requested.
func (c *Cluster[M]) armTimer(h *host[M]) {
	if h.wakeAt == 0 {
		return
	}
	due := h.clock.runTimeAt(h.wakeAt, c.now)
	if h.timerAt != 0 && (h.timerAt <= due || h.delayedWake == h.wakeAt) {
		return
	}
	h.timerAt = due
	c.schedule(h, timerFired, h.timerAt)
}

// delayTimer postpones an expired timer by a random delay from Config.Timer, and reports whether the timer
// was postponed. Each timer is postponed at most once.
func (c *Cluster[M]) delayTimer(h *host[M]) bool {
	if h.delayedWake == h.wakeAt {
		h.delayedWake = 0
		return false
	}
	d := h.timerRand.Draw(&c.cfg.Timer)
	if d == 0 {
		return false
	}
	h.delayedWake, h.timerAt = h.wakeAt, c.now+d
	c.schedule(h, timerFired, h.timerAt)
	return true
}

// crashProcess stops the process while the machine keeps running. The kernel refuses new connections and
// resets the open connections. Each reset arrives after the earlier messages of its connection.
func (c *Cluster[M]) crashProcess(h *host[M]) {
	c.stopProcess(h)
	h.refuses = true
	if c.clients != nil {
		c.clients.Crash(c.now, h.id)
	}
	if c.datagrams {
		return // there are no connections, so peers do not notice the crash
	}
	for p := 1; p < len(c.hosts); p++ {
		if NodeID(p) == h.id {
			continue
		}
		if c.peersUseTCP {
			c.tcp.dropBacklogs(h.id, NodeID(p))
		}
		c.sendReset(h, NodeID(p), h.streams[p])
	}
}

// failFsync crashes the process because its fsync has failed.
func (c *Cluster[M]) failFsync(h *host[M]) {
	if c.tracing {
		c.emitTrace(trace.Event{Kind: trace.Disk, Node: h.id, Text: "an fsync fails"})
	}
	h.failNext = false
	c.crashProcess(h)
}

// sync starts an fsync that covers all pending writes (group commit).
func (c *Cluster[M]) sync(h *host[M]) {
	h.syncCount = len(h.writes)
	if c.tracing {
		h.thisSync, h.nextSync = h.nextSync, nil
	}
	h.syncCause, h.pendingCause = h.pendingCause, cause{}
	c.scheduleSyncEnd(h, c.now+h.diskRand.Draw(&h.fsync))
}

// scheduleSyncEnd sets the time at which the current fsync completes. It overrides any earlier call.
func (c *Cluster[M]) scheduleSyncEnd(h *host[M], at Time) {
	h.syncEnd = at
	c.schedule(h, fsynced, at)
}

// scheduleSaveEnd sets the time at which the snapshot being saved becomes durable. It overrides any earlier
// call.
func (c *Cluster[M]) scheduleSaveEnd(h *host[M], at Time) {
	h.saveEnd = at
	c.schedule(h, snapshotSaved, at)
}

// setFsync changes the latency of the disk. An operation in progress takes at most one new latency from now
// on. So a disk that a fault has stalled continues when the fault ends.
func (c *Cluster[M]) setFsync(h *host[M], fsync random.Distribution) {
	h.fsync = fsync
	if h.syncCount > 0 && h.syncEnd > c.now {
		if at := c.now + h.diskRand.Draw(&fsync); at < h.syncEnd {
			c.scheduleSyncEnd(h, at)
		}
	}
	if h.saving != nil && h.saveEnd > c.now {
		if at := c.now + 3*h.diskRand.Draw(&fsync); at < h.saveEnd {
			c.scheduleSaveEnd(h, at)
		}
	}
}

// finishSync makes the writes of the current fsync durable, and returns the Seq of the last write.
func (h *host[M]) finishSync() (seq uint64) {
	for i := range h.syncCount {
		h.applyWrite(&h.writes[i])
	}
	seq = h.writes[h.syncCount-1].Seq
	h.writes = h.writes[:copy(h.writes, h.writes[h.syncCount:])]
	h.syncCount = 0
	return seq
}

// finishSave makes the snapshot in h.saving durable. The disk may meanwhile have received the same snapshot
// or a newer one. In that case finishSave drops the snapshot and returns false.
func (h *host[M]) finishSave() (s protocols.Snapshot, ok bool) {
	s = h.saving.Snapshot()
	ok = h.disk.Snapshot.At.Less(s.At)
	if ok {
		h.snapshots = append(h.snapshots, h.saving)
	}
	h.saving = nil
	return s, ok
}
