package zookeepermember

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"net"
	"slices"
	"time"

	"raftzab/protocols"
	"raftzab/zab"
)

// A stream is a learner connection, at either end. It belongs to the goroutine that runs
// the member.
type stream struct {
	peer    NodeID // None: a learner that has not said who it is
	learner NodeID // the one of the two that learns
	number  uint32 // of the connection, as package zab counts
	output  output
	leaderFilter
	learnerFilter
}

// connect opens the connection to a leader, which begins with m.
func (m *member) connect(to NodeID, info *zab.Message) {
	s := &stream{peer: to, learner: m.cfg.ID, number: info.Conn, output: newOutput()}
	m.leader = s
	m.put(s, info, nil)
	address, limit := m.address(to, quorumPort), time.Duration(m.cfg.Tick)*time.Duration(m.cfg.InitLimit)
	go func() {
		conn, err := net.DialTimeout("tcp", address.String(), limit)
		m.inbox <- func() {
			if err != nil {
				m.say("Unexpected exception, tries=, connecting to /%v", address)
				m.deliver(s, zab.Message{Type: zab.Refused})
			} else {
				m.say("Successfully connected to leader, using address: /%v", address)
			}
		}
		if err == nil {
			m.exchange(s, conn)
		}
	}()
}

// admit takes connections of learners while this server leads.
func (m *member) admit(listener net.Listener) {
	for {
		conn, err := listener.Accept()
		if err != nil {
			return
		}
		go m.exchange(&stream{output: newOutput()}, conn)
	}
}

// exchange sends and receives until the connection ends.
func (m *member) exchange(s *stream, conn net.Conn) {
	go s.output.sendTo(conn)
	in := bufio.NewReader(conn)
	for r := (&reader{from: in}); ; {
		p := r.packet()
		var snapshot []byte
		if p.kind == qpSnap && r.err == nil {
			var content bytes.Buffer
			copied := &reader{from: io.TeeReader(in, &content)}
			copied.tree()
			snapshot, r.err = content.Bytes(), copied.err
		}
		if r.err != nil {
			m.inbox <- func() { m.ended(s, r.err) }
			return
		}
		m.inbox <- func() {
			if err := m.receive(s, &p, snapshot); err != nil {
				m.ended(s, err)
			}
		}
	}
}

// current reports whether s is still the connection with its peer.
func (m *member) current(s *stream) bool {
	return s == m.leader || s.peer != protocols.None && s == m.learners[s.peer]
}

// ended is the end of a connection, whichever side wanted it.
func (m *member) ended(s *stream, why error) {
	s.output.hangUp()
	if !m.current(s) {
		return
	}
	if s == m.leader {
		m.say("Exception when following the leader: %v", why)
		m.leader = nil
	} else {
		delete(m.learners, s.peer)
	}
	m.deliver(s, zab.Message{Type: zab.Close})
}

// deliver hands a message to the core.
func (m *member) deliver(s *stream, x zab.Message) {
	x.Learner, x.Conn = s.learner, s.number
	m.replica.Receive(m.now(), s.peer, x, &m.out)
}

// receive takes in a packet. An error ends the connection.
func (m *member) receive(s *stream, p *packet, snapshot []byte) error {
	if s.peer != protocols.None && !m.current(s) {
		return nil
	}
	if p.kind == qpRevalidate {
		return m.revalidate(s, p)
	}
	x, err := p.message()
	if err != nil {
		return err
	}
	if s == m.leader {
		return m.fromLeader(s, x, p, snapshot)
	}
	return m.fromLearner(s, x, p)
}

func (m *member) fromLeader(s *stream, x zab.Message, p *packet, snapshot []byte) error {
	switch x.Type {
	case zab.Proposal, zab.Inform:
		m.transactions[x.Zxid], x.Command = p.data, opaque
	case zab.Snap:
		x.SnapshotSize = uint64(len(snapshot))
		m.disk.jobs.put(job{at: x.Zxid, snapshot: snapshot})
	}
	status := m.replica.Status()
	passed, err := s.leaderFilter.pass(x, &status)
	for _, x := range passed {
		m.deliver(s, x)
	}
	return err
}

func (m *member) fromLearner(s *stream, x zab.Message, p *packet) error {
	switch {
	case x.Type == zab.FollowerInfo || x.Type == zab.ObserverInfo:
		if s.peer != protocols.None {
			return fmt.Errorf("a second %v", x)
		}
		if old := m.learners[x.Learner]; old != nil {
			old.output.hangUp()
		}
		m.accepted++
		s.peer, s.learner, s.number = x.Learner, x.Learner, m.accepted
		s.late = x.Type == zab.FollowerInfo && !slices.Contains(m.cfg.Durable, s.peer)
		m.learners[s.peer] = s
	case s.peer == protocols.None:
		return fmt.Errorf("%v from an unknown server", x)
	case x.Type == zab.Request:
		x.Command = m.keep(parseRequest(p.data))
	case x.Type == zab.Ping:
		m.touch(p.data)
	}
	for _, x := range s.learnerFilter.pass(x, m.replica.Status().Epoch) {
		m.deliver(s, x)
	}
	return nil
}

// send carries out a message of the core to another server.
func (m *member) send(to NodeID, x *zab.Message) {
	switch {
	case x.Type == zab.Notification:
		m.elections.send(to, x)
	case x.Type == zab.FollowerInfo || x.Type == zab.ObserverInfo:
		m.connect(to, x)
	case x.Learner == m.cfg.ID && m.leader != nil && m.leader.number == x.Conn:
		m.toLeader(m.leader, x)
	case x.Learner == to && m.learners[to] != nil && m.learners[to].number == x.Conn:
		m.toLearner(m.learners[to], x)
	}
}

func (m *member) put(s *stream, x *zab.Message, body []byte) {
	p := encode(x, body)
	s.output.put(p.append(nil))
}

func (m *member) toLeader(s *stream, x *zab.Message) {
	switch x.Type {
	case zab.Close:
		s.output.hangUp()
		m.leader = nil
	case zab.Request:
		q := m.take(x.Command.ID)
		p := encode(x, q.bytes())
		if q.op != opCreateSession { // ZooKeeper's leader needs a list here, even an empty one
			p.auth = []identity{}
		}
		s.output.put(p.append(nil))
	case zab.SyncRequest:
		p := encode(x, m.syncing.bytes())
		p.auth = []identity{}
		s.output.put(p.append(nil))
	case zab.Ping:
		m.put(s, x, m.touched())
	default:
		m.put(s, x, nil)
	}
}

func (m *member) toLearner(s *stream, x *zab.Message) {
	s.sent(x)
	switch x.Type {
	case zab.Close, zab.Refused:
		s.output.hangUp()
		delete(m.learners, s.peer)
	case zab.Snap:
		snapshot, err := m.disk.snapshot(x.Zxid)
		if err != nil {
			m.fail(err)
			return
		}
		m.put(s, x, nil)
		s.output.put(snapshot)
	case zab.Proposal, zab.Inform:
		m.put(s, x, m.transactions[x.Zxid])
	case zab.UpToDate:
		m.put(s, x, nil)
		for _, early := range s.upToDate() {
			m.local = append(m.local, func() { m.deliver(s, early) })
		}
	default:
		m.put(s, x, nil)
	}
}
