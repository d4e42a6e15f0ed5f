// Command consulserver runs one unmodified Consul server as a node in a live experiment. The command has the
// same client port and control pipes as this project's own nodes. It forwards client requests to Consul's
// HTTP API on the same machine.
//
// The only argument is JSON with the settings of the node. The command derives events from Consul's log.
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

// A process holds the node settings that a Consul server needs. They are a subset of Process in bench/run.
type process struct {
	guest.Process
	Scenario struct {
		Raft struct{ ElectionTimeout string }
	}
}

// These are Consul's default ports. The Raft port is not listed, because the node's settings name it.
const (
	httpPort = 8500
	serfPort = 8301
)

// start boots the server and waits until its HTTP API answers.
func (p *process) start(v *guest.Voice) (guest.Begin, *guest.Life, error) {
	file, err := p.writeConfig()
	if err != nil {
		return nil, nil, err
	}
	m := newMember(p, v)
	ended := make(chan error, 1)
	go func() {
		ui := &ccli.BasicUI{BasicUi: cli.BasicUi{Reader: os.Stdin, Writer: m, ErrorWriter: os.Stderr}}
		ended <- fmt.Errorf("consulserver: the agent has ended with code %d", agent.New(ui).Run([]string{"-config-file", file}))
	}()
	for !m.isReachable() {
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
	return m.begin, &guest.Life{Look: func() { m.report(func() {}) }, Transfer: m.transfer, Ended: ended, Describe: m.describe}, nil
}

// writeConfig writes Consul's configuration file and returns its path. The file changes only the defaults
// that do not suit a test cluster. The election timeout is rounded down to whole seconds, because Consul
// accepts only a multiplier.
//
// By default Consul removes a failed voter, and makes it a voter again some time after it returns. The file
// turns this removal off, because membership is fixed in all other systems.
func (p *process) writeConfig() (string, error) {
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
