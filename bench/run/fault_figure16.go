package run

import (
	"raftzab/bench"
	"raftzab/internal/fault"
	"raftzab/internal/kv"
	"raftzab/internal/random"
	"raftzab/protocols"
)

// A figure16Setup prepares a trial as in figure 16 of the Raft paper (§9.3). It makes some followers lag.
// Otherwise all logs would be equal at t0, the time of the fault.
//
//  1. Until the first heartbeats, only one server may campaign. Without this rule, servers with equal and
//     fixed timeouts would never elect a first leader.
//  2. Halfway through the warm-up, a client writes one entry. The setup chooses some followers, and drops the
//     messages that would bring them the entry. Heartbeats still reach the chosen followers. They reject the
//     heartbeats but reset their election timers.
//  3. From t0 on, all messages are delivered.
//
// The entry is committed, so the followers that lack it cannot win the election.
type figure16Setup struct {
	lagging int
	clock   func() Time
	trial   *trialHandler

	first     NodeID // the only server that may campaign at the start
	withheld  []bool // for each node, whether client entries are withheld from it
	committed bool   // whether the setup's write is committed
	ended     bool   // whether t0 has passed
	seq       uint32 // sequence number of the last write
	retryAt   Time   // when to repeat the write, in case the leader has changed

	broadcastAt Time   // time of the last broadcast to all other voters
	broadcaster NodeID // sender of the last broadcast
	sender      NodeID // sender of the last message
	sendingAt   Time   // time of the last message
	receivers   int    // number of messages that the last sender sent at sendingAt
}

func (f *figure16Setup) reset(voters, servers int, seed uint64, trial int) {
	f.first = NodeID(1 + random.Stream(seed, trial, random.Schedule, 3).IntN(voters))
	f.broadcastAt, f.broadcaster, f.sendingAt = 0, protocols.None, 0
	f.withheld, f.committed, f.ended, f.seq, f.retryAt = make([]bool, servers+1), f.lagging == 0, false, 0, 0
}

// figure16Retry is the time after which a figure16Setup first repeats its write. It doubles, because a write can take longer.
// The constant pollInterval is the time between two checks while a trial waits, for example for a leader.
const (
	figure16Retry = Time(100_000_000)
	pollInterval  = Time(10_000_000)
)

// wake chooses the lagging followers and submits the write that they will miss. It returns the time of its
// next call.
func (f *figure16Setup) wake(now Time, h *trialHandler) Time {
	s := &h.cell.Settings
	if start := h.base + s.Warmup.Time()/2; now < start {
		return start
	}
	n := s.Cluster.Voters
	leader := (fault.Target{Who: fault.Leader}).Resolve(n, h.sys, nil)
	if now < f.retryAt || len(leader) == 0 {
		return now + pollInterval
	}
	f.retryAt = now + figure16Retry<<min(f.seq, 20)
	f.seq++
	clear(f.withheld)
	left := f.lagging
	for _, i := range random.Stream(h.cell.Seed, h.trial, random.Schedule, 4+uint64(f.seq)).Perm(n) {
		if id := NodeID(i + 1); id != leader[0] && left > 0 {
			f.withheld[id] = true
			left--
		}
	}
	session := f.sessionID(n)
	h.submit(now, leader[0], bench.Request{Command: protocols.Command{ID: protocols.RequestID{Session: session, Seq: f.seq},
		Key: session, Size: 8, Op: kv.Put, Value: uint64(f.seq)}})
	return now + pollInterval
}

// sessionID returns the session of the setup's write. The probes use one lower session for each node.
func (f *figure16Setup) sessionID(nodes int) uint32 { return uint32(nodes) + 1 }

func (f *figure16Setup) onReply(r bench.Reply, nodes int) {
	if r.ID.Session == f.sessionID(nodes) && r.ID.Seq == f.seq && r.Outcome == bench.OK {
		f.committed = true
	}
}

// onSent records a sent message in order to detect heartbeats. A leader sends its heartbeats to all other
// voters at the same instant.
func (f *figure16Setup) onSent(now Time, from NodeID) {
	if from != f.sender || now != f.sendingAt {
		f.sender, f.sendingAt, f.receivers = from, now, 0
	}
	f.receivers++
	if f.receivers == len(f.trial.members().Voters)-1 {
		f.broadcastAt, f.broadcaster = now, from
	}
}

// lastHeartbeat returns the time of the leader's last heartbeats, or 0 if the leader has sent none.
func (f *figure16Setup) lastHeartbeat(v fault.View) Time {
	if f.broadcaster == protocols.None {
		return 0
	}
	if s, ok := v.Status(f.broadcaster); !ok || s.Role != protocols.Leader {
		return 0 // the broadcast was no heartbeat, because its sender is not the leader
	}
	return f.broadcastAt
}

// stopWithholding lets all messages through again. The handler calls it at t0.
func (f *figure16Setup) stopWithholding() {
	f.ended = true
	clear(f.withheld)
}

// A figure16Replica wraps a replica and applies the rules of a figure16Setup to it.
type figure16Replica[M protocols.Message] struct {
	protocols.Replica[M]
	id                NodeID
	setup             *figure16Setup
	isElectionMessage func(kind uint8) bool
	mayCampaign       bool // whether the replica has heard from a leader, which enables its timers
	booted            bool
}

func (r *figure16Replica[M]) Wake(now Time, out *protocols.Output[M]) {
	if r.booted && !r.mayCampaign && r.id != r.setup.first && !r.setup.ended {
		out.Wake = now + pollInterval
		return
	}
	r.booted = true
	r.Replica.Wake(now, out)
	r.withhold(out)
}

func (r *figure16Replica[M]) Receive(now Time, from NodeID, m M, out *protocols.Output[M]) {
	r.Replica.Receive(now, from, m, out)
	r.withhold(out)
	if !r.mayCampaign || r.setup.ended {
		if s := r.Replica.Status(); s.Leader == from && from != r.id {
			r.mayCampaign = true
			r.setup.trial.meters.OnLeaderMessage(r.setup.clock(), r.id, from, s.Epoch)
		}
	}
}

func (r *figure16Replica[M]) Disconnected(now Time, peer NodeID, out *protocols.Output[M]) {
	r.Replica.Disconnected(now, peer, out)
	r.withhold(out)
}

func (r *figure16Replica[M]) Propose(now Time, commands []protocols.Command, out *protocols.Output[M]) {
	r.Replica.Propose(now, commands, out)
	r.withhold(out)
}

func (r *figure16Replica[M]) Persisted(now Time, seq uint64, out *protocols.Output[M]) {
	r.Replica.Persisted(now, seq, out)
	r.withhold(out)
}

// Transfer calls Transfer of the wrapped replica, if the replica supports leadership transfer.
func (r *figure16Replica[M]) Transfer(now Time, to NodeID, out *protocols.Output[M]) {
	if t, ok := r.Replica.(protocols.Transferrer[M]); ok {
		t.Transfer(now, to, out)
	}
	r.withhold(out)
}

// withhold removes the messages that carry client entries to lagging followers. It edits out.Messages in
// place.
func (r *figure16Replica[M]) withhold(out *protocols.Output[M]) {
	kept := out.Messages[:0]
	for _, m := range out.Messages {
		if !r.setup.withheld[m.To] || r.isElectionMessage(m.Msg.Kind()) {
			kept = append(kept, m)
		}
	}
	out.Messages = kept
}

// lastHeartbeat returns the time of the leader's last heartbeats. It returns 0 if the leader has sent none,
// or if the trial does not observe heartbeats.
func (h *trialHandler) lastHeartbeat() Time {
	if h.figure16 == nil {
		return 0
	}
	return h.figure16.lastHeartbeat(h.sys)
}
