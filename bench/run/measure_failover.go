package run

import (
	"math/bits"
	"slices"

	"raftzab/bench"
	"raftzab/bench/fault"
	"raftzab/bench/trace"
	"raftzab/internal/ballot"
	"raftzab/protocols"
	"raftzab/results"
)

// An election measures how a leader is replaced, from what the nodes tell.
// All intervals begin with the fault at t0; the terms are those of
// results.Trial.
type failoverMeter struct {
	protocol          string // "raft" or "zab": what a round is, and who is best
	voters            int    // with a vote,
	observers         int    // and without
	begun             bool
	termsDiffer       bool // servers have started in terms of their own, of which oldEpoch is one below the greatest
	t0                Time
	oldLeader         NodeID // the leader at t0
	oldCrashed        bool   // it went down, and was not only cut off
	oldEpoch          uint64
	detectedAt        Time // when the first server gave the leader up
	activeAt          Time
	steppedDownAt     Time   // when the deposed leader left its office
	allHeardAt        Time   // when every other server had heard from a new leader
	heardEpoch        uint64 // the greatest epoch of a new leader that somebody has heard from
	heardCount        int    // how many have, of that one
	winner            NodeID
	newEpoch          uint64
	votes             int
	refused           int // votes
	messages          int
	bytes             int
	waitRestarts      int
	retries           electionRetries
	rounds            []round     // since t0
	nodes             []nodeState // by node
	isElectionMessage func(kind uint8) bool
}

// A round is a term of Raft, or a round of Zab's election (logicalclock).
type round struct {
	number       uint64
	hadCandidate bool
	voters       uint32 // a bit for each
	votes        ballot.Box
	won          bool
}

// A seat is what the measurement knows of one node.
type nodeState struct {
	roundsEntered    int              // times it entered a round since t0
	electedAt        Time             // when it last won, since t0,
	wonRound         uint64           // and which round
	status           protocols.Status // with what data it stood or voted last
	known            bool
	separated        bool   // the fault took it from those that elect
	term             uint64 // Raft: the last one in which somebody voted for it,
	votes            int    // how many did,
	votesWhenElected int    // and how many had when it was last elected
	heardEpoch       uint64 // the last new leader's epoch that it has heard of from that leader itself
}

// electionEvents is what an election listens to.
var electionEvents = protocols.Events(protocols.RoleChanged, protocols.RoundBegan, protocols.VoteCast, protocols.VoteRefused,
	protocols.Elected, protocols.Activated, protocols.WaitRestarted)

func (m *failoverMeter) reset() {
	seats := m.nodes[:0]
	for range m.voters + m.observers + 1 {
		seats = append(seats, nodeState{})
	}
	m.retries.reset(m.voters)
	*m = failoverMeter{protocol: m.protocol, voters: m.voters, observers: m.observers, isElectionMessage: m.isElectionMessage, retries: m.retries, rounds: m.rounds[:0], nodes: seats}
}

// begin marks t0: f is about to strike the leader.
func (m *failoverMeter) begin(now Time, f fault.Fault, v bench.System) {
	m.oldCrashed = f.Kind == fault.Crash || f.Kind == fault.PowerOff
	m.begun, m.t0 = true, now
	for id := NodeID(1); int(id) <= m.voters; id++ {
		s, ok := v.Status(id)
		m.nodes[id].status, m.nodes[id].known = s, ok
		if ok && s.Role == protocols.Leader && s.Active && (m.oldLeader == 0 || s.Epoch > m.oldEpoch) {
			m.oldLeader, m.oldEpoch = id, s.Epoch
		}
		if ok && s.Role == protocols.Candidate {
			m.detectedAt = now // somebody had given it up before
		}
	}
	for _, id := range separated(f, m.oldLeader) {
		m.nodes[id].separated = true
	}
	m.retries.begin(v)
}

// under reports whether the election is under way.
func (m *failoverMeter) inProgress() bool { return m.begun && m.activeAt == 0 }

// repaired takes in that a fault strikes. It may bring servers back in time to elect.
func (m *failoverMeter) onFault(f fault.Fault) {
	for id := range m.nodes {
		back := f.Kind == fault.Heal || (f.Kind == fault.Restart || f.Kind == fault.Resume) && slices.Contains(f.Nodes, NodeID(id))
		if back && m.activeAt == 0 {
			m.nodes[id].separated = false
		}
	}
}

func (m *failoverMeter) observe(now Time, node NodeID, ev *protocols.Event, v bench.System) {
	s := &m.nodes[node]
	now = max(now, m.t0) // what a process did just before the fault may be told just behind it
	if ev.Kind == protocols.RoleChanged && node == m.oldLeader && ev.Role != protocols.Leader {
		m.onStepDown(now)
	}
	m.countVotes(node, ev)
	if !m.inProgress() {
		return
	}
	switch ev.Kind {
	case protocols.RoleChanged:
		if ev.Role == protocols.Candidate && node != m.oldLeader && m.detectedAt == 0 {
			m.detectedAt = now
		}
	case protocols.RoundBegan:
		s.roundsEntered++
		m.round(ev.Epoch).hadCandidate = true
		s.status, s.known = v.Status(node)
	case protocols.VoteCast:
		m.votes++
		r := m.round(ev.Epoch)
		r.voters |= 1 << node
		if int(node) <= m.voters {
			r.votes.Cast(node, ev.Peer)
		}
		s.status, s.known = v.Status(node)
	case protocols.VoteRefused:
		m.refused++
		s.status, s.known = v.Status(node)
	case protocols.Elected:
		s.electedAt, s.wonRound = now, ev.Epoch
		m.round(ev.Epoch).won = true
	case protocols.WaitRestarted:
		m.waitRestarts++
	case protocols.Activated:
		if m.oldLeader == 0 && !m.termsDiffer || ev.Epoch > m.oldEpoch {
			m.activeAt, m.winner, m.newEpoch = now, node, ev.Epoch
			m.retries.end(v)
		}
	}
}

// grants counts the votes of Raft by candidate, those before the fault too: who is
// elected after it may have stood before.
func (m *failoverMeter) countVotes(node NodeID, ev *protocols.Event) {
	switch ev.Kind {
	case protocols.VoteCast:
		s := &m.nodes[ev.Peer]
		if s.term < ev.Epoch {
			s.term, s.votes = ev.Epoch, 0
		}
		s.votes++
	case protocols.Elected:
		m.nodes[node].votesWhenElected = m.nodes[node].votes
	}
}

// leaves takes in that the deposed leader has left its office, or is down.
func (m *failoverMeter) onStepDown(now Time) {
	if m.begun && m.steppedDownAt == 0 {
		m.steppedDownAt = now
	}
}

// heard takes in that a server has had a message from the leader of an epoch.
// paper_ms ends when all the others have, of one leader.
func (m *failoverMeter) onLeaderMessage(now Time, node NodeID, epoch uint64) {
	if !m.begun || m.allHeardAt != 0 || int(node) > m.voters || epoch <= m.oldEpoch || node == m.oldLeader || m.nodes[node].heardEpoch >= epoch {
		return
	}
	if m.nodes[node].heardEpoch = epoch; epoch > m.heardEpoch {
		m.heardEpoch, m.heardCount = epoch, 0
	}
	if epoch == m.heardEpoch {
		if m.heardCount++; m.heardCount == m.others() {
			m.allHeardAt = now
		}
	}
}

// others is how many servers are to hear of the new leader.
func (m *failoverMeter) others() int { return m.voters - 2 }

// followed reports whether they all have.
func (m *failoverMeter) allHeard() bool { return m.allHeardAt != 0 || m.others() < 1 }

// sent counts a message of the election. What the deposed leader goes on sending
// is none, and what is sent to it while it is down reaches no wire in life: there
// is no connection.
func (m *failoverMeter) sent(from, to NodeID, kind uint8, size int, down []NodeID) {
	if m.inProgress() && m.isElectionMessage(kind) && from != m.oldLeader && !(to == m.oldLeader && slices.Contains(down, to)) {
		m.messages++
		m.bytes += size
	}
}

// round returns the round of a number.
func (m *failoverMeter) round(number uint64) *round {
	i := slices.IndexFunc(m.rounds, func(r round) bool { return r.number == number })
	if i < 0 {
		i, m.rounds = len(m.rounds), append(m.rounds, round{number: number})
	}
	return &m.rounds[i]
}

// countRounds fills in the rounds up to the one that the new leader won. In Zab a round counts only
// if a majority voted in it. A round with fewer votes is that of servers that have just started.
func (m *failoverMeter) countRounds(row *results.Trial, last uint64) {
	row.Rounds, row.SplitVotes, row.RefusedRounds = 1, 0, 0
	for i := range m.rounds {
		r := &m.rounds[i]
		if r.number >= last || !r.hadCandidate || m.protocol == "zab" && bits.OnesCount32(r.voters) <= m.voters/2 {
			continue
		}
		row.Rounds++
		switch {
		case r.won:
		case r.votes.Split():
			row.SplitVotes++
		default:
			row.RefusedRounds++
		}
	}
	row.SplitRounds = row.SplitVotes + row.RefusedRounds
}

// report fills the row. What has not come about is left out, and so is what
// only the inside of a system tells.
func (m *failoverMeter) report(row *results.Trial, seesMessages bool) {
	if m.detectedAt != 0 {
		row.DetectMS = milliseconds(m.detectedAt - m.t0)
	}
	if m.allHeardAt != 0 {
		row.PaperMS = milliseconds(m.allHeardAt - m.t0)
	}
	if m.activeAt == 0 {
		return
	}
	w := &m.nodes[m.winner]
	row.ElectMS = milliseconds(m.activeAt - m.t0)
	if m.steppedDownAt != 0 && !m.oldCrashed {
		row.OverlapMS = milliseconds(m.steppedDownAt - m.activeAt)
	}
	if m.detectedAt != 0 && w.electedAt >= m.detectedAt {
		row.VoteMS = milliseconds(w.electedAt - m.detectedAt)
		row.ActivateMS = milliseconds(m.activeAt - w.electedAt)
	}
	row.Leader = results.Number(m.winner)
	row.BestLeader = m.bestWon()
	if m.votes > 0 {
		row.Votes = results.Number(m.votes)
	}
	if seesMessages {
		row.Messages, row.Bytes = results.Number(m.messages), results.Number(m.bytes)
	}
	switch m.protocol {
	case "raft":
		row.WinnerVotes, row.Refused = results.Number(w.votesWhenElected), results.Number(m.refused)
		m.countRounds(row, m.newEpoch)
		if !m.termsDiffer {
			row.Rounds = results.Number(m.newEpoch - m.oldEpoch)
		}
	case "zab":
		if w.electedAt != 0 {
			m.countRounds(row, w.wonRound)
		}
		if seesMessages {
			row.WaitRestarts = results.Number(m.waitRestarts)
		}
		m.retries.report(row, m.winner, seesMessages)
	}
}

// marks are the ends of the phases that report has, with the fault before them.
func (m *failoverMeter) marks() (marks []trace.Mark) {
	if !m.begun {
		return nil
	}
	marks = append(marks, trace.Mark{At: m.t0, Name: "begin"})
	if m.detectedAt != 0 {
		marks = append(marks, trace.Mark{At: m.detectedAt, Name: "detect"})
	}
	if m.activeAt == 0 {
		return marks
	}
	if w := &m.nodes[m.winner]; m.detectedAt != 0 && w.electedAt >= m.detectedAt {
		marks = append(marks, trace.Mark{At: w.electedAt, Name: "vote"})
	}
	return append(marks, trace.Mark{At: m.activeAt, Name: "activate"})
}

// bestWon compares the winner with every other server that was left, each by the data
// with which it last stood or voted.
func (m *failoverMeter) bestWon() results.Number {
	w := &m.nodes[m.winner]
	if !w.known {
		return results.None
	}
	for id := 1; id <= m.voters; id++ {
		s := &m.nodes[id]
		if NodeID(id) != m.winner && NodeID(id) != m.oldLeader && !s.separated && s.known && m.better(s.status, NodeID(id), w.status) {
			return 0
		}
	}
	return 1
}

func (m *failoverMeter) better(s protocols.Status, id NodeID, w protocols.Status) bool {
	if m.protocol == "zab" {
		if s.Epoch != w.Epoch {
			return s.Epoch > w.Epoch
		}
		if s.Last != w.Last {
			return w.Last.Less(s.Last)
		}
		return id > m.winner
	}
	return w.Last.Less(s.Last)
}
