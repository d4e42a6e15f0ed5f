package zkmodel

import (
	"math/rand/v2"
	"slices"

	"raftzab/protocols"
	"raftzab/zab"
)

var _ protocols.Replica[Message] = (*Replica)(nil)

// A Replica is one server of the model.
type Replica struct {
	zab       *zab.Replica
	id        NodeID
	rng       *rand.Rand
	voters    int
	busy      int  // number of servers that work on the cores at once, but at least one for each core
	roundTrip Time // mean round trip between a client and a server

	out    zab.Output       // output of the current call to Zab
	status protocols.Status // Zab's status after the latest call
	wake   Time             // time at which Zab must be woken, or 0

	tasks []task // delayed work, ordered by time
	peers []peer // indexed by NodeID
	disk  disk

	listenAt   Time   // time from which a leader accepts connections
	sessionsAt Time   // time from which an active server has its clients back
	leaving    bool   // the learner is shutting down, and ignores its leader
	afterFlush []task // see awaitsFlush

	dialed bool                            // the learner has dialed since the election
	hello  protocols.Envelope[zab.Message] // FOLLOWERINFO or OBSERVERINFO that waits for the handshake, or zero

	isShielded bool // see ShieldElections
}

// A task is work that is finished at a later time.
type task struct {
	at   Time
	kind taskKind
	peer NodeID
	msg  zab.Message // zero for a disconnect, which counts as a task of the election connection
}

type taskKind uint8

const (
	receive    taskKind = iota // pass the message to Zab
	disconnect                 // report the broken stream to Zab
	dial                       // send the message, a SYN
)

// A peer keeps the tasks of each connection with another server in order.
type peer struct {
	waiting [connections]int  // number of tasks
	last    [connections]Time // time of the latest task
	broken  int               // number of broken streams that Zab does not know of yet
	runs    bool              // the peer has sent a message since its last stream broke
}

// New returns a server with the recovered content of its disk. The argument roundTrip is the mean round trip
// between a client and a server. The server has its own machine; see ShareCores.
func New(cfg zab.Config, roundTrip Time, disk protocols.Recovered, rng *rand.Rand) *Replica {
	peers := make([]peer, slices.Max(slices.Concat(cfg.Voters, cfg.Observers))+1)
	r := &Replica{zab: zab.New(cfg, disk, rng), id: cfg.ID, rng: rng, voters: len(cfg.Voters), roundTrip: roundTrip, peers: peers}
	r.busy = cores
	r.status = r.zab.Status()
	return r
}

// Wake finishes the tasks that are due, and checks Zab's deadlines.
func (r *Replica) Wake(now Time, out *Output) {
	// The driver must handle Abandoned before Zab delivers anything from its next leader.
	for len(r.tasks) > 0 && r.tasks[0].at <= now && !out.Abandoned {
		t := r.tasks[0]
		r.tasks = r.tasks[1:]
		r.peers[t.peer].waiting[connectionOf(t.msg.Type)]--
		r.perform(now, &t, out)
		out.Emit(protocols.Event{Kind: protocols.Processed})
	}
	switch {
	case now < r.wake || out.Abandoned:
	case r.isFlushing():
		r.wake = 0
	case r.isServingLearner() && !r.leaving: // the only deadline of such a learner is the read timeout
		r.leaving, r.wake = true, now+r.draw(shutdownTime)
	default:
		r.zab.Wake(now, r.begin(out))
		r.end(now, out)
	}
	r.setWake(out)
	if out.Wake != 0 {
		out.Wake = max(out.Wake, now+1) // the remaining work follows in the next call
	}
}

// Receive answers the handshake at once, as the kernel does. It passes other messages to Zab after their cost.
func (r *Replica) Receive(now Time, from NodeID, m Message, out *Output) {
	r.peers[from].runs = true
	switch m.Type {
	case syn:
		m.Type = zab.Refused
		if r.status.Role == protocols.Leader && now >= r.listenAt {
			m.Type = synAck
		}
		out.Send(from, m)
	case synAck:
		if r.hello.To == from && r.hello.Msg.Conn == m.Conn {
			out.Send(from, Message{r.hello.Msg})
			r.hello.To = protocols.None
		}
	default:
		r.schedule(now, task{now + r.costOf(from, m.Type), receive, from, m.Message}, out)
	}
	r.setWake(out)
}

// costOf returns the time from the arrival of a message until it takes effect.
func (r *Replica) costOf(from NodeID, t zab.MessageType) Time {
	switch {
	case t == zab.Notification:
		return r.draw(notificationTime)
	case t == zab.FollowerInfo, t == zab.ObserverInfo, t == zab.LeaderInfo, t == zab.NewLeader:
		return r.draw(epochTime)
	case t == zab.AckNewLeader && !r.status.Active, t == zab.UpToDate:
		return r.draw(startTime)
	case t == zab.Close:
		return r.shutdownFor(from)
	}
	return 0
}

// shutdownFor returns the time that the server needs to shut down after it has lost its connection to a peer.
// Meanwhile the server answers votes with its old leader, and does not count them.
func (r *Replica) shutdownFor(peer NodeID) Time {
	if r.isServingLearner() && peer == r.status.Leader {
		return r.draw(shutdownTime)
	}
	return 0
}

func (r *Replica) isServingLearner() bool {
	return r.status.Active && r.status.Role != protocols.Leader
}

// Disconnected reports the broken stream to Zab when the peer's process has ended, and this server has shut
// down. The report follows all earlier messages of the peer, and precedes all later ones.
func (r *Replica) Disconnected(now Time, peer NodeID, out *Output) {
	p := &r.peers[peer]
	var exit Time
	if p.runs { // a process exits only once, and then its kernel refuses each connection at once
		exit = r.draw(exitTime)
	}
	at := max(now+exit+r.shutdownFor(peer), slices.Max(p.last[:]))
	p.runs = false
	p.broken++
	p.last[learnerConnection] = at
	r.schedule(now, task{at: at, kind: disconnect, peer: peer}, out)
	r.setWake(out)
}

// schedule queues a task after the earlier tasks of its connection. If nothing delays the task, schedule
// performs it at once.
func (r *Replica) schedule(now Time, t task, out *Output) {
	p, c := &r.peers[t.peer], connectionOf(t.msg.Type)
	if t.at == now && p.waiting[c]+p.broken == 0 {
		r.perform(now, &t, out)
		return
	}
	t.at = max(t.at, p.last[c])
	p.last[c] = t.at
	p.waiting[c]++
	i := len(r.tasks)
	for i > 0 && r.tasks[i-1].at > t.at {
		i--
	}
	r.tasks = slices.Insert(r.tasks, i, t)
}

func (r *Replica) perform(now Time, t *task, out *Output) {
	switch {
	case r.awaitsFlush(t):
	case t.kind == dial:
		if r.hello.To == t.peer && r.hello.Msg.Conn == t.msg.Conn {
			out.Send(t.peer, Message{t.msg})
		}
	case t.kind == disconnect:
		r.peers[t.peer].broken--
		if r.hello.To == t.peer {
			r.hello.To = protocols.None
		}
		r.zab.Disconnected(now, t.peer, r.begin(out))
		r.end(now, out)
	case !r.leaving || t.msg.Learner != r.id:
		first := len(out.Writes)
		r.zab.Receive(now, t.peer, t.msg, r.begin(out))
		r.end(now, out)
		if t.msg.Type == zab.NewLeader {
			r.disk.holdEpoch(first, out)
		}
	}
}

// Propose refuses the commands until the clients have their sessions back.
func (r *Replica) Propose(now Time, commands []protocols.Command, out *Output) {
	if r.refusesClients(now) {
		for i := range commands {
			r.refuse(commands[i].ID, out)
		}
		return
	}
	r.zab.Propose(now, commands, r.begin(out))
	r.end(now, out)
}

// Read refuses the read until the clients have their sessions back.
func (r *Replica) Read(now Time, id protocols.RequestID, mode protocols.ReadMode, out *Output) {
	if r.refusesClients(now) {
		r.refuse(id, out)
		return
	}
	r.zab.Read(now, id, mode, r.begin(out))
	r.end(now, out)
}

// ShieldElections keeps requests from Zab while the server looks for a leader. Zab refuses them too, but each call draws a
// cost, so clients would change the random numbers of the election.
func (r *Replica) ShieldElections() { r.isShielded = true }

func (r *Replica) refusesClients(now Time) bool {
	return now < r.sessionsAt || r.isFlushing() || r.isShielded && r.status.Role == protocols.Candidate
}

func (r *Replica) refuse(id protocols.RequestID, out *Output) {
	out.Refused = append(out.Refused, protocols.Refusal{ID: id, Leader: r.status.Leader})
	r.setWake(out)
}

// Persisted passes the call to Zab.
func (r *Replica) Persisted(now Time, seq uint64, out *Output) {
	r.disk.release(seq, out)
	r.zab.Persisted(now, seq, r.begin(out))
	r.end(now, out)
	if r.leaving && !r.disk.isBusy() {
		r.finishFlush(now, out)
	}
}

// Compact passes the call to Zab.
func (r *Replica) Compact(now Time, s protocols.Snapshot, out *Output) {
	r.zab.Compact(now, s, r.begin(out))
	r.end(now, out)
}

// Status returns Zab's status.
func (r *Replica) Status() protocols.Status { return r.status }

// begin returns the output for a call to Zab. The method end must follow the call.
func (r *Replica) begin(out *Output) *zab.Output {
	r.out.Messages, r.out.Effects = r.out.Messages[:0], out.Effects
	return &r.out
}

// end moves Zab's output to out, and starts the costs of a new role.
func (r *Replica) end(now Time, out *Output) {
	first := len(out.Writes)
	out.Effects = r.out.Effects
	if n := len(out.Writes); n > first {
		r.disk.written = out.Writes[n-1].Seq
	}
	if len(r.disk.held) > 0 { // writes stay in order
		r.disk.hold(first, out)
	}
	before := r.status
	r.status = r.zab.Status()
	switch {
	case r.status.Role == protocols.Candidate:
		r.leaving, r.dialed, r.hello.To = false, false, protocols.None
		out.Wake += r.draw(electionLateness)
	case r.status.Role == protocols.Leader && before.Role != protocols.Leader:
		r.listenAt = now + r.draw(listenTime)
	case r.status.Active && !before.Active:
		// A client needs two round trips for each attempt to connect. One more round trip passes between
		// the successful attempt and the arrival of a request.
		r.sessionsAt = now + Time(r.rng.Int64N(int64(2*r.roundTrip+1))) + r.roundTrip + r.draw(sessionTime)
	}
	if !r.leaving {
		r.wake = out.Wake
	}
	for i := range r.out.Messages {
		r.send(now, &r.out.Messages[i], out)
	}
	r.setWake(out)
}

// send sends a message of Zab. The first packet of a learner connection waits for the handshake.
func (r *Replica) send(now Time, e *protocols.Envelope[zab.Message], out *Output) {
	switch m := &e.Msg; {
	case r.peers[e.To].broken > 0: // the message is lost with the broken stream
	case m.Type == zab.FollowerInfo || m.Type == zab.ObserverInfo:
		t := task{now, dial, e.To, zab.Message{Type: syn, Learner: m.Learner, Conn: m.Conn}}
		if !r.dialed {
			t.at += r.draw(dialTime)
		}
		r.hello, r.dialed = *e, true
		r.schedule(now, t, out)
	default:
		out.Send(e.To, Message{*m})
	}
}

// setWake sets out.Wake to the earlier of Zab's deadline and the next task.
func (r *Replica) setWake(out *Output) {
	out.Wake = r.wake
	if len(r.tasks) > 0 && (r.wake == 0 || r.tasks[0].at < r.wake) {
		out.Wake = r.tasks[0].at
	}
}
