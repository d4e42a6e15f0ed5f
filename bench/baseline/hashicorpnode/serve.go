package hashicorpnode

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"time"

	"github.com/hashicorp/raft"

	"raftzab/bench/baseline/hashicorp"
	"raftzab/bench/live/guest"
	"raftzab/bench/live/socks"
	"raftzab/bench/live/wire"
	"raftzab/internal/catalog/effective"
)

// A node is a running server, from the start of its process to the exit.
type node struct {
	cfg      *Config
	reporter *reporter
	disk     *disk
	trans    *raft.NetworkTransport
	raft     *raft.Raft
	clients  *guest.Port
}

// shutdownTimeout limits the wait for the library's shutdown. Without a limit, an unanswered RPC would delay
// the shutdown by RPCTimeout. Exiting without a clean shutdown is harmless.
const shutdownTimeout = time.Second

// Serve runs a server until ctx is done or an error occurs. It returns nil if ctx is done.
//
// The calling process should do nothing else, for two reasons. Some events come from the library's telemetry,
// which is global to the process. Also, goroutines that wait for the library during its shutdown may block
// forever.
func Serve(ctx context.Context, cfg Config) error {
	if err := cfg.Validate(); err != nil {
		return err
	}
	n := &node{cfg: &cfg, reporter: newReporter(cfg.Start)}
	err := n.start()
	if err == nil {
		err = n.reporter.Live(ctx, &guest.Life{Commands: cfg.Commands, Happenings: cfg.Happenings, Clients: n.clients, Look: func() { n.reporter.report(func() {}) }, Transfer: n.transfer, Describe: n.describe})
	}
	if err != nil && err != guest.ErrParent {
		n.reporter.Say(wire.TypeFailed, err.Error())
	}
	_ = n.reporter.Flush(cfg.Happenings) // a flush error is ignored, because err is more useful
	n.stop()
	return err
}

// start opens the disk, and starts the library and the client port.
func (n *node) start() (err error) {
	cfg, log := n.cfg, n.cfg.logger()
	n.disk, err = openDisk(&cfg.Settings, n.reporter, log)
	if err != nil {
		return err
	}
	if !cfg.isSpare(cfg.ID) {
		if err := n.disk.bootstrap(cfg.initialMembers()); err != nil {
			return err
		}
	}
	n.reporter.lastVote, err = n.disk.files.readVote()
	if err != nil {
		return fmt.Errorf("hashicorpnode: recover the vote: %w", err)
	}
	n.reporter.entryID = n.disk.entryID
	if err := installSink(n.reporter); err != nil {
		return fmt.Errorf("hashicorpnode: telemetry: %w", err)
	}
	self := cfg.Peers[cfg.ID]
	listener, err := net.Listen("tcp", self.String())
	if err != nil {
		return fmt.Errorf("hashicorpnode: listen for peers on %v: %w", self, err)
	}
	streams := streamLayer{listener, cfg.Proxy}
	n.trans = raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{Stream: streams, MaxPool: maxPool,
		MaxRPCsInFlight: cfg.Library.MaxInFlight, Timeout: time.Duration(cfg.Library.RPCTimeout), Logger: log.Named("transport")})
	m := &stateMachine{reporter: n.reporter}
	withEvents := hashicorp.ElectionLog{Logger: log, Emit: n.reporter.onLogged, MemberAt: cfg.memberAt}
	n.raft, err = raft.NewRaft(cfg.libraryConfig(withEvents), m, n.disk.logs, n.disk.files, n.disk.snaps, n.trans)
	if err != nil {
		return fmt.Errorf("hashicorpnode: boot: %w", err)
	}
	n.reporter.report(func() { n.reporter.watch.Raft = n.raft })
	n.raft.RegisterObserver(raft.NewObserver(nil, false, n.reporter.observe))
	d := &requestHandler{id: cfg.ID, raft: n.raft, machine: m, leader: n.reporter.watch.Leader, settings: cfg.Library, addressOf: cfg.address}
	n.clients, err = guest.Listen(cfg.Clients, d.begin)
	return err
}

// A streamLayer is equivalent to the library's TCPStreamLayer, except that it can dial through the relay.
type streamLayer struct {
	net.Listener
	proxy netip.AddrPort
}

func (s streamLayer) Dial(address raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	to, err := netip.ParseAddrPort(string(address))
	if err != nil {
		return nil, err
	}
	return socks.Dial(context.Background(), net.Dialer{Timeout: timeout}, s.proxy, to)
}

// describe returns the library's latest configuration and its timeouts.
func (n *node) describe() (effective.Config, error) {
	t, latest := n.raft.ReloadableConfig(), n.raft.GetConfiguration()
	c := effective.Config{Settings: map[string]string{"HeartbeatTimeout": t.HeartbeatTimeout.String(), "ElectionTimeout": t.ElectionTimeout.String()}}
	if err := latest.Error(); err != nil {
		return c, err
	}
	for _, s := range latest.Configuration().Servers {
		c.Add(n.cfg.memberAt(s.Address), s.Suffrage == raft.Voter)
	}
	return c, nil
}

// stop releases the node's resources. It also works if the method start has failed halfway.
func (n *node) stop() {
	if n.clients != nil {
		n.clients.Close()
	}
	if n.trans != nil {
		n.trans.Close()
	}
	if n.raft != nil {
		down := make(chan error, 1)
		go func() { down <- n.raft.Shutdown().Error() }()
		select {
		case <-down: // the error is always nil
		case <-time.After(shutdownTimeout): // the library may still write, so the disk stays open
			return
		}
	}
	if n.disk != nil {
		n.disk.close()
	}
}
