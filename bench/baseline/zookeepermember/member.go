package zookeepermember

import (
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/netip"
	"time"

	"raftzab/protocols"
	"raftzab/zab"
)

// A Config describes a member.
type Config struct {
	zab.Config                       // Sync must be zab.SyncZooKeeper
	Addresses  map[NodeID]netip.Addr // of all servers, this one included
	Dir        string                // of its disk; made if it is not there
	Log        io.Writer             // gets the lines that ZooKeeper would log

	// Durable are the servers that write their history before they acknowledge NEWLEADER: those of this
	// package, and ZooKeeper from 3.8.5 and 3.9.2 on. For all others a leader waits until they have also
	// acknowledged the history.
	Durable []NodeID
}

// Ports, the same at all servers.
const (
	clientPort   = 2181
	quorumPort   = 2888
	electionPort = 3888
)

// Validate returns all problems of c in one error.
func (c *Config) Validate() error {
	problems := []error{c.Config.Validate()}
	for _, id := range append(c.Voters[:len(c.Voters):len(c.Voters)], c.Observers...) {
		if !c.Addresses[id].IsValid() {
			problems = append(problems, fmt.Errorf("server %d has no address", id))
		}
	}
	if c.Sync != zab.SyncZooKeeper {
		problems = append(problems, fmt.Errorf("sync is %v; a real ensemble has only %v", c.Sync, zab.SyncZooKeeper))
	}
	return errors.Join(problems...)
}

// A member is one life of a server. All of it belongs to the goroutine that runs it. The
// other goroutines wait for disk and network, and send functions to the inbox.
type member struct {
	cfg     Config
	started time.Time
	replica *zab.Replica
	out     zab.Output
	inbox   chan func()
	local   []func() // to be called next
	failed  error

	disk         *disk
	transactions map[Zxid][]byte // of the entries of the log
	tree         *tree           // after all committed transactions

	elections *elections
	listener  net.Listener // for learners; nil: this server does not lead
	leader    *stream      // as a learner; nil: no connection
	learners  map[NodeID]*stream
	accepted  uint32 // connections of learners
	office    *office

	requests map[protocols.RequestID]request // that the core has, but has neither sent nor proposed
	asked    protocols.RequestID             // the last one
	service
}

// opaque stands for a transaction in the core's log. The zxid tells which one it is.
var opaque = protocols.Command{Op: 1}

// Serve runs a server until something goes wrong. It is meant to be all that a process does:
// the server ends when the process is killed. A packet that the protocol does not allow ends
// the process too, with a panic.
func Serve(cfg Config) error {
	if err := cfg.Validate(); err != nil {
		return fmt.Errorf("zookeepermember: %w", err)
	}
	m := &member{cfg: cfg, started: time.Now(), inbox: make(chan func(), 1024), learners: map[NodeID]*stream{}, requests: map[protocols.RequestID]request{}}
	if err := m.start(); err != nil {
		return fmt.Errorf("zookeepermember: server %d: %w", cfg.ID, err)
	}
	return fmt.Errorf("zookeepermember: server %d: %w", cfg.ID, m.run())
}

func (m *member) start() error {
	disk, found, err := openDisk(m.cfg.Dir)
	if err != nil {
		return err
	}
	m.disk, m.transactions = disk, found.transactions
	if err := m.restore(found.Snapshot.At); err != nil {
		return err
	}
	// Only an observer uses randomness, to wait before an election.
	m.replica = zab.New(m.cfg.Config, found.Recovered, rand.New(rand.NewPCG(uint64(m.started.UnixNano()), uint64(m.cfg.ID))))
	m.out.Listen = protocols.Events(protocols.RoundBegan, protocols.PhaseEntered, protocols.Proposed)
	m.elections = &elections{me: m.cfg.ID, peers: map[NodeID]*electionPeer{},
		address: func(id NodeID) netip.AddrPort { return m.address(id, electionPort) },
		receive: func(from NodeID, x zab.Message) { m.inbox <- func() { m.notified(from, x) } }}
	votes, err := m.listen(electionPort)
	if err != nil {
		return err
	}
	clients, err := m.listen(clientPort)
	if err != nil {
		return err
	}
	fail := func(err error) { m.inbox <- func() { m.fail(err) } }
	go func() { fail(m.elections.accept(votes)) }()
	go func() { fail(m.welcome(clients)) }()
	go m.disk.run(func(seq uint64) { m.inbox <- func() { m.replica.Persisted(m.now(), seq, &m.out) } }, fail)
	return nil
}

func (m *member) address(id NodeID, port uint16) netip.AddrPort {
	return netip.AddrPortFrom(m.cfg.Addresses[id], port)
}

func (m *member) listen(port uint16) (net.Listener, error) {
	return net.Listen("tcp", m.address(m.cfg.ID, port).String())
}

func (m *member) now() protocols.Time { return protocols.Time(time.Since(m.started)) + 1 }

func (m *member) fail(err error) { m.failed = errors.Join(m.failed, err) }

// restore replaces the state with a snapshot.
func (m *member) restore(at Zxid) error {
	snapshot, err := m.disk.snapshot(at)
	if err != nil {
		return err
	}
	r := read(snapshot)
	m.tree = r.tree()
	m.tree.last = at
	return r.err
}

// An alarm that is later than stood shows that the process stood still. It then first reads what
// came in the meantime, for which the streams have the time catchUp. ZooKeeper does the same: a
// read of a socket ends with its timeout only if there is nothing to read.
const (
	stood   = 10 * protocols.Time(time.Millisecond)
	catchUp = 2 * time.Millisecond
)

func (m *member) run() error {
	m.replica.Wake(m.now(), &m.out)
	alarm := time.NewTimer(0)
	tick := time.NewTicker(time.Duration(m.cfg.Tick))
	for m.carryOut(); m.failed == nil; m.carryOut() {
		wait := time.Hour
		if m.out.Wake != 0 {
			wait = time.Duration(m.out.Wake - m.now())
		}
		alarm.Reset(wait)
		select {
		case event := <-m.inbox:
			event()
		case <-alarm.C:
			if m.now() > m.out.Wake+stood {
				time.Sleep(catchUp)
				for len(m.inbox) > 0 {
					(<-m.inbox)()
					m.carryOut()
				}
			}
			m.replica.Wake(m.now(), &m.out)
		case <-tick.C:
			m.expire()
		}
	}
	return m.failed
}

// carryOut does what the core has asked for, until it asks for nothing more.
func (m *member) carryOut() {
	for m.effects(); len(m.local) > 0; m.effects() {
		next := m.local[0]
		m.local = m.local[1:]
		next()
	}
	status := m.replica.Status()
	m.port(status.Role == protocols.Leader)
	if leads := status.Active && status.Role == protocols.Leader; !leads {
		m.office = nil
	} else if m.office == nil {
		m.office = newOffice(m.tree)
	} else {
		m.office.settle(m.tree)
	}
	m.serve(status.Active)
}

func (m *member) effects() {
	o := &m.out
	for i := range o.Events { // first: a transaction is made when it gets its zxid
		m.observe(&o.Events[i])
	}
	for i := range o.Writes {
		w := &o.Writes[i]
		m.disk.jobs.put(job{record: appendRecord(nil, w, m.transactions), seq: w.Seq})
	}
	for i := range o.Messages {
		x := o.Messages[i]
		if x.To == m.cfg.ID {
			m.local = append(m.local, func() { m.notified(x.To, x.Msg) })
		} else {
			m.send(x.To, &x.Msg)
		}
	}
	if o.Restore != (Zxid{}) {
		if err := m.restore(o.Restore); err != nil {
			m.fail(err)
		}
	}
	for i := range o.Committed {
		transaction := m.transactions[o.Committed[i].ID]
		m.tree.apply(transaction)
		m.answer(transaction)
	}
	for _, r := range o.Reads {
		m.synced(r.ID)
	}
	wake := o.Wake // until the next call
	o.Reset()
	o.Wake = wake
}

// notified takes in a notification, this server's own included.
func (m *member) notified(from NodeID, x zab.Message) {
	m.sayNotification(from, &x)
	m.replica.Receive(m.now(), from, x, &m.out)
}

// port opens the port for learners when this server leads. A learner that comes too early is
// refused, and tries again soon.
func (m *member) port(open bool) {
	if open == (m.listener != nil) {
		return
	}
	if !open {
		m.listener.Close()
		m.listener = nil
		return
	}
	listener, err := m.listen(quorumPort)
	if err != nil {
		m.fail(err)
		return
	}
	m.listener = listener
	go m.admit(listener)
}
