// Package stock runs clients that use the usual Go library of a product, as an application does. Each client knows all servers.
// Its library chooses a server, and decides when to connect again.
package stock

import (
	"net/netip"
	"time"

	"raftzab/bench"
	"raftzab/bench/live/lan"
	"raftzab/internal/kv"
)

// Options are the settings that a library leaves to its caller.
type Options struct {
	Deadline                    time.Duration // of one request
	SessionTimeout              time.Duration // ZooKeeper
	Keepalive, KeepaliveTimeout time.Duration // etcd
	RequireLeader               bool          // etcd
}

// A Config describes the clients of one trial.
type Config struct {
	Options
	Network lan.Network
	Servers int // their numbers begin at 1
	Clients int // their numbers begin at 0

	// Reply gets one reply for each request, from any goroutine. The reply names no server if the request has failed.
	Reply func(bench.Reply)
}

// Clients are connected clients of a library.
type Clients interface {
	// Submit begins a read or write, and does not wait for its result.
	Submit(client int, r bench.Request)

	// Close ends the clients. The result is nil if they have no sessions.
	Close() (*Sessions, error)
}

// Sessions says what clients know of their sessions. A client learns of an expiry only when it reaches a server again.
type Sessions struct {
	Expired int
	Unknown int // clients that have not reconnected
}

// ConnectTimeout limits the first connection of a client.
const ConnectTimeout = 30 * time.Second

// addresses returns the client port of each server.
func (c *Config) addresses(port uint16) (all []string) {
	for id := 1; id <= c.Servers; id++ {
		all = append(all, netip.AddrPortFrom(c.Network.Address(lan.NodeID(id)), port).String())
	}
	return all
}

// Failure returns the reply to a request that the library may have sent, but that has no result.
func Failure(r *bench.Request) bench.Reply {
	if r.Op == kv.Get {
		return bench.Reply{ID: r.ID, Outcome: bench.Refused}
	}
	return bench.Reply{ID: r.ID, Outcome: bench.Unknown}
}
