package run

import (
	"raftzab/bench"
	"raftzab/bench/kv"
	"raftzab/protocols"
)

// A prober runs one client for each voter. These clients are called probes. Each probe writes to its server
// at a fixed rate and does not wait for replies (open loop). So outages are measured in the same way for
// every system. The probes take turns, so that their writes are evenly spaced in time.
type prober struct {
	servers  int
	interval Time
	start    Time
	next     Time // when the next write is due
	sent     int  // number of writes in this trial

	// The field seq holds the last sequence number of each probe. A probe's index and session both equal the
	// ID of its server.
	seq []uint32

	firstSeq []uint32 // for each probe, the sequence number of its first write after t0
	begun    bool
	t0       Time

	// The field outage is the time from t0 to the first success of a write that was sent after t0. It is -1
	// before this success.
	outage Time
}

func (p *prober) reset(servers int, interval, start Time) {
	if p.servers != servers {
		p.servers, p.seq, p.firstSeq = servers, make([]uint32, servers+1), make([]uint32, servers+1)
	}
	p.interval, p.start, p.next, p.sent, p.begun, p.outage = interval, start, start, 0, false, -1
}

// resetSequences restarts the sequence numbers. Call it only for new servers.
func (p *prober) resetSequences() { clear(p.seq) }

func (p *prober) begin(now Time) {
	p.begun, p.t0 = true, now
	for i := range p.seq {
		p.firstSeq[i] = p.seq[i] + 1
	}
}

// wake submits the writes that are due. It returns the time of its next call.
func (p *prober) wake(now Time, h *trialHandler) Time {
	for p.next <= now {
		session := uint32(p.sent%p.servers) + 1
		p.sent++
		p.next = p.start + p.interval*Time(p.sent)/Time(p.servers)
		p.seq[session]++
		h.request = bench.Request{}
		r := &h.request
		r.ID = protocols.RequestID{Session: session, Seq: p.seq[session]}
		r.Key, r.Op, r.Size, r.Value = session, kv.Put, 8, valueOf(r.ID)
		h.post(now, NodeID(session))
	}
	return p.next
}

func (p *prober) onReply(now Time, r *bench.Reply) {
	if p.begun && p.outage < 0 && r.Outcome == bench.OK && r.ID.Seq >= p.firstSeq[r.ID.Session] {
		p.outage = now - p.t0
	}
}

func valueOf(q protocols.RequestID) uint64 { return uint64(q.Session)<<32 | uint64(q.Seq) }
