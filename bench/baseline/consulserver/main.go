// Command consulserver runs one Consul server, unmodified, as a node of a live cell. It has the same client
// port and control pipes as this project's own nodes. Requests are forwarded to Consul's HTTP API on the same
// machine.
//
// The only argument is JSON with the settings of the node. Events come from Consul's log.
package main

import (
	"encoding/json"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/hashicorp/consul/command/agent"
	ccli "github.com/hashicorp/consul/command/cli"
	"github.com/mitchellh/cli"

	"raftzab/bench/live/guest"
	"raftzab/protocols"
)

func main() {
	var p process
	guest.Main(&p, p.start)
}

// A process holds the fields of bench/run's Process that a Consul server needs.
type process struct {
	guest.Process
	Scenario struct {
		Raft struct{ ElectionTimeout string }
	}
}

// These are Consul's default ports. The Raft port comes from the node's settings instead.
const (
	httpPort = 8500
	serfPort = 8301
)

// start boots the server and waits until its HTTP API answers.
func (p *process) start(v *guest.Voice) (guest.Begin, *guest.Life, error) {
	file, err := p.config()
	if err != nil {
		return nil, nil, err
	}
	m := newMember(p, v)
	ended := make(chan error, 1)
	go func() {
		ui := &ccli.BasicUI{BasicUi: cli.BasicUi{Reader: os.Stdin, Writer: m, ErrorWriter: os.Stderr}}
		ended <- fmt.Errorf("consulserver: the agent has ended with code %d", agent.New(ui).Run([]string{"-config-file", file}))
	}()
	for !m.reachable() {
		select {
		case err := <-ended:
			return nil, nil, err
		case <-time.After(10 * time.Millisecond):
		}
	}
	if err := m.readTimeouts(); err != nil {
		return nil, nil, err
	}
	go m.pollLeader()
	return m.begin, &guest.Life{Look: func() { m.report(func() {}) }, Transfer: func(protocols.NodeID) {}, Ended: ended, Describe: m.describe}, nil
}

// config writes Consul's configuration file and returns its path. It changes only the defaults that do not
// suit a test cluster. Consul's timeouts are multiples of one second.
//
// By default Consul removes a failed voter, and restores its vote some time after it returns. Here membership
// is fixed, as in all other systems.
func (p *process) config() (string, error) {
	minTimeout, _, _ := strings.Cut(p.Scenario.Raft.ElectionTimeout, "-")
	timeout, err := time.ParseDuration(minTimeout)
	if err != nil {
		return "", fmt.Errorf("consulserver: timeouts: %w", err)
	}
	own, join := p.Peers[p.ID].Addr().String(), []string{}
	for id, at := range p.Peers {
		if id != p.ID {
			join = append(join, netip.AddrPortFrom(at.Addr(), serfPort).String())
		}
	}
	text, err := json.Marshal(map[string]any{
		"server": true, "bootstrap_expect": len(p.Peers), "node_name": name(p.ID), "data_dir": filepath.Join(p.Dir, "data"),
		"bind_addr": own, "client_addr": own, "retry_join": join, "retry_interval": "1s",
		"ports":                map[string]int{"server": int(p.Peers[p.ID].Port()), "http": httpPort, "serf_lan": serfPort, "serf_wan": -1, "dns": -1, "grpc": -1, "grpc_tls": -1},
		"performance":          map[string]int{"raft_multiplier": int(timeout / time.Second)},
		"limits":               map[string]int{"http_max_conns_per_client": 10_000},
		"autopilot":            map[string]bool{"cleanup_dead_servers": false},
		"connect":              map[string]bool{"enabled": false},
		"disable_update_check": true, "leave_on_terminate": false, "log_level": "INFO",
	})
	if err != nil {
		return "", err
	}
	file := filepath.Join(p.Dir, "config.json")
	return file, os.WriteFile(file, text, 0o600)
}

func name(id protocols.NodeID) string { return fmt.Sprint("server-", id) }
