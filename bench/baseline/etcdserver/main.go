// Command etcdserver runs one unmodified etcd server as a node in a live experiment. The command has the same
// client port and control pipes as this project's own nodes. It passes client requests to etcd by direct
// calls, without gRPC.
//
// The only argument is JSON with the settings of the node. The command derives events from the log of etcd's
// Raft library. The library writes each log line in the goroutine in which the event occurs.
//
// With other arguments, the command runs clients of clientv3 (clients.go), or writes a snapshot (snapshot.go).
package main

import (
	"context"
	"fmt"
	"net/netip"
	"net/url"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"go.etcd.io/etcd/server/v3/embed"
	"go.etcd.io/etcd/server/v3/storage/datadir"
	"go.etcd.io/etcd/server/v3/storage/wal"

	"raftzab/bench/live/guest"
	"raftzab/bench/live/stock"
	"raftzab/protocols"
)

func main() {
	var err error
	switch args := os.Args[1:]; {
	case len(args) == 1 && args[0] == stock.EtcdCommand:
		err = serveClients(os.Stdin, os.Stdout)
	case len(args) == 4 && args[0] == "snapshot":
		err = writeSnapshot(args[1:])
	default:
		var p process
		guest.Main(&p, p.start)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// A process holds the node settings that an etcd server needs. They are a subset of Process in bench/run.
type process struct {
	guest.Process
	Snapshot string
	Scenario struct {
		Cluster struct{ Voters int }
		Raft    struct {
			ElectionTimeout, Heartbeat string
			PreVote, RequireLeader     bool
		}
	}
}

// start boots the server.
func (p *process) start(v *guest.Voice) (guest.Begin, *guest.Life, error) {
	cfg, ids, err := p.newConfig()
	if err != nil {
		return nil, nil, err
	}
	if err := p.loadSnapshot(cfg); err != nil {
		return nil, nil, fmt.Errorf("etcdserver: the first state: %w", err)
	}
	m := &member{id: p.ID, process: p, ids: ids, reporter: v}
	cfg.ZapLoggerBuilder = embed.NewZapLoggerBuilder(m.newLogger())
	life := &guest.Life{Look: func() { m.report(func() {}) }, Transfer: m.transfer, Describe: m.describe}
	if !p.isSpare(p.ID) || wal.Exist(datadir.ToWALDir(p.Dir)) {
		return m.begin, life, m.boot(cfg)
	}
	go func() {
		cfg.InitialCluster, cfg.ClusterState = p.awaitAddition(ids), embed.ClusterStateFlagExisting
		for m.boot(cfg) != nil { // it may have asked a member that lags, so it starts again, as under systemd
			time.Sleep(100 * time.Millisecond)
			cfg.InitialCluster = p.awaitAddition(ids)
		}
	}()
	return m.begin, life, nil
}

// boot starts etcd. SIGTERM then has the effect that it has on etcd's own command.
func (m *member) boot(cfg *embed.Config) error {
	e, err := embed.StartEtcd(cfg)
	if err != nil {
		return fmt.Errorf("etcdserver: boot: %w", err)
	}
	m.server.Store(e.Server)
	go m.watchCommits()
	terminated, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	context.AfterFunc(terminated, func() {
		e.Close()
		stop()
		os.Exit(0)
	})
	return nil
}

// clusterToken is the string from which etcd computes the member IDs.
const clusterToken = "raftzab"

// newConfig returns etcd's default configuration with the scenario's timeouts. It also returns a map from
// etcd's member IDs to node IDs. The keys are the hexadecimal strings that etcd logs.
func (p *process) newConfig() (*embed.Config, map[string]protocols.NodeID, error) {
	cfg, ids := embed.NewConfig(), map[string]protocols.NodeID{}
	cfg.Name, cfg.Dir, cfg.InitialClusterToken = name(p.ID), p.Dir, clusterToken
	cfg.InitialCluster = p.initialCluster(protocols.NumberedMembers(p.Scenario.Cluster.Voters, 0).Voters)
	for id := range p.Peers {
		ids[p.memberOf(id).ID.String()] = id
	}
	own, clients := *httpURL(p.Peers[p.ID]), *httpURL(netip.AddrPortFrom(p.Clients.Addr(), stock.EtcdPort))
	cfg.ListenPeerUrls, cfg.AdvertisePeerUrls = []url.URL{own}, []url.URL{own}
	cfg.ListenClientUrls, cfg.AdvertiseClientUrls = []url.URL{clients}, []url.URL{clients}
	var election, heartbeat time.Duration
	var err error
	low, _, _ := strings.Cut(p.Scenario.Raft.ElectionTimeout, "-")
	for _, x := range []struct {
		to   *time.Duration
		text string
	}{{&election, low}, {&heartbeat, p.Scenario.Raft.Heartbeat}} {
		*x.to, err = time.ParseDuration(x.text)
		if err != nil {
			return nil, nil, fmt.Errorf("etcdserver: timeouts: %w", err)
		}
	}
	cfg.ElectionMs, cfg.TickMs, cfg.PreVote = uint(election.Milliseconds()), uint(heartbeat.Milliseconds()), p.Scenario.Raft.PreVote
	return cfg, ids, nil
}

func name(id protocols.NodeID) string { return fmt.Sprint("server-", id) }

func httpURL(at netip.AddrPort) *url.URL { return &url.URL{Scheme: "http", Host: at.String()} }
