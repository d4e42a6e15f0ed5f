package run

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"raftzab/bench"
	"raftzab/bench/internal/meter"
	"raftzab/bench/workload"
	"raftzab/internal/catalog/declared"
	"raftzab/internal/fault"
	"raftzab/internal/kv"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/protocols"
)

// This file has the clients of a trial. They only send requests; package meter counts the results.

// beginProbes starts the probes that have waited for the first fault. Each writes within one interval, at the trial's phase.
func (h *trialHandler) beginProbes(now Time) {
	if !h.probesWait {
		return
	}
	h.probesWait = false
	p := &h.meters.Probes
	for p.Restart(now - h.phases.probes); p.Next() < now; {
		h.meters.SkipProbe(p.Advance())
	}
}

// sendProbes submits the writes of the probes that are due.
func (h *trialHandler) sendProbes(now Time) {
	p := &h.meters.Probes
	if h.probesSleep {
		p.SkipBefore(now)
	}
	for p.Next() <= now {
		if server := p.Advance(); h.members().IsVoter(server) && !h.isProbeFutile() && !h.leavesProbeToLeader(now, server) {
			h.sendProbe(now, server)
		} else {
			h.meters.SkipProbe(server)
		}
	}
}

// probesConnect reports whether live probes write only to open their connections, which must not count as part of an outage.
func (h *trialHandler) probesConnect(now Time) bool {
	return h.cell.Mode == Live && now < h.base+h.cell.Settings.Warmup.Time()
}

// isProbeFutile reports whether no server could accept a write that is sent now.
func (h *trialHandler) isProbeFutile() bool {
	if !h.skipsProbes {
		return false
	}
	for _, id := range h.members().Voters {
		status, up := h.sys.Status(id)
		switch {
		case !up && h.schedule.State.IsDown(id):
		case up && status.Role == protocols.Follower && status.Leader != protocols.None && h.isDead(status.Leader):
		case up && status.Role == protocols.Candidate && h.config.Protocol == "zab": // its leader must first synchronize
		default:
			return false
		}
	}
	return true
}

// isDead reports whether a fault has stopped a server. One with a failing disk runs until it gets a write.
func (h *trialHandler) isDead(id NodeID) bool {
	_, runs := h.sys.Status(id)
	return !runs && h.schedule.State.IsDown(id)
}

// maySkipProbes reports whether a simulated probe reaches its server before any election could end.
func (c *Cell) maySkipProbes() bool {
	const nearby = Time(time.Millisecond) // as a round trip
	s := &c.Settings
	return c.Mode == Sim && s.Probe.From == settings.FromFault && slices.Max(s.RoundTrips(settings.Side{})) <= nearby
}

// leavesProbeToLeader reports whether the key probe.leader_only keeps the probe of a server from writing.
func (h *trialHandler) leavesProbeToLeader(now Time, server NodeID) bool {
	switch s := &h.cell.Settings; {
	case !s.Probe.LeaderOnly, h.probesConnect(now):
	case s.Declared != nil && s.Declared.Client == declared.Maelstrom: // its leader is inferred from the writes to all servers
	default:
		status, up := h.sys.Status(server)
		follows := up && status.Active && status.Leader != server && status.Leader != protocols.None
		return follows && h.schedule.State.ReachesQuorum(status.Leader, nil)
	}
	return false
}

// sendProbe submits the next write of the probe of a server.
func (h *trialHandler) sendProbe(now Time, server NodeID) {
	h.request = bench.Request{}
	r := &h.request
	r.ID = h.meters.Probes.NextID(server)
	r.Op = kv.Put
	r.Key = uint32(server)
	r.Size = 8
	r.Value = meter.ValueOf(r.ID)
	h.post(now, server)
}

// workloadClients are the clients of a scenario's [workload].
type workloadClients struct {
	*workload.Population
	trial       *trialHandler
	lead, start Time // start is that much before the end of the warm-up
}

// A clientAPI adapts a trialHandler to the interface that workload clients use.
type clientAPI struct{ *trialHandler }

func (s clientAPI) Submit(now Time, to NodeID, r bench.Request)     { s.submit(now, to, r) }
func (s clientAPI) Disconnect(session uint32, node NodeID)          { s.sys.Disconnect(session, node) }
func (s clientAPI) Status(id NodeID) (st protocols.Status, ok bool) { return s.sys.Status(id) }
func (s clientAPI) IsDown(id NodeID) bool                           { return s.schedule.State.IsDown(id) }

func newWorkloadClients(h *trialHandler) *workloadClients {
	s := &h.cell.Settings
	cfg := workloadConfig(s, h.config.Protocol)
	cfg.Forwards = h.cell.facts().Forwards || (s.Raft.Forward && h.cell.System == "etcd")
	cfg.ServesAlone = h.cell.facts().Protocol == "raft" && cfg.Mode == protocols.ReadLocal
	if max(cfg.Attach, *cfg.Writers) >= workload.Nearest {
		cfg.RoundTrips = &workload.RoundTrips{Readers: s.RoundTrips(s.Readers), Writers: s.RoundTrips(s.Writers)}
	}
	return &workloadClients{trial: h, lead: h.cell.clientLead(), Population: workload.New(cfg, clientAPI{h}, &h.meters)}
}

func (c *workloadClients) reset(*trialHandler) bool { return c != nil }

// wake sends the requests that are due. The workload ends with the observed window.
func (c *workloadClients) wake(now Time) Time {
	if end := c.trial.meters.WindowEnd(); end != 0 {
		c.End(end)
		c.trial.meters.Load.EndAt(end)
	}
	return c.Wake(now)
}

func (c *workloadClients) onReply(now Time, r bench.Reply) { c.Reply(now, r) }

// splitBrainClients send the requests that meter.SplitBrain needs. There is one client for each voter. Their sessions are
// numbered after the sessions of the probes.
type splitBrainClients struct {
	trial       *trialHandler
	voters      int
	seq         []uint32 // for each client, its last sequence number
	pendingRead []uint32 // for each client, the sequence number of its read in flight, or 0
	next        Time     // when to read again
}

func (c *splitBrainClients) reset(h *trialHandler) bool {
	if !h.meters.SplitBrain.NeedsClients() {
		return false
	}
	n := h.cell.Settings.Cluster.Voters
	if len(c.seq) != n+1 {
		c.seq = make([]uint32, n+1)
	}
	*c = splitBrainClients{trial: h, voters: n, seq: c.seq, pendingRead: make([]uint32, n+1)}
	return true
}

func (c *splitBrainClients) wake(now Time) Time {
	meters := &c.trial.meters
	if !meters.SplitBrain.NeedsClients() {
		return 0
	}
	if now < c.next {
		return c.next
	}
	c.next = now + c.trial.config.ProbeInterval
	for _, w := range meters.SplitBrain.DueWrites(now, meters.Election().Winner) {
		w.OnSent(now, c.submit(now, w.Server, kv.Put))
	}
	for id := NodeID(1); int(id) <= c.voters; id++ {
		if c.pendingRead[id] == 0 {
			c.pendingRead[id] = c.submit(now, id, kv.Get).Seq
		}
	}
	return c.next
}

func (c *splitBrainClients) submit(now Time, server NodeID, op uint8) protocols.RequestID {
	c.seq[server]++
	id := protocols.RequestID{Session: uint32(c.voters) + uint32(server), Seq: c.seq[server]}
	command := protocols.Command{ID: id, Key: meter.SplitBrainKey, Op: op, Size: 8, Value: meter.ValueOf(id)}
	c.trial.submit(now, server, bench.Request{Command: command})
	return id
}

func (c *splitBrainClients) onReply(now Time, r bench.Reply) {
	server := int(r.ID.Session) - c.voters
	if server < 1 || c.pendingRead[server] != r.ID.Seq {
		return
	}
	c.pendingRead[server] = 0
	if r.Outcome == bench.OK {
		c.trial.meters.SplitBrain.OnRead(now, NodeID(server), &r)
	}
}

// A requestSender sends the single operations that a scenario lists as [[request]]. Each operation is sent
// once and never retried. A session answers in order, so a request gets another one if its server still owes a reply.
type requestSender struct {
	trial    *trialHandler
	pending  []int                          // positions of the requests not yet sent, sorted by time
	sent     map[protocols.RequestID]int    // positions of the others
	replies  []string                       // by position
	reserved uint32                         // upper bound of the sessions and keys that other clients use
	last     map[uint32]protocols.RequestID // by session
}

func (q *requestSender) reset(h *trialHandler) bool {
	s := &h.cell.Settings
	*q = requestSender{trial: h}
	if len(s.Requests) == 0 {
		return false
	}
	for i := range s.Requests {
		q.pending, q.replies = append(q.pending, i), append(q.replies, results.Unsent)
	}
	slices.SortStableFunc(q.pending, func(a, b int) int { return cmp.Compare(s.Requests[a].At, s.Requests[b].At) })
	q.sent, q.last = map[protocols.RequestID]int{}, map[uint32]protocols.RequestID{}
	failsDisk := slices.ContainsFunc(s.Faults, func(f settings.FaultSpec) bool { return f.Fail }) // a probe writes once to cause the fsync
	if h.cell.hasProbes() || failsDisk || s.Staged() || s.ChangesMembers() || s.Workload.Clients > 0 {
		all := workloadConfig(s, h.config.Protocol)
		q.reserved = max(all.Sessions(), all.Limit(), 2*uint32(s.Cluster.Voters))
	}
	return true
}

// wake sends the requests that are due, and returns the time of its next call. A request for the leader waits
// until there is a leader.
func (q *requestSender) wake(now Time) (next Time) {
	h := q.trial
	for len(q.pending) > 0 {
		i := q.pending[0]
		r := &h.cell.Settings.Requests[i]
		if at := h.base + r.At.Time(); at > now {
			return at
		}
		to := r.To.Node
		if r.To.Who == fault.Leader {
			to = h.currentLeader()
		}
		if to == protocols.None {
			return now + pollInterval
		}
		command := protocols.Command{ID: q.nextID(to), Key: q.reserved + uint32(cmp.Or(r.Key, 1)), Size: 8, Op: kv.Get}
		if r.Write > 0 {
			command.Op, command.Value = kv.Put, uint64(r.Write)
		}
		q.sent[command.ID], q.replies[i] = i, results.Unanswered
		h.submit(now, to, bench.Request{Command: command, Mode: protocols.ReadMode(max(0, slices.Index(readModes[:], r.Read)))})
		q.pending = q.pending[1:]
	}
	return 0
}

// nextID numbers a request in the first idle session of a server.
func (q *requestSender) nextID(to NodeID) protocols.RequestID {
	for session := q.reserved + uint32(to); ; session += uint32(q.trial.cell.Settings.Cluster.Servers()) {
		if last, isUsed := q.last[session]; !isUsed || q.replies[q.sent[last]] != results.Unanswered {
			q.last[session] = protocols.RequestID{Session: session, Seq: last.Seq + 1}
			return q.last[session]
		}
	}
}

// owns reports whether the request with the given ID came from this sender.
func (q *requestSender) owns(id protocols.RequestID) bool {
	return q.last != nil && id.Session > q.reserved
}

// onReply ignores the replies to other clients.
func (q *requestSender) onReply(_ Time, r bench.Reply) {
	switch i, isOwn := q.sent[r.ID]; {
	case !isOwn:
	case r.Outcome == bench.Refused:
		q.replies[i] = results.Refused
	case r.Outcome == bench.Unknown:
		q.replies[i] = results.Unknown
	case q.trial.cell.Settings.Requests[i].Write > 0:
		q.replies[i] = results.Acknowledged
	default:
		q.replies[i] = fmt.Sprint("value=", r.Value)
	}
}
