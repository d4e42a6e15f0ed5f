package hashicorpnode

import (
	"context"
	"fmt"
	"net"
	"time"

	"github.com/hashicorp/raft"

	"raftzab/bench/live/guest"
	"raftzab/bench/live/wire"
	"raftzab/internal/effective"
)

// A node is one life of a server.
type node struct {
	cfg     *Config
	tell    *teller
	disk    *disk
	trans   *raft.NetworkTransport
	raft    *raft.Raft
	clients *guest.Port
}

// patience is how long the library may take to shut down: an RPC into silence would
// hold it up for RPCTimeout, and a process that just ends does no harm.
const patience = time.Second

// Serve runs a server until ctx is done, and then returns nil, or until something
// goes wrong. It is meant to be all that a process does: the library's telemetry,
// by which it sees some events, is one for all, and what waits in the library for
// an answer when it is shut down may wait for ever.
func Serve(ctx context.Context, cfg Config) error {
	if err := cfg.Validate(); err != nil {
		return err
	}
	n := &node{cfg: &cfg, tell: newTeller(cfg.Start)}
	err := n.start()
	if err == nil {
		err = n.tell.Live(ctx, &guest.Life{Commands: cfg.Commands, Happenings: cfg.Happenings, Clients: n.clients, Look: func() { n.tell.tell(func() {}) }, Transfer: n.transfer, Describe: n.describe})
	}
	if err != nil && err != guest.ErrParent {
		n.tell.Say(wire.TypeFailed, err.Error())
	}
	_ = n.tell.Flush(cfg.Happenings) // err says more
	n.stop()
	return err
}

// start boots.
func (n *node) start() (err error) {
	cfg, log := n.cfg, n.cfg.logger()
	if n.disk, err = openDisk(&cfg.Settings, n.tell, log); err != nil {
		return err
	}
	if err := n.disk.format(cfg.members()); err != nil {
		return err
	}
	if n.tell.last, err = n.disk.files.vote(); err != nil {
		return fmt.Errorf("hashicorpnode: recover the vote: %w", err)
	}
	n.tell.at = n.disk.at
	if err := listenTo(n.tell); err != nil {
		return fmt.Errorf("hashicorpnode: telemetry: %w", err)
	}
	self := cfg.Peers[cfg.ID]
	n.trans, err = raft.NewTCPTransportWithLogger(self.String(), net.TCPAddrFromAddrPort(self), pooled, time.Duration(cfg.Library.RPCTimeout), log.Named("transport"))
	if err != nil {
		return fmt.Errorf("hashicorpnode: listen for peers on %v: %w", self, err)
	}
	m := &machine{t: n.tell}
	if n.raft, err = raft.NewRaft(cfg.library(log), m, n.disk.logs, n.disk.files, n.disk.snaps, n.trans); err != nil {
		return fmt.Errorf("hashicorpnode: boot: %w", err)
	}
	n.tell.tell(func() { n.tell.watch.Raft = n.raft })
	n.raft.RegisterObserver(raft.NewObserver(nil, false, n.tell.observe))
	d := &desk{id: cfg.ID, raft: n.raft, machine: m, leader: n.tell.watch.Leader}
	n.clients, err = guest.Listen(cfg.Clients, d.begin)
	return err
}

// describe returns the library's latest configuration and its timeouts.
func (n *node) describe() (effective.Config, error) {
	t, latest := n.raft.ReloadableConfig(), n.raft.GetConfiguration()
	c := effective.Config{Settings: map[string]string{"HeartbeatTimeout": t.HeartbeatTimeout.String(), "ElectionTimeout": t.ElectionTimeout.String()}}
	if err := latest.Error(); err != nil {
		return c, err
	}
	for _, s := range latest.Configuration().Servers {
		c.Add(n.cfg.member(s.Address), s.Suffrage == raft.Voter)
	}
	return c, nil
}

// stop ends what start began, as far as it came.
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
		case <-down: // always nil
		case <-time.After(patience): // it still writes
			return
		}
	}
	if n.disk != nil {
		n.disk.close()
	}
}
