package adapter

import (
	"errors"
	"io"
	"log"
	"net"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-zookeeper/zk"

	"raftzab/bench"
	"raftzab/bench/internal/clientconn"
	"raftzab/internal/kv"
	"raftzab/protocols"
)

// A zooKeeper is a client of one ZooKeeper server. Each session of the experiment has its own connection,
// because a read waits for the earlier writes of its connection.
type zooKeeper struct {
	at      netip.AddrPort
	keys    uint32
	created atomic.Bool // the znodes of all keys exist

	mu       sync.Mutex
	sessions map[uint32]*zooKeeperSession
	count    atomic.Int64 // number of sessions
}

type zooKeeperSession struct {
	*zk.Conn
	opened time.Time
}

func newZooKeeper(at netip.AddrPort, keys uint32) *zooKeeper {
	return &zooKeeper{at: at, keys: keys, sessions: map[uint32]*zooKeeperSession{}}
}

const (
	sessionTimeout = 10 * time.Second
	firstConnect   = time.Second // the first requests of a session wait this long for its connection
	ownSession     = 0           // the session for the adapter's own requests
)

// session returns the connection of a session. It returns errRefused if the session is not connected.
func (z *zooKeeper) session(number uint32) (*zk.Conn, error) {
	z.mu.Lock()
	s := z.sessions[number]
	if s == nil {
		conn, _, err := zk.Connect([]string{z.at.String()}, sessionTimeout, zk.WithHostProvider(&oneServer{z: z}), zk.WithLogger(log.New(io.Discard, "", 0)), zk.WithLogInfo(false))
		if err != nil {
			z.mu.Unlock()
			return nil, errRefused
		}
		s = &zooKeeperSession{conn, time.Now()}
		z.sessions[number] = s
		z.count.Add(1)
	}
	z.mu.Unlock()
	for s.State() != zk.StateHasSession {
		if time.Since(s.opened) > firstConnect {
			return nil, errRefused
		}
		time.Sleep(time.Millisecond)
	}
	return s.Conn, nil
}

// A oneServer is a zk.HostProvider that tries one server again and again. The library's own provider waits a
// second between two attempts, which would count as an outage.
type oneServer struct {
	z    *zooKeeper
	last time.Time
}

func (*oneServer) Init([]string) error { return nil }
func (*oneServer) Len() int            { return 1 }
func (*oneServer) Connected()          {}

// Next waits until the session may connect again. All sessions together try once in clientconn.RedialInterval.
func (p *oneServer) Next() (server string, allFailed bool) {
	time.Sleep(time.Duration(p.z.count.Load())*clientconn.RedialInterval - time.Since(p.last))
	p.last = time.Now()
	return p.z.at.String(), false
}

func znode(key uint32) string { return "/" + keyName(key) }

func (z *zooKeeper) do(r *bench.Request) (bench.Reply, error) {
	if !z.created.Load() { // attempts to connect would slow the start of the JVM
		return bench.Reply{}, errRefused
	}
	conn, err := z.session(r.ID.Session)
	if err != nil {
		return bench.Reply{}, err
	}
	path := znode(r.Key)
	if r.Op == kv.Put {
		stat, err := conn.Set(path, payload(r), -1)
		if errors.Is(err, zk.ErrNoNode) {
			conn.Create(path, nil, zk.FlagPersistent, zk.WorldACL(zk.PermAll)) // if this fails, so does the write
			stat, err = conn.Set(path, payload(r), -1)
		}
		if err != nil {
			return bench.Reply{}, err
		}
		return bench.Reply{Value: r.Value, Version: uint64(stat.Version)}, nil
	}
	if r.Mode == protocols.ReadSync {
		if _, err := conn.Sync(path); err != nil {
			return bench.Reply{}, err
		}
	}
	data, stat, err := conn.Get(path)
	switch {
	case errors.Is(err, zk.ErrNoNode), err == nil && stat.Version == 0:
		return bench.Reply{}, nil
	case err != nil:
		return bench.Reply{}, err
	}
	return readReply(data, uint64(stat.Version))
}

// role uses the command "srvr", which ZooKeeper allows by default. A server counts as having a leader only
// when the znodes of all keys exist, so that no measured write must create one.
func (z *zooKeeper) role() (hasLeader, leads bool, err error) {
	conn, err := net.DialTimeout("tcp", z.at.String(), statusTimeout)
	if err != nil {
		return false, false, err
	}
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(statusTimeout))
	if _, err := io.WriteString(conn, "srvr"); err != nil {
		return false, false, err
	}
	text, err := io.ReadAll(io.LimitReader(conn, maxAnswer))
	_, mode, serves := strings.Cut(string(text), "\nMode: ")
	switch {
	case err != nil:
		return false, false, err
	case !serves && len(text) > 0 && !strings.Contains(string(text), "not currently serving"):
		return false, false, wrongAnswerf("the command srvr gives %.200q", text)
	case !serves:
		return false, false, nil
	}
	if !z.created.Load() {
		if err := z.createKeys(); err != nil {
			return false, false, err
		}
		z.created.Store(true)
	}
	return true, strings.HasPrefix(mode, "leader") || strings.HasPrefix(mode, "standalone"), nil
}

// createKeys creates the znodes of all keys. All servers do so in the same transactions, so each transaction
// finds either all of its znodes or none.
func (z *zooKeeper) createKeys() error {
	const batch = 500
	conn, err := z.session(ownSession)
	if err != nil {
		return err
	}
	if exists, _, err := conn.Exists(znode(z.keys - 1)); exists || err != nil {
		return err
	}
	for first := uint32(0); first < z.keys; first += batch {
		var steps []any
		for key := first; key < min(first+batch, z.keys); key++ {
			steps = append(steps, &zk.CreateRequest{Path: znode(key), Acl: zk.WorldACL(zk.PermAll)})
		}
		if _, err := conn.Multi(steps...); err != nil && !errors.Is(err, zk.ErrNodeExists) {
			return err
		}
	}
	return nil
}

// members reads the ensemble's configuration, which has lines such as "server.1=host:2888:3888:participant".
func (z *zooKeeper) members() (all []member, err error) {
	conn, err := z.session(ownSession)
	if err != nil {
		return nil, err
	}
	text, _, err := conn.Get("/zookeeper/config")
	for line := range strings.Lines(string(text)) {
		name, value, _ := strings.Cut(line, "=")
		if parts := strings.Split(value, ":"); strings.HasPrefix(name, "server.") && len(parts) > 1 {
			all = append(all, member{parts[0] + ":" + parts[1], !strings.Contains(value, ":observer")})
		}
	}
	if err == nil && all == nil { // a standalone server has no configuration
		all = []member{{z.at.String(), true}}
	}
	return all, err
}
