package etcdraft

import (
	"math/rand/v2"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"raftzab/protocols"
)

var (
	_ protocols.Replica[Message]     = (*Server)(nil)
	_ protocols.Transferrer[Message] = (*Server)(nil)
)

// A Server is a model of the etcd server: the library, driven as go.etcd.io/etcd/server/v3 (v3.7.4) drives it. The names
// in its comments are from that module. Its members never change.
//
// In etcd, the library handles each message and proposal at once, in a goroutine of its own. But only the loop in
// raftNode.start has effects: it counts ticks, sends messages and passes on committed entries. That loop waits for each
// fsync. So a server with a slow disk keeps listening, but it is silent, and its timers stand still.
type Server struct {
	r   *Replica // the library, and the mirror of its state
	cfg ServerConfig

	tickWaits bool // a tick came during an fsync; a time.Ticker keeps only one
	lookAt    Time // next look at the peers after the start, or 0; see adjustTicks
	lookUntil Time

	ready       raft.Ready // of the latest turn of the loop
	isSaving    bool       // the loop waits for the fsync of ready
	unsent      []Message
	answersData bool   // a message with client commands has arrived since the last Ready
	knownLeader NodeID // the leader as of the last Ready

	proposals []proposal // they wait for a leader
	disk      serverDisk
	reads     serverReads
}

// A ServerConfig holds the settings of a Server. The minimum election timeout is a whole number of heartbeats, and the
// maximum is twice as long. Backend is required.
type ServerConfig struct {
	Config
	RequestTimeout Time       // time after which the server gives up a request
	RequireLeader  bool       // reject reads while no leader is known
	ActivePeers    func() int // returns the number of peers to which the server has a connection now
}

// A proposal holds the writes of a local client, or those that a peer has forwarded.
type proposal struct {
	entries  []*pb.Entry
	deadline Time // 0 for a forwarded one
}

// NewServer returns server c.ID, with the state that was recovered from its disk.
func NewServer(c ServerConfig, recovered protocols.Recovered, rng *rand.Rand) *Server {
	c.Forward = true
	s := &Server{r: newReplica(c.Config, false, recovered, rng), cfg: c,
		disk: serverDisk{registers: recovered.Registers}, reads: serverReads{process: rng.Uint64()}}
	if len(recovered.Entries) > 0 {
		s.disk.syncs = slices.Repeat([]syncKind{restartSync}, restartSyncs)
	}
	return s
}

// Wake handles the ticker, and the timers of the backend and of reads.
func (s *Server) Wake(now Time, out *Output) {
	if s.lookAt != 0 && now >= s.lookAt {
		s.adjustTicks(now, out)
	}
	if s.r.ticker.fires(now) {
		s.tickWaits = true
	}
	s.wakeBackend(now)
	s.wakeReads(now, out)
	s.loop(now, out)
}

// These are the times of EtcdServer.adjustTicks.
const (
	lookInterval = Time(50_000_000)
	lookPatience = Time(5_000_000_000)
)

// start sets the timers.
func (s *Server) start(now Time) {
	s.r.ticker = s.r.newTicker(now)
	s.lookAt, s.lookUntil = now+lookInterval, now+lookPatience
	s.disk.commitAt = now + 1 + Time(s.r.rng.Int64N(int64(batchInterval)))
}

// adjustTicks shortens the first election timeout of a process, once it has connections to two peers or has no peers.
func (s *Server) adjustTicks(now Time, out *Output) {
	ticks := 0
	switch {
	case len(s.cfg.Voters) == 1:
		ticks = s.cfg.electionTick() - 1
	case s.cfg.ActivePeers() > 1:
		ticks = s.cfg.electionTick() - 2
	case now < s.lookUntil:
		s.lookAt = now + lookInterval
		return
	}
	s.lookAt = 0
	for range ticks {
		s.tick(now, out)
	}
}

func (s *Server) tick(now Time, out *Output) {
	s.r.tick(now, out)
	s.observe(now, out)
}

// Receive passes a message to the library, even during an fsync.
func (s *Server) Receive(now Time, _ NodeID, m Message, out *Output) {
	r := s.r
	if s.disk.isRestarting() {
		s.loop(now, out)
		return
	}
	if m.GetType() == pb.MsgProp {
		s.proposals = append(s.proposals, proposal{entries: m.Entries})
		s.loop(now, out)
		return
	}
	r.step(m.Message, out)
	s.answersData = s.answersData || m.data && m.GetType() == pb.MsgApp
	s.observe(now, out)
	if r.isFromLeader(m) {
		r.restartTimer(now)
	}
	s.loop(now, out)
}

// observe reports a change of the library's role or vote. It does not wait for the loop, and neither does etcd's log.
func (s *Server) observe(now Time, out *Output) {
	r := s.r
	term, vote, status := r.term, r.vote, r.lib.BasicStatus()
	r.updateState(now, &status.SoftState, status.HardState, out)
	if r.vote != 0 && (r.vote != vote || r.term != term) {
		r.recordVote(now, &pb.Message{To: new(r.vote), Term: new(r.term)}, out)
	}
}

// Disconnected reports to the library that the peer is unreachable.
func (s *Server) Disconnected(now Time, peer NodeID, out *Output) {
	s.r.lib.ReportUnreachable(uint64(peer))
	s.loop(now, out)
}

// Propose accepts writes at any server. A write that is lost on its way gets no result, not even after an election. So the
// driver must give it up after ServerConfig.RequestTimeout.
func (s *Server) Propose(now Time, commands []protocols.Command, out *Output) {
	if s.disk.isRestarting() {
		for i := range commands {
			out.Refused = append(out.Refused, protocols.Refusal{ID: commands[i].ID})
		}
		s.loop(now, out)
		return
	}
	commands = protocols.EscapeCommands(commands)
	p := proposal{deadline: now + s.cfg.RequestTimeout}
	for i := range commands {
		p.entries = append(p.entries, &pb.Entry{Data: s.r.arena.encode(&commands[i])})
	}
	s.proposals = append(s.proposals, p)
	s.loop(now, out)
}

// stepProposals passes the waiting proposals to the library. Like the library's Node, it does so only if there is a leader.
// Node offers the Ready with a new leader as soon as it takes proposals, so those that have waited do not delay the election.
func (s *Server) stepProposals(now Time, out *Output) {
	r := s.r
	if r.leader == protocols.None || r.leader != s.knownLeader {
		return
	}
	for _, p := range s.proposals {
		isLocal := p.deadline != 0
		if isLocal && now >= p.deadline {
			continue
		}
		err := r.lib.Step(&pb.Message{Type: pb.MsgProp.Enum(), From: new(uint64(s.cfg.ID)), Entries: p.entries})
		if err == nil || !isLocal {
			continue
		}
		for _, e := range fromLibrary(p.entries, nil) { // a leader drops proposals during a transfer
			out.Refused = append(out.Refused, protocols.Refusal{ID: e.Command.ID, Leader: r.leader})
		}
	}
	clear(s.proposals)
	s.proposals = s.proposals[:0]
}

// Transfer starts a leadership transfer.
func (s *Server) Transfer(now Time, to NodeID, out *Output) {
	if s.r.role == raft.StateLeader {
		s.r.lib.TransferLeader(uint64(to))
	}
	s.loop(now, out)
}

// Compact does nothing, because the model has no snapshots.
func (s *Server) Compact(now Time, _ protocols.Snapshot, out *Output) { s.loop(now, out) }

// Status returns the server's current role, term and log positions.
func (s *Server) Status() protocols.Status { return s.r.Status() }

// loop runs after each input. It works until there is nothing to do, or until it must wait for the disk.
func (s *Server) loop(now Time, out *Output) {
	if s.r.ticker.next == 0 {
		if s.disk.isRestarting() {
			s.startSync(out)
			out.Wake = 0
			return
		}
		s.start(now)
	}
	s.stepProposals(now, out)
	if !s.isSaving && s.tickWaits {
		s.tickWaits = false
		s.tick(now, out)
	}
	for {
		s.apply(now, out)
		s.serveReads(now, out)
		if s.isSaving || !s.r.lib.HasReady() {
			break
		}
		s.handleReady(now, out)
		s.stepProposals(now, out)
	}
	s.startSync(out)
	out.Wake = s.r.ticker.next
	for _, at := range [...]Time{s.lookAt, s.disk.wakeAt(), s.reads.wakeAt()} {
		if at != 0 {
			out.Wake = min(out.Wake, at)
		}
	}
}

// handleReady begins one turn of etcd's loop. Committed entries are passed on before the fsync, and a leader also sends
// its messages before it. But whatever the library decides during the fsync must wait for the next turn.
func (s *Server) handleReady(now Time, out *Output) {
	r := s.r
	s.ready = r.lib.Ready()
	rd := &s.ready
	if r.leader != protocols.None && r.leader != s.knownLeader {
		s.failUnconfirmedReads(out)
	}
	s.knownLeader = r.leader
	s.reads.confirm(rd.ReadStates)
	if rd.MustSync {
		r.storedCommit = max(r.commit, rd.HardState.GetCommit())
		r.write(rd.Entries, out)
		s.disk.syncs = append(s.disk.syncs, logSync)
		s.disk.registers = out.Writes[len(out.Writes)-1].Registers
	}
	if commit := rd.HardState.GetCommit(); commit > r.commit {
		r.advanceCommit(commit, out)
	}
	s.keepMessages(now, rd.Messages, out)
	if r.role == raft.StateLeader {
		s.send(out)
	}
	s.isSaving = true
	if !rd.MustSync {
		s.advance(now, out)
	}
}

// keepMessages takes the messages of a Ready. Like raftNode.processMessages, it keeps only the last MsgAppResp.
func (s *Server) keepMessages(now Time, messages []*pb.Message, out *Output) {
	hasResponse := false
	for _, m := range slices.Backward(messages) {
		isResponse := m.GetType() == pb.MsgAppResp
		if !isResponse || !hasResponse {
			s.unsent = append(s.unsent, Message{m, isResponse && s.answersData || hasCommands(m.Entries)})
		}
		hasResponse = hasResponse || isResponse
		if m.GetType() == pb.MsgVoteResp && m.GetReject() {
			s.r.recordVote(now, m, out)
		}
	}
	slices.Reverse(s.unsent)
	s.answersData = false
}

func (s *Server) send(out *Output) {
	for _, m := range s.unsent {
		out.Send(NodeID(m.GetTo()), m)
	}
	s.unsent = s.unsent[:0]
}

// advance ends a turn of the loop, whose entries are now durable.
func (s *Server) advance(now Time, out *Output) {
	r, rd := s.r, &s.ready
	s.isSaving = false
	must(r.store.Append(rd.Entries))
	s.send(out)
	r.lib.Advance(*rd)
	if r.role != raft.StateFollower { // a candidate counts its own vote now
		s.observe(now, out)
	}
	if s.cfg.Applied != nil {
		r.dropApplied()
	}
}
