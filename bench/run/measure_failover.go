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
type election struct {
	protocol  string // "raft" or "zab": what a round is, and who is best
	nodes     int    // with a vote,
	observers int    // and without
	begun     bool
	apart     bool // servers have started in terms of their own, of which oldEpoch is one below the greatest
	t0        Time
	old       NodeID // the leader at t0
	dead      bool   // it went down, and was not only cut off
	oldEpoch  uint64
	detected  Time // when the first server gave the leader up
	active    Time
	left      Time   // when the deposed leader left its office
	paper     Time   // when every other server had heard from a new leader
	heardOf   uint64 // the greatest epoch of a new leader that somebody has heard from
	hearers   int    // how many have, of that one
	winner    NodeID
	newEpoch  uint64
	votes     int
	refused   int // votes
	messages  int
	bytes     int
	restarts  int
	hindered  hindrances
	rounds    []round // since t0
	seats     []seat  // by node
	countable func(kind uint8) bool
}

// A round is a term of Raft, or a round of Zab's election (logicalclock).
type round struct {
	number uint64
	stood  bool
	voters uint32 // a bit for each
	votes  ballot.Box
	won    bool
}

// A seat is what the measurement knows of one node.
type seat struct {
	entered int              // times it entered a round since t0
	elected Time             // when it last won, since t0,
	won     uint64           // and which round
	stand   protocols.Status // with what data it stood or voted last
	known   bool
	away    bool   // the fault took it from those that elect
	term    uint64 // Raft: the last one in which somebody voted for it,
	votes   int    // how many did,
	had     int    // and how many had when it was last elected
	heard   uint64 // the last new leader's epoch that it has heard of from that leader itself
}

// electionEvents is what an election listens to.
var electionEvents = protocols.Events(protocols.RoleChanged, protocols.RoundBegan, protocols.VoteCast, protocols.VoteRefused,
	protocols.Elected, protocols.Activated, protocols.WaitRestarted)

func (e *election) reset() {
	seats := e.seats[:0]
	for range e.nodes + e.observers + 1 {
		seats = append(seats, seat{})
	}
	e.hindered.reset(e.nodes)
	*e = election{protocol: e.protocol, nodes: e.nodes, observers: e.observers, countable: e.countable, hindered: e.hindered, rounds: e.rounds[:0], seats: seats}
}

// begin marks t0: f is about to strike the leader.
func (e *election) begin(now Time, f fault.Fault, v bench.System) {
	e.dead = f.Kind == fault.Crash || f.Kind == fault.PowerOff
	e.begun, e.t0 = true, now
	for id := NodeID(1); int(id) <= e.nodes; id++ {
		s, ok := v.Status(id)
		e.seats[id].stand, e.seats[id].known = s, ok
		if ok && s.Role == protocols.Leader && s.Active && (e.old == 0 || s.Epoch > e.oldEpoch) {
			e.old, e.oldEpoch = id, s.Epoch
		}
		if ok && s.Role == protocols.Candidate {
			e.detected = now // somebody had given it up before
		}
	}
	for _, id := range away(f, e.old) {
		e.seats[id].away = true
	}
	e.hindered.begin(v)
}

// under reports whether the election is under way.
func (e *election) under() bool { return e.begun && e.active == 0 }

// repaired takes in that a fault strikes. It may bring servers back in time to elect.
func (e *election) repaired(f fault.Fault) {
	for id := range e.seats {
		back := f.Kind == fault.Heal || (f.Kind == fault.Restart || f.Kind == fault.Resume) && slices.Contains(f.Nodes, NodeID(id))
		if back && e.active == 0 {
			e.seats[id].away = false
		}
	}
}

func (e *election) observe(now Time, node NodeID, ev *protocols.Event, v bench.System) {
	s := &e.seats[node]
	now = max(now, e.t0) // what a process did just before the fault may be told just behind it
	if ev.Kind == protocols.RoleChanged && node == e.old && ev.Role != protocols.Leader {
		e.leaves(now)
	}
	e.grants(node, ev)
	if !e.under() {
		return
	}
	switch ev.Kind {
	case protocols.RoleChanged:
		if ev.Role == protocols.Candidate && node != e.old && e.detected == 0 {
			e.detected = now
		}
	case protocols.RoundBegan:
		s.entered++
		e.round(ev.Epoch).stood = true
		s.stand, s.known = v.Status(node)
	case protocols.VoteCast:
		e.votes++
		r := e.round(ev.Epoch)
		r.voters |= 1 << node
		if int(node) <= e.nodes {
			r.votes.Cast(node, ev.Peer)
		}
		s.stand, s.known = v.Status(node)
	case protocols.VoteRefused:
		e.refused++
		s.stand, s.known = v.Status(node)
	case protocols.Elected:
		s.elected, s.won = now, ev.Epoch
		e.round(ev.Epoch).won = true
	case protocols.WaitRestarted:
		e.restarts++
	case protocols.Activated:
		if e.old == 0 && !e.apart || ev.Epoch > e.oldEpoch {
			e.active, e.winner, e.newEpoch = now, node, ev.Epoch
			e.hindered.end(v)
		}
	}
}

// grants counts the votes of Raft by candidate, those before the fault too: who is
// elected after it may have stood before.
func (e *election) grants(node NodeID, ev *protocols.Event) {
	switch ev.Kind {
	case protocols.VoteCast:
		s := &e.seats[ev.Peer]
		if s.term < ev.Epoch {
			s.term, s.votes = ev.Epoch, 0
		}
		s.votes++
	case protocols.Elected:
		e.seats[node].had = e.seats[node].votes
	}
}

// leaves takes in that the deposed leader has left its office, or is down.
func (e *election) leaves(now Time) {
	if e.begun && e.left == 0 {
		e.left = now
	}
}

// heard takes in that a server has had a message from the leader of an epoch.
// paper_ms ends when all the others have, of one leader.
func (e *election) heard(now Time, node NodeID, epoch uint64) {
	if !e.begun || e.paper != 0 || int(node) > e.nodes || epoch <= e.oldEpoch || node == e.old || e.seats[node].heard >= epoch {
		return
	}
	if e.seats[node].heard = epoch; epoch > e.heardOf {
		e.heardOf, e.hearers = epoch, 0
	}
	if epoch == e.heardOf {
		if e.hearers++; e.hearers == e.others() {
			e.paper = now
		}
	}
}

// others is how many servers are to hear of the new leader.
func (e *election) others() int { return e.nodes - 2 }

// followed reports whether they all have.
func (e *election) followed() bool { return e.paper != 0 || e.others() < 1 }

// sent counts a message of the election. What the deposed leader goes on sending
// is none, and what is sent to it while it is down reaches no wire in life: there
// is no connection.
func (e *election) sent(from, to NodeID, kind uint8, size int, down []NodeID) {
	if e.under() && e.countable(kind) && from != e.old && !(to == e.old && slices.Contains(down, to)) {
		e.messages++
		e.bytes += size
	}
}

// round returns the round of a number.
func (e *election) round(number uint64) *round {
	i := slices.IndexFunc(e.rounds, func(r round) bool { return r.number == number })
	if i < 0 {
		i, e.rounds = len(e.rounds), append(e.rounds, round{number: number})
	}
	return &e.rounds[i]
}

// countRounds fills in the rounds up to the one that the new leader won. In Zab a round counts only
// if a majority voted in it. A round with fewer votes is that of servers that have just started.
func (e *election) countRounds(row *results.Trial, last uint64) {
	row.Rounds, row.SplitVotes, row.RefusedRounds = 1, 0, 0
	for i := range e.rounds {
		r := &e.rounds[i]
		if r.number >= last || !r.stood || e.protocol == "zab" && bits.OnesCount32(r.voters) <= e.nodes/2 {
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
func (e *election) report(row *results.Trial, inside bool) {
	if e.detected != 0 {
		row.DetectMS = milliseconds(e.detected - e.t0)
	}
	if e.paper != 0 {
		row.PaperMS = milliseconds(e.paper - e.t0)
	}
	if e.active == 0 {
		return
	}
	w := &e.seats[e.winner]
	row.ElectMS = milliseconds(e.active - e.t0)
	if e.left != 0 && !e.dead {
		row.OverlapMS = milliseconds(e.left - e.active)
	}
	if e.detected != 0 && w.elected >= e.detected {
		row.VoteMS = milliseconds(w.elected - e.detected)
		row.ActivateMS = milliseconds(e.active - w.elected)
	}
	row.Leader = results.Number(e.winner)
	row.BestLeader = e.bestWon()
	if e.votes > 0 {
		row.Votes = results.Number(e.votes)
	}
	if inside {
		row.Messages, row.Bytes = results.Number(e.messages), results.Number(e.bytes)
	}
	switch e.protocol {
	case "raft":
		row.WinnerVotes, row.Refused = results.Number(w.had), results.Number(e.refused)
		e.countRounds(row, e.newEpoch)
		if !e.apart {
			row.Rounds = results.Number(e.newEpoch - e.oldEpoch)
		}
	case "zab":
		if w.elected != 0 {
			e.countRounds(row, w.won)
		}
		if inside {
			row.WaitRestarts = results.Number(e.restarts)
		}
		e.hindered.report(row, e.winner, inside)
	}
}

// marks are the ends of the phases that report has, with the fault before them.
func (e *election) marks() (marks []trace.Mark) {
	if !e.begun {
		return nil
	}
	marks = append(marks, trace.Mark{At: e.t0, Name: "begin"})
	if e.detected != 0 {
		marks = append(marks, trace.Mark{At: e.detected, Name: "detect"})
	}
	if e.active == 0 {
		return marks
	}
	if w := &e.seats[e.winner]; e.detected != 0 && w.elected >= e.detected {
		marks = append(marks, trace.Mark{At: w.elected, Name: "vote"})
	}
	return append(marks, trace.Mark{At: e.active, Name: "activate"})
}

// bestWon compares the winner with every other server that was left, each by the data
// with which it last stood or voted.
func (e *election) bestWon() results.Number {
	w := &e.seats[e.winner]
	if !w.known {
		return results.None
	}
	for id := 1; id <= e.nodes; id++ {
		s := &e.seats[id]
		if NodeID(id) != e.winner && NodeID(id) != e.old && !s.away && s.known && e.better(s.stand, NodeID(id), w.stand) {
			return 0
		}
	}
	return 1
}

func (e *election) better(s protocols.Status, id NodeID, w protocols.Status) bool {
	if e.protocol == "zab" {
		if s.Epoch != w.Epoch {
			return s.Epoch > w.Epoch
		}
		if s.Last != w.Last {
			return w.Last.Less(s.Last)
		}
		return id > e.winner
	}
	return w.Last.Less(s.Last)
}
