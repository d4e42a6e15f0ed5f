package run

import (
	"raftzab/bench"
	"raftzab/bench/fault"
	"raftzab/bench/kv"
	"raftzab/bench/random"
	"raftzab/protocols"
)

// A stage sets a trial up as the Raft paper's figure 16 has it (§9.3), where
// the fault would else find a cluster whose logs are all the same.
//
//  1. Up to the first heartbeats one server alone may stand, or a range of
//     timeouts without randomness would have no leader to lose.
//  2. Half-way through the warm-up a client writes once, and the entry does not
//     reach some followers: messages to them that carry entries of clients are
//     withheld, as where bulk has a slower road than heartbeats. A heartbeat
//     reaches them as ever, is refused for what they lack, and resets their timers.
//  3. From t0 on everything reaches everybody.
//
// The entry is committed, so those that lack it cannot win.
type figure16Setup struct {
	lagging  int
	clock    func() Time
	failover *failoverMeter

	first     NodeID // stands alone at the beginning
	withheld  []bool // by node: entries of clients do not reach it
	committed bool   // the entry is committed
	ended     bool   // t0 has come
	seq       uint32 // of the last write asked for
	retryAt   Time   // when to ask once more, for its leader may be gone

	broadcastAt Time   // when somebody last sent something to all others at once
	broadcaster NodeID // who that was
	sender      NodeID // who sends at present,
	sendingAt   Time   // since when,
	receivers   int    // and to how many
}

// Staged reports whether the settings ask for what figure 16 measures.
func (s *Settings) Staged() bool {
	for i := range s.Faults {
		if s.Faults[i].Phase != "" {
			return true
		}
	}
	return s.Cluster.Behind > 0
}

func (f *figure16Setup) reset(nodes int, seed uint64, trial int) {
	f.first = NodeID(1 + random.Stream(seed, trial, random.Schedule, 3).IntN(nodes))
	f.broadcastAt, f.broadcaster, f.sendingAt = 0, protocols.None, 0
	f.withheld, f.committed, f.ended, f.seq, f.retryAt = make([]bool, nodes+1), f.lagging == 0, false, 0, 0
}

// How long the write that makes servers fall behind may take before it is tried
// again, and how often the stage looks.
const (
	figure16Retry = Time(100_000_000)
	pollInterval  = Time(10_000_000)
)

// wake makes servers fall behind, and returns when to be called again.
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
	f.retryAt = now + figure16Retry
	f.seq++
	clear(f.withheld)
	left := f.lagging
	for _, i := range random.Stream(h.cell.Seed, h.trial, random.Schedule, 4+uint64(f.seq)).Perm(n) {
		if id := NodeID(i + 1); id != leader[0] && left > 0 {
			f.withheld[id] = true
			left--
		}
	}
	session := f.session(n)
	h.submit(now, leader[0], bench.Request{Command: protocols.Command{ID: protocols.RequestID{Session: session, Seq: f.seq},
		Key: session, Size: 8, Op: kv.Put, Value: uint64(f.seq)}})
	return now + pollInterval
}

// session is that of the one write: the probes have those up to the number of servers.
func (f *figure16Setup) session(nodes int) uint32 { return uint32(nodes) + 1 }

func (f *figure16Setup) reply(r bench.Reply, nodes int) {
	if r.ID.Session == f.session(nodes) && r.ID.Seq == f.seq && r.Outcome == bench.OK {
		f.committed = true
	}
}

// sent takes in a message. A leader's heartbeats go out to all others at one
// instant.
func (f *figure16Setup) sent(now Time, from NodeID) {
	if f.ended {
		return
	}
	if from != f.sender || now != f.sendingAt {
		f.sender, f.sendingAt, f.receivers = from, now, 0
	}
	if f.receivers++; f.receivers == f.failover.voters-1 {
		f.broadcastAt, f.broadcaster = now, from
	}
}

// heartbeats is when the leader last sent them; 0: not yet.
func (f *figure16Setup) lastHeartbeat(v fault.View) Time {
	if f.broadcaster == protocols.None {
		return 0
	}
	if s, ok := v.Status(f.broadcaster); !ok || s.Role != protocols.Leader {
		return 0 // candidates speak to all as well
	}
	return f.broadcastAt
}

// end is t0.
func (f *figure16Setup) end() {
	f.ended = true
	clear(f.withheld)
}

// An actor is a replica on the stage.
type figure16Replica[M protocols.Message] struct {
	protocols.Replica[M]
	id                NodeID
	setup             *figure16Setup
	isElectionMessage func(kind uint8) bool
	mayCampaign       bool // it may stand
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
			r.setup.failover.onLeaderMessage(r.setup.clock(), r.id, s.Epoch)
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

// Transfer hands over to another server, where the replica can.
func (r *figure16Replica[M]) Transfer(now Time, to NodeID, out *protocols.Output[M]) {
	if t, ok := r.Replica.(protocols.Transferrer[M]); ok {
		t.Transfer(now, to, out)
	}
	r.withhold(out)
}

// withhold takes back what carries entries of clients to servers that are to be
// behind.
func (r *figure16Replica[M]) withhold(out *protocols.Output[M]) {
	kept := out.Messages[:0]
	for _, m := range out.Messages {
		if !r.setup.withheld[m.To] || r.isElectionMessage(m.Msg.Kind()) {
			kept = append(kept, m)
		}
	}
	out.Messages = kept
}

// broadcast is when a leader last sent its heartbeats; 0: never, or nobody saw it.
func (h *trialHandler) lastHeartbeat() Time {
	if h.figure16 == nil {
		return 0
	}
	return h.figure16.lastHeartbeat(h.sys)
}
