package adapter

import (
	"encoding/json"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"raftzab/bench"
	"raftzab/bench/live/guest"
	"raftzab/bench/live/wire"
	"raftzab/internal/catalog/declared"
	"raftzab/internal/kv"
	"raftzab/protocols"
)

// A maelstrom connects the standard input and output of a Maelstrom node to the clients and the other nodes.
//
// A node's messages travel from its own machine, whatever their field src says. A reply to a client travels to
// the server that the client has asked, because the client is connected only to that server.
type maelstrom struct {
	*server
	input *mailbox   // for the node; written only after init_ok
	peers []*mailbox // for the other servers, by their number minus 1

	initialized chan struct{} // closed at init_ok
	answering   atomic.Bool   // the node has sent init_ok

	mu      sync.Mutex
	open    map[uint64]*openRequest // by msg_id
	lastID  uint64
	idle    []string // names of clients without an open request
	clients int      // number of names so far
}

// An openRequest is a request that waits for its reply. A Maelstrom client has only one, so each open request
// has its own client.
type openRequest struct {
	bench.Request
	client string
	done   func(bench.Reply)
	timer  *time.Timer
}

const (
	initID      = 1 // msg_id of init
	initTimeout = 30 * time.Second
)

// connectMaelstrom attaches the pipes to the command of a Maelstrom node, and connects to the other servers.
func (s *server) connectMaelstrom(cmd *exec.Cmd, log *logWriter) (guest.Begin, error) {
	m := &maelstrom{server: s, input: newMailbox(), initialized: make(chan struct{}), open: map[uint64]*openRequest{}, lastID: initID}
	stdin, toNode, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	fromNode, stdout, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	cmd.Stdin, cmd.Stdout = stdin, stdout
	listener, err := net.Listen("tcp", s.at(s.ID, declared.MessagePort).String())
	if err != nil {
		return nil, err
	}
	for i := range s.Addresses {
		m.peers = append(m.peers, newMailbox())
		if id := protocols.NodeID(i + 1); id != s.ID {
			go m.peers[i].sendTo(s.at(id, declared.MessagePort), fmt.Sprint(s.ID))
		}
	}
	if s.LeaderLog != "" {
		pattern, err := regexp.Compile(s.LeaderLog)
		if err != nil {
			return nil, err
		}
		lines, copied := io.Pipe()
		log.also = copied
		go m.watchLog(lines, pattern)
	}
	go m.accept(listener)
	go m.writeInput(toNode)
	go func() {
		if readLines(fromNode, m.send) {
			s.fail("the node writes a line of more than %d MiB", maxLine>>20)
		}
	}()
	return m.begin, nil
}

// watchLog reports this server as the leader whenever a line of its log matches the pattern.
func (m *maelstrom) watchLog(lines *io.PipeReader, pattern *regexp.Regexp) {
	defer lines.Close()
	readLines(lines, func(line []byte) {
		if pattern.Match(line) {
			since := m.clock.Now()
			go func() {
				<-m.initialized
				m.report(true, since)
			}()
		}
	})
}

// writeInput sends init to the node. It holds all other messages back until the node has answered.
func (m *maelstrom) writeInput(toNode io.Writer) {
	var names []string
	for i := range m.Addresses {
		names = append(names, nodeName(protocols.NodeID(i+1)))
	}
	body := map[string]any{"type": "init", "msg_id": initID, "node_id": nodeName(m.ID), "node_ids": names}
	json.NewEncoder(toNode).Encode(map[string]any{"src": m.clientName(0), "dest": nodeName(m.ID), "body": body}) // if the node has exited, run reports it
	const step = 100 * time.Millisecond                                                                          // counting steps leaves out the time of a pause
	for range initTimeout / step {
		select {
		case <-m.initialized:
			m.input.writeTo(toNode, nil)
			return
		case <-time.After(step):
		}
	}
	m.fail("the node has not answered init within %v; it must write init_ok as one line, and flush its standard output", initTimeout)
}

// clientName returns the name of this server's i-th client. A restarted server has other clients.
func (m *maelstrom) clientName(i int) string {
	return fmt.Sprint("c", ((m.Life-1)*(maxOpen+1)+uint64(i))*clientStride+uint64(m.ID))
}

// send handles a line that the node has written.
func (m *maelstrom) send(line []byte) {
	msg, err := parseMessage(line)
	var to protocols.NodeID
	var forClient bool
	if err == nil {
		to, forClient, err = msg.route(len(m.Addresses))
	}
	switch {
	case err != nil:
		m.fail("the node has written %.300q, but %w", line, err)
	case to != m.ID:
		m.peers[to-1].put(line)
	case forClient:
		m.answer(&msg, line)
	default:
		m.input.put(line)
	}
}

// accept receives the messages of the other servers.
func (m *maelstrom) accept(listener net.Listener) {
	for {
		conn, err := listener.Accept()
		if err != nil {
			m.fail("receiving messages: %w", err)
			return
		}
		go func() {
			defer conn.Close()
			from := -1 // the first line names the sender
			readLines(conn, func(line []byte) {
				if from < 0 {
					from, _ = strconv.Atoi(string(line))
				} else if from >= 1 && from <= len(m.Addresses) {
					m.receive(protocols.NodeID(from), line)
				}
			})
		}()
	}
}

// receive handles a line from another server, which has checked the line. It tells the experiment the sender
// and the kind of the message.
func (m *maelstrom) receive(from protocols.NodeID, line []byte) {
	msg, err := parseMessage(line)
	switch {
	case err != nil:
		return
	case msg.dest != nodeName(m.ID):
		m.answer(&msg, line)
		return
	}
	m.input.put(line)
	m.voice.Say(wire.TypeSent, string(wire.AppendSent(nil, wire.Sent{At: m.clock.Now(), To: from, Kind: msg.kind()})))
}

// begin passes a client's request to the node.
func (m *maelstrom) begin(r bench.Request, done func(bench.Reply)) func() bench.Reply {
	if !m.answering.Load() || !m.submit(r, done) {
		done(bench.Reply{ID: r.ID, Node: m.ID, Outcome: bench.Refused})
	}
	return nil
}

func (m *maelstrom) submit(r bench.Request, done func(bench.Reply)) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	if len(m.idle) == 0 && m.clients < maxOpen {
		m.clients++
		m.idle = append(m.idle, m.clientName(m.clients))
	}
	if len(m.idle) == 0 {
		return false
	}
	m.lastID++
	id, client := m.lastID, m.idle[len(m.idle)-1]
	fields := `"type":"read"`
	if r.Op == kv.Put {
		fields = fmt.Sprintf(`"type":"write","value":%d`, r.Value)
	}
	if !m.input.put(fmt.Appendf(nil, `{"src":%q,"dest":%q,"body":{%s,"key":%d,"msg_id":%d}}`, client, nodeName(m.ID), fields, r.Key, id)) {
		return false
	}
	m.idle = m.idle[:len(m.idle)-1]
	m.open[id] = &openRequest{r, client, done, time.AfterFunc(m.Patience, func() {
		if m.take(client, id) != nil {
			done(bench.Reply{ID: r.ID, Node: m.ID, Outcome: outcomeOf(&r, os.ErrDeadlineExceeded)})
		}
	})}
	return true
}

// take removes and returns an open request. It returns nil if the client has no such request.
func (m *maelstrom) take(client string, id uint64) *openRequest {
	m.mu.Lock()
	defer m.mu.Unlock()
	r := m.open[id]
	if r == nil || r.client != client {
		return nil
	}
	r.timer.Stop()
	delete(m.open, id)
	m.idle = append(m.idle, client)
	return r
}

// answer handles a message for a client of this server. It ignores a late reply and a second reply.
func (m *maelstrom) answer(msg *message, line []byte) {
	id, isReply := msg.number("in_reply_to")
	if !isReply {
		m.fail("a node has written %.300q, but a reply must have the request's msg_id as in_reply_to", line)
		return
	}
	if msg.dest == m.clientName(0) {
		if msg.text("type") != "init_ok" || id != initID {
			m.fail("the node has written %.300q, but the reply to init must have the type init_ok and in_reply_to %d", line, initID)
		} else if !m.answering.Swap(true) {
			m.report(true, 0)
			close(m.initialized)
		}
		return
	}
	r := m.take(msg.dest, id)
	if r == nil {
		return
	}
	outcome, value, err := msg.result(r.Op)
	if err != nil {
		m.fail("a node has answered %.300q, but %w", line, err)
		return
	}
	r.done(bench.Reply{ID: r.ID, Node: m.ID, Outcome: outcome, Value: value})
}
