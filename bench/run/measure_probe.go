package run

import (
	"slices"

	"raftzab/bench"
	"raftzab/bench/kv"
	"raftzab/protocols"
	"raftzab/results"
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

	baseSeq []uint32 // for each probe, the last sequence number before this trial
}

func (p *prober) reset(servers int, interval, start Time) {
	if p.servers != servers {
		p.servers, p.seq = servers, make([]uint32, servers+1)
	}
	p.interval, p.start, p.next, p.sent = interval, start, start, 0
	p.baseSeq = append(p.baseSeq[:0], p.seq...)
}

// resetSequences restarts the sequence numbers. Call it only for new servers.
func (p *prober) resetSequences() {
	clear(p.seq)
	clear(p.baseSeq)
}

// wake submits the writes that are due. It returns the time of its next call.
func (p *prober) wake(now Time, h *trialHandler) Time {
	for p.next <= now {
		session := uint32(p.sent%p.servers) + 1
		p.sent++
		p.next = p.start + p.interval*Time(p.sent)/Time(p.servers)
		if server := NodeID(session); h.members().IsVoter(server) {
			p.write(now, h, server)
		} else {
			p.nextID(server) // the number of a write says when it was due
			h.timeline.skipWrite(server)
		}
	}
	return p.next
}

// write submits the next write of the probe of a server.
func (p *prober) write(now Time, h *trialHandler, server NodeID) {
	h.request = bench.Request{}
	r := &h.request
	r.ID = p.nextID(server)
	r.Key, r.Op, r.Size, r.Value = uint32(server), kv.Put, 8, valueOf(r.ID)
	h.post(now, server)
}

func (p *prober) owns(id protocols.RequestID) bool { return int(id.Session) <= p.servers }

// nextID returns the ID of the next request of a server's probe.
func (p *prober) nextID(server NodeID) protocols.RequestID {
	p.seq[server]++
	return protocols.RequestID{Session: uint32(server), Seq: p.seq[server]}
}

// dueAt returns when a write was due. It returns -1 for a write of an earlier trial.
func (p *prober) dueAt(id protocols.RequestID) Time {
	earlier := p.baseSeq[id.Session]
	if id.Seq <= earlier {
		return -1
	}
	n := Time(id.Seq-earlier-1)*Time(p.servers) + Time(id.Session-1)
	return p.start + p.interval*n/Time(p.servers)
}

func valueOf(q protocols.RequestID) uint64 { return uint64(q.Session)<<32 | uint64(q.Seq) }

// An outageMeter measures the time from a fault to the first success of a write that a probe sent after it.
type outageMeter struct {
	begun, ended bool
	t0, length   Time
	firstSeq     []uint32 // for each probe, the sequence number of its first write after t0
}

// stop discards the measurement.
func (m *outageMeter) stop() { m.begun, m.ended = false, false }

func (m *outageMeter) begin(now Time, p *prober) {
	m.begun, m.ended, m.t0, m.firstSeq = true, false, now, m.firstSeq[:0]
	for _, seq := range p.seq {
		m.firstSeq = append(m.firstSeq, seq+1)
	}
}

func (m *outageMeter) onReply(now Time, r *bench.Reply) {
	if m.begun && !m.ended && r.Outcome == bench.OK && r.ID.Seq >= m.firstSeq[r.ID.Session] {
		m.ended, m.length = true, now-m.t0
	}
}

// A longestOutage measures the outage after each of several faults, and keeps the longest.
type longestOutage struct {
	begun bool
	open  []Time // times of the faults after which no write has succeeded yet, in order
	most  Time   // the longest outage that has ended
}

func (l *longestOutage) reset() { *l = longestOutage{open: l.open[:0]} }

func (l *longestOutage) begin(now Time) { l.begun, l.open = true, append(l.open, now) }

// onWrite records the acknowledgement of a write that was due at the given time.
func (l *longestOutage) onWrite(now, due Time) {
	if ended, _ := slices.BinarySearch(l.open, due+1); ended > 0 {
		l.most = max(l.most, now-l.open[0])
		l.open = slices.Delete(l.open, 0, ended)
	}
}

// longest returns the longest outage. It returns None if there was no fault, or if that outage has not ended.
func (l *longestOutage) longest(now Time) results.Number {
	if l.most == 0 || len(l.open) > 0 && now-l.open[0] > l.most {
		return results.None
	}
	return milliseconds(l.most)
}
