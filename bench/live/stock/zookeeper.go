package stock

import (
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-zookeeper/zk"

	"raftzab/bench"
	"raftzab/bench/internal/znode"
	"raftzab/bench/live/lan"
)

const zookeeperPort = 2181

type zookeeperClients struct {
	Config
	servers []string
	conns   []*zk.Conn
	expired atomic.Int64
}

// ZooKeeper opens clients of go-zookeeper/zk, and waits until each has a session. Their only option that affects the network is a
// dialer, which connects from the clients' machine.
func ZooKeeper(cfg Config) (Clients, error) {
	c := &zookeeperClients{Config: cfg, servers: cfg.addresses(zookeeperPort)}
	for range cfg.Clients {
		conn, _, err := zk.Connect(c.servers, cfg.SessionTimeout,
			zk.WithDialer(c.dial), zk.WithEventCallback(c.onEvent), zk.WithLogger(znode.Quiet{}))
		if err != nil {
			c.Close()
			return nil, fmt.Errorf("go-zookeeper/zk: %w", err)
		}
		c.conns = append(c.conns, conn)
	}
	for begin := time.Now(); slices.ContainsFunc(c.conns, lacksSession); time.Sleep(time.Millisecond) {
		if time.Since(begin) > ConnectTimeout {
			c.Close()
			return nil, fmt.Errorf("go-zookeeper/zk: a client has no session after %v", ConnectTimeout)
		}
	}
	return c, nil
}

func lacksSession(conn *zk.Conn) bool { return conn.State() != zk.StateHasSession }

func (c *zookeeperClients) serverAt(address string) lan.NodeID {
	return lan.NodeID(slices.Index(c.servers, address) + 1)
}

func (c *zookeeperClients) dial(_, address string, timeout time.Duration) (net.Conn, error) {
	return c.Network.Dial(c.serverAt(address), zookeeperPort, timeout)
}

func (c *zookeeperClients) onEvent(e zk.Event) {
	if e.Type == zk.EventSession && e.State == zk.StateExpired {
		c.expired.Add(1)
	}
}

// Submit stops waiting at the deadline. The library cannot cancel a request, so it may still send it.
func (c *zookeeperClients) Submit(client int, r bench.Request) {
	deadline := time.AfterFunc(c.Deadline, func() { c.Reply(Failure(&r)) })
	go func() {
		conn := c.conns[client]
		reply, err := znode.Do(conn, &r)
		switch {
		case !deadline.Stop():
		case errors.Is(err, zk.ErrNoServer): // the request was never sent
			c.Reply(bench.Reply{ID: r.ID, Outcome: bench.Refused})
		case err != nil:
			c.Reply(Failure(&r))
		default:
			reply.ID, reply.Node = r.ID, c.serverAt(conn.Server())
			c.Reply(reply)
		}
	}()
}

func (c *zookeeperClients) Close() (*Sessions, error) {
	var sessions Sessions
	for _, conn := range c.conns {
		if lacksSession(conn) {
			sessions.Unknown++
		}
	}
	sessions.Expired = int(c.expired.Load())
	var closing sync.WaitGroup
	for _, conn := range c.conns {
		closing.Go(conn.Close)
	}
	closing.Wait()
	return &sessions, nil
}
