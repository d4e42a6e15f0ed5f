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
	zab.Config                       // settings of the protocol; the field Sync must be zab.SyncZooKeeper
	Addresses  map[NodeID]netip.Addr // addresses of all servers, including this server
	Dir        string                // data directory; created if it does not exist
	Log        io.Writer             // receives the lines that ZooKeeper would log

	// Durable lists the servers that write their history before they acknowledge NEWLEADER. This is true of
	// this package, and of ZooKeeper since 3.8.5 and 3.9.2. If a follower is not listed, the leader also
	// waits for the follower to acknowledge the history.
	Durable []NodeID
}

// All servers use the same ports.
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

// A member is a running server. Only the goroutine that executes the method run accesses the member's state.
// Other goroutines wait for the disk and the network, and send functions to the inbox.
type member struct {
	cfg     Config
	started time.Time
	replica *zab.Replica
	out     zab.Output
	inbox   chan func()
	local   []func() // functions that run before the next function from the inbox
	failed  error

	disk         *disk
	transactions map[Zxid][]byte // encoded transactions of the log entries
	tree         *tree           // state after all committed transactions

	elections   *electionManager
	listener    net.Listener // listener for learners; nil unless this server leads
	leader      *stream      // connection to the leader; nil if there is none
	learners    map[NodeID]*stream
	accepted    uint32 // number of learner connections accepted so far
	leaderState *leaderState

	requests    map[protocols.RequestID]request // requests that the replica has not yet forwarded or proposed
	lastRequest protocols.RequestID             // ID of the latest request
	service
}

// placeholderCommand stands for every transaction in the replica's log. The entry's zxid identifies the real
// transaction.
var placeholderCommand = protocols.Command{Op: 1}

// Serve runs a server until an error occurs. The calling process should do nothing else, because the only way
// to stop the server is to kill the process. Serve panics on a packet that the protocol does not allow.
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
	// The random source matters only for an observer, which waits for a random time before an election.
	m.replica = zab.New(m.cfg.Config, found.Recovered, rand.New(rand.NewPCG(uint64(m.started.UnixNano()), uint64(m.cfg.ID))))
	m.out.Listen = protocols.Events(protocols.RoundBegan, protocols.PhaseEntered, protocols.Proposed)
	m.elections = &electionManager{me: m.cfg.ID, peers: map[NodeID]*electionPeer{},
		address: func(id NodeID) netip.AddrPort { return m.address(id, electionPort) },
		receive: func(from NodeID, x zab.Message) { m.inbox <- func() { m.handleNotification(from, x) } }}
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
	go func() { fail(m.acceptClients(clients)) }()
	go m.disk.writeLoop(func(seq uint64) { m.inbox <- func() { m.replica.Persisted(m.now(), seq, &m.out) } }, fail)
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
	snapshot, err := m.disk.readSnapshot(at)
	if err != nil {
		return err
	}
	r := newReader(snapshot)
	m.tree = r.readSnapshot()
	m.tree.last = at
	return r.err
}

// If the timer fires later than pauseThreshold after its deadline, the member assumes that the process was
// paused. The member then sleeps for catchUpDelay, so that the connections can read waiting packets. It
// handles these packets before the timeout. ZooKeeper behaves in the same way, because a socket read times
// out only if there is nothing to read.
const (
	pauseThreshold = 10 * protocols.Time(time.Millisecond)
	catchUpDelay   = 2 * time.Millisecond
)

func (m *member) run() error {
	m.replica.Wake(m.now(), &m.out)
	timer := time.NewTimer(0)
	tick := time.NewTicker(time.Duration(m.cfg.Tick))
	for m.drain(); m.failed == nil; m.drain() {
		wait := time.Hour
		if m.out.Wake != 0 {
			wait = time.Duration(m.out.Wake - m.now())
		}
		timer.Reset(wait)
		select {
		case event := <-m.inbox:
			event()
		case <-timer.C:
			if m.now() > m.out.Wake+pauseThreshold {
				time.Sleep(catchUpDelay)
				for len(m.inbox) > 0 {
					(<-m.inbox)()
					m.drain()
				}
			}
			m.replica.Wake(m.now(), &m.out)
		case <-tick.C:
			m.expireSessions()
		}
	}
	return m.failed
}

// drain handles all pending output of the replica. It then updates the ports and m.leaderState to match the
// replica's role.
func (m *member) drain() {
	for m.handleOutput(); len(m.local) > 0; m.handleOutput() {
		next := m.local[0]
		m.local = m.local[1:]
		next()
	}
	status := m.replica.Status()
	m.setLearnerPort(status.Role == protocols.Leader)
	if leads := status.Active && status.Role == protocols.Leader; !leads {
		m.leaderState = nil
	} else if m.leaderState == nil {
		m.leaderState = newLeaderState(m.tree)
	} else {
		m.leaderState.dropCommitted(m.tree)
	}
	m.setServing(status.Active)
}

func (m *member) handleOutput() {
	o := &m.out
	for i := range o.Events { // handle events first, because the event Proposed builds the transaction to write
		m.observe(&o.Events[i])
	}
	for i := range o.Writes {
		w := &o.Writes[i]
		m.disk.jobs.put(job{record: appendRecord(nil, w, m.transactions), seq: w.Seq})
	}
	for i := range o.Messages {
		x := o.Messages[i]
		if x.To == m.cfg.ID {
			m.local = append(m.local, func() { m.handleNotification(x.To, x.Msg) })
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
		m.replyCommitted(transaction)
	}
	for _, r := range o.Reads {
		m.handleSyncReply(r.ID)
	}
	wake := o.Wake // keep the deadline, which is valid until the next call of the replica
	o.Reset()
	o.Wake = wake
}

// handleNotification logs a notification and passes it to the replica. It also handles the notifications that
// the server sends to itself.
func (m *member) handleNotification(from NodeID, x zab.Message) {
	m.logNotification(from, &x)
	m.replica.Receive(m.now(), from, x, &m.out)
}

// setLearnerPort opens or closes the port for learners. The port is open only while this server leads. A
// learner that dials too early is refused, and retries soon.
func (m *member) setLearnerPort(open bool) {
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
	go m.acceptLearners(listener)
}
