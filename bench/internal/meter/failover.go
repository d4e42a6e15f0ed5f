package meter

import (
	"slices"

	"raftzab/internal/fault"
	"raftzab/internal/machine/reuse"
	"raftzab/internal/model/faultstate"
	"raftzab/internal/results"
	"raftzab/protocols"
)

// A failoverMeter uses the nodes' events to measure how a leader is replaced. It counts from the fault
// that the causeTracker suspects. [results.Trial] defines the reported values.
type failoverMeter struct {
	system  *System
	members *protocols.Members
	faults  *faultstate.State

	counter  roundCounter // points into counters
	counters counters

	begun bool

	// hasFirstTerms is true if the first election begins with terms on the disks. Then oldEpoch is the highest of them minus 1.
	hasFirstTerms bool

	faultAt       Time
	t0            Time   // start of the times: the fault, or the last write that the old leader has acknowledged after it
	oldLeader     NodeID // leader at t0
	oldCrashed    bool   // whether the old leader crashed or lost power
	oldEpoch      uint64
	detectedAt    Time // time when the first server became a candidate
	activeAt      Time
	steppedDownAt Time         // when the old leader stepped down or went down
	heard         announcement // the last time that a voter first heard from the newest leader
	allHeard      bool         // see checkAllHeard
	winner        NodeID
	best          results.Number // see bestWon; judged at once, because the voters can change later
	quorum        int            // size of an election quorum when the winner became active, or 0
	newEpoch      uint64
	votes         int
	refused       int // number of refused votes
	messages      int
	bytes         int
	byType        messageTally // empty without System.MessageTypes
	waitRestarts  int
	rounds        []round     // election rounds since t0
	nodes         []nodeState // indexed by NodeID
}

// An announcement is the first message that a voter gets from a leader.
type announcement struct {
	at     Time
	leader NodeID
	epoch  uint64
}

// A nodeState is what the failoverMeter knows about one node.
type nodeState struct {
	roundsEntered int              // number of rounds that the node began since t0
	round         uint64           // the last round in which the node campaigned or voted since t0
	electedAt     Time             // when the node last won an election since t0
	wonRound      uint64           // round that the node won at electedAt
	status        protocols.Status // the node's status when it last campaigned or voted
	known         bool
	separated     bool   // whether the fault keeps the node out of the election
	heardEpoch    uint64 // epoch of the last new leader that sent the node a message
}

// electionEvents are the events that a failoverMeter needs.
var electionEvents = protocols.Events(protocols.RoleChanged, protocols.RoundBegan, protocols.VoteCast, protocols.VoteRefused,
	protocols.Elected, protocols.Activated, protocols.WaitRestarted, protocols.PreVoteBegan)

func (m *failoverMeter) reset(system *System, members *protocols.Members, faults *faultstate.State, servers int) {
	m.system = system
	m.members = members
	m.faults = faults
	m.nodes = reuse.Zeroed(m.nodes, servers+1)
	m.counter = m.counters.of(system.Protocol)
	m.counter.reset(m)
	m.stop()
}

// stop discards the measurement.
func (m *failoverMeter) stop() {
	clear(m.nodes)
	*m = failoverMeter{system: m.system, members: m.members, faults: m.faults, counter: m.counter, counters: m.counters,
		rounds: m.rounds[:0], byType: m.byType[:0], nodes: m.nodes}
	m.counter.stop()
}

// begin starts the measurement and records t0. It is called just before the fault f is injected.
func (m *failoverMeter) begin(now Time, f fault.Fault, v fault.View) {
	m.begun, m.faultAt, m.t0 = true, now, now
	for _, id := range m.members.Voters {
		s, ok := v.Status(id)
		m.nodes[id].status, m.nodes[id].known = s, ok
		leads := ok && s.Role == protocols.Leader && s.Active
		if leads && (m.oldLeader == 0 || s.Epoch > m.oldEpoch) { // a deposed leader may not know it yet
			m.oldLeader, m.oldEpoch = id, s.Epoch
		}
		if ok && s.Role == protocols.Candidate {
			m.detectedAt = now // the server was already a candidate before the fault
		}
	}
	m.oldCrashed = (f.Kind.Has(fault.Stops) || f.Fail) && slices.Contains(f.Nodes, m.oldLeader)
	for _, id := range separatedServers(f, m.oldLeader) {
		m.nodes[id].separated = true
	}
	m.counter.begin(v)
}

// beginFirstElection starts the measurement of a trial without faults. A first leader counts only if its term is at least
// the highest initial term, because any other leader will be deposed.
func (m *failoverMeter) beginFirstElection(start Time, firstTerm uint64) {
	m.begun = true
	m.faultAt, m.t0 = start, start
	if firstTerm > 0 {
		m.hasFirstTerms = true
		m.oldEpoch = firstTerm - 1
	}
}

// detection returns when the first phase of the election ended, or 0. A server can campaign while the old leader still commits.
func (m *failoverMeter) detection() Time {
	if m.detectedAt == 0 {
		return 0
	}
	return max(m.detectedAt, m.t0)
}

// inProgress reports whether t0 has passed and no new leader is active yet.
func (m *failoverMeter) inProgress() bool { return m.begun && m.winner == 0 }

// onFault handles a repair that happens before a new leader is active. The repaired servers then count as
// participants in the election.
func (m *failoverMeter) onFault(f *fault.Fault) {
	wakesServers := f.Kind == fault.Restart || f.Kind == fault.Resume
	for id := range m.nodes {
		back := f.Kind == fault.Heal || (wakesServers && slices.Contains(f.Nodes, NodeID(id)))
		if back && m.winner == 0 {
			m.nodes[id].separated = false
		}
	}
}

func (m *failoverMeter) observe(now Time, node NodeID, ev *protocols.Event, v fault.View) {
	s := &m.nodes[node]
	now = max(now, m.faultAt) // live events can arrive late
	if ev.Kind == protocols.RoleChanged && node == m.oldLeader && ev.Role != protocols.Leader {
		m.onStepDown(now)
	}
	m.counter.observe(node, *ev, v)
	if !m.inProgress() {
		return
	}
	switch ev.Kind {
	case protocols.RoleChanged:
		detects := ev.Role == protocols.Candidate && node != m.oldLeader && m.counter.canCampaign(node)
		if detects && m.detectedAt == 0 {
			m.detectedAt = now
		}
	case protocols.RoundBegan:
		s.roundsEntered++
		s.round = ev.Epoch
		s.status, s.known = v.Status(node)
	case protocols.VoteCast:
		m.votes++
		s.round = ev.Epoch
		r := m.findOrAddRound(ev.Epoch)
		r.voters |= 1 << node
		if m.members.IsVoter(node) {
			r.votes.Cast(node, ev.Peer)
		}
		s.status, s.known = v.Status(node)
	case protocols.VoteRefused:
		m.refused++
		s.status, s.known = v.Status(node)
	case protocols.Elected:
		s.electedAt, s.wonRound = now, ev.Epoch
		m.findOrAddRound(ev.Epoch).won = true
	case protocols.WaitRestarted:
		m.waitRestarts++
	case protocols.Activated:
		anyEpochCounts := m.oldLeader == 0 && !m.hasFirstTerms
		if anyEpochCounts || ev.Epoch > m.oldEpoch {
			m.activeAt, m.winner, m.newEpoch = now, node, ev.Epoch
			m.best = m.bestWon()
			m.quorum = m.faults.Quorums.ElectionSize(m.members)
			m.counter.finish(v)
		}
	}
}

// onStepDown records that the old leader has stepped down or is down.
func (m *failoverMeter) onStepDown(now Time) {
	if m.begun && m.steppedDownAt == 0 {
		m.steppedDownAt = now
	}
}

// onLeaderMessage records that a node received a message from the leader of an epoch.
func (m *failoverMeter) onLeaderMessage(now Time, node, leader NodeID, epoch uint64) {
	if !m.begun || m.allHeard {
		return
	}
	isAwaited := m.members.IsVoter(node) && node != m.oldLeader
	isNews := epoch > m.oldEpoch && epoch > m.nodes[node].heardEpoch
	if !isAwaited || !isNews {
		return
	}
	m.nodes[node].heardEpoch = epoch
	if epoch >= m.heard.epoch {
		m.heard = announcement{now, leader, epoch}
		m.checkAllHeard()
	}
}

// checkAllHeard notices when all voters that the newest leader can reach have heard from it, apart from the old leader. The
// column paper_ms ends with the last of these messages.
func (m *failoverMeter) checkAllHeard() {
	leader, epoch := m.heard.leader, m.heard.epoch
	if leader == protocols.None {
		leader, epoch = m.winner, m.newEpoch
	}
	if leader == protocols.None || m.allHeard {
		return
	}
	hasYetToHear := func(id NodeID) bool {
		isFollower := id != leader && id != m.oldLeader
		return isFollower && m.nodes[id].heardEpoch < epoch && m.faults.Connected(leader, id, nil)
	}
	m.allHeard = !slices.ContainsFunc(m.members.Voters, hasYetToHear) && m.faults.ReachesQuorum(leader, nil)
}

// onSent counts a sent election message. It ignores messages from the old leader. While the old leader is
// down, onSent also ignores messages to it. A real server would have no connection for these messages.
func (m *failoverMeter) onSent(from, to NodeID, kind uint8, size int, v fault.View) {
	if !m.inProgress() {
		return
	}
	m.counter.onSent(from, to, kind, v)
	if !m.system.IsElectionMessage(kind) {
		return
	}
	if from == m.oldLeader || (to == m.oldLeader && m.faults.IsDown(to)) {
		return
	}
	m.messages++
	m.bytes += size
	if m.system.MessageTypes != nil {
		m.byType.add(kind, size)
	}
}

// report fills the meter's columns. It omits phases that did not end. If seesMessages is false, it also omits
// the counts of messages and internal waits.
func (m *failoverMeter) report(row *Row, seesMessages bool) {
	if m.detectedAt != 0 {
		row.DetectMS = Milliseconds(m.detection() - m.t0)
	}
	if m.allHeard && m.heard.at != 0 {
		row.PaperMS = Milliseconds(m.heard.at - m.t0)
	}
	if m.winner == 0 {
		return
	}
	w := &m.nodes[m.winner]
	row.ElectMS = Milliseconds(m.activeAt - m.t0)
	if m.steppedDownAt != 0 && !m.oldCrashed {
		row.OverlapMS = Milliseconds(m.steppedDownAt - m.activeAt)
	}
	if m.detectedAt != 0 && w.electedAt >= m.detectedAt {
		row.VoteMS = Milliseconds(w.electedAt - m.detection())
		row.ActivateMS = Milliseconds(m.activeAt - w.electedAt)
	}
	row.Leader = results.Number(m.winner)
	row.BestLeader = m.best
	if m.votes > 0 {
		row.Votes = results.Number(m.votes)
	}
	if seesMessages {
		row.Messages, row.Bytes = results.Number(m.messages), results.Number(m.bytes)
	}
	m.reportWire(row)
	m.counter.report(row, seesMessages)
}

// bestWon returns 1 if the winner was the most up-to-date of the remaining voters, and 0 otherwise. It
// returns None if the winner's status is unknown. For each server it uses the status from when the server
// last campaigned or voted, because the winner's log is copied to the others afterwards.
func (m *failoverMeter) bestWon() results.Number {
	if !m.nodes[m.winner].known {
		return results.None
	}
	for _, id := range m.members.Voters {
		s := &m.nodes[id]
		isRival := id != m.winner && id != m.oldLeader && !s.separated
		if isRival && s.known && m.counter.isBetter(id) {
			return 0
		}
	}
	return 1
}
