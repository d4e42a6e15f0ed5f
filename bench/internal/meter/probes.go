package meter

import "raftzab/protocols"

// Probes numbers the writes of the probes, and knows when each write is due. A probe is a client that writes to one voter
// at a fixed rate, and does not wait for replies (open loop). So outages are measured in the same way for every system.
// The probes take turns, which spaces their writes evenly in time.
type Probes struct {
	servers  int
	interval Time
	start    Time
	next     Time // when the next write is due
	sent     int  // number of writes in this trial

	// seq holds the last sequence number of each probe. A probe's index and session both equal the
	// ID of its server.
	seq []uint32

	baseSeq []uint32 // for each probe, the last sequence number before this trial
}

// Reset plans the writes of a trial. The sequence numbers continue.
func (p *Probes) Reset(servers int, interval, start Time) {
	if p.servers != servers {
		p.seq = make([]uint32, servers+1)
	}
	*p = Probes{servers: servers, interval: interval, start: start, next: start,
		seq: p.seq, baseSeq: append(p.baseSeq[:0], p.seq...)}
}

// Restart plans the writes anew. Those that were sent before no longer count.
func (p *Probes) Restart(start Time) { p.Reset(p.servers, p.interval, start) }

// Postpone delays the writes, unless they have begun.
func (p *Probes) Postpone(d Time) {
	if p.sent == 0 {
		p.Restart(p.start + d)
	}
}

// Next returns when the next write is due.
func (p *Probes) Next() Time { return p.next }

// Advance returns the server of the next write, and moves on to the following one.
func (p *Probes) Advance() NodeID {
	server := NodeID(p.sent%p.servers + 1)
	p.sent++
	p.next = p.timeOf(p.sent)
	return server
}

// timeOf returns when the n-th write of the trial is due, counted from 0.
func (p *Probes) timeOf(n int) Time { return p.start + p.interval*Time(n)/Time(p.servers) }

// countBefore returns the number of writes that are due before a time, which must not precede the first one.
func (p *Probes) countBefore(t Time) int {
	return int(((t-p.start)*Time(p.servers) + p.interval - 1) / p.interval)
}

// FirstFrom is like Next, but passes over the writes before a time.
func (p *Probes) FirstFrom(t Time) Time { return p.timeOf(p.countBefore(max(t, p.next))) }

// SkipBefore leaves out the writes that are due before a time. They keep their numbers, which say when a write was due.
func (p *Probes) SkipBefore(t Time) {
	if t <= p.next {
		return
	}
	end := p.countBefore(t)
	for server := 1; server <= p.servers; server++ {
		turns := func(writes int) int { return (writes + p.servers - server) / p.servers }
		p.seq[server] += uint32(turns(end) - turns(p.sent))
	}
	p.sent, p.next = end, p.timeOf(end)
}

// ResetSequences restarts the sequence numbers. Call it only for new servers.
func (p *Probes) ResetSequences() {
	clear(p.seq)
	clear(p.baseSeq)
}

func (p *Probes) owns(id protocols.RequestID) bool { return int(id.Session) <= p.servers }

// NextID returns the ID of the next request of a server's probe.
func (p *Probes) NextID(server NodeID) protocols.RequestID {
	p.seq[server]++
	return protocols.RequestID{Session: uint32(server), Seq: p.seq[server]}
}

// dueAt returns when a write was due. It returns -1 for a write of an earlier trial.
func (p *Probes) dueAt(id protocols.RequestID) Time {
	earlier := p.baseSeq[id.Session]
	if id.Seq <= earlier {
		return -1
	}
	return p.timeOf(int(id.Seq-earlier-1)*p.servers + int(id.Session-1))
}

// ValueOf returns a value that no other request writes.
func ValueOf(q protocols.RequestID) uint64 { return uint64(q.Session)<<32 | uint64(q.Seq) }
